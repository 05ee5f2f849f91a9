package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.Plan.Claim;
import dev.checkedraft.spec.proof.Plan.Help;
import dev.checkedraft.spec.proof.Plan.Sort;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Completes the plan entries that give only a claim's name. It offers the solver the facts that the claim may use, and
 * keeps those that the proof needs. The search is not trusted, since no plan entry can make a false claim pass.
 */
final class PlanSearch {
    /**
     * The result of the search for one claim.
     *
     * @param entry the claim's completed plan entry
     * @param open the first action for which no proof was found, followed by the untried actions; empty if the claim
     *     was proved
     */
    private record Attempt(Claim entry, List<String> open) {}

    /** A fact counts as near a claim if they share a variable, and the fact reads at most this many other variables. */
    static final int NEAR = 2;

    private final Trials trials;

    /**
     * The claims that the search no longer assumes in an induction step: those without a proof, and the
     * {@link #lemmas}.
     */
    private final Set<String> dropped = new LinkedHashSet<>();

    /**
     * The searched claims that follow from the planned claims, whose entries were already complete. They add no
     * information, but may be useful intermediate steps for a later claim.
     */
    private final Set<String> lemmas = new LinkedHashSet<>();

    private final Map<String, Claim> entries = new LinkedHashMap<>();
    private final Map<String, FoundEntry> found = new LinkedHashMap<>();

    private PlanSearch(Trials trials) {
        this.trials = trials;
    }

    /** The plan with its entries completed, and the search result for each such entry, by claim name. */
    record Result(Claims claims, Map<String, FoundEntry> found) {}

    static Result complete(Trials trials) {
        PlanSearch search = new PlanSearch(trials);
        search.run();
        Claims claims = trials.known;
        for (Claim entry : search.entries.values()) {
            claims = claims.with(entry);
        }
        return new Result(claims, search.found);
    }

    /**
     * Searches for each claim's proof with all other claims assumed. Then repeats the search for each claim whose proof
     * used an unproved claim, until no such claim remains.
     */
    private void run() {
        List<Claim> todo = new ArrayList<>(trials.known.unplanned());
        todo.removeIf(claim -> isUnsupported(claim) || followsFromPlanned(claim));
        boolean isFirst = true;
        while (!todo.isEmpty()) {
            Set<String> failed = new LinkedHashSet<>();
            for (Claim claim : todo) {
                Attempt attempt = attempt(claim);
                if (attempt.open.isEmpty() || isFirst) {
                    record(attempt, attempt.open.isEmpty());
                } else {
                    // Keep the entry from the earlier pass, because it shows which unproved claims this claim would
                    // follow from.
                    record(new Attempt(entries.getOrDefault(claim.name(), claim), List.of()), false);
                }
                if (!attempt.open.isEmpty()) {
                    failed.add(claim.name());
                }
            }
            dropped.addAll(failed);
            todo = trials.known.unplanned().stream()
                    .filter(claim -> !dropped.contains(claim.name()))
                    .filter(claim -> entries.getOrDefault(claim.name(), claim).allUses().stream()
                            .map(Claims::stateOf)
                            .anyMatch(use -> dropped.contains(use) && !lemmas.contains(use)))
                    .toList();
            isFirst = false;
        }
    }

    private boolean isUnsupported(Claim claim) {
        try {
            trials.of(claim.sort() == Sort.STEP ? claim : claim.as(Sort.CONSEQUENCE), action -> true, 0);
            trials.translateDefinedness(claim);
            return false;
        } catch (UntranslatableException e) {
            dropped.add(claim.name());
            found.put(claim.name(), new FoundEntry(false, false, List.of(), List.of(), e.getMessage()));
            return true;
        }
    }

    private boolean followsFromPlanned(Claim claim) {
        Claim entry = claim.sort() == Sort.STEP ? null : fromPlanned(claim);
        if (entry != null) {
            record(new Attempt(entry, List.of()), true);
            dropped.add(claim.name());
            lemmas.add(claim.name());
        }
        return entry != null;
    }

