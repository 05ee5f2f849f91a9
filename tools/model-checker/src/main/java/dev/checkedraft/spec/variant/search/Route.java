package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.syntax.Nodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;

/**
 * The path through the text of Next to one call of an action. An event may name any call from Next down to the first
 * definition that has parameters and its own {@code '} or UNCHANGED. The definitions below that one are helpers.
 *
 * @param deadEnds the branches beside the path, which cannot lead to this call
 * @param passed for each name that is bound on the path and passed to the action, the position of that argument
 * @param inner the names that {@code \E} binds within the action
 * @param receives whether a message may be drawn from {@code messages}
 */
record Route(
        OpApplNode call,
        OpDefNode action,
        Set<SemanticNode> deadEnds,
        Map<SemanticNode, Integer> passed,
        Set<FormalParamNode> inner,
        boolean receives) {
    private static final Set<String> BRANCHES = Set.of("$DisjList", "\\lor", "$IfThenElse", "$Case");

    /** All routes by the name of their event, in the order of the spec's text. */
    static Map<String, List<Route>> of(List<SemanticNode> next) {
        Map<String, List<Route>> routes = new LinkedHashMap<>();
        next.forEach(conjunct -> find(conjunct, new ArrayList<>(), routes));
        return routes;
    }

    private static void find(SemanticNode node, List<SemanticNode> path, Map<String, List<Route>> routes) {
        if (!Disjunct.isAction(node) || path.contains(node) || eventOf(node).equals("Send")) {
            return;
        }
        path.add(node);
        OpDefNode definition = Nodes.ownDefinition(node);
        if (definition != null) {
            routes.computeIfAbsent(eventOf(node), first -> new ArrayList<>()).add(along(path, definition));
            // Receive only dispatches, even if one of its arms ignores a message.
            if (definition.getArity() == 0 || eventOf(node).equals("Receive") || !assigns(definition.getBody())) {
                find(definition.getBody(), path, routes);
            }
        }
        (definition == null ? Disjunct.parts(node) : Nodes.children(node)).forEach(part -> find(part, path, routes));
        path.removeLast();
    }

    /** The name of a call, without the prefix of an instance. */
    static String eventOf(SemanticNode call) {
        String name = Nodes.operator(call);
        return name.substring(name.lastIndexOf('!') + 1);
    }

    private static boolean assigns(SemanticNode node) {
        return Set.of("'", "UNCHANGED").contains(Nodes.operator(node))
                || Nodes.children(node).stream().anyMatch(Route::assigns);
    }

    private static Route along(List<SemanticNode> path, OpDefNode action) {
        Set<SemanticNode> within = new HashSet<>();
        addParts(action.getBody(), within);
        return new Route(
                (OpApplNode) path.getLast(),
                action,
                deadEnds(path),
                passed(path, action),
                within.stream().flatMap(node -> boundBy(node).stream()).collect(Collectors.toSet()),
                Stream.concat(path.stream(), within.stream())
                        .anyMatch(node -> !MessageUses.drawnBy(node).isEmpty()));
    }

    private static Set<SemanticNode> deadEnds(List<SemanticNode> path) {
        return path.stream()
                .filter(node -> BRANCHES.contains(Nodes.operator(node)))
                .flatMap(node -> Disjunct.parts(node).stream())
                .filter(branch -> !path.contains(branch))
                .map(branch -> Nodes.operator(branch).equals("$Pair") ? Nodes.arguments(branch)[1] : branch)
                .collect(Collectors.toSet());
    }

    private static Map<SemanticNode, Integer> passed(List<SemanticNode> path, OpDefNode action) {
        // For each bound name and parameter on the path, the bound name that it stands for.
        Map<SemanticNode, SemanticNode> origins = new HashMap<>();
        for (SemanticNode node : path) {
            boundBy(node).forEach(name -> origins.put(name, name));
            OpDefNode definition = Nodes.ownDefinition(node);
            for (int k = 0; definition != null && k < definition.getArity(); k++) {
                SemanticNode origin =
                        Nodes.arguments(node)[k] instanceof OpApplNode name ? origins.get(name.getOperator()) : null;
                if (origin != null) {
                    origins.put(definition.getParams()[k], origin);
                }
            }
        }
        Map<SemanticNode, Integer> passed = new HashMap<>();
        for (int k = 0; k < action.getArity(); k++) {
            SemanticNode origin = origins.get(action.getParams()[k]);
            if (origin != null) {
                passed.putIfAbsent(origin, k);
            }
        }
        return passed;
    }

    /** Adds the subformulas of an action, down to its conditions. */
    static void addParts(SemanticNode node, Set<SemanticNode> parts) {
        if (parts.add(node)
                && (Disjunct.isAction(node)
                        || Nodes.isConjunction(node)
                        || !boundBy(node).isEmpty())) {
            OpDefNode definition = Nodes.ownDefinition(node);
            if (definition != null) {
                addParts(definition.getBody(), parts);
            }
            (definition == null ? Disjunct.parts(node) : Nodes.children(node)).forEach(part -> addParts(part, parts));
        }
    }

    /** The names that a node binds with {@code \E}, except as parts of a tuple. */
    static List<FormalParamNode> boundBy(SemanticNode node) {
        return boundBy(node, set -> true);
    }

    static List<FormalParamNode> boundBy(SemanticNode node, Predicate<SemanticNode> isOfSet) {
        if (!(node instanceof OpApplNode exists) || !Nodes.operator(node).equals("$BoundedExists")) {
            return List.of();
        }
        return IntStream.range(0, exists.getBdedQuantBounds().length)
                .filter(group -> !exists.isBdedQuantATuple()[group] && isOfSet.test(exists.getBdedQuantBounds()[group]))
                .boxed()
                .flatMap(group -> Stream.of(exists.getBdedQuantSymbolLists()[group]))
                .toList();
    }

    List<String> parameters() {
        return Stream.of(action.getParams())
                .map(name -> name.getName().toString())
                .toList();
    }

    /** The names that an event's {@code args} may have. */
    Stream<String> arguments() {
        return Stream.concat(
                parameters().stream(), inner.stream().map(name -> name.getName().toString()));
    }
}
