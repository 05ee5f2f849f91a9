package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.Plan.Claim;
import dev.checkedraft.spec.proof.Plan.Help;
import dev.checkedraft.spec.proof.Plan.Refinement;
import dev.checkedraft.spec.proof.Plan.Sort;
import dev.checkedraft.spec.proof.SmallStates.Question;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Explains why a claim is not proved for an action. It looks for facts that are missing from the claim's plan entry,
 * and otherwise for a small counterexample to induction.
 */
public final class Diagnosis {
    /**
     * The result of a diagnosis.
     *
     * @param entry a change to the plan that makes the proof succeed; null if none was found
     * @param counterexample a counterexample to induction; null if none was found
     * @param without descriptions of the state sizes that were searched exhaustively without finding a counterexample
     */
    public record Finding(@Nullable Repair entry, @Nullable InductionFailure counterexample, List<String> without) {}

    /**
     * A change to a claim's plan entry, for one action.
     *
     * @param uses the facts to add
     * @param shown the variables to remove from {@code hides}
     * @param opens the operators to add to {@code opens}
     */
    public record Repair(List<String> uses, List<String> shown, List<String> opens) {
        public boolean isEmpty() {
            return uses.isEmpty() && shown.isEmpty() && opens.isEmpty();
        }
    }

    private final Trials trials;
    private final SmallStates states;

    /** The claims that no proof can use, since they cannot be translated. */
    private final Set<String> unsupported;

    Diagnosis(Trials trials, Path folder, Set<String> unsupported) {
        this.trials = trials;
        this.states = new SmallStates(trials, folder);
        this.unsupported = unsupported;
    }

    /** The source lines of the claim or refinement with this name; empty for a built-in claim such as TYPES. */
    public List<String> text(String name) {
        Refinement refinement = refinement(name);
        String operator = refinement == null ? name : refinement.next();
        return trials.spec.tree.defines(operator) ? trials.spec.tree.lines(operator) : List.of();
    }

    /**
     * Diagnoses a failed claim or refinement.
     *
     * @param open its unproved obligations for one action, which must not be {@code Init}
     * @param verdicts all results of the run
     * @param failedElsewhere the claims that have failed in the proofs of other modules
     * @return null if the obligations belong to a built-in claim such as TYPES
     */
    public @Nullable Finding of(List<Obligation> open, List<ProofVerdict> verdicts, Set<String> failedElsewhere)
            throws IOException {
        ProvedFacts proved = new ProvedFacts(trials, open.get(0), verdicts, failedElsewhere);
        String name = open.get(0).claim();
        String action = open.get(0).action();
        Predicate<Obligation> isOpen =
                one -> open.stream().anyMatch(other -> other.situation().equals(one.situation()));
        Claim claim = trials.known.find(name);
        Refinement refinement = refinement(name);
        if (claim == null) {
            return refinement == null ? null : of(refinement, action, isOpen, proved);
        }
        Repair repair = repair(claim, action, proved);
        return repair != null ? new Finding(repair, null, List.of()) : counterexample(name, List.of(action), isOpen);
    }

    /**
     * Tries to prove a claim from the facts that are related to it. Returns the first unproved obligation of each
     * action that has one.
     */
    public List<Obligation> openSteps(String name, List<String> actions) {
        Claim claim = trials.known.find(name);
        if (claim == null) {
            throw new IllegalArgumentException("unknown claim " + name);
        }
        Claim trial = claim.plain().using(trials.related(name, offered(name), PlanSearch.NEAR));
        return actions.stream()
                .flatMap(action -> trials.of(trial, action::equals, 0).stream()
                        .filter(obligation -> UsedFacts.of(obligation) == null)
                        .limit(1))
                .toList();
    }

    /**
     * The facts with complete plan entries, other than type invariants, that read only variables that this claim reads.
     */
    public List<String> relatedFacts(String name) {
        List<String> unplanned =
                trials.known.unplanned().stream().map(Claim::name).toList();
        List<String> related = trials.related(name, offered(name), 0);
        related.removeIf(fact -> trials.variables(fact).isEmpty());
        return without(related, Lists.join(trials.known.plan().kinds(), unplanned));
    }

    private List<String> offered(String name) {
        return supported(trials.factsBefore(name, Sort.INVARIANT)).stream()
                .filter(trials.known::offers)
                .toList();
    }

    /**
     * Searches for a counterexample to a claim's induction step by one of these actions, without trying to repair its
     * plan entry.
     */
    public Finding counterexample(String name, List<String> actions) throws IOException {
        return counterexample(name, actions, obligation -> true);
    }

    private Finding counterexample(String name, List<String> actions, Predicate<Obligation> isOpen) throws IOException {
        Claim claim = trials.known.find(name);
        if (claim == null) {
            throw new IllegalArgumentException("unknown claim " + name);
        }
        List<String> facts = invariants(trials.factsBefore(name, claim.sort()), claim.sort());
        // Drop the plan's witnesses: a counterexample must refute the claim for every witness.
        Claim plain = claim.plain().using(facts);
        Claim opened = plain.opening(trials.known.plan().closed());
        IntFunction<List<Obligation>> open = open(
                trials.of(plain, actions::contains, 0),
                isOpen,
                servers -> trials.of(opened, actions::contains, servers));
        SmallStates.Result result = states.search(new Question(name, claim.sort() == Sort.STEP, facts, open));
        return new Finding(null, result.found(), result.without());
    }

