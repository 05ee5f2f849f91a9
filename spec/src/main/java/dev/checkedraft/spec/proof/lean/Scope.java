package dev.checkedraft.spec.proof.lean;

import dev.checkedraft.spec.proof.lean.SymbolLookup.Instance;
import dev.checkedraft.spec.proof.syntax.Nodes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SymbolNode;

/**
 * Where an expression stands.
 *
 * @param states the state, and the next state, as far as the expression may read them
 * @param bound the parameters, quantified names and LETs for which the printer has printed a binder around it
 * @param at the meaning of {@code @}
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

    /** Within a binder. It hides no other, so each name in Lean stands for one node of SANY. */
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

    /** The first states: none for a constant, one for a state function, two for an action. */
    List<String> states(int count, SemanticNode use) {
        if (count > states.size()) {
            throw Nodes.unknown(use, "a primed or temporal expression where none is allowed");
        }
        return states.subList(0, count);
    }

    /** The behavior, for a temporal formula that stands at its start. */
    String behavior(SemanticNode use) {
        if (!states.equals(START)) {
            throw Nodes.unknown(use, "a temporal formula within []");
        }
        return "β";
    }

    /** A bound name in Lean. */
    static String name(SymbolNode symbol) {
        return Name.BOUND.checked(symbol.getName() + "_", symbol);
    }
}
