package dev.checkedraft.spec.proof.translation;

import dev.checkedraft.spec.proof.smt.Kind;
import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.Symbols;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.smt.Term.Variable;
import dev.checkedraft.spec.proof.translation.Environment.Lazy;
import dev.checkedraft.spec.proof.translation.Environment.Moment;
import dev.checkedraft.spec.proof.translation.Translation.Mapping;
import dev.checkedraft.spec.proof.translation.Translation.Scalar;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import tla2sany.semantic.APSubstInNode;
import tla2sany.semantic.ASTConstants;
import tla2sany.semantic.AtNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.NumeralNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.StringNode;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.SymbolNode;

/**
 * Translates TLA+ expressions to SMT terms. A translator holds one symbolic value for each variable before a step, and
 * another after it.
 */
public class Translator {
    /** Creates translators; tests use it to create faulty ones. */
    public interface Factory {
        /**
         * Creates a translator.
         *
         * @param constants the meanings of the built-in constants
         * @param named operators that get a symbol of their own
         */
        Translator make(Kinds kinds, Map<String, Translation> constants, Set<String> named);
    }

    public final Symbols symbols = new Symbols();
    public final TypedValues values;
    /** The prepared clauses of the claims and assumptions used in proofs, by name. */
    public final Map<String, List<Term>> prepared = new HashMap<>();
    /** The values of a step's local names, such as action parameters and LET definitions, for use in a plan's hints. */
    final Map<String, Translation> constantNames = new HashMap<>();

    /** Operators that get a symbol of their own, instead of being expanded where they are used. */
    private final Set<String> namedOperators;

    /** A cache of translated named operators. A proof uses each of them hundreds of times. */
    private final Map<Use, Operator> operators = new HashMap<>();

    private final Map<String, Translation> before = new HashMap<>();
    private final Map<String, Translation> after = new HashMap<>();
    private final Map<String, Translation> constants;

    /** The constants that are not built in, but have a type from an ASSUME; see {@link SpecConstants}. */
    final Map<String, Translation> typedConstants = new HashMap<>();
    /** Whether an ASSUME is being translated. Only an ASSUME may take the DOMAIN of a built-in constant. */
    boolean isAssumption;

    /** The variables whose next-state values have been read since the last {@link #takeRead}. */
    private Set<String> read = new HashSet<>();

    public Translator(Kinds kinds, Map<String, Translation> constants, Set<String> named) {
        this.values = new TypedValues(symbols, kinds);
        this.constants = constants;
        this.namedOperators = named;
    }

    /** Defines a variable in the state before or after the step. */
    public void setVariable(Moment moment, String name, Translation value) {
        variablesAt(moment).put(name, value);
        operators.clear();
    }

    /** The variables whose values after the step were read since the last call. */
    Set<String> takeRead() {
        Set<String> last = read;
        read = new HashSet<>();
        return last;
    }

    /** The value of a variable after the step. */
    public Translation after(String name) {
        return valueAt(Moment.AFTER, name);
    }

    private Translation valueAt(Moment moment, String name) {
        Translation value = variablesAt(moment).get(name);
        if (value == null) {
            throw new UntranslatableException(name + " is not a variable");
        }
        return value;
    }

    /** The value of a variable before the step. */
    public Translation before(String name) {
        return valueAt(Moment.BEFORE, name);
    }

    private Map<String, Translation> variablesAt(Moment moment) {
        return moment == Moment.BEFORE ? before : after;
    }

    // ------------------------------------------------------------------------------------------------------ by kinds

    public Term formula(SemanticNode node, Environment env) {
        return values.term(eval(node, env), Kinds.BOOL);
    }

    public Term integer(SemanticNode node, Environment env) {
        return values.term(eval(node, env), Kinds.INT);
    }

    public Translation.Set set(SemanticNode node, Environment env) {
        return values.set(eval(node, env));
    }

