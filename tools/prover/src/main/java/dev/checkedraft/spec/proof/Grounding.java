package dev.checkedraft.spec.proof;

import com.microsoft.z3.FuncDecl;
import com.microsoft.z3.Model;
import com.microsoft.z3.Params;
import com.microsoft.z3.Solver;
import com.microsoft.z3.Status;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.SExpression;
import dev.checkedraft.spec.proof.smt.SExpression.Group;
import dev.checkedraft.spec.proof.smt.SExpression.Word;
import dev.checkedraft.spec.proof.smt.Symbols.Declaration;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.translation.SpecConstants;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Turns an obligation into a quantifier-free query about a small cluster, so that the solver can find a model, which is
 * a candidate counterexample. Each quantifier is expanded over a small domain. An axiom about all sequences or sets is
 * instantiated only for the terms that occur. Terms are represented as SMT-LIB text.
 *
 * <p>The result is only an approximation. That is safe, because TLC checks every candidate.
 */
final class Grounding {
    /**
     * The bounds on the states to search.
     *
     * @param most the maximum term, log index and sequence length
     */
    record Size(int servers, int most, int messages) {
        @Override
        public String toString() {
            return servers + (servers == 1 ? " server" : " servers") + ", terms and logs up to " + most + ", and "
                    + messages + " messages";
        }
    }

    /** Thrown if the ground formula would be too large, or quantifies over a sort that has no small domain. */
    static final class TooLarge extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /**
     * An axiom to instantiate for each application of some function. The application's arguments become the values of
     * {@code variables}, in order.
     */
    private record Rule(List<String> variables, SExpression axiom) {}

    private record Application(String function, List<String> arguments, String text) {}

    private static final int MAX_CHARACTERS = 8_000_000;
    private static final int MAX_INSTANCES = 5_000;

    /** The functions whose values count servers, and so are not bounded by {@link Size#most}. Nor are a spec's own constants. */
    private static final Set<String> SIZES = Set.of("card", "Majority", "ElectionQuorum", "CommitQuorum");

    /**
     * The sorts that are small enough to expand even in axioms. An axiom's other variables are bound by a {@link Rule}.
     */
    private static final Set<String> SMALL = Set.of(Term.INT, Term.BOOL, "Server", "Message");

    final Size size;

    private final StringBuilder declarations = new StringBuilder();
    private final StringBuilder assertions = new StringBuilder();
    private final Map<String, String> resultSorts = new LinkedHashMap<>();
    private final Map<String, List<String>> domains = new HashMap<>();
    /**
     * The uninterpreted sorts whose domains are lists of constants. Each term of such a sort must equal one of the
     * constants.
     */
    private final Set<String> enumerated = new HashSet<>();

    private final Map<String, SExpression> datatypes = new HashMap<>();
    private final Map<String, List<Rule>> rules = new HashMap<>();
    private final Set<String> seen = new HashSet<>();
    private final Deque<Application> unfinished = new ArrayDeque<>();
    /** For each term whose value is to be read from the model, the constant that is asserted to equal it. */
    private final Map<String, String> shown = new HashMap<>();

    /** Whether the obligation has a constant that is a set of sets of servers. */
    private boolean hasConstantSetOfSets;

    /** Grounds an obligation, which must have been generated for {@code size.servers()} servers. */
    Grounding(Obligation obligation, Size size) {
        this.size = size;
        domains.put(Term.BOOL, List.of("true", "false"));
        domains.put(
                Term.INT,
                IntStream.rangeClosed(0, size.most).mapToObj(String::valueOf).toList());
        List<SExpression> facts = new ArrayList<>();
        for (String line : Prover.commands(obligation.text()).lines().toList()) {
            SExpression command = SExpression.read(line).get(0);
            if (!command.head().equals("assert")) {
                declare(command, line);
            } else if (line.contains(") ; ") || !isRule(command.part(1))) {
                facts.add(command.part(1));
            }
        }
        if (declares("voters") || hasConstantSetOfSets) {
            enumerateSetsOfServers();
        }
        for (SExpression fact : facts) {
            assume(ground(fact, Map.of()));
        }
        breakSymmetry();
    }

