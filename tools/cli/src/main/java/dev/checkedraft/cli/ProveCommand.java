package dev.checkedraft.cli;

import dev.checkedraft.cli.CodeProving.Impossible;
import dev.checkedraft.cli.CodeProving.Prepared;
import dev.checkedraft.report.AtomicFile;
import dev.checkedraft.report.ErrorText;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.ProgressLine;
import dev.checkedraft.report.ShellCommand;
import dev.checkedraft.report.Stages;
import dev.checkedraft.report.invariant.UnprovedClaims;
import dev.checkedraft.spec.manifest.Folders;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.Proof;
import dev.checkedraft.spec.proof.ProofTable;
import dev.checkedraft.spec.proof.ProofVerdict;
import dev.checkedraft.spec.proof.Prover;
import dev.checkedraft.spec.proof.Satisfiability;
import dev.checkedraft.spec.proof.code.CodeProof;
import dev.checkedraft.spec.proof.code.CodeVerdict;
import dev.checkedraft.spec.proof.code.CoreSources;
import dev.checkedraft.spec.proof.repair.VariantRepair;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.substitute.Edits;
import dev.checkedraft.spec.substitute.Substitutes;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.UntranslatableException;
import dev.checkedraft.spec.variant.VariantCheck;
import dev.checkedraft.text.Plurals;
import dev.checkedraft.text.PrintableText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code raft prove}: proves the safety properties of the specs for clusters, terms and logs of any size. */
@Command(
        name = "prove",
        description = {
            "Prove that the specs are safe and the Java core implements them.",
            "The proofs hold for any number of servers, terms and entries. This project's prover"
                    + " generates proof obligations from inductive invariants and the core's source, and Z3"
                    + " discharges them. See docs/PROOF.md and docs/PROVER.md."
        },
        mixinStandardHelpOptions = true)
final class ProveCommand implements Callable<Integer> {
    /**
     * The specs to prove, in this order. The proof of each is in spec/proof, under its name followed by "Induction".
     */
    static final List<String> SPECS = List.of(
            "Raft",
            "AnyRaft",
            "RaftMembership",
            "RaftFacts",
            "RaftMembershipFacts",
            "Reads",
            "GuardedReads",
            "RaftMessages",
            "AnyRaftMessages",
            "Rejoin",
            "RaftSnapshots",
            "RaftRuns",
            "RaftProgress",
            "RaftStanding",
            "SendingEarly",
            "Positions",
            "Cluster",
            "ClusterFacts");

    /** The specs that {@code raft verify} proves. It skips two that Cluster supersedes, and the slow ClusterFacts. */
    static final List<String> VERIFIED = SPECS.stream()
            .filter(name ->
                    !List.of("GuardedReads", "SendingEarly", "ClusterFacts").contains(name))
            .toList();

    /** The modules of the Java core's proof: the specs that no other proof needs, and then the code. */
    private static final List<String> CODE_MODULES =
            List.of("RaftSnapshots", "RaftRuns", "RaftProgress", "RaftStanding", CodeProof.MODULE);

    private static final String PLAN_SUFFIX = "Induction.json";

    @Option(
            names = "--module",
            paramLabel = "M",
            description = "prove only this spec: Raft, AnyRaft, RaftMembership,"
                    + " RaftFacts, RaftMembershipFacts, Reads, GuardedReads,"
                    + " RaftMessages, AnyRaftMessages, Rejoin,"
                    + " RaftSnapshots, RaftRuns, RaftProgress, RaftStanding, SendingEarly, Positions, Cluster,"
                    + " ClusterFacts, or RaftCode, which is the Java core; default: all")
    private @Nullable String module;

    @Option(
            names = "--conjunct",
            paramLabel = "C",
            description = "prove only this claim (such as ElectionSafety) or core call (such as Append)")
    private @Nullable String conjunct;

    @Option(
            names = "--action",
            paramLabel = "A",
            description =
                    "prove only that this action, such as Restart, preserves the claims; Init is the initial state")
    private @Nullable String action;

