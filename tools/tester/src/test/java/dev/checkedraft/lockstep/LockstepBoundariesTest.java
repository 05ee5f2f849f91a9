package dev.checkedraft.lockstep;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.embedded.ServerBug;
import dev.checkedraft.lockstep.cluster.SeededRandom;
import dev.checkedraft.lockstep.cluster.SimulatedCluster;
import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.JavaServer;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Tokens;
import dev.checkedraft.lockstep.scenario.BoundaryCases;
import dev.checkedraft.lockstep.scenario.DirectedCases;
import dev.checkedraft.lockstep.scenario.TestCase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks what the directed and boundary cases of a default run reach, without the help of random clusters. */
@Tag("planted") // compiles edited servers
class LockstepBoundariesTest {
    private static final Set<Feature> ALL = EnumSet.allOf(Feature.class);
    private static final int SEEDS = 3;
    private static final Map<List<Object>, List<TestCase>> CASES = new HashMap<>();

    /** Wrong quorums: one of the two sets, by position or by age, their union, or either of them. */
    private static final List<String> WRONG_QUORUMS =
            List.of("first set", "second set", "union", "either set", "old", "new");

    private static final String MUTABLE_QUORUMS = """
            private static Voters lastTarget;
            private List<Voters> choices(int mutant) {
                Voters first = of(sets.get(0));
                Voters second = of(sets.get(sets.size() - 1));
                Voters union = of(sets.stream().flatMap(List::stream).distinct().toList());
                List<List<Voters>> wrong = List.of(List.of(first), List.of(second), List.of(union), List.of(first, second),
                        List.of(first.equals(lastTarget) ? second : second.equals(lastTarget) ? first : this),
                        List.of(first.equals(lastTarget) || second.equals(lastTarget) ? lastTarget : this));
                for (int k = 0; k < wrong.size(); k++) {
                    if (dev.checkedraft.lockstep.MutantSwitch.on(mutant + k)) return wrong.get(k);
                }
                return List.of(this);
            }
            public boolean isQuorum(int mutant, Collection<String> servers) {
                return choices(mutant).stream().anyMatch(voters -> voters.isQuorum(servers));
            }
            public long quorumIndex(int mutant, ToLongFunction<String> index) {
                return choices(mutant).stream().mapToLong(voters -> voters.quorumIndex(index)).max().getAsLong();
            }
            """;

    @TempDir
    Path temporary;

    private static List<TestCase> cases(Feature feature, int seed) {
        return CASES.computeIfAbsent(List.of(feature, seed), key -> {
            BoundaryCases boundaries = new BoundaryCases(feature, feature.withEarlier(ALL), seed);
            return Stream.concat(
                            DirectedCases.forFeature(feature, ALL).stream(),
                            Stream.generate(boundaries::next)
                                    .limit(BoundaryCases.ROUNDS)
                                    .flatMap(List::stream))
                    .map(testCase -> testCase.withLinesUpTo(ServerPort.LONG_LINE_LENGTH))
                    .toList();
        });
    }

    private static boolean isFound(EditedServer server, int mutant, Feature feature, int seed) {
        return cases(feature, seed).stream().anyMatch(testCase -> {
            MutantSwitch.select(mutant);
            return server.upToDifference(testCase) != null;
        });
    }

    private static Map<String, String> sources() throws IOException {
        Map<String, String> sources = new TreeMap<>();
        try (Stream<Path> files = Files.walk(EditedServer.SOURCES)) {
            for (Path file : files.filter(each -> each.toString().matches(".*(core|kernel|server).\\w+\\.java"))
                    .toList()) {
                sources.put(file.getFileName().toString(), Files.readString(file));
            }
        }
        return sources;
    }

