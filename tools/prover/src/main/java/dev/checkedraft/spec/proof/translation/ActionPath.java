package dev.checkedraft.spec.proof.translation;

import dev.checkedraft.spec.proof.smt.Kind;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.translation.Environment.Lazy;
import dev.checkedraft.spec.proof.translation.Environment.Moment;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.SymbolNode;

/**
 * One path through a next-state relation or an initial predicate: its guards, and the variables' values after it.
 *
 * <p>Each disjunction, IF and CASE between actions is a choice point. {@link #all} enumerates the paths depth first. It
 * walks the syntax tree from the root once per path, and replays a list of choices to reach the next unexplored option.
 */
public final class ActionPath {
    /** A conjunct {@code variable' = value}. {@code known} is true if it is part of {@link Relation#known}. */
    private record Equation(String variable, SemanticNode value, Environment env, boolean known) {}

    /** A guard's formula, with a function that generates the guard's well-definedness condition. */
    private record Guard(Term formula, Function<Definedness, Term> defined) {}

    /** A guard that mentions the next state. It is translated after the walk, once the primed variables are defined. */
    private record PrimedGuard(SemanticNode guard, Environment env, boolean known) {}

    /**
     * A conjunct of the step, recorded to check that a proof module does not restrict the spec's steps.
     *
     * @param variable the variable that the conjunct assigns; null if the conjunct is not an assignment
     * @param definitions the parameterless definitions that enclose the conjunct
     */
    private record Constraint(@Nullable String variable, Set<String> definitions, String text) {}

    /**
     * What encloses a node of the walk.
     *
     * @param definitions the enclosing parameterless definitions
     * @param isInKnown whether the node is inside {@link Relation#known}
     * @param isChoosing whether a definition that the node applies gives the action its name
     */
    private record Position(Set<String> definitions, boolean isInKnown, boolean isChoosing) {
        Position inConjunct() {
            return new Position(definitions, isInKnown, false);
        }
    }

    /**
     * The next-state relation to split into paths.
     *
     * @param whole the operator that defines the relation
     * @param actions the operators whose disjuncts give the actions their names
     * @param known the operator of an inherited relation that is already proved well-defined; "" for none
     * @param history the default update of the history variables; "" for none. If it is set, each action X is conjoined
     *     with XHistory, applied to the same arguments, or with this operator if there is no XHistory
     */
    public record Relation(String whole, Set<String> actions, String known, String history) {}

    public final Translator translator;
    /** The conditions that select this path, as written in the spec. */
    public final List<String> conditions = new ArrayList<>();

    public final List<Term> guards = new ArrayList<>();
    /** The guards that do not depend on the state after the step. */
    public final List<Term> guardsBefore = new ArrayList<>();
    /** For each variable, the condition that its new value has the variable's type. Trivial conditions are omitted. */
    public final Map<String, Term> typeConditions = new LinkedHashMap<>();
    /** The parameterless definitions that this path goes through, all of which are therefore true of the step. */
    public final Set<String> passed = new LinkedHashSet<>();

    /** The variables in dependency order: each comes after the variables whose new values it reads. */
    public final List<String> order = new ArrayList<>();

    private final SpecTree tree;
    private final Relation relation;
    /** The option to take at each choice point. The walk has used the first {@link #choicesMade} of them. */
    private final List<Integer> choices;

    private int choicesMade;
    /** The choice prefixes of the paths that remain to be walked, with the next one on top. */
    private final Deque<List<Integer>> pending;

    /** The guards on the current state, except for those in {@link Relation#known}. */
    private final List<Guard> ownGuards = new ArrayList<>();

    /** The guards on the next state, except for those in {@link Relation#known}. */
    private final List<Guard> ownLaterGuards = new ArrayList<>();

    /** The variables whose new values some guard depends on, directly or through other new values. */
    private final Set<String> readByGuards = new LinkedHashSet<>();

    private final List<PrimedGuard> laterGuards = new ArrayList<>();
    private final Set<String> unchanged = new LinkedHashSet<>();
    private final List<Equation> equations = new ArrayList<>();
    private String action;
    /** The action's argument expressions, which are passed on to its history operator. */
    private SemanticNode[] arguments = {};

    private Environment argumentsEnv = Environment.of(Moment.BEFORE);
    /** Whether no arm of a CASE applies, so that the spec leaves the step unspecified. */
    private boolean undefined;
    /** Whether the CASE without an applicable arm is part of {@link Relation#known}. */
    private boolean isKnownImpossible;

    /** Whether the walk has entered {@link Relation#known} at any point. */
    private boolean isKnown;

