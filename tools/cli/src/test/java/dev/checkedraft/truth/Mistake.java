package dev.checkedraft.truth;

import static dev.checkedraft.truth.ErringRaft.join;
import static dev.checkedraft.truth.ErringRaft.lastTerm;
import static dev.checkedraft.truth.ErringRaft.slice;
import static dev.checkedraft.truth.Sample.any;

import dev.checkedraft.core.Entry;
import dev.checkedraft.truth.ErringRaft.Habit;
import dev.checkedraft.truth.ErringRaft.Message;
import dev.checkedraft.truth.ErringRaft.State;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A random local mistake in one handler. It is no named Raft bug, so it also reaches cases that nobody has thought of.
 *
 * @param target the field, or the number of the condition, that the mistake concerns
 * @param variant selects the wrong value
 * @param chance the probability of the mistake in a step of its handler
 * @param limit the most steps that the mistake changes
 */
record Mistake(String handler, Kind kind, String target, int variant, double chance, int limit, List<String> servers) {
    enum Kind {
        CHANGES_SENT_FIELD,
        CHANGES_STATE,
        MISREADS_FIELD,
        SKIPS_ASSIGNMENT,
        SKIPS_PERSISTING,
        USES_EARLIER_STATE,
        NEGATES_CONDITION,
        /** A membership change replaces all voters but the leader at once. */
        REPLACES_VOTERS
    }

    private static final List<String> HANDLERS = List.of(
            "StartElection",
            "HandleRequestVote",
            "HandleRequestVoteResponse",
            "Propose",
            "SendAppendEntries",
            "HandleAppendEntries",
            "HandleAppendEntries",
            "HandleAppendEntries",
            "HandleAppendEntriesResponse",
            "HandleHeartbeat",
            "SendHeartbeat",
            "Restart");

    private static final Map<String, List<String>> FIELDS = Map.of(
            "RequestVote", List.of("term", "lastLogIndex", "lastLogTerm"),
            "RequestVoteResponse", List.of("term", "voteGranted"),
            "AppendEntries", List.of("term", "prevLogIndex", "prevLogTerm", "entries", "leaderCommit"),
            "AppendEntriesResponse", List.of("term", "success", "matchIndex"),
            "Heartbeat", List.of("term", "leaderCommit"));

    private static final Map<String, String> SENDS = Map.of(
            "StartElection", "RequestVote",
            "HandleRequestVote", "RequestVoteResponse",
            "SendAppendEntries", "AppendEntries",
            "SendHeartbeat", "Heartbeat",
            "HandleAppendEntries", "AppendEntriesResponse",
            "HandleHeartbeat", "AppendEntriesResponse");

    /** A mistake that matters most in a plot: a vote for an outdated log after the restart, or a wrong count of voters. */
    static Mistake of(ErringRun.Plot plot, Random random, List<String> servers) {
        if (plot == ErringRun.Plot.RESTARTS_ALL) {
            return new Mistake("HandleRequestVote", Kind.NEGATES_CONDITION, "3", 0, 1.0, 1000, servers);
        } else if (random.nextInt(3) == 0) {
            // The leader or candidate counts the false response in a step that the spec allows.
            String responder = any(List.of("HandleRequestVote", "HandleAppendEntries"), random);
            String field = responder.equals("HandleRequestVote") ? "term" : any(List.of("term", "matchIndex"), random);
            return new Mistake(responder, Kind.CHANGES_SENT_FIELD, field, random.nextInt(1000), 1.0, 1000, servers);
        }
        String handler =
                any(List.of("HandleRequestVoteResponse", "HandleAppendEntriesResponse", "ChangeVoters"), random);
        Kind kind = handler.equals("ChangeVoters") ? Kind.REPLACES_VOTERS : Kind.NEGATES_CONDITION;
        return new Mistake(
                handler, kind, String.valueOf(ErringRaft.IS_VOTER), 0, 1.0, any(List.of(1, 1000), random), servers);
    }

