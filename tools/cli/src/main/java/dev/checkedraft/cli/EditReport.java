package dev.checkedraft.cli;

import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.search.RunPart;
import dev.checkedraft.spec.proof.code.CodeProof;
import dev.checkedraft.spec.substitute.Edits;
import dev.checkedraft.spec.substitute.Substitutes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Ends the report of a command that has passed with what the rule of {@link Edits} asks for. */
final class EditReport {
    /** This many runs of a workload include each kind of cluster that it has. */
    private static final int SAMPLED_RUNS = 20;

    private EditReport() {}

    /** Prints the edits that had no part in a pass with these roots. Returns {@code code}, unless the pass is undecided. */
    static int account(int code, Substitutes spec, List<String> roots) {
        if (code != ExitCode.OK) {
            return code;
        }
        Optional<String> replaced = spec.edits().replaced(roots);
        replaced.map(why -> "undecided: " + why)
                .or(() -> spec.edits().unused(roots))
                .ifPresent(System.out::println);
        return replaced.isPresent() ? ExitCode.UNDECIDED : code;
    }

    /** Like {@link #account(int, Substitutes, List)}, for the built-in spec, which has the edits of a checkout. */
    static int account(int code, List<String> roots) {
        return account(code, TraceSpec.BUILT_IN.substitutes(), roots);
    }

    /** The roots of the validation of a workload's runs. */
    static List<String> rootsOf(RunPart part) {
        return LongStream.rangeClosed(1, SAMPLED_RUNS)
                .mapToObj(seed -> rootsOf(part.plan(seed).setup()))
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    /** The roots of the validation of one run. */
    static List<String> rootsOf(Setup setup) {
        return setup.traceHeader(Map.of()).membership() == null ? Edits.FIXED : Edits.MEMBERS;
    }

    /** The roots of the proofs of these modules. The core's proof has no module with the suffix. */
    static List<String> rootsOfProofs(List<String> modules) {
        return modules.stream()
                .flatMap(module -> module.equals(CodeProof.MODULE)
                        ? Stream.of(module + "!*")
                        : Stream.of(module + "Induction!*", module + "Induction!PLAN"))
                .toList();
    }
}
