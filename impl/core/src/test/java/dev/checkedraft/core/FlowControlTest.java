package dev.checkedraft.core;

import static dev.checkedraft.core.Logs.log;
import static dev.checkedraft.core.Peer.peer;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks what a leader sends to each follower (section 5.3): nextIndex, batching, and the effect of responses. Safety
 * does not depend on it.
 */
class FlowControlTest {

    /**
     * "When a leader first comes to power, it initializes all nextIndex values to the index just after the last one."
     */
    @Test
    void newLeaderStartsWithNextIndexAfterItsLog() {
        TestNode s1 = TestNode.leader(3, 3, log(1, 1, 2));

        assertEquals(4, s1.nextIndex("s2"), "of its no-op");
        assertEquals(4, s1.nextIndex("s3"));
        assertEquals(0, s1.matchIndex("s2"));
        assertEquals(0, s1.matchIndex("s3"));
    }

    /** Figure 2: "If successful: update nextIndex and matchIndex for follower." */
    @Test
    void acknowledgementRaisesMatchIndexAndNextIndex() {
        TestNode s1 = TestNode.leader(3, 3, log(1, 1, 2)).receives(peer("s2", 3).ack(4));

        assertEquals(4, s1.matchIndex("s2"));
        assertEquals(5, s1.nextIndex("s2"));
        assertEquals(4, s1.nextIndex("s3"));
        assertEquals(List.of(), s1.sent(), "nothing is left to send");
    }

    /** A late acknowledgement lowers nothing, because a follower's matching log only grows within a term. */
    @Test
    void lateAcknowledgementLowersNoIndex() {
        TestNode s1 = TestNode.leader(3, 3, log(1, 1, 2))
                .receives(peer("s2", 3).ack(4), peer("s2", 3).ack(2));

        assertEquals(4, s1.matchIndex("s2"));
        assertEquals(5, s1.nextIndex("s2"));
        assertEquals(List.of(), s1.sent());
    }

    /** The response to one batch triggers the next. A repeated response does not trigger it again. */
    @Test
    void acknowledgementSendsNextBatchOnce() {
        TestNode s1 = TestNode.leader(TestNode.maxEntries(2, TestNode.config(3)), 1, log())
                .proposes("b", "c", "d", "e");

        s1.receives(peer("s2", 1).ack(2));
        Entry c = new Entry(1, "c");
        Entry d = new Entry(1, "d");
        assertEquals(new AppendEntries(1, "s1", "s2", 2, 1, List.of(c, d), 2), s1.reply());

        s1.receives(peer("s2", 1).ack(2));
        assertEquals(List.of(), s1.sent());
    }

    /** Values that are appended one by one are sent together. */
    @Test
    void appendedValuesAreSentWithNextProposalOrHeartbeat() {
        TestNode s1 =
                TestNode.leader(3, 1, log()).receives(peer("s2", 1).ack(1)).appends("b", "c");
        assertEquals(List.of(), s1.sent());

        s1.proposes("d");
        AppendEntries all = (AppendEntries) s1.sent().get(0);
        assertEquals("s2", all.to());
        assertEquals(
                List.of("b", "c", "d"), all.entries().stream().map(Entry::value).toList());

        s1.appends("e").sendsHeartbeats();
        assertEquals(4, ((AppendEntries) s1.sent().get(0)).entries().size());
    }

    /** A refusal lowers nextIndex, and the leader immediately tries again with that follower only. */
    @Test
    void refusalSendsEarlierPosition() {
        TestNode s1 = TestNode.leader(3, 3, log(1, 1, 1, 1, 2, 2, 2))
                .receives(peer("s2", 3).nack(7));

        assertEquals(7, s1.nextIndex("s2"));
        assertEquals(0, s1.matchIndex("s2"));
        AppendEntries next = (AppendEntries) s1.reply();
        assertEquals("s2", next.to());
        assertEquals(6, next.prevLogIndex());
        assertEquals(2, next.prevLogTerm());
        assertEquals(2, next.entries().size());
        assertEquals(8, s1.nextIndex("s3"));
    }

