package tlc2.tool.impl;

import dev.checkedraft.spec.evaluation.TlcChoices;
import java.util.Arrays;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.Action;
import tlc2.tool.BuiltInOPs;
import tlc2.tool.IActionItemList;
import tlc2.tool.INextStateFunctor;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.util.Context;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;
import util.FilenameToStream;

/**
 * TLC's evaluator, which can leave each CHOOSE among servers or values to {@link TlcChoices}. Otherwise it behaves like
 * TLC's {@code FastTool}, which is final.
 *
 * <p>It is in this package because {@code Tool} cannot be extended elsewhere.
 */
public class ChoosingTool extends Tool {
    private static final long serialVersionUID = 1L;

    private boolean delegatesChoices;
    private long work;

    /** Whether each expression was evaluated, by its number; null unless that is recorded. A BitSet is too slow here. */
    private boolean @Nullable [] evaluated;

    public ChoosingTool(String dir, String module, String config, FilenameToStream resolver) {
        super(dir, module, config, resolver);
    }

    /** From now on, lets {@link TlcChoices} evaluate CHOOSE. */
    public final void delegateChoices() {
        delegatesChoices = true;
    }

    /** From now on, records what {@link #hasEvaluated} reports. */
    public final void recordEvaluations() {
        evaluated = new boolean[0];
    }

    public final boolean hasEvaluated(SemanticNode expr) {
        boolean[] known = evaluated;
        return known != null && expr.getUid() < known.length && known[expr.getUid()];
    }

    /** See {@link dev.checkedraft.spec.evaluation.Evaluator#work}. */
    public final long work() {
        return work;
    }

    @Override
    protected Value evalAppl(OpApplNode expr, Context c, TLCState s0, TLCState s1, int control, CostModel cm) {
        if (delegatesChoices && BuiltInOPs.getOpCode(expr.getOperator().getName()) == OPCODE_bc) {
            Value chosen = TlcChoices.choose(expr, c, (node, inner) -> eval(node, inner, s0, s1, control, cm));
            if (chosen != null) {
                return chosen;
            }
        }
        Value value = evalApplImpl(expr, c, s0, s1, control, cm);
        // TLC's own operators, such as \subseteq, take time for each element of their operands.
        work += value instanceof SetEnumValue set ? 1 + set.elems.size() : 1;
        return value;
    }

    @Override
    public Value eval(SemanticNode expr, Context c, TLCState s0, TLCState s1, int control, CostModel cm) {
        boolean[] known = evaluated;
        if (known != null) {
            int number = expr.getUid();
            if (number >= known.length) {
                known = Arrays.copyOf(known, 2 * number + 1);
                evaluated = known;
            }
            known[number] = true;
        }
        return evalImpl(expr, c, s0, s1, control, cm);
    }

    @Override
    protected TLCState getNextStates(
            Action action,
            SemanticNode pred,
            ActionItemList acts,
            Context c,
            TLCState s0,
            TLCState s1,
            INextStateFunctor nss,
            CostModel cm) {
        return getNextStatesImpl(action, pred, acts, c, s0, s1, nss, cm);
    }

    @Override
    protected TLCState getNextStatesAppl(
            Action action,
            OpApplNode pred,
            ActionItemList acts,
            Context c,
            TLCState s0,
            TLCState s1,
            INextStateFunctor nss,
            CostModel cm) {
        return getNextStatesApplImpl(action, pred, acts, c, s0, s1, nss, cm);
    }

    @Override
    protected TLCState processUnchanged(
            Action action,
            SemanticNode expr,
            ActionItemList acts,
            Context c,
            TLCState s0,
            TLCState s1,
            INextStateFunctor nss,
            CostModel cm) {
        return processUnchangedImpl(action, expr, acts, c, s0, s1, nss, cm);
    }

    @Override
    protected Value setSource(SemanticNode expr, Value value) {
        return value;
    }

    @Override
    public TLCState enabled(
            SemanticNode pred, IActionItemList acts, Context c, TLCState s0, TLCState s1, CostModel cm) {
        return enabledImpl(pred, (ActionItemList) acts, c, s0, s1, cm);
    }

    @Override
    protected TLCState enabledAppl(
            OpApplNode pred, ActionItemList acts, Context c, TLCState s0, TLCState s1, CostModel cm) {
        return enabledApplImpl(pred, acts, c, s0, s1, cm);
    }

    @Override
    protected TLCState enabledUnchanged(
            SemanticNode expr, ActionItemList acts, Context c, TLCState s0, TLCState s1, CostModel cm) {
        return enabledUnchangedImpl(expr, acts, c, s0, s1, cm);
    }
}