    // --------------------------------------------------------------------------------------------------- expressions

    public Translation eval(SemanticNode node, Environment env) {
        try {
            return evalByNodeKind(node, env);
        } catch (UntranslatableException e) {
            throw e.at(Nodes.place(node));
        }
    }

    /**
     * Translates an expression from a plan without adding its LET names to {@link #constantNames}. Their values may
     * mention constants that exist in only one query.
     */
    public Translation evalApart(SemanticNode node, Environment env) {
        Set<String> known = Set.copyOf(constantNames.keySet());
        try {
            return eval(node, env);
        } finally {
            constantNames.keySet().retainAll(known);
        }
    }

    private Translation evalByNodeKind(SemanticNode node, Environment env) {
        Translation old = env.at();
        return switch (node) {
            case NumeralNode numeral ->
                Translation.integer(numeral.useVal() ? Term.number(numeral.val()) : Term.number(numeral.bigVal()));
            case StringNode string -> {
                String name = "\"" + string.getRep() + "\"";
                if (name.chars().anyMatch(c -> c == '|' || c == '\\' || c < ' ' || c > '~')
                        || name.indexOf('"', 1) != name.length() - 1) {
                    throw Nodes.unknown(
                            node, "a string with a quotation mark, bar, backslash or unprintable character");
                }
                yield new Scalar(symbols.declared(name, List.of(), Kinds.TEXT.sort()), Kinds.TEXT);
            }
            case AtNode _ when old != null -> old;
            case LetInNode let -> eval(let.getBody(), Environment.let(let, env));
            case SubstInNode instance -> eval(instance.getBody(), Environment.substituted(instance, env));
            case APSubstInNode assumption ->
                eval(assumption.getBody(), Environment.substituted(assumption.getSubsts(), env));
            case OpApplNode application -> application(application, env);
            default ->
                throw Nodes.unknown(
                        node,
                        "an expression of the kind "
                                + node.getClass().getSimpleName().replace("Node", ""));
        };
    }

    /** Whether an operator gets a symbol of its own. */
    boolean isNamed(String operator) {
        return namedOperators.contains(operator);
    }

    /** Whether an expression is a built-in constant, possibly under the name of an argument or a definition. */
    boolean isConstant(SemanticNode node, Environment env) {
        OpDefNode definition = Nodes.ownDefinition(node);
        if (definition != null && definition.getArity() == 0 && !definition.getInRecursive()) {
            return isConstant(definition.getBody(), env);
        }
        return node instanceof OpApplNode application
                && (env.find(application.getOperator()) instanceof Lazy lazy
                        ? isConstant(lazy.node, lazy.env)
                        : application.getOperator().getKind() == ASTConstants.ConstantDeclKind
                                && !typedConstants.containsKey(Nodes.operator(node)));
    }

    private Translation application(OpApplNode node, Environment env) {
        SymbolNode operator = node.getOperator();
        String name = operator.getName().toString();
        SemanticNode[] arguments = node.getArgs();
        Object bound = env.find(operator);
        if (bound instanceof Translation meaning) {
            return meaning;
        }
        if (bound instanceof Parameter parameter) {
            if (parameter.moment != env.moment()) {
                throw new PrimedParameter();
            }
            return parameter.value;
        }
        if (bound instanceof Lazy lazy) {
            return lazy.parameters.length == 0
                    ? evalCached(lazy, env.moment())
                    : eval(
                            lazy.node,
                            Environment.parameters(lazy.parameters, arguments, lazy.env.at(env.moment()), env));
        }
        if (operator.getKind() == ASTConstants.VariableDeclKind) {
            Translation value = variablesAt(env.moment()).get(name);
            if (value == null) {
                throw Nodes.unknown(node, "the variable " + name + ", whose type is unknown,");
            }
            if (env.moment() == Moment.AFTER) {
                read.add(name);
            }
            return value;
        }
        if (operator.getKind() == ASTConstants.ConstantDeclKind) {
            return constant(name, node);
        }
        if (operator.getKind() == ASTConstants.BuiltInKind) {
            return builtIn(name, node, env);
        }
        if (operator instanceof OpDefNode definition) {
            if (definition.getInRecursive()) {
                throw Nodes.unknown(node, "the recursive operator " + name);
            }
            if (SpecTree.isStandard(definition)) {
                return standard(name, node, env);
            }
            Environment inner = Environment.parameters(definition.getParams(), arguments, env, env);
            return namedOperators.contains(name)
                    ? applyNamed(name, definition, inner)
                    : eval(definition.getBody(), inner);
        }
        throw Nodes.unknown(node, "the operator " + name);
    }

