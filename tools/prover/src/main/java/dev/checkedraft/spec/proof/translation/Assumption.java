package dev.checkedraft.spec.proof.translation;

import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.translation.Environment.Moment;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import tla2sany.semantic.AssumeNode;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;

/**
 * A hypothesis about a spec's constants: an ASSUME, or a conjunct of one.
 *
 * @param name the name of the ASSUME; the text of an unnamed ASSUME or of a conjunct
 * @param formulas the formulas that are assumed. There are several if unnamed ASSUMEs have the same text, since that text may
 *     mean different things in different modules
 */
public record Assumption(String name, List<SemanticNode> formulas, Environment env) {
    /** The assumption that {@link SpecTree#assumptions} lists under this name. */
    public static Assumption named(SpecTree tree, String name) {
        List<SemanticNode> formulas = formulas(tree, SpecConstants.moduleOf(tree), name);
        if (formulas.isEmpty()) {
            throw new UntranslatableException("the spec has no ASSUME " + name);
        }
        return new Assumption(name, formulas, Environment.of(Moment.BEFORE));
    }

    /**
     * An assumption of an instantiated module, which the instantiating module has to prove.
     *
     * @param name the assumption's name in the instantiated module
     */
    public static Assumption named(SpecTree tree, SubstInNode instance, String name) {
        List<SemanticNode> formulas = formulas(tree, instance.getInstantiatedModule(), name);
        if (formulas.isEmpty()) {
            throw new UntranslatableException(instance.getInstantiatedModule().getName() + " has no ASSUME " + name);
        }
        return new Assumption(name, formulas, Environment.of(Moment.BEFORE)).in(instance);
    }

    /** A conjunct of an ASSUME. */
    public static Assumption of(SpecTree tree, SemanticNode conjunct) {
        return new Assumption(tree.text(conjunct), List.of(conjunct), Environment.of(Moment.BEFORE));
    }

    /** The ASSUMEs of a module and of the modules that it extends, each as its own assumption. */
    public static List<Assumption> all(SpecTree tree) {
        return Stream.of(SpecConstants.moduleOf(tree).getAssumptions())
                .distinct()
                .map(one -> new Assumption(nameOf(tree, one), List.of(one.getAssume()), Environment.of(Moment.BEFORE)))
                .toList();
    }

    private static List<SemanticNode> formulas(SpecTree tree, ModuleNode module, String name) {
        return Stream.of(module.getAssumptions())
                .filter(one -> nameOf(tree, one).equals(name))
                .<SemanticNode>map(AssumeNode::getAssume)
                .distinct()
                .toList();
    }

    private static String nameOf(SpecTree tree, AssumeNode assumption) {
        return assumption.getDef() == null
                ? tree.text(assumption.getAssume())
                : assumption.getDef().getName().toString();
    }

    /** This assumption of an instantiated module, with the instance's substitutions. */
    public Assumption in(SubstInNode instance) {
        return new Assumption(name, formulas, Environment.substituted(instance, env));
    }

    /** The conjuncts, including those in definitions without parameters, as in {@code ASSUME ConstantsOK}. */
    public List<SemanticNode> conjuncts() {
        return formulas.stream().flatMap(Assumption::conjuncts).toList();
    }

    static Stream<SemanticNode> conjuncts(SemanticNode formula) {
        return Nodes.conjuncts(formula).stream().flatMap(part -> {
            OpDefNode definition = Nodes.ownDefinition(part);
            return definition != null && definition.getArity() == 0 && !definition.getInRecursive()
                    ? conjuncts(definition.getBody())
                    : Stream.of(part);
        });
    }

    public Term formula(Translator translator) {
        return translated(translator, formula -> translator.formula(formula, env));
    }

    /** The condition that this assumption is well-defined. */
    public Term isDefined(Translator translator) {
        return translated(translator, formula -> new Definedness(translator, Set.of()).ofWhole(formula, env));
    }

    private Term translated(Translator translator, Function<SemanticNode, Term> translation) {
        translator.isAssumption = true;
        try {
            return Term.and(formulas.stream().map(translation).toList());
        } finally {
            translator.isAssumption = false;
        }
    }
}
