package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.Plan.Claim;
import dev.checkedraft.spec.proof.Plan.Help;
import dev.checkedraft.spec.proof.Plan.Refinement;
import dev.checkedraft.spec.proof.Plan.Sort;
import dev.checkedraft.spec.proof.SmallStates.Question;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.UntranslatableException;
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

/** Finds out why a claim is not proved for an action: facts are missing from its entry, or a small state breaks it. */
public final class Diagnosis {
    /**
     * What was found.
     *
     * @param entry what the plan needs for the proof to go through; null if nothing was found to suffice
     * @param counterexample a state from which the claim is broken; null if none was found
     * @param without the sizes in which there is no such state, in words
     */
    public record Finding(@Nullable Repair entry, @Nullable InductionFailure counterexample, List<String> without) {}

    /**
     * A change of a claim's entry for one action.
     *
     * @param uses the facts to add
     * @param shown the variables to remove from {@code hides}
     * @param opens the operators to open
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

    /** The claim or refinement with this name, as the spec has it; empty if it is neither, such as TYPES. */
    public List<String> text(String name) {
        Refinement refinement = refinement(name);
        String operator = refinement == null ? name : refinement.next();
        return trials.spec.tree.defines(operator) ? trials.spec.tree.lines(operator) : List.of();
    }

    /**
     * Diagnoses a claim or refinement.
     *
     * @param open its obligations for one action that are not proved; not those of the initial state
     * @param verdicts all results of the run
     * @param failedElsewhere the claims that have failed in the proofs of other modules
     * @return null if they are those of no claim
     */
    public @Nullable Finding of(List<Obligation> open, List<ProofVerdict> verdicts, Set<String> failedElsewhere)
            throws IOException {
        ProvedFacts proved = new ProvedFacts(trials, open.get(0), verdicts, failedElsewhere);
        String name = open.get(0).claim();
        String action = open.get(0).action();
        Predicate<Obligation> isOpen = one -> open.stream().anyMatch(other -> other.step() == one.step());
        Claim claim = trials.known.find(name);
        Refinement refinement = refinement(name);
        if (claim == null) {
            return refinement == null ? null : of(refinement, action, isOpen, proved);
        }
        Repair repair = repair(claim, action, proved);
        return repair != null ? new Finding(repair, null, List.of()) : counterexample(name, List.of(action), isOpen);
    }

    /** For each of these actions, the first obligation of a claim that the related facts do not prove, if there is one. */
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

    /** The planned facts, other than types, that read only variables of a claim. */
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

    /** Searches only for a state that breaks a claim, by one of these actions. */
    public Finding counterexample(String name, List<String> actions) throws IOException {
        return counterexample(name, actions, obligation -> true);
    }

    private Finding counterexample(String name, List<String> actions, Predicate<Obligation> isOpen) throws IOException {
        Claim claim = trials.known.find(name);
        if (claim == null) {
            throw new IllegalArgumentException("unknown claim " + name);
        }
        List<String> facts = invariants(trials.factsBefore(name, claim.sort()), claim.sort());
        // Without witnesses, since another one might do.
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

    /** Leaves out the consequences, which follow from the others; but one of them may rest on any earlier claim. */
    private List<String> invariants(List<String> facts, @Nullable Sort of) {
        return supported(facts).stream()
                .filter(fact -> of == Sort.CONSEQUENCE
                        || trials.known.all().stream()
                                .anyMatch(claim -> claim.name().equals(fact) && claim.sort() == Sort.INVARIANT))
                .toList();
    }

    /** For a number of servers, the obligations at those positions at which there is no proof for any number. */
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

    /** Tries more facts; then also without hiding anything. */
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

    /** The facts that a proof uses, all of which are proved; null if there is no such proof. */
    private static @Nullable Set<String> provedCore(
            List<String> facts, ProvedFacts proved, Function<List<String>, List<Obligation>> obligations) {
        try {
            Set<String> core = UsedFacts.ofAll(obligations.apply(facts));
            // Checking a fact can take a proof, so only those in the core are checked.
            List<String> unproved = core == null
                    ? List.of()
                    : core.stream().filter(fact -> !proved.contains(fact)).toList();
            return unproved.isEmpty() ? core : provedCore(without(facts, unproved), proved, obligations);
        } catch (UntranslatableException e) {
            // Some fact cannot be said of this step.
            return null;
        }
    }

    private static List<String> without(Collection<String> all, List<String> some) {
        return all.stream().filter(one -> !some.contains(one)).toList();
    }
}
