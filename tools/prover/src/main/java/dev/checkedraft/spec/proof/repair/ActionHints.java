package dev.checkedraft.spec.proof.repair;

import dev.checkedraft.spec.proof.expression.Expr;
import dev.checkedraft.spec.proof.expression.ExprText;
import dev.checkedraft.spec.proof.repair.Branch.Call;
import dev.checkedraft.spec.proof.smt.Lists;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Derives hints and case splits from an action's own terms. They are in the action's parameters, as a plan needs them. */
final class ActionHints {
    /** The most conditions of one action to split on. */
    private static final int MAX_CASES = 4;

    private final Map<String, Call> calls = new LinkedHashMap<>();
    private final Map<String, Set<String>> hints = new HashMap<>();
    private final Map<String, Set<String>> cases = new HashMap<>();
    private final Map<String, List<String>> ofMessages = new HashMap<>();

    /** @param renaming gives the proof's names in a text the spelling that they have in this variant */
    ActionHints(List<Branch> branches, List<Subject> subjects, UnaryOperator<String> renaming) {
        for (Subject subject : subjects) {
            if (!subject.name().equals(Subject.SERVER)) {
                ofMessages.put(subject.name(), ofMessage(subject).map(renaming).toList());
            }
        }
        for (Branch branch : branches) {
            String action = branch.call().action();
            calls.putIfAbsent(action, branch.call());
            Set<String> own = hints.computeIfAbsent(action, _ -> new LinkedHashSet<>());
            forMessage(branch.call().type()).forEach(hint -> own.add(inParameters(hint, action)));
            witnesses(branch).map(renaming).forEach(own::add);
            conditions(branch).forEach(cases.computeIfAbsent(action, _ -> new LinkedHashSet<>())::add);
        }
    }

    /** The entries and the acknowledgement at each index that a message names. */
    private static Stream<String> ofMessage(Subject subject) {
        if (subject.fillings("T").isEmpty() || subject.fillings("R").isEmpty()) {
            return Stream.empty();
        }
        Stream<String> ends = subject.fillings("E").stream().map(entries -> entries + "[Len(" + entries + ")]");
        return Stream.concat(
                ends,
                subject.fillings("K").stream()
                        .flatMap(index -> Stream.of(
                                "log[m.to][" + index + "]",
                                "termLog[m.term][" + index + "]",
                                "Acked(m.term, m.to, " + index + ")")));
    }

    /** What a new commit index or a new {@code matchIndex} may rest on. The solver tries such a term for an existential claim. */
    private static Stream<String> witnesses(Branch branch) {
        Expr server = branch.call().server();
        if (!isPlain(server) || branch.changes("commitIndex").isEmpty()) {
            return Stream.empty();
        }
        return Stream.of(
                        "Chosen(currentTerm[%1$s], commitIndex[%1$s])'",
                        "Acked(currentTerm[%1$s], %1$s, commitIndex[%1$s])'")
                .map(hint -> hint.formatted(server));
    }

    /** Whether the commit index or the log changes, and the conditions that choose their new values. */
    private static Stream<String> conditions(Branch branch) {
        Expr server = branch.call().server();
        List<String> changed = Stream.of("commitIndex", "log")
                .filter(variable -> isPlain(server) && !branch.changes(variable).isEmpty())
                .toList();
        Stream<String> choosing = changed.stream()
                .flatMap(variable -> branch.after(variable).parts())
                .filter(part -> part.is(Expr.IF))
                .map(choice -> choice.argument(0))
                .filter(ActionHints::isPlain)
                .map(Expr::toString);
        return Stream.concat(
                changed.stream().map(variable -> "%1$s[%2$s] = %1$s'[%2$s]".formatted(variable, server)), choosing);
    }

    /** Whether a plan can state an expression, which it cannot if the expression binds a name. */
    private static boolean isPlain(Expr expr) {
        return expr.parts().allMatch(part -> part.bound().isEmpty() && !ExprText.isBound(part.operator()))
                && !expr.mentions(
                        List.of(Expr.UNKNOWN.operator(), Expr.EXCEPT, Expr.RECORD, Expr.RECORDS, "SUBSET", "UNION"));
    }

    /** The type of the message that an action handles; empty if it handles none. */
    String handledBy(String action) {
        Call call = calls.get(action);
        return call == null ? "" : call.type();
    }

    List<String> hints(String action) {
        return List.copyOf(hints.getOrDefault(action, Set.of()));
    }

    /** The hints for a formula about a message {@code m} of this type. */
    List<String> forMessage(String type) {
        return ofMessages.getOrDefault(type, List.of());
    }

    List<String> cases(String action) {
        return cases.getOrDefault(action, Set.of()).stream().limit(MAX_CASES).toList();
    }

    /** An expression about a server {@code i} and a message {@code m}, in the parameters of an action. */
    String inParameters(String expression, String action) {
        Call call = calls.get(action);
        if (call == null || !isPlain(call.server())) {
            return expression;
        }
        Map<String, String> names = Map.of("i", call.server().toString(), "m", Objects.toString(call.message(), "m"));
        return ProofText.renamed(expression, names);
    }

    /** Every expression that a search may use, given those that the plan has. */
    Set<String> all(List<String> ofPlan) {
        Set<String> all = new LinkedHashSet<>();
        ofMessages.values().stream().flatMap(List::stream).sorted().forEach(all::add);
        for (String action : calls.keySet()) {
            all.addAll(Lists.join(hints(action), cases(action)));
            ofPlan.forEach(expression -> all.add(inParameters(expression, action)));
        }
        return all;
    }
}
