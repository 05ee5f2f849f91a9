package dev.checkedraft.spec.proof.repair;

import dev.checkedraft.spec.proof.Definition;
import dev.checkedraft.spec.proof.ExprReader;
import dev.checkedraft.spec.proof.expression.Expr;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.syntax.SpecTree;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * One way through an action of Raft.tla, as expressions in the action's parameters. The repair derives lemmas, hints and case
 * splits from it. An inaccurate branch can only lead to a useless proposal.
 *
 * @param call how {@code Next} calls the action
 * @param guards the conditions on the state before the step
 * @param updates the new value of each variable that the branch assigns
 */
record Branch(Call call, List<Expr> guards, Map<String, Expr> updates) {
    private static final String MESSAGES = "messages";

    /** An action with more branches is cut off. */
    private static final int MAX_BRANCHES = 64;

    /**
     * A call of an action in {@code Next}.
     *
     * @param arguments the value of each parameter, in the names that {@code scope} binds
     * @param scope the enclosing existential quantifiers, outermost first
     * @param type the type of the message that the action handles; empty if it handles none
     */
    record Call(String action, Map<Expr, Expr> arguments, List<Expr> scope, String type) {
        /** The parameter for the acting server, which comes first by convention. */
        Expr server() {
            Expr message = message();
            return parameters().stream()
                    .filter(name -> !Objects.equals(name, message))
                    .findFirst()
                    .orElse(message == null ? Expr.UNKNOWN : message.field("to"));
        }

        /** The parameter for the handled message; null if there is none. */
        @Nullable
        Expr message() {
            return parameters().stream()
                    .filter(name ->
                            scope.stream().anyMatch(binder -> binds(binder, arguments.getOrDefault(name, name))))
                    .findFirst()
                    .orElse(null);
        }

        private List<Expr> parameters() {
            return new ArrayList<Expr>(arguments.keySet());
        }

        private static boolean binds(Expr binder, Expr name) {
            int position = binder.bound().indexOf(name.operator());
            return position >= 0 && binder.argument(position).is(MESSAGES);
        }

        /** A formula in the parameters, stated for every call of the action. */
        Expr forAll(Expr formula) {
            Expr all = formula.replace(arguments);
            for (Expr binder : scope.reversed()) {
                List<Expr> parts = new ArrayList<>(binder.arguments());
                parts.replaceAll(set -> set.is(MESSAGES) && !type.isEmpty() ? Expr.of("Sent", Expr.string(type)) : set);
                parts.set(parts.size() - 1, all);
                all = new Expr(Expr.FORALL, parts, binder.bound());
            }
            return all;
        }
    }

    /** A value that an expression has under some conditions. */
    record Choice(List<Expr> guards, Expr value) {
        /** The values of an expression that chooses by IF, Max or Min. */
        static List<Choice> of(Expr value) {
            boolean isMax = value.is("Max");
            if (value.is(Expr.IF)) {
                return either(value.argument(0), value.argument(1), value.argument(2));
            } else if ((isMax || value.is("Min")) && value.arguments().size() == 2) {
                return either(
                        Expr.of(isMax ? "<" : ">", value.argument(0), value.argument(1)),
                        value.argument(1),
                        value.argument(0));
            }
            return List.of(new Choice(List.of(), value));
        }

        private static List<Choice> either(Expr condition, Expr yes, Expr no) {
            return Stream.concat(
                            of(yes).stream().map(one -> one.given(condition)),
                            of(no).stream().map(one -> one.given(condition.negated())))
                    .toList();
        }

        private Choice given(Expr condition) {
            return new Choice(Lists.join(condition.conjuncts(), guards), value);
        }
    }

    /** The branches of all actions of a spec. */
    static List<Branch> of(SpecTree tree) {
        List<Call> calls = new ArrayList<>();
        ExprReader ofNext = new ExprReader(Definition::dispatches);
        addCalls(tree, ofNext.body(Definition.of(tree, "Next")), List.of(), "", calls);
        ExprReader reader = new ExprReader(definition -> definition.isAction() || definition.isRecord());
        return calls.stream()
                .flatMap(call -> new Branch(call, List.of(), Map.of())
                        .then(reader.body(Definition.of(tree, call.action))).stream())
                .toList();
    }

