package dev.checkedraft.spec.syntax;

import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.Subst;
import tla2sany.semantic.SubstInNode;

/** Finds the variables and constants that a formula mentions, also in the definitions that it uses. */
public final class UsedVariables {

    private final Set<String> names = new TreeSet<>();
    private final Set<Integer> seen = new HashSet<>();
    private final boolean onlyReads;

    private UsedVariables(boolean onlyReads) {
        this.onlyReads = onlyReads;
    }

    /** All variables and constants on which a formula's value may depend. */
    public static Set<String> of(SemanticNode formula) {
        UsedVariables used = new UsedVariables(false);
        used.add(formula);
        return used.names;
    }

    /** Whether a formula uses {@code messages} outside {@code Send} and the subscript of {@code [A]_v}. */
    public static boolean readsMessages(SemanticNode formula) {
        UsedVariables used = new UsedVariables(true);
        used.add(formula);
        return used.names.contains("messages");
    }

    private void add(SemanticNode node) {
        if (!seen.add(node.getUid())) {
            return;
        }
        String operator = Nodes.operator(node);
        if (node instanceof SubstInNode instance) {
            add(instance.getBody());
            for (Subst substitution : instance.getSubsts()) {
                // Skip identity substitutions: an instance has one for every variable, even those that the formula does
                // not use.
                if (!substitution.getOp().getName().toString().equals(declared(substitution.getExpr()))) {
                    add(substitution.getExpr());
                }
            }
        } else if (onlyReads && (operator.equals("$SquareAct") || operator.equals("$AngleAct"))) {
            add(Nodes.arguments(node)[0]);
        } else {
            if (declared(node) != null) {
                names.add(operator);
            }
            OpDefNode definition = Nodes.mentioned(node);
            if (definition != null && !(onlyReads && (operator.equals("Send") || operator.endsWith("!Send")))) {
                add(definition);
            }
            Nodes.children(node).forEach(this::add);
        }
    }

    private static @Nullable String declared(SemanticNode node) {
        return node instanceof OpApplNode use && use.getOperator() instanceof OpDeclNode ? Nodes.operator(node) : null;
    }
}
