package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.syntax.Nodes;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SymbolNode;
import tlc2.tool.TLCState;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/** Lets a trace's replay check a type invariant of the logs in constant time, by evaluating it only on the new entries. */
final class EntryTypes {
    private static final UniqueString LOG = UniqueString.uniqueStringOf("log");

    private EntryTypes() {}

    /**
     * Whether a formula has the form {@code \A i \in S : IsLog(log[i])}, where IsLog has the form {@code \A k \in DOMAIN
     * entries : entries[k] \in E}, for constant sets S and E.
     */
    static boolean isEntryType(SemanticNode formula) {
        SymbolNode server = quantified(formula);
        if (server == null || !isClosed(Nodes.children(formula).get(0))) {
            return false;
        }
        SemanticNode call = Nodes.arguments(formula)[0];
        OpDefNode isLog = Nodes.ownDefinition(call);
        SymbolNode index = isLog == null || isLog.getArity() != 1 ? null : quantified(isLog.getBody());
        if (isLog == null || index == null) {
            return false;
        }
        Predicate<SemanticNode> isEntries = node -> Nodes.isName(node, isLog.getParams()[0]);
        SemanticNode domain = Nodes.children(isLog.getBody()).get(0);
        SemanticNode membership = Nodes.arguments(isLog.getBody())[0];
        boolean isOfLog = isElement(Nodes.arguments(call)[0], node -> "log".equals(Nodes.variable(node)), server);
        boolean isOfEachIndex = Nodes.operator(domain).equals("DOMAIN") && isEntries.test(Nodes.arguments(domain)[0]);
        boolean isType = Nodes.operator(membership).equals("\\in")
                && isElement(Nodes.arguments(membership)[0], isEntries, index)
                && isClosed(Nodes.arguments(membership)[1]);
        return isOfLog && isOfEachIndex && isType;
    }

    /** The name that {@code \A x \in S : P} binds; null for any other formula. */
    private static @Nullable SymbolNode quantified(SemanticNode formula) {
        return formula instanceof OpApplNode all
                        && Nodes.operator(all).equals("$BoundedForall")
                        && all.getBdedQuantSymbolLists().length == 1
                        && all.getBdedQuantSymbolLists()[0].length == 1
                ? all.getBdedQuantSymbolLists()[0][0]
                : null;
    }

    /** Whether a node is {@code function[index]}. */
    private static boolean isElement(SemanticNode node, Predicate<SemanticNode> isFunction, SymbolNode index) {
        return Nodes.operator(node).equals("$FcnApply")
                && isFunction.test(Nodes.arguments(node)[0])
                && Nodes.isName(Nodes.arguments(node)[1], index);
    }

    /** Whether a node is the name of a constant or a constant definition, so that it mentions no bound name. */
    private static boolean isClosed(SemanticNode node) {
        return node instanceof OpApplNode use
                && !(use.getOperator() instanceof FormalParamNode)
                && Nodes.children(use).isEmpty()
                && Property.isConstant(use);
    }

    /** A step whose logs have only the entries that it adds; the same step if a log is no sequence. */
    static Run withOnlyNewEntries(Run step, List<Value> servers) {
        Value[] logs = new Value[servers.size()];
        for (int k = 0; k < logs.length; k++) {
            Value[] old = Values.sequence(Values.at(Values.of(step.before(), LOG), servers.get(k)));
            Value[] now = Values.sequence(Values.at(Values.of(step.state, LOG), servers.get(k)));
            if (old == null || now == null) {
                return step;
            }
            logs[k] = new TupleValue(Arrays.stream(now, Values.commonPrefix(old, now), now.length)
                    .toArray(Value[]::new));
        }
        TLCState state = step.state.copy().bind(LOG, new FcnRcdValue(servers.toArray(Value[]::new), logs, false));
        return new Run(step.parent, step.setting, state, step.disjunct, step.step);
    }
}