    private final List<Constraint> constraints = new ArrayList<>();

    /** Whether this is a path through the initial predicate, whose equations assign unprimed variables. */
    private final boolean isInitial;

    private ActionPath(TranslatedSpec spec, Relation relation, boolean isInitial, Deque<List<Integer>> pending) {
        this.translator = isInitial ? spec.translator() : spec.state();
        this.isInitial = isInitial;
        this.tree = spec.tree;
        this.relation = relation;
        this.choices = new ArrayList<>(pending.pop());
        this.pending = pending;
        this.action = isInitial ? relation.whole : "";
    }

    /** All paths through a next-state relation or an initial predicate. */
    static List<ActionPath> all(TranslatedSpec spec, Relation relation, boolean isInitial) {
        List<ActionPath> steps = new ArrayList<>();
        Deque<List<Integer>> pending = new ArrayDeque<>(List.of(List.of()));
        while (!pending.isEmpty()) {
            ActionPath step = new ActionPath(spec, relation, isInitial, pending);
            try {
                Moment moment = isInitial ? Moment.AFTER : Moment.BEFORE;
                Position top = new Position(Set.of(relation.whole), false, relation.actions.contains(relation.whole));
                step.walk(spec.tree.definition(relation.whole).getBody(), Environment.of(moment), top);
                step.walkHistory();
                step.finish(spec.variables());
            } catch (UntranslatableException e) {
                throw e.in(step.action);
            }
            steps.add(step);
        }
        return steps;
    }

    public String action() {
        return action;
    }

    @Override
    public String toString() {
        return action + (conditions.isEmpty() ? "" : " where " + String.join(", ", conditions));
    }

    /** Whether this path takes a step of the inherited relation, {@link Relation#known}. */
    public boolean isKnown() {
        return isKnown;
    }

    /**
     * The text of the step's conjuncts that lie outside the given definitions and could restrict the step. The sole
     * assignment to a variable does not count. If the result is empty, the step adds only history variables to those
     * definitions.
     */
    public List<String> demandsBeyond(Set<String> some) {
        return constraints.stream()
                .filter(one -> Collections.disjoint(one.definitions, some))
                .filter(one -> !isOnlyValue(one))
                .map(Constraint::text)
                .toList();
    }

    /** Whether the step assigns a variable outside all of the given definitions. */
    public boolean assignsBeyond(Set<String> some, String variable) {
        return constraints.stream()
                .anyMatch(one -> variable.equals(one.variable) && Collections.disjoint(one.definitions, some));
    }

    /** Whether a conjunct assigns a variable that no other conjunct of the step assigns. */
    @SuppressWarnings("ReferenceEquality") // two parts of a step can have the same text
    private boolean isOnlyValue(Constraint one) {
        String variable = one.variable;
        return variable != null
                && constraints.stream().noneMatch(other -> other != one && variable.equals(other.variable));
    }

    /** Whether the step lists all of these variables under UNCHANGED. */
    public boolean leaves(Collection<String> variables) {
        return unchanged.containsAll(variables);
    }

    /** The values of the step's local names: action parameters, existentially bound names and LET definitions. */
    public Map<String, Translation> names() {
        return translator.constantNames;
    }

    public boolean isUndefined() {
        return undefined;
    }

    /** Whether this path reaches a CASE without an applicable arm that the inherited proof has already ruled out. */
    public boolean isKnownImpossible() {
        return isKnownImpossible;
    }

    /** The condition that each guard on the current state is well-defined, given that the guards before it hold. */
    public Term guardsAreDefined() {
        return inOrder(ownGuards);
    }

    /** The condition that the guards on the next state are well-defined, and so are the new values that they read. */
    public Term laterGuardsAreDefined() {
        return Term.and(effectsAreDefined(true), inOrder(ownLaterGuards));
    }

    /** The condition that the new values that no guard reads are well-defined. Its proof may assume all guards. */
    public Term effectsAreDefined() {
        return effectsAreDefined(false);
    }

    private Term inOrder(List<Guard> some) {
        Definedness definedness = new Definedness(translator, Set.of());
        List<Term> defined = new ArrayList<>();
        List<Term> before = new ArrayList<>();
        for (Guard guard : some) {
            defined.add(Term.implies(Term.and(before), guard.defined.apply(definedness)));
            before.add(guard.formula);
        }
        return Term.and(defined);
    }

    private Term effectsAreDefined(boolean areTested) {
        Definedness definedness = new Definedness(translator, Set.of());
        return Term.and(equations.stream()
                .filter(equation -> !equation.known && readByGuards.contains(equation.variable) == areTested)
                .map(equation -> definedness.ofWhole(equation.value, equation.env))
                .toList());
    }

