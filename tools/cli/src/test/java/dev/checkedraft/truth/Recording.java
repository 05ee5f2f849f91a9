package dev.checkedraft.truth;

import dev.checkedraft.core.Entry;
import dev.checkedraft.truth.LabRaft.Disk;
import dev.checkedraft.truth.LabRaft.Wire;
import dev.checkedraft.truth.LabRun.State;
import dev.checkedraft.truth.LabRun.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A {@link LabRun} as a trace or as a log of messages, in one of the forms that a user may write. */
record Recording(Map<String, Object> header, List<Map<String, Object>> lines) {
    static Map<String, Object> object(Object... keysAndValues) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (int k = 0; k < keysAndValues.length; k += 2) {
            object.put((String) keysAndValues[k], keysAndValues[k + 1]);
        }
        return object;
    }

    static int commonLength(List<Entry> a, List<Entry> b) {
        int length = 0;
        while (length < Math.min(a.size(), b.size()) && a.get(length).equals(b.get(length))) {
            length++;
        }
        return length;
    }

    static Object entries(List<Entry> entries, boolean asSize) {
        if (asSize) {
            return object(
                    "length",
                    entries.size(),
                    "lastTerm",
                    entries.isEmpty() ? 0 : entries.get(entries.size() - 1).term());
        }
        return entries.stream()
                .map(entry -> entry.voters() == null
                        ? object("term", entry.term(), "value", entry.value())
                        : object("term", entry.term(), "voters", entry.voters().sets()))
                .toList();
    }

    /** @param isLiteral whether to write what the receiver uses, as a log of messages must */
    private static Map<String, Object> message(Wire m, boolean asSize, boolean isLiteral) {
        Map<String, Object> fields = object("type", m.type(), "term", m.term(), "from", m.from(), "to", m.to());
        fields.putAll(
                switch (m.type()) {
                    case "RequestVote" -> object("lastLogIndex", m.index(), "lastLogTerm", m.logTerm());
                    case "RequestVoteResponse" -> object("voteGranted", m.flag());
                    case "AppendEntriesResponse" ->
                        object("success", m.flag(), "matchIndex", isLiteral && m.flag() ? m.index() : m.shown());
                    default ->
                        object(
                                "prevLogIndex",
                                m.index(),
                                "prevLogTerm",
                                m.logTerm(),
                                "entries",
                                entries(m.entries(), asSize || m.isSnapshot()),
                                "leaderCommit",
                                m.commit());
                });
        return fields;
    }

    /** @param complete empty if the header promises nothing */
    static Recording messages(LabRun run, String complete, Random random) {
        boolean asSize = random.nextInt(4) == 0;
        Map<String, Object> header = object("format", "checked-raft-messages", "version", 1, "servers", run.servers);
        header.putAll(complete.isEmpty() ? Map.of() : Map.of("complete", complete));
        return new Recording(
                header,
                run.steps.stream()
                        .flatMap(step -> step.sent().stream())
                        .filter(wire -> wire.read().isEmpty())
                        .map(wire -> message(wire, asSize, true))
                        .toList());
    }

    /** When a trace reports the role and the commit index. */
    private enum Timing {
        IN_THE_STEP,
        /** As they were before the step, which the header declares. */
        LATE,
        /** In an event of their own after the step, without the log. */
        IN_NEXT_EVENT
    }

    /**
     * Has some fields of the state, in each event or when they change, observed or not; entries or only sizes; all messages
     * or only those that arrive. It begins with the run, or later with the states of that moment.
     */
    static Recording trace(LabRun run, Random random) {
        boolean asSize = random.nextInt(3) == 0;
        Timing timing = random.nextBoolean() ? Timing.IN_THE_STEP : Timing.values()[random.nextInt(3)];
        boolean onlyChanges = timing != Timing.LATE && random.nextBoolean();
        boolean hasSent = random.nextInt(5) > 0;
        List<String> fields = new ArrayList<>(List.of("currentTerm", "votedFor", "role", "commitIndex", "log"));
        while (random.nextInt(3) == 0 && !fields.isEmpty()) {
            fields.remove(random.nextInt(fields.size()));
        }
        List<String> delayed = Stream.of("role", "commitIndex")
                .filter(field -> timing != Timing.IN_THE_STEP && fields.contains(field))
                .toList();
        boolean observes = random.nextInt(4) > 0;
        Map<String, Object> header =
                object("format", "checked-raft-trace", "version", run.changesVoters() ? 3 : 2, "servers", run.servers);
        header.put(
                "observes",
                fields.stream()
                        .filter(field -> observes && !delayed.contains(field))
                        .toList());
        header.put("late", timing == Timing.LATE ? delayed : List.of());
        header.putAll(
                run.changesVoters()
                        ? object("voters", run.firstVoters.sets(), "votersTakeEffect", "appended")
                        : Map.of());
        Map<String, State> states = new TreeMap<>();
        for (String server : run.servers) {
            Disk first = LabRaft.firstDisk(server, run.traits);
            states.put(server, new State(first.term(), null, "Follower", 0, first.log()));
        }
        // No header can have a state that contradicts itself.
        int start = (int) run.steps.stream()
                .limit(random.nextInt(4) > 0 || run.changesVoters() ? 0 : random.nextInt(run.steps.size() + 1))
                .map(Step::after)
                .takeWhile(state -> state.commit() <= state.log().size()
                        && state.log().stream().allMatch(entry -> entry.term() <= state.term())
                        && IntStream.range(1, state.log().size())
                                .allMatch(k -> state.log().get(k - 1).term()
                                        <= state.log().get(k).term()))
                .count();
        run.steps.subList(0, start).forEach(step -> states.put(step.node(), step.after()));
        header.put("initial", initial(states));
        List<Map<String, Object>> lines = new ArrayList<>();
        for (Step step : run.steps.subList(start, run.steps.size())) {
            if (!step.event().isEmpty()) {
                State before = states.put(step.node(), step.after());
                Map<String, Object> state = state(before, step.after(), asSize, onlyChanges);
                state.keySet().retainAll(fields);
                Map<String, Object> next = new LinkedHashMap<>(state);
                next.keySet().removeIf(field -> !field.equals("currentTerm") && !delayed.contains(field));
                delayed.forEach(field -> state.compute(
                        field,
                        (key, now) -> timing == Timing.LATE ? fields(before).get(field) : null));
                Map<String, Object> event = event(step, state, asSize);
                event.keySet().removeIf(key -> key.equals("sent") && !hasSent);
                lines.add(event);
                if (timing == Timing.IN_NEXT_EVENT && !before.equals(step.after())) {
                    lines.add(object("event", "Ignore", "node", step.node(), "state", next));
                }
            }
            addReads(step, states, lines);
            step.sent().stream()
                    .filter(wire -> wire.type().equals("AppendEntries"))
                    .forEach(wire -> lines.add(object(
                            "event", "SendAppendEntries", "node", step.node(), "msg", message(wire, asSize, false))));
        }
        return new Recording(header, lines);
    }

    private static Map<String, Object> initial(Map<String, State> states) {
        Map<String, Object> initial = new LinkedHashMap<>();
        states.forEach((server, state) -> {
            Map<String, Object> fields = fields(state);
            fields.remove("role", "Candidate");
            fields.put("log", object("from", 1, "entries", entries(state.log(), false)));
            if (state.term() > 0) {
                initial.put(server, fields);
            }
        });
        return initial;
    }

    /** A client also sends its read to each other server that takes itself for the leader, and gets no answer there. */
    private static void addReads(Step step, Map<String, State> states, List<Map<String, Object>> lines) {
        for (LabRaft.ReadEvent read : step.reads()) {
            lines.add(object("event", read.event(), "node", step.node(), "value", read.name()));
            states.forEach((server, state) -> {
                if (read.event().equals("StartRead") && state.role().equals("Leader") && !server.equals(step.node())) {
                    lines.add(object("event", "StartRead", "node", server, "value", read.name()));
                }
            });
        }
    }

    private static Map<String, Object> fields(State state) {
        return object(
                "currentTerm",
                state.term(),
                "votedFor",
                state.vote(),
                "role",
                state.role(),
                "commitIndex",
                state.commit());
    }

    private static Map<String, Object> state(State before, State after, boolean asSize, boolean onlyChanges) {
        Map<String, Object> old = fields(before);
        Map<String, Object> state = fields(after);
        state.entrySet().removeIf(field -> onlyChanges && Objects.equals(field.getValue(), old.get(field.getKey())));
        int same = commonLength(before.log(), after.log());
        if (!before.log().equals(after.log()) || (asSize && !onlyChanges)) {
            state.put(
                    "log",
                    asSize
                            ? entries(after.log(), true)
                            : object(
                                    "from",
                                    same + 1,
                                    "entries",
                                    entries(
                                            after.log()
                                                    .subList(same, after.log().size()),
                                            false)));
        }
        return state;
    }

    private static Map<String, Object> event(Step step, Map<String, Object> state, boolean asSize) {
        Map<String, Object> event = object("event", step.event(), "node", step.node(), "state", state);
        if (step.received() != null) {
            event.put("msg", message(step.received(), asSize, false));
        }
        step.sent().stream()
                .filter(wire -> !wire.type().equals("AppendEntries"))
                .findFirst()
                .ifPresent(wire -> {
                    Map<String, Object> sent = message(wire, asSize, false);
                    sent.keySet().removeIf(key -> key.equals("to") && step.received() == null);
                    event.put("sent", sent);
                });
        if (step.event().equals("Propose")) {
            event.put("value", step.value());
        } else if (step.event().equals("ChangeVoters")) {
            event.put(
                    "voters",
                    step.after()
                            .log()
                            .get(step.after().log().size() - 1)
                            .voters()
                            .sets());
        }
        return event;
    }
}
