package dev.checkedraft.spec.proof.translation;

import dev.checkedraft.spec.proof.smt.Kind;
import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.smt.Theory;
import dev.checkedraft.spec.proof.translation.Environment.Moment;
import dev.checkedraft.spec.proof.translation.Translation.Scalar;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;

/** A spec prepared for translation: its syntax tree, and the types of its constants and variables. */
public final class TranslatedSpec {
    public final SpecTree tree;
    public final Kinds kinds;
    public final SpecConstants constants;
    private final Set<String> named;
    private final Translator.Factory translators;
    /** The types of the variables, sorted by variable name. */
    private final Map<String, Kind> variables = new LinkedHashMap<>();

    /**
     * Prepares a spec for translation.
     *
     * @param typing the operators, such as {@code TypeOK}, from which the variables' types are read
     * @param named the operators that get their own SMT symbols instead of being inlined
     */
    public TranslatedSpec(SpecTree tree, List<String> typing, Set<String> named) {
        this(tree, typing, named, Translator::new);
    }

    /** Prepares a spec with a custom translator factory, which tests use to inject bugs. */
    TranslatedSpec(SpecTree tree, List<String> typing, Set<String> named, Translator.Factory translators) {
        this.tree = tree;
        this.named = named;
        this.translators = translators;
        kinds = new Kinds(tree.recordNames());
        constants = SpecConstants.of(tree);
        Map<String, Kind> found = new LinkedHashMap<>();
        Translator translator = translator();
        for (String name : typing) {
            kinds(tree.definition(name).getBody(), Environment.of(Moment.BEFORE), translator, found);
        }
        for (String variable : tree.variables()) {
            Kind kind = found.get(variable);
            if (kind == null) {
                throw new UntranslatableException("none of " + typing + " declares the type of " + variable);
            }
            variables.put(variable, kind);
            if (kind instanceof Kind.SetOf set && set.element() instanceof Kind.Rec record && record.isUnion()) {
                kinds.addUnion(record);
            }
        }
    }

    public Translator translator() {
        return constants.translator(translators, kinds, named);
    }

    public Map<String, Kind> variables() {
        return variables;
    }

    /** The paths through a next-state relation. Each is named after the action that it takes. */
    public List<ActionPath> steps(ActionPath.Relation relation) {
        return ActionPath.all(this, relation, false);
    }

    /** The paths through an initial predicate: it is walked like an action that gives each variable its first value. */
    public List<ActionPath> initial(String init) {
        return ActionPath.all(this, new ActionPath.Relation(init, Set.of(), "", ""), true);
    }

    /** A translator for formulas about a single state. */
    public Translator state() {
        Translator translator = translator();
        variables.keySet().forEach(translator.symbols::reserve);
        variables.forEach((name, kind) ->
                translator.setVariable(Moment.BEFORE, name, translator.values.reified(kind, name, List.of())));
        return translator;
    }

    /** A translator for formulas about two arbitrary states, which need not be related by a step. */
    public Translator states() {
        Translator translator = state();
        variables.forEach((name, kind) ->
                translator.setVariable(Moment.AFTER, name, translator.values.reified(kind, name + "'", List.of())));
        return translator;
    }

    /**
     * Ground terms for the consistency check: each variable's next value at sample arguments. The solver instantiates
     * quantifiers only for terms that occur in a query, so it could otherwise miss a contradiction.
     */
    public List<Term> samples(Translator translator) {
        Map<String, Term> arguments = new HashMap<>();
        List<Term> samples = new ArrayList<>();
        variables.forEach((name, kind) -> {
            Translation value = translator.after(name);
            Kind of = kind;
            while (value instanceof Translation.Mapping function && of instanceof Kind.Fun type) {
                value = function.at(sample(type.argument(), arguments, translator));
                of = type.result();
            }
            if (value instanceof Translation.Set set && of instanceof Kind.SetOf type) {
                samples.add(set.has(sample(type.element(), arguments, translator)));
            } else if (value instanceof Scalar scalar) {
                samples.add(scalar.term());
            }
        });
        for (String quorum : List.of("ElectionQuorum", "CommitQuorum")) {
            if (constants.isBuiltIn(quorum)) {
                // The translation extends the function to all integers. An ASSUME about its whole domain
                // may be contradictory for the added sizes.
                samples.add(Term.apply(quorum, Term.INT, Term.number(0)));
                samples.add(Term.apply(quorum, Term.INT, Term.number(-1)));
            }
        }
        return samples;
    }

