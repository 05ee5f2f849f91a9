package dev.checkedraft.spec.proof.repair;

import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.ProofVerdict.Result;
import dev.checkedraft.spec.proof.Situation;
import dev.checkedraft.spec.proof.Workbench;
import dev.checkedraft.spec.proof.Workbench.Keys;
import dev.checkedraft.spec.proof.Workbench.Settings;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Searches for the settings with which the solver proves one claim for one action.
 *
 * <p>With all facts at once, the solver loses itself in their instances. So facts are added in small groups, and the solver's
 * answer decides what stays. If it gives up by itself, the group does no harm. If it reaches its limit, the group is split, and
 * the fact responsible is skipped.
 */
final class CellSearch {
    private static final int GROUP = 4;

    /** A pass ends once it has skipped this many facts. */
    private static final int MAX_SKIPPED = 10;

    /** What all searches of one repair share. */
    record Context(
            Workbench bench, Solving solving, FactRanking ranking, ActionHints hints, Map<String, Lemma> lemmas) {}

    private final Context context;
    private final Workbench bench;
    private final Solving solving;
    private final Cell cell;
    private final Keys keys;
    private final List<String> allowed;
    private final Settings own;
    private final List<String> ranked;

    /** The effort at which the search ends. */
    private final long end;

    /** The settings with which an obligation reached its limit after all that did no harm, for a retry with more effort. */
    private final List<Settings> nearMisses = new ArrayList<>();

    /** @param effort the most effort to spend */
    CellSearch(Context context, Cell cell, Keys keys, long effort) {
        this.context = context;
        this.cell = cell;
        this.keys = keys;
        bench = context.bench;
        solving = context.solving;
        end = solving.effort() + effort;
        Predicate<String> isOffered = offered(context.lemmas, keys);
        allowed = bench.allowed(cell.claim(), cell.action()).stream()
                .filter(fact -> fact.equals(cell.claim()) || isOffered.test(FactRanking.plain(fact)))
                .toList();
        own = restricted(bench.settings(cell.claim(), cell.action()), allowed);
        ranked = context.ranking.rank(cell.claim(), messageType(context, cell), allowed, own.uses());
    }

    /** Selects the claims that are not dropped, and not implied by a stronger lemma that is still in question. */
    static Predicate<String> offered(Map<String, Lemma> lemmas, Keys keys) {
        Set<String> live = lemmas.entrySet().stream()
                .filter(one -> !keys.dropped().contains(one.getKey()))
                .map(one -> one.getValue().formula())
                .collect(Collectors.toSet());
        return claim -> {
            Lemma lemma = lemmas.get(claim);
            return !keys.dropped().contains(claim)
                    && (lemma == null || lemma.stronger().stream().noneMatch(live::contains));
        };
    }

    private static String messageType(Context context, Cell cell) {
        Lemma lemma = context.lemmas.get(cell.claim());
        return (cell.action().isEmpty() && lemma != null) ? lemma.subject() : context.hints.handledBy(cell.action());
    }

    private boolean isOver() {
        return solving.effort() >= end;
    }

    private static Settings restricted(Settings settings, List<String> allowed) {
        return settings.using(settings.uses().stream().filter(allowed::contains).toList());
    }

    private List<Obligation> obligations(Settings settings) {
        return bench.obligations(cell.claim(), cell.action(), settings, keys, _ -> true);
    }

    /** One obligation with other facts. */
    private Obligation with(Obligation goal, Settings settings) {
        return bench.obligations(cell.claim(), cell.action(), settings, keys, goal.situation()::equals).stream()
                .filter(other -> other.part() == goal.part())
                .findFirst()
                .orElse(goal);
    }

