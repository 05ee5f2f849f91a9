package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.Plan.Sort;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.translation.Environment;
import dev.checkedraft.spec.proof.translation.Translator;
import dev.checkedraft.spec.syntax.Nodes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;

/** A formula of the form {@code P /\ [][A]_v}, split into its claims about the initial state and about each step. */
public record TemporalFormula(List<Part> initial, List<Part> always) {
    /** A conjunct, with the environment that gives its names a meaning. */
    public record Part(SemanticNode node, Environment env) {}

    public static TemporalFormula of(SemanticNode node) {
        TemporalFormula temporal = new TemporalFormula(new ArrayList<>(), new ArrayList<>());
        temporal.add(node, Environment.of(Environment.Moment.BEFORE));
        return temporal;
    }

    private void add(SemanticNode node, Environment env) {
        if (node instanceof SubstInNode instance) {
            add(instance.getBody(), Environment.substituted(instance, env));
        } else if (node instanceof OpApplNode application && application.getLevel() >= LevelConstants.TemporalLevel) {
            SemanticNode[] args = application.getArgs();
            OpDefNode definition = Nodes.definition(node);
            if (Nodes.operator(node).equals("[]")) {
                always.add(new Part(args[0], env));
            } else if (Nodes.isConjunction(node)) {
                Stream.of(args).forEach(arg -> add(arg, env));
            } else if (definition != null && Stream.of(args).noneMatch(TemporalFormula::hasAlways)) {
                add(definition.getBody(), Environment.parameters(definition.getParams(), args, env, env));
            } else {
                throw Nodes.unknown(node, "a temporal formula other than P /\\ [][A]_v");
            }
        } else if (hasAlways(node)) {
            throw Nodes.unknown(node, "a temporal formula other than P /\\ [][A]_v");
        } else {
            (isActionLevel(node) ? always : initial).add(new Part(node, env));
        }
    }

    private static boolean hasAlways(SemanticNode node) {
        return Nodes.uses(node, List.of("[]"));
    }

    private static boolean isActionLevel(SemanticNode node) {
        return node instanceof LevelNode formula && formula.getLevel() == LevelConstants.ActionLevel;
    }

    /**
     * Says why a definition cannot be a claim of this sort; null if it can. A step claim without a prime would be
     * checked only in the initial state, or only in states that have a successor. An invariant with a prime would be
     * assumed of the very step for which it is to be proved.
     */
    static @Nullable String mismatch(OpDefNode definition, @Nullable Sort sort) {
        if (sort != Sort.STEP) {
            return definition.getLevel() > LevelConstants.VariableLevel
                    ? "is declared as a state predicate, but is an action formula: should its sort" + " be \"step\"?"
                    : null;
        }
        List<Part> always = of(definition.getBody()).always;
        return always.isEmpty() || !always.stream().allMatch(part -> isActionLevel(part.node))
                ? "is declared as an action formula, but has no primed variable: should its sort be" + " \"invariant\"?"
                : null;
    }

    /**
     * Whether every conjunct under {@code []} has the form {@code [A]_v}. The formula then also holds for stuttering
     * steps, which plans do not cover.
     */
    boolean allowsStuttering() {
        return always.stream().allMatch(part -> Nodes.operator(part.node).equals("$SquareAct"));
    }

    List<Part> parts() {
        return Lists.join(initial, always);
    }

    public Term initially(Translator translator) {
        return conjunction(initial, translator);
    }

    public Term always(Translator translator) {
        return conjunction(always, translator);
    }

    private static Term conjunction(List<Part> parts, Translator translator) {
        return Term.and(parts.stream()
                .map(part -> translator.formula(part.node, part.env))
                .toList());
    }
}
