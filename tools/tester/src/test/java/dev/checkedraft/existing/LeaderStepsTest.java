package dev.checkedraft.existing;

import static dev.checkedraft.existing.Scripts.ELECTION;
import static dev.checkedraft.existing.Scripts.TWO_CHANGES;
import static dev.checkedraft.existing.Scripts.reported;
import static dev.checkedraft.existing.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests leaders that take several steps of the spec for one input, and report no state between them. */
class LeaderStepsTest {
    @Test
    void leaderCommitsMoreByVotersThatItHasJustCommitted() {
        assertEquals(List.of(1L, 2L, 3L), reported(run(TWO_CHANGES, ScriptedServer::new), "commitIndex"));
    }

    @Test
    void lateResponseMayLowerMatchIndex() {
        String schedule = "nodes 3\n" + ELECTION + """
            propose n1 x
            propose n1 y
            deliver n1 n2 AppendEntries 1
            deliver n1 n2 AppendEntries 2
            deliver n2 n1 AppendEntriesResponse 2
            deliver n2 n1 AppendEntriesResponse 1
            """;
        List<Object> matches = reported(run(schedule, ScriptedServer::new), "matchIndex");
        assertEquals(Map.of("n2", 1L), matches.get(matches.size() - 1));
    }

    @Test
    void votersShrinkToOneOnlyIfThePortAllowsIt() {
        Supplier<RaftServer> servers = () -> new ScriptedServer() {
            @Override
            public List<String> abilities() {
                return List.of("members", "one-voter");
            }
        };
        String steps = ELECTION + "change-voters n1 n1\n";
        assertEquals(List.of(), reported(run("nodes 3\nvoters 3\n" + steps, servers), "log"));
        assertEquals(
                1,
                reported(run("nodes 3\nvoters 3\nwith one-voter\n" + steps, servers), "log")
                        .size());
    }
}
