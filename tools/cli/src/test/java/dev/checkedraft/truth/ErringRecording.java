package dev.checkedraft.truth;

import static dev.checkedraft.truth.Recording.entries;
import static dev.checkedraft.truth.Recording.object;

import dev.checkedraft.core.Entry;
import dev.checkedraft.truth.ErringRaft.Message;
import dev.checkedraft.truth.ErringRaft.State;
import dev.checkedraft.truth.ErringRun.Step;
import dev.checkedraft.truth.Sample.Damage;
import dev.checkedraft.truth.Sample.Input;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Writes an {@link ErringRun} as a trace or a message log. A recording may omit things, but is always truthful. */
final class ErringRecording {
    /** What FORMAT.md lets a trace leave out. */
    enum Omission {
        VOTED_FOR("votedFor"),
        ROLE("role"),
        COMMIT_INDEX("commitIndex"),
        LOG("log"),
        /** Logs and messages have only the number of their entries, and the last term. */
        ENTRIES(""),
        OBSERVES(""),
        SENDS(""),
        REQUESTS(""),
        RESPONSES(""),
        /** The trace starts mid-run, before the first mistake. */
        BEGINNING("");

        /** The omissions that the other fields make up for. */
        static final Set<Omission> HIDE_NOTHING = EnumSet.of(VOTED_FOR, OBSERVES, SENDS);

        private final String field;

        Omission(String field) {
            this.field = field;
        }

        /** One to three omissions. */
        static Set<Omission> draw(Random random) {
            Set<Omission> some = EnumSet.noneOf(Omission.class);
            for (int left = Sample.any(List.of(1, 1, 2, 3), random); left > 0; left--) {
                some.add(Sample.any(List.of(values()), random));
            }
            return some;
        }
    }

    private final ErringRun run;
    private final Set<Omission> omitted;
    private final List<String> fields =
            new ArrayList<>(List.of("currentTerm", "votedFor", "role", "commitIndex", "log"));

    private ErringRecording(ErringRun run, Set<Omission> omitted) {
        this.run = run;
        this.omitted = omitted;
        omitted.forEach(omission -> fields.remove(omission.field));
    }

    static Input messages(ErringRun run) {
        Map<String, Object> header =
                object("format", "checked-raft-messages", "version", 1, "servers", run.servers, "complete", "run");
        List<Map<String, Object>> lines = run.steps.stream()
                .flatMap(step -> Stream.ofNullable(step.sent()))
                .map(new ErringRecording(run, Set.of())::message)
                .toList();
        return new Input(header, lines, Damage.NONE, false);
    }

    /** @param isSplit whether each server has a file of its own */
    static Input trace(ErringRun run, Set<Omission> omitted, boolean isSplit) {
        ErringRecording recording = new ErringRecording(run, omitted);
        int start = omitted.contains(Omission.BEGINNING) ? Math.min(run.calmSteps, run.steps.size() - 1) : 0;
        List<Map<String, Object>> lines = run.steps.stream()
                .skip(start)
                .filter(step -> !recording.omits(step))
                .map(recording::event)
                .toList();
        return new Input(recording.header(start), lines, Damage.NONE, isSplit);
    }

    /** A trace whose header also says that the initial logs, which must list their entries, are on disk. */
    static Input withStoredLogs(Input trace) {
        Map<Object, Object> initial = new LinkedHashMap<>();
        ((Map<?, ?>) trace.header().get("initial")).forEach((server, fields) -> {
            Map<Object, Object> state = new LinkedHashMap<>((Map<?, ?>) fields);
            state.put("stored", ((List<?>) ((Map<?, ?>) state.get("log")).get("entries")).size());
            initial.put(server, state);
        });
        Map<String, Object> header = new LinkedHashMap<>(trace.header());
        header.put("initial", initial);
        return new Input(header, trace.lines(), Damage.NONE, false);
    }

    /** A trace whose lines are sorted by clocks that are up to 40 steps apart. */
    static Input skewed(Input trace, List<String> servers, Random random) {
        Map<Object, Integer> offsets = new HashMap<>();
        servers.forEach(server -> offsets.put(server, random.nextInt(Sample.any(List.of(1, 5, 40), random))));
        List<Map<String, Object>> lines = IntStream.range(0, trace.lines().size())
                .boxed()
                .sorted(Comparator.comparingInt(
                        k -> k + offsets.get(trace.lines().get(k).get("node"))))
                .map(trace.lines()::get)
                .toList();
        return new Input(trace.header(), lines, Damage.NONE, false);
    }

    private boolean omits(Step step) {
        return omitted.contains(Omission.SENDS)
                && step.event().equals("SendAppendEntries")
                && step.before().equals(step.after());
    }

    private Map<String, Object> header(int start) {
        Map<String, Object> initial = new TreeMap<>();
        for (Step step : run.steps.subList(0, start)) {
            Map<String, Object> state = state(step.after(), 0);
            state.remove("role");
            state.putAll(
                    step.after().leads()
                            ? Map.of(
                                    "role", "Leader", "matchIndex", step.after().match())
                            : Map.of());
            initial.put(step.node(), state);
        }
        Map<String, Object> header = object("format", "checked-raft-trace", "version", 2, "servers", run.servers);
        header.put("observes", omitted.contains(Omission.OBSERVES) ? List.of() : fields);
        header.put("omits", omitted.contains(Omission.SENDS) ? List.of("SendAppendEntries") : List.of());
        header.put("initial", initial);
        return header;
    }

    private Map<String, Object> event(Step step) {
        Map<String, Object> event = object("event", step.event(), "node", step.node());
        Message received = step.received();
        Message sent = step.sent();
        if (received != null && !(omitted.contains(Omission.REQUESTS) && received.has("leaderCommit"))) {
            event.put("msg", message(received));
        }
        if (sent != null
                && !(omitted.contains(Omission.RESPONSES) && step.event().startsWith("Handle"))) {
            event.put(step.event().startsWith("Send") ? "msg" : "sent", message(sent));
        }
        if (step.event().equals("Propose")) {
            event.put("value", step.value());
        }
        List<Entry> before = step.before().log();
        boolean isObserved = !omitted.contains(Omission.OBSERVES);
        Map<String, Object> state = state(
                step.after(),
                isObserved ? Recording.commonLength(before, step.after().log()) : 0);
        state.keySet().retainAll(fields);
        if (isObserved && before.equals(step.after().log())) {
            state.remove("log");
        }
        event.put("state", state);
        return event;
    }

    /** @param same the number of entries that need not be written */
    private Map<String, Object> state(State state, int same) {
        List<Entry> log = state.log();
        Map<String, Object> all =
                object("currentTerm", state.term(), "role", state.role(), "commitIndex", state.commit());
        all.put("votedFor", state.vote().isEmpty() ? null : state.vote());
        all.put(
                "log",
                omitted.contains(Omission.ENTRIES)
                        ? entries(log, true)
                        : object("from", same + 1, "entries", entries(log.subList(same, log.size()), false)));
        return all;
    }

    private Map<String, Object> message(Message message) {
        Map<String, Object> all = new LinkedHashMap<>(message.fields());
        all.computeIfPresent("entries", (key, old) -> entries(message.entries(), omitted.contains(Omission.ENTRIES)));
        return all;
    }
}
