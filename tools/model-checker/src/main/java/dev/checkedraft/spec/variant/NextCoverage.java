package dev.checkedraft.spec.variant;

import dev.checkedraft.spec.substitute.Fingerprint;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.UsedVariables;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;

/** Finds out whether a model that restates Next has been updated for an edit of it. */
final class NextCoverage {
    /** The model's conjuncts that record the history. */
    private static final Set<String> BOOKKEEPING = Set.of("HistoryNext", "TermLogNext");

    /** One disjunct of an action in disjunctive normal form: its conditions, calls and ranges, by a hash of their text. */
    private record Alternative(Map<String, SemanticNode> parts) {
        Alternative and(Alternative other) {
            Map<String, SemanticNode> both = new LinkedHashMap<>(parts);
            both.putAll(other.parts);
            if (both.values().stream().map(Nodes::operator).anyMatch("Restart"::equals)) {
                // A model may guard Restart with Lost, as a bound. On any other action, that guard counts as a
                // difference from Next.
                both.values().removeIf(part -> Nodes.operator(part).equals("Lost"));
            }
            return new Alternative(both);
        }

        boolean isIn(List<Alternative> others) {
            return others.stream().anyMatch(other -> other.parts.keySet().equals(parts.keySet()));
        }

        String place() {
            return parts.values().stream().map(Nodes::place).distinct().collect(Collectors.joining(", "));
        }
    }

    /** The model's own constants and variables. A condition that uses one is a bound. */
    private final List<String> bounds;

    private NextCoverage(ModuleNode model) {
        bounds = Stream.concat(Stream.of(model.getConstantDecls()), Stream.of(model.getVariableDecls()))
                .filter(NextCoverage::isOfModel)
                .map(name -> name.getName().toString())
                .toList();
    }

    /** Describes a difference between Next and a model's behaviors; empty if they have the same disjuncts, apart from bounds. */
    static Optional<String> gap(ModuleNode model, OpDefNode next, OpDefNode behaviors) {
        NextCoverage coverage = new NextCoverage(model);
        List<Alternative> ofNext = coverage.alternatives(next.getBody());
        List<Alternative> ofModel = coverage.allOf(Nodes.conjuncts(behaviors.getBody()).stream()
                .filter(part -> Nodes.level(part) == LevelConstants.TemporalLevel)
                .toList());
        return Stream.concat(
                        ofNext.stream()
                                .filter(one -> !one.isIn(ofModel))
                                .map(one -> behaviors.getName() + " lacks the part of Next at " + one.place()
                                        + ": copy it exactly, and add only conditions on the model's own constants"),
                        ofModel.stream()
                                .filter(one -> !one.isIn(ofNext))
                                .map(one -> "Next lacks the model's step at " + one.place()))
                .findFirst();
    }

    private List<Alternative> alternatives(SemanticNode node) {
        String operator = Nodes.operator(node);
        OpDefNode definition = Nodes.ownDefinition(node);
        boolean isAction = Nodes.level(node) == LevelConstants.ActionLevel;
        if (BOOKKEEPING.contains(operator)) {
            return allOf(List.of());
        } else if (operator.equals("[]") || operator.equals("$SquareAct")) {
            return alternatives(Nodes.arguments(node)[0]);
        } else if (Nodes.isConjunction(node)) {
            return allOf(Nodes.children(node));
        } else if (isAction && Nodes.isDisjunction(node)) {
            return Nodes.children(node).stream()
                    .flatMap(part -> alternatives(part).stream())
                    .toList();
        } else if (isAction && operator.equals("$BoundedExists")) {
            return alternatives(Nodes.arguments(node)[0]).stream()
                    .map(ranges((OpApplNode) node)::and)
                    .toList();
        } else if (definition != null
                && (isAction || isOfModel(definition))
                && !operator.equals("Lost")
                && isUnfolded(node, definition)) {
            return alternatives(definition.getBody());
        }
        boolean isBound = !Collections.disjoint(UsedVariables.of(node), bounds);
        return List.of(new Alternative(isBound ? Map.of() : Map.of(Fingerprint.hash(node), node)));
    }

    private List<Alternative> allOf(List<? extends SemanticNode> conjuncts) {
        List<Alternative> product = List.of(new Alternative(Map.of()));
        for (SemanticNode conjunct : conjuncts) {
            List<Alternative> factor = alternatives(conjunct);
            product = product.stream()
                    .flatMap(one -> factor.stream().map(one::and))
                    .toList();
        }
        return product;
    }

    /** Whether a call only groups or wraps actions, and its arguments have the names of its parameters. */
    private static boolean isUnfolded(SemanticNode call, OpDefNode definition) {
        return !definition.getInRecursive()
                && (definition.getArity() == 0 || isOfModel(definition))
                && IntStream.range(0, definition.getArity())
                        .allMatch(k ->
                                definition.getParams()[k].getName().equals(Nodes.operator(Nodes.arguments(call)[k])));
    }

    /** The names that an {@code \E} binds, each with its set. Servers are left out, so that disjuncts may share them. */
    private static Alternative ranges(OpApplNode exists) {
        Map<String, SemanticNode> ranges = new LinkedHashMap<>();
        for (int group = 0; group < exists.getBdedQuantBounds().length; group++) {
            SemanticNode set = exists.getBdedQuantBounds()[group];
            FormalParamNode[] names = exists.getBdedQuantSymbolLists()[group];
            for (int k = 0; k < names.length && !Nodes.operator(set).equals("Server"); k++) {
                String position = exists.isBdedQuantATuple()[group] ? " at " + k : "";
                ranges.put(names[k].getName() + position + " in " + Fingerprint.hash(set), set);
            }
        }
        return new Alternative(ranges);
    }

    private static boolean isOfModel(SemanticNode node) {
        return node.getLocation().source().startsWith("MC");
    }
}
