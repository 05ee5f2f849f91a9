package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Does what docs/VARIANTS.md says. */
@Tag("long") // walks and proves the variant
class VariantTutorialTest {
    private static String quoted(String pattern) throws IOException {
        String page = Files.readString(Path.of("..", "docs", "VARIANTS.md"));
        Matcher found = Pattern.compile("(?s)" + pattern).matcher(page);
        assertTrue(found.find(), pattern);
        return String.valueOf(found.group(1));
    }

    private static String output(int exit, String... arguments) {
        CommandRun run = raft(arguments);
        assertEquals(exit, run.exit(), run.out() + run.err());
        return run.out();
    }

    @Test
    void firstAttemptIsRefutedAndTheFixIsProved() throws IOException {
        Path spec = EditedSpecs.with("\nNext ==\n", "\n" + quoted("```tla\n(.*?)```"));
        String refuted = output(1, "check", "hunt", "--spec=" + spec);
        for (String part : quoted("```text\n(.*?)```").split("\\.\\.\\.\n", -1)) {
            assertTrue(refuted.contains(part), refuted);
        }

        EditedSpecs.edit(spec.resolve("Raft.tla"), quoted("(log' = .*?)\n"), quoted("conjunct with `(.*?)`"));
        assertTrue(output(0, "check", "hunt", "--steps=20000", "--spec=" + spec).contains(quoted("reports `(.*?)`")));

        Path file = spec.resolve("proof/RaftInduction.json");
        ObjectNode plan = (ObjectNode) new ObjectMapper().readTree(file.toFile());
        plan.remove("refinements");
        Files.writeString(file, plan.toPrettyString());
        output(0, "prove", "--module=Raft", "--spec=" + spec);
    }
}
