package dev.checkedraft.spec.invariant;

import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.Subformulas;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;

/** The constructs that most often keep the prover from translating a formula, for the advice to the user. */
public enum ProverObstacle {
    RECURSION(node -> Nodes.operator(node).equals("$RecursiveFcnSpec")
            || Stream.ofNullable(Nodes.ownDefinition(node)).anyMatch(OpDefNode::getInRecursive)),
    UNBOUNDED_QUANTIFIER(node -> Nodes.operator(node).startsWith("$Unbounded")),
    UNION(node -> Nodes.operator(node).equals("UNION")),

    /** A vote, which may be Nil, as the argument of a function on servers. */
    VOTE_AS_SERVER(node -> isElement(node) && isVote(Nodes.arguments(node)[1])),

    /** The cardinality of a set whose elements do not seem to be servers. */
    CARDINALITY(node -> Nodes.operator(node).equals("Cardinality") && !mayBeServers(Nodes.arguments(node)[0])),
    OTHER(node -> false);

    @SuppressWarnings("ImmutableEnumChecker") // the predicates have no state
    private final Predicate<SemanticNode> isAt;

    ProverObstacle(Predicate<SemanticNode> isAt) {
        this.isAt = isAt;
    }

    /** The first of these constructs that the user's own text of a formula has. */
    static ProverObstacle in(SemanticNode formula) {
        List<SemanticNode> own = Subformulas.of(formula).stream()
                .filter(node -> node.getLocation().source().equals(Formulas.MODULE))
                .toList();
        return Stream.of(values())
                .filter(obstacle -> own.stream().anyMatch(obstacle.isAt))
                .findFirst()
                .orElse(OTHER);
    }

    private static boolean isElement(SemanticNode node) {
        return Nodes.operator(node).equals("$FcnApply");
    }

    private static boolean isVote(SemanticNode node) {
        return isElement(node) && "votedFor".equals(Nodes.variable(Nodes.arguments(node)[0]));
    }

    private static boolean mayBeServers(SemanticNode set) {
        return !Nodes.operator(set).equals("$SetOfAll")
                && Nodes.uses(set, List.of("Server", "votesGranted", "votesRefused"));
    }
}