    /**
     * Adds symmetry-breaking constraints, so that the solver does not try each state under every permutation of the
     * servers and the messages.
     */
    private void breakSymmetry() {
        List<String> servers = constants("Server");
        List<String> messages = constants("Message");
        if (!messages.isEmpty() && declares("Message.to") && declares("Message.from")) {
            servers.addAll(
                    0, List.of("(Message.to " + messages.get(0) + ")", "(Message.from " + messages.get(0) + ")"));
        }
        amongFirst(servers, "Server");
        if (hasSort("Message") && declares("Message.term")) {
            amongFirst(messages, "Message");
            List<String> all = domain("Message");
            for (int k = messages.size() + 1; k < all.size(); k++) {
                assume("(<= (Message.term " + all.get(k - 1) + ") (Message.term " + all.get(k) + "))");
            }
        }
    }

    /** The constants of this sort that occur in the formulas grounded so far. */
    private List<String> constants(String sort) {
        List<String> constants = new ArrayList<>();
        for (Application term : unfinished) {
            if (term.arguments.isEmpty() && sort.equals(resultSorts.get(term.function))) {
                constants.add(term.text);
            }
        }
        return constants;
    }

    /** Asserts, for each k, that the k-th term equals one of the sort's first k values. */
    private void amongFirst(List<String> terms, String sort) {
        for (int k = 0; k < terms.size() && k < domain(sort).size(); k++) {
            assume(isOneOf(terms.get(k), domain(sort).subList(0, k + 1)));
        }
    }

    private String isOneOf(String term, List<String> values) {
        return apply(
                "or",
                values.stream().map(value -> "(= " + term + " " + value + ")").toList());
    }

    // ------------------------------------------------------------------------------------------------------------
    // sorts

    private void declare(SExpression command, String line) {
        declarations.append(line).append('\n');
        if (command.head().equals("declare-fun")) {
            resultSorts.put(command.part(1).word(), command.part(3).word());
            hasConstantSetOfSets |= command.part(1).word().startsWith(SpecConstants.PREFIX)
                    && command.part(2).parts().stream()
                            .anyMatch(sort -> sort.word().equals("Servers"));
        } else if (command.head().equals("declare-datatypes")) {
            SExpression constructors = command.part(2).part(0);
            datatypes.put(command.part(1).part(0).part(0).word(), constructors);
            for (SExpression constructor : constructors.parts()) {
                fields(constructor)
                        .forEach(field -> resultSorts.put(
                                field.part(0).word(), field.part(1).word()));
            }
        } else if (command.part(1).word().equals("Message")) {
            enumerate("Message", size.messages);
        } else if (command.part(1).word().equals("Value")) {
            // Four log values: the no-op, a client's value, and two more that may be configurations.
            enumerate("Value", 4);
        }
    }

    private static List<SExpression> fields(SExpression constructor) {
        return constructor.parts().subList(1, constructor.parts().size());
    }

    private List<String> enumerate(String sort, int count) {
        List<String> values = IntStream.range(0, count)
                .mapToObj(k -> "some." + sort + "." + k)
                .toList();
        values.forEach(value -> declarations.append(new Declaration(value, List.of(), sort) + "\n"));
        domains.put(sort, values);
        enumerated.add(sort);
        return values;
    }

    private void enumerateSetsOfServers() {
        List<String> sets = enumerate("Servers", 1 << size.servers);
        for (int bits = 0; bits < sets.size(); bits++) {
            for (int k = 0; k < size.servers; k++) {
                String member = "(member " + domain("Server").get(k) + " " + sets.get(bits) + ")";
                assume((bits >> k & 1) == 1 ? member : "(not " + member + ")");
            }
        }
    }

    boolean declares(String function) {
        return resultSorts.containsKey(function);
    }

    /** The string constants that the obligation declares, with their quotation marks. */
    List<String> strings() {
        List<String> strings = new ArrayList<>(resultSorts.keySet());
        strings.removeIf(name -> !name.startsWith("\""));
        return strings;
    }

    boolean hasSort(String sort) {
        return domains.containsKey(sort);
    }

    /**
     * The values over which a sort's quantifiers are expanded. Throws {@link TooLarge} if the sort has no such list.
     */
    List<String> domain(String sort) {
        List<String> known = domains.get(sort);
        if (known != null) {
            return known;
        }
        SExpression constructors = datatypes.get(sort);
        if (constructors == null) {
            throw new TooLarge();
        }
        List<String> values = new ArrayList<>();
        for (SExpression constructor : constructors.parts()) {
            List<String> sorts = fields(constructor).stream()
                    .map(field -> field.part(1).word())
                    .toList();
            tuples(sorts).forEach(arguments -> values.add(text(constructor.head(), arguments)));
        }
        domains.put(sort, values);
        return values;
    }

