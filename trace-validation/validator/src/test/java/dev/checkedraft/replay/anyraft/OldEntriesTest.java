package dev.checkedraft.replay.anyraft;

import dev.checkedraft.replay.TraceText;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Checks that a leader may commit an entry of an earlier term if every voter holds it (5.4.2), and not otherwise. */
class OldEntriesTest {
    private static final String THREE = "'version':2,'servers':['a','b','c']";
    private static final String MEMBERS =
            "'version':3,'servers':['a','b','c','d'],'votersTakeEffect':'appended','voters':";

    /** Figure 8 with three voters: a and b each lead with an entry that no other voter has. */
    private static TraceText rivals(String header) {
        return TraceText.of(header).elects("a", 1, 1, "c").elects("b", 2, 1, "c");
    }

    @Test
    void acceptsReportedRuns() throws IOException {
        TraceText.reported("117-raftscope-old-entry-on-all.ok").assertAccepted();
        TraceText.reported("117b-one-server-restarts.ok").assertAccepted();
        TraceText.reported("117-raftscope-old-entry-on-most.bad").assertRefusedAt(13, "commitIndex");
    }

    @Test
    void everyServerMustHoldTheEntry() throws IOException {
        TraceText third = rivals(THREE).elects("a", 3, 1, "c");
        third.replicates("a", 3, "c", 1, 1).assertRefusedAtEnd("commitIndex");
        third.replicates("a", 3, "c", 1, 0).replicates("a", 3, "b", 1, 1).assertAccepted();
    }

    @Test
    void commitMayComeInAnyStepOfTheLeader() throws IOException {
        TraceText held = rivals(THREE)
                .elects("a", 3, 1, "c")
                .replicates("a", 3, "c", 1, 0)
                .replicates("a", 3, "b", 1, 0);
        held.event("AdvanceCommitIndex", "a", "'state':{'commitIndex':1}").assertAccepted();
        held.event("Propose", "a", "'state':{'commitIndex':1}").assertAccepted();
        held.event("Propose", "a", "'state':{'commitIndex':2}").assertRefusedAtEnd("Propose");
        held.event("SendHeartbeat", "a", "'msg':{'to':'b','leaderCommit':1}")
                .event("HandleHeartbeat", "b", "'state':{'commitIndex':1}")
                .assertAccepted();
    }

    /** d has the entry of b, so the voters would elect it. */
    @Test
    void everyVoterIsNotEnoughIfNoQuorumHeldTheEntryInItsTerm() throws IOException {
        rivals(MEMBERS + "[['a','b','c']]")
                .replicates("b", 2, "d", 1, 0)
                .elects("a", 3, 1, "c")
                .replicates("a", 3, "c", 1, 0)
                .replicates("a", 3, "b", 1, 1)
                .assertRefusedAtEnd("commitIndex");
    }

    @Test
    void everyVoterIsEnoughIfAQuorumHeldTheEntryInItsTerm() throws IOException {
        TraceText second = TraceText.of(MEMBERS + "[['a','b','c']]")
                .elects("a", 1, 1, "c")
                .replicates("a", 1, "b", 1, 0)
                .elects("b", 2, 1, "c");
        second.replicates("b", 2, "c", 1, 0).replicates("b", 2, "a", 1, 1).assertAccepted();
        second.replicates("b", 2, "c", 1, 1).assertRefusedAtEnd("commitIndex");
    }

    @Test
    void soleVoterCommitsItsLogAtEachRestartAndThenGrows() throws IOException {
        TraceText trace = TraceText.of(MEMBERS + "[['a']]")
                .event("StartElection", "a", "'state':{'role':'Leader','log':{'length':0}}")
                .event("Propose", "a", "'state':{'commitIndex':1}");
        for (int restart = 0; restart < 3; restart++) {
            trace = trace.event("Restart", "a", "'state':{'commitIndex':0,'log':{'length':1}}")
                    .event("StartElection", "a", "'state':{'role':'Leader','commitIndex':1,'log':{'length':1}}")
                    .event("StartRead", "a", "'value':'r'")
                    .event("AnswerRead", "a", "'value':'r'");
        }
        trace.event("Propose", "a", "'state':{'commitIndex':2}")
                .event("ChangeVoters", "a", "'voters':[['a','b']],'state':{'commitIndex':2}")
                .replicates("a", 4, "b", 3, 3)
                .assertAccepted();
    }

    @Test
    void soleVoterCommitsTheLogWithWhichTheTraceBegins() throws IOException {
        String initial = ",'initial':{'a':{'currentTerm':4,'log':{'length':9,'lastTerm':4}}}";
        for (String header : new String[] {"'version':2,'servers':['a']", MEMBERS + "[['a']]"}) {
            TraceText.of(header + initial)
                    .event("StartElection", "a", "'state':{'role':'Leader','commitIndex':0,'log':{'length':9}}")
                    .event("AdvanceCommitIndex", "a", "'state':{'commitIndex':9}")
                    .assertAccepted();
        }
    }
}