    private Translation constant(String name, OpApplNode node) {
        if (node.getArgs().length > 0) {
            throw Nodes.unknown(
                    node,
                    "the constant operator " + name + " (define it, or declare a function with ASSUME " + name
                            + " \\in [Server -> Nat])");
        }
        Translation value = constants.containsKey(name) ? constants.get(name) : typedConstants.get(name);
        if (value == null) {
            throw Nodes.unknown(
                    node,
                    "the constant " + name + " without a known type (add ASSUME " + name + " \\in S to "
                            + node.getOperator().getLocation().source()
                            + ".tla, where S is a set such as Nat, BOOLEAN, Server, SUBSET Server or [Server -> Nat])");
        }
        return value;
    }

    /**
     * Translates a lazy definition or argument, at most once per state. A LET definition whose value is a compound
     * ground term becomes an SMT constant with the definition's name.
     */
    private Translation evalCached(Lazy lazy, Moment moment) {
        Translation known = lazy.known.get(moment);
        if (known == null) {
            // Collect this definition's reads separately, so that every later use of the cached value reports them too.
            Set<String> earlier = takeRead();
            known = evalUncached(lazy, moment);
            lazy.known.put(moment, known);
            lazy.read.addAll(takeRead());
            read = earlier;
        }
        read.addAll(lazy.read);
        return known;
    }

    private Translation evalUncached(Lazy lazy, Moment moment) {
        Translation value = eval(lazy.node, lazy.env.at(moment));
        if (lazy.name != null
                && value instanceof Scalar scalar
                && scalar.term().free().isEmpty()) {
            if (scalar.term() instanceof Term.Apply apply && !apply.arguments().isEmpty()) {
                value = new Scalar(symbolFor(lazy.name, scalar.term()), scalar.kind());
            }
            constantNames.putIfAbsent(lazy.name, value);
        }
        return value;
    }

    /** Returns a symbol defined to equal this term. */
    public Term symbolFor(String name, Term term) {
        List<Variable> free = List.copyOf(term.free());
        return symbols.named(name, free, term.sort(), term, symbol -> Term.equal(symbol, term));
    }

    /**
     * Translates a use of a named operator to an application of its own SMT symbol. If the operator defines a set, the
     * symbol is a membership predicate, with the element as an extra argument.
     */
    private Translation applyNamed(String name, OpDefNode definition, Environment env) {
        List<Kind> kinds = new ArrayList<>();
        List<Term> arguments = new ArrayList<>();
        for (SymbolNode parameter : definition.getParams()) {
            Object argument = env.find(parameter);
            Translation meaning = argument instanceof Lazy lazy ? evalCached(lazy, env.moment()) : null;
            if (meaning instanceof Translation.Set set) {
                meaning = new Scalar(values.term(set, Kinds.SERVERS), Kinds.SERVERS);
            }
            if (!(meaning instanceof Scalar scalar)) {
                throw new UntranslatableException("a function or record as an argument of " + name);
            }
            kinds.add(scalar.kind());
            arguments.add(scalar.term());
        }
        // Within an instance of a module, the meaning of an operator also depends on the substitutions.
        List<Integer> substitutions = env.substitutions();
        if (substitutions == null) {
            // A substitution depends on a parameter, which the symbol would not take as an argument. Inline the
            // operator.
            return eval(definition.getBody(), env);
        }
        Use use = new Use(definition.getUid(), substitutions, kinds, env.moment(), isAssumption);
        Operator operator = operators.get(use);
        if (operator == null) {
            // As in evalCached, the cached operator keeps its own reads.
            Set<String> earlier = takeRead();
            try {
                operator = operator(name, definition, kinds, env);
            } catch (PrimedParameter e) {
                read = earlier;
                return eval(definition.getBody(), env);
            }
            read = earlier;
            operators.put(use, operator);
        }
        read.addAll(operator.read);
        return operator.applied.apply(arguments);
    }

