package jraft;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.examples.ExampleSchedules;
import dev.checkedraft.examples.ReportedFieldsCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** sofa-jraft 1.4.1 under the schedules of {@code raft conform}. */
class SofaJRaftTest {
    @Test
    @Tag("rafts") // random runs
    void runsAreAccepted() {
        Conformance.drive(
                        JRaftServer::new,
                        ConformOptions.DEFAULT.withRuns(Integer.getInteger("raft.jraft-runs", 10), 200))
                .mustConform();
    }

    static List<Path> schedules() throws IOException {
        return ExampleSchedules.in("jraft");
    }

    @ParameterizedTest
    @MethodSource("schedules")
    @Tag("saved")
    void scheduleHasExpectedVerdict(Path file) throws IOException {
        ExampleSchedules.assertVerdict(file, JRaftServer::new);
    }

    @Test
    void wrongFieldDivergesAtItsEvent() {
        ReportedFieldsCheck.check(JRaftServer::new);
    }
}