    static List<ServerBug> bugs() throws IOException {
        return ServerBug.read(Path.of("../tools/tester/src/test/resources/porting-bugs.txt"));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void portingMistakeIsFound(ServerBug bug) throws IOException {
        EditedServer server = new EditedServer(bug.sources(EditedServer.MODULE), temporary);
        Feature feature = ALL.stream()
                .filter(each -> each.label().equals(bug.test()))
                .findFirst()
                .orElseThrow();
        for (int seed = 1; seed <= SEEDS; seed++) {
            assertTrue(isFound(server, MutantSwitch.NONE, feature, seed), "seed " + seed);
        }
    }

    @Test
    void votersStageChecksEachUseOfAQuorumUnderJointConsensus() throws IOException {
        List<String> mutants = new ArrayList<>();
        Map<String, String> sources = sources();
        // Each caller of Raft's own helper is a use. The helper is then dead code.
        sources.compute(
                "Raft.java",
                (file, source) -> source.replace("log.voters().isQuorum(servers)", "false")
                        .replace("(isQuorum(", "(log.voters().isQuorum("));
        sources.replaceAll((file, source) -> Pattern.compile("(\\.isQuorum\\(|\\.quorumIndex\\()(.*)")
                .matcher(source)
                .replaceAll(use -> {
                    int first = mutants.size();
                    WRONG_QUORUMS.forEach(wrong -> mutants.add(file + " " + use.group() + ": " + wrong));
                    return "$1" + first + ", $2";
                }));
        sources.compute(
                "Voters.java",
                (file, source) -> source.replace("alone = of(", "alone = lastTarget = of(")
                        .replaceFirst("}\\s*$", MUTABLE_QUORUMS + "}"));
        EditedServer server = new EditedServer(sources, temporary);
        assertTrue(mutants.size() >= 10 * WRONG_QUORUMS.size(), mutants::toString);
        assertFalse(isFound(server, MutantSwitch.NONE, Feature.VOTERS, 1));
        List<String> missed = new ArrayList<>();
        for (int mutant = 0; mutant < mutants.size(); mutant++) {
            // A candidate's own vote is never a majority of the union. The test cases in which it is a majority of one
            // set start from a stored configuration, whose age these mutants do not know.
            boolean isExempt = mutants.get(mutant).matches(".*\\(votesGranted\\).*: (union|old|new)");
            if (!isExempt && !isFound(server, mutant, Feature.VOTERS, 1)) {
                missed.add(mutants.get(mutant));
            }
        }
        assertEquals("", String.join("\n", missed));
    }

    @Test
    void directedCasesReachEveryExceptionThatACallerCanCause() throws IOException {
        List<String> sites = new ArrayList<>();
        Map<String, String> sources = sources();
        sources.replaceAll((file, source) -> Pattern.compile("(?ms)(?:^ +|(?<=-> ))throw (?!failStop)(.*?);$")
                .matcher(source)
                .replaceAll(site -> {
                    sites.add(file + " " + site.group(1).replaceAll("\\s+", " ").replaceFirst("new \\w+\\( ?", ""));
                    return "throw " + MutantSwitch.class.getName() + ".thrown(" + (sites.size() - 1) + ", $1);";
                }));
        EditedServer server = new EditedServer(sources, temporary);
        MutantSwitch.select(MutantSwitch.NONE);
        ALL.forEach(feature -> DirectedCases.forFeature(feature, ALL)
                .forEach(testCase -> assertNull(server.upToDifference(testCase))));
        List<String> unreachable =
                Files.readAllLines(Path.of("../tools/tester/src/test/resources/unreachable-exceptions.txt"));
        BitSet reached = MutantSwitch.reached();
        String unexpected = IntStream.range(0, sites.size())
                .filter(site -> reached.get(site)
                        == unreachable.stream()
                                .anyMatch(line ->
                                        !line.isEmpty() && sites.get(site).startsWith(line)))
                .mapToObj(sites::get)
                .collect(Collectors.joining("\n"));
        assertEquals("", unexpected, "each exception must be either reached or listed as unreachable");
    }

    @Test
    void valuesReachTheDocumentedRanges() {
        for (Feature feature :
                List.of(Feature.REPLICATION, Feature.SNAPSHOTS, Feature.TRANSFER, Feature.VOTERS, Feature.REJOIN)) {
            Map<String, BitSet> widths = widths(List.of(feature));
            for (int bits : List.of(31, 32, 33, 53, 54, 59)) {
                assertTrue(widths.get("term").get(bits), feature + ": " + widths);
                assertTrue(
                        feature == Feature.REPLICATION
                                || widths.get("leaderCommit").get(bits),
                        feature + ": " + widths);
            }
        }
        Map<String, BitSet> widths = widths(List.copyOf(ALL));
        Map.of("command", 17, "to", 9, "name", 9, "entries", 9, "firstVoters", 7, "promise", 42, "stamp", 54)
                .forEach((field, bits) -> assertTrue(widths.get(field).length() > bits, field + ": " + widths));
        for (String field : List.of("number", "attempt", "round", "barrier", "matchIndex", "acknowledged", "index")) {
            assertTrue(widths.get(field).length() > 54, field + ": " + widths);
        }
    }

    @Test
    void mixedClustersReachTheDocumentedRanges() {
        List<String> answers = new ArrayList<>();
        for (int seed = 1; seed <= 300; seed++) {
            SimulatedCluster.runToRecovery(new SeededRandom(seed), ALL, id -> {
                JavaServer server = new JavaServer();
                return input -> {
                    answers.add(server.answer(input));
                    return answers.get(answers.size() - 1);
                };
            });
        }
        Map<String, BitSet> widths = widths(answers.stream());
        Map.of("command", 8, "leaderCommit", 9, "term", 54, "entries", 7, "firstVoters", 3)
                .forEach((field, bits) -> assertTrue(widths.get(field).length() > bits, field + ": " + widths));
    }

    private static Map<String, BitSet> widths(List<Feature> features) {
        return widths(features.stream()
                .flatMap(feature -> cases(feature, 1).stream())
                .flatMap(testCase -> testCase.answers().stream()));
    }

    /** For each field that the server sends or saves, the bit widths of its values or sizes. */
    private static Map<String, BitSet> widths(Stream<String> answers) {
        Map<String, BitSet> widths = new TreeMap<>();
        answers.map(Line::of)
                .flatMap(answer -> Stream.concat(answer.items("packets").stream(), answer.items("save").stream()))
                .forEach(token -> Formats.read(Tokens.bytes(token)).visit("", (path, field) -> {
                    long size = field.token().isEmpty() ? field.parts().size() : field.to() - field.from();
                    long value = field.type().equals("number") ? Tokens.number(field.token()) : size;
                    widths.computeIfAbsent(field.name(), name -> new BitSet())
                            .set(Long.SIZE - Long.numberOfLeadingZeros(value));
                }));
        return widths;
    }
}
