package dev.checkedraft.lockstep;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.scenario.DirectedCases;
import dev.checkedraft.lockstep.scenario.TestCase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the directed cases are valid for the current Java server. */
class DirectedCasesTest {
    private static final Set<Feature> ALL = EnumSet.allOf(Feature.class);
    private static final Path FILE =
            Path.of("../tools/tester/src/main/resources/dev/checkedraft/lockstep/scenario", DirectedCases.RESOURCE);

    private static List<List<String>> stored() throws IOException {
        return DirectedCases.parse(Files.readString(FILE));
    }

    /** With {@code -Draft.choose=true}, it first adds cases for the mutants that survive, which takes some minutes. */
    @Test
    void javaServerAnswersEveryInput(@TempDir Path temporary) throws IOException, ClassNotFoundException {
        if (Boolean.getBoolean("raft.choose")) {
            Files.writeString(FILE, new DirectedCaseChoice(temporary).choose(stored()));
        }
        assertTrue(stored().size() > 100);
        for (List<String> inputs : stored()) {
            assertEquals(inputs, TestCase.validPrefix(inputs, ALL).inputs(), "run this test with -Draft.choose=true");
        }
    }
}
