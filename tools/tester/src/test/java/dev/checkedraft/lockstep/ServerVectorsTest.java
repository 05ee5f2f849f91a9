package dev.checkedraft.lockstep;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.scenario.TestCase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The server's vectors have the answers of this version of the Java server. */
class ServerVectorsTest {
    static final Path FOLDER = Path.of("vectors", "server");

    private static final String ADVICE = "if the server is meant to have changed, run mvn -q -pl tools/tester -am"
            + " test -Dtest=ServerVectorsTest -Dsurefire.failIfNoSpecifiedTests=false -Draft.rewrite=true, read the"
            + " difference, and make the same change in trace-validation/ports/rust";

    static Path file(Feature feature) {
        return FOLDER.resolve(feature.label() + ".txt");
    }

    /** {@code -Draft.rewrite=true} rewrites the answers. With {@code -Draft.choose=true}, the inputs are new, too. */
    @Test
    void vectorsMatchJavaServer() throws IOException {
        VectorChoice choice = new VectorChoice();
        for (Feature feature : Feature.values()) {
            Path file = file(feature);
            List<TestCase> cases = Boolean.getBoolean("raft.choose") ? choice.choose(feature) : answeredAgain(feature);
            String current = cases.stream().map(TestCaseFile::text).collect(Collectors.joining());
            if (Boolean.getBoolean("raft.rewrite")) {
                Files.writeString(file, current);
            }
            List<String> expected = Files.readAllLines(file);
            List<String> found = current.lines().toList();
            for (int k = 0; k < expected.size(); k++) {
                assertEquals(
                        expected.get(k), k < found.size() ? found.get(k) : "", file + ":" + (k + 1) + ": " + ADVICE);
            }
        }
    }

    /** A test case is cut off where its inputs no longer fit the server. */
    private static List<TestCase> answeredAgain(Feature feature) throws IOException {
        List<String> inputs = TestCaseFile.inputs(file(feature));
        Set<Feature> features = feature.withEarlier(EnumSet.allOf(Feature.class));
        return VectorChoice.independentParts(new TestCase(inputs, inputs)).stream()
                .map(part -> TestCase.validPrefix(part.inputs(), features))
                .toList();
    }

    @Test
    void vectorsAreOneFileForEachFeatureAndAtMostOneMegabyte() throws IOException {
        try (Stream<Path> files = Files.list(FOLDER)) {
            assertEquals(
                    Stream.of(Feature.values()).map(ServerVectorsTest::file).collect(Collectors.toSet()),
                    files.collect(Collectors.toSet()));
        }
        long bytes = 0;
        for (Feature feature : Feature.values()) {
            assertTrue(Files.size(file(feature)) > 10_000, feature::label);
            bytes += Files.size(file(feature));
        }
        assertTrue(bytes <= 1_000_000, bytes + " bytes");
    }
}
