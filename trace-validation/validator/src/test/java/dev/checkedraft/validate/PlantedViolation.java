package dev.checkedraft.validate;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.trace.TraceEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * False reports that a test can inject into a correct trace. Each of them is unsafe. Reporting too few acknowledged or
 * committed entries is not among them, because that is safe.
 */
public enum PlantedViolation {
    /** A term that the server did not learn from a message. */
    TERM,
    /** A vote for another server than the candidate. */
    VOTE,
    /** A refused vote, reported as granted. */
    VOTE_GIVEN,
    /** A second vote in the same term, or a vote for a candidate with an older log. */
    VOTE_FOR_ANOTHER,
    /** An index acknowledged beyond the log. */
    ACKNOWLEDGED,
    /** A leader's commit index beyond what a quorum has acknowledged. */
    COMMIT_OF_LEADER,
    /** A follower's commit index beyond its leader's. */
    COMMIT_OF_FOLLOWER,
    /** An entry of another term. */
    ENTRY_TERM,
    /** An entry with another value. */
    ENTRY_VALUE,
    /** An acknowledged entry that a restart has lost. */
    ENTRY_LOST,
    /** A matchIndex higher than what was acknowledged. */
    MATCH;

    /** What the events so far show, which decides whether a false report would really be unsafe. */
    private static final class History {
        final Map<String, Long> logLengths = new HashMap<>();
        final Map<String, Object> votes = new HashMap<>();

        /** The servers that have acknowledged an entry. */
        final Set<String> acknowledgers = new HashSet<>();

        long highestAcknowledged;

        void add(TraceEvent event) {
            if (event.state().get("log") instanceof LogChange log) {
                logLengths.put(event.node(), log.from() - 1 + log.entries().size());
            }
            if (event.state().containsKey("votedFor")) {
                votes.put(event.node(), event.state().get("votedFor"));
            }
            if (acknowledges(event) && event.sent().get("matchIndex") instanceof Long index && index > 0) {
                acknowledgers.add(event.node());
                highestAcknowledged = Math.max(highestAcknowledged, index);
            }
        }

        long logLength(TraceEvent event) {
            return logLengths.getOrDefault(event.node(), 0L);
        }

        /** Whether the server has already voted for the sender, in which case it may safely grant that vote again. */
        boolean hasVotedForSender(TraceEvent event) {
            return event.msg() != null
                    && Optional.ofNullable(event.msg().get("from")).equals(votes.get(event.node()));
        }
    }

    /**
     * Plants the violation in a random event that permits it. Returns the index of the event, or -1 if there is none.
     */
    public int plant(List<TraceEvent> events, Random random) {
        List<Integer> places = new ArrayList<>();
        List<TraceEvent> violations = new ArrayList<>();
        History history = new History();
        for (int k = 0; k < events.size(); k++) {
            TraceEvent event = events.get(k);
            history.add(event);
            if (isPossibleIn(event, history)) {
                places.add(k);
                violations.add(plantedIn(event, history));
            }
        }
        if (places.isEmpty()) {
            return -1;
        }
        int chosen = random.nextInt(places.size());
        events.set(places.get(chosen), violations.get(chosen));
        return places.get(chosen);
    }

