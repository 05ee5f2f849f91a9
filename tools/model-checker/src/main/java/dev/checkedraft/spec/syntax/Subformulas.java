package dev.checkedraft.spec.syntax;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.StringNode;

/** Lists the parts of a formula, including those in the definitions that it uses. */
public final class Subformulas {
    private Subformulas() {}

    /** All nodes of a formula, outside the subscript of {@code [A]_v}. */
    public static Collection<SemanticNode> of(SemanticNode formula) {
        Map<Integer, SemanticNode> nodes = new LinkedHashMap<>();
        add(formula, nodes);
        return nodes.values();
    }

    private static void add(SemanticNode node, Map<Integer, SemanticNode> nodes) {
        if (nodes.putIfAbsent(node.getUid(), node) == null) {
            OpDefNode definition = Nodes.mentioned(node);
            if (definition != null) {
                add(definition.getBody(), nodes);
            }
            List<SemanticNode> children = Nodes.children(node);
            (Nodes.operator(node).equals("$SquareAct") ? children.subList(0, 1) : children)
                    .forEach(child -> add(child, nodes));
        }
    }

    /** The string literals in these formulas. TLA+ counts the names of record fields among them. */
    public static Set<String> strings(Stream<? extends SemanticNode> formulas) {
        return formulas.flatMap(formula -> of(formula).stream())
                .filter(StringNode.class::isInstance)
                .map(node -> ((StringNode) node).getRep().toString())
                .collect(Collectors.toSet());
    }

    /** Whether a formula applies an operator of this name, even in a definition that it passes as an argument. */
    public static boolean applies(SemanticNode formula, String operator) {
        return of(formula).stream().anyMatch(node -> Nodes.operator(node).equals(operator));
    }

    /** The conjuncts of a formula, with each definition that has no parameters replaced by its own conjuncts. */
    public static Stream<SemanticNode> conjuncts(SemanticNode formula) {
        return Nodes.conjuncts(formula).stream().flatMap(part -> {
            OpDefNode definition = Nodes.ownDefinition(part);
            return definition != null && definition.getArity() == 0 ? conjuncts(definition.getBody()) : Stream.of(part);
        });
    }

    /** Like {@link #conjuncts}, but also expands definitions with parameters, unless they are recursive. */
    public static Stream<SemanticNode> expandedConjuncts(SemanticNode formula) {
        return Nodes.conjuncts(formula).stream().flatMap(part -> {
            OpDefNode definition = Nodes.ownDefinition(part);
            return definition == null || definition.getInRecursive()
                    ? Stream.of(part)
                    : expandedConjuncts(definition.getBody());
        });
    }
}
