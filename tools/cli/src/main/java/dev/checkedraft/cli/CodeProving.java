package dev.checkedraft.cli;

import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.ProgressLine;
import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.Prover;
import dev.checkedraft.spec.proof.code.CodeProof;
import dev.checkedraft.spec.proof.code.CodeVerdict;
import dev.checkedraft.spec.proof.code.CoreSources;
import dev.checkedraft.spec.proof.code.Goal;
import dev.checkedraft.spec.proof.code.Refusal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** The proof of the Java core, as {@code raft prove} and {@code raft verify} prepare it for the solver. */
sealed interface CodeProving {
    /**
     * The core's proof obligations cannot be generated. The specs can still be proved.
     *
     * @param reasons why not, one line each
     */
    record Impossible(List<String> reasons, int exitCode) implements CodeProving {}

    /**
     * The proof goals for the selected methods of the core.
     *
     * @param core the folder with the core's sources
     */
    record Prepared(CodeProof proof, Path core, Predicate<String> chosen, List<Goal> goals) implements CodeProving {
        List<Obligation> obligations() {
            return Goal.obligations(goals);
        }

        CodeVerdict prove(Prover prover) throws InterruptedException {
            ProgressLine line = new ProgressLine();
            CodeVerdict verdict = CodeVerdict.of(proof, chosen, goals, obligations -> {
                AtomicInteger done = new AtomicInteger();
                return prover.proveEachStepUntilLimit(
                        obligations,
                        one -> line.show("%,d of %,d obligations", done.incrementAndGet(), obligations.size()));
            });
            line.clear();
            return verdict;
        }

        /** The error lines if the running core was not compiled from the proved sources; empty if it was. */
        List<String> otherClasses() throws IOException {
            List<String> lines = new ArrayList<>();
            proof.differencesFromRunningClasses(core).forEach(difference -> lines.add("  " + difference));
            if (!lines.isEmpty()) {
                lines.add(0, "not proved: the running core was not built from the proved sources");
                lines.add("  keep the package's classes in one directory, and rebuild with mvn clean package");
            }
            return lines;
        }
    }

    static CodeProving of(Path spec, Path core, int servers, Predicate<String> chosen) throws IOException {
        if (!CoreSources.hasJavac()) {
            return new Impossible(List.of(CoreSources.NO_JAVAC), ExitCode.UNDECIDED);
        }
        try {
            CodeProof proof = CodeProof.read(spec, core, servers);
            return new Prepared(proof, core, chosen, proof.goals(chosen));
        } catch (Refusal e) {
            return new Impossible(e.reasons(), ExitCode.USAGE);
        }
    }
}