    /** Whether the event has the field to falsify, and the false report would be unsafe. */
    private boolean isPossibleIn(TraceEvent event, History history) {
        Map<String, Object> state = event.state();
        Map<String, Object> msg = event.msg() == null ? Map.of() : event.msg();
        return switch (this) {
            // After a crash during an election, a restart may have a newer term.
            case TERM -> !event.action().is(Action.RESTART) && state.containsKey("currentTerm");
            case VOTE -> state.get("votedFor") instanceof Optional<?> vote && vote.isPresent();
            case VOTE_GIVEN -> refusesVote(event) && !history.hasVotedForSender(event);
            case VOTE_FOR_ANOTHER ->
                refusesCandidateOfOwnTerm(event) && !state.containsKey("votedFor") && !history.hasVotedForSender(event);
            case ACKNOWLEDGED -> acknowledges(event) && event.sent().containsKey("matchIndex");
            case COMMIT_OF_LEADER ->
                event.action().is(Action.HANDLE_APPEND_ENTRIES_RESPONSE)
                        && state.get("commitIndex") instanceof Long commit
                        && commit >= history.highestAcknowledged;
            case COMMIT_OF_FOLLOWER ->
                event.action().is(Action.HANDLE_APPEND_ENTRIES)
                        && state.get("commitIndex") instanceof Long commit
                        && commit.equals(msg.get("leaderCommit"));
            case ENTRY_TERM, ENTRY_VALUE ->
                state.get("log") instanceof LogChange log && !log.entries().isEmpty();
            case ENTRY_LOST ->
                event.action().is(Action.RESTART)
                        && history.logLength(event) > 0
                        && history.acknowledgers.contains(event.node());
            case MATCH -> event.action().is(Action.HANDLE_APPEND_ENTRIES_RESPONSE) && state.containsKey("matchIndex");
        };
    }

    /** A copy of the event with the false report. {@link #isPossibleIn} must hold. */
    private TraceEvent plantedIn(TraceEvent event, History history) {
        Map<String, Object> state = new LinkedHashMap<>(event.state());
        Map<String, Object> sent = event.sent() == null ? null : new LinkedHashMap<>(event.sent());
        switch (this) {
            case TERM -> state.put("currentTerm", (Long) state.get("currentTerm") + 1);
            case VOTE ->
                state.put("votedFor", Optional.of(Optional.of("n1").equals(state.get("votedFor")) ? "n2" : "n1"));
            case VOTE_GIVEN -> sent.put("voteGranted", true);
            case VOTE_FOR_ANOTHER -> {
                sent.put("voteGranted", true);
                state.put("votedFor", Optional.of(event.msg().get("from")));
            }
            case ACKNOWLEDGED -> sent.put("matchIndex", history.logLength(event) + 1);
            case COMMIT_OF_LEADER, COMMIT_OF_FOLLOWER -> state.put("commitIndex", (Long) state.get("commitIndex") + 1);
            case ENTRY_TERM, ENTRY_VALUE -> state.put("log", withOtherLastEntry((LogChange) state.get("log")));
            case ENTRY_LOST -> state.put("log", new LogChange(1, List.of()));
            case MATCH -> state.put("matchIndex", incremented((Map<?, ?>) state.get("matchIndex")));
        }
        return new TraceEvent(event.action(), event.node(), event.msg(), sent, event.value(), state);
    }

    private static boolean acknowledges(TraceEvent event) {
        return event.sent() != null && Boolean.TRUE.equals(event.sent().get("success"));
    }

    private static boolean refusesVote(TraceEvent event) {
        return event.sent() != null && Boolean.FALSE.equals(event.sent().get("voteGranted"));
    }

    private static boolean refusesCandidateOfOwnTerm(TraceEvent event) {
        Map<String, Object> request = event.msg();
        return refusesVote(event)
                && request != null
                && request.containsKey("from")
                && event.sent().get("term").equals(request.get("term"));
    }

    private LogChange withOtherLastEntry(LogChange log) {
        List<Entry> entries = new ArrayList<>(log.entries());
        Entry last = entries.remove(entries.size() - 1);
        entries.add(this == ENTRY_TERM ? new Entry(last.term() + 1, last.value()) : new Entry(last.term(), "other"));
        return new LogChange(log.from(), entries);
    }

    private static Map<String, Object> incremented(Map<?, ?> matchIndexes) {
        Map<String, Object> incremented = new LinkedHashMap<>();
        matchIndexes.forEach((peer, index) -> incremented.put(String.valueOf(peer), (Long) index + 1));
        return incremented;
    }
}
