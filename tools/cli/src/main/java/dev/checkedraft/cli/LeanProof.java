package dev.checkedraft.cli;

import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.ProgressLine;
import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.code.CodeProof;
import dev.checkedraft.spec.proof.lean.LeanClaim;
import dev.checkedraft.spec.proof.lean.LeanProject;
import dev.checkedraft.spec.proof.lean.LeanProject.Result;
import dev.checkedraft.spec.proof.lean.LeanProject.Verdict;
import dev.checkedraft.spec.proof.lean.SpecClaim;
import dev.checkedraft.spec.proof.lean.core.CoreClaim;
import dev.checkedraft.spec.proof.lean.core.ServerClaim;
import dev.checkedraft.spec.substitute.Substitutes;
import dev.checkedraft.text.PrintableText;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.checkerframework.checker.nullness.qual.Nullable;

/** {@code raft prove --lean}: has Lean check the proofs, says where one fails, and prints a summary. */
final class LeanProof {
    private static final Pattern ERROR = Pattern.compile("(?m)^error: (\\S+\\.lean):(\\d+):\\d+: (.*)");
    private static final Pattern DECLARATION =
            Pattern.compile("^(?:@\\[.*] )?(?:theorem|def) ([^\\s:]+)|^ {2}«(\\S+![^»]+)»");

    /** The first Lean version without the known kernel bugs that allow a proof of False. */
    private static final String FIRST_FIXED_VERSION = "4.34.1";

    private static final List<LeanClaim> CLAIMS =
            List.of(SpecClaim.RAFT, SpecClaim.CLUSTER, new CoreClaim(), new ServerClaim());

    /** The parts of the spec that each claim is about, for {@link EditReport}. */
    private static final Map<String, List<String>> ROOTS = Map.of(
            SpecClaim.RAFT.name(),
            List.of("RaftMembershipProperties!*", "RaftMembership!THEOREM", "RaftMembership!ASSUME"),
            SpecClaim.CLUSTER.name(),
            List.of("ClusterProperties!Spec", "ClusterProperties!THEOREM", "ClusterProperties!ASSUME"),
            CodeProof.MODULE,
            List.of("RaftMembership!Spec"));

    /** How one proof has ended, for the summary. */
    private record Outcome(int exitCode, String text) {}

    private final Path spec;
    private final Path folder;
    private final boolean isKept;
    private final LeanProject project;

    private LeanProof(Path spec, @Nullable Path kept) throws IOException {
        this.spec = spec;
        this.folder = kept == null ? Cleanup.temporaryDirectory("lean") : kept;
        this.isKept = kept != null;
        this.project = new LeanProject(folder);
    }

    /**
     * Checks the Lean proofs, and returns the exit code of the first one that fails.
     *
     * @param module the name of the only claim to check; null for all
     * @param edited an edited copy of the spec folder; null for the built-in specs
     * @param kept the folder in which to keep the Lean project; null for a temporary one
     */
    static int prove(GivenOptions given, @Nullable String module, @Nullable Path edited, @Nullable Path kept)
            throws IOException, InterruptedException {
        for (String option : given.all()) {
            if (!List.of("--lean", "--module", "--spec", "--out").contains(option)) {
                throw new WrongUsage("--lean can only be combined with --module, --spec and --out, not with " + option);
            }
        }
        List<String> names = CLAIMS.stream().map(LeanClaim::name).toList();
        if (module != null && !names.contains(module)) {
            throw new WrongUsage(
                    "with --lean, --module must be one of " + String.join(", ", names) + ", not " + module);
        }
        SpecFiles files = SpecFolder.of(edited);
        List<String> roots = (module == null ? names : List.of(module))
                .stream()
                        .flatMap(name -> ROOTS.getOrDefault(name, List.of()).stream())
                        .toList();
        return EditReport.account(new LeanProof(files.root(), kept).checkAll(module), Substitutes.of(files), roots);
    }

    private int checkAll(@Nullable String module) throws IOException, InterruptedException {
        String missing = project.missing();
        if (missing != null) {
            System.err.println("raft: nothing was proved: " + missing);
            return ExitCode.UNDECIDED;
        }
        String version = project.version();
        System.out.println("checking with Lean " + version
                + (LeanProject.isAtLeast(version, FIRST_FIXED_VERSION)
                        ? ""
                        : ", whose kernel has known bugs: see docs/PROOF.md"));
        long start = System.nanoTime();
        List<String> summary = new ArrayList<>();
        int code = ExitCode.OK;
        for (LeanClaim claim : CLAIMS) {
            Outcome outcome = outcome(claim, module);
            summary.add(String.format(Locale.ROOT, "  %-10s %s", claim.name(), outcome.text));
            code = code == ExitCode.OK ? outcome.exitCode : code;
        }
        System.out.printf(Locale.ROOT, "%nsummary, after %.1f s:%n", (System.nanoTime() - start) / 1e9);
        summary.forEach(System.out::println);
        return code;
    }

