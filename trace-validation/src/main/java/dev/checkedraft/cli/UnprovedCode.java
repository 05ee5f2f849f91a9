package dev.checkedraft.cli;

import dev.checkedraft.report.ExitCode;
import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.ProofVerdict;
import dev.checkedraft.spec.proof.code.Javac;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Explains why the Java core is not proved: says what stayed open, and looks for a run that shows a bug. */
final class UnprovedCode {
    private static final int MOST_FOR_A_CALL = 6;

    /** The parts of {@code raft verify} that together make every call of the core. */
    private static final List<String> PARTS = List.of("faults", "members", "snapshots");

    private static final int RUNS = 200;

    private UnprovedCode() {}

    /** For each call that is not proved, the conjuncts of the spec and the lines of Java that stayed open. */
    static List<String> lines(List<ProofVerdict> verdicts) {
        Map<String, Set<String>> open = new LinkedHashMap<>();
        for (ProofVerdict verdict : verdicts) {
            Obligation obligation = verdict.obligation();
            if (!verdict.isProved()) {
                String call = obligation.way().get(0)
                        + (obligation.isOfConsistency() ? "" : ", the call " + obligation.claim() + " of RaftCode.tla");
                open.computeIfAbsent(call, name -> new LinkedHashSet<>())
                        .add(obligation.way().get(1)
                                + (verdict.result() == ProofVerdict.Result.LIMIT
                                        ? " (the solver reached its limit; the rest of this call was not tried)"
                                        : ""));
            }
        }
        List<String> lines = new ArrayList<>();
        open.forEach((call, places) -> {
            lines.add("not proved: " + call);
            // A line of Java often fails only as a consequence of a wrong step.
            places.stream()
                    .sorted((a, b) -> Boolean.compare(!a.matches("\\w+\\.tla.*"), !b.matches("\\w+\\.tla.*")))
                    .limit(MOST_FOR_A_CALL)
                    .forEach(place -> lines.add("  " + place));
            if (places.size() > MOST_FOR_A_CALL) {
                lines.add("  and " + (places.size() - MOST_FOR_A_CALL) + " more");
            }
        });
        return lines;
    }

    /** Runs these sources in the simulator, in another JVM, and prints the shortened schedule of a run that fails. */
    static boolean findsBug(Path core) throws IOException, InterruptedException {
        Path classes = Cleanup.temporaryDirectory("core");
        Javac.compile(core, classes);
        for (String part : PARTS) {
            Process runs = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:+UseSerialGC",
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            classes + File.pathSeparator + System.getProperty("java.class.path", ""),
                            Main.class.getName(),
                            "verify",
                            "--part=" + part,
                            "--runs=" + RUNS)
                    .redirectErrorStream(true)
                    .start();
            Cleanup.watch(runs);
            String output = new String(runs.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (runs.waitFor() == ExitCode.FAILED && output.contains(VerifyCommand.FIRST_FAILURE)) {
                String failure = output.substring(
                        output.indexOf(VerifyCommand.FIRST_FAILURE) + VerifyCommand.FIRST_FAILURE.length());
                System.out.println("A run of these sources on the JVM shows a bug:");
                System.out.println(failure.replaceFirst("(?s)\\n {9}\\d+ of the \\d+ branches.*", ""));
                return true;
            }
        }
        System.out.println(
                RUNS * PARTS.size() + " random runs of these sources show no bug. It may need more servers,"
                        + " terms or entries than they have; or the code is right, and docs/PROOF.md says what the proof can follow.");
        return false;
    }
}
