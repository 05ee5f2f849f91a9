package dev.checkedraft.spec.proof.code;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.proof.code.GeneratedPrograms.Judged;
import dev.checkedraft.spec.proof.code.GeneratedPrograms.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/** Of no random method is it proved that it ends otherwise than on the JVM; of most, that it ends just so. */
class GeneratedProgramsTest {
    /** How many methods the long run has. */
    private static final int MANY = Integer.getInteger("raft.programs", 2_000);

    /** So many are in one class, which javac reads once for the JVM and once for the executor. */
    private static final int TOGETHER = 200;

    private final Map<Verdict, Integer> verdicts = new EnumMap<>(Verdict.class);

    /** The rules of the grammar in the methods that have been proved to end as on the JVM. */
    private final Set<String> exact = new TreeSet<>();

    @Property(tries = 1, shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
    void fewPrograms(@ForAll long seed) throws IOException, ReflectiveOperationException {
        check(seed, 15);
        assertTrue(verdicts.containsKey(Verdict.EXACT), "seed " + seed + ": " + verdicts);
    }

    @Property(tries = 1, shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
    @Tag("code") // two minutes
    void manyPrograms(@ForAll long seed) throws IOException, ReflectiveOperationException {
        for (int done = 0; done < MANY; done += TOGETHER) {
            check(seed + done, TOGETHER);
        }
        Set<String> rules = new JavaGrammar(new Random(seed)).rules();
        rules.removeAll(exact);
        System.out.println(verdicts + ", seed " + seed + "\nin no exact call:\n" + String.join("\n", rules));
        int calls = verdicts.values().stream().mapToInt(count -> count).sum();
        assertTrue(2 * verdicts.get(Verdict.EXACT) > calls, "seed " + seed + ": " + verdicts);
    }

    private void check(long seed, int count) throws IOException, ReflectiveOperationException {
        Path directory = Cleanup.temporaryDirectory("programs");
        try {
            for (Judged judged : new GeneratedPrograms(seed, count, directory).judge()) {
                assertNotEquals(Verdict.WRONG, judged.verdict(), () -> "seed " + seed + ": " + judged);
                verdicts.merge(judged.verdict(), 1, Integer::sum);
                if (judged.verdict() == Verdict.EXACT) {
                    exact.addAll(judged.program().rules());
                }
            }
        } finally {
            Cleanup.delete(directory);
        }
    }
}