    /**
     * Tries to prove a claim as a consequence of the planned claims, and returns its entry or null. The usual order is:
     * the base plan's own lemmas with the type invariants, all facts, all facts except those lemmas, and only the
     * related facts.
     */
    private @Nullable Claim fromPlanned(Claim claim) {
        List<String> all = planned(allowed(trials.factsBefore(claim.name(), Sort.CONSEQUENCE)));
        if (trials.known.sharesSteps()) {
            return fromRelated(claim, all);
        } else if (isRetry()) {
            return new SmallSets(trials, claim.as(Sort.CONSEQUENCE), all, all).prove("");
        }
        List<String> added = trials.known.lastAdded();
        List<String> types = trials.known.plan().kinds();
        List<List<String>> choices = added.isEmpty()
                ? List.of(all)
                : List.of(
                        all.stream()
                                .filter(fact -> added.contains(fact) || types.contains(fact))
                                .toList(),
                        all,
                        all.stream().filter(fact -> !added.contains(fact)).toList());
        Claim entry = null;
        for (int k = 0; k < choices.size() && entry == null; k++) {
            entry = asConsequence(claim, choices.get(k));
        }
        // Finally try only the related facts. With all facts, the solver can reach its limit before it has compared two
        // sequences entry by entry.
        return entry != null ? entry : asConsequence(claim, trials.related(claim.name(), all, 0));
    }

    private boolean isRetry() {
        return trials.known.plan().retry() > 0;
    }

    /**
     * Tries to prove a claim as a consequence of ever larger sets of facts, from the most closely related to all
     * planned facts, offered or not. It is meant for proofs with many variables. Returns the entry or null.
     */
    private @Nullable Claim fromRelated(Claim claim, List<String> offered) {
        Claim closed = claim.as(Sort.CONSEQUENCE);
        Claim nearest = closed.using(trials.related(claim.name(), offered, 0));
        List<Claim> choices = new ArrayList<>(List.of(
                nearest,
                closed.using(trials.related(claim.name(), offered, NEAR)),
                closed.using(offered),
                closed.using(planned(trials.factsBefore(claim.name(), Sort.CONSEQUENCE)))));
        if (trials.withoutClosed(List.of(claim.name())).isEmpty()) {
            choices.add(nearest.opening(trials.known.plan().closed()));
        }
        return firstProved(choices);
    }

    private void record(Attempt attempt, boolean isComplete) {
        Claim entry = attempt.entry;
        entries.put(entry.name(), entry);
        found.put(
                entry.name(),
                new FoundEntry(isComplete, entry.sort() != Sort.CONSEQUENCE, entry.allUses(), attempt.open, null));
    }

    /**
     * Tries to prove a claim as a consequence, and otherwise by induction. Each attempt starts with few facts, since
     * too many overwhelm the solver.
     */
    private Attempt attempt(Claim claim) {
        List<String> earlier = allowed(trials.factsBefore(claim.name(), Sort.CONSEQUENCE));
        boolean hasMore = claim.sort() != Sort.STEP && !earlier.equals(planned(earlier));
        Claim consequence = hasMore ? asConsequence(claim, earlier) : null;
        consequence = consequence == null ? fromLemmas(claim) : consequence;
        return consequence != null ? new Attempt(consequence, List.of()) : byInduction(claim);
    }

    /**
     * Tries to prove a claim as a consequence of the earlier {@link #lemmas}, first with only the type invariants and
     * then with all allowed facts. Returns the entry or null.
     */
    private @Nullable Claim fromLemmas(Claim claim) {
        List<String> earlier = trials.factsBefore(claim.name(), Sort.CONSEQUENCE);
        List<String> steps = earlier.stream().filter(lemmas::contains).toList();
        if (claim.sort() == Sort.STEP || steps.isEmpty()) {
            return null;
        }
        Claim entry = asConsequence(claim, Lists.join(trials.known.plan().kinds(), steps));
        return entry != null ? entry : asConsequence(claim, Lists.join(allowed(earlier), steps));
    }

