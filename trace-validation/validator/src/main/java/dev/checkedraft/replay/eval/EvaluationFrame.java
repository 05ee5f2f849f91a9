package dev.checkedraft.replay.eval;

import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.tool.impl.ReplayTool;
import tlc2.value.impl.Value;

/**
 * The mutable data of one evaluation of an action: the state before, the state being built, and the values of local
 * names.
 */
final class EvaluationFrame {
    final TLCState before;
    /** Variables that have not been assigned yet are null. */
    final TLCState after;

    final ReplayTool.Visits visits;

    /**
     * Each parameter, bound identifier and LET definition has its own slot, which is enough because there is no
     * recursion. Definitions not evaluated yet are null.
     */
    final @Nullable Value[] slots;

    EvaluationFrame(TLCState before, TLCState after, ReplayTool.Visits visits, int slots) {
        this.before = before;
        this.after = after;
        this.visits = visits;
        this.slots = new @Nullable Value[slots];
    }
}
