package dev.checkedraft.spec.variant;

import dev.checkedraft.spec.proof.syntax.Nodes;
import dev.checkedraft.spec.substitute.Fingerprint;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;

/** Finds out whether a model that restates Next has been updated for an edit of it. */
final class NextCoverage {
    /** The text of each formula and quantifier in the model's own modules. */
    private final Set<String> restated = new HashSet<>();

    private final Set<String> calls = new TreeSet<>();
    private final Set<SemanticNode> seen = new HashSet<>();
    private final Set<String> protocol;

    private NextCoverage(Set<String> protocol) {
        this.protocol = protocol;
    }

    /**
     * Describes a difference between Next and a model's behaviors; empty if the model has every action, condition and
     * quantifier of Next, and no other action. Its own conditions are taken for bounds.
     *
     * @param protocol Raft and the modules that it imports
     */
    static Optional<String> gap(OpDefNode next, OpDefNode model, Set<String> protocol) {
        NextCoverage coverage = new NextCoverage(protocol);
        coverage.add(model.getBody());
        if (coverage.calls.contains("Next")) {
            return Optional.empty();
        }
        return coverage.missing(next.getBody())
                .map(part -> model.getName() + " lacks the part of Next at " + Nodes.range(part))
                .or(() -> coverage.calls.stream()
                        .filter(action -> !Nodes.uses(next, List.of(action)))
                        .findFirst()
                        .map(action -> "Next lacks " + action + ", which the model takes"));
    }

    private void add(SemanticNode node) {
        if (!seen.add(node)) {
            return;
        }
        restated.add(text(node));
        restated.addAll(ranges(node));
        OpDefNode definition = Nodes.ownDefinition(node);
        if (definition != null && definition.getLocation().source().startsWith("MC")) {
            add(definition.getBody());
        } else if (definition != null
                && isAction(node)
                && protocol.contains(definition.getLocation().source())) {
            calls.add(Nodes.operator(node));
        }
        Nodes.children(node).forEach(this::add);
    }

    private Optional<SemanticNode> missing(SemanticNode node) {
        OpDefNode definition = Nodes.ownDefinition(node);
        boolean passesOnlyNames = Nodes.children(node).stream().allMatch(NextCoverage::isBoundName);
        if (restated.contains(text(node))
                || (passesOnlyNames
                        && calls.contains(Nodes.operator(node))
                        && Nodes.children(node).size() == 1)) {
            return Optional.empty();
        } else if (definition != null && definition.getArity() == 0 && isAction(node) && !definition.getInRecursive()) {
            return missing(definition.getBody());
        }
        boolean hasParts = Nodes.isConjunction(node)
                || Set.of("$DisjList", "\\lor", "$BoundedExists").contains(Nodes.operator(node));
        return hasParts && isAction(node) && restated.containsAll(ranges(node))
                ? Stream.of(Nodes.arguments(node))
                        .flatMap(part -> missing(part).stream())
                        .findFirst()
                : Optional.of(node);
    }

    /** The names that an {@code \E} binds, each with its set. A server may have any name. */
    private static List<String> ranges(SemanticNode node) {
        List<String> ranges = new ArrayList<>();
        if (node instanceof OpApplNode exists && Nodes.operator(node).equals("$BoundedExists")) {
            for (int group = 0; group < exists.getBdedQuantBounds().length; group++) {
                SemanticNode set = exists.getBdedQuantBounds()[group];
                for (FormalParamNode name : exists.getBdedQuantSymbolLists()[group]) {
                    ranges.add((Nodes.operator(set).equals("Server") ? "" : name.getName()) + " in " + text(set));
                }
            }
        }
        return ranges;
    }

    private static boolean isBoundName(SemanticNode node) {
        return node instanceof OpApplNode name && name.getOperator() instanceof FormalParamNode;
    }

    private static boolean isAction(SemanticNode node) {
        return ((LevelNode) node).getLevel() == LevelConstants.ActionLevel;
    }

    private static String text(SemanticNode node) {
        return Fingerprint.hash(node);
    }
}
