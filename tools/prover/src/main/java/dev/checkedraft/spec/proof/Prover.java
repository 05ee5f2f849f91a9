package dev.checkedraft.spec.proof;

import com.microsoft.z3.Params;
import com.microsoft.z3.Solver;
import com.microsoft.z3.Statistics;
import com.microsoft.z3.Status;
import dev.checkedraft.spec.proof.ProofVerdict.Result;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Discharges obligations with Z3, in this JVM.
 *
 * @param threads the number of concurrent solvers
 * @param limit the maximum effort per obligation, in Z3's resource units, which do not depend on the machine
 * @param seed the seed for Z3's random choices
 * @param cache the proofs of earlier runs; null to prove everything
 */
public record Prover(
        int threads, int limit, int seed, @Nullable ProofCache cache) {
    /**
     * The default effort limit per obligation. A few obligations of RaftSnapshots and RaftCode take up to about a
     * quarter of it, and all others less than a tenth.
     */
    public static final int LIMIT = 10_000_000;

    /**
     * The maximum number of obligations in a group, which share a solver, and of groups that share a Z3 context.
     * Sharing pays off because parsing the assumptions takes as long as a small proof, and so does creating a context.
     */
    private static final int MAX_SHARING = 32;

    /** In its group's shared solver, an obligation gets the effort limit divided by this number. */
    private static final int GROUP_LIMIT_DIVISOR = 10;

    /**
     * A consistency check gets the effort limit divided by this number, since a contradiction is usually found at once.
     */
    private static final int CONSISTENCY_LIMIT_DIVISOR = 200;

    /** The number of retries, each with another random seed, for an obligation that is not proved. */
    private static final int RETRIES = 2;

    /** What the dynamic linker says of a system that is too old, such as {@code version `GLIBC_2.34' not found}. */
    private static final Pattern LIBRARY = Pattern.compile("version `([^']+)' not found");

    /** The dynamic linker's message for a library on a file system that is mounted with noexec. */
    private static final String NO_EXEC = "failed to map segment";

    /** A prover without a cache. */
    public Prover(int threads, int limit, int seed) {
        this(threads, limit, seed, null);
    }

    /** A prover that uses all processors. */
    public static Prover onAllProcessors() {
        return new Prover(Runtime.getRuntime().availableProcessors(), LIMIT, 0);
    }

    /** Says on one line why Z3 does not run on this machine; null if it does. */
    public static @Nullable String missing() {
        return missing(() -> new RepeatableContext().close());
    }

    static @Nullable String missing(Runnable solver) {
        try {
            solver.run();
            return null;
        } catch (LinkageError e) {
            Throwable cause = e;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            String text = String.valueOf(cause.getMessage());
            if (cause instanceof IOException || text.contains(NO_EXEC)) {
                return "Z3 cannot be loaded from the temporary directory " + System.getProperty("java.io.tmpdir") + " ("
                        + (text.contains(NO_EXEC) ? NO_EXEC : text) + "): set RAFT_JAVA_OPTS=-Djava.io.tmpdir=DIR"
                        + " to one with 100 MB free that is not mounted with noexec";
            }
            Matcher library = LIBRARY.matcher(text);
            String needed = library.find() ? library.group(1) : null;
            return "Z3 does not run on this machine: "
                    + (needed == null
                            ? text.lines().findFirst().orElse("")
                            : "it needs " + needed.replace('_', ' ')
                                    + " (Debian 12, Ubuntu 22.04, Fedora 36 or later have it)");
        }
    }

    /**
     * Discharges obligations.
     *
     * @param seen receives each verdict as it arrives, from one thread at a time
     * @return the verdicts, in the order of the obligations
     */
    public List<ProofVerdict> prove(List<Obligation> obligations, Consumer<ProofVerdict> seen)
            throws InterruptedException {
        return prove(obligations, Patience.ALL, seen);
    }

    /**
     * Like {@link #prove(List, Consumer)}, for a caller that goes on to repair what fails. Each obligation gets one attempt with a part of
     * the limit, so a failure does not show that the obligation is beyond this prover.
     */
    public List<ProofVerdict> proveQuickly(List<Obligation> obligations, Consumer<ProofVerdict> seen)
            throws InterruptedException {
        return prove(obligations, Patience.QUICK, seen);
    }

    /** How long to go on with obligations that are not proved. */
    private enum Patience {
        ALL,
        /** A group ends at the first obligation that reaches the limit. */
        UNTIL_LIMIT,
        /** An obligation gets only the limit of a group, and no retry. */
        QUICK
    }

    private List<ProofVerdict> prove(List<Obligation> obligations, Patience patience, Consumer<ProofVerdict> seen)
            throws InterruptedException {
        Object lock = new Object();
        return inThreads(batches(obligations), batch -> {
            List<ProofVerdict> verdicts = new ArrayList<>();
            try (RepeatableContext context = new RepeatableContext()) {
                for (List<Obligation> group : batch) {
                    List<ProofVerdict> some = prove(group, context, patience);
                    verdicts.addAll(some);
                    synchronized (lock) {
                        some.forEach(seen);
                    }
                }
            }
            return verdicts;
        });
    }

    /**
     * Finds an obligation that is not proved; empty if all are proved. It stops early after a failure, since each
     * failure can be slow.
     */
    public Optional<Obligation> anyUnproved(List<Obligation> obligations) throws InterruptedException {
        AtomicBoolean hasFailed = new AtomicBoolean();
        List<ProofVerdict> failures = inThreads(batches(obligations), batch -> {
            List<ProofVerdict> found = hasFailed.get() ? List.of() : firstFailures(batch);
            if (!found.isEmpty()) {
                hasFailed.set(true);
            }
            return found;
        });
        return failures.stream().findFirst().map(ProofVerdict::obligation);
    }

    private List<ProofVerdict> firstFailures(List<List<Obligation>> batch) {
        try (RepeatableContext context = new RepeatableContext()) {
            for (List<Obligation> group : batch) {
                List<ProofVerdict> failures = prove(group, context, Patience.UNTIL_LIMIT).stream()
                        .filter(verdict -> !verdict.isProved())
                        .toList();
                if (!failures.isEmpty()) {
                    return failures;
                }
            }
            return List.of();
        }
    }

    /**
     * Like {@link #prove(List, Consumer)}, but skips a step's remaining obligations once one of them reaches the effort
     * limit.
     */
    public List<ProofVerdict> proveEachStepUntilLimit(List<Obligation> obligations, Consumer<ProofVerdict> seen)
            throws InterruptedException {
        Map<Situation, List<Obligation>> steps = new LinkedHashMap<>();
        obligations.forEach(one -> steps.computeIfAbsent(one.situation(), step -> new ArrayList<>())
                .add(one));
        Object lock = new Object();
        return inThreads(steps.values(), step -> {
            List<ProofVerdict> verdicts = proveUntilLimit(step);
            synchronized (lock) {
                verdicts.forEach(seen);
            }
            return verdicts;
        });
    }

    private <T> List<ProofVerdict> inThreads(Collection<T> parts, Function<T, List<ProofVerdict>> work)
            throws InterruptedException {
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            List<Future<List<ProofVerdict>>> futures = new ArrayList<>();
            parts.forEach(part -> futures.add(pool.submit(() -> work.apply(part))));
            List<ProofVerdict> verdicts = new ArrayList<>();
            for (Future<List<ProofVerdict>> future : futures) {
                verdicts.addAll(future.get());
            }
            return verdicts;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } finally {
            pool.shutdownNow();
        }
    }

    /**
     * Discharges obligations in the calling thread, and stops at the first that reaches the effort limit. The same
     * mistake would probably make the later ones just as slow.
     */
    public List<ProofVerdict> proveUntilLimit(List<Obligation> obligations) {
        List<ProofVerdict> verdicts = new ArrayList<>();
        try (RepeatableContext context = new RepeatableContext()) {
            for (List<Obligation> group :
                    batches(obligations).stream().flatMap(List::stream).toList()) {
                verdicts.addAll(prove(group, context, Patience.UNTIL_LIMIT));
                if (verdicts.getLast().result() == Result.LIMIT) {
                    break;
                }
            }
        }
        return verdicts;
    }

    /** Divides obligations into groups of one claim and step, and the groups into batches that share a context. */
    private static List<List<List<Obligation>>> batches(List<Obligation> obligations) {
        List<List<List<Obligation>>> batches = new ArrayList<>();
        int groups = 0;
        int from = 0;
        for (int to = 1; to <= obligations.size(); to++) {
            if (to == obligations.size()
                    || to - from == MAX_SHARING
                    || !obligations.get(from).isLike(obligations.get(to))) {
                if (groups++ % MAX_SHARING == 0) {
                    batches.add(new ArrayList<>());
                }
                batches.getLast().add(obligations.subList(from, to));
                from = to;
            }
        }
        return batches;
    }

    private List<ProofVerdict> prove(List<Obligation> group, RepeatableContext context, Patience patience) {
        return cache == null
                ? solve(group, context, patience)
                : cache.prove(group, limit, seed, () -> solve(group, context, patience));
    }

    /**
     * Discharges a group of obligations. Those that the group's shared solver does not prove are retried separately.
     */
    private List<ProofVerdict> solve(List<Obligation> group, RepeatableContext context, Patience patience) {
        Map<Integer, ProofVerdict> proved = group.size() > 1 ? proveTogether(group, context) : Map.of();
        List<ProofVerdict> verdicts = new ArrayList<>();
        for (Obligation obligation : group) {
            ProofVerdict verdict = proved.get(verdicts.size());
            if (verdict == null) {
                boolean isQuick = patience == Patience.QUICK && !obligation.isOfConsistency();
                verdict = (isQuick ? new Prover(1, Math.max(1, limit / GROUP_LIMIT_DIVISOR), seed) : this)
                        .prove(obligation, context);
            }
            boolean isDecided = verdict.isProved() || verdict.result() == Result.CONTRADICTION;
            verdicts.add(isDecided || patience == Patience.QUICK ? verdict : retry(obligation, verdict));
            if (patience == Patience.UNTIL_LIMIT && verdicts.getLast().result() == Result.LIMIT) {
                break;
            }
        }
        return verdicts;
    }

    /**
     * Tries a group with one incremental solver, which parses the common assertions only once. Each obligation's own
     * assertions are pushed and popped, so that each check sees exactly that obligation.
     *
     * @return the verdicts of the proved obligations, by index in the group
     */
    private Map<Integer, ProofVerdict> proveTogether(List<Obligation> group, RepeatableContext context) {
        List<List<String>> texts = group.stream()
                .map(one -> List.of(commands(one.text()).split("\n")))
                .toList();
        Set<String> common = new LinkedHashSet<>(texts.get(0));
        texts.subList(1, texts.size()).forEach(lines -> common.retainAll(new HashSet<>(lines)));
        if (!declaresAll(common, texts.get(0))) {
            return Map.of();
        }
        Solver solver = solver(context, Math.max(1, limit / GROUP_LIMIT_DIVISOR));
        solver.add(context.parse(String.join("\n", common)));
        Map<Integer, ProofVerdict> proved = new HashMap<>();
        for (int k = 0; k < group.size(); k++) {
            long start = System.nanoTime();
            List<String> own = new ArrayList<>(texts.get(k));
            own.removeIf(line -> line.startsWith("(assert ") && common.contains(line));
            solver.push();
            solver.add(context.parse(String.join("\n", own)));
            long before = effort(solver);
            if (solver.check() == Status.UNSATISFIABLE) {
                double seconds = (System.nanoTime() - start) / 1e9;
                long effort = effort(solver) - before;
                proved.put(k, new ProofVerdict(group.get(k), Result.PROVED, seconds, effort, ""));
            }
            solver.pop();
        }
        solver.reset();
        return Collections.unmodifiableMap(proved);
    }

    /**
     * Whether the lines common to a group declare all symbols that they use. A constant may have different sorts in
     * different obligations, so that its declaration is not common. Z3 would then use its built-in meaning for some
     * names, such as {@code pi}.
     */
    private static boolean declaresAll(Set<String> common, List<String> whole) {
        String text = String.join("\n", common);
        return whole.stream()
                .filter(line -> line.startsWith("(declare-fun ") && !common.contains(line))
                .map(line -> line.substring("(declare-fun ".length(), line.indexOf(" (")))
                .noneMatch(name -> Stream.of(" " + name + " ", " " + name + ")", "(" + name + " ")
                        .anyMatch(text::contains));
    }

    /**
     * Retries an unproved obligation in a fresh context with other random seeds, since Z3's success can depend on both.
     * A proof is valid whichever attempt finds it. Returns {@code open} if all retries fail.
     */
    private ProofVerdict retry(Obligation obligation, ProofVerdict open) {
        for (int more = 1; more <= RETRIES; more++) {
            ProofVerdict verdict = new Prover(1, limit, seed + more).prove(obligation);
            if (verdict.isProved()) {
                return verdict;
            }
        }
        return open;
    }

    /** Discharges one obligation. */
    public ProofVerdict prove(Obligation obligation) {
        try (RepeatableContext context = new RepeatableContext()) {
            return prove(obligation, context);
        }
    }

    private ProofVerdict prove(Obligation obligation, RepeatableContext context) {
        long start = System.nanoTime();
        int most = obligation.isOfConsistency() ? Math.max(1, limit / CONSISTENCY_LIMIT_DIVISOR) : limit;
        Solver solver = solver(context, most);
        solver.add(context.parse(commands(obligation.text())));
        long before = effort(solver);
        Status status = solver.check();
        double seconds = (System.nanoTime() - start) / 1e9;
        long effort = effort(solver) - before;
        boolean refuted = status == Status.UNSATISFIABLE;
        String whyUnknown = refuted ? "" : solver.getReasonUnknown();
        solver.reset();
        if (refuted && obligation.isOfConsistency()) {
            String reason = "this branch is never enabled, or its next-state assignments contradict each other";
            return new ProofVerdict(obligation, Result.CONTRADICTION, seconds, effort, reason);
        }
        if (refuted || obligation.isOfConsistency()) {
            return new ProofVerdict(obligation, Result.PROVED, seconds, refuted ? effort : 0, "");
        }
        Result result = effort >= limit ? Result.LIMIT : Result.OPEN;
        return new ProofVerdict(obligation, result, seconds, effort, whyUnknown);
    }

    Solver solver(RepeatableContext context, int mostEffort) {
        Solver solver = context.mkSimpleSolver();
        Params params = context.mkParams();
        // Instantiate quantifiers by triggers only, so that the solver gives up quickly when no trigger matches.
        params.add("mbqi", false);
        params.add("rlimit", mostEffort);
        params.add("random_seed", seed);
        solver.setParameters(params);
        return solver;
    }

    /** The effort that all solvers of the context have spent so far. */
    static long effort(Solver solver) {
        Statistics.Entry count = solver.getStatistics().get("rlimit count");
        return count == null ? 0 : valueOf(count);
    }

    /** Z3 reports a count as a double once it exceeds 32 bits. */
    static long valueOf(Statistics.Entry count) {
        return count.isDouble() ? (long) count.getDoubleValue() : Integer.toUnsignedLong(count.getUIntValue());
    }

    /**
     * Removes {@code set-logic} and {@code check-sat} from a query, since Z3's API for parsing assertions rejects them.
     */
    static String commands(String text) {
        String first = "(set-logic ALL)\n";
        String last = "(check-sat)\n";
        return text.substring(
                text.startsWith(first) ? first.length() : 0, text.length() - (text.endsWith(last) ? last.length() : 0));
    }
}
