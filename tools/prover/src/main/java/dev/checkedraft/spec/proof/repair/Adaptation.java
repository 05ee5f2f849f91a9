package dev.checkedraft.spec.proof.repair;

import dev.checkedraft.spec.proof.Definition;
import dev.checkedraft.spec.proof.ExprReader;
import dev.checkedraft.spec.proof.expression.Expr;
import dev.checkedraft.spec.proof.repair.Branch.Choice;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.variant.ShippedNames;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Adapts the proof's definitions to what a variant counts as an acknowledgement, a vote or a quorum. */
final class Adaptation {
    /** The definitions that count a quorum of acknowledgements. All others count votes. */
    private static final String CHOSEN = "Chosen";

    private static final Expr SERVERS = Expr.leaf("S");

    private final SpecTree tree;
    private final List<Branch> branches;
    private final UnaryOperator<String> renaming;

    /** The new body of each adapted definition. */
    private final Map<Definition, Expr> bodies = new LinkedHashMap<>();

    /**
     * A message that the proof's definitions count.
     *
     * @param flag the field that says yes
     * @param index the field with the acknowledged index; empty for a vote
     * @param variable the variable in which the receiver counts the message
     */
    private record Counted(String type, String flag, String index, String variable) {}

    private static final List<Counted> COUNTED = List.of(
            new Counted("AppendEntriesResponse", "success", "matchIndex", "matchIndex"),
            new Counted("RequestVoteResponse", "voteGranted", "", "votesGranted"));

    /** @param tree the proof's module */
    Adaptation(SpecTree tree, List<Branch> branches, UnaryOperator<String> renaming) {
        this.tree = tree;
        this.branches = branches;
        this.renaming = renaming;
    }

    private Stream<Definition> definitions() {
        return Definition.in(tree, ShippedNames.PROOF).stream();
    }

    private Expr body(Definition definition) {
        return bodies.containsKey(definition) ? bodies.get(definition) : new ExprReader(_ -> false).body(definition);
    }

    /** The adapted definitions as lines of TLA+. Empty if the variant counts what Raft does. */
    Map<Definition, String> adapted(Set<String> claims) {
        COUNTED.forEach(counted -> widen(counted, claims));
        useQuorums();
        Map<Definition, String> lines = new LinkedHashMap<>();
        bodies.forEach((definition, body) -> {
            String parameters = String.join(", ", definition.parameters());
            lines.put(
                    definition,
                    definition.name() + (parameters.isEmpty() ? "" : "(" + parameters + ")") + " == " + body);
        });
        return lines;
    }

    // --------------------------------------------------------------------------------------------------- messages

    /** Lets each other message that a receiver counts like this one count in the proof too. */
    private void widen(Counted counted, Set<String> claims) {
        Expr type = Expr.string(counted.type);
        List<Definition> readers = definitions()
                .filter(definition -> body(definition).contains(type))
                .toList();
        Map<Definition, Expr> originals =
                readers.stream().collect(Collectors.toMap(definition -> definition, this::body));
        Set<String> seen = new HashSet<>(Set.of("", counted.type));
        for (Branch branch : branches) {
            Expr message = branch.call().message();
            Expr index = message == null ? null : countedIndex(branch, counted, message);
            boolean isCountedAlready = readers.stream()
                    .anyMatch(reader ->
                            body(reader).contains(Expr.string(branch.call().type())));
            if (message == null
                    || index == null
                    || isCountedAlready
                    || !seen.add(branch.call().type())) {
                continue;
            }
            Expr flag = Expr.and(branch.guards().stream()
                    .filter(guard -> guard.contains(message) && !guard.mentions(tree.variables()))
                    .toList());
            originals.forEach((reader, original) -> {
                Expr copy = original.rewrite(part -> {
                    if (part.is(Expr.FIELD)
                            && List.of(counted.flag, counted.index)
                                    .contains(part.argument(1).operator())) {
                        return (part.argument(1).is(counted.flag) ? flag : index)
                                .replace(Map.of(message, part.argument(0)));
                    }
                    return part.equals(type) ? Expr.string(branch.call().type()) : null;
                });
                String joint = claims.contains(reader.name()) ? Expr.AND : original.is("\\union") ? "\\union" : Expr.OR;
                bodies.put(reader, Expr.of(joint, body(reader), copy));
            });
        }
    }

    /** The index that a branch counts for a message's sender, or TRUE for a vote; null if it counts none. */
    private @Nullable Expr countedIndex(Branch branch, Counted counted, Expr message) {
        Expr sender = message.field("from");
        if (counted.index.isEmpty()) {
            return branch.after(counted.variable).contains(sender) ? Expr.TRUE : null;
        }
        return branch.changes(counted.variable).stream()
                .flatMap(row -> Choice.of(row.value().at(sender)).stream())
                .map(Choice::value)
                .filter(value -> value.contains(message) && !value.mentions(tree.variables()) && !value.is(Expr.APPLY))
                .findFirst()
                .orElse(null);
    }

    // ---------------------------------------------------------------------------------------------------- quorums

    private void useQuorums() {
        Expr ofVotes = quorum(
                branches.stream()
                        .filter(branch -> branch.after("role").is("Leader"))
                        .flatMap(branch -> branch.guards().stream()),
                "votesGranted");
        ExprReader expanding = new ExprReader(definition -> definition.name().equals("LeaderCommit"));
        Expr ofAcks = quorum(
                branches.stream()
                        .map(branch -> branch.call().action())
                        .distinct()
                        .flatMap(action ->
                                expanding.body(Definition.of(tree, action)).parts())
                        .filter(part -> part.is("$SubsetOf") || part.is(Expr.AND))
                        .flatMap(part -> part.arguments().getLast().conjuncts().stream()),
                "matchIndex");
        definitions().forEach(definition -> {
            Expr quorum = definition.name().equals(renaming.apply(CHOSEN)) ? ofAcks : ofVotes;
            Expr body = body(definition);
            if (quorum != null && !quorum.is("IsMajority") && body.mentions(List.of("IsMajority"))) {
                bodies.put(
                        definition,
                        body.rewrite(part ->
                                part.is("IsMajority") ? quorum.replace(Map.of(SERVERS, part.argument(0))) : null));
            }
        });
    }

    /** The first of these conditions that reads the state only through one set that counts a variable, with S for that set. */
    private @Nullable Expr quorum(Stream<Expr> conditions, String variable) {
        return conditions
                .filter(condition -> !condition.is(Expr.NOT))
                .flatMap(condition -> condition
                        .parts()
                        .filter(part ->
                                part.mentions(List.of(variable)) && (part.is("\\union") || part.is("$SubsetOf")))
                        .limit(1)
                        .map(set -> condition.replace(Map.of(set, SERVERS))))
                .filter(condition ->
                        !condition.equals(SERVERS) && !condition.mentions(tree.variables()) && condition.isClosed())
                .findFirst()
                .orElse(null);
    }
}
