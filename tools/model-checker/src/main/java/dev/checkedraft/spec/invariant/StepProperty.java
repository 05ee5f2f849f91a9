package dev.checkedraft.spec.invariant;

import dev.checkedraft.spec.syntax.Nodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.Subst;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.SymbolNode;

/** A conjunct {@code [][A]_v} of a temporal formula: the variables and constants that A reads, and the variables in v. */
record StepProperty(Set<String> reads, Set<String> subscript) {
    /** An expression, with what the instances and calls around it substitute for names, by the ID of their declarations. */
    private record Scoped(SemanticNode node, Map<Integer, Scoped> substitutions) {
        Scoped at(SemanticNode part) {
            return new Scoped(part, substitutions);
        }

        Scoped inside(SubstInNode instance) {
            Map<Integer, Scoped> inner = new HashMap<>(substitutions);
            for (Subst substitution : instance.getSubsts()) {
                inner.put(substitution.getOp().getUid(), at(substitution.getExpr()));
            }
            return new Scoped(instance.getBody(), inner);
        }

        /** The body of the definition that this expression applies. */
        Scoped inside(OpDefNode definition) {
            Map<Integer, Scoped> inner = new HashMap<>(substitutions);
            for (int k = 0; k < definition.getArity(); k++) {
                inner.put(definition.getParams()[k].getUid(), at(Nodes.arguments(node)[k]));
            }
            return new Scoped(definition.getBody(), inner);
        }

        Set<String> reads() {
            Set<String> names = new TreeSet<>();
            for (SymbolNode symbol : ((LevelNode) node).getAllParams()) {
                Scoped substitute = substitutions.get(symbol.getUid());
                if (substitute != null) {
                    names.addAll(substitute.reads());
                } else if (symbol instanceof OpDeclNode) {
                    names.add(symbol.getName().toString());
                }
            }
            return names;
        }
    }

    /** The variables and constants on which an expression without free parameters depends. */
    static Set<String> readsOf(SemanticNode expression) {
        return new Scoped(expression, Map.of()).reads();
    }

    /** The conjuncts of a formula; empty if any has another form, or a subscript that is not a tuple of variables. */
    static List<StepProperty> allOf(SemanticNode formula) {
        List<StepProperty> all = new ArrayList<>();
        return addConjuncts(new Scoped(formula, Map.of()), all) ? all : List.of();
    }

    private static boolean addConjuncts(Scoped formula, List<StepProperty> all) {
        SemanticNode node = formula.node;
        if (node instanceof SubstInNode instance) {
            return addConjuncts(formula.inside(instance), all);
        } else if (Nodes.isConjunction(node)) {
            return Stream.of(Nodes.arguments(node)).allMatch(part -> addConjuncts(formula.at(part), all));
        } else if (Nodes.operator(node).equals("[]")) {
            SemanticNode step = Nodes.arguments(node)[0];
            Set<String> subscript = new TreeSet<>();
            return Nodes.operator(step).equals("$SquareAct")
                    && addVariables(formula.at(Nodes.arguments(step)[1]), subscript)
                    && all.add(new StepProperty(
                            formula.at(Nodes.arguments(step)[0]).reads(), subscript));
        }
        OpDefNode definition = Nodes.definition(node);
        return definition != null && !definition.getInRecursive() && addConjuncts(formula.inside(definition), all);
    }

    private static boolean addVariables(Scoped tuple, Set<String> variables) {
        SemanticNode node = tuple.node;
        String variable = Nodes.variable(node);
        if (variable != null) {
            Scoped substitute =
                    tuple.substitutions.get(((OpApplNode) node).getOperator().getUid());
            if (substitute != null) {
                return addVariables(substitute, variables);
            }
            variables.add(variable);
            return true;
        } else if (node instanceof SubstInNode instance) {
            return addVariables(tuple.inside(instance), variables);
        } else if (Nodes.operator(node).equals("$Tuple")) {
            return Stream.of(Nodes.arguments(node)).allMatch(part -> addVariables(tuple.at(part), variables));
        }
        OpDefNode definition = Nodes.definition(node);
        return definition != null
                && definition.getArity() == 0
                && addVariables(tuple.at(definition.getBody()), variables);
    }
}