    // ------------------------------------------------------------------------------------------------------- walking

    private void walk(SemanticNode node, Environment env, Position at) {
        switch (node) {
            case LetInNode let -> walk(let.getBody(), Environment.let(let, env), at);
            case SubstInNode instance -> walk(instance.getBody(), Environment.substituted(instance, env), at);
            case OpApplNode application when mentionsAssignedState(application, env) -> walk(application, env, at);
            default -> {
                constrain(null, node, at);
                guard(condition(node, true, env), at);
            }
        }
    }

    /**
     * Conjoins the action's history operator, if the relation has one. The operator counts as outside all of the spec's
     * definitions, so {@link #demandsBeyond} reports any condition in it.
     */
    private void walkHistory() {
        if (relation.history.isEmpty() || undefined) {
            return;
        }
        boolean hasOwn = tree.defines(action + "History");
        OpDefNode history = tree.definition(hasOwn ? action + "History" : relation.history);
        SemanticNode[] args = hasOwn ? arguments : new SemanticNode[0];
        if (history.getArity() != args.length) {
            throw new UntranslatableException("expected " + args.length + " parameters of " + history.getName());
        }
        Position outside = new Position(Set.of(), false, false);
        Environment env = Environment.of(Moment.BEFORE);
        walk(history.getBody(), Environment.parameters(history.getParams(), args, env, argumentsEnv), outside);
    }

    /**
     * Returns the option to take at the next choice point. A replayed choice comes from {@link #choices}. A new choice
     * takes option 0, and queues the other options for later walks.
     */
    private int choose(int options) {
        if (choicesMade == choices.size()) {
            for (int other = options - 1; other > 0; other--) {
                pending.push(Lists.join(choices, List.of(other)));
            }
            choices.add(0);
        }
        return choices.get(choicesMade++);
    }

    private void constrain(@Nullable String variable, SemanticNode node, Position at) {
        constraints.add(new Constraint(variable, at.definitions, tree.text(node)));
    }

    /**
     * Whether an expression mentions the variables that this path assigns, directly or through an operator argument.
     */
    private boolean mentionsAssignedState(LevelNode node, Environment env) {
        if (node.getLevel() >= (isInitial ? LevelConstants.VariableLevel : LevelConstants.ActionLevel)) {
            return true;
        }
        for (SymbolNode parameter : node.getLevelParams()) {
            if (env.find(parameter) instanceof Lazy lazy
                    && lazy.node instanceof LevelNode argument
                    && mentionsAssignedState(argument, lazy.env)) {
                return true;
            }
        }
        return false;
    }

    /** The guard that a formula is true or, if {@code holds} is false, that it is false. */
    private Guard condition(SemanticNode node, boolean holds, Environment env) {
        Term formula = translator.formula(node, env);
        return new Guard(holds ? formula : Term.not(formula), definedness -> definedness.ofWhole(node, env));
    }

    private void guard(Guard guard, Position at) {
        guards.add(guard.formula);
        if (!at.isInKnown) {
            ownGuards.add(guard);
        }
    }

    private void walk(OpApplNode node, Environment env, Position at) {
        SemanticNode[] args = node.getArgs();
        String name = Nodes.operator(node);
        if (env.find(node.getOperator()) instanceof Lazy lazy) {
            walk(lazy.node, Environment.parameters(lazy.parameters, args, lazy.env, env), at);
            return;
        }
        OpDefNode definition = Nodes.ownDefinition(node);
        if (definition != null) {
            walkDefinition(node, definition, env, at);
            return;
        }
        switch (name) {
            case "$ConjList", "\\land" -> {
                for (SemanticNode arg : args) {
                    walk(arg, env, at.inConjunct());
                }
            }
            case "$DisjList", "\\lor" -> walk(args[choose(args.length)], env, at);
            case "$BoundedExists" -> {
                Environment inner = new SetTranslator(translator)
                        .instance(
                                node,
                                env,
                                inSets -> guard(new Guard(inSets, definedness -> definedness.ofBounds(node, env)), at));
                constrain(null, node, at);
                walk(args[0], inner, at);
            }
            case "$IfThenElse" -> {
                boolean yes = choose(2) == 0;
                guard(condition(args[0], yes, env), at);
                conditions.add((yes ? "" : "not ") + tree.text(args[0]));
                walk(args[yes ? 1 : 2], env, at);
            }
            case "$Case" -> walkCase(args, env, at);
            case "UNCHANGED" -> unchanged(args[0], env, at);
            default -> {
                String variable = name.equals("=") ? assigned(args[0], env) : null;
                constrain(variable, node, at);
                if (variable != null) {
                    equations.add(new Equation(variable, args[1], env, at.isInKnown));
                } else {
                    laterGuards.add(new PrimedGuard(node, env, at.isInKnown));
                }
            }
        }
    }

