package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.Plan.Claim;
import dev.checkedraft.spec.proof.Plan.Sort;
import dev.checkedraft.spec.proof.smt.Lists;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The search of a retry, which offers the solver many small sets of facts, and lets each conjunct of a claim choose its own.
 * With many facts, the solver can reach its limit even on a proof of two steps.
 */
final class SmallSets {
    /** A set of facts to offer, and the solver's effort limit for it. */
    private record Choice(List<String> facts, int limit) {}

    private final Trials trials;
    private final Claim claim;

    /** The induction hypothesis, if the claim has one. */
    private final List<String> itself;

    /** The hypothesis and the type invariants, which every choice includes. */
    private final List<String> least;

    private final Set<Choice> choices = new LinkedHashSet<>();

    /**
     * @param before the facts about the state before a step
     * @param all those, and the facts about the step and the state after it
     */
    SmallSets(Trials trials, Claim claim, List<String> before, List<String> all) {
        this.trials = trials;
        this.claim = claim;
        this.itself = claim.sort() == Sort.INVARIANT ? List.of(claim.name()) : List.of();
        this.least = Lists.join(trials.known.plan().kinds(), itself);
        List<List<String>> sets = new ArrayList<>(List.of(least));
        for (List<String> facts : List.of(before, all)) {
            for (int others = 0; others <= PlanSearch.NEAR; others++) {
                sets.add(trials.related(claim.name(), facts, others));
            }
            sets.addAll(List.of(trials.withoutClosed(facts), facts));
        }
        // Most proofs take little effort, while a failure takes all that it gets. So try everything briefly first.
        int brief = UsedFacts.LIMIT / 10;
        for (List<String> facts : sets) {
            choices.add(new Choice(facts, brief));
        }
        List<String> singles = trials.related(claim.name(), all, 1);
        singles.removeAll(least);
        // The latest lemmas are the closest to what users write.
        singles.sort(Comparator.comparingInt(fact -> -trials.known.plan().retryOf(fact)));
        for (String fact : singles) {
            choices.add(new Choice(Lists.join(least, List.of(fact)), brief));
        }
        for (List<String> facts : sets) {
            choices.add(new Choice(facts, UsedFacts.LIMIT));
        }
    }

    /** The claim with the facts that prove it for an action, or for "" in one state; null if none are found. */
    @Nullable
    Claim prove(String action) {
        Map<List<String>, List<Obligation>> known = new HashMap<>();
        Set<String> needed = new LinkedHashSet<>(itself);
        Set<String> offered = new LinkedHashSet<>(itself);
        int count = known.computeIfAbsent(least, facts -> obligations(facts, action))
                .size();
        for (int part = 0; part < count; part++) {
            Set<String> core = null;
            for (Choice choice : choices) {
                List<Obligation> parts = known.computeIfAbsent(choice.facts, facts -> obligations(facts, action));
                core = part < parts.size() ? UsedFacts.of(parts.get(part), choice.limit) : null;
                if (core != null) {
                    needed.addAll(core);
                    offered.addAll(choice.facts);
                    break;
                }
            }
            if (core == null) {
                return null;
            }
        }
        // The cores may not suffice: a fact outside them may have supplied terms that the triggers needed.
        for (Set<String> facts : List.of(needed, offered)) {
            if (UsedFacts.ofAll(obligations(List.copyOf(facts), action)) != null) {
                return claim.using(List.copyOf(facts));
            }
        }
        return null;
    }

    private List<Obligation> obligations(List<String> facts, String action) {
        return trials.of(claim.using(facts), action::equals, 0);
    }
}
