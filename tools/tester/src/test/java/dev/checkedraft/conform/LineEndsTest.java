package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.port.PortJson;
import dev.checkedraft.port.PortProcess;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the line readers of other languages get each input as one line, with the same JSON value. */
class LineEndsTest {
    /** An adapter's own JSON, which the tester passes on as text: it has unescaped line ends, and a CR between tokens. */
    private static final String INPUT = "{\"message\":[\r\"a\u0085b\u2028c\u2029d\\\\\u2028\\r\\n\\f\\u000b\\u001c\"]}";

    private static void assertEchoes(List<String> command) throws Exception {
        try (PortProcess port = PortProcess.start(command)) {
            assertEquals(PortJson.read(INPUT), PortJson.read(port.ask(INPUT, PortingKit.PATIENCE)));
        }
    }

    @Test
    void nodeReadline() throws Exception {
        assumeTrue(PortingKit.Language.JAVASCRIPT.isHere(), "no node here");
        assertEchoes(List.of(
                "node", "-e", "require('node:readline').createInterface(process.stdin).on('line', console.log)"));
    }

    @Test
    void pythonSplitlines() throws Exception {
        assumeTrue(PortingKit.hasPython(), "no python3 here");
        assertEchoes(List.of("python3", "-X", "utf8", "-c", "print(input().splitlines()[0])"));
    }
}
