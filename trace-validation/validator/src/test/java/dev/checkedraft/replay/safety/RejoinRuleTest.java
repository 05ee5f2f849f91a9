package dev.checkedraft.replay.safety;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.explain.Explanation;
import dev.checkedraft.explain.Judge;
import dev.checkedraft.explain.Judgement;
import dev.checkedraft.replay.Divergence;
import dev.checkedraft.replay.TraceText;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceFormatException;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceLocation;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.validate.Merger;
import dev.checkedraft.validate.TraceValidator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Each condition of Rejoin.tla, in one file and in a file for each server. */
class RejoinRuleTest {
    private static final ValidatorOptions OPTIONS = ValidatorOptions.DEFAULT;
    private static final String OBSERVES = "'observes':['commitIndex']";

    /** a leads term 1, and has committed its no-op. Only c has heard that b stands in term 2, and has voted for it. */
    private static final TraceText START = votes(stands(commits(elected(), 1, "b", "c")), "c", "b", 2, 1);

    private static final TraceText LOST = losesDisk(START, "first");
    private static final TraceText NOTED = notes(LOST, "first");
    private static final TraceText ADMITTED = commits(proposes(NOTED), 2, "d", "e");

    /** b is back in term 1. */
    private static final TraceText REJOINED = installs(ADMITTED, 2);

    private static TraceText elected() {
        TraceText trace = TraceText.of("'version':2,'servers':['a','b','c','d','e']," + OBSERVES)
                .event("StartElection", "a", "");
        for (String voter : List.of("b", "c")) {
            trace = counts(votes(trace, voter, "a", 1, 0), "a", voter, 1);
        }
        return trace;
    }

    private static TraceText stands(TraceText trace) {
        return trace.event("StartElection", "b", "'state':{'currentTerm':2}");
    }

    private static TraceText votes(TraceText trace, String voter, String candidate, int term, int length) {
        String request = "'term':%d,'from':'%s','to':'%s','lastLogIndex':%d,'lastLogTerm':%d"
                .formatted(term, candidate, voter, length, Math.min(length, 1));
        return trace.event("HandleRequestVote", voter, "'msg':{" + request + "},'sent':{'voteGranted':true}");
    }

    private static TraceText counts(TraceText trace, String candidate, String voter, int term) {
        String vote = "'msg':{'term':%d,'from':'%s','to':'%s','voteGranted':true}".formatted(term, voter, candidate);
        return trace.event("HandleRequestVoteResponse", candidate, vote);
    }

    private static TraceText proposes(TraceText trace) {
        return trace.event("Propose", "a", "'value':'x'");
    }

    private static TraceText installs(TraceText trace, int length) {
        return gets(trace, "b", 0, length);
    }

    private static TraceText gets(TraceText trace, String follower, int after, int count) {
        String entries = count == 0 ? "[]" : "{'length':%d,'lastTerm':1}".formatted(count);
        String request =
                "'msg':{'term':1,'from':'a','to':'%s','prevLogIndex':%d,'prevLogTerm':%d,'entries':%s,'leaderCommit':0}"
                        .formatted(follower, after, Math.min(after, 1), entries);
        return trace.event("SendAppendEntries", "a", request).event("HandleAppendEntries", follower, request);
    }

    private static TraceText acknowledges(TraceText trace, String follower, int length, String state) {
        String response = "'msg':{'term':1,'from':'%s','to':'a','success':true,'matchIndex':%d},'state':{%s}"
                .formatted(follower, length, state);
        return gets(trace, follower, 0, length).event("HandleAppendEntriesResponse", "a", response);
    }

    private static TraceText commits(TraceText trace, int length, String first, String second) {
        return acknowledges(acknowledges(trace, first, length, ""), second, length, "'commitIndex':" + length);
    }

    private static TraceText losesDisk(TraceText trace, String start) {
        return trace.event("LoseDisk", "b", "'value':'" + start + "','state':{'currentTerm':0,'commitIndex':0}");
    }

    private static TraceText notes(TraceText trace, String start) {
        return trace.event("HandleRejoin", "a", "'value':'" + start + "'");
    }

    @Test
    void serverRejoinsInEarlierTerm() throws IOException {
        assertAccepted(REJOINED.event("Restart", "b", "'state':{'currentTerm':1,'votedFor':null}"));
    }

