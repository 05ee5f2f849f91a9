package dev.checkedraft.spec.invariant;

import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.TheoremProperty;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;

/** Finds the formulas that a module states in theorems of the form {@code Spec => []Inv /\ StepProperty}. */
public final class StatedFormulas {
    private StatedFormulas() {}

    /**
     * The definitions that the module's {@linkplain TheoremProperty#statements theorems} claim.
     *
     * @throws IllegalArgumentException if a theorem has another form
     */
    public static List<OpDefNode> of(SpecTree tree, String module) {
        List<OpDefNode> stated = new ArrayList<>();
        for (ModuleNode each : tree.modules().stream()
                .filter(one -> one.getName().equals(module))
                .toList()) {
            for (LevelNode theorem : TheoremProperty.statements(each)) {
                if (!Nodes.operator(theorem).equals("=>") || !isSpec(Nodes.arguments(theorem)[0], tree)) {
                    throw unsupported(theorem);
                }
                collect(Nodes.arguments(theorem)[1], false, tree, stated);
            }
        }
        return stated;
    }

    private static boolean isSpec(SemanticNode node, SpecTree tree) {
        return Objects.equals(tree.definition("Spec"), Nodes.definition(node));
    }

    private static void collect(SemanticNode conclusion, boolean isAlways, SpecTree tree, List<OpDefNode> stated) {
        for (SemanticNode part : Nodes.conjuncts(conclusion)) {
            OpDefNode definition = Nodes.ownDefinition(part);
            if (Nodes.operator(part).equals("[]")) {
                collect(Nodes.arguments(part)[0], true, tree, stated);
            } else if (definition == null
                    || !tree.isOwn(definition)
                    || definition.getArity() > 0
                    || isAlways == (definition.getLevel() == LevelConstants.TemporalLevel)) {
                throw unsupported(part);
            } else if (!stated.contains(definition)) {
                stated.add(definition);
            }
        }
    }

    private static IllegalArgumentException unsupported(SemanticNode node) {
        return new IllegalArgumentException(Nodes.place(node) + ": THEOREM is not supported in this form: define"
                + " Inv == formula and write THEOREM Spec => []Inv, or Steps == [][A]_vars and THEOREM Spec => Steps");
    }
}
