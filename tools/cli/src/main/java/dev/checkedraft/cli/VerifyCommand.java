package dev.checkedraft.cli;

import dev.checkedraft.cli.CodeProving.Impossible;
import dev.checkedraft.cli.CodeProving.Prepared;
import dev.checkedraft.conform.explore.Bounds;
import dev.checkedraft.conform.explore.Exploration;
import dev.checkedraft.conform.explore.Explorer;
import dev.checkedraft.replay.Evidence;
import dev.checkedraft.replay.tlc.Branch;
import dev.checkedraft.replay.tlc.SpecLoader;
import dev.checkedraft.report.AtomicFile;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.ProgressLine;
import dev.checkedraft.report.ShellCommand;
import dev.checkedraft.report.Stages;
import dev.checkedraft.report.verify.CheckedRun;
import dev.checkedraft.report.verify.CheckedRuns;
import dev.checkedraft.report.verify.CrossProcessCheck;
import dev.checkedraft.report.verify.FailingRun;
import dev.checkedraft.report.verify.Overview;
import dev.checkedraft.report.verify.Summary;
import dev.checkedraft.safety.SkippedChecks;
import dev.checkedraft.sim.Milestone;
import dev.checkedraft.sim.Milestones;
import dev.checkedraft.sim.search.RunPart;
import dev.checkedraft.spec.invariant.ReducedNetworks;
import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.Proof;
import dev.checkedraft.spec.proof.ProofVerdict;
import dev.checkedraft.spec.proof.Prover;
import dev.checkedraft.spec.proof.code.CodeProof;
import dev.checkedraft.spec.proof.code.CodeVerdict;
import dev.checkedraft.spec.proof.code.CoreSources;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import dev.checkedraft.spec.run.CheckOptions;
import dev.checkedraft.spec.run.ModelChecker;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.substitute.Substitutes;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.variant.ModelGuard;
import dev.checkedraft.spec.variant.VariantCheck;
import dev.checkedraft.spec.variant.VariantVerdict;
import dev.checkedraft.spec.variant.WalkedSpec;
import dev.checkedraft.text.Plurals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.checkerframework.checker.nullness.qual.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code raft verify}: checks the spec, its proof and the Java core. */
@Command(
        name = "verify",
        description = {
            "Run the main checks: model checking, proofs and simulation.",
            "Model-checks the small model, proves the specs and the Java core, explores the core within"
                    + " small bounds, and validates random simulation runs against the spec."
        },
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Workloads for --part:",
            "  faults     every kind of fault, in short runs of small clusters",
            "  ticks      timer-driven runs that must recover once faults stop",
            "  alone      election timeouts of isolated nodes",
            "  long       long runs with long logs and high terms",
            "  large      clusters of 8 and 9 nodes",
            "  peers      arbitrary AppendEntries batches and delayed messages",
            "  limits     terms and indexes near the 16-bit and 32-bit limits",
            "  members    membership changes",
            "  options    PreVote, CheckQuorum, leadership transfer and reads",
            "  snapshots  log compaction and snapshot transfer",
            "  nodes      the key-value demo, with storage and clients"
        })
final class VerifyCommand implements Callable<Integer> {
    /** The bounds for exploring the compiled core. They are small, since the proof covers the source for any size. */
    private static final Bounds BOUNDS = new Bounds(2, 3, 2, 1);

    @Option(names = "--seed", paramLabel = "S", description = "seed of the first run; default: ${DEFAULT-VALUE}")
    private long seed = 1;

    @Option(
            names = "--runs",
            paramLabel = "N",
            description = "number of runs for the workload in --part. Without --part, applies to faults and scales"
                    + " the other workloads in proportion")
    private @Nullable Integer runs = null;

    @Option(names = "--part", paramLabel = "PART", description = "run only this workload (listed below)")
    private @Nullable RunPart part = null;

    @Option(
            names = "--html",
            paramLabel = "FILE",
            description = "also write an HTML report, with diagrams of any failed run and the slowest runs")
    private @Nullable Path html = null;

