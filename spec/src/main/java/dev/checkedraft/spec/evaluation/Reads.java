package dev.checkedraft.spec.evaluation;

import java.util.ArrayList;
import java.util.List;
import tlc2.tool.TLCState;
import tlc2.value.IValue;
import tlc2.value.impl.FcnRcdValue;
import util.UniqueString;

/**
 * The parts of the state that an expression has read, such as {@code log[n2]}, {@code log'[n2]} or all of {@code messages}, as
 * the bits of a long. Two parts may share a bit, which only causes a needless evaluation.
 */
@SuppressWarnings("ReferenceEquality") // values are immutable, and taking equal ones for different only costs time
final class Reads {
    /** The position that stands for a whole variable. */
    static final int WHOLE = -1;

    /** The bit for a read that cannot be attributed. Every step changes it. */
    static final long ANYTHING = Long.MIN_VALUE;

    private record Variable(UniqueString name, boolean isPrimed) {}

    private final List<Variable> variables = new ArrayList<>();

    /** The value of each of the {@link #variables} in the current step. */
    private final List<IValue> values = new ArrayList<>();

    TLCState before = TLCState.Empty;
    TLCState after = TLCState.Empty;

    /** The parts that have been read since the caller cleared this field. */
    long bits;

    /** Records a read of a variable, or of the value at one position of its domain. */
    void add(UniqueString name, TLCState state, int position) {
        if (state != before && state != after) {
            // A lazy value, such as a function with an infinite domain, has its own copy of the state.
            bits |= ANYTHING;
            return;
        }
        int k = 0;
        while (k < variables.size()
                && (variables.get(k).name != name || variables.get(k).isPrimed != (state == after))) {
            k++;
        }
        if (k == variables.size()) {
            variables.add(new Variable(name, state == after));
            values.add(state.lookup(name));
        }
        bits |= bit(k, position);
    }

    /** Moves on to another step, and returns the parts whose values differ from those in the previous step. */
    long advance(TLCState before, TLCState after) {
        this.before = before;
        this.after = after;
        long changed = ANYTHING;
        for (int k = 0; k < variables.size(); k++) {
            IValue value = (variables.get(k).isPrimed ? after : before).lookup(variables.get(k).name);
            IValue old = values.set(k, value);
            changed |= old == value ? 0 : bit(k, WHOLE);
            if (old != value && old instanceof FcnRcdValue was) {
                for (int position = 0; position < was.values.length; position++) {
                    boolean isSame = value instanceof FcnRcdValue now
                            && now.domain == was.domain
                            && position < now.values.length
                            && now.values[position] == was.values[position];
                    changed |= isSame ? 0 : bit(k, position);
                }
            }
        }
        return changed;
    }

    /** Gives each variable ten bits, which is enough for the whole variable and nine servers. */
    private static long bit(int variable, int position) {
        return 1L << ((10 * variable + position + 1) % (Long.SIZE - 1));
    }
}
