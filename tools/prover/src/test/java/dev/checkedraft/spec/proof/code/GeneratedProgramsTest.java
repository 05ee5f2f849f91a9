package dev.checkedraft.spec.proof.code;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.proof.code.GeneratedPrograms.Judged;
import dev.checkedraft.spec.proof.code.GeneratedPrograms.Verdict;
import dev.checkedraft.spec.proof.code.JavaGrammar.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.Example;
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

    /** The guesses for a map and for a count are about one list, not about a new one in each round. */
    @Example
    void aLoopMayMakeAListInEachRound() throws IOException, ReflectiveOperationException {
        String head = "(Box box, int a, long b, boolean p, int n, String x, String y, List<String> names,"
                + " List<Point> points) { int i = 0; TreeSet<String> set = new TreeSet<>(names);"
                + " TreeMap<String, Point> map = new TreeMap<>(); for (String s : names) ";
        String tail = " return new Result(i, b, p, x, new Point(n), box, new ArrayList<>(), set, map, new long[0]); }";
        check(
                1,
                Stream.of(
                                "map.put(s, map.put(List.copyOf(set).get(0), new Point(n)));",
                                "map.put(List.copyOf(set).get(0), new Point(n));",
                                "if (List.copyOf(set).get(0).equals(s)) i++;")
                        .map(body -> new Program(head + body + tail, Set.of()))
                        .toList());
        assertFalse(verdicts.containsKey(Verdict.REFUSED), verdicts::toString);
    }

    @Example
    void exactArithmeticIsProvedUpToTheLimits() throws IOException, ReflectiveOperationException {
        checkLongs(
                "Math.addExact(7L, n)",
                "Math.subtractExact(7L, n)",
                "Math.addExact(Long.MAX_VALUE - n, n)",
                "Math.subtractExact(Long.MIN_VALUE + n, n)");
        assertEquals(Set.of(Verdict.EXACT), verdicts.keySet());
    }

    /** The executor does not know the result of an operation on bits. */
    @Example
    void exactArithmeticMustNotOverflow() throws IOException, ReflectiveOperationException {
        checkLongs(
                "Math.addExact(Long.MAX_VALUE - n, n + 1)",
                "Math.subtractExact(Long.MIN_VALUE + n, n + 1)",
                "Math.addExact(Long.MAX_VALUE | n, 1)");
        assertEquals(Set.of(Verdict.CAUGHT), verdicts.keySet());
    }

    private void checkLongs(String... expressions) throws IOException, ReflectiveOperationException {
        check(
                1,
                Stream.of(expressions)
                        .map(value -> new Program(
                                ("(Box box, int a, long b, boolean p, int n, String x, String y, List<String> names,"
                                                + " List<Point> points) { return new Result(a, %s, p, x, new Point(n), box, new ArrayList<>(),"
                                                + " new TreeSet<>(), new TreeMap<>(), new long[0]); }")
                                        .formatted(value),
                                Set.of()))
                        .toList());
    }

    private void check(long seed, int count) throws IOException, ReflectiveOperationException {
        check(seed, GeneratedPrograms.programs(seed, count));
    }

    private void check(long seed, List<Program> programs) throws IOException, ReflectiveOperationException {
        Path directory = Cleanup.temporaryDirectory("programs");
        try {
            for (Judged judged : new GeneratedPrograms(seed, programs, directory).judge()) {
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