    @Option(names = "--steps", paramLabel = "N", description = "decisions per run in the faults workload; default: 300")
    private int steps = 0;

    @Option(names = "--verbose", description = "also print each module's proof, each workload, and coverage counters")
    private boolean verbose = false;

    @Mixin
    private ProofReuse reuse = new ProofReuse();

    private final Set<String> unevaluatedEdits = new HashSet<>();
    private final Stages stages = new Stages();
    private final Overview overview = new Overview();
    private final Summary summary = new Summary();
    private final ProgressLine line = new ProgressLine();

    @Mixin
    private GivenOptions given = new GivenOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (runs != null && runs < 0) {
            throw new IllegalArgumentException("--runs must be 0 or more");
        }
        if (steps < 0) {
            throw new IllegalArgumentException("--steps must be 0 or more");
        }
        RunPart only = part;
        if (only != null) {
            if (count(only) == 0) {
                throw new WrongUsage("--part with --runs 0 would check nothing");
            }
            given.noteIgnored("with --part, which proves nothing", "--fresh");
        }
        if (count(RunPart.FAULTS) == 0) {
            given.noteIgnored("without runs of the faults workload", "--steps");
        }
        AtomicFile.check(html);
        boolean holds = true;
        String missing = part == null ? Prover.missing() : null;
        if (part == null) {
            System.err.println("raft: verifying; this takes a few minutes");
            if (missing == null) {
                ProofMemory.require();
                reuse.cache(); // reports an unusable directory before the long work
            }
            begin("model-checking Raft.tla");
            holds = checkSpec();
            begin("exploring the compiled core");
            holds &= explore(BOUNDS);
            begin("simulating, and validating the runs");
        } else {
            overview.skipped("Exhaustive exploration of the core, and the other workloads");
        }
        holds &= runAndReplay();
        holds &= runInTwoProcesses();
        if (missing != null) {
            summary.notProved(missing);
            System.out.println("proof    skipped: " + missing);
        } else if (part == null) {
            holds &= proveAll();
            reuse.notice().ifPresent(overview::skipped);
        }
        System.out.println();
        overview.lines().forEach(System.out::println);
        List<String> roots = only == null ? EditReport.rootsOfProofs(ProveCommand.modules()) : EditReport.rootsOf(only);
        if (holds && EditReport.account(ExitCode.OK, roots) != ExitCode.OK) {
            summary.notProved("the membership modules lack an edit of the spec");
        }
        System.out.println(summary.verdict(holds));
        Path page = html;
        if (page != null) {
            String command =
                    ShellCommand.raft() + " verify" + (part == null ? "" : " --part " + part.label()) + " --seed "
                            + seed + (runs == null ? "" : " --runs " + runs) + (steps == 0 ? "" : " --steps " + steps);
            summary.write(page, command, holds);
            System.out.println("written to " + page);
        }
        return !holds ? ExitCode.FAILED : summary.isPartMissing() ? ExitCode.UNDECIDED : ExitCode.OK;
    }

    /** Prints the verdicts that the previous stage has added to the report, and announces the next stage. */
    private void begin(String stage) {
        overview.newVerdicts().forEach(verdict -> System.err.println("raft: " + verdict));
        stages.begin(stage);
    }

    /** Prints a line about one check if it failed, or with {@code --verbose}. */
    private void detail(boolean passed, String text) {
        if (verbose || !passed) {
            System.out.println(text);
        }
    }

    private boolean checkSpec() throws IOException, InterruptedException {
        SpecFiles files = SpecLoader.builtIn();
        Model model = files.models().find("small").orElseThrow();
        ModelGuard guard = new ModelGuard(files, Substitutes.of(files), model);
        if (guard.needsWalks()) {
            return walkSpec(files);
        }
        ReducedNetworks.check(files, model);
        CheckResult result = new ModelChecker(files, CheckOptions.defaults())
                .check(
                        model,
                        soFar -> line.show("spec: %,d states, %,d distinct", soFar.generated(), soFar.distinct()));
        line.clear();
        String described = CheckCommand.describe(model, result);
        Optional<String> doubt = result.outcome() instanceof CheckOutcome.Violation found
                ? guard.doubt(found)
                : result.outcome() instanceof CheckOutcome.Ok ? Optional.empty() : Optional.of(described);
        if (doubt.isPresent()) {
            System.out.println("spec     undecided: " + doubt.get());
            summary.notProved(doubt.get());
            return true;
        }
        Model.Expectation expected =
                guard.isEdited() ? Model.Expectation.ok() : model.expect().withoutDepth();
        Optional<String> difference = expected.differenceFrom(result);
        detail(difference.isEmpty(), "spec     " + described);
        overview.modelChecked(model.about(), difference.isEmpty());
        summary.checked(model, result, described, difference.orElse(null));
        difference.ifPresent(what -> System.out.println("         not as expected: " + what));
        return difference.isEmpty();
    }

    /** Checks an edited spec by random walks instead of the model. The search is short, because the proofs follow. */
    private boolean walkSpec(SpecFiles files) throws IOException {
        VariantVerdict verdict = VariantCheck.run(
                files, WalkedSpec.RAFT, 1, VariantCheck.STEPS / 4, soFar -> line.show("spec: %,d random steps", soFar));
        line.clear();
        boolean isClean = verdict.kind() == VariantVerdict.Kind.NO_VIOLATION;
        System.out.println("spec     edited, so random walks replace the model small: "
                + (isClean ? "no violation found" : "for the run, use " + ShellCommand.raft() + " check hunt"));
        verdict.summary().forEach(text -> detail(isClean, "         " + text));
        if (!isClean) {
            summary.notProved(String.join(" ", verdict.summary()));
        }
        return isClean || verdict.kind() == VariantVerdict.Kind.UNDECIDED;
    }

    /** Proves the specs and the core. */
    private boolean proveAll() throws IOException, InterruptedException {
        // Generating obligations is single-threaded, so it runs ahead of the solvers, as far as the heap allows.
        ExecutorService generator = Executors.newSingleThreadExecutor();
        Semaphore heapSlots = new Semaphore(ProofMemory.modules());
        try {
            Queue<Future<List<Obligation>>> generated = new ArrayDeque<>();
            for (String name : ProveCommand.VERIFIED) {
                generated.add(generator.submit(() -> obligations(name, heapSlots)));
            }
            Future<CodeProving> code = generator.submit(() -> codeProving(heapSlots));
            boolean holds = true;
            for (int k = 0; !generated.isEmpty(); k++) {
                begin(Stages.proof(ProveCommand.VERIFIED, ProveCommand.VERIFIED.get(k)));
                holds &= prove(ProveCommand.VERIFIED.get(k), generated.remove().get());
                heapSlots.release();
            }
            begin("proving the Java core");
            return proveCode(code.get()) && holds;
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            if (cause instanceof IOException && !(cause instanceof SpecTree.Unreadable)) {
                summary.notProved(String.valueOf(cause.getMessage()));
                overview.skipped("The remaining proofs, which FAILED to load: see above");
                System.out.println("proof    not proved: " + cause.getMessage());
                return false;
            }
            throw new IllegalStateException(cause);
        } finally {
            generator.shutdownNow();
        }
    }

    private static List<Obligation> obligations(String name, Semaphore heapSlots)
            throws IOException, InterruptedException {
        heapSlots.acquire();
        return SpecProving.of(SpecLoader.builtIn().root(), name, 0, Proof::obligations)
                .requireComplete();
    }

    private static CodeProving codeProving(Semaphore heapSlots) throws IOException, InterruptedException {
        heapSlots.acquire();
        return CodeProving.of(SpecLoader.builtIn().root(), CoreSources.extractCore(), 0, call -> true);
    }

    private boolean proveCode(CodeProving proving) throws IOException, InterruptedException {
        if (proving instanceof Impossible impossible) {
            boolean isRefused = impossible.exitCode() != ExitCode.UNDECIDED;
            summary.notProved(String.join("; ", impossible.reasons()));
            impossible
                    .reasons()
                    .forEach(reason ->
                            System.out.println("proof    " + (isRefused ? "not proved: " : "skipped: ") + reason));
            if (isRefused) {
                overview.proved(CodeProof.MODULE, false);
            }
            return !isRefused;
        }
        Prepared prepared = (Prepared) proving;
        List<String> otherClasses = prepared.otherClasses();
        if (!otherClasses.isEmpty()) {
            overview.proved(CodeProof.MODULE, false);
            summary.notProved(String.join("; ", otherClasses));
            System.out.println("proof    " + String.join("\n         ", otherClasses));
            return false;
        }
        CodeVerdict verdict = prepared.prove(prover());
        report(CodeProof.MODULE, verdict.verdicts(), verdict.isProved());
        verdict.lines().forEach(text -> detail(verdict.isProved(), "         " + text));
        return verdict.isProved();
    }

    private Prover prover() {
        return new Prover(ProofMemory.solvers(), Prover.LIMIT, 0, reuse.cache());
    }

    private void report(String name, List<ProofVerdict> verdicts, boolean isProved) {
        reuse.count(verdicts);
        overview.proved(name, isProved);
        detail(isProved, "proof    " + name + ": " + ProveCommand.summary(verdicts, Prover.LIMIT));
        summary.proved(name, ProveCommand.summary(verdicts, Prover.LIMIT), verdicts);
    }

    private boolean prove(String name, List<Obligation> obligations) throws InterruptedException {
        AtomicInteger done = new AtomicInteger();
        List<ProofVerdict> verdicts = prover().prove(
                        obligations,
                        verdict ->
                                line.show("proving %s: %,d of %,d", name, done.incrementAndGet(), obligations.size()));
        line.clear();
        boolean isProved = verdicts.stream().allMatch(ProofVerdict::isProved);
        report(name, verdicts, isProved);
        verdicts.stream()
                .filter(verdict -> !verdict.isProved())
                .forEach(verdict -> System.out.println("         not proved: " + verdict.obligation()));
        return isProved;
    }

    private boolean explore(Bounds bounds) {
        Exploration found;
        try {
            found = new Explorer(bounds)
                    .run(Long.MAX_VALUE, (states, transitions) -> line.show("core: %,d states", states));
        } catch (NotEvaluated e) {
            notEvaluated("The exploration of the core", e);
            return true;
        }
        line.clear();
        boolean passed = found.violation() == null && found.exhausted();
        overview.tested("The compiled core: every schedule with " + bounds, passed);
        detail(
                passed,
                String.format(
                        Locale.ROOT,
                        "core     explored %,d states, %,d transitions and %,d distinct server steps (%.1f s)",
                        found.states(),
                        found.transitions(),
                        found.localSteps(),
                        found.seconds()));
        summary.explored(bounds, found);
        if (found.violation() != null) {
            System.out.println("         violated: " + found.violation());
            found.schedule().forEach(step -> System.out.println("           " + step));
        }
        return passed;
    }

    private boolean runAndReplay() throws IOException, InterruptedException {
        boolean holds = true;
        Evidence evidence = Evidence.NONE;
        Milestones reached = null;
        for (RunPart next : RunPart.values()) {
            int count = count(next);
            if (count == 0) {
                continue;
            }
            if (!next.isHere()) {
                if (part != null) {
                    throw new IllegalArgumentException(
                            "--part " + next + ": expected checked-raft-cluster on the class path");
                }
                System.out.println(
                        "runs     " + next.label() + " skipped: checked-raft-cluster is not on the class path");
                overview.skipped("The " + next.label() + " workload");
                continue;
            }
            CheckedRuns all;
            try {
                all = CheckedRuns.run(
                        next, seed, count, steps, done -> line.show("runs: %s, %,d of %,d", next.label(), done, count));
            } catch (NotEvaluated e) {
                notEvaluated("The " + next.label() + " workload", e);
                continue;
            }
            line.clear();
            if (verbose || part != null || !all.allHold()) {
                System.out.println("runs     " + all.summary());
            }
            overview.simulated(all);
            all.missing().forEach(what -> System.out.println("         coverage target missed: " + what));
            summary.ran(all);
            if (!all.failed().isEmpty()) {
                printFailure(next, all.failed());
            }
            holds &= all.allHold();
            evidence = evidence.plus(all.evidence());
            Milestones more = all.reached();
            if (reached == null) {
                reached = more;
            } else if (more != null) {
                reached.addAll(more);
            }
        }
        SkippedChecks.note().ifPresent(note -> System.out.println("runs     " + note));
        if (holds) {
            CheckedRuns.neverTaken(evidence, reached != null && reached.count(Milestone.COMMIT) > 0)
                    .ifPresent(why -> notEvaluated("A test of every action", new NotEvaluated(why)));
        }
        if (reached != null) {
            summary.reached(reached, evidence);
            if (verbose) {
                printBranches(evidence);
                reached.table().lines().forEach(milestone -> System.out.println("         " + milestone));
            }
        }
        return holds;
    }

    /** Reports a check that cannot evaluate the edited spec. */
    private void notEvaluated(String check, NotEvaluated edit) {
        line.clear();
        overview.skipped(check + ", which cannot evaluate the edited spec");
        if (unevaluatedEdits.add(edit.reason())) {
            summary.notProved(edit.reason());
            System.out.println("core     undecided: " + edit.reason());
        }
    }

    private boolean runInTwoProcesses() throws IOException, InterruptedException {
        int count = Math.min(CrossProcessCheck.RUNS, count(RunPart.FAULTS));
        if (count == 0) {
            return true;
        }
        if (part == null) {
            begin("repeating runs in a second process");
        }
        List<Long> differing = CrossProcessCheck.differing(seed, count, System.getProperty("java.class.path", ""));
        overview.tested(
                "Determinism of the core: " + Plurals.of(count, "runs") + " repeated in a second process",
                differing.isEmpty());
        if (!differing.isEmpty()) {
            System.out.println(
                    "repeat   seeds " + differing + " of the faults workload give different events in a second"
                            + " process, so the core depends on hash order or object identity");
        }
        return differing.isEmpty();
    }

    /** Reports the first failed run with a shrunk schedule, and the seeds of the others. */
    private void printFailure(RunPart of, SortedMap<Long, CheckedRun> failed) throws IOException {
        Map.Entry<Long, CheckedRun> first = failed.entrySet().iterator().next();
        String foundBy = "raft verify --part " + of + " --seed " + first.getKey() + " --runs 1"
                + (of == RunPart.FAULTS && steps > 0 ? " --steps " + steps : "");
        FailingRun run = FailingRun.of(first.getValue(), Path.of(""), foundBy);
        String seeds = "failing seeds in the " + of.label() + " workload: " + failed.keySet();
        System.out.println(seeds + "; the first failure:\n" + run.text());
        summary.failed(seeds, run);
    }

    /** Reports how many branches of the spec were taken, and lists those that were not. */
    private static void printBranches(Evidence evidence) {
        List<Branch> never = evidence.neverTaken();
        int all = evidence.branches().size();
        System.out.printf(Locale.ROOT, "         %d of the %d branches of Raft.tla taken%n", all - never.size(), all);
        for (Branch branch : never) {
            System.out.println(
                    "         never taken: " + branch.operator() + ", " + branch.location() + ": " + branch.text());
        }
    }

    /** The number of runs requested for a workload. */
    private int count(RunPart of) {
        Integer requested = runs;
        if (part != null) {
            return part != of ? 0 : requested != null ? requested : of.runs();
        }
        return requested == null ? of.runs() : (int) Math.ceil((double) of.runs() * requested / RunPart.FAULTS.runs());
    }
}
