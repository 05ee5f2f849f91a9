package dev.checkedraft.spec.proof.lean;

import dev.checkedraft.spec.proof.lean.SymbolLookup.Instance;
import dev.checkedraft.spec.syntax.Nodes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SymbolNode;

/**
 * The context in which a TLA+ expression is printed.
 *
 * @param states the Lean terms for the states that the expression may read: none, the current state, or the current and
 *     the next
 * @param bound the parameters, quantified names and LET definitions whose Lean binders enclose the expression
 * @param at the Lean term for {@code @} inside an EXCEPT
 */
record Scope(List<String> states, Instance instance, Set<SymbolNode> bound, String at) {
    /** The state that a temporal formula reads: the first of the behavior β. */
    static final List<String> START = List.of("(β 0)");

    Scope in(List<String> others) {
        return new Scope(others, instance, bound, at);
    }

    Scope replacing(String old) {
        return new Scope(states, instance, bound, old);
    }

    /**
     * The scope inside binders for these symbols. Shadowing is rejected, so each Lean name stands for one SANY symbol.
     */
    Scope binding(List<? extends SymbolNode> symbols) {
        Set<SymbolNode> more = new HashSet<>(bound);
        for (SymbolNode symbol : symbols) {
            if (more.stream().anyMatch(other -> name(other).equals(name(symbol)))) {
                throw Nodes.unknown(symbol, "a second meaning of " + symbol.getName());
            }
            more.add(symbol);
        }
        return new Scope(states, instance, more, at);
    }

    /**
     * The first {@code count} states: none for a constant, one for a state function, two for an action. Rejects
     * {@code use} if the scope has fewer.
     */
    List<String> states(int count, SemanticNode use) {
        if (count > states.size()) {
            throw Nodes.unknown(use, "a primed or temporal expression where none is allowed");
        }
        return states.subList(0, count);
    }

    /**
     * The Lean name of the behavior, for a temporal formula. Rejects a temporal formula that is nested in {@code []}.
     */
    String behavior(SemanticNode use) {
        if (!states.equals(START)) {
            throw Nodes.unknown(use, "a temporal formula within []");
        }
        return "β";
    }

    /** The Lean name for a bound TLA+ name: the same name, followed by "_". */
    static String name(SymbolNode symbol) {
        return Name.BOUND.checked(symbol.getName() + "_", symbol);
    }
}
