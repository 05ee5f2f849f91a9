package dev.checkedraft.spec.proof.smt;

import dev.checkedraft.spec.proof.smt.Term.Apply;
import dev.checkedraft.spec.proof.smt.Term.Quantified;
import dev.checkedraft.spec.proof.smt.Term.Variable;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Function;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The functions and constants introduced by a translation, with their definitions. */
public final class Symbols {
    /** The base name of the uninterpreted functions that stand for values that TLA+ leaves unspecified. */
    public static final String OPEN = "new.open";

    /**
     * The base name of the symbols for sets of servers. Like the names below, it contains a dot, so no TLA+ operator
     * can have it.
     */
    public static final String SET = "new.set";

    public static final String RECORD = "new.record";
    public static final String SEQUENCE = "new.sequence";

    /** A function declaration. */
    public record Declaration(String name, List<String> arguments, String sort) {
        @Override
        public String toString() {
            StringJoiner sorts = new StringJoiner(" ");
            arguments.forEach(argument -> sorts.add(Term.symbol(argument)));
            return "(declare-fun " + Term.symbol(name) + " (" + sorts + ") " + Term.symbol(sort) + ")";
        }
    }

    /**
     * What a generated symbol stands for: {@code meaning}, as a function of {@code variables}. {@code base} is the
     * symbol's name without its numeric suffix.
     */
    public record Named(String base, List<Variable> variables, Term meaning) {}

    private record Key(String base, List<Variable> variables, String sort, Term meaning) {}

    private final Map<Term, Clause> clauses = new HashMap<>();
    private final Map<String, Declaration> declarations = new LinkedHashMap<>();
    private final Map<String, List<Term>> definitions = new HashMap<>();
    /** A cache for {@link #definition}, which every query calls again for the same symbols. */
    private final Map<String, List<Term>> triggered = new HashMap<>();

    /** Symbols by their meaning, so that equal meanings share a symbol. */
    private final Map<Key, String> known = new HashMap<>();

    private final Map<String, Named> named = new HashMap<>();

    /**
     * For each symbol, the other symbols that also trigger its definition, such as the same operator in the other
     * state.
     */
    private final Map<String, Set<String>> siblings = new HashMap<>();

    private final Map<String, Set<String>> operators = new HashMap<>();

    private final Map<String, Kind> kinds = new HashMap<>();

    /** The names that new symbols must avoid: those of the theory, of SMT-LIB and of the spec's variables. */
    private final Set<String> reserved = new HashSet<>(Theory.NAMES);

    /**
     * The names of constants that are local to a query. Definitions are shared between queries, so new symbols must
     * avoid these names.
     */
    final Set<String> queryConstants = new HashSet<>();

    private int variables;

    public Map<String, Declaration> declarations() {
        return declarations;
    }

    /** The prepared form of a clause. */
    Clause clause(Term term) {
        return clauses.computeIfAbsent(term, Clause::new);
    }

    /** The clauses that define a symbol. */
    public List<Term> definition(String name) {
        return triggered.computeIfAbsent(name, this::withTriggersOfSiblings);
    }

    private List<Term> withTriggersOfSiblings(String name) {
        List<Term> clauses = definitions.getOrDefault(name, List.of());
        for (String sibling : siblings.getOrDefault(name, Set.of())) {
            clauses = clauses.stream()
                    .map(clause -> Triggers.alsoBy(clause, name, sibling))
                    .toList();
        }
        return clauses;
    }

    /** What a symbol stands for, if it was generated for a term; otherwise null. */
    public @Nullable Named named(String symbol) {
        return named.get(symbol);
    }

    /** Makes the definition of a symbol trigger on another symbol too. */
    public void alsoBy(String name, String other) {
        siblings.computeIfAbsent(name, k -> new LinkedHashSet<>()).add(other);
        triggered.remove(name);
    }

    /** Creates a fresh bound variable. Its name contains "!", so it cannot clash with a TLA+ name. */
    public Variable variable(String name, Kind kind) {
        kinds.put(kind.sort(), kind);
        return new Variable(name + "!" + variables++, kind.sort());
    }

    /** Reserves the name of a spec variable. Rejects a name that is already in use. */
    public void reserve(String variable) {
        if (isTaken(variable) || variable.equals(Kinds.UNION) || variable.equals("mk")) {
            throw new UntranslatableException("a variable cannot be named " + variable + ", which the solver reserves");
        }
        reserved.add(variable);
    }

    boolean isTaken(String name) {
        return reserved.contains(name) || declarations.containsKey(name);
    }

    /** The spec type of the bound variables that have this SMT sort; a basic type if there are none. */
    public Kind kind(String sort) {
        return kinds.getOrDefault(sort, new Kind.Basic(sort));
    }

    public void declare(String name, List<String> arguments, String sort) {
        Declaration declaration = new Declaration(name, List.copyOf(arguments), sort);
        Declaration earlier = declarations.putIfAbsent(name, declaration);
        // Check here, because the solver would not always object: it can coerce a Boolean to 0 or 1.
        if (earlier != null && !earlier.equals(declaration)) {
            throw new UntranslatableException(name + " with two types");
        }
    }

    /** Declares a function for the sorts of these arguments, and applies it to them. */
    public Apply declared(String name, List<Term> arguments, String sort) {
        declare(name, arguments.stream().map(Term::sort).toList(), sort);
        return new Apply(name, arguments, sort);
    }

