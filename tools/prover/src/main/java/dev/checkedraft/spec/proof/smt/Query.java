package dev.checkedraft.spec.proof.smt;

import dev.checkedraft.spec.proof.smt.Symbols.Declaration;
import dev.checkedraft.spec.proof.smt.Term.Apply;
import dev.checkedraft.spec.proof.smt.Term.Quantified;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A query to the solver: a set of formulas that is unsatisfiable if the goal is provable, with the definitions of all
 * symbols in it.
 */
public final class Query {
    /** The functions of SMT-LIB that terms use, and the constructors of the sort Vote. */
    static final Set<String> BUILT_IN = Set.of(
            "and",
            "or",
            "not",
            "=>",
            "=",
            "ite",
            "<=",
            "<",
            "+",
            "-",
            "*",
            "div",
            "mod",
            "true",
            "false",
            "for",
            "nil",
            "distinct");

    private final Symbols symbols;
    private final Theory theory;
    private final Set<Term> clauses = new LinkedHashSet<>();
    /** The name of the formula that each assumed clause came from, if it was added with one. */
    private final Map<Term, String> origins = new HashMap<>();

    private final Set<String> mentioned = new LinkedHashSet<>();
    private final Map<String, Declaration> own = new LinkedHashMap<>();
    private final Set<String> hidden = new LinkedHashSet<>();
    private final Set<String> sorts = new TreeSet<>();

    public Query(Symbols symbols, Theory theory) {
        this.symbols = symbols;
        this.theory = theory;
    }

    /** Withholds a symbol's definition from the solver, such as that of a primed variable or a named operator. */
    public void hide(String symbol) {
        hidden.add(symbol);
    }

    private boolean isHidden(String function) {
        int dot = function.indexOf('.');
        return hidden.contains(dot < 0 ? function : function.substring(0, dot));
    }

    /** Adds clauses returned by {@link #prepared} as assumptions. {@link #text} marks each with its origin. */
    public void addAll(List<Term> prepared, String origin) {
        for (Term clause : prepared) {
            if (clauses.add(clause)) {
                origins.put(clause, origin);
            }
        }
    }

    /** Converts a formula to clauses with triggers. */
    public static List<Term> prepared(Term formula) {
        return NormalForm.clauses(formula).stream().map(Triggers::chosen).toList();
    }

    /** Adds a formula as an assumption. */
    public void add(Term formula) {
        clauses.addAll(prepared(formula));
    }

    /** Adds the negation of a formula, and returns its Skolem constants by name. */
    public Map<String, Term> addNegation(Term formula) {
        Map<String, Term> names = new LinkedHashMap<>();
        Term negated = NormalForm.negationNormal(formula, false);
        Term named = NormalForm.skolemized(negated, v -> {
            Term constant = constant(baseName(v.name()), v.sort());
            names.putIfAbsent(baseName(v.name()), constant);
            return constant;
        });
        add(named);
        Set<Term> closed = new LinkedHashSet<>();
        closed(named, false, closed);
        closed.forEach(this::hint);
        return names;
    }

    /** Creates a fresh constant that is local to this query. */
    private Term constant(String base, String sort) {
        String name = base;
        for (int k = 2; symbols.isTaken(name) || theory.declarations.containsKey(name) || own.containsKey(name); k++) {
            name = base + "." + k;
        }
        symbols.queryConstants.add(name);
        own.put(name, new Declaration(name, List.of(), sort));
        return Term.apply(name, sort);
    }

    /** Makes a term known to the solver, so that triggers can match it. */
    public void hint(Term term) {
        if (term instanceof Apply) {
            add(Term.equal(constant("known", term.sort()), term));
        }
    }

    /** Collects the ground terms that occur inside quantifiers, where triggers do not see them. */
    private static void closed(Term term, boolean within, Set<Term> closed) {
        if (term instanceof Quantified quantified) {
            closed(quantified.body(), true, closed);
        } else if (term instanceof Apply apply && !apply.arguments().isEmpty()) {
            if (within
                    && term.free().isEmpty()
                    && !term.sort().equals(Term.BOOL)
                    && !BUILT_IN.contains(apply.function())) {
                closed.add(term);
            } else {
                apply.arguments().forEach(part -> closed(part, within, closed));
            }
        }
    }

    public static String baseName(String variable) {
        return variable.substring(0, variable.lastIndexOf('!'));
    }

    private void mention(Term term) {
        Clause clause = symbols.clause(term);
        sorts.addAll(clause.sorts);
        for (String function : clause.functions) {
            if (mentioned.add(function) && !isHidden(function)) {
                for (Term definition : symbols.definition(function)) {
                    if (clauses.add(definition)) {
                        mention(definition);
                    }
                }
            }
        }
    }

