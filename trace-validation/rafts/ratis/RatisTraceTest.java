package ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.checkedraft.examples.ExampleSchedules;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.validate.TraceValidator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the saved trace that FOUND.md cites. */
@Tag("saved")
class RatisTraceTest {
    @Test
    void emptyMessageCommitsFirstEntry() throws IOException {
        Path file = ExampleSchedules.RAFTS.resolve("ratis/first-entry.ndjson");
        try (TraceReader reader = TraceReader.open(file)) {
            Verdict verdict = TraceValidator.validate(reader, ValidatorOptions.DEFAULT.anyRaft());
            Verdict.Diverged diverged = assertInstanceOf(Verdict.Diverged.class, verdict);
            assertEquals(
                    Files.readAllLines(file).size(),
                    diverged.divergence().where().line());
        }
    }
}
