package dev.checkedraft.safety.recorded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.junit.jupiter.api.Test;

/**
 * An acknowledgement beyond the range of its request is listed as unchecked, unless AnyRaft.tla allows it. The
 * follower has five entries and commit index 0, and its leader is in term 2.
 */
class AcknowledgementRangeTest {
    private static final Map<String, Object> ENDS_IN_LEADERS_TERM = state(2, 2);
    private static final Map<String, Object> ENDS_IN_OLDER_TERM = state(2, 1);

    @Test
    void anEntryOfTheLeadersTermVouchesForTheLog() {
        assertChecked(true, heartbeat(0, 5, ENDS_IN_LEADERS_TERM));
        assertChecked(false, heartbeat(0, 6, ENDS_IN_LEADERS_TERM));
        assertChecked(false, heartbeat(0, 5, ENDS_IN_OLDER_TERM));
    }

    @Test
    void refusingAVoteWithoutAdoptingItsTermChangesNothing() {
        assertChecked(true, laterVote(false, ENDS_IN_LEADERS_TERM), heartbeat(0, 5, ENDS_IN_LEADERS_TERM));
        assertChecked(false, laterVote(false, ENDS_IN_OLDER_TERM), heartbeat(0, 5, ENDS_IN_OLDER_TERM));
    }

    /** The server may have promised the later candidate not to acknowledge, even if it then forgets that term. */
    @Test
    void aServerThatMayHaveAdoptedALaterTermIsNotTrusted() {
        TraceEvent acknowledgement = heartbeat(0, 5, ENDS_IN_LEADERS_TERM);
        assertChecked(false, laterVote(true, state(3, 2)), heartbeat(0, 5, state(3, 2)));
        assertChecked(false, laterVote(false, state(3, 2)), acknowledgement);
        assertChecked(false, laterVote(true, ENDS_IN_LEADERS_TERM), acknowledgement);
        assertChecked(false, laterVote(false, Map.of()), acknowledgement);
    }

    @Test
    void afterARefusedVoteTheRequestMustFitTheLog() {
        TraceEvent refusal = laterVote(false, ENDS_IN_LEADERS_TERM);
        assertChecked(true, refusal, accept(request(2, 4, 2), success(2, 5), ENDS_IN_LEADERS_TERM));
        assertChecked(false, refusal, accept(request(1, 4, 1), success(2, 5), ENDS_IN_LEADERS_TERM));
        Map<String, Object> allInTermTwo = new HashMap<>(ENDS_IN_LEADERS_TERM);
        allInTermTwo.put("log", new LogChange(1, Collections.nCopies(5, new Entry(2, "v"))));
        assertChecked(false, refusal, accept(request(2, 4, 1), success(2, 5), allInTermTwo));
    }

    @Test
    void aHeartbeatVouchesForCommittedEntriesThatWereAlreadyAcknowledged() {
        TraceEvent earlier = appendEntries(2, 4, 4);
        assertChecked(true, earlier, heartbeat(4, 4, ENDS_IN_OLDER_TERM));
        assertChecked(false, earlier, heartbeat(3, 4, ENDS_IN_OLDER_TERM));
        assertChecked(false, earlier, heartbeat(5, 5, ENDS_IN_OLDER_TERM));
    }

    /** A leader could otherwise commit an entry that no follower has. */
    @Test
    void aHeartbeatsCommitIndexAloneIsNotTrusted() {
        assertChecked(false, heartbeat(4, 4, ENDS_IN_OLDER_TERM));
        assertChecked(false, appendEntries(1, 4, 4), heartbeat(4, 4, ENDS_IN_OLDER_TERM));
        TraceEvent withoutRequest = accept(null, success(2, 4), ENDS_IN_OLDER_TERM);
        assertChecked(false, withoutRequest, heartbeat(4, 4, ENDS_IN_OLDER_TERM));
    }

