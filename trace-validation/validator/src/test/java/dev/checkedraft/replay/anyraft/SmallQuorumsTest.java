package dev.checkedraft.replay.anyraft;

import dev.checkedraft.replay.TraceText;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Checks changes of single voters where two of four commit. They are judged by the quorums that are used. */
class SmallQuorumsTest {
    private static final String THREE = "[['a','b','c']]";
    private static final String FOUR = "[['a','b','c','d']]";

    private static TraceText cluster(String voters, String effect) {
        return TraceText.of("'version':3,'servers':['a','b','c','d'],'quorums':{'4':{'election':3,'commit':2}},"
                + "'voters':%s,'votersTakeEffect':'%s'".formatted(voters, effect));
    }

    /** a leads three voters, and appends the addition of d at index 2. */
    private static TraceText adding(String effect) {
        return cluster(THREE, effect)
                .elects("a", 1, 1, "b")
                .replicates("a", 1, "b", 1, 1)
                .event("ChangeVoters", "a", "'voters':" + FOUR + ",'state':{'commitIndex':1}");
    }

    @Test
    void acceptsReportedRun() throws IOException {
        TraceText.reported("124b-ra-three-become-four.ok").assertAccepted();
    }

    /** b and c can elect a leader that lacks what only a and d hold. */
    @Test
    void commitsMustMeetFormerElectionsUntilTheChangeIsCommitted() throws IOException {
        adding("appended")
                .replicates("a", 1, "d", 2, 2)
                .assertHints("former-voters", "a commit misses an election quorum");
        adding("appended")
                .replicates("a", 1, "b", 2, 2)
                .event("Propose", "a", "'state':{'commitIndex':2}")
                .replicates("a", 1, "d", 3, 3)
                .assertAccepted();
    }

    @Test
    void nextLeaderMustKnowThatTheChangeIsCommitted() throws IOException {
        TraceText next = adding("appended").replicates("a", 1, "b", 2, 2).elects("b", 2, 3, "a", "d");
        next.replicates("b", 2, "d", 3, 3).assertRefusedAtEnd("commitIndex");
        next.replicates("b", 2, "c", 3, 3).assertAccepted();
    }

    @Test
    void confirmationsOfReadsMustMeetFormerElections() throws IOException {
        TraceText read = adding("appended").replicates("a", 1, "d", 2, 1).event("StartRead", "a", "'value':'r'");
        read.event("ConfirmRead", "d", "'value':'r'")
                .event("AnswerRead", "a", "'value':'r'")
                .assertRefusedAtEnd("only a, d confirmed");
        read.event("ConfirmRead", "b", "'value':'r'")
                .event("AnswerRead", "a", "'value':'r'")
                .assertAccepted();
    }

    /** A leader of the four voters may have committed with a and d alone. */
    @Test
    void electionsMustMeetFormerCommitsUntilTheChangeIsCommitted() throws IOException {
        TraceText removing = cluster(FOUR, "appended")
                .elects("a", 1, 1, "b", "c")
                .replicates("a", 1, "b", 1, 1)
                .event("ChangeVoters", "a", "'voters':" + THREE + ",'state':{'commitIndex':1}")
                .replicates("a", 1, "b", 2, 2);
        removing.elects("b", 2, 3, "c").assertHints("former-voters", "an election misses a commit quorum");
        removing.elects("b", 2, 3, "c", "a").assertAccepted();
        removing.elects("a", 2, 3, "c").assertAccepted();
    }

    /** Such a change is committed before any server uses it, while others may still be elected without knowing that. */
    @Test
    void changesThatTakeEffectOnceCommittedNeedQuorumsThatAlwaysOverlap() throws IOException {
        adding("committed").assertRefusedAtEnd("ChangeVoters");
    }
}