    private @Nullable Claim asConsequence(Claim claim, List<String> facts) {
        Claim closed = claim.as(Sort.CONSEQUENCE);
        Set<Claim> choices = new LinkedHashSet<>(List.of(
                closed.using(trials.withoutClosed(facts)),
                closed.using(facts),
                closed.using(facts).opening(trials.known.plan().closed())));
        return firstProved(choices);
    }

    /** The first of these consequences that the solver proves, with only the facts that it needs; null if none. */
    private @Nullable Claim firstProved(Iterable<Claim> choices) {
        for (Claim trial : choices) {
            List<String> needed = needed(trial, "");
            if (needed != null) {
                return trial.using(needed);
            }
        }
        return null;
    }

    private Attempt byInduction(Claim claim) {
        List<String> before = allowed(trials.factsBefore(claim.name(), claim.sort()));
        List<String> itself = claim.sort() == Sort.STEP ? List.of() : List.of(claim.name());
        List<String> types = trials.known.plan().kinds();
        List<String> others = new ArrayList<>(before);
        others.removeAll(planned(before));
        List<String> all = Lists.join(before, allowed(trials.factsOfStep(claim.name())));
        List<List<String>> choices = distinct(
                trials.known.sharesSteps()
                        ? List.of(
                                itself,
                                Lists.join(types, others),
                                trials.related(claim.name(), before, NEAR),
                                trials.related(claim.name(), all, NEAR),
                                before,
                                all)
                        : List.of(
                                Lists.join(types, itself),
                                Lists.join(types, others),
                                Lists.join(trials.withoutClosed(planned(before)), itself),
                                Lists.join(planned(before), itself),
                                before,
                                all));
        SmallSets small = isRetry() ? new SmallSets(trials, claim, before, all) : null;
        List<Help> help = new ArrayList<>();
        List<String> open = new ArrayList<>();
        for (String action : trials.actions()) {
            List<String> needed = null;
            if (small != null && open.isEmpty()) {
                Claim entry = small.prove(action);
                needed = entry == null ? null : entry.uses();
            }
            for (int k = 0; k < choices.size() && small == null && needed == null && open.isEmpty(); k++) {
                needed = needed(claim.using(choices.get(k)), action);
            }
            if (needed == null) {
                open.add(action);
            }
            help.add(claim.helpFor(action).using(needed == null ? choices.get(0) : needed));
        }
        return new Attempt(claim.helpedBy(help), open);
    }

    private static List<List<String>> distinct(List<List<String>> lists) {
        Set<Set<String>> seen = new HashSet<>();
        return lists.stream().filter(list -> seen.add(Set.copyOf(list))).toList();
    }

    /** The given facts, without the claims whose entries this search is to complete. */
    private List<String> planned(List<String> facts) {
        List<String> planned = new ArrayList<>(facts);
        trials.known.unplanned().forEach(claim -> planned.remove(claim.name()));
        return planned;
    }

    private List<String> allowed(List<String> facts) {
        return facts.stream()
                .filter(fact -> trials.known.offers(fact) && !dropped.contains(Claims.stateOf(fact)))
                .toList();
    }

    /** The facts in {@code trial.uses()} that the proof for an action needs; null if the solver finds no proof. */
    private @Nullable List<String> needed(Claim trial, String action) {
        List<Obligation> obligations = trials.of(trial, action::equals, 0);
        if (obligations.isEmpty() && trial.uses().equals(List.of(trial.name()))) {
            // The action leaves the claim untouched.
            return trial.uses();
        }
        Set<String> core = UsedFacts.ofAll(obligations);
        if (core == null) {
            return null;
        }
        // Check that the core suffices: a fact outside it may have supplied terms that the triggers needed.
        List<String> few = trial.uses().stream().filter(core::contains).toList();
        return few.equals(trial.uses()) || UsedFacts.ofAll(trials.of(trial.using(few), action::equals, 0)) != null
                ? few
                : trial.uses();
    }
}
