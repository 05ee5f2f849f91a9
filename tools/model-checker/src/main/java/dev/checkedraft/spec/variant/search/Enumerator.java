package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.variant.VariantReplay;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.TLCState;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/** A {@link Solver} that tries every disjunct and witness in order, so that it can find all solutions. */
class Enumerator extends Solver {
    /** The maximum number of alternatives to try for one step. */
    private static final int MAX_ALTERNATIVES = 1_000_000;

    Enumerator(LoadedSpec spec, @Nullable TLCState before, TLCState target) {
        super(spec, before, target);
    }

    /**
     * Calls {@code found} while the target state holds each solution.
     *
     * @param variables the variables that each solution must assign
     * @throws NotEvaluated if a conjunct has no value
     */
    final void forEach(List<SemanticNode> conjuncts, List<UniqueString> variables, Runnable found) {
        try {
            solve(conjuncts, () -> {
                requireAssigned(variables);
                found.run();
                return false;
            });
        } catch (NotEvaluated | VariantReplay.Malformed e) {
            throw e;
        } catch (RuntimeException | StackOverflowError e) {
            throw new NotEvaluated(describe(e), e);
        }
    }

    @Override
    final boolean givesUp(int alternatives, SemanticNode site) {
        if (alternatives > MAX_ALTERNATIVES) {
            throw tooMany(site);
        }
        return false;
    }

    @Override
    List<Value> witnesses(SemanticNode site, Value set) {
        if (!canList(set)) {
            throw tooMany(site);
        }
        return Draws.elements(set);
    }

    static boolean canList(Value set) {
        try {
            return set instanceof SetEnumValue || (set.isFinite() && set.size() <= MAX_ALTERNATIVES);
        } catch (RuntimeException overflowOrUnknown) {
            return false;
        }
    }

    private NotEvaluated tooMany(SemanticNode site) {
        String name = site instanceof FormalParamNode bound
                ? bound.getName().toString()
                : spec.sources.line(Nodes.range(site));
        return new NotEvaluated(Nodes.place(site) + ": " + name + " has too many values to try: " + remedy(site));
    }

    /** The advice to the user if a choice has too many values to try. */
    String remedy(SemanticNode site) {
        return "choose it from a small, finite set";
    }
}