    private Outcome outcome(LeanClaim claim, @Nullable String module) throws IOException, InterruptedException {
        if (module != null && !module.equals(claim.name())) {
            return new Outcome(ExitCode.OK, "not checked: not selected");
        }
        String reason = project.whyUnchecked(claim, spec);
        if (reason == null) {
            return check(claim);
        }
        boolean isRequired = module != null || claim.whyUnchecked() == null;
        return new Outcome(isRequired ? ExitCode.UNDECIDED : ExitCode.OK, "not checked: " + reason);
    }

    private Outcome check(LeanClaim claim) throws IOException, InterruptedException {
        System.out.printf("%n%s: checking that %s%n", claim.name(), claim.meaning());
        // Cluster and Raft generate Lean modules with the same names, so sharing a project would force recompilation.
        boolean usesCluster =
                claim.equals(SpecClaim.CLUSTER) || claim.importedProofs().contains(SpecClaim.CLUSTER.proofModule());
        Path own = usesCluster ? folder.resolve("cluster") : folder;
        LeanProject lean = own.equals(folder) ? project : new LeanProject(own);
        try {
            lean.print(claim, spec).lines().forEach(line -> System.out.println(PrintableText.of(line)));
        } catch (FileSystemException e) {
            System.err.println("raft: cannot access " + PrintableText.of(String.valueOf(e.getMessage())));
            return new Outcome(ExitCode.USAGE, "not proved: a file is missing or inaccessible");
        } catch (IOException | IllegalArgumentException e) {
            System.err.println("raft: " + PrintableText.of(String.valueOf(e.getMessage())));
            return new Outcome(ExitCode.USAGE, "not proved: its input cannot be translated to Lean");
        }
        ProgressLine progress = new ProgressLine();
        Consumer<String> show =
                Boolean.getBoolean("raft.terminal") ? text -> progress.show("%s", text) : System.err::println;
        Verdict verdict = lean.check(step -> show.accept(claim.name() + ": " + step));
        progress.clear();
        if (verdict.result() == Result.PROVED) {
            System.out.println("Lean's kernel has " + verdict.output());
            return new Outcome(ExitCode.OK, "proved: " + claim.meaning());
        }
        return explain(claim, verdict, own);
    }

    private Outcome explain(LeanClaim claim, Verdict verdict, Path own) throws IOException, InterruptedException {
        List<String> errors = errors(verdict.output(), own);
        (errors.isEmpty() ? verdict.output().lines().toList() : errors)
                .forEach(line -> System.out.println("  " + PrintableText.of(line)));
        if (verdict.result() == Result.REJECTED) {
            return new Outcome(ExitCode.FAILED, "not proved: the proof compiles, but is rejected");
        }
        String build = "\"lake build " + claim.proofModule() + "\"";
        System.out.println((isKept ? build + " in " + own : "--out DIR keeps the project, in which " + build)
                + " shows the details");
        if (errors.isEmpty()) {
            return new Outcome(
                    ExitCode.FAULT,
                    "not proved: Lean failed without a source location, perhaps because it ran out of memory");
        } else if (verdict.result() == Result.UNTYPED) {
            String hint =
                    claim instanceof SpecClaim ? "; a new parameter may need a line in the proof's types.txt" : "";
            return new Outcome(ExitCode.USAGE, "not supported: Lean cannot type-check the translation" + hint);
        }
        String search = claim.equals(SpecClaim.RAFT) ? ", which \"raft check hunt\" usually detects" : "";
        String version =
                project.version().equals(project.pinned()) ? "" : "; it was written for Lean " + project.pinned();
        return new Outcome(
                ExitCode.FAILED,
                "not proved: either an edit is unsafe" + search + ", or the proof must be updated" + version);
    }

    /** The first line of each Lean error, with the name of the enclosing declaration. */
    static List<String> errors(String output, Path folder) {
        Set<String> errors = new LinkedHashSet<>();
        Matcher error = ERROR.matcher(output);
        while (error.find()) {
            String file = String.valueOf(error.group(1));
            int line = Integer.parseInt(String.valueOf(error.group(2)));
            errors.add(file + ":" + line + ": " + declaration(folder.resolve(file), line) + error.group(3));
        }
        return List.copyOf(errors);
    }

    private static String declaration(Path file, int line) {
        try {
            List<String> lines = Files.readAllLines(file);
            for (int k = Math.min(line, lines.size()) - 1; k >= 0; k--) {
                Matcher start = DECLARATION.matcher(lines.get(k));
                if (start.find()) {
                    return "in " + (start.group(1) == null ? start.group(2) : start.group(1)) + ": ";
                }
            }
        } catch (IOException e) {
            // The file and line will do without the declaration's name.
        }
        return "";
    }
}
