package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.SemanticNode;

/**
 * Rewords a translation error in a variant of Raft.tla, to say where the unsupported construct is and how to rewrite
 * it. A separate class keeps Raft.tla's conventions out of the trusted translation.
 */
public final class UnsupportedConstructs {
    private static final String UNASSIGNED = "no equation assigns a value to ";
    private static final String UNBOUND = " is not in scope";
    private static final String UNTYPED = " declares the type of ";

    /** The advice for a spec that adds a message type without declaring it. */
    public static final String DECLARE_MESSAGE =
            "define the set of each new message type like RequestVotes, and add it to WellTypedMessages in Raft.tla";

    private UnsupportedConstructs() {}

    /** The error on one line, with a place and advice if its cause is known. */
    public static String explain(UntranslatableException error, Path folder) throws IOException {
        SpecTree raft = SpecTree.read(folder, "Raft");
        String message = String.valueOf(error.getMessage());
        if (message.contains(UNASSIGNED) || message.contains(UNBOUND)) {
            return ofAction(message, raft);
        } else if (message.contains(UNTYPED)) {
            return ofVariable(message, raft);
        } else if (message.contains("with the fields ") || message.contains("not supported: the field ")) {
            return message + ": if this is a message, " + DECLARE_MESSAGE;
        }
        return message;
    }

    private static String ofVariable(String message, SpecTree raft) {
        return raft.modules().stream()
                .flatMap(module -> Stream.of(module.getVariableDecls()))
                .filter(variable -> message.endsWith(UNTYPED + variable.getName()))
                .map(variable -> Nodes.place(variable) + ": " + message + ": add a conjunct such as "
                        + variable.getName() + " \\in [Server -> Nat] to TypeOK")
                .findFirst()
                .orElse(message);
    }

    private static String ofAction(String message, SpecTree raft) {
        // The message begins with the action's name, unless the action is written inline in Next.
        String action = message.matches("\\w+: .*") ? message.substring(0, message.indexOf(':')) : "Next";
        if (action.equals("ProofInit") && raft.defines("Init")) {
            return Nodes.place(raft.definition("Init")) + ": " + message + ": Init needs x = ... for each variable";
        } else if (!raft.defines(action)) {
            return message;
        }
        List<String> unnamed = unnamedChoices(raft.definition(action).getBody())
                .map(Nodes::place)
                .distinct()
                .toList();
        if (action.equals("Receive") && !unnamed.isEmpty()) {
            return String.join(", ", unnamed)
                    + ": each arm of Receive must call a handler with parameters i and m, as in"
                    + " HandleX(m.to, m); to ignore a message, define HandleX(i, m) == UNCHANGED serverVars /\\ Send({})";
        } else if (action.equals("Next")) {
            return unnamed.isEmpty()
                    ? message
                    : String.join(", ", unnamed) + ": each disjunct of Next must only call an action, as in \\E i \\in"
                            + " Server : Action(i); move any other conjunct into the action (" + message + ")";
        }
        return Nodes.place(raft.definition(action)) + ": " + message
                + (message.contains(UNASSIGNED)
                        ? ": each branch needs x' = ... or UNCHANGED x for each variable; write x' \\in S as \\E v \\in S : x' = v"
                        : ": proof/RaftInduction.json refers to that name, so use it in the action (the acting server is i), or edit the plan");
    }

    /** The disjuncts and IF or CASE arms of an action that are written inline, instead of applying a definition. */
    private static Stream<SemanticNode> unnamedChoices(SemanticNode node) {
        if (node instanceof LetInNode let) {
            return unnamedChoices(let.getBody());
        }
        return switch (Nodes.operator(node)) {
            case "$DisjList", "\\lor", "$BoundedExists" ->
                Stream.of(Nodes.arguments(node)).flatMap(UnsupportedConstructs::unnamedChoices);
            case "$IfThenElse" ->
                Stream.of(Nodes.arguments(node)).skip(1).flatMap(UnsupportedConstructs::unnamedChoices);
            case "$Case" -> Stream.of(Nodes.arguments(node)).flatMap(arm -> unnamedChoices(Nodes.arguments(arm)[1]));
            default -> Nodes.ownDefinition(node) == null ? Stream.of(node) : Stream.empty();
        };
    }
}
