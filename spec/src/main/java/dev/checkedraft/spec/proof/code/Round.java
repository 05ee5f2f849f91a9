package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.Symbols;
import dev.checkedraft.spec.proof.smt.Term;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * One execution of a loop's body for a round that is a symbol, or of the code outside of all loops. It names the values
 * of which nothing is known, such as the number of rounds of an inner loop.
 *
 * <p>Each is a function of the numbers of the rounds around it, so that an invariant can speak of its value in earlier
 * rounds. No function is used twice in one execution, so each can stand for the values that a run really has.
 */
final class Round {
    private static final String MARK = ".in";
    private static final Pattern NAME = Pattern.compile(Pattern.quote(MARK) + "\\d");

    /** The numbers of this round and of those around it, the outermost first. */
    final List<Term> numbers;

    private final Symbols symbols;
    private final String loop;

    /** The names so far. All rounds share them, so each execution of a body gets the same. */
    private final Map<List<Object>, String> names;

    private final Map<List<String>, Integer> uses = new HashMap<>();

    private Round(Symbols symbols, String loop, List<Term> numbers, Map<List<Object>, String> names) {
        this.symbols = symbols;
        this.loop = loop;
        this.numbers = numbers;
        this.names = names;
    }

    static Round outsideOfLoops(Symbols symbols) {
        return new Round(symbols, "", List.of(), new HashMap<>());
    }

    /** A round of a loop in this one, which {@link #newName} has named. */
    Round of(String inner, Term number) {
        return new Round(symbols, inner, Lists.join(numbers, List.of(number)), names);
    }

    /** A name that this execution has not used yet. */
    String newName(String base, String place, String sort) {
        List<String> use = List.of(base, place, sort);
        int count = uses.getOrDefault(use, 0) + 1;
        uses.put(use, count);
        return names.computeIfAbsent(List.of(loop, base, place, sort, count), key -> base + MARK + names.size());
    }

    Term fresh(String base, String place, String sort) {
        return numbers.isEmpty()
                ? symbols.constant(base, sort)
                : symbols.declared(newName(base, place, sort), numbers, sort);
    }

    /** Whether a term is a value that a round has named. */
    static boolean isOfRound(Term term) {
        return term instanceof Term.Apply apply
                && NAME.matcher(apply.function()).find();
    }
}
