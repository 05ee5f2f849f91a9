package dev.checkedraft.spec.variant.search;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.Value;
import util.UniqueString;

/** A run of the spec, as a linked list: its last state and step, and the run before that step. Runs share their prefixes. */
final class Run {
    /**
     * What steps that tend to have the same consequences have in common.
     *
     * @param actions SANY's identifiers of the step's calls of actions
     * @param changed the positions of the variables that the step changed
     */
    record Kind(List<Integer> actions, BitSet changed) {}

    final @Nullable Run parent;
    final Constants.Setting setting;
    final TLCState state;
    final int length;
    final Disjunct disjunct;

    final WalkNotes notes;

    /** The choices, calls and assignments of the last step. */
    final Solver step;

    /** The messages that the last step sent. */
    final List<Envelope> sent = new ArrayList<>();

    // Stepper, History and Successors complete the fields below before the run is checked or extended.

    /** The positions of the variables that the last step changed. */
    private final BitSet changed = new BitSet();

    private boolean changesServers;
    private @Nullable String error;
    private @Nullable String historyError;

    private @Nullable Outline outline;

    Run(@Nullable Run parent, Constants.Setting setting, TLCState state, Disjunct disjunct, Solver step) {
        this.parent = parent;
        this.setting = setting;
        this.state = state;
        this.disjunct = disjunct;
        this.step = step;
        length = parent == null ? 0 : parent.length + 1;
        notes = parent == null ? new WalkNotes() : parent.notes.next();
    }

    /** Notes whether the last step changed a variable. */
    void setChanged(UniqueString variable, boolean isChanged) {
        changed.set(step.spec.variables.indexOf(variable), isChanged);
    }

    boolean changes(UniqueString variable) {
        return changed.get(step.spec.variables.indexOf(variable));
    }

    /** Whether the last step changed one of the variables at these positions. */
    boolean changesAny(BitSet variables) {
        return changed.intersects(variables);
    }

    boolean changesNothing() {
        return changed.isEmpty();
    }

    /** Whether the last step changed more than the messages. */
    boolean changesServers() {
        return changesServers;
    }

    void markServersChanged() {
        changesServers = true;
    }

    /** Why the last step cannot be evaluated, in which case the state is incomplete. */
    Optional<String> error() {
        return Optional.ofNullable(error);
    }

    void fail(String reason) {
        error = reason;
    }

    /** Why the history variables cannot record the last step, in which case they are unchanged. */
    Optional<String> historyError() {
        return Optional.ofNullable(historyError);
    }

    void failHistory(String reason) {
        historyError = reason;
    }

    /** The server that took the last step: its first parameter that is a server or a message to one. Null if none is. */
    @Nullable
    Value actor() {
        for (Solver.Choice choice : step.choices) {
            Value server = Objects.requireNonNullElse(Values.field(choice.value(), "to"), choice.value());
            if (Values.hasSame(setting.servers, server)) {
                return server;
            }
        }
        return null;
    }

    /** A server's position among the servers of this run; -1 for any other value. */
    int position(@Nullable Value server) {
        return Values.position(setting.servers, server);
    }

    /** The kind of the last step. */
    Kind kind() {
        return new Kind(step.calls.stream().map(call -> call.node.getUid()).toList(), changed);
    }

    TLCState before() {
        return parent == null ? state : parent.state;
    }

    boolean canContinue() {
        return error == null && historyError == null;
    }

    Outline outline() {
        if (outline == null) {
            outline = new Outline(this, step.spec.committed);
        }
        return outline;
    }

    Outline outlineBefore() {
        return parent == null ? outline() : parent.outline();
    }

    /** The messages of all steps, the newest first. */
    List<Envelope> allSent() {
        List<Envelope> all = new ArrayList<>();
        for (Run at = this; at != null; at = at.parent) {
            all.addAll(at.sent);
        }
        return all;
    }

    /** All prefixes, from the initial state to this run. */
    List<Run> prefixes() {
        List<Run> all = new ArrayList<>();
        for (Run at = this; at != null; at = at.parent) {
            all.add(at);
        }
        Collections.reverse(all);
        return all;
    }
}