    /** All combinations of values of these sorts. */
    List<List<String>> tuples(List<String> sorts) {
        List<List<String>> tuples = List.of(List.of());
        for (String sort : sorts) {
            List<List<String>> longer = new ArrayList<>();
            tuples.forEach(tuple -> domain(sort).forEach(value -> longer.add(Lists.join(tuple, List.of(value)))));
            if (longer.size() > MAX_INSTANCES) {
                throw new TooLarge();
            }
            tuples = longer;
        }
        return tuples;
    }

    // ---------------------------------------------------------------------------------------------------------
    // formulas

    /**
     * Registers an axiom as a {@link Rule} if it can be one, and returns whether it did. Some term in the axiom's
     * triggers must take only variables as arguments, including all variables whose sorts are not {@link #SMALL}.
     */
    private boolean isRule(SExpression axiom) {
        if (!(axiom instanceof Group && axiom.head().equals("forall") && axiom.part(2) instanceof Group marked)
                || !marked.head().equals("!")) {
            return false;
        }
        Map<String, String> sorts = variables(axiom);
        Set<String> large = new HashSet<>(sorts.keySet());
        large.removeIf(name -> SMALL.contains(sorts.getOrDefault(name, "")));
        for (int k = 3; k < marked.parts().size() && !large.isEmpty(); k += 2) {
            for (SExpression term : applications(marked.part(k).parts())) {
                List<String> arguments = fields(term).stream()
                        .map(argument -> argument instanceof Word word ? word.word() : "")
                        .toList();
                if (declares(term.head()) && sorts.keySet().containsAll(arguments) && arguments.containsAll(large)) {
                    rules.computeIfAbsent(term.head(), name -> new ArrayList<>())
                            .add(new Rule(arguments, axiom));
                    return true;
                }
            }
        }
        return false;
    }

    /** The applications within some terms, the innermost first. */
    private static List<SExpression> applications(List<SExpression> terms) {
        List<SExpression> all = new ArrayList<>();
        for (SExpression term : terms) {
            if (term instanceof Group) {
                all.addAll(applications(fields(term)));
                all.add(term);
            }
        }
        return all;
    }

    private static Map<String, String> variables(SExpression quantifier) {
        Map<String, String> sorts = new LinkedHashMap<>();
        quantifier
                .part(1)
                .parts()
                .forEach(pair -> sorts.put(pair.part(0).word(), pair.part(1).word()));
        return sorts;
    }

    private String ground(SExpression term, Map<String, String> values) {
        if (term instanceof Word word) {
            String value = values.get(word.word());
            return value != null ? value : apply(word.word(), List.of());
        }
        String function = term.head();
        if (function.equals("!")) {
            return ground(term.part(1), values);
        } else if (function.equals("forall") || function.equals("exists")) {
            return expanded(term, values);
        }
        List<String> arguments = new ArrayList<>();
        for (SExpression part : fields(term)) {
            String argument = ground(part, values);
            if (argument.equals(absorbing(function))) {
                return argument;
            }
            arguments.add(argument);
        }
        return apply(function, arguments);
    }

    /** The absorbing operand of a function: "false" for {@code and}, "true" for {@code or}, and "" for any other. */
    private static String absorbing(String function) {
        return function.equals("and") ? "false" : function.equals("or") ? "true" : "";
    }

    /**
     * Expands a quantifier into a conjunction or disjunction, over those of its variables that {@code values} does not
     * bind.
     */
    private String expanded(SExpression quantifier, Map<String, String> values) {
        Map<String, String> sorts = variables(quantifier);
        sorts.keySet().removeAll(values.keySet());
        List<String> names = List.copyOf(sorts.keySet());
        List<String> instances = new ArrayList<>();
        for (List<String> tuple : tuples(List.copyOf(sorts.values()))) {
            instances.add(ground(quantifier.part(2), bind(values, names, tuple)));
        }
        return apply(quantifier.head().equals("forall") ? "and" : "or", instances);
    }

    private static Map<String, String> bind(Map<String, String> values, List<String> names, List<String> more) {
        Map<String, String> all = new HashMap<>(values);
        for (int k = 0; k < names.size(); k++) {
            all.put(names.get(k), more.get(k));
        }
        return all;
    }