    private static Translation sample(Kind kind, Map<String, Term> known, Translator translator) {
        List<Term> terms = kind.flat().stream()
                .map(part -> known.computeIfAbsent(part.sort(), sort -> translator.symbols.constant("some", sort)))
                .toList();
        return TypedValues.unflat(kind, terms.iterator());
    }

    /** Translates the assumption that {@link SpecTree#assumptions} lists under this name. */
    public Term assumption(String name, Translator translator) {
        return Assumption.named(tree, name).formula(translator);
    }

    /**
     * The background theory for the types of the variables.
     *
     * @param servers the number of servers; 0 for any number
     */
    public Theory theory(int servers) {
        List<String> elements = new ArrayList<>();
        variables.values().forEach(kind -> elements(kind, elements));
        return Theory.of(elements, servers);
    }

    /** Adds the sorts of all elements of sequences in a type. */
    private static void elements(Kind kind, List<String> elements) {
        if (kind instanceof Kind.Seq sequence
                && !elements.contains(sequence.element().sort())) {
            elements.add(sequence.element().sort());
            elements(sequence.element(), elements);
        } else if (kind instanceof Kind.Rec record) {
            record.fields().values().forEach(field -> elements(field, elements));
        } else if (kind instanceof Kind.SetOf set) {
            elements(set.element(), elements);
        } else if (kind instanceof Kind.Fun function) {
            elements(function.result(), elements);
        } else if (kind instanceof Kind.Tuple tuple) {
            tuple.parts().forEach(part -> elements(part, elements));
        }
    }

    /**
     * Finds types in conjuncts of the form {@code v \in S}, {@code v \subseteq S} and {@code \A x \in D : v[x] \in S}.
     */
    private static void kinds(SemanticNode node, Environment env, Translator translator, Map<String, Kind> found) {
        if (node instanceof SubstInNode instance) {
            kinds(instance.getBody(), Environment.substituted(instance, env), translator, found);
        }
        OpDefNode definition = Nodes.ownDefinition(node);
        if (definition != null && Nodes.arguments(node).length == 0) {
            kinds(definition.getBody(), env, translator, found);
        }
        if (Nodes.isConjunction(node)) {
            Stream.of(Nodes.arguments(node)).forEach(part -> kinds(part, env, translator, found));
            return;
        }
        String name = Nodes.operator(node);
        if (name.equals("\\in") || name.equals("\\subseteq")) {
            SemanticNode[] args = Nodes.arguments(node);
            String variable = Nodes.variable(args[0]);
            Kind kind = variable == null ? null : translator.set(args[1], env).element();
            if (variable != null && kind != null) {
                found.put(variable, name.equals("\\in") ? kind : new Kind.SetOf(kind));
            }
        } else if (name.equals("$BoundedForall")
                && Nodes.arguments(node)[0] instanceof OpApplNode in
                && Nodes.operator(in).equals("\\in")
                && Nodes.operator(in.getArgs()[0]).equals("$FcnApply")) {
            String variable = Nodes.variable(Nodes.arguments(in.getArgs()[0])[0]);
            Kind kind = variable == null
                    ? null
                    : translator.set(in.getArgs()[1], env).element();
            if (variable != null && kind != null) {
                found.put(variable, new Kind.Fun(Kinds.INT, kind, true));
            }
        }
    }
}
