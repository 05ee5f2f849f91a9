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
 * False reports to plant in a trace. Each is unsafe: reporting fewer acknowledged or committed entries than possible
 * would not be.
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

    /**
     * Plants the violation in a random event that permits it. Returns the index of the event, or -1 if there is none.
     */
    public int plant(List<TraceEvent> events, Random random) {
        List<Integer> places = new ArrayList<>();
        List<TraceEvent> violations = new ArrayList<>();
        Map<String, Long> lengths = new HashMap<>();
        Set<String> acknowledged = new HashSet<>();
        long heard = 0;
        Map<String, Object> votes = new HashMap<>();
        for (int k = 0; k < events.size(); k++) {
            TraceEvent event = events.get(k);
            if (event.state().get("log") instanceof LogChange log) {
                lengths.put(event.node(), log.from() - 1 + log.entries().size());
            }
            Map<String, Object> sent = event.sent();
            if (sent != null
                    && sent.get("matchIndex") instanceof Long index
                    && index > 0
                    && Boolean.TRUE.equals(sent.get("success"))) {
                acknowledged.add(event.node());
                heard = Math.max(heard, index);
            }
            votes.putAll(
                    event.state().containsKey("votedFor")
                            ? Map.of(event.node(), event.state().get("votedFor"))
                            : Map.of());
            // A vote may be granted again to the same candidate.
            boolean isVotersOwn = event.msg() != null
                    && Optional.ofNullable(event.msg().get("from")).equals(votes.get(event.node()));
            boolean isPossible = switch (this) {
                case ENTRY_LOST -> acknowledged.contains(event.node());
                case COMMIT_OF_LEADER -> event.state().get("commitIndex") instanceof Long commit && commit >= heard;
                case VOTE_GIVEN, VOTE_FOR_ANOTHER -> !isVotersOwn;
                default -> true;
            };
            TraceEvent changed = isPossible ? withViolation(event, lengths.getOrDefault(event.node(), 0L)) : null;
            if (changed != null) {
                places.add(k);
                violations.add(changed);
            }
        }
        if (places.isEmpty()) {
            return -1;
        }
        int chosen = random.nextInt(places.size());
        events.set(places.get(chosen), violations.get(chosen));
        return places.get(chosen);
    }

    /** The event with the violation; null if it does not permit one. */
    private TraceEvent withViolation(TraceEvent event, long length) {
        Map<String, Object> state = new LinkedHashMap<>(event.state());
        Map<String, Object> sent = event.sent() == null ? null : new LinkedHashMap<>(event.sent());
        boolean isPossible = switch (this) {
            // After a crash during an election, a restart may have a newer term.
            case TERM ->
                !event.action().is(Action.RESTART)
                        && state.computeIfPresent("currentTerm", (k, term) -> (Long) term + 1) != null;
            case VOTE ->
                state.get("votedFor") instanceof Optional<?> vote
                        && vote.isPresent()
                        && state.put("votedFor", Optional.of(vote.get().equals("n1") ? "n2" : "n1")) != null;
            case VOTE_GIVEN ->
                sent != null && Boolean.FALSE.equals(sent.get("voteGranted")) && sent.put("voteGranted", true) != null;
            case VOTE_FOR_ANOTHER ->
                sent != null
                        && Boolean.FALSE.equals(sent.get("voteGranted"))
                        && event.msg() != null
                        && sent.get("term").equals(event.msg().get("term"))
                        && event.msg().get("from") instanceof String candidate
                        && sent.put("voteGranted", true) != null
                        && state.put("votedFor", Optional.of(candidate)) == null;
            case ACKNOWLEDGED ->
                sent != null && Boolean.TRUE.equals(sent.get("success")) && sent.put("matchIndex", length + 1) != null;
            case COMMIT_OF_LEADER ->
                event.action().is(Action.HANDLE_APPEND_ENTRIES_RESPONSE)
                        && state.computeIfPresent("commitIndex", (k, index) -> (Long) index + 1) != null;
            case COMMIT_OF_FOLLOWER ->
                event.action().is(Action.HANDLE_APPEND_ENTRIES)
                        && event.msg() != null
                        && event.msg().get("leaderCommit") instanceof Long commit
                        && commit.equals(state.get("commitIndex"))
                        && state.put("commitIndex", commit + 1) != null;
            case ENTRY_TERM, ENTRY_VALUE ->
                state.get("log") instanceof LogChange log
                        && !log.entries().isEmpty()
                        && state.put("log", other(log, this == ENTRY_TERM)) != null;
            case ENTRY_LOST -> false;
            case MATCH ->
                state.get("matchIndex") instanceof Map<?, ?> match
                        && event.action().is(Action.HANDLE_APPEND_ENTRIES_RESPONSE)
                        && state.put("matchIndex", more(match)) != null;
        };
        if (this == ENTRY_LOST && event.action().is(Action.RESTART) && length > 0) {
            state.put("log", new LogChange(1, List.of()));
            isPossible = true;
        }
        return isPossible
                ? new TraceEvent(event.action(), event.node(), event.msg(), sent, event.value(), state)
                : null;
    }

    private static LogChange other(LogChange log, boolean term) {
        List<Entry> entries = new ArrayList<>(log.entries());
        Entry last = entries.remove(entries.size() - 1);
        entries.add(term ? new Entry(last.term() + 1, last.value()) : new Entry(last.term(), "other"));
        return new LogChange(log.from(), entries);
    }

    private static Map<String, Object> more(Map<?, ?> match) {
        Map<String, Object> more = new LinkedHashMap<>();
        match.forEach((peer, index) -> more.put(String.valueOf(peer), (Long) index + 1));
        return more;
    }
}
