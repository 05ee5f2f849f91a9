package microraft;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.examples.ExampleSchedules;
import dev.checkedraft.examples.ReportedFieldsCheck;
import dev.checkedraft.port.Extra;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** MicroRaft 0.9 under the schedules of {@code raft conform}. README.md explains each bug. */
class DrivenMicroRaftTest {
    static List<Path> schedules() throws IOException {
        return ExampleSchedules.in("microraft");
    }

    @ParameterizedTest
    @MethodSource("schedules")
    @Tag("saved")
    void scheduleHasExpectedVerdict(Path file) throws IOException {
        ExampleSchedules.assertVerdict(file, DrivenMicroRaft::new);
    }

    @Test
    void wrongFieldDivergesAtItsEvent() {
        ReportedFieldsCheck.check(DrivenMicroRaft::new);
    }

    @Test
    @Tag("rafts") // random runs
    void randomRunsOfThreeFixedServersConform() {
        // With changes of members, the runs find that a removed server votes for itself.
        Set<Extra> extras = Set.of(Extra.TRANSFER, Extra.READS, Extra.SNAPSHOTS);
        ConformOptions options =
                ConformOptions.DEFAULT.withNodes(3).withRuns(100, 200).withExtras(extras);
        Conformance.drive(DrivenMicroRaft::new, options).mustConform();
    }
}
