package dev.checkedraft.report.invariant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.invariant.RunSearch;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.ProgressLine;
import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Formulas of the kind that users ask about are decided with the default budget. A model wrote them, with their answers. */
class NaturalFormulasTest {
    private static final Path FOLDER = Path.of("../tools/cli/src/test/resources/formulas");

    /** Far enough apart that two searches share no run. */
    private static final long SEED_DISTANCE = 1_000_000;

    static List<Path> trueFormulas() throws IOException {
        return files("true");
    }

    static List<Path> falseFormulas() throws IOException {
        return files("false");
    }

    private static List<Path> files(String answer) throws IOException {
        try (Stream<Path> files = Files.list(FOLDER.resolve(answer))) {
            return files.sorted().toList();
        }
    }

    private static Formulas parse(String text) throws IOException {
        return Formulas.parse(SpecFiles.extract(), text, "formula", false);
    }

    private static void assertAnswers(int exit, Path file) throws IOException, InterruptedException {
        Formulas formulas = parse(Files.readString(file));
        List<FormulaAnswer> answers = new InvariantSearch(formulas, null, true, answer -> {}).answers();
        assertEquals(formulas.names().size(), answers.size());
        answers.forEach(answer -> assertEquals(exit, answer.exit(), answer.text()));
    }

    private static FormulaRuns runs(RunSearch core, String name, long seed) {
        return new FormulaRuns(core, name, seed, null, run -> true, new ProgressLine());
    }

    @ParameterizedTest
    @MethodSource("trueFormulas")
    @Tag("prover") // searches for proofs
    void trueFormulaIsProved(Path file) throws IOException, InterruptedException {
        assertAnswers(ExitCode.OK, file);
    }

    @ParameterizedTest
    @MethodSource("falseFormulas")
    @Tag("prover") // the deep ones reach the prover first
    void falseFormulaIsRefuted(Path file) throws IOException, InterruptedException {
        assertAnswers(ExitCode.FAILED, file);
    }

    /** Half of the budget suffices, so a small change to the runs does not lose a refutation. */
    @ParameterizedTest
    @MethodSource("falseFormulas")
    @Tag("long") // searches
    void refutationLeavesHeadroomInTheBudget(Path file) throws IOException {
        Formulas formulas = parse(Files.readString(file));
        FormulaRuns runs = runs(new RunSearch(formulas), formulas.names().get(0), 0);
        runs.runFirst();
        runs.runUntil(FormulaRuns.ALL_WORK / 2);
        assertNotNull(runs.failing(), runs.summary()::toString);
    }

    @Test
    void runsStopAtAFailureThatTheSpecMayNotAllow() throws IOException {
        RunSearch core = new RunSearch(parse("Idle == \\A i \\in Server : currentTerm[i] = 0"));
        FormulaRuns runs = new FormulaRuns(core, "Idle", 0, null, run -> false, new ProgressLine());
        runs.runRemaining();
        assertNull(runs.failing());
        assertTrue(runs.failsOnlyInCore());
        assertEquals(1, runs.made());
    }

    /** Five servers suffice for each of these formulas. */
    @ParameterizedTest
    @MethodSource("falseFormulas")
    @Tag("long") // five searches
    void refutationDoesNotDependOnTheSeed(Path file) throws IOException {
        Formulas formulas = parse(Files.readString(file));
        RunSearch core = new RunSearch(formulas);
        List<Integer> made = new ArrayList<>();
        List<Integer> steps = new ArrayList<>();
        for (int k = 1; k <= 5; k++) {
            FormulaRuns runs = runs(core, formulas.names().get(0), k * SEED_DISTANCE);
            runs.runFirst();
            runs.runRemaining();
            assertNotNull(runs.failing(), "seed " + k);
            assertTrue(
                    runs.failing().schedule().setup().nodes() <= 5,
                    runs.failing().schedule()::text);
            made.add(runs.made());
            steps.add(runs.failing().schedule().size());
        }
        System.out.println(file.getFileName() + " is refuted in run " + made + ", with steps " + steps);
    }

    /** Work is counted, not measured, so the second search makes as many runs although the JVM is now warm. */
    @Test
    @Tag("long") // uses up the first stage twice
    void budgetIsTheSameEachTimeAndSmallerForACostlyFormula() throws IOException {
        RunSearch core = new RunSearch(parse("Costly == \\A a, b \\in messages, k \\in 1..4 : a.term + b.term > 0"));
        FormulaRuns first = runs(core, "Costly", 0);
        FormulaRuns second = runs(core, "Costly", 0);
        first.runFirst();
        second.runFirst();
        assertNull(first.failing());
        assertEquals(first.made(), second.made());
        assertTrue(first.made() < 200, first.summary()::toString);
    }

    /** Evaluating this after every step of one run of a large cluster costs more than the whole budget. */
    @Test
    @Tag("long") // searches
    void costlyFormulaAboutABriefStateIsRefuted() throws IOException {
        FormulaRuns runs = runs(new RunSearch(parse("""
                Split == \\A i \\in Server : \\A m, r \\in messages :
                    (/\\ m.type = "RequestVoteResponse" /\\ r.type = "RequestVoteResponse" /\\ m.to = i /\\ r.to = i
                     /\\ m.term = currentTerm[i] /\\ r.term = m.term /\\ m.voteGranted /\\ ~r.voteGranted)
                        => ~(role[i] = Candidate /\\ Cardinality(votesRefused[i]) = 3 /\\ Cardinality(votesGranted[i]) = 4)
                """)), "Split", 0);
        runs.runFirst();
        runs.runRemaining();
        assertNotNull(runs.failing(), runs.summary()::toString);
    }

    /** Without sampling, the whole budget would give less than ten times the runs of the first stage. */
    @Test
    @Tag("long") // uses up the budget
    void costlyFormulaIsSampledAfterTheFirstStage() throws IOException {
        FormulaRuns runs =
                runs(new RunSearch(parse("Pairs == \\A a, b \\in messages : a.term + b.term > 0")), "Pairs", 0);
        runs.runFirst();
        int first = runs.made();
        runs.runRemaining();
        assertTrue(first < 200 && runs.made() > 50 * first, first + " runs, then " + runs.made());
    }
}
