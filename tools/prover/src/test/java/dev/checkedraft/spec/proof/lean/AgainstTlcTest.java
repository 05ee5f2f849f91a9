package dev.checkedraft.spec.proof.lean;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lean evaluates what the printer prints, and TLC the TLA+, on the same pairs of states: the formulas of the specs, and random
 * ones. Lean also evaluates the random ones as a faulty printer would print them.
 */
@Tag("lean") // needs Lean
class AgainstTlcTest {
    private static final long SEED = Evaluation.SEED;

    private static final List<String> OF_SPECS = List.of("""
            Init Next MembersNext AbstractNext HistoryInit HistoryNext OneLeaderPerTerm LogMatching CommittedLogsAgree
            ElectionSafety LeaderCompleteness StateMachineSafety LeaderHasAllAckedValues CommittedEntriesSurvive
            MatchIndexIsTrue LeaderAppendOnly TermNeverGoesBack OneVoteATerm CommitIndexNeverGoesBack
            MatchIndexNeverGoesBack CommittedIsAppendOnly""".split("\\s+", -1));

    /** What the printer prints, and what a faulty one would. */
    private static final List<List<String>> FAULTS = List.of(
            List.of(" ≥ ", " > "),
            List.of(" < ", " ≤ "),
            List.of(" → ", " ∧ "),
            List.of(" ↔ ", " → "),
            List.of(" ∩ ", " ∪ "),
            List.of(" \\ ", " ∩ "),
            List.of(" - ", " + "),
            List.of("(¬ Contains ", "(Contains "),
            List.of("σ'.", "σ."),
            List.of("Prod.snd", "Prod.fst"),
            List.of("(Int.fdiv ", "((fun a b => Int.fdiv (a + 1) b) "),
            List.of("(IsSubset ", "((fun a b => IsSubset b a) "),
            List.of("(Concat ", "((fun a b => Concat b a) "),
            List.of("(SubSeq ", "((fun a m n => SubSeq a (m - 1) n) "),
            List.of("(Set.range ", "((fun a b => Set.range a (b - 1)) "),
            List.of("(EXCEPT ", "((fun f _ _ => f) "),
            List.of("(Arm True ", "(Arm True <| ¬ "),
            List.of("«success?» := Option.some ", "«success?» := (fun (_ : Bool) => none) "));

    /** A fault is planted in this many formulas at most, the shortest that it changes. */
    private static final int PLANTED = 6;

    /** A faulty formula in Lean, with the number of the same formula for TLC. */
    private record Column(String lean, int formula, List<String> fault) {}

    private static final List<String> FORMULAS = new ArrayList<>(OF_SPECS);
    private static final List<Column> COLUMNS = new ArrayList<>();
    private static Evaluation evaluation;

    @BeforeAll
    static void evaluate(@TempDir Path directory, @TempDir Path folder) throws Exception {
        EditedSpec spec = EditedSpec.in(directory);
        Files.writeString(directory.resolve("Steps.tla"), EditedSpec.resource("Steps.tla"));
        List<String> names = new ArrayList<>(OF_SPECS);
        for (String formula : new RandomFormulas(SEED).forEachRule(2)) {
            names.add("Random" + names.size());
            FORMULAS.add(formula);
            spec.append("Steps.tla", names.get(names.size() - 1) + " == " + formula);
        }
        evaluation = new Evaluation(spec, SpecClaim.RAFT, names);
        evaluation.runTlc("{s0, s1, s2}", "SPECIFICATION SpecOfNext");
        evaluation.runTlc("{s0, s1}", "SPECIFICATION SpecOfMembersNext");
        FAULTS.forEach(fault -> COLUMNS.addAll(inject(fault)));
        evaluation.runLean(folder, COLUMNS.stream().map(Column::lean).toList());
    }

    @Test
    void leanFindsTheValuesThatTlcFinds() {
        for (int k = 0; k < FORMULAS.size(); k++) {
            assertEquals(List.of(), evaluation.firstDifference(k, k), "seed " + SEED + ": " + FORMULAS.get(k));
        }
    }

    @Test
    void theStatesTellTheFormulasApart() {
        List<String> constant = IntStream.range(0, FORMULAS.size())
                .filter(evaluation::isConstant)
                .mapToObj(FORMULAS::get)
                .toList();
        assertEquals(List.of(), constant.stream().filter(OF_SPECS::contains).toList());
        assertTrue(constant.size() < FORMULAS.size() / 3, constant.size() + " have only one value");
    }

    @Test
    void eachFaultIsNoticed() {
        List<List<String>> unnoticed = new ArrayList<>(FAULTS);
        for (int k = 0; k < COLUMNS.size(); k++) {
            if (!evaluation
                    .firstDifference(COLUMNS.get(k).formula, FORMULAS.size() + k)
                    .isEmpty()) {
                unnoticed.remove(COLUMNS.get(k).fault);
            }
        }
        assertEquals(List.of(), unnoticed);
    }

    private static List<Column> inject(List<String> fault) {
        return IntStream.range(OF_SPECS.size(), FORMULAS.size())
                .filter(k -> evaluation.printed(k).contains(fault.get(0)))
                .mapToObj(k -> new Column(evaluation.printed(k).replace(fault.get(0), fault.get(1)), k, fault))
                .sorted(Comparator.comparingInt(column -> column.lean.length()))
                .limit(PLANTED)
                .toList();
    }
}
