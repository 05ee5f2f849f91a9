package dev.checkedraft.spec.proof.translation;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.proof.translation.GeneratedSpec.Judged;
import dev.checkedraft.spec.proof.translation.GeneratedSpec.Verdict;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/** No random formula that TLC finds false in a small model is proved, whatever the plan asks for. */
class GeneratedFormulasTest {
    /** How many formulas the long run has. */
    private static final int MANY = Integer.getInteger("raft.formulas", 4_000);

    /** So many are in one module, which TLC and the prover each read once. */
    private static final int TOGETHER = 200;

    private static final int STATES = 10;

    private final Map<Verdict, Integer> verdicts = new EnumMap<>(Verdict.class);
    private final Map<String, Integer> operators = new TreeMap<>();

    @Property(tries = 1, shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
    void fewFormulas(@ForAll long seed) throws IOException {
        check(seed, 100);
    }

    @Property(tries = 1, shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
    @Tag("prover") // a minute
    void manyFormulas(@ForAll long seed) throws IOException {
        for (int done = 0; done < MANY; done += TOGETHER) {
            check(seed + done, TOGETHER);
        }
        System.out.println(verdicts + ", seed " + seed);
        System.out.println("in those that were false and not proved: " + operators);
    }

    /** The solver would read the variable {@code match} as something else. */
    @Example
    void variablesAreNotCalledLikeWordsOfTheSolver() throws IOException {
        Path directory = Cleanup.temporaryDirectory("formulas");
        try {
            Path module = Files.writeString(directory.resolve("Named.tla"), """
                    ---- MODULE Named ----
                    VARIABLE match
                    TypeOK == match \\in BOOLEAN
                    ====
                    """);
            TranslatedSpec spec = new TranslatedSpec(SpecTree.read(directory, module), List.of("TypeOK"), Set.of());
            String message = String.valueOf(
                    assertThrows(UntranslatableException.class, spec::state).getMessage());
            assertTrue(message.contains("match"), message);
        } finally {
            Cleanup.delete(directory);
        }
    }

    private void check(long seed, int count) throws IOException {
        Path directory = Cleanup.temporaryDirectory("formulas");
        try {
            Random random = new Random(seed);
            int servers = 1 + random.nextInt(3);
            GeneratedSpec spec = new GeneratedSpec(directory, servers, new GeneratedPlan(random));
            Grammar grammar = new Grammar(random);
            List<Map<String, Object>> states =
                    Stream.generate(() -> spec.state(random)).limit(STATES).toList();
            List<Formula> formulas = Stream.generate(() -> grammar.formula(2 + random.nextInt(4), spec.servers()))
                    .limit(count)
                    .toList();
            List<Judged> found = spec.judge(formulas, states);
            for (int k = 0; k < count; k++) {
                verdicts.merge(found.get(k).verdict(), 1, Integer::sum);
                if (found.get(k).verdict() == Verdict.OPEN) {
                    formulas.get(k).all().forEach(part -> operators.merge(part.operator(), 1, Integer::sum));
                }
                if (found.get(k).verdict().isWrong()) {
                    throw new AssertionError(
                            "seed " + seed + ": " + found.get(k).verdict() + ", but false: "
                                    + simplest(
                                            spec,
                                            formulas.get(k),
                                            states.get(k % STATES),
                                            found.get(k).claim()));
                }
            }
        } finally {
            Cleanup.delete(directory);
        }
    }

    /** The claim about what is left of an expression without all that is not needed for it to be proved. */
    private static String simplest(GeneratedSpec spec, Formula formula, Map<String, Object> state, String claim)
            throws IOException {
        List<Formula> simpler = formula.simpler().stream()
                .filter(other -> spec.servers().containsAll(other.free()))
                .toList();
        List<Judged> found = spec.judge(simpler, List.of(state));
        for (int k = 0; k < simpler.size(); k++) {
            if (found.get(k).verdict().isWrong()) {
                return simplest(spec, simpler.get(k), state, found.get(k).claim());
            }
        }
        return claim;
    }
}
