package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.FailingPart;
import dev.checkedraft.spec.evaluation.TlcFormulas;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.variant.FormulaWalks;
import dev.checkedraft.spec.variant.ShippedNames;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;
import tlc2.tool.EvalControl;
import tlc2.tool.TLCState;
import tlc2.util.Context;

/** One conjunct of a theorem or of the inductive invariant, which is evaluated along a run. */
final class Property {
    /** Thrown for a temporal formula that single states and steps cannot decide. The message begins with its place. */
    static final class UnsupportedForm extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        private UnsupportedForm(SemanticNode formula) {
            super(
                    Nodes.place(formula)
                            + ": only Spec => []P and Spec => [][A]_v are checked, with HistorySpec for a property of the history");
        }
    }

    final String name;
    final SemanticNode formula;
    final boolean isLemma;

    /** Whether this is a user's formula, which {@link FormulaWalks} has added. */
    final boolean isGoal;

    /**
     * Whether this is a lemma of the proof that a model lists, but no theorem states. Such a lemma is slow, and is
     * evaluated only at the end of some runs.
     */
    final boolean isSampled;

    /** Whether the formula is under {@code []}. */
    final boolean isAlways;

    private final boolean isOfProof;
    private final LoadedSpec spec;
    private final BitSet reads;

    /**
     * @param isAlways whether the formula is under {@code []}
     * @param isListed whether the property comes from a model's configuration
     */
    Property(LoadedSpec spec, String name, SemanticNode formula, boolean isAlways, boolean isListed) {
        this.spec = spec;
        this.name = name;
        this.formula = formula;
        this.isAlways = isAlways;
        isOfProof = LoadedSpec.isOfProof(formula);
        isSampled = isOfProof && isListed;
        isGoal = FormulaWalks.isGoal(name);
        isLemma = !isGoal && (isOfProof || ShippedNames.LEMMAS.contains(name));
        reads = spec.reads(formula);
    }

    /** The conjuncts of this property, each as a property with the same name. */
    List<Property> conjuncts() {
        return Nodes.conjuncts(formula).stream()
                .map(part -> new Property(spec, name, part, isAlways, isSampled))
                .toList();
    }

    boolean readsMessages() {
        return reads.stream().anyMatch(k -> spec.variables.get(k).equals(MessageUses.MESSAGES));
    }

    boolean readsHistory() {
        return reads.stream().anyMatch(k -> !spec.ownVariables.contains(spec.variables.get(k)));
    }

    /** Whether this property holds at the end of a run, given that it held before. Throws if TLC cannot evaluate it. */
    boolean holds(Run run) {
        if (isOfProof) {
            ProofHistory.record(run, spec);
        }
        return holds(formula, Context.Empty, isAlways, run);
    }

    /**
     * Whether this property needs evaluating after the last step of a run.
     *
     * @param isThorough false to skip lemmas, and steps that change none of the property's variables
     */
    boolean isDue(Run run, boolean isThorough) {
        if (isOfProof) {
            return isGoal || (isThorough && !isSampled);
        }
        return isThorough
                ? run.length == 0 || isAboutSteps() || run.changesAny(reads)
                : !isLemma && run.changesAny(reads);
    }

    private boolean isAboutSteps() {
        return Nodes.level(formula) >= LevelConstants.ActionLevel;
    }

    private boolean holds(SemanticNode node, Context context, boolean always, Run run) {
        int level = Nodes.level(node);
        if (level < LevelConstants.ActionLevel) {
            return (!always && run.length > 0)
                    || LoadedSpec.isTrue(spec.value(node, context, run.state, TLCState.Empty));
        } else if (level == LevelConstants.ActionLevel) {
            return run.length == 0 || LoadedSpec.isTrue(spec.value(node, context, run.before(), run.state));
        } else if (node instanceof LetInNode let) {
            return holds(let.getBody(), context, always, run);
        } else if (node instanceof SubstInNode instance) {
            return holds(instance.getBody(), TlcFormulas.within(spec.tool, instance, context), always, run);
        }
        OpDefNode definition = Nodes.ownDefinition(node);
        if (definition != null && Nodes.children(node).stream().allMatch(Property::isConstant)) {
            Context inner = spec.tool.getOpContext(definition, ((OpApplNode) node).getArgs(), context, false);
            return holds(definition.getBody(), inner, always, run);
        }
        String operator = Nodes.operator(node);
        if (operator.equals("[]")) {
            return holds(Nodes.arguments(node)[0], context, true, run);
        } else if (Nodes.isConjunction(node)) {
            return Stream.of(Nodes.arguments(node)).allMatch(part -> holds(part, context, always, run));
        } else if (operator.equals("=>") && isConstant(Nodes.arguments(node)[0])) {
            return !holds(Nodes.arguments(node)[0], context, true, run)
                    || holds(Nodes.arguments(node)[1], context, always, run);
        } else if (operator.equals("$BoundedForall")
                && Nodes.bounds((OpApplNode) node).stream().allMatch(Property::isConstant)) {
            return Solver.instances(spec.tool.contexts(
                            (OpApplNode) node, context, run.state, TLCState.Empty, EvalControl.Clear))
                    .stream()
                    .allMatch(inner -> holds(Nodes.arguments(node)[0], inner, always, run));
        }
        throw new UnsupportedForm(node);
    }

    static boolean isConstant(SemanticNode node) {
        return Nodes.level(node) == LevelConstants.ConstantLevel;
    }

    /** Says which part is false at the end of a run, if the formula is simple enough. */
    List<String> explain(Run run) {
        FailingPart part = failingPart(run);
        return part != null && part.isFalse() ? part.lines() : List.of();
    }

    @Nullable
    FailingPart failingPart(Run run) {
        return new TlcFormulas(spec.tool, spec.sources, isAboutSteps() ? run.before() : run.state, run.state)
                .detailedFailure(formula, Context.Empty);
    }
}
