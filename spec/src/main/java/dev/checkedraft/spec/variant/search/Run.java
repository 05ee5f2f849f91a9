package dev.checkedraft.spec.variant.search;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;

/** A run of the spec: its last state and step, and the run before that step. */
final class Run {
    final @Nullable Run parent;
    final Constants.Setting setting;
    final TLCState state;
    final int length;
    final Disjunct disjunct;

    /** How the last step was found. */
    final Solver step;

    /** The positions of the variables that the last step changed. */
    final BitSet changed = new BitSet();

    /** Whether the last step changed more than the messages. */
    boolean changesServers;

    final List<Envelope> sent = new ArrayList<>();

    /** Why the last step cannot be evaluated, in which case the state is incomplete. */
    @Nullable
    String error;

    /** Why the history variables cannot record the last step, in which case they are unchanged. */
    @Nullable
    String historyError;

    private @Nullable Outline outline;

    Run(@Nullable Run parent, Constants.Setting setting, TLCState state, Disjunct disjunct, Solver step) {
        this.parent = parent;
        this.setting = setting;
        this.state = state;
        this.disjunct = disjunct;
        this.step = step;
        length = parent == null ? 0 : parent.length + 1;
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
