package dev.checkedraft.truth;

import dev.checkedraft.core.Entry;
import dev.checkedraft.truth.LabRaft.Disk;
import dev.checkedraft.truth.LabRaft.Wire;
import dev.checkedraft.truth.LabRun.State;
import dev.checkedraft.truth.LabRun.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;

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

    private static Object entries(List<Entry> entries, boolean asSize) {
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

    /** Has all fields of the state or all but one, in each event or when they change, and entries or only sizes. */
    static Recording trace(LabRun run, Random random) {
        boolean asSize = random.nextInt(3) == 0;
        boolean onlyChanges = random.nextBoolean();
        List<String> fields = new ArrayList<>(List.of("currentTerm", "role", "commitIndex", "log"));
        if (random.nextInt(4) == 0) {
            fields.remove(random.nextInt(fields.size()));
        }
        Map<String, Object> header = object(
                "format",
                "checked-raft-trace",
                "version",
                run.changesVoters() ? 3 : 2,
                "servers",
                run.servers,
                "observes",
                fields);
        header.putAll(
                run.changesVoters()
                        ? object("voters", run.firstVoters.sets(), "votersTakeEffect", "appended")
                        : Map.of());
        Map<String, State> states = new HashMap<>();
        Map<String, Object> initial = new LinkedHashMap<>();
        for (String server : run.servers) {
            Disk first = LabRaft.firstDisk(server, run.traits);
            states.put(server, new State(first.term(), "Follower", 0, first.log()));
            if (first.term() > 0) {
                initial.put(
                        server,
                        object(
                                "currentTerm",
                                first.term(),
                                "log",
                                object("from", 1, "entries", entries(first.log(), false))));
                header.put("initial", initial);
            }
        }
        List<Map<String, Object>> lines = new ArrayList<>();
        for (Step step : run.steps) {
            if (!step.event().isEmpty()) {
                Map<String, Object> state =
                        state(states.put(step.node(), step.after()), step.after(), asSize, onlyChanges);
                state.keySet().retainAll(fields);
                lines.add(event(step, state, asSize));
            }
            step.reads()
                    .forEach(read ->
                            lines.add(object("event", read.event(), "node", step.node(), "value", read.name())));
            step.sent().stream()
                    .filter(wire -> wire.type().equals("AppendEntries"))
                    .forEach(wire -> lines.add(object(
                            "event", "SendAppendEntries", "node", step.node(), "msg", message(wire, asSize, false))));
        }
        return new Recording(header, lines);
    }

    private static Map<String, Object> state(State before, State after, boolean asSize, boolean onlyChanges) {
        Map<String, Object> old =
                object("currentTerm", before.term(), "role", before.role(), "commitIndex", before.commit());
        Map<String, Object> state =
                object("currentTerm", after.term(), "role", after.role(), "commitIndex", after.commit());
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
