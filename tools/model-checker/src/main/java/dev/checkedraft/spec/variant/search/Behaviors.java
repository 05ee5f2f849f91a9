package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.syntax.Nodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;
import util.UniqueString;

/**
 * The conjuncts of a formula such as {@code Init /\ [][Next]_vars}. Fairness is left out, because it excludes no finite run.
 *
 * @param init the conjuncts about the initial state
 * @param next the conjuncts of the first {@code [][A]_v}
 * @param subscript the names that the subscript {@code v} of that formula lists
 * @param constraints any other temporal conjuncts
 */
record Behaviors(
        List<SemanticNode> init, List<SemanticNode> next, List<String> subscript, List<SemanticNode> constraints) {
    static Behaviors of(SemanticNode formula) {
        Behaviors parts = new Behaviors(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        parts.add(formula);
        return parts;
    }

    private void add(SemanticNode formula) {
        for (SemanticNode part : Nodes.conjuncts(formula)) {
            OpDefNode definition = Nodes.ownDefinition(part);
            if (!Nodes.isTemporal(part)) {
                init.add(part);
            } else if (definition != null && definition.getArity() == 0) {
                add(definition.getBody());
            } else if (next.isEmpty()
                    && Nodes.operator(part).equals("[]")
                    && Nodes.operator(Nodes.arguments(part)[0]).equals("$SquareAct")) {
                next.addAll(Nodes.conjuncts(Nodes.arguments(Nodes.arguments(part)[0])[0]));
                addSubscript(Nodes.arguments(Nodes.arguments(part)[0])[1]);
            } else if (Nodes.uses(part, List.of("[]")) || !Nodes.uses(part, List.of("$WF", "$SF"))) {
                constraints.add(part);
            }
        }
    }

    private void addSubscript(SemanticNode node) {
        OpDefNode definition = Nodes.ownDefinition(node);
        if (definition != null) {
            addSubscript(definition.getBody());
        } else if (node instanceof SubstInNode instance) {
            addSubscript(instance.getBody());
        } else if (Set.of("$Tuple", "\\o", "$RcdConstructor", "$Pair").contains(Nodes.operator(node))) {
            Nodes.children(node).forEach(this::addSubscript);
        } else {
            subscript.add(Nodes.operator(node));
        }
    }

    /**
     * This formula without its conjuncts Init and Next, such as the history's part of HistorySpec; empty if the formula
     * lacks either of them, or has further temporal conjuncts.
     */
    Optional<Behaviors> besidesInitAndNext() {
        Behaviors rest = new Behaviors(without(init, "Init"), without(next, "Next"), subscript, constraints);
        boolean hasBoth = rest.init.size() < init.size() && rest.next.size() < next.size();
        return hasBoth && constraints.isEmpty() ? Optional.of(rest) : Optional.empty();
    }

    /** The conjuncts that the state at this position of a run must satisfy: those of Init for 0, and else those of Next. */
    List<SemanticNode> ofStep(int position) {
        return position == 0 ? init : next;
    }

    /** The variables that the subscript does not list. The formula allows any step that changes only those. */
    List<String> missingInSubscript(List<UniqueString> variables) {
        return variables.stream()
                .map(UniqueString::toString)
                .filter(name -> !subscript.contains(name))
                .toList();
    }

    private static List<SemanticNode> without(List<SemanticNode> conjuncts, String name) {
        return conjuncts.stream()
                .filter(part -> !Nodes.operator(part).equals(name))
                .toList();
    }
}