    /** The settings of a proof; null if none was found. */
    @Nullable
    Settings run() {
        if (solving.provesAll(obligations(usable(own)), Solving.LIMIT)) {
            return usable(own);
        } else if (cell.action().equals(new Situation.InitialState().name())) {
            return null;
        }
        List<Settings> styles = styles();
        for (Settings style : styles) {
            if (solving.provesAll(obligations(style), Solving.LIMIT)) {
                return trimmed(style, Solving.LIMIT);
            }
        }
        for (int k = 0; k < styles.size() && !isOver(); k++) {
            Settings found = completed(styles.get(k));
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    // ----------------------------------------------------------------------------------------------------- styles

    /** The hints, cases and hidden variables to start from: the action's own, those of other actions, and its own terms. */
    private List<Settings> styles() {
        String action = cell.action();
        List<String> terms =
                action.isEmpty() ? context.hints.forMessage(messageType(context, cell)) : context.hints.hints(action);
        List<Settings> borrowed = bench.helpedActions(cell.claim()).reversed().stream()
                .filter(other -> !other.equals(action) && other.isEmpty() == action.isEmpty())
                .map(other -> inParameters(restricted(bench.settings(cell.claim(), other), allowed)))
                .distinct()
                .toList();
        List<String> allHints = Stream.concat(Stream.of(own), borrowed.stream())
                .flatMap(style -> style.hints().stream())
                .toList();
        Settings combined = own.hinting(Lists.join(allHints, terms));
        List<Settings> styles = new ArrayList<>(List.of(own, combined));
        borrowed.forEach(style -> styles.addAll(List.of(style, style.hinting(Lists.join(style.hints(), terms)))));
        context.hints
                .cases(action)
                .forEach(condition -> styles.add(combined.splitting(Lists.join(own.cases(), List.of(condition)))));
        styles.add(combined.hiding(List.of()));
        return styles.stream().distinct().map(this::usable).distinct().toList();
    }

    private Settings inParameters(Settings settings) {
        UnaryOperator<List<String>> adapt = all -> all.stream()
                .map(one -> context.hints.inParameters(one, cell.action()))
                .toList();
        return settings.hinting(adapt.apply(settings.hints())).splitting(adapt.apply(settings.cases()));
    }

    /** The settings without the hints and cases that use a name which this claim or action does not have. */
    private Settings usable(Settings settings) {
        Settings bare = Settings.NONE;
        if (translates(settings.using(List.of()))) {
            return settings;
        }
        return settings.hinting(settings.hints().stream()
                        .filter(hint -> translates(bare.hinting(List.of(hint))))
                        .toList())
                .splitting(settings.cases().stream()
                        .filter(one -> translates(bare.splitting(List.of(one))))
                        .toList());
    }

    private boolean translates(Settings settings) {
        try {
            obligations(settings);
            return true;
        } catch (UntranslatableException _) {
            return false;
        }
    }

    // ------------------------------------------------------------------------------------------------------ facts

    /** A style with the facts that each of its obligations needs; null if one stays open. */
    private @Nullable Settings completed(Settings style) {
        Settings current = style;
        Set<String> needed = new LinkedHashSet<>();
        List<Obligation> goals = obligations(style);
        for (Obligation goal : goals) {
            Obligation trial = with(goal, current);
            Set<String> facts = solving.solve(trial, Solving.LIMIT) == Result.PROVED
                    ? fewest(goal, current, Solving.LIMIT)
                    : grown(goal, current);
            if (facts == null) {
                return null;
            }
            needed.addAll(facts);
            current = current.using(Lists.join(current.uses(), List.copyOf(facts)));
        }
        for (Settings union : List.of(style.using(needed), current)) {
            if (solving.provesAll(obligations(union), Solving.HIGH_LIMIT)) {
                return union;
            }
        }
        return null;
    }

    /** Adds facts until an obligation is proved, and returns those that it needs; null if it stays open. */
    private @Nullable Set<String> grown(Obligation goal, Settings start) {
        boolean isOverloaded = solving.solve(with(goal, start), Solving.LIMIT) == Result.LIMIT;
        Settings base = isOverloaded
                ? start.using(start.uses().stream().filter(cell.claim()::equals).toList())
                : start;
        // Terms and roles alone often rule a step out, and the facts about logs would hide that from the solver.
        Settings light = base.using(Stream.concat(
                        base.uses().stream(),
                        ranked.stream().filter(fact -> context.ranking.isOfElections(fact, messageType(context, cell))))
                .distinct()
                .toList());
        if (solving.solve(with(goal, light), Solving.LIMIT) == Result.PROVED) {
            return fewest(goal, light, Solving.LIMIT);
        }
        List<String> order = Lists.join(start.uses(), ranked);
        nearMisses.clear();
        if (isOverloaded) {
            nearMisses.add(start);
        }
        for (int pass = 0; pass < 2 && !isOver(); pass++) {
            List<String> skipped = new ArrayList<>();
            Settings found = pass(goal, base, order, skipped);
            if (found != null) {
                return fewest(goal, found, Solving.LIMIT);
            } else if (skipped.isEmpty()) {
                return null;
            }
            // The skipped facts may do no harm without the others.
            order = Lists.join(skipped, order);
        }
        for (Settings miss : nearMisses) {
            if (!isOver() && solving.solve(with(goal, miss), Solving.HIGH_LIMIT) == Result.PROVED) {
                return fewest(goal, miss, Solving.HIGH_LIMIT);
            }
        }
        return null;
    }

    /** Adds the facts in this order. Returns the settings of a proof, or null and the facts that it has skipped. */
    private @Nullable Settings pass(Obligation goal, Settings base, List<String> order, List<String> skipped) {
        Settings current = base;
        Deque<List<String>> groups = order.stream()
                .distinct()
                .filter(fact -> !base.uses().contains(fact))
                .gather(Gatherers.windowFixed(GROUP))
                .collect(Collectors.toCollection(ArrayDeque::new));
        while (!groups.isEmpty() && skipped.size() < MAX_SKIPPED && !isOver()) {
            List<String> group = groups.removeFirst();
            Settings wider = current.using(Lists.join(current.uses(), group));
            Result result = solving.solve(with(goal, wider), Solving.LIMIT);
            if (result == Result.PROVED) {
                return wider;
            } else if (result == Result.OPEN) {
                current = wider;
            } else if (group.size() > 1) {
                groups.addFirst(group.subList(group.size() / 2, group.size()));
                groups.addFirst(group.subList(0, group.size() / 2));
            } else {
                skipped.addAll(group);
                if (skipped.size() == 1) {
                    nearMisses.add(wider);
                }
            }
        }
        return null;
    }

    /** The facts that the proof of an obligation needs. Above all it needs few new lemmas, since each has to be proved. */
    private Set<String> fewest(Obligation goal, Settings proving, int limit) {
        Set<String> core = solving.core(with(goal, proving), 3 * limit);
        Settings current =
                proving.using(proving.uses().stream().filter(core::contains).toList());
        boolean isCoreEnough = solving.solve(with(goal, current), limit) == Result.PROVED;
        current = isCoreEnough ? current : proving;
        // A fact outside the core may have supplied the terms for a trigger, so such facts go one by one.
        for (String fact : current.uses().reversed()) {
            if (!core.contains(fact) || (isNew(fact) && !fact.equals(cell.claim()))) {
                Settings fewer = current.using(Lists.without(current.uses(), fact));
                current = solving.solve(with(goal, fewer), limit) == Result.PROVED ? fewer : current;
            }
        }
        return new LinkedHashSet<>(current.uses());
    }

    private boolean isNew(String fact) {
        return context.lemmas.containsKey(FactRanking.plain(fact));
    }

    /** The settings of a proof without the new lemmas that it does not need. */
    private Settings trimmed(Settings proving, int limit) {
        Settings current = proving;
        for (String fact : proving.uses().reversed()) {
            Settings fewer = current.using(Lists.without(current.uses(), fact));
            current = isNew(fact) && !fact.equals(cell.claim()) && solving.provesAll(obligations(fewer), limit)
                    ? fewer
                    : current;
        }
        return current;
    }
}
