package dev.checkedraft.truth;

import static dev.checkedraft.truth.Recording.object;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** One step of a small, correct Raft, to which an {@link ErringRun} applies its {@link Mistake}s. */
final class ErringRaft {
    /** The condition that a server is a voter. With it as the mistake, a quorum may include any server. */
    static final int IS_VOTER = 6;

    /** A safe choice that AnyRaft.tla allows. */
    enum Habit {
        NO_OP,
        HEARTBEATS,
        ACKNOWLEDGES_WHOLE_LOG,
        FETCHES,
        RESPONDS_LATE,
        KEEPS_COMMIT_INDEX
    }

    /** A message, with the fields that a trace has. */
    record Message(Map<String, Object> fields) {
        String text(String field) {
            return (String) fields.getOrDefault(field, "");
        }

        int number(String field) {
            return (Integer) fields.getOrDefault(field, 0);
        }

        boolean is(String field) {
            return Boolean.TRUE.equals(fields.get(field));
        }

        boolean has(String field) {
            return fields.containsKey(field);
        }

        int term() {
            return number("term");
        }

        @SuppressWarnings("unchecked") // only lists of entries are stored in this field
        List<Entry> entries() {
            return (List<Entry>) fields.getOrDefault("entries", List.of());
        }

        Message with(String field, Object value) {
            Map<String, Object> changed = new LinkedHashMap<>(fields);
            changed.put(field, value);
            return new Message(changed);
        }
    }

    /** @param vote empty if the server has not voted */
    record State(
            String id,
            int term,
            String vote,
            String role,
            int commit,
            List<Entry> log,
            Set<String> votes,
            Map<String, Integer> match) {
        static State initial(String id) {
            return new State(id, 0, "", "Follower", 0, List.of(), Set.of(), Map.of());
        }

        boolean leads() {
            return role.equals("Leader");
        }

        Object get(String field) {
            return Map.of("term", term, "vote", vote, "role", role, "commit", commit, "log", log, "match", match)
                    .get(field);
        }

        @SuppressWarnings("unchecked") // a mistake keeps the type of the field
        State with(String field, Object value) {
            return new State(
                    id,
                    field.equals("term") ? (Integer) value : term,
                    field.equals("vote") ? (String) value : vote,
                    field.equals("role") ? (String) value : role,
                    field.equals("commit") ? (Integer) value : commit,
                    field.equals("log") ? (List<Entry>) value : log,
                    votes,
                    field.equals("match") ? (Map<String, Integer>) value : match);
        }
    }

    /**
     * What makes a server take a step.
     *
     * @param argument the value of a proposal, the new voters, or the receiver of a leader's request or of a fetch
     * @param disk the persisted term, vote and log, for a restart
     * @param next the index after which a leader sends entries
     * @param count the most entries to send
     */
    record Input(String event, @Nullable Message message, String argument, State disk, int next, int count) {
        Input with(Message other) {
            return new Input(event, other, argument, disk, next, count);
        }
    }

    record Outcome(State state, @Nullable Message sent) {}

    private final Set<Habit> habits;
    private final List<String> firstVoters;

    /** The number of the condition to negate; -1 for none. */
    private final int negated;

    private final String id;
    private int term;
    private String vote;
    private String role;
    private int commit;
    private List<Entry> log;
    private final Set<String> votes;
    private final Map<String, Integer> match;

    private ErringRaft(State old, Set<Habit> habits, List<String> firstVoters, int negated) {
        this.habits = habits;
        this.firstVoters = firstVoters;
        this.negated = negated;
        id = old.id;
        term = old.term;
        vote = old.vote;
        role = old.role;
        commit = old.commit;
        log = old.log;
        votes = new HashSet<>(old.votes);
        match = new TreeMap<>(old.match);
    }

    static Outcome step(State old, Input input, Set<Habit> habits, List<String> firstVoters, int negated) {
        ErringRaft raft = new ErringRaft(old, habits, firstVoters, negated);
        Message sent = raft.handle(input);
        return new Outcome(
                new State(raft.id, raft.term, raft.vote, raft.role, raft.commit, raft.log, raft.votes, raft.match),
                sent);
    }

    /** The term at an index: 0 before the first entry, and -1 after the last. */
    static int termAt(List<Entry> log, int index) {
        if (index > log.size()) {
            return -1;
        }
        return index == 0 ? 0 : (int) log.get(index - 1).term();
    }

    static int lastTerm(List<Entry> log) {
        return termAt(log, log.size());
    }

    /** The entries after index {@code from} up to index {@code to}, as far as the log has them. */
    static List<Entry> slice(List<Entry> log, int from, int to) {
        return log.subList(Math.min(from, log.size()), Math.min(to, log.size()));
    }

