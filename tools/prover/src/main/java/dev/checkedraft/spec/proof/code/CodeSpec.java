package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.proof.smt.Kind;
import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.translation.Conjunct;
import dev.checkedraft.spec.proof.translation.Environment;
import dev.checkedraft.spec.proof.translation.Environment.Moment;
import dev.checkedraft.spec.proof.translation.Translation;
import dev.checkedraft.spec.proof.translation.Translator;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;

/** Translates the operators of RaftCode.tla, the core's specification, and turns its formulas into checks. */
record CodeSpec(SpecTree tree, Translator tla) {
    Translation value(String operator, Moment moment, List<Translation> arguments) {
        return tla.eval(tree.definition(operator).getBody(), environment(operator, moment, arguments));
    }

    Translation value(String operator) {
        return value(operator, Moment.BEFORE, List.of());
    }

    Term formula(String operator, List<Translation> arguments) {
        return tla.values.term(value(operator, Moment.BEFORE, arguments), Kinds.BOOL);
    }

    /** The formula of an operator without parameters; TRUE if RaftCode.tla does not define the operator. */
    Term optional(String operator) {
        return tree.knows(operator) ? formula(operator, List.of()) : Term.TRUE;
    }

    List<Conjunct> conjuncts(String operator, Moment moment, List<Translation> arguments) {
        return Conjunct.of(tla, tree.definition(operator).getBody(), environment(operator, moment, arguments));
    }

    /** Demands an operator's formula, with one check per conjunct so that a report can name the conjunct that fails. */
    void demand(SymbolicMachine machine, String operator, Moment moment, List<Translation> arguments) {
        demand(machine, operator, moment, arguments, List.of(), part -> List.of());
    }

    /**
     * Demands an operator's formula conjunct by conjunct, and attaches report lines from {@code details} to each check.
     *
     * @param whole the definitions whose conjuncts form a single check
     */
    void demand(
            SymbolicMachine machine,
            String operator,
            Moment moment,
            List<Translation> arguments,
            List<String> whole,
            Function<Conjunct, List<String>> details) {
        List<Conjunct> parts = new ArrayList<>();
        conjuncts(operator, moment, arguments).forEach(part -> split(part, parts));
        for (int from = 0, to; from < parts.size(); from = to) {
            SemanticNode first = parts.get(from).node();
            String definition = tree.definitionAround(first);
            boolean isWhole = whole.contains(definition);
            to = from + 1;
            while (isWhole
                    && to < parts.size()
                    && tree.definitionAround(parts.get(to).node()).equals(definition)) {
                to++;
            }
            List<Conjunct> some = parts.subList(from, to);
            machine.place = Nodes.place(first);
            machine.demand(
                    Term.and(some.stream().map(part -> part.formula(tla)).toList()),
                    isWhole ? definition : "in " + definition + ": " + tree.text(first),
                    some.stream()
                            .flatMap(part -> Lists.join(advice(part.node()), details.apply(part)).stream())
                            .distinct()
                            .toList(),
                    isWhole);
        }
    }

    /**
     * Report advice for an action-level {@code \E}, for which the solver must guess the witness that the code has
     * chosen. Empty for any other conjunct.
     */
    private static List<String> advice(SemanticNode conjunct) {
        boolean isChoice = Nodes.operator(conjunct).equals("$BoundedExists")
                && Nodes.level(conjunct) == LevelConstants.ActionLevel;
        return isChoice
                ? List.of("the solver may not find a witness for this \\E: make it a parameter of the action, and"
                        + " give the argument in RaftCode.tla")
                : List.of();
    }

    /**
     * Splits a conjunct further, under primes and universal quantifiers, and adds the pieces to {@code parts}. Dropping
     * a quantifier is sound, because the machine quantifies each check over its free variables.
     */
    private void split(Conjunct part, List<Conjunct> parts) {
        List<Conjunct> inner = inside(part);
        if (inner.isEmpty()) {
            parts.add(part);
        }
        for (Conjunct one : inner) {
            Supplier<Term> condition =
                    () -> Term.and(part.condition().get(), one.condition().get());
            split(new Conjunct(condition, one.node(), one.env()), parts);
        }
    }

    /**
     * The conjuncts directly under a prime, or under a universal quantifier over one integer or server. Empty for any
     * other formula.
     */
    private List<Conjunct> inside(Conjunct part) {
        String operator = Nodes.operator(part.node());
        if (operator.equals("'")) {
            return Conjunct.of(tla, Nodes.arguments(part.node())[0], part.env().at(Moment.AFTER));
        } else if (!operator.equals("$BoundedForall")) {
            return List.of();
        }
        OpApplNode all = (OpApplNode) part.node();
        FormalParamNode[][] names = all.getBdedQuantSymbolLists();
        Translation.Set set = tla.set(all.getBdedQuantBounds()[0], part.env());
        Kind kind = set.element();
        if (names.length != 1
                || names[0].length != 1
                || kind == null
                || !List.of(Kinds.INT, Kinds.SERVER).contains(kind)) {
            return List.of();
        }
        Translation one = new Translation.Scalar(
                tla.symbols.variable(names[0][0].getName().toString(), kind), kind);
        return Conjunct.of(tla, all.getArgs()[0], part.env().with(names[0][0], one)).stream()
                .map(inner -> new Conjunct(
                        () -> Term.and(set.has(one), inner.condition().get()), inner.node(), inner.env()))
                .toList();
    }

    Environment environment(String operator, Moment moment, List<Translation> arguments) {
        OpDefNode definition = tree.definition(operator);
        if (definition.getParams().length != arguments.size()) {
            throw new Refusal("RaftCode.tla: expected " + arguments.size() + " parameters of " + operator);
        }
        Environment env = Environment.of(moment);
        for (int k = 0; k < arguments.size(); k++) {
            env = env.with(definition.getParams()[k], arguments.get(k));
        }
        return env;
    }
}