    @Test
    void aRepeatedAcknowledgementMustStayInOneTerm() {
        TraceEvent earlier = appendEntries(2, 4, 4);
        assertChecked(false, earlier, heartbeat(1, 4, success(2, 4), ENDS_IN_OLDER_TERM));
        assertChecked(false, earlier, heartbeat(2, 4, success(1, 4), ENDS_IN_OLDER_TERM));
        TraceEvent toStaleRequest = accept(request(1, 4, 1), success(2, 4), ENDS_IN_OLDER_TERM);
        assertChecked(false, toStaleRequest, heartbeat(4, 4, ENDS_IN_OLDER_TERM));
    }

    @Test
    void anEarlierAcknowledgementCountsOnlyAsFarAsItsRequest() {
        TraceEvent beyondRequest = accept(request(2, 2, 1), success(2, 4), ENDS_IN_LEADERS_TERM);
        assertChecked(true, beyondRequest, heartbeat(4, 2, ENDS_IN_OLDER_TERM));
        assertChecked(false, beyondRequest, heartbeat(4, 4, ENDS_IN_OLDER_TERM));
    }

    @Test
    void anAppendEntriesDoesNotVouchForItsCommitIndex() {
        assertChecked(false, appendEntries(2, 4, 4), appendEntries(2, 2, 4));
    }

    private static void assertChecked(boolean isChecked, TraceEvent... events) {
        List<String> unchecked = CorrectRunsTest.check(TestRuns.header(3), List.of(events), false)
                .unchecked();
        String last = "the acknowledgement at t:" + (events.length + 1) + ", which exceeds the range of its request";
        assertEquals(
                isChecked ? List.of() : List.of(last),
                unchecked.stream()
                        .filter(what -> what.matches("the (acknowledgement|message|commit) at .*"))
                        .toList());
    }

    private static Map<String, Object> state(long term, long lastLogTerm) {
        return Map.of("currentTerm", term, "role", "Follower", "commitIndex", 0L, "log", new LogSize(5, lastLogTerm));
    }

    /** The follower answers a RequestVote of term 3. The response omits its term, so only the state can show it. */
    private static TraceEvent laterVote(boolean grants, Map<String, Object> state) {
        return event(
                TraceAction.HANDLE_REQUEST_VOTE,
                Map.of("type", "RequestVote", "term", 3L, "from", "n3"),
                Map.of("type", "RequestVoteResponse", "voteGranted", grants),
                state);
    }

    private static TraceEvent heartbeat(long leaderCommit, long matchIndex, Map<String, Object> state) {
        return heartbeat(2, leaderCommit, success(2, matchIndex), state);
    }

    private static TraceEvent heartbeat(
            long term, long leaderCommit, Map<String, Object> response, Map<String, Object> state) {
        Map<String, Object> request =
                Map.of("type", "Heartbeat", "term", term, "from", "n2", "leaderCommit", leaderCommit);
        return event(TraceAction.HANDLE_HEARTBEAT, request, response, state);
    }

    private static TraceEvent appendEntries(long term, long prevLogIndex, long matchIndex) {
        return accept(request(term, prevLogIndex, 1), success(term, matchIndex), state(term, 1));
    }

    private static TraceEvent accept(
            @Nullable Map<String, Object> request, Map<String, Object> response, Map<String, Object> state) {
        return event(TraceAction.HANDLE_APPEND_ENTRIES, request, response, state);
    }

    /** An AppendEntries that has no entries, and marks four committed. */
    private static Map<String, Object> request(long term, long prevLogIndex, long prevLogTerm) {
        Map<String, Object> request = new HashMap<>(Map.of("type", "AppendEntries", "term", term, "from", "n2"));
        request.putAll(Map.of("prevLogIndex", prevLogIndex, "prevLogTerm", prevLogTerm));
        request.putAll(Map.of("entries", List.of(), "leaderCommit", 4L));
        return request;
    }

    private static Map<String, Object> success(long term, long matchIndex) {
        return Map.of("type", "AppendEntriesResponse", "term", term, "success", true, "matchIndex", matchIndex);
    }

    private static TraceEvent event(
            TraceAction action,
            @Nullable Map<String, Object> received,
            Map<String, Object> sent,
            Map<String, Object> state) {
        return new TraceEvent(action, "n1", received, sent, null, null, state, Set.of());
    }
}
