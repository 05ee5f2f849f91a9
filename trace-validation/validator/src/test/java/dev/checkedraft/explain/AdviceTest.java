package dev.checkedraft.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.LogChange;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows each piece of advice in an explanation. The trace must then get past the event at which it diverged. */
class AdviceTest {
    /** Words by which a hint is known to give advice. It fails the test if there is no repair for it. */
    private static final Pattern ADVICE = Pattern.compile("\\. If |; if |is missing|may be missing|header|--");

    /** How a user would follow each piece of advice. A trace is cut after the event, which is then the last one. */
    private static final Map<String, BiFunction<SampleTrace, Matcher, SampleTrace>> REPAIRS = new LinkedHashMap<>();

    static {
        REPAIRS.put(
                "validate without --strict", (trace, m) -> new SampleTrace("", trace.header(), trace.events(), false));
        REPAIRS.put("a (\\w+) event of (\\S+) .*is missing", AdviceTest::addMissing);
        REPAIRS.put("an Ignore event before this one, as a Follower with currentTerm (\\d+)", (trace, m) -> {
            Map<String, Object> state =
                    Map.of("currentTerm", Long.valueOf(m.group(1)), "role", "Follower", "votedFor", Optional.empty());
            return replace(trace, event(TraceAction.IGNORE, last(trace).node(), null, state), last(trace));
        });
        REPAIRS.put(
                "report commitIndex (\\d+) until",
                (trace, m) -> report(trace, "commitIndex", Long.valueOf(m.group(1))));
        REPAIRS.put("report it as a Follower", (trace, m) -> report(trace, "role", "Follower"));
        REPAIRS.put(
                "report a log that ends at index (\\d+)",
                (trace, m) -> report(trace, "log", new LogSize(Long.parseLong(m.group(1)), LogSize.UNKNOWN)));
        REPAIRS.put(
                "in a StepDown event after this one",
                (trace, m) -> replace(
                        trace,
                        last(report(trace, "role", "Leader")),
                        event(TraceAction.STEP_DOWN, last(trace).node(), null, Map.of("role", "Follower"))));
        REPAIRS.put(
                "in a separate Ignore event",
                (trace, m) -> replace(
                        trace,
                        last(report(trace, "matchIndex", null)),
                        event(
                                TraceAction.IGNORE,
                                last(trace).node(),
                                null,
                                last(trace).state())));
        REPAIRS.put("write the heartbeat as an AppendEntries", (trace, m) -> {
            Map<String, Object> msg = new HashMap<>(last(trace).msg());
            msg.putAll(Map.of("type", "AppendEntries", "prevLogIndex", 0L, "prevLogTerm", 0L, "entries", List.of()));
            return replace(
                    trace, event(TraceAction.SEND_APPEND_ENTRIES, last(trace).node(), msg, Map.of()));
        });
        REPAIRS.put("write this as an event of (\\S+),", (trace, m) -> {
            Map<String, Object> msg = new HashMap<>(last(trace).msg());
            msg.put("from", m.group(1));
            return replace(trace, event(last(trace).action(), m.group(1), msg, Map.of()));
        });
        REPAIRS.put("If (\\S+) sent this request before .* under \"initial\"", AdviceTest::giveInitialState);
        REPAIRS.put("If (\\S+) is one, name it under \"witnesses\"", (trace, m) -> {
            TraceHeader old = trace.header();
            TraceHeader header = new TraceHeader(
                    old.version(),
                    old.servers(),
                    old.observes(),
                    old.about(),
                    old.omits(),
                    old.quorums(),
                    old.initial(),
                    old.membership(),
                    old.late(),
                    Set.of(m.group(1)));
            return new SampleTrace(trace.name(), header, trace.events(), false);
        });
        REPAIRS.put(
                "list role under \"late\"",
                (trace, m) -> declare(trace, trace.header().omits(), "role"));
        REPAIRS.put("list ConfirmRead under \"omits\"", (trace, m) -> declare(trace, Set.of("ConfirmRead")));
        REPAIRS.put("The header may list servers that do not vote", (trace, m) -> {
            List<String> active =
                    trace.events().stream().map(TraceEvent::node).distinct().toList();
            List<TraceEvent> among = trace.events().stream()
                    .filter(event -> !event.action().isSend()
                            || active.contains(event.msg().get("to")))
                    .toList();
            return withHeader(trace.with(among), active, trace.header().initial());
        });
    }

    /** The trace with other omissions, and with more fields that are read late. */
    private static SampleTrace declare(SampleTrace trace, Set<String> omits, String... fields) {
        TraceHeader old = trace.header();
        Set<String> observes = new HashSet<>(old.observes());
        Set<String> late = new HashSet<>(old.late());
        List.of(fields).forEach(observes::remove);
        late.addAll(List.of(fields));
        TraceHeader header = new TraceHeader(
                Math.max(old.version(), TraceHeader.ANY_RAFT),
                old.servers(),
                observes,
                old.about(),
                omits,
                old.quorums(),
                old.initial(),
                old.membership(),
                late,
                old.witnesses());
        return new SampleTrace(trace.name(), header, trace.events(), false);
    }

    /** How often each piece of advice was followed, and the cases in which that did not help. */
    private final Map<String, Integer> followed = new TreeMap<>();

    private final List<String> useless = new ArrayList<>();

    @Test
    void adviceForEveryBadTraceHelps() throws IOException {
        SampleTrace.all().forEach(this::follow);
        assertEquals("", String.join("\n", useless));
        assertTrue(followed.size() >= 7, followed::toString);
    }

