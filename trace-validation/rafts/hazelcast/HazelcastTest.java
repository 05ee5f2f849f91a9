package hazelcast;

import com.hazelcast.cp.internal.raft.impl.dto.AppendFailureResponse;
import com.hazelcast.cp.internal.raft.impl.dto.AppendRequest;
import com.hazelcast.cp.internal.raft.impl.dto.AppendSuccessResponse;
import com.hazelcast.cp.internal.raft.impl.state.RaftState;
import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.examples.ClientAnswersCheck;
import dev.checkedraft.examples.ExampleSchedules;
import dev.checkedraft.examples.RestoreSchedule;
import dev.checkedraft.port.Extra;
import hazelcast.DrivenHazelcast.Query;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Hazelcast 5.4.0's Raft under the schedules of {@code raft conform}. FOUND.md lists its bugs. */
class HazelcastTest {
    static List<Path> schedules() throws IOException {
        return ExampleSchedules.in("hazelcast");
    }

    @ParameterizedTest
    @MethodSource("schedules")
    @Tag("saved")
    void scheduleHasExpectedVerdict(Path file) throws IOException {
        ExampleSchedules.assertVerdict(file, () -> new DrivenHazelcast((input, state) -> false));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("saved")
    void snapshotsRestoreStateMachine(RestoreSchedule schedule) {
        schedule.check(() -> new DrivenHazelcast((input, state) -> false));
    }

    @Test
    @Tag("saved")
    void repliesAreChecked() {
        ClientAnswersCheck.checkReplies(() -> new DrivenHazelcast((input, state) -> false));
    }

    @Test
    @Tag("saved")
    void readResultsAreChecked() {
        ClientAnswersCheck.checkReadResults(() -> new DrivenHazelcast((input, state) -> false), ConformOptions.DEFAULT);
    }

    @Test
    @Tag("rafts") // random runs
    void conformsWithoutInputsThatTriggerKnownBugs() {
        ConformOptions options = ConformOptions.DEFAULT
                .withNodes(3)
                .withRuns(Integer.getInteger("raft.hazelcast-runs", 30), 200)
                .withExtras(Set.of(Extra.TRANSFER, Extra.READS));
        Conformance.drive(() -> new DrivenHazelcast(HazelcastTest::triggersKnownBug), options)
                .mustConform();
    }

    private static boolean triggersKnownBug(Object input, RaftState state) {
        return (input instanceof AppendSuccessResponse answer && answer.term() < state.term())
                || (input instanceof AppendFailureResponse refusal && refusal.term() < state.term())
                || (input instanceof AppendRequest request
                        && request.prevLogIndex() + request.entryCount() < state.commitIndex())
                || (input instanceof Query
                        && state.leaderState() != null
                        && state.leaderState().queryState().queryCount() > 0);
    }
}
