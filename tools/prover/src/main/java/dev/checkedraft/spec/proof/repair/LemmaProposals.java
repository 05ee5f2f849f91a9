package dev.checkedraft.spec.proof.repair;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.checkedraft.spec.proof.Definition;
import dev.checkedraft.spec.proof.ExprReader;
import dev.checkedraft.spec.proof.expression.Expr;
import dev.checkedraft.spec.proof.repair.Branch.Choice;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.syntax.SpecTree;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Proposes lemmas for a variant, from its syntax tree. Most are false: random walks discard those, and the rest need a proof. */
final class LemmaProposals {
    private static final Pattern HOLE = Pattern.compile("\\{(\\w)}");

    /** The proof's invariants about each server, by a variable whose change can break them. */
    private static final Map<String, List<String>> BY_VARIABLE = new TreeMap<>(Map.of(
            "commitIndex",
            List.of("CommitCert"),
            "log",
            List.of("LogTerms", "CommitCert"),
            "matchIndex",
            List.of("MatchAcked")));

    private static final Expr MESSAGE = Expr.leaf("m");

    private final SpecTree tree;
    private final List<Branch> branches;

    /** @param tree the proof's module */
    LemmaProposals(SpecTree tree, List<Branch> branches) {
        this.tree = tree;
        this.branches = branches;
    }

    /** All proposals, with those first that others may build on. */
    List<Lemma> all() throws IOException {
        List<Lemma> all = new ArrayList<>(instances());
        for (Branch branch : branches) {
            branch.sent().forEach(message -> all.addAll(postconditions(branch, message)));
        }
        branches.forEach(branch -> all.addAll(preconditions(branch)));
        return all.stream()
                .distinct()
                .sorted(Comparator.comparing(Lemma::isConsequence))
                .toList();
    }

