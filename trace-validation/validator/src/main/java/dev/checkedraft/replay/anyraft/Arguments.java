package dev.checkedraft.replay.anyraft;

import tlc2.value.impl.BoolValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.Value;

/** Values for the arguments of the actions of {@code AnyRaft.tla}. */
final class Arguments {
    static final Value TRUE = BoolValue.ValTrue;
    static final Value FALSE = BoolValue.ValFalse;

    // Arguments of a follower's actions: HandleAppendEntries(i, m, adopt, append, flush, commit, success, matches).
    static final Value NO_FLUSH = FALSE;
    static final Value REJECT = FALSE;
    static final Value NO_MATCH = IntValue.gen(0);

    private Arguments() {}

    static Value number(int number) {
        return IntValue.gen(number);
    }
}
