package dev.checkedraft.replay.eval;

import tlc2.value.impl.BoolValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * A compiled expression. It has a method for values, one for booleans and one for integers, so that booleans and
 * integers need not be boxed. Each expression implements the one that suits it.
 */
interface CompiledExpression {
    Value value(EvaluationFrame frame);

    /**
     * Evaluates a boolean expression. In an action, {@code x' = e} assigns x' if it has no value yet, and is then true.
     */
    default boolean holds(EvaluationFrame frame) {
        return ((BoolValue) value(frame)).val;
    }

    default int number(EvaluationFrame frame) {
        return ((IntValue) value(frame)).val;
    }

    /** A boolean expression. */
    interface Condition extends CompiledExpression {
        @Override
        boolean holds(EvaluationFrame frame);

        @Override
        default Value value(EvaluationFrame frame) {
            return holds(frame) ? BoolValue.ValTrue : BoolValue.ValFalse;
        }
    }

    /** An integer expression. */
    interface Arithmetic extends CompiledExpression {
        @Override
        int number(EvaluationFrame frame);

        @Override
        default Value value(EvaluationFrame frame) {
            return IntValue.gen(number(frame));
        }
    }

    /** An expression that picks a subexpression at run time and has that subexpression's value, such as a CASE. */
    interface Choice extends CompiledExpression {
        CompiledExpression choose(EvaluationFrame frame);

        @Override
        default Value value(EvaluationFrame frame) {
            return choose(frame).value(frame);
        }

        @Override
        default boolean holds(EvaluationFrame frame) {
            return choose(frame).holds(frame);
        }

        @Override
        default int number(EvaluationFrame frame) {
            return choose(frame).number(frame);
        }
    }

    /** A branch of the spec whose evaluations are counted for coverage; {@code mark} identifies the counter. */
    record MarkedBranch(int mark, CompiledExpression code) implements CompiledExpression {
        @Override
        public Value value(EvaluationFrame frame) {
            frame.visits.visit(mark);
            return code.value(frame);
        }

        @Override
        public boolean holds(EvaluationFrame frame) {
            frame.visits.visit(mark);
            return code.holds(frame);
        }

        @Override
        public int number(EvaluationFrame frame) {
            frame.visits.visit(mark);
            return code.number(frame);
        }
    }

    record If(CompiledExpression guard, CompiledExpression then, CompiledExpression orElse)
            implements CompiledExpression {
        @Override
        public Value value(EvaluationFrame frame) {
            return guard.holds(frame) ? then.value(frame) : orElse.value(frame);
        }

        @Override
        public boolean holds(EvaluationFrame frame) {
            return guard.holds(frame) ? then.holds(frame) : orElse.holds(frame);
        }

        @Override
        public int number(EvaluationFrame frame) {
            return guard.holds(frame) ? then.number(frame) : orElse.number(frame);
        }
    }

    record Constant(Value value) implements CompiledExpression {
        @Override
        public Value value(EvaluationFrame frame) {
            return value;
        }
    }

    /** The value of a variable before the step. */
    record Variable(UniqueString name) implements CompiledExpression {
        @Override
        public Value value(EvaluationFrame frame) {
            return (Value) frame.before.lookup(name);
        }
    }

    /** The value of a parameter or bound identifier. */
    record Slot(int slot) implements CompiledExpression {
        @Override
        public Value value(EvaluationFrame frame) {
            Value value = frame.slots[slot];
            if (value == null) {
                throw new IllegalStateException("slot " + slot + " has no value");
            }
            return value;
        }
    }

    /** A definition that is evaluated on first use. */
    record LazyDefinition(int slot, CompiledExpression code) implements CompiledExpression {
        @Override
        public Value value(EvaluationFrame frame) {
            Value value = frame.slots[slot];
            if (value == null) {
                value = code.value(frame);
                frame.slots[slot] = value;
            }
            return value;
        }
    }
}
