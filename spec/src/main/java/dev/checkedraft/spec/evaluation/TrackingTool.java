package dev.checkedraft.spec.evaluation;

import dev.checkedraft.spec.proof.syntax.SpecTree;
import java.nio.file.Path;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.BuiltInOPs;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.tool.impl.ChoosingTool;
import tlc2.util.Context;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/** TLC's evaluator, which counts its work, and can record which parts of the state an expression reads. */
@SuppressWarnings("ReferenceEquality") // values are immutable, and taking equal ones for different only costs time
final class TrackingTool extends ChoosingTool {
    private static final long serialVersionUID = 1L;

    /** See {@link Evaluator#work}. */
    long work;

    /** Receives the reads; null while they are not recorded. */
    transient @Nullable Reads reads;

    TrackingTool(String dir, String module, String config) {
        super(dir, module, config, new SpecTree.InFolder(Path.of(dir)));
    }

    @Override
    protected Value evalAppl(OpApplNode expr, Context c, TLCState s0, TLCState s1, int control, CostModel cm) {
        work++;
        Reads tracked = reads;
        if (tracked == null) {
            return super.evalAppl(expr, c, s0, s1, control, cm);
        }
        int opcode = opcode(expr);
        if (opcode == OPCODE_fa && expr.getArgs().length == 2) {
            boolean isPrimed = opcode(expr.getArgs()[0]) == OPCODE_prime;
            UniqueString name =
                    variable(isPrimed ? ((OpApplNode) expr.getArgs()[0]).getArgs()[0] : expr.getArgs()[0], c);
            TLCState state = isPrimed ? s1 : s0;
            if (name != null && state.lookup(name) instanceof FcnRcdValue function) {
                Value argument = eval(expr.getArgs()[1], c, s0, s1, control, cm);
                int position = position(function, argument);
                tracked.add(name, state, position);
                return position < 0 ? function.apply(argument, control) : function.values[position];
            }
        }
        Value value = super.evalAppl(expr, c, s0, s1, control, cm);
        UniqueString name = variable(expr, c);
        if (name != null) {
            tracked.add(name, s0, Reads.WHOLE);
            // TLC's own operators, such as \subseteq, take time for each element.
            work += value instanceof SetEnumValue set ? set.elems.size() : 0;
        } else if (opcode == OPCODE_enabled) {
            tracked.bits |= Reads.ANYTHING;
        }
        return value;
    }

    /** TLC's code for a built-in operator; 0 for any other node. */
    static int opcode(SemanticNode node) {
        return node instanceof OpApplNode call
                ? BuiltInOPs.getOpCode(call.getOperator().getName())
                : 0;
    }

    /** The name of the variable that a node is; null if it is none, or an INSTANCE substitutes an expression for it. */
    private static @Nullable UniqueString variable(SemanticNode node, Context context) {
        return node instanceof OpApplNode name
                        && name.getOperator().getKind() == VariableDeclKind
                        && context.lookup(name.getOperator()) == null
                ? name.getOperator().getName()
                : null;
    }

    private static int position(FcnRcdValue function, Value argument) {
        for (int k = 0; function.intv == null && k < function.domain.length; k++) {
            if (function.domain[k] == argument) {
                return k;
            }
        }
        return Reads.WHOLE;
    }
}