    /**
     * The binding of a named operator's parameter. It stands for the argument's value in one state only, so the
     * operator's body cannot prime it.
     */
    private record Parameter(Translation value, Moment moment) {}

    /** Ends the translation of a named operator that primes a parameter. Such an operator is expanded where it is used. */
    private static final class PrimedParameter extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** The cache key for a named operator: everything on which its symbol depends. */
    private record Use(
            int definition, List<Integer> substitutions, List<Kind> parameters, Moment moment, boolean isAssumption) {}

    /**
     * A named operator that has been translated.
     *
     * @param applied applies the operator's symbol to arguments
     * @param read the variables whose next-state values the operator reads
     */
    private record Operator(Function<List<Term>, Translation> applied, Set<String> read) {}

    private Operator operator(String name, OpDefNode definition, List<Kind> kinds, Environment env) {
        List<Variable> parameters = new ArrayList<>();
        Environment inner = env;
        for (SymbolNode parameter : definition.getParams()) {
            Kind kind = kinds.get(parameters.size());
            Variable variable = symbols.variable(parameter.getName().toString(), kind);
            parameters.add(variable);
            inner = inner.with(parameter, new Parameter(new Scalar(variable, kind), env.moment()));
        }
        Translation body = eval(definition.getBody(), inner);
        if (body instanceof Scalar scalar) {
            Term symbol = symbols.operator(name, parameters, scalar.kind().sort(), scalar.term());
            return new Operator(
                    arguments -> new Scalar(Term.substitute(symbol, parameters, arguments), scalar.kind()), takeRead());
        }
        if (body instanceof Translation.Set set && set.element() != null) {
            Kind element = set.element();
            List<Variable> variables = values.variables("e", element);
            List<Variable> all = Lists.join(parameters, variables);
            Term inside = set.has(TypedValues.unflat(element, variables.iterator()));
            Term symbol = symbols.operator(name, all, Term.BOOL, inside);
            return new Operator(
                    arguments -> new Translation.Set(
                            element,
                            set.finite(),
                            value -> Term.substitute(symbol, all, Lists.join(arguments, values.flat(value, element))),
                            null,
                            Term.substitute(set.isSet(), parameters, arguments)),
                    takeRead());
        }
        throw new UntranslatableException("a function or record as the value of " + name);
    }

    // ------------------------------------------------------------------------------------------------------ built-ins

