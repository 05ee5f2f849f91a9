package dev.checkedraft.spec.proof.translation;

import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.translation.Environment.Lazy;
import dev.checkedraft.spec.syntax.Nodes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;

/**
 * One conjunct of a formula, which must hold under a condition. The formula holds if all of its conjuncts do.
 *
 * @param condition translates, on demand, the conditions of the enclosing IFs, CASEs and implications
 */
public record Conjunct(Supplier<Term> condition, SemanticNode node, Environment env) {
    /** Splits a formula into conjuncts, expanding the definitions that it uses. Nothing is translated yet. */
    public static List<Conjunct> of(Translator translator, SemanticNode formula, Environment env) {
        List<Conjunct> parts = new ArrayList<>();
        new Conjunct(() -> Term.TRUE, formula, env).split(translator, parts);
        return parts;
    }

    public Term formula(Translator translator) {
        return Term.implies(condition.get(), translator.formula(node, env));
    }

    /** The translation of {@code e} if this conjunct is {@code variable' = e}; otherwise null. */
    public @Nullable Translation valueOf(String variable, Translator translator) {
        boolean assigns = Nodes.operator(node).equals("=")
                && Nodes.operator(Nodes.arguments(node)[0]).equals("'")
                && variable.equals(Nodes.variable(Nodes.arguments(Nodes.arguments(node)[0])[0]));
        return assigns ? translator.eval(Nodes.arguments(node)[1], env) : null;
    }

    private void split(Translator translator, List<Conjunct> parts) {
        switch (node) {
            case LetInNode let ->
                new Conjunct(condition, let.getBody(), Environment.let(let, env)).split(translator, parts);
            case SubstInNode instance ->
                new Conjunct(condition, instance.getBody(), Environment.substituted(instance, env))
                        .split(translator, parts);
            case OpApplNode application
            when !(env.find(application.getOperator()) instanceof Lazy) -> split(application, translator, parts);
            default -> parts.add(this);
        }
    }

    private void split(OpApplNode application, Translator translator, List<Conjunct> parts) {
        SemanticNode[] args = application.getArgs();
        OpDefNode definition = Nodes.ownDefinition(node);
        String name = Nodes.operator(node);
        if (definition != null && !definition.getInRecursive() && !translator.isNamed(name)) {
            Environment inner = Environment.parameters(definition.getParams(), args, env, env);
            new Conjunct(condition, definition.getBody(), inner).split(translator, parts);
        } else if (Nodes.isConjunction(node)) {
            for (SemanticNode arg : args) {
                given(() -> Term.TRUE, arg).split(translator, parts);
            }
        } else if (name.equals("=>") || name.equals("$IfThenElse")) {
            given(() -> translator.formula(args[0], env), args[1]).split(translator, parts);
            if (args.length == 3) {
                given(() -> Term.not(translator.formula(args[0], env)), args[2]).split(translator, parts);
            }
        } else if (name.equals("$Case") && Nodes.isOther(Nodes.arguments(args[args.length - 1])[0])) {
            // Require every arm whose guard is true, since TLA+ may choose any of them.
            List<Supplier<Term>> arms = new ArrayList<>();
            for (SemanticNode arm : args) {
                SemanticNode guard = Nodes.arguments(arm)[0];
                List<Supplier<Term>> others = List.copyOf(arms);
                Supplier<Term> applies = Nodes.isOther(guard)
                        ? () -> Term.not(
                                Term.or(others.stream().map(Supplier::get).toList()))
                        : () -> translator.formula(guard, env);
                arms.add(applies);
                given(applies, Nodes.arguments(arm)[1]).split(translator, parts);
            }
        } else {
            parts.add(this);
        }
    }

    private Conjunct given(Supplier<Term> more, SemanticNode part) {
        return new Conjunct(() -> Term.and(condition.get(), more.get()), part, env);
    }
}