    private void walkDefinition(OpApplNode node, OpDefNode definition, Environment env, Position at) {
        SemanticNode[] args = node.getArgs();
        String name = Nodes.operator(node);
        if (at.isChoosing) {
            action = name;
            arguments = args;
            argumentsEnv = env;
            for (int k = 0; k < args.length; k++) {
                names().put(definition.getParams()[k].getName().toString(), translator.eval(args[k], env));
            }
        }
        if (definition.getInRecursive()) {
            throw Nodes.unknown(node, "the recursive operator " + name);
        }
        // An instance of a module without constants or variables has no substitutions, so also ask the syntax tree
        // whether the definition is instantiated.
        boolean isOwn = List.of().equals(env.substitutions()) && tree.isOwn(definition);
        Set<String> definitions = new LinkedHashSet<>(at.definitions);
        if (args.length == 0 && isOwn) {
            passed.add(name);
            definitions.add(name);
        }
        boolean entersKnown = isOwn && name.equals(relation.known);
        isKnown |= entersKnown;
        walk(
                definition.getBody(),
                Environment.parameters(definition.getParams(), args, env, env),
                new Position(
                        definitions, at.isInKnown || entersKnown, at.isChoosing || relation.actions.contains(name)));
    }

    private void walkCase(SemanticNode[] arms, Environment env, Position at) {
        boolean hasOther = Nodes.isOther(Nodes.arguments(arms[arms.length - 1])[0]);
        int guarded = hasOther ? arms.length - 1 : arms.length;
        int chosen = choose(guarded + 1);
        if (chosen < guarded) {
            SemanticNode[] arm = Nodes.arguments(arms[chosen]);
            guard(condition(arm[0], true, env), at);
            for (int k = 0; isInitial && k < chosen; k++) {
                // The initial predicate is also assumed as a single formula, whose value is unspecified if two arms
                // apply. So well-definedness requires the earlier arms to be false.
                Term excluded = Term.not(translator.formula(Nodes.arguments(arms[k])[0], env));
                guard(new Guard(Term.TRUE, definedness -> excluded), at);
            }
            if (!at.isChoosing) {
                conditions.add(tree.text(arm[0]));
            }
            walk(arm[1], env, at);
            return;
        }
        for (int k = 0; k < guarded; k++) {
            guard(condition(Nodes.arguments(arms[k])[0], false, env), at);
        }
        if (hasOther) {
            conditions.add("OTHER");
            walk(Nodes.arguments(arms[guarded])[1], env, at);
        } else {
            undefined = true;
            isKnownImpossible |= at.isInKnown && isKnown;
            conditions.add("no arm of CASE");
        }
    }

    /**
     * The variable that a node refers to, possibly by its name in an instantiated module; null if it is not a variable.
     */
    private static @Nullable String variable(SemanticNode node, Environment env) {
        String name = Nodes.variable(node);
        return name != null && env.find(((OpApplNode) node).getOperator()) instanceof Lazy lazy
                ? variable(lazy.node, lazy.env)
                : name;
    }

    /**
     * The variable that an equation with this left-hand side assigns: {@code x} for {@code x'}, or for plain {@code x}
     * in an initial predicate. Null for any other expression.
     */
    private @Nullable String assigned(SemanticNode node, Environment env) {
        if (isInitial) {
            return variable(node, env);
        }
        return Nodes.operator(node).equals("'") ? variable(Nodes.arguments(node)[0], env) : null;
    }

    private void unchanged(SemanticNode node, Environment env, Position at) {
        for (String variable : variables(node, env)) {
            constrain(variable, node, at);
            unchanged.add(variable);
        }
    }

    /**
     * The variables in an expression such as UNCHANGED takes: a variable, or nested tuples of variables, possibly
     * behind definitions.
     */
    public static Set<String> variables(SemanticNode node, Environment env) {
        String variable = variable(node, env);
        if (variable != null) {
            return Set.of(variable);
        }
        if (node instanceof SubstInNode instance) {
            return variables(instance.getBody(), Environment.substituted(instance, env));
        }
        if (Nodes.operator(node).equals("$Tuple")) {
            Set<String> variables = new LinkedHashSet<>();
            for (SemanticNode part : Nodes.arguments(node)) {
                variables.addAll(variables(part, env));
            }
            return Collections.unmodifiableSet(variables);
        }
        OpDefNode definition = Nodes.definition(node);
        if (definition != null && Nodes.arguments(node).length == 0) {
            return variables(definition.getBody(), env);
        }
        throw Nodes.unknown(node, "UNCHANGED of an expression that is not a tuple of variables");
    }

