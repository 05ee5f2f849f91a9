package dev.checkedraft.replay;

import dev.checkedraft.judge.Choice;
import dev.checkedraft.tlc.Branch;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceLocation;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import tlc2.tool.impl.ReplayTool;

/** Counts the evidence for the verdict on one trace. */
final class EvidenceCount {
    /** The names of the fields that an event can report. */
    private static final String[] FIELD_NAMES = Stream.concat(
                    Stream.of("msg", "sent"), TraceEvent.STATE_FIELDS.stream())
            .map(String::intern)
            .toArray(String[]::new);

    private final List<Branch> branches;
    private final Set<String> observes;
    private final Map<TraceAction, long[]> byAction = new EnumMap<>(TraceAction.class);

    /** The number of events that reported each field, indexed as {@link #FIELD_NAMES}. */
    private final long[] reported = new long[FIELD_NAMES.length];

    private final Map<String, Choice> choices = new LinkedHashMap<>();
    private final ReplayTool.Visits visits;
    private final long[] taken;
    private long events = 0;
    /** The number of events compared with the spec: those explained, and the one that diverged. */
    private long compared = 0;

    private long safe = 0;

    /** @param observes the state fields that every event determines: it reports them, or they are unchanged */
    EvidenceCount(List<Branch> branches, Set<String> observes) {
        this.branches = branches;
        this.observes = observes;
        visits = new ReplayTool.Visits(branches.size());
        taken = new long[branches.size()];
    }

    EvidenceCount copy() {
        EvidenceCount copy = new EvidenceCount(branches, observes);
        byAction.forEach((action, count) -> copy.byAction.put(action, count.clone()));
        System.arraycopy(reported, 0, copy.reported, 0, reported.length);
        copy.choices.putAll(choices);
        System.arraycopy(taken, 0, copy.taken, 0, taken.length);
        copy.events = events;
        copy.compared = compared;
        copy.safe = safe;
        return copy;
    }

    /** The branches that the evaluator visits for the next event. */
    ReplayTool.Visits visits() {
        return visits;
    }

    void clearVisits() {
        visits.clear();
    }

    long events() {
        return events;
    }

    /** Counts an event that was explained, with the branches visited for it. */
    void count(TraceEvent event) {
        events++;
        byAction.computeIfAbsent(event.action(), action -> new long[1])[0]++;
        compared(event);
        visits.countIn(taken);
    }

    /** Counts an event that was compared with the spec, explained or not. */
    void compared(TraceEvent event) {
        compared++;
        if (!event.state().isEmpty()) {
            event.state().keySet().forEach(this::count);
        }
        reported[0] += event.msg() == null ? 0 : 1;
        reported[1] += event.sent() == null ? 0 : 1;
    }

    /** Records that AnyRaft.tla but not Raft.tla explains the last event. */
    void choice(String what, TraceLocation where) {
        choices.merge(what, new Choice(1, where), Choice::plus);
    }

    /** Records whether the safety properties were checked after the last event. */
    void safe(boolean isChecked) {
        safe += isChecked ? 1 : 0;
    }

    @SuppressWarnings("ReferenceEquality") // a parser has each name once; others are compared
    private void count(String field) {
        for (int k = 0; k < FIELD_NAMES.length; k++) {
            if (FIELD_NAMES[k] == field || FIELD_NAMES[k].equals(field)) {
                reported[k]++;
                return;
            }
        }
    }

    Evidence soFar() {
        Map<TraceAction, Long> actions = new EnumMap<>(TraceAction.class);
        byAction.forEach((action, count) -> actions.put(action, count[0]));
        Map<String, Long> checked = new LinkedHashMap<>();
        for (String field : TraceEvent.STATE_FIELDS) {
            checked.put(field, observes.contains(field) ? compared : reported(field));
        }
        for (String what : List.of("msg", "sent")) {
            checked.put(what, reported(what));
        }
        Map<Branch, Long> counts = new LinkedHashMap<>();
        for (int k = 0; k < taken.length; k++) {
            counts.put(branches.get(k), taken[k]);
        }
        return new Evidence(events, safe, actions, checked, counts, choices);
    }

    private long reported(String what) {
        return reported[List.of(FIELD_NAMES).indexOf(what)];
    }
}
