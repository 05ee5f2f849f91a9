package dev.checkedraft.replay;

import dev.checkedraft.replay.tlc.Branch;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceLocation;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tlc2.tool.TLCState;
import tlc2.tool.impl.ReplayTool;

/** Counts the evidence for the verdict on one trace. */
@SuppressWarnings("EnumOrdinal") // an index into an array that is never saved
final class EvidenceCount {
    private static final List<TraceAction> ACTIONS = List.of(TraceAction.values());
    private static final int FIELDS = TraceEvent.STATE_FIELDS.size();
    private static final int LOG = TraceEvent.STATE_FIELDS.indexOf("log");

    private final List<Branch> branches;
    private final Set<String> observes;
    private final long[] byAction = new long[ACTIONS.size()];

    /** The number of events that reported each state field, then {@code msg} and {@code sent}. */
    private final long[] reported = new long[FIELDS + 2];

    private final Map<String, Choice> choices = new LinkedHashMap<>();
    private final ReplayTool.Visits visits;
    private final long[] taken;
    private long events = 0;
    /** The number of events compared with the spec: those explained, and the one that diverged. */
    private long compared = 0;

    private long safe = 0;
    private final Map<String, Evidence.Share> shares = new HashMap<>();

    /** The highest commit index of any server; negative before the first step. */
    private long committed = -1;

    /** @param observes the state fields that every event determines: it reports them, or they are unchanged */
    EvidenceCount(List<Branch> branches, Set<String> observes) {
        this.branches = branches;
        this.observes = observes;
        visits = new ReplayTool.Visits(branches.size());
        taken = new long[branches.size()];
    }

    EvidenceCount copy() {
        EvidenceCount copy = new EvidenceCount(branches, observes);
        copy.setTo(this);
        return copy;
    }

    /** Returns an action that restores the counts to what they are now. */
    Runnable mark() {
        EvidenceCount marked = copy();
        return () -> setTo(marked);
    }

    private void setTo(EvidenceCount other) {
        System.arraycopy(other.byAction, 0, byAction, 0, byAction.length);
        System.arraycopy(other.reported, 0, reported, 0, reported.length);
        System.arraycopy(other.taken, 0, taken, 0, taken.length);
        choices.clear();
        choices.putAll(other.choices);
        shares.clear();
        shares.putAll(other.shares);
        events = other.events;
        compared = other.compared;
        safe = other.safe;
        committed = other.committed;
    }

    /** The branches that the evaluator visits for the next event. */
    ReplayTool.Visits visits() {
        return visits;
    }

    long events() {
        return events;
    }

    /** Counts an event that was explained, with the branches visited for it. */
    void count(EventValues values) {
        events++;
        byAction[values.event.action().ordinal()]++;
        compared(values);
        visits.countIn(taken);
    }

    /** Counts an event that was compared with the spec, explained or not. */
    void compared(EventValues values) {
        compared++;
        for (int k = 0; k < FIELDS; k++) {
            // A log of which only the size is reported has no value.
            reported[k] +=
                    values.state[k] != null || (k == LOG && values.event.state().containsKey("log")) ? 1 : 0;
        }
        reported[FIELDS] += values.event.msg() == null ? 0 : 1;
        reported[FIELDS + 1] += values.event.sent() == null ? 0 : 1;
    }

    /** Records that AnyRaft.tla but not Raft.tla explains the last event. */
    void choice(String what, TraceLocation where) {
        choices.merge(what, new Choice(1, where), Choice::plus);
    }

    /** Replaces the choices by those of the witness. */
    void setChoices(Map<String, Choice> ofWitness) {
        choices.clear();
        choices.putAll(ofWitness);
    }

    /** Counts an event that belongs to a read, and whether it was checked for safety. */
    void safeRead(TraceAction action, boolean isChecked) {
        safe += isChecked ? 1 : 0;
        share("reads", action.answersRead() ? 1 : 0, isChecked);
    }

    /** Counts a step, the election that it wins and the entries that it commits, as checked for safety or not. */
    void safeStep(EventValues values, TLCState before, TLCState after, TlcValues cluster, boolean isChecked) {
        safe += isChecked ? 1 : 0;
        if (committed < 0) {
            committed = cluster.names().stream()
                    .mapToLong(server -> Variables.commitIndex(before, server))
                    .reduce(0, Math::max);
        }
        if (!values.event.action().isSend()) {
            boolean isElected = Variables.leads(after, values.node)
                    && (!Variables.leads(before, values.node)
                            || Variables.term(before, values.node) != Variables.term(after, values.node));
            long commit = Math.max(committed, Variables.commitIndex(after, values.node));
            share("elections", isElected ? 1 : 0, isChecked);
            share("commits", commit - committed, isChecked);
            committed = commit;
        }
    }

    private void share(String what, long number, boolean isChecked) {
        if (number > 0) {
            shares.merge(what, new Evidence.Share(isChecked ? number : 0, number), Evidence.Share::plus);
        }
    }

    Evidence soFar() {
        Map<TraceAction, Long> actions = new EnumMap<>(TraceAction.class);
        ACTIONS.forEach(action -> actions.put(action, byAction[action.ordinal()]));
        Map<String, Long> checked = new LinkedHashMap<>();
        for (int k = 0; k < FIELDS; k++) {
            String field = TraceEvent.STATE_FIELDS.get(k);
            checked.put(field, observes.contains(field) ? compared : reported[k]);
        }
        checked.put("msg", reported[FIELDS]);
        checked.put("sent", reported[FIELDS + 1]);
        Map<Branch, Long> counts = new LinkedHashMap<>();
        for (int k = 0; k < taken.length; k++) {
            counts.put(branches.get(k), taken[k]);
        }
        return new Evidence(events, safe, actions, checked, counts, choices, shares, Map.of());
    }
}