    /** The formula that a value of a union type is the given variant; see {@link Kinds#variant}. */
    public Term is(String variant, Term value) {
        return declared(variant, List.of(value), Term.BOOL);
    }

    /**
     * A fresh unconstrained function of {@code free}, for a value that TLA+ leaves unspecified. Each call creates a new
     * symbol, even for the same expression.
     */
    public Term open(String sort, Set<Variable> free) {
        return fresh(OPEN, List.copyOf(free), sort);
    }

    /** Creates a constant with this name, or a similar one if it is taken. */
    public Term constant(String name, String sort) {
        return fresh(name, List.of(), sort);
    }

    private Apply fresh(String base, List<Term> arguments, String sort) {
        if (base.contains("|")) {
            throw new UntranslatableException("the named operator " + base);
        }
        String name = base;
        for (int k = 2; isTaken(name) || queryConstants.contains(name); k++) {
            name = base + "." + k;
        }
        return declared(name, arguments, sort);
    }

    /**
     * Adds a formula to a symbol's definition. The triggers of its clauses are chosen to contain one of
     * {@code functions}.
     */
    public void define(String name, Term formula, Set<String> functions) {
        triggered.remove(name);
        List<Term> own = definitions.computeIfAbsent(name, k -> new ArrayList<>());
        for (Term clause : NormalForm.clauses(formula)) {
            own.add(Triggers.chosen(
                    clause instanceof Quantified quantified ? Triggers.by(quantified, functions) : clause));
        }
    }

    /**
     * Returns an application of a symbol that stands for {@code meaning}, as a function of these variables. Equal
     * meanings get the same symbol.
     *
     * @param formula the defining formula, given an application of the symbol
     */
    public Apply named(String base, List<Variable> variables, String sort, Term meaning, Function<Term, Term> formula) {
        Map<Variable, Variable> numbers = new HashMap<>();
        // The meaning may have other free variables, such as the index of a sequence, which get the next numbers.
        Key key = new Key(base, numbered(variables, numbers), sort, canonical(meaning, numbers));
        String symbol = known.get(key);
        if (symbol == null) {
            Apply applied = fresh(base, List.copyOf(variables), sort);
            symbol = applied.function();
            known.put(key, symbol);
            named.put(symbol, new Named(base, List.copyOf(variables), meaning));
            define(symbol, Term.forall(variables, formula.apply(applied)), Set.of(symbol));
        }
        return new Apply(symbol, List.copyOf(variables), sort);
    }

    /**
     * Returns a symbol for an operator that equals this term. If the operator is used in two states, the symbol for
     * each also triggers the definition of the other.
     */
    public Term operator(String name, List<Variable> parameters, String sort, Term meaning) {
        Apply symbol = named(name, parameters, sort, meaning, s -> Term.equal(s, meaning));
        // Two modules can define operators of one name with different parameters.
        String signature = name + parameters.stream().map(Variable::sort).toList() + sort;
        Set<String> all = operators.computeIfAbsent(signature, k -> new LinkedHashSet<>());
        if (all.add(symbol.function())) {
            for (String other : all) {
                if (!other.equals(symbol.function())) {
                    alsoBy(symbol.function(), other);
                    alsoBy(other, symbol.function());
                }
            }
        }
        return symbol;
    }

    /**
     * Extensionality clauses for the ground records that stand for union values: two such records are equal if all
     * their fields are.
     */
    public List<Term> recordsAreTheirFields() {
        List<Term> clauses = new ArrayList<>();
        Map<Term, Apply> earlier = new LinkedHashMap<>();
        new TreeMap<>(named).forEach((symbol, what) -> {
            if (what.base().equals(RECORD) && what.variables().isEmpty() && what.meaning() instanceof Apply fields) {
                Term record = Term.apply(symbol, fields.sort());
                earlier.forEach((other, its) -> {
                    if (its.is(fields.function())) {
                        List<Term> equal = Lists.zip(fields.arguments(), its.arguments(), Term::equal);
                        clauses.add(Term.implies(Term.and(equal), Term.equal(record, other)));
                    }
                });
                earlier.put(record, fields);
            }
        });
        return clauses;
    }

    /**
     * The term with its variables numbered in order of occurrence and its triggers removed, for comparing terms up to
     * variable names.
     */
    public static Term canonical(Term term) {
        return canonical(term, new HashMap<>());
    }

    private static Term canonical(Term term, Map<Variable, Variable> numbers) {
        if (term instanceof Variable variable) {
            return numbered(variable, numbers);
        }
        if (term instanceof Quantified quantified) {
            List<Variable> bound = numbered(quantified.variables(), numbers);
            return new Quantified(quantified.forall(), bound, canonical(quantified.body(), numbers), List.of());
        }
        Apply apply = (Apply) term;
        List<Term> arguments = new ArrayList<>();
        apply.arguments().forEach(part -> arguments.add(canonical(part, numbers)));
        return new Apply(apply.function(), arguments, apply.sort());
    }

    private static List<Variable> numbered(List<Variable> variables, Map<Variable, Variable> numbers) {
        return variables.stream().map(variable -> numbered(variable, numbers)).toList();
    }

    private static Variable numbered(Variable variable, Map<Variable, Variable> numbers) {
        return numbers.computeIfAbsent(variable, first -> new Variable("?" + numbers.size(), first.sort()));
    }
}