    /**
     * Completes the path after the walk. A variable's first equation defines its next value, unless the variable is
     * UNCHANGED. Any other equation becomes a guard.
     */
    private void finish(Map<String, Kind> kinds) {
        kinds.forEach((name, kind) -> translator.setVariable(
                Moment.AFTER,
                name,
                translator.values.reified(kind, unchanged.contains(name) ? name : name + "'", List.of())));
        guardsBefore.addAll(guards);
        Map<String, Equation> first = new LinkedHashMap<>();
        Map<String, Set<String>> read = new LinkedHashMap<>();
        for (Equation equation : equations) {
            boolean defines =
                    !unchanged.contains(equation.variable) && first.putIfAbsent(equation.variable, equation) == null;
            Translation after = translator.after(equation.variable);
            translator.takeRead();
            Translation value = translator.eval(equation.value, equation.env);
            Term formula = equal(after, value, equation.value);
            if (defines) {
                String symbol = equation.variable + "'";
                Kind kind = kinds.get(equation.variable);
                if (kind == null) {
                    throw new IllegalStateException(equation.variable);
                }
                read.put(equation.variable, translator.takeRead());
                Term condition = translator.values.fits(value, kind);
                if (!condition.equals(Term.TRUE)) {
                    typeConditions.put(equation.variable, condition);
                }
                if (kind instanceof Kind.Fun function && function.partial()) {
                    translator.symbols.define(symbol + ".domain", formula, Set.of(symbol, symbol + ".domain"));
                    translator.symbols.alsoBy(symbol + ".domain", equation.variable + ".domain");
                }
                translator.symbols.define(symbol, formula, Set.of(symbol, symbol + ".domain"));
                if (kind instanceof Kind.SetOf set) {
                    translator.symbols.alsoBy(symbol, equation.variable);
                    if (set.element() instanceof Kind.Rec record && record.isUnion()) {
                        // Also trigger the definition on a record's type field, so that the solver finds new records in
                        // the set.
                        translator.symbols.alsoBy(symbol, record.name() + ".type");
                    }
                }
            } else {
                guards.add(formula);
                readByGuards.add(equation.variable);
                readByGuards.addAll(translator.takeRead());
            }
        }
        checkAssigned(new LinkedHashSet<>(kinds.keySet()), read);
        addLaterGuards(read);
    }

    private void addLaterGuards(Map<String, Set<String>> read) {
        translator.takeRead();
        for (PrimedGuard later : laterGuards) {
            Guard guard = condition(later.guard, true, later.env);
            guards.add(guard.formula);
            if (!later.known) {
                ownLaterGuards.add(guard);
            }
        }
        readByGuards.addAll(translator.takeRead());
        Deque<String> open = new ArrayDeque<>(readByGuards);
        while (!open.isEmpty()) {
            read.getOrDefault(open.pop(), Set.of()).stream()
                    .filter(readByGuards::add)
                    .forEach(open::push);
        }
    }

    private Term equal(Translation after, Translation value, SemanticNode node) {
        try {
            return translator.values.equal(after, value);
        } catch (UntranslatableException e) {
            throw e.at(Nodes.place(node));
        }
    }

    /**
     * Checks that the step assigns every variable, without circular dependencies. Otherwise the prover would assume
     * something that the spec does not say about a variable, such as its type.
     */
    private void checkAssigned(Set<String> variables, Map<String, Set<String>> read) {
        if (undefined) {
            return;
        }
        Set<String> known = new LinkedHashSet<>(unchanged);
        Set<String> missing = new LinkedHashSet<>(variables);
        missing.removeAll(known);
        missing.removeAll(read.keySet());
        if (!missing.isEmpty()) {
            throw new UntranslatableException("no equation assigns a value to " + String.join(", ", missing));
        }
        Set<String> open = new LinkedHashSet<>(read.keySet());
        while (open.removeIf(variable -> known.containsAll(read.getOrDefault(variable, Set.of())))) {
            known.addAll(read.keySet());
            known.removeAll(open);
        }
        if (!open.isEmpty()) {
            throw new UntranslatableException("the values of " + String.join(", ", open) + " depend on each other");
        }
        order.addAll(known);
    }
}