    /** Adds the axioms that the query's terms can trigger, and repeats until the added axioms trigger no more. */
    private void addAxioms() {
        boolean more = true;
        while (more) {
            more = false;
            for (Term axiom : theory.axioms()) {
                if (!clauses.contains(axiom) && canBeTriggered(axiom)) {
                    clauses.add(axiom);
                    mention(axiom);
                    more = true;
                }
            }
        }
    }

    private boolean canBeTriggered(Term axiom) {
        Clause clause = symbols.clause(axiom);
        return axiom instanceof Quantified
                ? clause.canMatch(mentioned)
                : clause.functions.stream().anyMatch(name -> name.startsWith("empty.") && mentioned.contains(name));
    }

    /** Whether a symbol is interpreted by the solver: a built-in function or a number. */
    static boolean isBuiltIn(String function) {
        return BUILT_IN.contains(function) || Term.isNumeral(function);
    }

    /** The query in SMT-LIB 2, for any solver. */
    public String text(Kinds kinds) {
        List.copyOf(clauses).forEach(this::mention);
        addAxioms();
        StringBuilder text = new StringBuilder(256 * clauses.size()).append("(set-logic ALL)\n");
        Map<String, Kind.Rec> records = new TreeMap<>();
        kinds.records().forEach(record -> records.put(record.name(), record));
        text.append(serverSort()).append("(declare-datatypes ((Vote 0)) (((nil) (for (for.server Server)))))\n");
        Set<String> declared = new HashSet<>(List.of(Term.BOOL, Term.INT, "Server", "Vote"));
        sorts.forEach(sort -> declareSort(sort, records, declared, text));
        declarations(records).forEach(declaration -> text.append(declaration).append('\n'));
        List<String> strings = mentioned.stream()
                .filter(name -> name.startsWith("\""))
                .sorted()
                .map(Term::symbol)
                .toList();
        if (strings.size() > 1) {
            text.append("(assert (distinct " + String.join(" ", strings) + "))\n");
        }
        for (Term clause : clauses) {
            String origin = origins.get(clause);
            text.append("(assert ").append(symbols.clause(clause).text(mentioned));
            text.append(origin == null ? ")\n" : ") ; " + origin + "\n");
        }
        return text.append("(check-sat)\n").toString();
    }

    private String serverSort() {
        return theory.servers.isEmpty()
                ? "(declare-sort Server 0)\n"
                : theory.servers.stream()
                        .map(server -> "(" + server + ")")
                        .collect(Collectors.joining(" ", "(declare-datatypes ((Server 0)) ((", ")))\n"));
    }

    private static void declareSort(
            String sort, Map<String, Kind.Rec> records, Set<String> declared, StringBuilder text) {
        if (!declared.add(sort)) {
            return;
        }
        Kind.Rec record = records.get(sort);
        if (record == null) {
            text.append("(declare-sort ").append(Term.symbol(sort)).append(" 0)\n");
            return;
        }
        record.fields().values().forEach(field -> declareSort(field.sort(), records, declared, text));
        text.append("(declare-datatypes ((" + Term.symbol(sort) + " 0)) (((" + Term.symbol("mk." + sort));
        record.fields()
                .forEach((name, kind) ->
                        text.append(" (" + Term.symbol(sort + "." + name) + " " + Term.symbol(kind.sort()) + ")"));
        text.append("))))\n");
    }

    private List<Declaration> declarations(Map<String, Kind.Rec> records) {
        List<Map<String, Declaration>> all = List.of(own, theory.declarations, symbols.declarations());
        List<Declaration> used = new ArrayList<>();
        for (String name : mentioned) {
            int meanings = isRecordFunction(name, records) || theory.servers.contains(name) ? 1 : 0;
            for (Map<String, Declaration> some : all) {
                Declaration found = some.get(name);
                if (found != null) {
                    used.add(found);
                    meanings++;
                }
            }
            if (meanings > 1) {
                throw new UntranslatableException("conflicting definitions of " + name);
            }
            if (meanings == 0 && theory.isSequenceFunction(name)) {
                throw new UntranslatableException("a sequence whose element type occurs in no spec variable");
            }
            if (meanings == 0 && !isBuiltIn(name)) {
                throw new IllegalStateException("not declared: " + name);
            }
        }
        return used;
    }

    /** Whether a name is that of a record's constructor, "mk.Record", or of one of its selectors, "Record.field". */
    private static boolean isRecordFunction(String name, Map<String, Kind.Rec> records) {
        if (name.startsWith("mk.") && records.containsKey(name.substring("mk.".length()))) {
            return true;
        }
        for (int dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', dot + 1)) {
            Kind.Rec record = records.get(name.substring(0, dot));
            if (record != null && record.fields().containsKey(name.substring(dot + 1))) {
                return true;
            }
        }
        return false;
    }
}
