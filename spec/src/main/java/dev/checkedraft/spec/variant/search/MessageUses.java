package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.proof.syntax.Nodes;
import dev.checkedraft.spec.proof.syntax.UsedVariables;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;
import util.UniqueString;

/** Finds out whether formulas use {@code messages} only to send and receive, so that a step does not need the whole set. */
final class MessageUses {
    static final UniqueString MESSAGES = UniqueString.uniqueStringOf("messages");

    private final Set<SemanticNode> seen = new HashSet<>();
    private final List<SemanticNode> others = new ArrayList<>();

    /** How many quantifiers that receive a message have been visited. */
    private int draws;

    private MessageUses() {}

    /**
     * The first part of the spec or its properties that uses {@code messages} other than to send messages or to receive
     * a single one.
     */
    static Optional<SemanticNode> other(Stepper stepper, List<Property> properties) {
        MessageUses uses = new MessageUses();
        stepper.raft.next().forEach(conjunct -> uses.visit(conjunct, true));
        stepper.raft.constraints().forEach(conjunct -> uses.visit(conjunct, false));
        stepper.history.next().forEach(conjunct -> uses.visit(conjunct, false));
        for (Property property : properties) {
            Nodes.conjuncts(property.formula).stream()
                    .filter(part -> !isType(part))
                    .forEach(part -> uses.visit(part, false));
        }
        return uses.others.stream().findFirst();
    }

    /** Whether an invariant is {@code messages \subseteq S} for a constant S, which can be checked one message at a time. */
    private static boolean isType(SemanticNode node) {
        return Nodes.operator(node).equals("\\subseteq")
                && isSet(Nodes.arguments(node)[0])
                && Property.isConstant(Nodes.arguments(node)[1]);
    }

    private void visit(SemanticNode node, boolean mayReceive) {
        String operator = Nodes.operator(node);
        if (!mentions(node) || (operator.equals("UNCHANGED") && onlyLists(Nodes.arguments(node)[0])) || isSend(node)) {
            return;
        }
        OpDefNode definition = Nodes.ownDefinition(node);
        List<SemanticNode> parts = Disjunct.parts(node);
        if (operator.equals("[]") || operator.equals("$SquareAct")) {
            visit(Nodes.arguments(node)[0], mayReceive);
            Stream.of(Nodes.arguments(node))
                    .skip(1)
                    .filter(subscript -> !onlyLists(subscript))
                    .forEach(others::add);
        } else if (node instanceof LetInNode let) {
            visit(let.getBody(), mayReceive);
        } else if (definition != null && Nodes.children(node).stream().noneMatch(MessageUses::mentions)) {
            if (seen.add(definition)) {
                visit(definition.getBody(), mayReceive);
                seen.remove(definition);
            }
        } else if (parts.isEmpty() || node instanceof SubstInNode) {
            others.add(node);
        } else {
            boolean receives = mayReceive
                    && Disjunct.isAction(node)
                    && Route.boundBy(node, MessageUses::isSet).size() == 1;
            // TLC evaluates a disjunction that starts with a condition as a whole.
            boolean isSearched = Set.of("$DisjList", "\\lor").contains(operator)
                    ? Disjunct.isAction(parts.get(0))
                    : !operator.equals("$BoundedForall");
            int before = draws;
            draws += receives ? 1 : 0;
            for (SemanticNode child : Nodes.children(node)) {
                if (parts.contains(child)) {
                    boolean hasDrawn = receives || (Nodes.isConjunction(node) && draws > before);
                    visit(child, mayReceive && isSearched && !hasDrawn);
                } else if (mentions(child) && !(receives && isSet(child))) {
                    others.add(child);
                }
            }
        }
    }

    /** Whether an expression mentions {@code messages} only as an element of a tuple, as {@code vars} does. */
    private static boolean onlyLists(SemanticNode node) {
        OpDefNode definition = Nodes.ownDefinition(node);
        if (definition != null && definition.getArity() == 0 && !definition.getInRecursive()) {
            return onlyLists(definition.getBody());
        }
        return !mentions(node)
                || isSet(node)
                || (Nodes.operator(node).equals("$Tuple")
                        && Nodes.children(node).stream().allMatch(MessageUses::onlyLists));
    }

    private static boolean isSend(SemanticNode node) {
        return isAssignment(node) && onlyGrows(Nodes.arguments(node)[1]);
    }

    /** Whether a formula is {@code messages' = e}. */
    private static boolean isAssignment(SemanticNode node) {
        return Nodes.operator(node).equals("=")
                && Nodes.operator(Nodes.arguments(node)[0]).equals("'")
                && isSet(Nodes.arguments(Nodes.arguments(node)[0])[0]);
    }

    private static boolean onlyGrows(SemanticNode set) {
        if (!Nodes.operator(set).equals("\\union")) {
            return isSet(set);
        }
        List<SemanticNode> old =
                Nodes.children(set).stream().filter(MessageUses::mentions).toList();
        return old.size() == 1 && onlyGrows(old.get(0));
    }

    static boolean isSet(SemanticNode node) {
        return "messages".equals(Nodes.variable(node));
    }

    static boolean mentions(SemanticNode node) {
        return UsedVariables.of(node).contains("messages");
    }

    /** The names that a node binds to elements of {@code messages}, or of a set that is computed from it. */
    static List<FormalParamNode> drawnBy(SemanticNode node) {
        return Route.boundBy(node, MessageUses::mentions);
    }
}
