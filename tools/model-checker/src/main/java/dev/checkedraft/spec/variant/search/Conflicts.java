package dev.checkedraft.spec.variant.search;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.SemanticNode;
import util.UniqueString;

/** Watches one {@link Solver} for formulas that fail because they give a variable a second value, for {@link DeadEdits}. */
final class Conflicts {
    /**
     * A formula that has ruled out a step, because a variable got two values.
     *
     * @param disjunction the disjunction in which the formula only tests a value that is assigned outside; null if none
     * @param keeper the UNCHANGED that has given the variable its first value, if {@code site} then assigns another
     */
    record Conflict(
            SemanticNode site,
            UniqueString variable,
            @Nullable SemanticNode disjunction,
            @Nullable SemanticNode keeper) {}

    /** A disjunction that is being solved, or has been. */
    private static final class Disjunction {
        final SemanticNode node;
        final int firstAssigned;
        boolean isSolved;

        Disjunction(SemanticNode node, int firstAssigned) {
            this.node = node;
            this.firstAssigned = firstAssigned;
        }
    }

    /** The formula that has kept a variable unchanged, and the innermost disjunction around it. */
    private record Keeper(SemanticNode site, @Nullable Disjunction within) {}

    private final List<UniqueString> assigned;
    private final Set<Conflict> found;
    private final Map<UniqueString, Keeper> keepers = new HashMap<>();
    private @Nullable Disjunction innermost;

    /**
     * @param assigned the solver's list of the variables that have a value, in the order of their assignment
     * @param found receives the conflicts
     */
    Conflicts(List<UniqueString> assigned, Set<Conflict> found) {
        this.assigned = assigned;
        this.found = found;
    }

    /** Solves a disjunction, which is the {@link #innermost} one except while {@code rest} runs. */
    boolean within(SemanticNode node, BooleanSupplier rest, Predicate<BooleanSupplier> solves) {
        Disjunction outer = innermost;
        Disjunction inner = new Disjunction(node, assigned.size());
        innermost = inner;
        boolean isSolved = solves.test(() -> {
            innermost = outer;
            inner.isSolved = true;
            boolean holds = rest.getAsBoolean();
            inner.isSolved = false;
            innermost = inner;
            return holds;
        });
        innermost = outer;
        return isSolved;
    }

    /** Notes that a variable gets its value from an assignment. */
    void assigning(UniqueString variable) {
        keepers.remove(variable);
    }

    /** Notes that a variable gets its value from the UNCHANGED at {@code site}. */
    void keeping(UniqueString variable, SemanticNode site) {
        keepers.put(variable, new Keeper(site, innermost));
    }

    /**
     * Notes that a formula has failed on a variable, if this step has already given it a value. A disjunct may test a
     * change that is made outside it. A change within a disjunct that is undone by an UNCHANGED outside is no such test.
     */
    void note(SemanticNode site, UniqueString variable) {
        int position = assigned.indexOf(variable);
        if (position < 0) {
            return;
        }
        Keeper keeper = keepers.get(variable);
        if (keeper == null && innermost != null && position < innermost.firstAssigned) {
            found.add(new Conflict(site, variable, innermost.node, null));
        } else if (keeper != null && keeper.within != null && keeper.within.isSolved) {
            found.add(new Conflict(keeper.site, variable, keeper.within.node, null));
        } else {
            found.add(new Conflict(site, variable, null, keeper == null ? null : keeper.site));
        }
    }
}