    static List<Entry> join(List<Entry> first, List<Entry> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    /** The voters of the last configuration in a log. */
    static List<String> voters(List<Entry> log, List<String> firstVoters) {
        return log.stream()
                .filter(entry -> entry.voters() != null)
                .map(entry -> entry.voters().sets().get(0))
                .reduce(firstVoters, (earlier, later) -> later);
    }

    private boolean isQuorum(Predicate<String> agrees, Set<String> others) {
        List<String> voters = voters(log, firstVoters);
        long count = Stream.concat(Stream.of(id), others.stream())
                .distinct()
                .filter(server -> agrees.test(server) && (negated == IS_VOTER || voters.contains(server)))
                .count();
        return count > voters.size() / 2;
    }

    private boolean check(int number, boolean condition) {
        return condition != (number == negated);
    }

    private @Nullable Message handle(Input input) {
        Message message = input.message;
        if (message == null) {
            return act(input);
        } else if (check(0, message.term() > term)) {
            term = message.term();
            vote = "";
            become("Follower");
        }
        switch (input.event) {
            case "HandleRequestVote" -> {
                return answerCandidate(message);
            }
            case "HandleAppendEntries", "HandleHeartbeat" -> {
                return answerLeader(message);
            }
            case "HandleRequestVoteResponse" -> countVote(message);
            default -> countAcknowledgement(message);
        }
        return null;
    }

    private @Nullable Message act(Input input) {
        return switch (input.event) {
            case "Restart" -> {
                term = input.disk.term;
                vote = input.disk.vote;
                log = input.disk.log;
                commit = habits.contains(Habit.KEEPS_COMMIT_INDEX) ? Math.min(commit, log.size()) : 0;
                become("Follower");
                yield null;
            }
            case "StartElection" -> {
                term++;
                vote = id;
                become("Candidate");
                votes.add(id);
                yield message("RequestVote", "", "lastLogIndex", log.size(), "lastLogTerm", lastTerm(log));
            }
            case "Propose" -> {
                log = join(log, List.of(new Entry(Math.max(1, term), input.argument)));
                yield null;
            }
            case "ChangeVoters" -> {
                Voters next = Voters.of(List.of(input.argument.split(" ")));
                log = join(log, List.of(new Entry(Math.max(1, term), Entry.NO_OP, next)));
                yield null;
            }
            case "SendAppendEntries" -> {
                int previous = Math.min(input.next, log.size());
                yield message("AppendEntries", input.argument, "prevLogIndex", previous)
                        .with("prevLogTerm", termAt(log, previous))
                        .with("entries", slice(log, previous, previous + input.count))
                        .with("leaderCommit", commit);
            }
            case "SendHeartbeat" -> {
                int known = Math.min(commit, match.getOrDefault(input.argument, 0));
                yield message("Heartbeat", input.argument, "leaderCommit", known);
            }
            default ->
                // a fetch, which acknowledges the whole log
                message("AppendEntriesResponse", input.argument, "success", true, "matchIndex", log.size());
        };
    }

    private void become(String newRole) {
        role = newRole;
        votes.clear();
        match.clear();
    }

    private Message message(String type, String to, Object... keysAndValues) {
        Map<String, Object> fields = object("type", type, "term", term, "from", id);
        fields.putAll(to.isEmpty() ? Map.of() : Map.of("to", to));
        fields.putAll(object(keysAndValues));
        return new Message(fields);
    }

    private Message answerCandidate(Message request) {
        int itsTerm = request.number("lastLogTerm");
        boolean isUpToDate =
                itsTerm == lastTerm(log) ? request.number("lastLogIndex") >= log.size() : itsTerm > lastTerm(log);
        boolean grants = check(1, request.term() == term)
                && check(2, vote.isEmpty() || vote.equals(request.text("from")))
                && check(3, isUpToDate);
        vote = grants ? request.text("from") : vote;
        return message("RequestVoteResponse", request.text("from"), "voteGranted", grants);
    }

    private void countVote(Message response) {
        if (check(1, role.equals("Candidate"))
                && check(2, response.term() == term)
                && check(3, response.is("voteGranted"))) {
            votes.add(response.text("from"));
            if (isQuorum(votes::contains, votes)) {
                become("Leader");
                log = habits.contains(Habit.NO_OP) && term > 0 ? join(log, List.of(Entry.noOp(term))) : log;
            }
        }
    }

    private Message answerLeader(Message request) {
        int previous = request.number("prevLogIndex");
        Message rejection =
                message("AppendEntriesResponse", request.text("from"), "success", false, "matchIndex", previous);
        if (!check(1, request.term() == term)) {
            return rejection;
        }
        become("Follower");
        List<Entry> entries = request.entries();
        int end = previous + entries.size();
        if (!request.has("entries")) {
            commit = Math.max(commit, Math.min(request.number("leaderCommit"), log.size()));
        } else if (!check(2, termAt(log, previous) == request.number("prevLogTerm"))) {
            return rejection;
        } else {
            boolean differs = IntStream.range(0, entries.size())
                    .anyMatch(
                            k -> termAt(log, previous + 1 + k) != entries.get(k).term());
            log = check(3, differs) ? join(slice(log, 0, previous), new ArrayList<>(entries)) : log;
            int known = Math.min(request.number("leaderCommit"), end);
            commit = check(4, known > commit) ? known : commit;
        }
        boolean namesWholeLog = habits.contains(Habit.ACKNOWLEDGES_WHOLE_LOG) && lastTerm(log) == term;
        return rejection.with("success", true).with("matchIndex", namesWholeLog ? log.size() : end);
    }

    private void countAcknowledgement(Message response) {
        if (check(1, role.equals("Leader")) && check(2, response.term() == term) && check(3, response.is("success"))) {
            match.merge(response.text("from"), response.number("matchIndex"), Math::max);
            for (int index = log.size(); index > commit; index--) {
                int wanted = index;
                Predicate<String> holds = server -> server.equals(id) || match.get(server) >= wanted;
                if (check(4, termAt(log, index) == term) && check(5, isQuorum(holds, match.keySet()))) {
                    commit = index;
                }
            }
        }
    }
}
