package dev.checkedraft.replay;

import dev.checkedraft.replay.Verdict.Undecided.Cause;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.spec.substitute.Edits;
import dev.checkedraft.spec.substitute.Substitutes;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceLocation;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Applies the rule of {@link Edits} to accepted traces. A trace need not take an edited action. But no step of that action
 * may be accepted by the unedited AnyRaft.tla instead. If the user has edited the action there too, a pass lists the edit.
 *
 * @param kinds the kinds of trace that were replayed
 */
public record ReplayedEdits(TraceSpec spec, Set<Kind> kinds, Evidence evidence) {
    /** Whether a trace has fixed voters or membership changes, which decides the modules that judge it. */
    public enum Kind {
        FIXED,
        MEMBERS
    }

    private static final String ANY_RAFT = "AnyRaft!Spec";

    /** The edits of the spec for one trace. */
    public static ReplayedEdits of(TraceSpec spec, boolean isFixed, Evidence evidence) {
        return new ReplayedEdits(spec, Set.of(isFixed ? Kind.FIXED : Kind.MEMBERS), evidence);
    }

    /** The key in {@link Evidence#choices} of the steps that only AnyRaft.tla allows, because it lacks an edit. */
    static String choiceAgainstEdit(TraceAction action) {
        return "takes a " + action.label() + " step that the edited action does not allow";
    }

    /** Whether the definition that does this action's work in Raft.tla or RaftMembership.tla has an edit that AnyRaft.tla lacks. */
    static boolean isMissingFromAnyRaft(SpecEvaluator spec, TraceAction action) {
        Substitutes substitutes = spec.modules().substitutes();
        return substitutes
                .edits()
                .onlyUnder(original(substitutes, action, spec.isFixed()), List.of(copy(action)))
                .isPresent();
    }

    private static String original(Substitutes spec, TraceAction action, boolean isFixed) {
        String name = switch (action) {
            case ADVANCE_COMMIT_INDEX -> "LeaderCommit";
            case LEAD -> "HandleRequestVoteResponse";
            case SEND_HEARTBEAT -> "SendAppendEntries";
            case HANDLE_HEARTBEAT -> "HandleAppendEntries";
            default -> action.label();
        };
        boolean isRestated = !isFixed && spec.spec().module("RaftMembership").getOpDef(name) != null;
        return (isRestated ? "RaftMembership!" : "Raft!") + name;
    }

    private static String copy(TraceAction action) {
        return "AnyRaft!" + action.label();
    }

    private List<String> roots() {
        return kinds.stream()
                .sorted()
                .flatMap(kind -> (kind == Kind.FIXED ? Edits.FIXED : Edits.MEMBERS).stream())
                .toList();
    }

    /** The definitions that do an action's work in these traces: one for each kind. */
    private List<String> originals(TraceAction action) {
        return kinds.stream()
                .sorted()
                .map(kind -> original(spec.substitutes(), action, kind == Kind.FIXED))
                .toList();
    }

    /** The actions of which AnyRaft.tla has accepted a step that the edited action does not allow. */
    private List<TraceAction> overruled() {
        return Stream.of(TraceAction.values())
                .filter(action -> evidence.choices().containsKey(choiceAgainstEdit(action)))
                .toList();
    }

    /** Why the traces are undecided: an unedited copy was checked in place of an edit. Empty if none was. */
    public Optional<String> replaced() {
        Edits edits = spec.substitutes().edits();
        if (edits.isEmpty()) {
            return Optional.empty();
        }
        return edits.replaced(roots())
                .or(() -> overruled().stream()
                        .filter(this::hasUneditedCopy)
                        .findFirst()
                        .map(action -> "a " + action.label()
                                + " event was accepted by AnyRaft.tla, which lacks your edit of"
                                + " that action: add --strict, or repeat the edit there"));
    }

    private boolean hasUneditedCopy(TraceAction action) {
        Edits edits = spec.substitutes().edits();
        return originals(action).stream()
                .anyMatch(original ->
                        edits.onlyUnder(copy(action), List.of(original)).isEmpty());
    }

    /** Makes an accepted trace undecided if an edit was {@link #replaced}. Any other verdict stands. */
    public Verdict qualify(Verdict verdict, String file) {
        Optional<String> doubt = verdict instanceof Verdict.Accepted ? replaced() : Optional.empty();
        return doubt.isEmpty()
                ? verdict
                : new Verdict.Undecided(new TraceLocation(file, 1), doubt.get(), evidence, Cause.UNCHECKED_EDIT);
    }

    /** The line that lists the edits that had no part in the replay, or in some of its steps; empty if there are none. */
    public Optional<String> unused() {
        Edits edits = spec.substitutes().edits();
        List<String> roots = new ArrayList<>(roots());
        List<String> parts = new ArrayList<>();
        if (!evidence.choices().isEmpty()) {
            // The evidence does not say which actions of AnyRaft.tla took those steps.
            edits.onlyUnder(ANY_RAFT, roots)
                    .ifPresent(names ->
                            parts.add("edits with no part in the steps that do not need AnyRaft.tla: " + names));
            roots.add(ANY_RAFT);
        }
        edits.unused(roots).ifPresent(parts::add);
        Set<String> overruledEdits = new LinkedHashSet<>();
        for (TraceAction action : overruled()) {
            originals(action)
                    .forEach(original ->
                            edits.onlyUnder(original, List.of(copy(action))).ifPresent(overruledEdits::add));
        }
        if (!overruledEdits.isEmpty()) {
            parts.add("edits with no part in the steps that only AnyRaft.tla allows: "
                    + String.join(", ", overruledEdits));
        }
        return parts.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", parts));
    }
}