    /** Each template with its holes filled in, for each subject and under each guard. */
    private List<Lemma> instances() throws IOException {
        List<String> templates;
        try (InputStream in = LemmaProposals.class.getResourceAsStream("/dev/checkedraft/repair/lemmas.txt")) {
            if (in == null) {
                throw new IOException("the lemma templates are missing from the jar");
            }
            templates = new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("%"))
                    .toList();
        }
        List<Lemma> all = new ArrayList<>();
        for (Subject subject : Subject.of(tree)) {
            for (String template : templates) {
                String[] parts = template.split(" +", 2);
                String model = parts[0].replace("=", "");
                boolean isConsequence = parts[0].startsWith("=");
                filled(parts[1], subject, Set.of())
                        .forEach(body -> all.addAll(underGuards(subject, body, model, isConsequence)));
            }
        }
        return all;
    }

    /** A formula alone and under each guard. If its premise never holds, saying so is the stronger lemma. */
    private static List<Lemma> underGuards(Subject subject, String body, String model, boolean isConsequence) {
        String premise = body.contains(" => ")
                ? body.split(" => ", 2)[0]
                : body.contains(" = 0 \\/ ") ? body.split(" = 0 ", 2)[0] + " > 0" : "";
        List<Lemma> all = new ArrayList<>();
        List<Lemma> unguarded = new ArrayList<>();
        for (String guard : Lists.join(List.of(""), subject.guards())) {
            UnaryOperator<String> stated =
                    formula -> subject.binder() + " : " + (guard.isEmpty() ? formula : guard + " => (" + formula + ")");
            List<Lemma> own = new ArrayList<>();
            if (!premise.isEmpty()) {
                own.add(Lemma.proposed(subject.name(), stated.apply("~(" + premise + ")"), "AskLog", false)
                        .impliedBy(unguarded.stream().limit(1).toList()));
            }
            own.add(Lemma.proposed(subject.name(), stated.apply(body), model, isConsequence)
                    .impliedBy(Lists.join(own, unguarded)));
            all.addAll(own);
            if (guard.isEmpty()) {
                unguarded.addAll(own);
            }
        }
        return all;
    }

    /** @param taken the numbers and servers in the holes so far, of which no two are the same */
    private static List<String> filled(String template, Subject subject, Set<String> taken) {
        String hole = HOLE.matcher(template)
                .results()
                .map(MatchResult::group)
                .findFirst()
                .orElse("");
        if (hole.isEmpty()) {
            return List.of(template);
        }
        String letter = hole.substring(1, 2);
        boolean isExclusive = "KUXY".contains(letter);
        return subject.fillings(letter).stream()
                .filter(value -> !isExclusive || !taken.contains(value))
                .flatMap(value -> filled(
                        template.replace(hole, value),
                        subject,
                        isExclusive ? Set.copyOf(Lists.join(List.copyOf(taken), List.of(value))) : taken)
                        .stream())
                .toList();
    }

    /**
     * What the sender knows about a message. A leader's log is the log of its term, which only grows, so such a fact stays true.
     * Other facts are proposed for as long as the sender stays in its term.
     */
    private List<Lemma> postconditions(Branch branch, Expr message) {
        Map<String, Expr> fields = message.fields();
        Expr type = fields.getOrDefault("type", Expr.UNKNOWN);
        if (!fields.keySet().containsAll(List.of("term", "from"))
                || !type.operator().startsWith("\"")) {
            return List.of();
        }
        List<Expr> facts = new ArrayList<>();
        branch.guards().forEach(guard -> facts.add(inFields(branch, guard, fields, "")));
        fields.forEach((field, value) -> {
            Expr stated = inFields(branch, value, fields, field);
            if (!List.of("type", "term", "from", "to").contains(field) && !stated.mentions(List.of("SubSeq"))) {
                facts.add(Expr.of("=", MESSAGE.field(field), stated));
                if (isNumber(type, field)) {
                    facts.add(Expr.of("\\leq", MESSAGE.field(field), stated));
                }
            }
        });
        Set<String> parameters =
                branch.call().arguments().keySet().stream().map(Expr::operator).collect(Collectors.toSet());
        String name = type.operator().replace("\"", "");
        return facts.stream()
                .filter(fact -> fact.contains(MESSAGE)
                        && fact.isClosed()
                        && !fact.contains(Expr.UNKNOWN)
                        && !fact.mentions(parameters))
                .map(fact -> Lemma.proposed(
                        name,
                        "\\A m \\in Sent(" + type + ") : " + whileItHolds(fact),
                        fact.mentions(List.of("termLog")) ? "AppendMsg" : "AskLog",
                        false))
                .toList();
    }

    private boolean isNumber(Expr type, String field) {
        return Subject.of(tree).stream()
                .anyMatch(subject -> Expr.string(subject.name()).equals(type)
                        && subject.fillings("K").contains("m." + field));
    }

    /** An expression of the sender, with the message's fields in place of their values, except for the field {@code own}. */
    private static Expr inFields(Branch branch, Expr value, Map<String, Expr> fields, String own) {
        Map<Expr, Expr> known = new HashMap<>();
        fields.forEach((field, its) -> {
            if (!field.equals(own) && !field.equals("type") && !its.operator().matches("\\d+|TRUE|FALSE")) {
                known.putIfAbsent(its, MESSAGE.field(field));
            }
        });
        Expr server = branch.call().server();
        if (branch.guards().contains(Expr.of("=", Expr.leaf("role").at(server), Expr.leaf("Leader")))) {
            known.put(Expr.leaf("log").at(server), Expr.leaf("termLog").at(MESSAGE.field("term")));
        }
        return value.replace(known);
    }

    /** A fact with the conditions that make it well-defined, and restricted to the sender's term if it reads the sender's state. */
    private Expr whileItHolds(Expr fact) {
        List<Expr> parts = new ArrayList<>();
        for (Expr part : fact.parts().toList().reversed()) {
            if (part.is(Expr.APPLY) && part.argument(0).is("termLog")) {
                parts.add(Expr.of("\\in", part.argument(1), Expr.leaf("Led")));
            } else if (part.is(Expr.APPLY)
                    && part.argument(0).is(Expr.APPLY)
                    && part.argument(0).mentions(List.of("log", "termLog"))) {
                parts.add(Expr.of("\\in", part.argument(1), Expr.of("DOMAIN", part.argument(0))));
            } else if (part.is("TermAt")) {
                parts.add(Expr.of(
                        "\\in", part.argument(1), Expr.of("..", Expr.leaf("0"), Expr.of("Len", part.argument(0)))));
            }
        }
        parts.removeIf(part -> !part.isClosed());
        parts.add(fact);
        if (!fact.mentions(tree.variables("Raft"))) {
            return Expr.and(parts);
        }
        Expr sender = MESSAGE.field("from");
        Expr stays = Expr.and(List.of(
                Expr.of("/=", Expr.leaf("role").at(sender), Expr.leaf("Follower")),
                Expr.of("=", Expr.leaf("currentTerm").at(sender), MESSAGE.field("term"))));
        return Expr.of("=>", stays, Expr.and(parts));
    }

    /**
     * The weakest preconditions of the invariants about the acting server. The history is taken to be unchanged, so each is about
     * one state, where the solver needs none of the step.
     */
    private List<Lemma> preconditions(Branch branch) {
        List<Lemma> all = new ArrayList<>();
        if (branch.call().type().isEmpty()) {
            return all;
        }
        Expr server = branch.call().server();
        BY_VARIABLE.forEach((variable, invariants) -> {
            for (Choice change : branch.changes(variable)) {
                Map<Expr, Expr> after = new HashMap<>();
                branch.updates()
                        .keySet()
                        .forEach(other -> after.put(Expr.leaf(other).at(server), branch.after(other)));
                after.put(Expr.leaf(variable).at(server), change.value());
                Expr guard = Expr.and(Lists.join(branch.guards(), change.guards()));
                for (String invariant : invariants) {
                    Expr formula = branch.call()
                            .forAll(Expr.of("=>", guard, at(invariant, server).replace(after)));
                    if (formula.isClosed()
                            && !formula.mentions(List.of(Expr.UNKNOWN.operator(), "LeaderCommit", "'"))) {
                        all.add(Lemma.proposed(branch.call().type(), formula.toString(), invariant, true));
                    }
                }
            }
        });
        return all;
    }

    /** An invariant of the form {@code \A i \in Server : P}, for one server. */
    private Expr at(String invariant, Expr server) {
        Expr whole = tree.defines(invariant)
                ? new ExprReader(_ -> false).body(Definition.of(tree, invariant))
                : Expr.UNKNOWN;
        if (!whole.is(Expr.FORALL)) {
            return Expr.UNKNOWN;
        }
        int count = whole.bound().size();
        Expr rest = count == 1
                ? whole.argument(1)
                : new Expr(
                        Expr.FORALL,
                        whole.arguments().subList(1, count + 1),
                        whole.bound().subList(1, count));
        return rest.replace(Map.of(Expr.leaf(whole.bound().getFirst()), server));
    }
}
