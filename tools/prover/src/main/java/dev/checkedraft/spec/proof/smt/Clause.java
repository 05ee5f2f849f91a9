package dev.checkedraft.spec.proof.smt;

import dev.checkedraft.spec.proof.smt.Term.Apply;
import dev.checkedraft.spec.proof.smt.Term.Quantified;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A clause prepared for use in queries, with its text and the symbols in it. Computed only once, because most clauses
 * occur in many queries; see {@link Symbols#clause}.
 */
final class Clause {
    /** A trigger, with the functions that must occur in a query for it to match. */
    private record Trigger(Set<String> functions, List<Term> terms) {}

    final Set<String> functions = new LinkedHashSet<>();
    final Set<String> sorts = new LinkedHashSet<>();
    private final Term term;
    private final List<Trigger> triggers = new ArrayList<>();
    /** A cache of the clause's text, for each subset of its triggers that a query has needed. */
    private final Map<List<List<Term>>, String> texts = new HashMap<>();

    Clause(Term term) {
        this.term = term;
        mention(term);
        if (term instanceof Quantified quantified) {
            for (List<Term> trigger : quantified.triggers()) {
                Set<String> needed = new LinkedHashSet<>();
                trigger.forEach(part -> needed(part, needed));
                triggers.add(new Trigger(needed, trigger));
            }
        }
    }

    private void mention(Term part) {
        sorts.add(part.sort());
        if (part instanceof Apply apply) {
            functions.add(apply.function());
            apply.arguments().forEach(this::mention);
        } else if (part instanceof Quantified quantified) {
            quantified.variables().forEach(variable -> sorts.add(variable.sort()));
            mention(quantified.body());
        }
    }

    private static void needed(Term term, Set<String> functions) {
        if (term instanceof Apply apply) {
            if (!Query.isBuiltIn(apply.function())) {
                functions.add(apply.function());
            }
            apply.arguments().forEach(part -> needed(part, functions));
        }
    }

    /** Whether any trigger can match terms built from these functions. */
    boolean canMatch(Set<String> mentioned) {
        return !matched(mentioned).isEmpty();
    }

    /**
     * The clause's SMT-LIB text, without the triggers that use a function outside {@code mentioned} and so cannot
     * match.
     */
    String text(Set<String> mentioned) {
        return texts.computeIfAbsent(
                matched(mentioned),
                matched -> (term instanceof Quantified quantified ? quantified.with(matched) : term).toString());
    }

    private List<List<Term>> matched(Set<String> mentioned) {
        List<List<Term>> matched = new ArrayList<>();
        for (Trigger trigger : triggers) {
            if (mentioned.containsAll(trigger.functions)) {
                matched.add(trigger.terms);
            }
        }
        return matched;
    }
}
