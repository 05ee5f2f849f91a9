package dev.checkedraft.spec.proof.smt;

import dev.checkedraft.spec.manifest.Resources;
import dev.checkedraft.spec.proof.smt.SExpression.Group;
import dev.checkedraft.spec.proof.smt.SExpression.Word;
import dev.checkedraft.spec.proof.smt.Symbols.Declaration;
import dev.checkedraft.spec.proof.smt.Term.Variable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The background theory: functions on sequences and sets, with their axioms. */
public final class Theory {
    private static final Set<String> LOGIC = Set.of("and", "or", "not", "=>", "=", "<=", "<");

    /** SMT-LIB's reserved words, other than function names. */
    private static final List<String> WORDS =
            List.of("as", "exists", "forall", "lambda", "let", "match", "par", "_", "!");

    /** The names that SMT-LIB and the theory use, which symbols from a spec must avoid. */
    static final Set<String> NAMES = Stream.of(Query.BUILT_IN, WORDS, functions(SExpression.read(text())))
            .flatMap(Collection::stream)
            .collect(Collectors.toUnmodifiableSet());

    final Map<String, Declaration> declarations = new LinkedHashMap<>();
    private final List<Term> axioms = new ArrayList<>();
    /** The functions on sequences. Each is declared once for each sort of elements, as in {@code len.Entry}. */
    private final List<String> sequenceFunctions = new ArrayList<>();
    /** The servers, if their number is fixed; otherwise empty. */
    final List<String> servers = new ArrayList<>();

    /**
     * The theory of sequences with elements of these sorts, and of sets of servers.
     *
     * @param servers the number of servers; 0 for any. A fixed number needs no axioms on cardinalities: the size of a set
     *     is a sum with one term for each server
     */
    public static Theory of(List<String> elements, int servers) {
        Theory theory = read(text(), elements);
        if (servers == 0) {
            return theory;
        }
        theory.axioms.removeIf(axiom -> axiom.toString().contains("(card "));
        Variable set = new Variable("s", "Servers");
        List<Term> ones = new ArrayList<>();
        for (int k = 1; k <= servers; k++) {
            theory.servers.add("server." + k);
            Term member = Term.apply("member", Term.BOOL, Term.apply("server." + k, "Server"), set);
            ones.add(Term.ite(member, Term.number(1), Term.number(0)));
        }
        Term cardinality = Term.apply("card", Term.INT, set);
        Term sum = new Term.Apply("+", ones, Term.INT);
        theory.axioms.add(
                new Term.Quantified(true, List.of(set), Term.equal(cardinality, sum), List.of(List.of(cardinality))));
        return theory;
    }

    public static String text() {
        return Resources.text(Theory.class, "axioms.smt2");
    }

    public static Theory read(String text, List<String> elements) {
        Theory theory = new Theory();
        List<SExpression> commands = SExpression.read(text);
        List<String> sequenceFunctions = functions(
                commands.stream().filter(command -> mentions(command, "Seq")).toList());
        theory.sequenceFunctions.addAll(sequenceFunctions);
        for (SExpression command : commands) {
            if (mentions(command, "Seq") || sequenceFunctions.stream().anyMatch(name -> mentions(command, name))) {
                for (String element : elements) {
                    Map<String, String> names = new HashMap<>();
                    sequenceFunctions.forEach(name -> names.put(name, name + "." + element));
                    names.put("Seq", "Seq." + element);
                    names.put("Elem", element);
                    theory.add(renamed(command, names));
                }
            } else {
                theory.add(command);
            }
        }
        return theory;
    }

    /** Whether this is the name of a function on sequences, with any sort of elements. */
    boolean isSequenceFunction(String name) {
        return sequenceFunctions.stream().anyMatch(function -> name.startsWith(function + "."));
    }

    /** The functions that these commands declare. */
    private static List<String> functions(List<SExpression> commands) {
        return commands.stream()
                .filter(command -> command.head().equals("declare-fun"))
                .map(command -> command.part(1).word())
                .toList();
    }

    private static boolean mentions(SExpression expression, String name) {
        return expression instanceof Group group
                ? group.parts().stream().anyMatch(part -> mentions(part, name))
                : expression.word().equals(name);
    }

    private static SExpression renamed(SExpression expression, Map<String, String> names) {
        if (expression instanceof Group group) {
            return new Group(
                    group.parts().stream().map(part -> renamed(part, names)).toList());
        }
        return new Word(names.getOrDefault(expression.word(), expression.word()));
    }

    private void add(SExpression command) {
        if (command.head().equals("declare-fun")) {
            List<String> arguments =
                    command.part(2).parts().stream().map(SExpression::word).toList();
            String name = command.part(1).word();
            declarations.put(
                    name, new Declaration(name, arguments, command.part(3).word()));
        } else {
            axioms.add(term(command.part(1), Map.of()));
        }
    }

    private Term term(SExpression expression, Map<String, Variable> bound) {
        if (expression instanceof Word) {
            String word = expression.word();
            Variable variable = bound.get(word);
            if (variable != null) {
                return variable;
            }
            return word.chars().allMatch(Character::isDigit)
                    ? Term.number(Long.parseLong(word))
                    : Term.apply(word, sort(word));
        }
        String head = expression.head();
        if (head.equals("forall")) {
            Map<String, Variable> inner = new HashMap<>(bound);
            List<Variable> variables = new ArrayList<>();
            for (SExpression pair : expression.part(1).parts()) {
                Variable variable =
                        new Variable(pair.part(0).word(), pair.part(1).word());
                inner.put(variable.name(), variable);
                variables.add(variable);
            }
            SExpression marked = expression.part(2);
            List<List<Term>> triggers = new ArrayList<>();
            for (int k = 3; k < marked.parts().size(); k += 2) {
                triggers.add(terms(marked.part(k).parts(), inner));
            }
            return new Term.Quantified(true, variables, term(marked.part(1), inner), triggers);
        }
        List<Term> arguments =
                terms(expression.parts().subList(1, expression.parts().size()), bound);
        return new Term.Apply(
                head, arguments, head.equals("ite") ? arguments.get(1).sort() : sort(head));
    }

    private List<Term> terms(List<SExpression> expressions, Map<String, Variable> bound) {
        return expressions.stream().map(expression -> term(expression, bound)).toList();
    }

    private String sort(String function) {
        if (LOGIC.contains(function)) {
            return Term.BOOL;
        }
        Declaration declaration = declarations.get(function);
        return declaration == null ? Term.INT : declaration.sort();
    }

    public List<Term> axioms() {
        return axioms;
    }
}