    @Test
    void refusedSnapshotDoesNotEndRejoining() throws IOException {
        String request = "'msg':{'term':1,'from':'a','to':'b','prevLogIndex':0,'prevLogTerm':0,"
                + "'entries':{'length':2,'lastTerm':1},'leaderCommit':0}";
        String refusal = ",'sent':{'success':false},'state':{'log':{'length':0,'lastTerm':0}}";
        TraceText refused =
                ADMITTED.event("SendAppendEntries", "a", request).event("HandleAppendEntries", "b", request + refusal);
        TraceText trace = stands(refused);
        Verdict verdict = new Judge(OPTIONS.anyRaft(), Acceptance.NOTHING, false)
                .ofEvents("t", header(trace), events(trace))
                .verdict();
        String why = Explanation.of(
                        assertInstanceOf(Verdict.Diverged.class, verdict).divergence())
                .why();
        assertTrue(why.contains("participates before it has installed a snapshot"), why);
    }

    @Test
    void snapshotNeedsBarrier() throws IOException {
        assertRefused(installs(commits(proposes(LOST), 2, "d", "e"), 2), "no leader has recorded a rejoin barrier");
    }

    @Test
    void snapshotMustReachBarrier() throws IOException {
        assertRefused(installs(ADMITTED, 1), "ends at index 1 of term 1, before the barrier at index 2 of term 1");
    }

    @Test
    void barrierMustBeCommitted() throws IOException {
        assertRefused(installs(proposes(NOTED), 2), "a has not committed the barrier at index 2");
    }

    @Test
    void snapshotMustBeCommitted() throws IOException {
        assertRefused(installs(proposes(ADMITTED), 3), "index 3 of term 1, which is not committed");
    }

    @Test
    void barrierOfEarlierStartDoesNotCount() throws IOException {
        TraceText again = losesDisk(ADMITTED, "second");
        assertRefused(installs(again, 2), "no leader has recorded a rejoin barrier");
        assertRefused(installs(commits(proposes(notes(again, "first")), 3, "d", "e"), 3), "no leader has recorded");
        assertAccepted(installs(commits(proposes(notes(again, "second")), 3, "d", "e"), 3));
    }

    @Test
    void eachStartHasItsOwnName() throws IOException {
        assertRefused(losesDisk(NOTED, "first"), "the start ID first was already used by an earlier restart");
    }

    @Test
    void onlyLeaderNotesBarrierAndOnlyAfterTheLoss() throws IOException {
        assertRefused(LOST.event("HandleRejoin", "d", "'value':'first'"), "d is not the leader");
        assertRefused(notes(START, "first"), "no server restarted with an empty disk under the start ID first");
    }

    @Test
    void rejoiningServerTakesNoPart() throws IOException {
        assertRefused(ADMITTED.event("StartElection", "b", ""), "participates before it has installed a snapshot");
        assertRefused(votes(ADMITTED, "b", "a", 1, 0), "participates before");
        assertRefused(ADMITTED.event("ConfirmRead", "b", "'value':'r'"), "participates before");
        assertRefused(gets(ADMITTED, "b", 2, 0), "handles entries before it has installed a snapshot");
    }

    @Test
    void lostDiskLeavesNothing() throws IOException {
        assertRefused(START.event("LoseDisk", "b", "'value':'s','state':{'currentTerm':2}"), RejoinRule.NOT_EMPTY);
    }

    @Test
    void voteForRequestOfLostDiskDoesNotCount() throws IOException {
        TraceText stands = stands(REJOINED);
        assertRefused(counts(stands, "b", "c", 2), "counts a vote from c that is not for its current RequestVote");
        assertAccepted(counts(votes(stands, "c", "b", 2, 2), "b", "c", 2));
    }

    /** AnyRaft.tla lets a server repeat its vote without looking at the logs. Rejoin.tla does not. */
    @Test
    void repeatedVoteCountsOnlyIfTheLogIsUpToDate() throws IOException {
        TraceText trace = REJOINED.event("StartElection", "d", "'state':{'currentTerm':2}");
        for (String voter : List.of("a", "e")) {
            trace = counts(votes(trace, voter, "d", 2, 2), "d", voter, 2);
        }
        String request = "'msg':{'term':2,'from':'d','to':'c','prevLogIndex':0,'prevLogTerm':0,"
                + "'entries':{'length':3,'lastTerm':2},'leaderCommit':0}";
        trace = trace.event("SendAppendEntries", "d", request).event("HandleAppendEntries", "c", request);
        counts(votes(stands(trace), "c", "b", 2, 2), "b", "c", 2).assertRefusedAtEnd("counts a vote from c");
    }

    @Test
    void whatCannotBeCheckedIsUndecided() throws IOException {
        assertUndecided(REJOINED.with(OBSERVES, "'observes':[]"), "\"observes\" lists commitIndex");
        assertUndecided(
                REJOINED.with(OBSERVES, OBSERVES + ",'quorums':{'election':4,'commit':3}"),
                "not model disk loss with non-majority quorums");
        assertUndecided(ADMITTED.event("HandleAppendEntries", "b", ""), "report all message");
        assertUndecided(REJOINED.with(OBSERVES, OBSERVES + ",'initial':{'e':{'currentTerm':1}}"), "the initial states");
    }

