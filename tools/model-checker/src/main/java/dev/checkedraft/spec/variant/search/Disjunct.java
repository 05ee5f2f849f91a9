package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.syntax.Nodes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.LabelNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;

/**
 * One alternative of the next-state relation, found through definitions, quantifiers and conjunctions.
 *
 * @param branches the branch to take at each disjunction on the way
 * @param leaf the innermost of those branches
 * @param receiver the name that the disjunct binds to a received message, if any
 */
record Disjunct(
        IdentityHashMap<SemanticNode, Integer> branches,
        @Nullable SemanticNode leaf,
        @Nullable SemanticNode receiver) {
    static final Disjunct WHOLE = new Disjunct(new IdentityHashMap<>(), null, null);

    /**
     * Splits this disjunct into alternatives. If several conjuncts have alternatives, the conjunct with the most is split.
     *
     * @param networks the variables that may hold messages
     */
    List<Disjunct> split(List<SemanticNode> conjuncts, List<String> networks) {
        List<Disjunct> most = List.of(this);
        for (SemanticNode conjunct : conjuncts) {
            List<Disjunct> its = split(conjunct, networks);
            if (its.size() > most.size() || (most.size() == 1 && its.get(0).receiver != null)) {
                most = its;
            }
        }
        return most;
    }

    private List<Disjunct> split(SemanticNode node, List<String> networks) {
        if (!isAction(node)) {
            return List.of(this);
        } else if (Nodes.isDisjunction(node)) {
            List<Disjunct> all = new ArrayList<>();
            SemanticNode[] parts = Nodes.arguments(node);
            for (int k = 0; k < parts.length; k++) {
                IdentityHashMap<SemanticNode, Integer> more = new IdentityHashMap<>(branches);
                more.put(node, k);
                all.addAll(new Disjunct(more, parts[k], null).split(parts[k], networks));
            }
            return Collections.unmodifiableList(all);
        } else if (node instanceof OpApplNode exists && Nodes.operator(node).equals("$BoundedExists")) {
            for (int group = 0; group < exists.getBdedQuantBounds().length; group++) {
                if (Nodes.uses(exists.getBdedQuantBounds()[group], networks)) {
                    return List.of(new Disjunct(branches, leaf, exists.getBdedQuantSymbolLists()[group][0]));
                }
            }
        }
        OpDefNode definition = Nodes.ownDefinition(node);
        if (definition == null) {
            return Nodes.operator(node).equals("$BoundedForall") ? List.of(this) : split(parts(node), networks);
        } else if (definition.getInRecursive()) {
            // A branch that is fixed in advance would be taken each time that its disjunction is reached.
            return List.of(this);
        }
        Stream<SemanticNode> parts = Stream.concat(Stream.of(definition.getBody()), Nodes.children(node).stream());
        return split(parts.toList(), networks);
    }

    /** The subformulas that a step can satisfy, as opposed to conditions and values. */
    static List<SemanticNode> parts(SemanticNode node) {
        return switch (node) {
            case LetInNode let -> List.of(let.getBody());
            case SubstInNode instance -> List.of(instance.getBody());
            case LabelNode label -> List.of(label.getBody());
            default ->
                switch (Nodes.operator(node)) {
                    case "$ConjList",
                            "\\land",
                            "$DisjList",
                            "\\lor",
                            "$BoundedExists",
                            "$BoundedForall",
                            "$Case",
                            "$SquareAct",
                            "$AngleAct" -> List.of(Nodes.arguments(node));
                    case "$IfThenElse", "=>", "$Pair" ->
                        Stream.of(Nodes.arguments(node)).skip(1).toList();
                    default -> List.of();
                };
        };
    }

    static boolean isAction(SemanticNode node) {
        // SANY computes no level for an arm of a CASE whose guard is OTHER.
        return Nodes.operator(node).equals("$Pair") || Nodes.level(node) == LevelConstants.ActionLevel;
    }
}
