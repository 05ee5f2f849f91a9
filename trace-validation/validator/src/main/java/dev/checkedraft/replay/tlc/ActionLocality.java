package dev.checkedraft.replay.tlc;

import dev.checkedraft.spec.syntax.Nodes;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.SymbolNode;

/**
 * Decides from an action's text whether it uses only the variables of its own server, which is its first parameter. The
 * check is conservative: it may reject an action that is local.
 */
final class ActionLocality {

    /** The definitions being inspected, to detect recursion. */
    private final Set<OpDefNode> enclosing = new HashSet<>();

    private ActionLocality() {}

    static boolean isLocal(OpDefNode action) {
        return new ActionLocality().isLocal(action.getBody(), Set.of(action.getParams()[0]));
    }

    /** @param self the parameters that stand for the action's server */
    private boolean isLocal(SemanticNode node, Set<SymbolNode> self) {
        if (node instanceof LetInNode let) {
            return isLocal(let.getBody(), self);
        } else if (node instanceof SubstInNode instance) {
            return isLocal(instance.getBody(), self);
        }
        String operator = Nodes.operator(node);
        List<SemanticNode> parts = Nodes.children(node);
        if (operator.equals("UNCHANGED")) {
            return true;
        } else if (operator.equals("$FcnApply") && isServerVariable(parts.get(0))) {
            return isSelf(parts.get(1), self);
        } else if (operator.equals("=") && Nodes.operator(parts.get(0)).equals("'") && isServerVariable(parts.get(0))) {
            return isLocalUpdate(Nodes.arguments(parts.get(0))[0], parts.get(1), self);
        }
        OpDefNode definition = Nodes.mentioned(node);
        return !isServerVariable(node)
                && parts.stream().allMatch(part -> isLocal(part, self))
                && (definition == null || isLocalCall(definition, parts, self));
    }

    /** Whether the new value of a variable {@code v} is {@code v}, or {@code [v EXCEPT ![self] = ...]} with a local right-hand side. */
    private boolean isLocalUpdate(SemanticNode variable, SemanticNode value, Set<SymbolNode> self) {
        if (!Nodes.operator(value).equals("$Except")) {
            return isSameVariable(variable, value);
        }
        List<SemanticNode> parts = Nodes.children(value);
        return isSameVariable(variable, parts.get(0))
                && parts.stream().skip(1).allMatch(change -> {
                    SemanticNode path = Nodes.arguments(change)[0];
                    return isSelf(Nodes.arguments(path)[0], self) && isLocal(change, self);
                });
    }

    private boolean isLocalCall(OpDefNode definition, List<SemanticNode> arguments, Set<SymbolNode> self) {
        if (!enclosing.add(definition)) {
            return definition.getLevel() == LevelConstants.ConstantLevel;
        }
        Set<SymbolNode> inside = new HashSet<>(self);
        for (int k = 0; k < arguments.size(); k++) {
            if (isSelf(arguments.get(k), self)) {
                inside.add(definition.getParams()[k]);
            }
        }
        boolean isLocal = isLocal(definition.getBody(), inside);
        enclosing.remove(definition);
        return isLocal;
    }

    private static boolean isSelf(SemanticNode node, Set<SymbolNode> self) {
        return node instanceof OpApplNode name && self.contains(name.getOperator());
    }

    private static boolean isSameVariable(SemanticNode one, SemanticNode other) {
        return Objects.equals(Nodes.variable(one), Nodes.variable(other));
    }

    private static boolean isServerVariable(SemanticNode node) {
        String variable = Nodes.variable(Nodes.operator(node).equals("'") ? Nodes.arguments(node)[0] : node);
        return variable != null && !variable.equals("messages");
    }
}
