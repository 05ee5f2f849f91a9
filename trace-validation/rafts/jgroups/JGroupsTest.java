package jgroups;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.examples.ClientAnswersCheck;
import dev.checkedraft.examples.ExampleSchedules;
import dev.checkedraft.examples.RestoreSchedule;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** jgroups-raft 1.1.4 under schedules of {@code raft conform}. FOUND.md lists its bugs. */
class JGroupsTest {
    static List<Path> schedules() throws IOException {
        return ExampleSchedules.in("jgroups");
    }

    @ParameterizedTest
    @MethodSource("schedules")
    @Tag("saved")
    void scheduleHasExpectedVerdict(Path file) throws IOException {
        ExampleSchedules.assertVerdict(file, DrivenJGroups::new);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("saved")
    void snapshotsRestoreStateMachine(RestoreSchedule schedule) {
        schedule.check(DrivenJGroups::new);
    }

    @Test
    @Tag("saved")
    void repliesAreChecked() {
        ClientAnswersCheck.checkReplies(DrivenJGroups::new);
    }

    @Test
    @Tag("saved")
    void readResultsAreChecked() {
        // The library confirms no read, as stale-read.schedule shows.
        ClientAnswersCheck.checkReadResults(
                DrivenJGroups::new, ConformOptions.DEFAULT.withKnown(Set.of("ReadsAreCurrent")));
    }
}
