package dev.checkedraft.spec.walk;

import dev.checkedraft.spec.evaluation.Premise;
import dev.checkedraft.spec.invariant.Formula;
import dev.checkedraft.spec.result.SourceText.Place;
import dev.checkedraft.spec.result.TlaValue;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A deterministic, coverage-guided search for a walk that violates one of the given formulas. */
public final class WalkSearch {
    /** The number of moves by which a walk is extended. A walk from the initial state gets three times as many. */
    private static final int MOVES = 50;

    /** The number of times that unscripted moves are tried at the end of a walk, where they cannot spoil its progress. */
    private static final int LAST_MOVES = 12;

    /** The highest {@link Walk#cost} to settle for. Shrinking finds only a local minimum, so above this, more walks are tried. */
    private static final int SHORT_ENOUGH = 160;

    private static final int EXTRA_WALKS = 60;
    private static final int EXTRA_FAILURES = 2;

    /**
     * A walk whose first {@code length} steps reach a coverage target, an element of ClusterWalk.tla's WalkSituations. Most
     * new walks continue from the least visited target.
     */
    private record Situation(Walk walk, int length, int visits) {}

    /** How a walk begins: the steps that it shares with an earlier walk, and then a script to play exactly, if any. */
    private record Opening(Walk walk, @Nullable TlaValue script) {}

    private final WalkModel model;
    private final List<Formula> formulas;
    private final List<String> suspects;
    private final Map<WalkModel.Start, Map<TlaValue, Situation>> situations = new HashMap<>();
    private final Set<String> actionsTaken = new TreeSet<>();
    private final Set<Place> metPremises = new HashSet<>();
    private final Random random = new Random(0);
    private boolean tracksPremises;
    private int made;

    /** The last counterexample of this search. */
    private @Nullable Walk found;

    /** A counterexample to other formulas, after which a violation is likely. Every third walk continues it. */
    private @Nullable Walk lead;

    /** Searches for a violation of one formula, and notes which of its premises are met. */
    public WalkSearch(WalkModel model, Formula formula) {
        this(model, List.of(formula), List.of());
        tracksPremises = true;
    }

    /** @param suspects the actions that are most likely to cause a violation */
    WalkSearch(WalkModel model, List<Formula> formulas, List<String> suspects) {
        this.model = model;
        this.formulas = formulas;
        this.suspects = suspects;
    }

    /** Searches until {@code count} walks have been made in total. Returns the first violation, shrunk; null if there is none. */
    public @Nullable Violation search(int count) {
        Walk walk = firstFailing(count);
        Walk.Failure failure = walk == null ? null : walk.failure();
        if (walk == null || failure == null) {
            return null;
        }
        Walk shortest = shortest(walk, failure);
        found = shortest;
        return WalkText.of(shortest, failure.formula());
    }

    /** A new search for other formulas, which often continues from this one's counterexample, if it has one. */
    WalkSearch followUp(List<Formula> others) {
        WalkSearch next = new WalkSearch(model, others, suspects);
        next.lead = found;
        return next;
    }

    /** Like {@link #search}, but returns the failing walk without shrinking it. */
    @Nullable
    Walk firstFailing(int count) {
        while (made < count && !model.starts.isEmpty()) {
            Walk walk = walk();
            if (walk.failure() != null) {
                return walk;
            }
        }
        return null;
    }

    private Walk shortest(Walk first, Walk.Failure failure) {
        Walk best = WalkShrinker.shrink(first, failure);
        int failures = 0;
        for (int k = 0; k < EXTRA_WALKS && failures < EXTRA_FAILURES && best.cost() > SHORT_ENOUGH; k++) {
            Walk other = walk();
            Walk.Failure its = other.failure();
            if (its != null
                    && its.formula().equals(failure.formula())
                    && its.part().isFalse()) {
                failures++;
                Walk shrunk = WalkShrinker.shrink(other, its);
                best = shrunk.cost() < best.cost() ? shrunk : best;
            }
        }
        return best;
    }