    @Test
    void lossBeforeTheTraceBeginsIsUndecided() throws IOException {
        assertUndecided(
                notes(START, "first").with(OBSERVES, OBSERVES + ",'initial':{'e':{'currentTerm':1}}"),
                "the initial states");
    }

    @Test
    void serverThatIsLeftOutMayRejoin() throws IOException {
        TraceText alone =
                TraceText.of("'version':2,'servers':['a','b','c']," + OBSERVES).event("StartElection", "a", "");
        TraceText noted = notes(losesDisk(counts(votes(alone, "c", "a", 1, 0), "a", "c", 1), "first"), "first");
        assertInstanceOf(Verdict.Accepted.class, without("b", noted));
        String limit = assertInstanceOf(Verdict.Undecided.class, without("c", losesDisk(alone, "first")))
                .limit();
        assertTrue(limit.contains("while servers are excluded"), limit);
    }

    @Test
    void rulesEndAtLostDisk() throws IOException {
        TraceText twice = votes(stands(REJOINED), "c", "b", 2, 2).event("Propose", "e", "'value':'y'");
        for (boolean goesOn : List.of(false, true)) {
            Judgement judgement = judge(twice, goesOn);
            assertEquals(Acceptance.Outcome.FAILED, judgement.outcome());
            assertEquals(List.of(), judgement.violations());
            String unchecked = judgement.rules().unchecked().toString();
            assertTrue(unchecked.contains("the safety rules after the loss of a disk"), unchecked);
        }
    }

    @Test
    void validationDoesNotGoOnAfterBreach() throws IOException {
        Judgement judgement = judge(proposes(installs(ADMITTED, 1)), true);
        assertEquals(
                "HandleAppendEntries: rejoining", judgement.divergences().get(0).name());
        assertTrue(judgement.reasons().toString().contains("before any divergence"), judgement.reasons()::toString);
    }

    @Test
    void eventsNameTheirStart() {
        assertThrows(TraceFormatException.class, () -> events(START.event("LoseDisk", "b", "")));
        assertThrows(TraceFormatException.class, () -> events(LOST.event("HandleRejoin", "a", "")));
    }

    private static void assertAccepted(TraceText trace) throws IOException {
        trace.assertAccepted();
        assertInstanceOf(Verdict.Accepted.class, merged(trace));
    }

    private static void assertRefused(TraceText trace, String reason) throws IOException {
        for (Verdict verdict : List.of(judge(trace, false).verdict(), merged(trace))) {
            Divergence found = assertInstanceOf(Verdict.Diverged.class, verdict).divergence();
            String why = Explanation.of(found).why();
            assertTrue(why.contains(reason), why);
            assertEquals(events(trace).size() + 1, found.where().line());
        }
    }

    private static void assertUndecided(TraceText trace, String reason) throws IOException {
        String limit = assertInstanceOf(
                        Verdict.Undecided.class, judge(trace, false).verdict())
                .limit();
        assertTrue(limit.contains(reason), limit);
    }

    private static Judgement judge(TraceText trace, boolean goesOn) throws IOException {
        return new Judge(OPTIONS, Acceptance.NOTHING, goesOn).ofEvents("t", header(trace), events(trace));
    }

    private static Verdict without(String server, TraceText trace) throws IOException {
        try (TraceReader reader = trace.open()) {
            reader.leaveOut(Set.of(server));
            return TraceValidator.validate(reader, OPTIONS);
        }
    }

    private static Verdict merged(TraceText trace) throws IOException {
        List<String> servers = header(trace).servers();
        Merger merger = new Merger(TraceValidator.open(header(trace), OPTIONS, "t"), servers.size());
        long line = 2;
        for (TraceEvent event : events(trace)) {
            merger.add(servers.indexOf(event.node()), event, new TraceLocation("t", line++));
        }
        for (int k = 0; k < servers.size(); k++) {
            merger.end(k);
        }
        merger.drain();
        return merger.verdict();
    }

    private static TraceHeader header(TraceText trace) throws IOException {
        try (TraceReader reader = trace.open()) {
            return reader.header();
        }
    }

    private static List<TraceEvent> events(TraceText trace) throws IOException {
        List<TraceEvent> events = new ArrayList<>();
        try (TraceReader reader = trace.open()) {
            for (TraceEvent event = reader.next(); event != null; event = reader.next()) {
                events.add(event);
            }
        }
        return events;
    }
}