    /**
     * Builds a function application, with constant folding. A new application of a declared function is queued for
     * {@link #finish}.
     */
    private String apply(String function, List<String> arguments) {
        String absorbing = absorbing(function);
        if (!absorbing.isEmpty()) {
            String neutral = absorbing.equals("true") ? "false" : "true";
            List<String> rest =
                    arguments.stream().filter(one -> !one.equals(neutral)).toList();
            return rest.contains(absorbing)
                    ? absorbing
                    : rest.isEmpty() ? neutral : rest.size() == 1 ? rest.get(0) : text(function, rest);
        }
        if (function.equals("not") && domain(Term.BOOL).contains(arguments.get(0))) {
            return String.valueOf(arguments.get(0).equals("false"));
        }
        if (List.of("<", "<=", "=").contains(function) && domain(Term.INT).containsAll(arguments)) {
            int order = Integer.parseInt(arguments.get(0)) - Integer.parseInt(arguments.get(1));
            return String.valueOf(order == 0 ? !function.equals("<") : order < 0 && !function.equals("="));
        }
        String text = text(function, arguments);
        if (declares(function) && seen.add(text)) {
            unfinished.add(new Application(function, arguments, text));
        }
        return text;
    }

    private static String text(String function, List<String> arguments) {
        String symbol = Term.symbol(function);
        String text = arguments.isEmpty() ? symbol : "(" + symbol + " " + String.join(" ", arguments) + ")";
        if (text.length() > MAX_CHARACTERS) {
            throw new TooLarge();
        }
        return text;
    }

    void assume(String formula) {
        if (!formula.equals("true")) {
            assertions.append("(assert ").append(formula).append(")\n");
        }
        if (assertions.length() > MAX_CHARACTERS) {
            throw new TooLarge();
        }
    }

    /** Bounds each queued application to its domain, and instantiates the rules for it, until the queue is empty. */
    private void finish() {
        while (!unfinished.isEmpty()) {
            Application term = unfinished.remove();
            String sort = resultSorts.getOrDefault(term.function, "");
            if (sort.equals(Term.INT)
                    && !SIZES.contains(term.function)
                    && !term.function.startsWith(SpecConstants.PREFIX)) {
                assume("(<= 0 " + term.text + " " + size.most + ")");
            } else if (enumerated.contains(sort)) {
                assume(isOneOf(term.text, domain(sort)));
            }
            for (Rule rule : rules.getOrDefault(term.function, List.of())) {
                assume(expanded(rule.axiom, bind(Map.of(), rule.variables, term.arguments)));
            }
        }
    }

    // -----------------------------------------------------------------------------------------------------------
    // models

    /** Applies a function, and first declares it if the obligation does not. */
    String term(String function, List<String> sorts, List<String> arguments, String sort) {
        if (resultSorts.putIfAbsent(function, sort) == null) {
            declarations.append(new Declaration(function, sorts, sort) + "\n");
        }
        return apply(function, arguments);
    }

    /** Requests a term's value from the model. Returns the value's key in the result of {@link #solve}. */
    String show(String term, String sort) {
        return shown.computeIfAbsent(term, first -> {
            String constant = "shown." + shown.size();
            declarations.append(new Declaration(constant, List.of(), sort) + "\n");
            assume("(= " + constant + " " + term + ")");
            return constant;
        });
    }

    /**
     * The solver's answer.
     *
     * @param values the model's values by constant name, see {@link #show}; null if there is no model
     * @param isDecided false if the solver gave up, as it does at its effort limit
     */
    record Answer(@Nullable Map<String, String> values, boolean isDecided, long effort) {}

    Answer solve(int limit) {
        finish();
        try (RepeatableContext context = new RepeatableContext()) {
            Solver solver = context.mkSimpleSolver();
            Params params = context.mkParams();
            params.add("rlimit", limit);
            // This arithmetic solver is twice as fast as the default on these formulas.
            params.add("arith.solver", 2);
            solver.setParameters(params);
            solver.add(context.parse(declarations.toString() + assertions));
            Status status = solver.check();
            long effort = Prover.effort(solver);
            if (status != Status.SATISFIABLE) {
                return new Answer(null, status == Status.UNSATISFIABLE, effort);
            }
            Model model = solver.getModel();
            Map<String, String> values = new HashMap<>();
            for (FuncDecl<?> constant : model.getConstDecls()) {
                values.put(constant.getName().toString(), String.valueOf(model.getConstInterp(constant)));
            }
            return new Answer(values, true, effort);
        }
    }
}