    static Mistake draw(Random random, List<String> servers, Set<Habit> habits) {
        List<Kind> kinds = Stream.concat(
                        Stream.of(Kind.values()), Stream.of(Kind.CHANGES_SENT_FIELD, Kind.CHANGES_STATE))
                .filter(kind -> kind != Kind.REPLACES_VOTERS)
                .toList();
        while (true) {
            String handler = any(HANDLERS, random);
            Kind kind = any(kinds, random);
            List<String> targets = switch (kind) {
                case CHANGES_SENT_FIELD -> FIELDS.getOrDefault(SENDS.getOrDefault(handler, ""), List.of());
                case MISREADS_FIELD -> FIELDS.getOrDefault(handler.replace("Handle", ""), List.of());
                case NEGATES_CONDITION -> List.of("0", "1", "2", "3", "4", "5");
                case SKIPS_PERSISTING -> List.of("term", "vote", "log", "log");
                case USES_EARLIER_STATE -> List.of("for the state", "for the message");
                default -> List.of("term", "vote", "role", "commit", "log", "log", "match");
            };
            if (!targets.isEmpty() && (!handler.contains("Heartbeat") || habits.contains(Habit.HEARTBEATS))) {
                return new Mistake(
                        handler,
                        kind,
                        any(targets, random),
                        random.nextInt(5040),
                        any(List.of(0.15, 0.5, 1.0), random),
                        any(List.of(1, 1, 3, 1000), random),
                        random.nextInt(3) > 0 ? servers : List.of(any(servers, random)));
            }
        }
    }

    /**
     * Another value for the target, mostly one that is at hand in the handler.
     *
     * @param earlier an earlier state of the server
     */
    @SuppressWarnings("unchecked") // the name of the field determines its type
    Object change(Object value, State state, @Nullable Message received, State earlier) {
        if (value instanceof Boolean flag) {
            return !flag;
        }
        return switch (target) {
            case "vote" -> pick("", "", state.id(), received == null ? "" : received.text("from"));
            case "role" -> pick("Follower", "Candidate", "Leader");
            case "log", "entries" -> changeEntries((List<Entry>) value, state, earlier.log());
            case "match" -> {
                Map<String, Integer> match = new TreeMap<>((Map<String, Integer>) value);
                match.replaceAll((peer, index) -> changeIndex(index, state, received));
                yield match;
            }
            case "term", "lastLogTerm", "prevLogTerm" -> {
                int term = (Integer) value;
                int heard = received == null ? 0 : received.term();
                yield Math.max(0, pick(term + 1, term - 1, state.term(), lastTerm(state.log()), heard));
            }
            default -> changeIndex((Integer) value, state, received);
        };
    }

    private int changeIndex(int index, State state, @Nullable Message received) {
        int near = received == null ? 0 : Math.max(received.number("leaderCommit"), received.number("matchIndex"));
        int length = state.log().size();
        return Math.max(0, pick(index + 1, index - 1, 0, length, length, state.commit(), near));
    }

    private List<Entry> changeEntries(List<Entry> entries, State state, List<Entry> earlier) {
        boolean isLog = target.equals("log");
        if (entries.isEmpty()) {
            return isLog ? earlier : entries;
        }
        int size = entries.size();
        Entry last = entries.get(size - 1);
        List<Entry> others = slice(entries, 0, size - 1);
        return pick(
                others,
                others,
                slice(entries, 0, size / 2),
                isLog ? earlier : slice(entries, 1, size),
                join(others, List.of(last.in(Math.max(1, state.term())))),
                join(others, List.of(new Entry(last.term(), last.value() + "'"))),
                join(entries, List.of(last)),
                join(entries, slice(earlier, size, Integer.MAX_VALUE)));
    }

    @SafeVarargs
    private <T> T pick(T... values) {
        return values[variant % values.length];
    }

    @Override
    public String toString() {
        return handler + " " + kind + " " + target;
    }
}