    @Option(names = "--list", description = "list the obligations instead of proving them")
    private boolean list;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description =
                    "write the obligations to DIR as SMT-LIB 2 files instead of proving them; each must be" + " unsat")
    private @Nullable Path out;

    @Option(
            names = "--spec",
            paramLabel = "DIR",
            description = "prove the specs in DIR, an edited copy of the spec directory. If the proof of Raft"
                    + " fails, repair it, and search random walks for a counterexample")
    private @Nullable Path folder;

    @Option(
            names = "--keep",
            paramLabel = "DIR",
            description = "with --spec: write the spec and the repaired proof of Raft to the new directory DIR")
    private @Nullable Path keep;

    @Option(
            names = "--core",
            paramLabel = "DIR",
            description = "prove only the sources in DIR, an edited copy of the dev.checkedraft.core package. If the"
                    + " proof fails, search random runs for a failing schedule")
    private @Nullable Path core;

    @Option(
            names = "--schedule",
            paramLabel = "FILE",
            description = "instead of proving the core's sources, run them on this schedule and validate the run"
                    + " against the spec")
    private @Nullable Path schedule;

    @Option(
            names = "--servers",
            paramLabel = "N",
            description = "prove for exactly N servers, enumerating majorities instead of using cardinality axioms;"
                    + " default: any number")
    private int servers = 0;

    @Option(names = "--seed", paramLabel = "S", description = "the solver's random seed; default: ${DEFAULT-VALUE}")
    private int seed = 0;

    @Option(
            names = "--threads",
            paramLabel = "N",
            description = "number of obligations to prove in parallel; default: one per CPU, as far as memory allows")
    private @Nullable Integer threads;

    @Option(
            names = "--limit",
            paramLabel = "L",
            description = "solver resource limit per obligation; default: ${DEFAULT-VALUE}")
    private int limit = Prover.LIMIT;

    @Option(
            names = "--lean",
            description = "check the Lean proofs instead; --module selects Raft, Cluster, RaftCode or RaftServer."
                    + " Works with --spec, and with --out to keep the Lean files for the next run")
    private boolean lean;

    @Mixin
    private ProofReuse reuse = new ProofReuse();

    /** The claims for which this run has generated obligations. */
    private final Set<String> seenClaims = new HashSet<>();

    /** The claims that this run has failed to prove. */
    private final Set<String> failed = new HashSet<>();

    /** The specs to prove. After a repair, this is a copy with the repaired proof, on which the later modules build. */
    private Path spec = Path.of("");

    /** Whether Raft.tla in the {@code --spec} folder is edited, and its whole proof is to be solved. */
    private boolean repairs;

    private boolean isRepaired;

    /** Whether a proof of Raft.tla without its refinement of AnyRaft.tla is an answer. It is not if other modules matter. */
    private boolean mayOmitRefinement;

    /** Whether Raft.tla is refuted, unsupported or proved only for fixed voters, so that the remaining modules are pointless. */
    private boolean isAbandoned;

    @Mixin
    private GivenOptions given = new GivenOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (lean) {
            return LeanProof.prove(given, module, folder, out);
        }
        if ((threads != null && threads < 1) || limit < 1 || servers < 0) {
            throw new IllegalArgumentException("--threads, --limit and --servers must be 1 or more");
        }
        String named = module;
        if (named != null && !modules().contains(named) && !hasPlan(named)) {
            throw new IllegalArgumentException("--module must be one of " + modules() + ", not " + module);
        }
        if (core != null && module != null && !module.equals(CodeProof.MODULE)) {
            throw new IllegalArgumentException("--core requires --module " + CodeProof.MODULE + ", not " + module);
        }
        Path saved = schedule;
        if (saved != null) {
            given.noteUnusedBy("--schedule", "--core", "--spec");
            if (!CoreSources.hasJavac()) {
                throw new IOException(CoreSources.NO_JAVAC);
            }
            return new EditedCoreRuns(core(), editedSpec()).replay(saved);
        }
        if (!isSolving()) {
            given.noteIgnored(list ? "with --list" : "with --out", "--seed", "--threads", "--limit", "--fresh");
        }
        if (list) {
            given.noteIgnored("with --list", "--out");
        } else if (out != null) {
            AtomicFile.prepareDirectory(out);
        }
        SpecFiles files = SpecFolder.of(folder);
        spec = files.root();
        Substitutes substitutes = Substitutes.of(files);
        boolean isEdited = folder != null
                || !Stream.of("Raft-proof", "RaftMembership-proof", "Cluster-proof")
                        .allMatch(substitutes::isValid);
        if (folder == null && isEdited && !list && out == null) {
            System.out.println("The specs in this checkout have been modified.");
        }
        Edits edits = substitutes.edits();
        repairs = folder != null && isWhole() && isSolving() && edits.hasEditIn(SpecProving.RAFT);
        List<String> names = isEdited && isWhole() && isSolving() ? withBases(spec, names()) : names();
        mayOmitRefinement = repairs
                && core == null
                && (module == null || module.equals(SpecProving.RAFT))
                && !VariantProving.needsRefinement(files, edits, module == null);
        checkKeep(names);
        if (module == null && core == null) {
            reportUnusedPlans(spec, names);
            if (isWhole() && names.containsAll(modules())) {
                ProofMemory.require();
            }
        }
        String missing = isSolving() ? Prover.missing() : null;
        if (missing != null) {
            System.err.println("raft: nothing was proved: " + missing
                    + "; --out DIR writes the obligations as files for another solver");
            return ExitCode.UNDECIDED;
        }
        int code = runAll(names);
        List<String> proved = isAbandoned ? List.of(SpecProving.RAFT) : names;
        return isSolving()
                ? EditReport.account(
                        code,
                        isRepaired ? Substitutes.of(SpecFiles.in(spec)) : substitutes,
                        EditReport.rootsOfProofs(proved))
                : code;
    }

    private void checkKeep(List<String> names) {
        Path target = keep;
        if (target != null && !(repairs && names.contains(SpecProving.RAFT))) {
            throw new WrongUsage("--keep needs the whole proof of a --spec folder in which Raft.tla is edited");
        } else if (target != null && Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw new WrongUsage("--keep " + target + ": it exists, and is never overwritten: name a new directory");
        }
    }

    private boolean isWhole() {
        return conjunct == null && action == null;
    }

    private boolean isSolving() {
        return !list && out == null;
    }

    /** Handles one module at a time, since the obligations of all would not fit in a small heap. */
    private int runAll(List<String> names) throws IOException, InterruptedException {
        Stages stages = new Stages();
        int code = ExitCode.OK;
        for (int k = 0; k < names.size(); k++) {
            String name = names.get(k);
            if (isAbandoned) {
                System.err.println("raft: not checked: " + String.join(", ", names.subList(k, names.size())));
                break;
            } else if (names.size() > 1 && isWhole() && isSolving()) {
                stages.begin(Stages.proof(names, name));
            }
            code = ExitCode.worse(code, name.equals(CodeProof.MODULE) ? runCode() : runSpec(name));
        }
        if (seenClaims.isEmpty() && code == ExitCode.OK) {
            throw new IllegalArgumentException("there is no obligation for "
                    + (conjunct == null ? "" : "the claim " + conjunct + (action == null ? "" : " and "))
                    + (action == null ? "" : "the action " + action) + " (--list shows all)");
        }
        String claim = conjunct;
        if (claim != null && action != null && !seenClaims.contains(claim) && code == ExitCode.OK) {
            System.err.println("raft: " + claim + " has no obligation for " + action
                    + ", so nothing was proved about it: omit --action");
        }
        if (servers > 0 && isSolving()) {
            System.out.println("These results are for exactly " + Plurals.of(servers, "servers") + ".");
        }
        reuse.notice().ifPresent(System.out::println);
        return code;
    }

    private int runSpec(String name) throws IOException, InterruptedException {
        VariantProving variant = null;
        Predicate<String> actions = taken -> action == null || taken.equals(action);
        SpecProving proving;
        try {
            variant = repairs && name.equals(SpecProving.RAFT)
                    ? new VariantProving(spec, servers, prover(), mayOmitRefinement)
                    : null;
            proving = variant != null
                    ? variant.translate()
                    : SpecProving.of(
                            spec,
                            name,
                            servers,
                            proof -> list
                                    ? proof.listed(this::isChosen, actions)
                                    : proof.obligations(this::isChosen, actions));
        } catch (UntranslatableException | IOException e) {
            if (!name.equals(SpecProving.RAFT) || !isWhole() || !isSolving()) {
                throw e;
            }
            // Random walks can handle much that the prover cannot, but not a syntax error: let the parser throw first.
            SpecTree.read(spec, name);
            int code = abandon(ErrorText.message(e));
            FailedVariant walked = FailedVariant.walk(spec, VariantCheck.STEPS);
            walked.lines().forEach(System.out::println);
            return walked.isRefuted() ? ExitCode.FAILED : code;
        }
        int satisfiable =
                name.equals(SpecProving.RAFT) && isSolving() ? checkAssumptions(proving.proof()) : ExitCode.OK;
        if (satisfiable == ExitCode.USAGE) {
            return satisfiable;
        }
        return ExitCode.worse(
                satisfiable, variant == null ? runTranslated(name, proving, null) : runVariant(variant, proving));
    }

    /** A proof under ASSUMEs that no constants satisfy would be vacuous. */
    private int checkAssumptions(Proof proof) {
        return switch (Satisfiability.of(proof)) {
            case Satisfiability.Satisfiable _ -> ExitCode.OK;
            case Satisfiability.Contradictory(String message) -> abandon(message);
            case Satisfiability.Unknown(String message) -> {
                System.out.println("undecided: " + message);
                yield ExitCode.UNDECIDED;
            }
        };
    }

    private int runVariant(VariantProving variant, SpecProving written) throws IOException, InterruptedException {
        long start = System.nanoTime();
        boolean claimsRefinement = written.proof().hasRefinement() || written.leftOut() != null;
        VariantProving.Prepared prepared = variant.prepare(written);
        if (prepared == null) {
            isAbandoned = true;
            return ExitCode.FAILED;
        }
        Proof proof = prepared.proving().proof();
        spec = proof.folder();
        VariantRepair.Outcome outcome = prepared.outcome();
        isRepaired = outcome != null;
        int code = runTranslated(SpecProving.RAFT, prepared.proving(), prepared.verdicts());
        if (outcome != null) {
            System.out.println(String.format(
                    Locale.ROOT,
                    "The proof was repaired, in %.0f s with its check:",
                    (System.nanoTime() - start) / 1e9));
            (outcome.lines().isEmpty() ? List.of("only its plan has changed") : outcome.lines())
                    .forEach(line -> System.out.println("  " + line));
            outcome.unproved()
                    .forEach((claim, reason) -> System.out.println("  not proved: " + claim + ", because " + reason));
        }
        if (!isAbandoned && !proof.hasRefinement()) {
            isAbandoned = true;
            System.out.println(FailedVariant.FIXED_VOTERS);
            if (!mayOmitRefinement && (claimsRefinement || !SpecProving.RAFT.equals(module))) {
                System.out.println("The selected or edited modules that need the refinement are not proved.");
                code = ExitCode.worse(code, ExitCode.FAILED);
            }
        }
        Path target = keep;
        if (target != null) {
            variant.keep(target);
            System.out.println("The spec and its proof are in " + target + ".");
        } else if (outcome != null) {
            System.out.println("To check this proof again without a search, save it with --keep DIR.");
        }
        return code;
    }

    /** @param verdicts those of the obligations, if they are solved already */
    private int runTranslated(String name, SpecProving proving, @Nullable List<ProofVerdict> verdicts)
            throws IOException, InterruptedException {
        List<Obligation> obligations = isSolving() ? proving.obligations() : proving.requireComplete();
        int code =
                output(name, proving.proof().statement(), obligations) ? prove(name, proving, verdicts) : ExitCode.OK;
        String leftOut = proving.leftOut();
        return leftOut == null || isAbandoned ? code : abandon(leftOut);
    }

    private int abandon(String reason) {
        isAbandoned = true;
        System.err.println(
                "raft: " + PrintableText.of(SpecFolder.withOriginalPaths(reason).replaceAll("\\s+", " ")));
        return ExitCode.USAGE;
    }

    private int runCode() throws IOException, InterruptedException {
        if (action != null || (conjunct != null && seenClaims.contains(conjunct) && !CoreSources.hasJavac())) {
            return ExitCode.OK;
        }
        CodeProving proving = CodeProving.of(spec, core(), servers, this::isChosen);
        if (proving instanceof Impossible impossible) {
            impossible.reasons().forEach(reason -> System.err.println("raft: " + PrintableText.of(reason)));
            return impossible.exitCode();
        }
        Prepared prepared = (Prepared) proving;
        return output(CodeProof.MODULE, prepared.proof().statement(), prepared.obligations())
                ? proveCode(prepared)
                : ExitCode.OK;
    }

    private boolean isChosen(String claim) {
        return conjunct == null || claim.equals(conjunct);
    }

    /** Lists or writes a module's obligations, or prints the heading of their proof. Returns whether to prove them. */
    private boolean output(String name, List<String> statement, List<Obligation> obligations) throws IOException {
        obligations.forEach(obligation -> seenClaims.add(obligation.claim()));
        if (obligations.isEmpty()) {
            return false;
        } else if (list) {
            obligations.forEach(obligation -> System.out.println(name + "  " + obligation.id() + "  " + obligation));
        } else if (out != null) {
            write(out.resolve(name), obligations);
        } else {
            System.out.println(name);
            if (isWhole()) {
                statement.forEach(line -> System.out.println("  " + line));
                System.out.println();
            }
        }
        return isSolving();
    }

    static List<String> modules() {
        return Lists.join(SPECS, List.of(CodeProof.MODULE));
    }

    private @Nullable Path editedSpec() throws IOException {
        return folder == null ? null : SpecFolder.of(folder).root();
    }

    private Path core() throws IOException {
        return core != null ? core : CoreSources.extractCore();
    }

    /** Whether the {@code --spec} folder has a proof plan for this module. */
    private boolean hasPlan(String name) {
        return folder != null && hasPlan(folder, name);
    }

    private static boolean hasPlan(Path spec, String name) {
        return Files.isRegularFile(spec.resolve("proof").resolve(name + PLAN_SUFFIX));
    }

    /** These modules, each after the specs on whose proofs it builds. */
    private static List<String> withBases(Path spec, List<String> names) throws IOException {
        Set<String> all = new LinkedHashSet<>();
        for (String name : names) {
            List<String> chain = new ArrayList<>();
            String next = name;
            while (!next.isEmpty() && !chain.contains(next)) {
                chain.add(0, next);
                next = hasPlan(spec, next) ? Proof.base(spec, next + "Induction") : "";
            }
            all.addAll(chain);
        }
        return List.copyOf(all);
    }

    /** The modules to prove. */
    private List<String> names() {
        if (core != null && folder == null) {
            return List.of(CodeProof.MODULE);
        } else if (core != null || CodeProof.MODULE.equals(module)) {
            return CODE_MODULES;
        } else if (module != null) {
            return List.of(module);
        }
        return modules();
    }

    /** Reports the proof plans that a run without {@code --module} skips, such as the user's own. */
    private static void reportUnusedPlans(Path spec, List<String> names) throws IOException {
        List<String> unused =
                Folders.list(spec.resolve("proof"), file -> file.toString().endsWith(PLAN_SUFFIX)).stream()
                        .map(file -> String.valueOf(file.getFileName()))
                        .map(file -> file.substring(0, file.length() - PLAN_SUFFIX.length()))
                        .filter(name -> !names.contains(name))
                        .sorted()
                        .toList();
        if (!unused.isEmpty()) {
            System.err.println(
                    "raft: not checked unless selected with --module: " + PrintableText.of(String.join(", ", unused)));
        }
    }

    private static void write(Path directory, List<Obligation> obligations) throws IOException {
        Files.createDirectories(directory);
        List<Obligation> refutable = obligations.stream()
                .filter(obligation -> !obligation.isOfConsistency())
                .toList();
        for (Obligation obligation : refutable) {
            Files.writeString(directory.resolve(obligation.id() + ".smt2"), obligation.text());
        }
        System.out.printf(Locale.ROOT, "%,d obligations in %s%n", refutable.size(), directory);
    }

    private Prover prover() {
        return new Prover(threads == null ? ProofMemory.solvers() : threads, limit, seed, reuse.cache());
    }

    private int prove(String name, SpecProving proving, @Nullable List<ProofVerdict> solved)
            throws IOException, InterruptedException {
        Proof proof = proving.proof();
        List<Obligation> obligations = proving.obligations();
        ProgressLine line = new ProgressLine();
        AtomicInteger done = new AtomicInteger();
        long start = System.nanoTime();
        List<ProofVerdict> verdicts = solved != null
                ? solved
                : prover().prove(
                                obligations,
                                verdict -> line.show(
                                        "%,d of %,d obligations", done.incrementAndGet(), obligations.size()));
        line.clear();
        reuse.count(verdicts);
        ProofTable.lines(verdicts).forEach(System.out::println);
        proof.found().forEach((claim, entry) -> {
            if (entry.isComplete()) {
                System.out.println("\nthe search found the missing facts for " + claim + ": it uses " + entry.uses());
            }
        });
        boolean isRefuted = explain(name, proving, verdicts);
        System.out.printf(
                Locale.ROOT,
                "%n%s, %.1f s%n%n",
                summary(verdicts, limit),
                solved != null
                        ? solved.stream().mapToDouble(ProofVerdict::seconds).sum()
                        : (System.nanoTime() - start) / 1e9);
        return isRefuted ? ExitCode.FAILED : exitCode(verdicts);
    }

    /** Explains the unproved claims, if any. Returns whether a random walk refutes the spec. */
    private boolean explain(String name, SpecProving proving, List<ProofVerdict> verdicts) throws IOException {
        Proof proof = proving.proof();
        List<String> unproved = verdicts.stream()
                .filter(verdict -> !verdict.isProved())
                .map(verdict -> verdict.obligation().claim())
                .distinct()
                .toList();
        failed.addAll(unproved);
        if (name.equals(SpecProving.RAFT) && (!unproved.isEmpty() || (proving.leftOut() != null && isWhole()))) {
            UnprovedClaims.explain(proof, verdicts, failed, false, System.out::println);
            System.out.println();
            FailedVariant variant = FailedVariant.of(proof, unproved, isWhole(), servers);
            variant.lines().forEach(System.out::println);
            isAbandoned = variant.isRefuted();
            return variant.isRefuted();
        }
        boolean isRefuted = name.startsWith("Cluster")
                && UnprovedClaims.refuteCluster(SpecFiles.in(proof.folder()), verdicts, System.out::println);
        UnprovedClaims.explain(proof, verdicts, failed, isRefuted, System.out::println);
        return isRefuted;
    }

    private int proveCode(Prepared prepared) throws IOException, InterruptedException {
        List<String> otherClasses = core == null ? prepared.otherClasses() : List.of();
        if (!otherClasses.isEmpty()) {
            otherClasses.forEach(System.out::println);
            return ExitCode.FAILED;
        }
        long start = System.nanoTime();
        CodeVerdict verdict = prepared.prove(prover());
        reuse.count(verdict.verdicts());
        verdict.lines().forEach(line -> System.out.println(PrintableText.of(line)));
        System.out.printf(
                Locale.ROOT, "%s, %.1f s%n%n", summary(verdict.verdicts(), limit), (System.nanoTime() - start) / 1e9);
        int code = exitCode(verdict.verdicts());
        return code != ExitCode.OK && new EditedCoreRuns(prepared.core(), editedSpec()).findsBug(replayCommand())
                ? ExitCode.FAILED
                : code;
    }

    /** The command that runs a schedule with these sources and specs. The caller appends the schedule's file name. */
    private String replayCommand() {
        List<String> words = new ArrayList<>(List.of(ShellCommand.launcher(), "prove"));
        if (core != null) {
            words.addAll(List.of("--core", core.toString()));
        }
        if (folder != null) {
            words.addAll(List.of("--spec", folder.toString()));
        }
        return ShellCommand.quoted(words) + " --schedule";
    }

    private static int exitCode(List<ProofVerdict> verdicts) {
        List<ProofVerdict> unproved =
                verdicts.stream().filter(verdict -> !verdict.isProved()).toList();
        return unproved.isEmpty()
                ? ExitCode.OK
                : unproved.stream().allMatch(verdict -> verdict.result() == ProofVerdict.Result.LIMIT)
                        ? ExitCode.UNDECIDED
                        : ExitCode.FAILED;
    }

    static String summary(List<ProofVerdict> verdicts, int limit) {
        long proved = verdicts.stream().filter(ProofVerdict::isProved).count();
        long reused = verdicts.stream().filter(ProofVerdict::isReused).count();
        if (reused > 0) {
            return String.format(
                    Locale.ROOT, "%,d of %,d obligations proved, %,d of them reused", proved, verdicts.size(), reused);
        }
        long hardest = verdicts.stream().mapToLong(ProofVerdict::effort).max().orElse(0);
        return String.format(
                Locale.ROOT,
                "%,d of %,d obligations proved, the hardest at %.0f%% of its limit",
                proved,
                verdicts.size(),
                100.0 * hardest / limit);
    }
}