    /** Makes the next walk. The first walks play each script once, which gives the most readable counterexamples. */
    private Walk walk() {
        List<TlaValue> scripts = WalkModel.elements(model.starts.get(0).state().value("WalkScripts"));
        int number = made++;
        boolean isFirst = number < scripts.size();
        Opening opening = isFirst
                ? new Opening(Walk.from(model.starts.get(0), formulas), scripts.get(number))
                : randomOpening(number, scripts);
        Walk walk = opening.walk;
        int shared = walk.steps.size();
        TlaValue script = opening.script;
        if (script != null) {
            RandomMoves.playExactly(walk, script);
        }
        int moves = walk.steps.isEmpty() ? 3 * MOVES : MOVES;
        extend(walk, isFirst ? 0 : moves);
        countCoverage(walk, shared);
        return walk;
    }

    private Opening randomOpening(int number, List<TlaValue> scripts) {
        Walk continued = number % 3 == 0 ? lead : null;
        WalkModel.Start start =
                continued != null ? continued.start : model.starts.get((number - scripts.size()) % model.starts.size());
        Map<TlaValue, Situation> seen = situationsFrom(start);
        boolean isScripted = random.nextInt(start.servers().size() > 3 ? 2 : 8) == 0;
        Walk walk;
        if (continued != null) {
            walk = continued.prefix(continued.steps.size(), formulas);
        } else {
            walk = isScripted || seen.isEmpty() || random.nextInt(5) == 0 ? Walk.from(start, formulas) : toRarest(seen);
        }
        return new Opening(walk, isScripted ? scripts.get(random.nextInt(scripts.size())) : null);
    }

    private Map<TlaValue, Situation> situationsFrom(WalkModel.Start start) {
        return situations.computeIfAbsent(start, first -> new LinkedHashMap<>());
    }

    /** Extends a walk by about this many scripted moves, and then by unscripted ones. */
    private void extend(Walk walk, int count) {
        List<String> actions = model.evaluator.actions();
        RandomMoves moves = new RandomMoves(walk, actions, suspects, random);
        for (int left = count; left > 0 && walk.failure() == null; left--) {
            int before = walk.steps.size();
            left -= moves.playScript();
            if (walk.steps.size() > before && walk.failure() == null) {
                visit(walk, situationsFrom(walk.start));
            }
        }
        for (int k = 0; k < LAST_MOVES; k++) {
            moves.insert(suspects);
            moves.insert(actions);
        }
        walk.checkInvariants();
    }

    /** Records the actions and premises of a walk's steps, except for the {@code shared} ones of an earlier walk. */
    private void countCoverage(Walk walk, int shared) {
        for (int k = shared; k < walk.steps.size(); k++) {
            actionsTaken.add(walk.steps.get(k).action());
            tracksPremises =
                    tracksPremises && !walk.after(k).premises(formulas.get(0).name(), walk.after(k + 1), metPremises);
        }
    }

    private Walk toRarest(Map<TlaValue, Situation> seen) {
        Map.Entry<TlaValue, Situation> entry =
                Collections.min(seen.entrySet(), Comparator.comparingInt(one -> one.getValue().visits));
        Situation rarest = entry.getValue();
        entry.setValue(new Situation(rarest.walk, rarest.length, rarest.visits + 10));
        return rarest.walk.prefix(rarest.length, formulas);
    }

    /**
     * Records the coverage targets that a walk has reached. A longer walk sometimes replaces a shorter walk to the same
     * target, so that the search does not always continue from the same state.
     */
    private void visit(Walk walk, Map<TlaValue, Situation> seen) {
        Situation here = new Situation(walk, walk.steps.size(), 0);
        for (TlaValue view : WalkModel.elements(walk.last().value("WalkSituations"))) {
            Situation old = seen.getOrDefault(view, here);
            Situation kept = here.length < Math.max(old.length, random.nextInt(80)) ? here : old;
            seen.put(view, new Situation(kept.walk, kept.length, old.visits + 1));
        }
    }

    /** The number of walks so far. */
    public int made() {
        return made;
    }

    /** The actions of Next that no walk has taken. */
    public List<String> actionsNeverTaken() {
        return model.evaluator.actions().stream()
                .filter(action -> !actionsTaken.contains(action))
                .toList();
    }

    /** The premises of the formula that no walk has met. */
    public List<Premise> premisesNeverMet() {
        return made == 0
                ? List.of()
                : model.evaluator.premisesBesides(formulas.get(0).name(), metPremises);
    }
}
