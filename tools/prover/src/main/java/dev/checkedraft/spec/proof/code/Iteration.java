package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.Symbols;
import dev.checkedraft.spec.proof.smt.Term;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The context in which the symbolic executor creates unconstrained values: one loop iteration with a symbolic number,
 * or the top level outside all loops.
 *
 * <p>At the top level, an unconstrained value is a fresh SMT constant. In a loop, it can differ between iterations, so
 * it is an uninterpreted function of the enclosing iteration numbers. For example, if an inner loop runs {@code n(j)}
 * times in outer iteration {@code j}, the outer invariant can refer to the previous count as {@code n(j - 1)}.
 *
 * <p>Each such value within one iteration gets a different function, so the functions can represent any real execution.
 */
final class Iteration {
    private static final String MARK = ".in";
    private static final Pattern NAME = Pattern.compile(Pattern.quote(MARK) + "\\d");

    /** The numbers of the enclosing iterations and of this one, outermost first. Empty at the top level. */
    final List<Term> numbers;

    private final Symbols symbols;
    private final String loop;

    /**
     * The function names chosen so far. All iterations share this map, so every execution of a loop body gets the same
     * names.
     */
    private final Map<List<Object>, String> names;

    private final Map<List<String>, Integer> uses = new HashMap<>();

    private Iteration(Symbols symbols, String loop, List<Term> numbers, Map<List<Object>, String> names) {
        this.symbols = symbols;
        this.loop = loop;
        this.numbers = numbers;
        this.names = names;
    }

    static Iteration outsideOfLoops(Symbols symbols) {
        return new Iteration(symbols, "", List.of(), new HashMap<>());
    }

    /** Creates the context for one iteration of a nested loop, whose name {@code inner} comes from {@link #newName}. */
    Iteration of(String inner, Term number) {
        return new Iteration(symbols, inner, Lists.join(numbers, List.of(number)), names);
    }

    /**
     * A name that this iteration has not used yet. The n-th call with the same arguments gets the same name in every
     * iteration of the loop.
     */
    String newName(String base, String place, String sort) {
        List<String> use = List.of(base, place, sort);
        int count = uses.getOrDefault(use, 0) + 1;
        uses.put(use, count);
        return names.computeIfAbsent(List.of(loop, base, place, sort, count), key -> base + MARK + names.size());
    }

    /** Creates an unconstrained value, which in a loop is a function of the iteration numbers. */
    Term fresh(String base, String place, String sort) {
        return numbers.isEmpty()
                ? symbols.constant(base, sort)
                : symbols.declared(newName(base, place, sort), numbers, sort);
    }

    /** Whether a term is an unconstrained value that {@link #fresh} created inside a loop. */
    static boolean isCreatedInLoop(Term term) {
        return term instanceof Term.Apply apply
                && NAME.matcher(apply.function()).find();
    }
}