    protected Translation builtIn(String name, OpApplNode node, Environment env) {
        SemanticNode[] args = node.getArgs();
        return switch (name) {
            case "TRUE", "FALSE" -> Translation.bool(Term.bool(name.equals("TRUE")));
            case "$ConjList", "\\land" -> Translation.bool(Term.and(formulas(args, env)));
            case "$DisjList", "\\lor" -> Translation.bool(Term.or(formulas(args, env)));
            case "\\lnot", "\\neg" -> Translation.bool(Term.not(formula(args[0], env)));
            case "=>" -> Translation.bool(Term.implies(formula(args[0], env), formula(args[1], env)));
            case "\\equiv" -> Translation.bool(Term.equal(formula(args[0], env), formula(args[1], env)));
            case "=" -> Translation.bool(values.equal(eval(args[0], env), eval(args[1], env)));
            case "/=", "#" -> Translation.bool(Term.not(values.equal(eval(args[0], env), eval(args[1], env))));
            case "'" -> eval(args[0], primed(env));
            case "UNCHANGED" -> Translation.bool(unchanged(args[0], env));
            case "$SquareAct" -> {
                Term stutters = unchanged(args[1], env);
                yield Translation.bool(Term.or(formula(args[0], env), stutters));
            }
            case "$IfThenElse" -> choose(formula(args[0], env), arm(args[1], args[2], env), arm(args[2], args[1], env));
            case "$Case" -> cases(node, env);
            case "$Tuple" ->
                new Translation.Tuple(Stream.of(args).map(arg -> eval(arg, env)).toList());
            case "$RcdConstructor" -> Translation.Rec.of(Nodes.fields(node), (field, value) -> eval(value, env));
            case "$RcdSelect" ->
                values.field(eval(args[0], env), ((StringNode) args[1]).getRep().toString());
            case "$FcnApply" -> at(eval(args[0], env), eval(args[1], env));
            case "$Except" -> new ExceptExpression(this).of(node, env);
            default -> new SetTranslator(this).builtIn(name, node, env);
        };
    }

    private List<Term> formulas(SemanticNode[] nodes, Environment env) {
        return Stream.of(nodes).map(node -> formula(node, env)).toList();
    }

    /**
     * An arm of an IF. If the syntax shows that the other arm is a set, {@link Definedness} requires this one to be a set too,
     * whatever parameters and bound names stand for. The result then needs no {@link Translation.Set#isSet} condition.
     */
    private Translation arm(SemanticNode node, SemanticNode other, Environment env) {
        Translation value = eval(node, env);
        boolean converts = !TypedValues.isSet(value).equals(Term.TRUE) && isEnumeration(other, env);
        return converts ? values.set(value) : value;
    }

    private static boolean isEnumeration(SemanticNode node, Environment env) {
        if (node instanceof OpApplNode application
                && application.getOperator().getKind() == ASTConstants.ConstantDeclKind
                && env.find(application.getOperator()) instanceof Lazy lazy) {
            return isEnumeration(lazy.node, lazy.env);
        }
        return Nodes.operator(node).equals("$SetEnumerate");
    }

    /**
     * The environment under a prime. Rejects a second prime, which SANY overlooks in an unused argument, and which
     * would give a state formula two different translations.
     */
    private static Environment primed(Environment env) {
        if (env.moment() == Moment.AFTER) {
            throw new UntranslatableException("a prime in a state formula or a primed expression");
        }
        return env.at(Moment.AFTER);
    }

    private Term unchanged(SemanticNode node, Environment env) {
        return values.equal(eval(node, primed(env)), eval(node, env.at(Moment.BEFORE)));
    }

    /**
     * Translates an if-then-else. Unless the values are formulas, a condition with quantifiers gets a symbol of its
     * own.
     */
    private Translation choose(Term condition, Translation yes, Translation no) {
        boolean formulas = yes instanceof Scalar scalar && scalar.kind().equals(Kinds.BOOL);
        boolean names = !formulas && Term.hasQuantifier(condition);
        return values.ite(names ? symbolFor("IF", condition) : condition, yes, no);
    }

    /** Translates CASE. Its value is unconstrained if two guards hold, or if none holds and there is no OTHER. */
    private Translation cases(OpApplNode node, Environment env) {
        SemanticNode[] arms = node.getArgs();
        SemanticNode[] last = Nodes.arguments(arms[arms.length - 1]);
        Translation result = eval(last[1], env);
        List<Term> later = new ArrayList<>();
        if (!Nodes.isOther(last[0])) {
            later.add(formula(last[0], env));
            result = given(later.get(0), result);
        }
        for (int k = arms.length - 2; k >= 0; k--) {
            SemanticNode[] arm = Nodes.arguments(arms[k]);
            Term condition = formula(arm[0], env);
            Translation value = given(Term.not(Term.or(later)), eval(arm[1], env));
            result = choose(condition, value, result);
            later.add(condition);
        }
        return result;
    }