    private static void addCalls(SpecTree tree, Expr next, List<Expr> scope, String type, List<Call> calls) {
        switch (next.operator()) {
            case Expr.OR -> next.arguments().forEach(part -> addCalls(tree, part, scope, type, calls));
            case Expr.EXISTS ->
                addCalls(tree, next.arguments().getLast(), Lists.join(scope, List.of(next)), type, calls);
            case Expr.AND -> addCalls(tree, next.arguments().getLast(), scope, typeIn(next.argument(0), type), calls);
            case Expr.IF -> {
                addCalls(tree, next.argument(1), scope, typeIn(next.argument(0), type), calls);
                addCalls(tree, next.argument(2), scope, type, calls);
            }
            default -> {
                if (tree.defines(next.operator())
                        && !Definition.of(tree, next.operator()).isStandard()
                        && next.operator().matches("\\w+")) {
                    Map<Expr, Expr> arguments = new LinkedHashMap<>();
                    for (String parameter : Definition.of(tree, next.operator()).parameters()) {
                        arguments.put(Expr.leaf(parameter), next.argument(arguments.size()));
                    }
                    calls.add(new Call(next.operator(), arguments, scope, type));
                }
            }
        }
    }

    /** The message type that a condition such as {@code m.type = "Heartbeat"} selects, or else {@code known}. */
    private static String typeIn(Expr condition, String known) {
        boolean selects = condition.is("=")
                && condition.argument(0).is(Expr.FIELD)
                && condition.argument(0).argument(1).is("type");
        return selects ? condition.argument(1).operator().replace("\"", "") : known;
    }

    private static boolean isAction(Expr formula) {
        return formula.mentions(List.of("'", "UNCHANGED"));
    }

    /** The branches that continue this one with a conjunct of the action. */
    private List<Branch> then(Expr conjunct) {
        if (conjunct.equals(Expr.UNKNOWN)) {
            return List.of();
        } else if (!isAction(conjunct)) {
            return List.of(new Branch(call, Lists.join(guards, conjunct.conjuncts()), updates));
        }
        return switch (conjunct.operator()) {
            case Expr.AND -> {
                List<Branch> all = List.of(this);
                for (Expr part : conjunct.arguments()) {
                    all = all.stream()
                            .flatMap(branch -> branch.then(part).stream())
                            .limit(MAX_BRANCHES)
                            .toList();
                }
                yield all;
            }
            case Expr.OR ->
                conjunct.arguments().stream()
                        .flatMap(part -> then(part).stream())
                        .toList();
            case Expr.IF ->
                Lists.join(
                        then(Expr.and(List.of(conjunct.argument(0), conjunct.argument(1)))),
                        conjunct.argument(2).equals(Expr.UNKNOWN)
                                ? List.of()
                                : then(Expr.and(List.of(conjunct.argument(0).negated(), conjunct.argument(2)))));
            case "=" -> {
                Map<String, Expr> more = new LinkedHashMap<>(updates);
                if (conjunct.argument(0).is("'")) {
                    more.put(conjunct.argument(0).argument(0).operator(), conjunct.argument(1));
                }
                yield List.of(new Branch(call, guards, more));
            }
            default -> List.of(this);
        };
    }

    /** A variable's value at the acting server after the step. */
    Expr after(String variable) {
        return updates.getOrDefault(variable, Expr.leaf(variable)).at(call.server());
    }

    /** The values that a variable may get at the acting server, apart from the one that it has. */
    List<Choice> changes(String variable) {
        Expr old = Expr.leaf(variable).at(call.server());
        return Choice.of(after(variable)).stream()
                .filter(choice -> !choice.value.equals(old))
                .toList();
    }

    /** The records of the messages that the branch sends. */
    List<Expr> sent() {
        return Stream.ofNullable(updates.get(MESSAGES))
                .flatMap(Expr::parts)
                .filter(part -> part.is(Expr.RECORD) && part.fields().containsKey("type"))
                .toList();
    }
}
