package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.Subformulas;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;

/** Finds the actions, disjuncts of Next and CASE arms of Receive that no step of a search has taken. */
final class NeverTaken {
    private final Set<String> names = new TreeSet<>();
    private final Set<SemanticNode> arms = new HashSet<>();

    private NeverTaken() {}

    /**
     * The name of each part of Next that was never taken, or its location if it has no name.
     *
     * @param disjuncts those that the search has tried one by one
     */
    static Set<String> in(Variant variant, List<Disjunct> disjuncts) {
        NeverTaken found = new NeverTaken();
        variant.stepper().raft.next().forEach(conjunct -> found.addActions(conjunct, false));
        Set<String> names = found.names;
        names.removeAll(variant.stepper().takenActions);
        for (Disjunct disjunct : disjuncts) {
            SemanticNode leaf = disjunct.leaf();
            if (leaf != null
                    && !variant.stepper().takenDisjuncts.containsKey(disjunct)
                    && Collections.disjoint(LoadedSpec.namesIn(leaf), names)) {
                names.add(RunText.unnamed(leaf));
            }
        }
        Predicate<String> isCovered = action -> names.contains(action) || isOriginalHandler(action, variant);
        for (SemanticNode arm : found.arms) {
            if (!variant.stepper().takenArms.contains(arm) && hasEffect(arm, isCovered)) {
                names.add("the CASE arm in " + Nodes.place(arm));
            }
        }
        return names;
    }

    /** Whether an arm that only calls this action adds nothing to check. */
    static boolean isOriginalHandler(String action, Variant variant) {
        return action.startsWith("Handle") && variant.text().isOriginal(action);
    }

    /** Collects the actions that a formula calls, and the CASE arms of Receive. */
    private void addActions(SemanticNode node, boolean isInReceive) {
        boolean isArm = Nodes.operator(node).equals("$Pair");
        if (!Disjunct.isAction(node) || isUnreachable(node) || (isArm && !hasEffect(node, action -> false))) {
            return;
        }
        OpDefNode definition = Nodes.ownDefinition(node);
        if (definition != null && names.add(LoadedSpec.nameOf(node))) {
            addActions(definition.getBody(), LoadedSpec.nameOf(node).equals("Receive"));
        } else if (isArm && isInReceive) {
            arms.add(Nodes.arguments(node)[1]);
        }
        Disjunct.parts(node).forEach(part -> addActions(part, isInReceive));
    }

    /** Whether a formula may change a variable outside the ignored actions. */
    static boolean hasEffect(SemanticNode node, Predicate<String> isIgnored) {
        String name = LoadedSpec.nameOf(node);
        if (!Disjunct.isAction(node)
                || isUnreachable(node)
                || name.equals("UNCHANGED")
                || sendsNothing(node)
                || isIgnored.test(name)) {
            return false;
        }
        OpDefNode definition = Nodes.ownDefinition(node);
        if (definition != null) {
            return definition.getInRecursive()
                    || Nodes.children(node).stream().anyMatch(Disjunct::isAction)
                    || hasEffect(definition.getBody(), isIgnored);
        }
        List<SemanticNode> parts = Disjunct.parts(node);
        return parts.isEmpty() || parts.stream().anyMatch(part -> hasEffect(part, isIgnored));
    }

    /** Whether a formula declares with {@code Assert(FALSE, ...)} that no step takes it. */
    static boolean isUnreachable(SemanticNode node) {
        return Subformulas.expandedConjuncts(node)
                .anyMatch(part -> LoadedSpec.nameOf(part).equals("Assert")
                        && Nodes.ownDefinition(part) == null
                        && Nodes.operator(Nodes.arguments(part)[0]).equals("FALSE"));
    }

    private static boolean sendsNothing(SemanticNode node) {
        return LoadedSpec.nameOf(node).equals("Send")
                && Nodes.children(node).stream()
                        .allMatch(set -> Nodes.operator(set).equals("$SetEnumerate")
                                && Nodes.children(set).isEmpty());
    }
}
