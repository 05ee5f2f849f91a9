package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.UsedVariables;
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

    private MessageUses() {}

    /**
     * The first part of the spec or its properties that uses {@code messages} other than to send messages or to receive
     * a single one.
     */
    static Optional<SemanticNode> other(Stepper stepper, List<Property> properties) {
        MessageUses uses = new MessageUses();
        stepper.raft.next().forEach(conjunct -> uses.visit(conjunct, true));
        stepper.raft.constraints().forEach(conjunct -> uses.visit(conjunct, false));
        stepper.history.formulas.next().forEach(conjunct -> uses.visit(conjunct, false));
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

    /** Collects the other uses in a formula, and returns whether the formula receives a message. */
    private boolean visit(SemanticNode node, boolean mayReceive) {
        String operator = Nodes.operator(node);
        if (!mentions(node) || (operator.equals("UNCHANGED") && onlyLists(Nodes.arguments(node)[0])) || isSend(node)) {
            return false;
        }
        OpDefNode definition = Nodes.ownDefinition(node);
        if (operator.equals("[]") || operator.equals("$SquareAct")) {
            boolean receives = visit(Nodes.arguments(node)[0], mayReceive);
            Stream.of(Nodes.arguments(node))
                    .skip(1)
                    .filter(subscript -> !onlyLists(subscript))
                    .forEach(others::add);
            return receives;
        } else if (node instanceof LetInNode let) {
            return visit(let.getBody(), mayReceive);
        } else if (definition != null && Nodes.children(node).stream().noneMatch(MessageUses::mentions)) {
            return visitBody(definition, mayReceive);
        } else if (Disjunct.parts(node).isEmpty() || node instanceof SubstInNode) {
            others.add(node);
            return false;
        }
        return visitParts(node, mayReceive);
    }

    private boolean visitBody(OpDefNode definition, boolean mayReceive) {
        if (!seen.add(definition)) {
            return false;
        }
        boolean receives = visit(definition.getBody(), mayReceive);
        seen.remove(definition);
        return receives;
    }

    private boolean visitParts(SemanticNode node, boolean mayReceive) {
        List<SemanticNode> parts = Disjunct.parts(node);
        boolean receives = mayReceive
                && Disjunct.isAction(node)
                && Route.boundBy(node, MessageUses::isSet).size() == 1;
        // TLC evaluates a disjunction that starts with a condition as a whole.
        boolean isSearched = Nodes.isDisjunction(node)
                ? Disjunct.isAction(parts.get(0))
                : !Nodes.operator(node).equals("$BoundedForall");
        boolean mayPartsReceive = mayReceive && isSearched && !receives;
        boolean hasReceived = receives;
        for (SemanticNode child : Nodes.children(node)) {
            if (parts.contains(child)) {
                hasReceived |= visit(child, mayPartsReceive && !(hasReceived && Nodes.isConjunction(node)));
            } else if (mentions(child) && !(receives && isSet(child))) {
                others.add(child);
            }
        }
        return hasReceived;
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
