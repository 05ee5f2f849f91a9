package dev.checkedraft.spec.proof.lean.core;

import static dev.checkedraft.spec.proof.lean.core.Symbols.erasure;

import com.sun.source.tree.AssignmentTree;
import com.sun.source.tree.CompoundAssignmentTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewArrayTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.UnaryTree;
import com.sun.source.tree.VariableTree;
import java.util.HashSet;
import java.util.Set;
import javax.lang.model.element.Element;
import javax.lang.model.element.VariableElement;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Finds the variables that change: those that are assigned, and the <em>owners</em>, which hold a mutable list or
 * array.
 *
 * <p>A list is a value in Lean, so modifying it is translated as an assignment to its owner. That is exact only without
 * aliases. An owner may therefore hold only freshly created lists, and its content is {@link Operand#borrowed borrowed}
 * wherever it is read.
 */
final class Mutability {
    private final JavaSources sources;
    private final Set<Element> assigned = new HashSet<>();
    private final Set<Element> owners = new HashSet<>();

    private Mutability(JavaSources sources) {
        this.sources = sources;
    }

    static Mutability of(JavaSources sources) {
        Mutability mutability = new Mutability(sources);
        sources.nodes().forEach(node -> mutability.inspect(node.getLeaf()));
        return mutability;
    }

    private void inspect(Tree tree) {
        if (tree instanceof VariableTree variable && isFresh(variable.getInitializer())) {
            owners.add(sources.symbol(variable));
        } else if (tree instanceof AssignmentTree assignment) {
            assigns(assignment.getVariable(), isFresh(assignment.getExpression()));
        } else if (tree instanceof CompoundAssignmentTree assignment) {
            assigns(assignment.getVariable(), false);
        } else if (tree instanceof UnaryTree step && step.getKind().name().startsWith("POSTFIX")) {
            assigns(step.getExpression(), false);
        }
    }

    private void assigns(Tree target, boolean isFresh) {
        VariableElement variable = sources.variable(target);
        if (variable != null) {
            assigned.add(variable);
            if (isFresh && variable.getKind().isField()) {
                owners.add(variable);
            }
        }
    }

    /** Whether an expression creates a mutable list or array. */
    boolean isFresh(@Nullable Tree tree) {
        return tree instanceof NewArrayTree
                || (tree instanceof NewClassTree
                        && erasure(sources.type(tree)).matches("java\\.util\\.Array(List|Deque)"))
                || (tree instanceof MethodInvocationTree
                        && Set.of("Array.clone()", "List.toArray(Object[])").contains(sources.jdkSignature(tree)));
    }

    boolean isAssigned(Element variable) {
        return assigned.contains(variable);
    }

    boolean isOwner(Element variable) {
        return owners.contains(variable);
    }
}