    /**
     * A new leader finds the entries that a follower lacks by going back twice as far with each refusal. The number of
     * entries sent depends on the number of missing ones, not on the length of the log.
     */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 10, 100, 1000})
    void sentEntriesDependOnMissingEntriesNotOnLogLength(int missing) {
        Entry[] entries = new Entry[5000];
        Arrays.fill(entries, new Entry(1, "v"));
        List<Entry> log = List.of(entries);
        Config leads = TestNode.maxEntries(10_000, Config.of("s1", List.of("s1", "s2"), 0));
        Config follows = TestNode.maxEntries(10_000, Config.of("s2", List.of("s1", "s2"), 0));
        RaftNode leader = RaftNode.restart(leads, new DurableState(new HardState(1, null), null, log));
        RaftNode follower = RaftNode.restart(
                follows, new DurableState(new HardState(1, null), null, log.subList(0, log.size() - missing)));

        int sent = 0;
        int rounds = 0;
        List<Message> messages = leader.startElection().messages();
        while (!messages.isEmpty()) {
            List<Message> answers = new ArrayList<>();
            for (Message message : messages) {
                sent += message instanceof AppendEntries append
                        ? append.entries().size()
                        : 0;
                rounds += message instanceof AppendEntries ? 1 : 0;
                answers.addAll(follower.step(message).messages());
            }
            messages = new ArrayList<>();
            for (Message answer : answers) {
                messages.addAll(leader.step(answer).messages());
            }
        }

        // The follower also lacks the new leader's no-op.
        int stored = missing + 1;
        assertEquals(leader.log(), follower.log());
        assertTrue(sent < 4 * stored, sent + " entries were sent for " + stored);
        assertTrue(1 << rounds <= 8 * stored, rounds + " rounds for " + stored);
    }

    /** A late or repeated refusal of an earlier message says nothing about later ones. */
    @Test
    void lateRefusalIsIgnored() {
        TestNode s1 = TestNode.leader(3, 3, log(1, 1, 1, 1, 2, 2, 2))
                .receives(peer("s2", 3).nack(7));

        for (long late : new long[] {7, 4, 2, 1, 0, Long.MAX_VALUE}) {
            s1.receives(peer("s2", 3).nack(late));
            assertEquals(7, s1.nextIndex("s2"));
            assertEquals(List.of(), s1.sent());
        }
    }

    /** A refusal of entries that the follower has acknowledged since is outdated, too. */
    @Test
    void refusalBelowMatchIndexIsIgnored() {
        TestNode s1 = TestNode.leader(3, 3, log(1, 1, 1)).receives(peer("s2", 3).ack(2));
        assertEquals(4, s1.nextIndex("s2"));

        s1.receives(peer("s2", 3).ack(4), peer("s2", 3).nack(4), peer("s2", 3).nack(3));

        assertEquals(4, s1.matchIndex("s2"));
        assertEquals(5, s1.nextIndex("s2"));
    }

    /** The search continues between the last matching index and the first refused one. */
    @Test
    void refusalKeepsNextIndexAboveMatchIndex() {
        TestNode s1 = TestNode.leader(3, 3, log(1, 1, 1, 1, 2, 2, 2))
                .receives(peer("s2", 3).ack(3), peer("s2", 3).nack(7));

        assertEquals(3, s1.matchIndex("s2"));
        assertEquals(7, s1.nextIndex("s2"));

        s1.receives(peer("s2", 3).nack(6));
        assertEquals(5, s1.nextIndex("s2"), "twice as far from the end");

        s1.receives(peer("s2", 3).nack(4));
        assertEquals(4, s1.nextIndex("s2"));
    }

    /** Responses of another term, or to a former leader, are ignored. */
    @Test
    void responsesOfOtherTermsAreIgnored() {
        TestNode s1 = TestNode.leader(3, 3, log(1, 1, 2))
                .receives(peer("s2", 2).ack(3), peer("s2", 2).nack(3));
        assertEquals(0, s1.matchIndex("s2"));
        assertEquals(4, s1.nextIndex("s2"));
        assertEquals(0, s1.commitIndex());

        TestNode candidate = TestNode.candidate(3, 3, log(1, 1, 2))
                .receives(peer("s2", 3).ack(3), peer("s2", 3).nack(3));
        assertEquals("Candidate", candidate.role());
        assertEquals(List.of(), candidate.sent());
        assertEquals(0, candidate.commitIndex());
    }

    /** A refusal changes neither matchIndex nor the commit index, whatever index it contains. */
    @Test
    void refusalCommitsNothing() {
        TestNode s1 = TestNode.leader(3, 3, log(1, 1))
                .receives(peer("s2", 3).nack(3), peer("s3", 3).nack(3));

        assertEquals(0, s1.matchIndex("s2"));
        assertEquals(0, s1.commitIndex());
    }

    /** "AppendEntries RPCs that carry no log entries": a heartbeat is empty if the follower has all entries. */
    @Test
    void heartbeatContainsEntriesThatFollowerMayLack() {
        TestNode s1 = TestNode.leader(3, 3, log(1)).receives(peer("s2", 3).ack(2));

        s1.sendsHeartbeats();

        assertEquals(new AppendEntries(3, "s1", "s2", 2, 3, log(), 2), s1.appendTo("s2"));
        assertEquals(new AppendEntries(3, "s1", "s3", 1, 1, List.of(Entry.noOp(3)), 2), s1.appendTo("s3"));
    }

    @ParameterizedTest(name = "{0} entries, at most {1} a message: {2} sent")
    @CsvSource({"1, 16, 1", "15, 16, 15", "16, 16, 16", "17, 16, 16", "3, 1, 1", "5, 4, 4", "40, 100, 40"})
    void messageContainsAtMostMaxEntries(int lacking, int maxEntries, int sent) {
        List<Entry> held = log(Collections.nCopies(lacking - 1, 1L).stream()
                .mapToLong(Long::longValue)
                .toArray());
        TestNode s1 = TestNode.leader(TestNode.maxEntries(maxEntries, TestNode.config(3)), 3, held);
        for (int search = 0; s1.nextIndex("s2") > 1; search++) {
            assertTrue(search < 10);
            s1.receives(peer("s2", 3).nack(s1.nextIndex("s2") - 1));
        }

        AppendEntries batch = s1.sendsHeartbeats().appendTo("s2");

        assertEquals(s1.log().subList(0, sent), batch.entries());
    }

    /** The search takes log n steps. The paper's search, one entry at a time, is equally safe (end of section 5.3). */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 500, 998, 999, 1000})
    void conflictIsFoundInLogarithmicSteps(int common) {
        int length = 1000;
        List<Entry> shared = new ArrayList<>(Collections.nCopies(common, new Entry(1, "shared")));
        List<Entry> leadersLog = new ArrayList<>(shared);
        leadersLog.addAll(Collections.nCopies(length - common, new Entry(2, "leader's")));
        TestNode leader = TestNode.leader(3, 4, leadersLog);
        TestNode follower = TestNode.restarted(Config.of("s2", TestNode.servers(3), 1), 4, "s1", shared);

        int refusals = 0;
        Message question = leader.appendTo("s2");
        while (question != null) {
            AppendEntriesResponse answer =
                    (AppendEntriesResponse) follower.receives(question).reply();
            refusals += answer.success() ? 0 : 1;
            List<Message> next = leader.receives(answer).sent();
            question = next.isEmpty() ? null : next.get(0);
            assertTrue(refusals <= 10, refusals + " refusals");
        }

        assertEquals(leader.log(), follower.log());
    }
}