    private Finding of(Refinement refinement, String action, Predicate<Obligation> isOpen, ProvedFacts proved)
            throws IOException {
        List<String> before = supported(trials.factsBefore(refinement.name(), Sort.STEP));
        List<String> all =
                Lists.join(refinement.uses(), before).stream().distinct().toList();
        Set<String> core = provedCore(all, proved, facts -> trials.of(refinement.using(facts), action::equals, 0));
        if (core != null) {
            return new Finding(new Repair(without(core, refinement.uses()), List.of(), List.of()), null, List.of());
        }
        List<String> facts = invariants(before, Sort.STEP);
        IntFunction<List<Obligation>> open = open(
                trials.of(refinement, action::equals, 0),
                isOpen,
                servers -> trials.of(refinement.using(facts), action::equals, servers));
        SmallStates.Result result = states.search(new Question(refinement.next(), true, facts, open));
        return new Finding(null, result.found(), result.without());
    }

    private @Nullable Refinement refinement(String name) {
        return trials.known.plan().refinements().stream()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    private List<String> supported(List<String> facts) {
        return facts.stream()
                .filter(fact -> !unsupported.contains(Claims.stateOf(fact)))
                .toList();
    }

    /**
     * The facts to assume in a counterexample search. Normally these are only the invariants, which imply the
     * consequences. If the failed claim is itself a consequence, all supported facts are kept.
     */
    private List<String> invariants(List<String> facts, @Nullable Sort of) {
        return supported(facts).stream()
                .filter(fact -> of == Sort.CONSEQUENCE
                        || trials.known.all().stream()
                                .anyMatch(claim -> claim.name().equals(fact) && claim.sort() == Sort.INVARIANT))
                .toList();
    }

    /**
     * Selects the obligations to search for a counterexample. For a given number of servers, the result has those
     * obligations of {@code fixed} whose counterparts in {@code general} are unproved, or all of them if the two lists
     * differ in length.
     */
    private IntFunction<List<Obligation>> open(
            List<Obligation> general, Predicate<Obligation> isOpen, IntFunction<List<Obligation>> fixed) {
        List<Integer> positions = IntStream.range(0, general.size())
                .filter(k -> isOpen.test(general.get(k)) && UsedFacts.of(general.get(k)) == null)
                .boxed()
                .toList();
        return servers -> {
            List<Obligation> all = fixed.apply(servers);
            return all.size() == general.size()
                    ? positions.stream().map(all::get).toList()
                    : all;
        };
    }

    /**
     * Searches for a plan entry that proves a claim for an action. It tries the pre-state facts and then all facts,
     * each first as the entry stands and then with no hidden variables or closed operators. Returns null if all fail.
     */
    private @Nullable Repair repair(Claim claim, String action, ProvedFacts proved) {
        Help help = claim.helpFor(action);
        List<String> before = Lists.join(help.uses(), trials.factsBefore(claim.name(), claim.sort()));
        List<String> all = action.isEmpty() ? before : Lists.join(before, trials.factsOfStep(claim.name()));
        List<String> closed = without(trials.known.plan().closed(), claim.opens());
        List<Repair> candidates = new ArrayList<>();
        for (List<String> facts : List.of(before, all)) {
            candidates.add(new Repair(facts, List.of(), List.of()));
            candidates.add(new Repair(facts, help.hides(), closed));
        }
        for (Repair candidate : candidates.stream().distinct().toList()) {
            Help shown = help.hiding(without(help.hides(), candidate.shown));
            Claim opened = claim.opening(Lists.join(claim.opens(), candidate.opens));
            Set<String> core = provedCore(
                    supported(candidate.uses.stream().distinct().toList()),
                    proved,
                    facts -> trials.of(opened.helpedBy(List.of(shown.using(facts))), action::equals, 0));
            if (core != null) {
                return new Repair(without(core, help.uses()), candidate.shown, candidate.opens);
            }
        }
        return null;
    }

    /** The facts in the unsatisfiable cores of a proof that uses only proved facts; null if there is no such proof. */
    private static @Nullable Set<String> provedCore(
            List<String> facts, ProvedFacts proved, Function<List<String>, List<Obligation>> obligations) {
        try {
            Set<String> core = UsedFacts.ofAll(obligations.apply(facts));
            // Checking a fact can take a whole proof, so check only the facts in the unsatisfiable core.
            List<String> unproved = core == null
                    ? List.of()
                    : core.stream().filter(fact -> !proved.contains(fact)).toList();
            return unproved.isEmpty() ? core : provedCore(without(facts, unproved), proved, obligations);
        } catch (UntranslatableException e) {
            // One of the facts cannot be translated for this step.
            return null;
        }
    }

    private static List<String> without(Collection<String> all, List<String> some) {
        return all.stream().filter(one -> !some.contains(one)).toList();
    }
}
