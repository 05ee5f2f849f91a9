package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.translation.ActionPath;
import dev.checkedraft.spec.proof.translation.Environment;
import dev.checkedraft.spec.proof.translation.Environment.Moment;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;

/**
 * A THEOREM of the spec, of the form {@code Init /\ [][Next]_v => P}. Theorems decide what must be proved, and a plan
 * only says how.
 */
final class Theorem {
    /** The theorem's file and line. */
    final String place;
    /** The module that states the theorem. */
    final String module;
    /** The operators whose conjunction is the theorem's initial predicate. */
    final Set<String> init = new LinkedHashSet<>();
    /** The operators whose conjunction is the theorem's next-state relation. */
    final Set<String> next = new LinkedHashSet<>();
    /**
     * The operators in the conclusion, each mapped to true if it is a step property and to false if it is an invariant.
     */
    final Map<String, Boolean> claims = new LinkedHashMap<>();
    /** The variables in the subscript {@code v} of {@code [][Next]_v}. */
    private final Set<String> subscript = new LinkedHashSet<>();

    private boolean hasSteps;

    private final SpecTree tree;

    private Theorem(SpecTree tree, LevelNode node) {
        this.tree = tree;
        this.place = Nodes.place(node);
        this.module = node.getLocation().source();
    }

    static Theorem of(SpecTree tree, LevelNode node) {
        Theorem theorem = new Theorem(tree, node);
        if (!Nodes.operator(node).equals("=>")) {
            throw unsupportedForm(node);
        }
        theorem.hypothesis(Nodes.arguments(node)[0]);
        theorem.conclusion(Nodes.arguments(node)[1], false);
        if (theorem.next.isEmpty()) {
            throw unsupportedForm(node);
        }
        List<String> others = new ArrayList<>(tree.of(theorem.module).variables());
        others.removeAll(theorem.subscript);
        if (!others.isEmpty()) {
            throw theorem.error("a behavior may change " + String.join(", ", others)
                    + " at any time, since the subscript of [][Next]_v does not contain them");
        }
        return theorem;
    }

    UntranslatableException error(String what) {
        return new UntranslatableException(place + ": " + what);
    }

    /**
     * Checks that a plan's initial predicate or next-state relation is the theorem's, extended at most by assignments
     * to history variables.
     *
     * @param whole the plan's operator
     * @param own the theorem's operators
     * @param core the operators in {@code own} that may restrict a step; all of them if this is empty
     * @param paths the paths through the plan's operator
     */
    void check(String whole, Set<String> own, Set<String> core, List<ActionPath> paths) {
        boolean isContained =
                own.equals(Set.of(whole)) || conjuncts(tree.definition(whole)).containsAll(own);
        if (own.isEmpty() || !isContained) {
            throw error("the proof is about " + whole + ", which "
                    + (own.isEmpty() ? "the theorem lacks" : "does not contain " + String.join(" and ", own)));
        }
        for (ActionPath path : paths) {
            List<String> more = path.demandsBeyond(core.isEmpty() ? own : core);
            if (!more.isEmpty()) {
                throw error(whole + " is more restrictive than " + String.join(" /\\ ", own)
                        + ", since it also requires " + String.join(", ", more));
            }
            for (String variable : subscript) {
                if (path.assignsBeyond(own, variable)) {
                    throw error("in " + path.action() + ", the proof assigns " + variable
                            + ", a variable of the theorem's spec: only the spec may give it a value");
                }
            }
        }
    }

    private static UntranslatableException unsupportedForm(SemanticNode node) {
        return Nodes.unknown(node, "a THEOREM that does not have the form Init /\\ [][Next]_v => []P");
    }

    private void hypothesis(SemanticNode node) {
        if (!(node instanceof OpApplNode application)) {
            throw unsupportedForm(node);
        }
        SemanticNode[] args = application.getArgs();
        if (Nodes.isConjunction(node)) {
            for (SemanticNode arg : args) {
                hypothesis(arg);
            }
        } else if (Nodes.operator(node).equals("[]") && Nodes.operator(args[0]).equals("$SquareAct")) {
            if (hasSteps) {
                // A step that leaves one subscript unchanged need only satisfy the other relation, so the two cannot be
                // conjoined.
                throw Nodes.unknown(node, "a THEOREM that assumes more than one [][Next]_v");
            }
            hasSteps = true;
            next.addAll(conjuncts(Nodes.arguments(args[0])[0]));
            subscript.addAll(ActionPath.variables(Nodes.arguments(args[0])[1], Environment.of(Moment.BEFORE)));
        } else if (application.getLevel() == LevelConstants.TemporalLevel) {
            OpDefNode definition = operator(node);
            if (definition == null) {
                throw unsupportedForm(node);
            }
            hypothesis(definition.getBody());
        } else {
            init.addAll(conjuncts(application));
        }
    }

    private void conclusion(SemanticNode node, boolean always) {
        if (!(node instanceof OpApplNode application)) {
            throw unsupportedForm(node);
        }
        if (Nodes.isConjunction(node) || Nodes.operator(node).equals("[]")) {
            for (SemanticNode arg : application.getArgs()) {
                conclusion(arg, !Nodes.isConjunction(node) || always);
            }
            return;
        }
        boolean ofSteps = application.getLevel() == LevelConstants.TemporalLevel;
        if (operator(node) == null || ofSteps == always) {
            throw unsupportedForm(node);
        }
        if (ofSteps && !TemporalFormula.of(node).allowsStuttering()) {
            throw Nodes.unknown(node, "a temporal formula other than P /\\ [][A]_v");
        }
        claims.put(Nodes.operator(node), ofSteps);
    }

    /**
     * The names of the operators that are conjuncts of a formula. An operator that is itself just a conjunction of
     * operators is expanded.
     */
    private Set<String> conjuncts(SemanticNode node) {
        Set<String> conjuncts = new LinkedHashSet<>();
        for (SemanticNode part : Nodes.conjuncts(node)) {
            OpDefNode definition = operator(part);
            if (definition != null) {
                conjuncts.addAll(conjuncts(definition));
            }
        }
        return conjuncts;
    }

    private Set<String> conjuncts(OpDefNode definition) {
        SemanticNode body = definition.getBody();
        return Nodes.conjuncts(body).stream().allMatch(part -> operator(part) != null)
                ? conjuncts(body)
                : Set.of(definition.getName().toString());
    }

    /**
     * The parameterless definition that a node refers to. Null if there is none, or if the definition is local to a LET
     * or an instance, so that its name would be ambiguous.
     */
    private @Nullable OpDefNode operator(SemanticNode node) {
        OpDefNode definition = Nodes.definition(node);
        return definition != null && Nodes.arguments(node).length == 0 && tree.isOwn(definition) ? definition : null;
    }
}
