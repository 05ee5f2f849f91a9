package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that every command ends with a verdict or a one-line error, in a heap of 300 MB. The input is random bytes,
 * mutated traces in several encodings, merged files, traces that are expensive to validate, and nonsense options.
 */
class CommandFuzzTest {
    private static final String SEED = System.getProperty("command.fuzz.seed", "1");
    private static final String CASES = System.getProperty("command.fuzz.cases", "5000");

    private static void assertCommandsEndWell(String from, String to) throws Exception {
        ChildJvm fuzz = ChildJvm.run(CommandFuzz.class, SEED, from, to);
        System.out.print(fuzz.err());
        assertEquals(0, fuzz.exit(), fuzz.err());
    }

    @Test
    void someCommandsEndWithVerdictOrOneLineError() throws Exception {
        assertCommandsEndWell("0", "200");
    }

    @Test
    @Tag("long") // takes minutes
    void allCommandsEndWithVerdictOrOneLineError() throws Exception {
        assertCommandsEndWell("200", CASES);
    }
}
