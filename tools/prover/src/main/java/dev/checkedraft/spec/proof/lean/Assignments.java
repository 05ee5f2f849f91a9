package dev.checkedraft.spec.proof.lean;

import static dev.checkedraft.spec.syntax.Nodes.arguments;

import dev.checkedraft.spec.proof.lean.SymbolLookup.Definition;
import dev.checkedraft.spec.proof.lean.SymbolLookup.Instance;
import dev.checkedraft.spec.syntax.Nodes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import tla2sany.semantic.ASTConstants;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.SemanticNode;

/**
 * Finds the variables that a spec assigns, reading its conjuncts from left to right as TLC does.
 *
 * <p>{@link Printer} requires every variable to be assigned. In Lean, a variable has its type whatever the spec says.
 * In TLA+, it has that type only if each of its values is computed from well-typed values.
 *
 * @param ofSteps true for the assignments in every step, false for those in the initial state
 */
record Assignments(boolean ofSteps) {
    /**
     * The variables that are certainly assigned if the formula holds, given that those in {@code known} already are.
     */
    Set<String> after(SemanticNode node, Instance instance, Set<String> known) {
        if (node instanceof LetInNode let) {
            return after(let.getBody(), instance, known);
        }
        if (!(node instanceof OpApplNode use)
                || (!ofSteps && SymbolLookup.builtIn(use).equals("[]"))) {
            return known;
        }
        SemanticNode[] args = use.getArgs();
        Definition definition = SymbolLookup.definition(use, instance);
        if (definition != null) {
            return readOnlyKnown(known, instance, args)
                    ? after(definition.body(), definition.instance(), known)
                    : known;
        }
        return switch (SymbolLookup.builtIn(use)) {
            case "$ConjList", "\\land", "[]" -> {
                Set<String> more = known;
                for (SemanticNode part : args) {
                    more = after(part, instance, more);
                }
                yield more;
            }
            case "$DisjList", "\\lor" -> common(Stream.of(args).map(part -> after(part, instance, known)));
            case "$IfThenElse" -> common(Stream.of(args).skip(1).map(part -> after(part, instance, known)));
            case "$Case" -> common(Stream.of(args).map(arm -> after(arguments(arm)[1], instance, known)));
            case "$BoundedExists" ->
                readOnlyKnown(known, instance, use.getBdedQuantBounds()) ? after(args[0], instance, known) : known;
            case "$SquareAct" -> common(Stream.of(after(args[0], instance, known), with(known, args[1], instance)));
            case "UNCHANGED" -> with(known, args[0], instance);
            case "=", "\\in" -> {
                boolean isPrimed = SymbolLookup.builtIn(args[0]).equals("'");
                SemanticNode left = isPrimed ? arguments(args[0])[0] : args[0];
                boolean assigns =
                        isPrimed == ofSteps && !variable(left, instance).isEmpty();
                yield assigns && readOnlyKnown(known, instance, args[1]) ? with(known, left, instance) : known;
            }
            default -> known;
        };
    }

    /** The set {@code known}, plus the variable that {@code node} refers to, or all variables in a tuple. */
    private static Set<String> with(Set<String> known, SemanticNode node, Instance instance) {
        Definition definition = SymbolLookup.definition(node, instance);
        if (definition != null) {
            return with(known, definition.body(), definition.instance());
        }
        Set<String> more = new HashSet<>(known);
        more.add(variable(node, instance));
        if (SymbolLookup.builtIn(node).equals("$Tuple")) {
            Stream.of(arguments(node)).forEach(part -> more.addAll(with(known, part, instance)));
        }
        return more;
    }

    /** Whether the expressions read only variables that are already assigned. In a step, only primed reads count. */
    private boolean readOnlyKnown(Set<String> known, Instance instance, SemanticNode... nodes) {
        return Stream.of(nodes).allMatch(node -> known.containsAll(mentioned(node, instance, !ofSteps)));
    }

    /**
     * The variables that an expression reads under a prime or UNCHANGED; all of its variables if {@code isRead} is
     * true.
     */
    private static Set<String> mentioned(SemanticNode node, Instance instance, boolean isRead) {
        Set<String> found = new HashSet<>();
        if (node instanceof LetInNode let) {
            return mentioned(let.getBody(), instance, isRead);
        } else if (node instanceof OpApplNode use) {
            Definition definition = SymbolLookup.definition(use, instance);
            if (definition != null) {
                found.addAll(mentioned(definition.body(), definition.instance(), isRead));
            } else if (isRead && !variable(use, instance).isEmpty()) {
                found.add(variable(use, instance));
            }
            boolean primes = List.of("'", "UNCHANGED", "$SquareAct").contains(SymbolLookup.builtIn(use));
            List<SemanticNode> parts = new ArrayList<>(Arrays.asList(use.getArgs()));
            parts.addAll(Nodes.bounds(use));
            for (SemanticNode part : parts) {
                found.addAll(mentioned(part, instance, isRead || primes));
            }
        }
        return found;
    }

    private static String variable(SemanticNode node, Instance instance) {
        Definition replacement = Nodes.variable(node) == null ? null : SymbolLookup.definition(node, instance);
        return replacement == null
                ? SymbolLookup.declared(node, ASTConstants.VariableDeclKind, instance)
                : variable(replacement.body(), replacement.instance());
    }

    private static Set<String> common(Stream<Set<String>> branches) {
        List<Set<String>> all = branches.toList();
        Set<String> common = new HashSet<>(all.get(0));
        all.forEach(common::retainAll);
        return common;
    }
}