    @Test
    @Tag("long") // thousands of traces
    void adviceForDamagedTracesHelps() throws IOException {
        for (SampleTrace trace : SampleTrace.all()) {
            if (trace.validate() instanceof Verdict.Accepted) {
                for (int k = 0; k < trace.events().size(); k++) {
                    damaged(trace, k).forEach(this::follow);
                }
            }
        }
        System.out.println("advice followed: " + followed);
        assertEquals("", String.join("\n", useless));
        assertTrue(followed.size() >= 7, followed::toString);
    }

    /** The trace without an event, and with a wrong field in it. */
    private static List<SampleTrace> damaged(SampleTrace trace, int at) {
        List<TraceEvent> without = new ArrayList<>(trace.events());
        TraceEvent event = without.remove(at);
        List<SampleTrace> damaged = new ArrayList<>(List.of(trace.with(without)));
        SampleTrace start = trace.with(trace.events().subList(0, at + 1));
        if (event.state().get("currentTerm") instanceof Long term) {
            damaged.add(report(start, "currentTerm", term + 2));
            Stream.of("Follower", "Candidate", "Leader").forEach(role -> damaged.add(report(start, "role", role)));
            damaged.add(report(start, "commitIndex", 0L));
            damaged.add(report(start, "log", new LogChange(1, List.of())));
        }
        return damaged;
    }

    private void follow(SampleTrace whole) {
        if (!(whole.validate() instanceof Verdict.Diverged diverged)) {
            return;
        }
        int line = (int) diverged.divergence().where().line();
        SampleTrace trace = whole.with(whole.events().subList(0, line - 1));
        for (String hint : Explanation.of(diverged.divergence()).causes()) {
            String cause = hint.replace(". If each server has a file, --merge combines them", ""); // see MergerTest
            boolean helps = !ADVICE.matcher(cause).find();
            for (String advice : REPAIRS.keySet()) {
                Matcher matcher = Pattern.compile(advice).matcher(cause);
                if (matcher.find()) {
                    followed.merge(advice, 1, Integer::sum);
                    helps = isAccepted(REPAIRS.get(advice).apply(trace, matcher))
                            && (trace.isStrict() || !cause.contains("--strict"));
                }
            }
            if (!helps) {
                useless.add(trace.name() + ":" + line + ": " + cause + "\n   " + last(trace));
            }
        }
    }

    private static boolean isAccepted(SampleTrace trace) {
        try {
            return trace.validate() instanceof Verdict.Accepted;
        } catch (IllegalArgumentException e) {
            return false; // an event names a server that the repair has removed
        }
    }

    private static TraceEvent last(SampleTrace trace) {
        return trace.events().get(trace.events().size() - 1);
    }

    private static TraceEvent event(
            TraceAction action, String node, @Nullable Map<String, Object> msg, Map<String, Object> state) {
        return new TraceEvent(action, node, msg, null, null, state);
    }

    /** The trace with these events in place of its last one. */
    private static SampleTrace replace(SampleTrace trace, TraceEvent... others) {
        List<TraceEvent> events =
                new ArrayList<>(trace.events().subList(0, trace.events().size() - 1));
        events.addAll(List.of(others));
        return trace.with(events);
    }

    /** @param value null to leave the field out */
    private static SampleTrace report(SampleTrace trace, String field, @Nullable Object value) {
        TraceEvent old = last(trace);
        Map<String, Object> state = new HashMap<>(old.state());
        state.compute(field, (name, before) -> value);
        return replace(
                trace,
                new TraceEvent(
                        old.action(),
                        old.node(),
                        old.msg(),
                        old.sent(),
                        old.value(),
                        old.voters(),
                        state,
                        old.unknown()));
    }

    /** The missing event reports nothing that it changes. */
    private static SampleTrace addMissing(SampleTrace trace, Matcher advice) {
        TraceAction action = Stream.of(TraceAction.values())
                .filter(each -> each.label().equals(advice.group(1)))
                .findFirst()
                .orElseThrow();
        Map<String, Object> msg = action.isSend() ? last(trace).msg() : null;
        Set<String> unknown = trace.header().observes();
        return replace(trace, new TraceEvent(action, advice.group(2), msg, null, null, Map.of(), unknown), last(trace));
    }

    /** The sender is in the term of its message, with the log and the vote that the message shows. */
    private static SampleTrace giveInitialState(SampleTrace trace, Matcher advice) {
        Map<String, Object> msg = last(trace).msg();
        String sender = advice.group(1);
        Map<String, Object> state = new HashMap<>(Map.of("currentTerm", msg.getOrDefault("term", 1L)));
        state.put("votedFor", Optional.of(sender));
        if (msg.get("lastLogIndex") instanceof Long length && msg.get("lastLogTerm") instanceof Long term) {
            state.put("log", new LogSize(length, term));
        } else if (last(trace).action() != TraceAction.HANDLE_REQUEST_VOTE) {
            state.put("role", "Leader");
            state.put("log", new LogSize(10, (Long) state.get("currentTerm")));
        }
        Map<String, Map<String, Object>> initial = new HashMap<>(trace.header().initial());
        initial.put(sender, state);
        return withHeader(trace, trace.header().servers(), initial);
    }

    private static SampleTrace withHeader(
            SampleTrace trace, List<String> servers, Map<String, Map<String, Object>> initial) {
        TraceHeader old = trace.header();
        TraceHeader header = new TraceHeader(
                Math.max(old.version(), TraceHeader.ANY_RAFT),
                servers,
                old.observes(),
                old.about(),
                old.omits(),
                old.quorums(),
                initial,
                old.membership(),
                old.late());
        return new SampleTrace("", header, trace.events(), trace.isStrict());
    }
}