    private Translation given(Term condition, Translation value) {
        return values.given(Term.hasQuantifier(condition) ? symbolFor("IF", condition) : condition, value);
    }

    /** Applies a function, sequence or tuple to an argument. */
    public Translation at(Translation function, Translation argument) {
        if (function instanceof Mapping mapping) {
            Translation value = mapping.at(argument);
            return mapping.isOpen() ? value : given(mapping.domain().has(argument), value);
        }
        if (function instanceof Scalar scalar && scalar.kind() instanceof Kind.Seq kind) {
            return new Scalar(TypedValues.at(scalar.term(), values.term(argument, Kinds.INT), kind), kind.element());
        }
        if (function instanceof Translation.Tuple tuple && argument instanceof Scalar scalar) {
            for (int k = 0; k < tuple.parts().size(); k++) {
                if (scalar.term().equals(Term.number(k + 1))) {
                    return tuple.parts().get(k);
                }
            }
        }
        throw new UntranslatableException("applying a value that is not a function");
    }

    // ---------------------------------------------------------------------------------------------- standard modules

    protected Translation standard(String name, OpApplNode node, Environment env) {
        SemanticNode[] args = node.getArgs();
        return switch (name) {
            case "+", "-", "*" ->
                Translation.integer(Term.apply(name, Term.INT, integer(args[0], env), integer(args[1], env)));
            case "-." -> Translation.integer(Term.apply("-", Term.INT, Term.number(0), integer(args[0], env)));
            // TLA+'s \div and % agree with SMT-LIB's div and mod for a positive divisor, and are unspecified otherwise.
            case "\\div", "%" -> {
                Term divisor = integer(args[1], env);
                Term value = Term.apply(name.equals("%") ? "mod" : "div", Term.INT, integer(args[0], env), divisor);
                yield given(Term.atMost(Term.number(1), divisor), Translation.integer(value));
            }
            case "<" -> compared("<", args[0], args[1], env);
            case ">" -> compared("<", args[1], args[0], env);
            case "<=", "\\leq", "=<" -> compared("<=", args[0], args[1], env);
            case ">=", "\\geq" -> compared("<=", args[1], args[0], env);
            case "Len", "Append", "SubSeq", "\\o" -> ofSequence(name, node, env);
            default -> new SetTranslator(this).standard(name, node, env);
        };
    }

    private Translation compared(String relation, SemanticNode lower, SemanticNode higher, Environment env) {
        return Translation.bool(Term.apply(relation, Term.BOOL, integer(lower, env), integer(higher, env)));
    }

    private Translation ofSequence(String name, OpApplNode node, Environment env) {
        SemanticNode[] args = node.getArgs();
        Scalar first = values.sequence(eval(args[0], env));
        if (first == null || !(first.kind() instanceof Kind.Seq kind)) {
            throw Nodes.unknown(node, name + " of a value that is not a sequence");
        }
        if (name.equals("Len")) {
            return Translation.integer(TypedValues.length(first.term(), kind));
        }
        List<Term> terms = new ArrayList<>(List.of(first.term()));
        for (int k = 1; k < args.length; k++) {
            Kind expected = switch (name) {
                case "\\o" -> kind;
                case "Append" -> kind.element();
                default -> Kinds.INT;
            };
            terms.add(values.term(eval(args[k], env), expected));
        }
        String function = switch (name) {
            case "\\o" -> "concat";
            case "Append" -> "append";
            default -> "subSeq";
        };
        return new Scalar(new Term.Apply(function + "." + kind.element().sort(), terms, kind.sort()), kind);
    }
}
