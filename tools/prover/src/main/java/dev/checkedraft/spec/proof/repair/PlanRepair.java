package dev.checkedraft.spec.proof.repair;

import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.Situation;
import dev.checkedraft.spec.proof.Workbench;
import dev.checkedraft.spec.proof.Workbench.Keys;
import dev.checkedraft.spec.proof.Workbench.Settings;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Finds settings for every open cell that a plan's goals rest on. A new lemma is proved only once some proof uses it. If that
 * fails, the lemma is given up, and its users are searched again.
 */
final class PlanRepair {
    /** The most effort for one repair, for a cell of a claim that the plan had, and for a cell of a proposed lemma. */
    private static final long EFFORT = 450_000_000;

    private static final long CLAIM_EFFORT = 120_000_000;
    private static final long LEMMA_EFFORT = 15_000_000;

    /** The built-in claim that a formula has a value. It also stands for the situation in which a new lemma is shown to have one. */
    private static final String DEFINED = "DEFINED";

    private static final String IMPOSSIBLE = "IMPOSSIBLE";
    private static final List<String> BUILT_IN = List.of(DEFINED, "TYPES", "CASE");

    private final CellSearch.Context context;
    private final Workbench bench;
    private final Solving solving;

    /** The claims without which the repair has failed, and those that it tries to keep as well. */
    private final List<String> goals;

    private final List<String> wanted;

    /** The settings that prove each cell. Those of a built-in claim have only the facts that it needs beyond the plan's. */
    private final Map<Cell, Settings> proofs = new HashMap<>();

    /** The cells that the written plan does not prove, or that had to be searched again. */
    private final Set<Cell> repaired = new LinkedHashSet<>();

    private final Set<Cell> builtIn = new LinkedHashSet<>();

    /** The claims that were given up, each with the reason. */
    private final Map<String, String> dropped = new LinkedHashMap<>();

    /** The user's lemmas that have turned out to follow from other claims in one state. */
    private final Set<String> consequences = new HashSet<>();

    private final List<String> impossible = new ArrayList<>();
    private List<String> assumptions;
    private boolean hasRevived;

    /**
     * @param open the cells that the written plan does not prove
     * @param assumptions the ASSUMEs that the plan may add
     */
    PlanRepair(
            CellSearch.Context context,
            List<String> goals,
            List<String> wanted,
            Set<Cell> open,
            List<String> assumptions) {
        this.context = context;
        this.goals = goals;
        this.wanted = wanted;
        this.assumptions = assumptions;
        bench = context.bench();
        solving = context.solving();
        for (String claim : bench.claims()) {
            cells(claim).stream()
                    .filter(cell -> !isNew(claim) && !open.contains(cell))
                    .forEach(cell -> proofs.put(cell, bench.settings(claim, cell.action())));
        }
        open.stream().filter(cell -> BUILT_IN.contains(cell.claim())).forEach(builtIn::add);
    }

    private boolean isNew(String claim) {
        return context.lemmas().containsKey(claim);
    }

    private List<Cell> cells(String claim) {
        List<String> situations = consequences.contains(claim) ? List.of("") : bench.situations(claim);
        return Stream.concat(isNew(claim) ? Stream.of(DEFINED) : Stream.of(), situations.stream())
                .map(action -> new Cell(claim, action))
                .toList();
    }

    /** Gives up a claim, and with it every proof that uses the claim. */
    void drop(String claim, String reason) {
        dropped.putIfAbsent(claim, reason);
        proofs.values()
                .removeIf(settings ->
                        settings.uses().stream().map(FactRanking::plain).anyMatch(claim::equals));
        if (bench.builtInUses().contains(claim)) {
            proofs.keySet()
                    .removeIf(cell ->
                            BUILT_IN.contains(cell.claim()) || cell.action().equals(DEFINED));
            List<String> situations =
                    Lists.join(List.of(""), bench.situations(bench.kinds().getFirst()));
            BUILT_IN.forEach(name -> situations.forEach(action -> builtIn.add(new Cell(name, action))));
        }
    }

    /** Declares that no step takes a path. That has to be proved. */
    void exclude(Situation.Step step) {
        Cell cell = new Cell(IMPOSSIBLE, step.action());
        impossible.add(bench.path(step));
        builtIn.add(cell);
        proofs.remove(cell);
    }

    /** Searches until all goals are proved. Returns the cell at which it is stuck; null if there is none. */
    @Nullable
    Cell run() {
        for (Cell cell = nextOpen(); cell != null; cell = nextOpen()) {
            String claim = cell.claim();
            boolean isVital =
                    builtIn.contains(cell) || (!isNew(claim) && closure(goals).contains(claim));
            Settings found = solving.effort() < EFFORT ? search(cell) : null;
            if (found != null) {
                proofs.put(cell, found);
                repaired.add(cell);
            } else if (isVital) {
                if (!revive()) {
                    return cell;
                }
            } else if (!consequences.remove(claim)) {
                drop(
                        claim,
                        cell.action().equals(DEFINED)
                                ? "it may be undefined"
                                : "it is not proved" + (cell.action().isEmpty() ? "" : " for " + cell.action()));
            }
        }
        return null;
    }

    /** The goals come first. Among them, the newest claims do: if one fails, the proofs that use it are void. */
    private @Nullable Cell nextOpen() {
        return Stream.of(cellsOf(closure(goals)), builtIn.stream(), cellsOf(closure(wanted)))
                .flatMap(cells -> cells)
                .filter(cell -> !proofs.containsKey(cell))
                .findFirst()
                .orElse(null);
    }

    private Stream<Cell> cellsOf(Set<String> claims) {
        Map<Boolean, List<String>> byAge =
                bench.claims().stream().filter(claims::contains).collect(Collectors.partitioningBy(this::isNew));
        return Stream.concat(
                        byAge.getOrDefault(true, List.of()).reversed().stream(),
                        byAge.getOrDefault(false, List.of()).stream())
                .flatMap(claim -> cells(claim).stream());
    }

    /** The claims that these and the built-in claims rest on so far, with themselves. */
    private Set<String> closure(List<String> roots) {
        Set<String> all = new LinkedHashSet<>();
        Deque<String> todo = new ArrayDeque<>(Lists.join(roots, bench.builtInUses()));
        builtIn.forEach(cell -> todo.addAll(usesOf(cell)));
        Set<String> own = Set.copyOf(bench.claims());
        while (!todo.isEmpty()) {
            String claim = FactRanking.plain(todo.remove());
            if (own.contains(claim) && !dropped.containsKey(claim) && all.add(claim)) {
                cells(claim).forEach(cell -> todo.addAll(usesOf(cell)));
            }
        }
        return all;
    }

    private List<String> usesOf(Cell cell) {
        Settings settings = proofs.get(cell);
        return settings == null ? List.of() : settings.uses();
    }

    private @Nullable Settings search(Cell cell) {
        try {
            if (builtIn.contains(cell)) {
                return searchBuiltIn(cell);
            } else if (cell.action().equals(DEFINED)) {
                boolean isDefined = solving.provesAll(bench.definedness(cell.claim(), keys()), Solving.HIGH_LIMIT);
                if (Lemma.isOfUser(context.lemmas().get(cell.claim()))
                        && !proofs.containsKey(new Cell(cell.claim(), "Init"))) {
                    consequences.add(cell.claim());
                }
                return isDefined ? Settings.NONE : null;
            }
            return new CellSearch(context, cell, keys(), effortFor(cell)).run();
        } catch (UntranslatableException _) {
            return null;
        }
    }

    /** A proposed lemma may be false or not inductive, so it gets little effort until a goal has failed without it. */
    private long effortFor(Cell cell) {
        Lemma lemma = context.lemmas().get(cell.claim());
        if (lemma == null) {
            return closure(goals).contains(cell.claim()) ? CLAIM_EFFORT : LEMMA_EFFORT;
        }
        return lemma.origin() == Lemma.Origin.USER || hasRevived ? CLAIM_EFFORT / 2 : LEMMA_EFFORT;
    }

    /** Gives the proposed lemmas that were not proved a second chance. Returns false if there are none, or they have had it. */
    private boolean revive() {
        boolean isNew = !hasRevived && dropped.keySet().removeIf(this::isNew);
        hasRevived = true;
        return isNew;
    }

    /** Tries the plan's facts, then all proposed lemmas at once, and then each other fact alone. */
    private @Nullable Settings searchBuiltIn(Cell cell) {
        List<String> facts = bench.claims().stream()
                .filter(claim -> !bench.isStep(claim))
                .filter(CellSearch.offered(context.lemmas(), keys()))
                .toList();
        String type = context.hints().handledBy(cell.action());
        List<String> proposed = facts.stream()
                .filter(fact -> {
                    Lemma lemma = context.lemmas().get(fact);
                    return lemma != null
                            && !lemma.isConsequence()
                            && (lemma.isLikelyFor(type) || lemma.subject().equals(Subject.SERVER));
                })
                .toList();
        Stream<List<String>> offers =
                Stream.concat(Stream.of(List.of(), proposed), facts.stream().map(List::of));
        long end = solving.effort() + CLAIM_EFFORT;
        List<String> uses = offers.takeWhile(_ -> solving.effort() < end)
                .filter(offer -> provesBuiltIn(cell, offer))
                .findFirst()
                .orElse(null);
        if (uses == null) {
            return null;
        }
        for (String fact : uses.reversed()) {
            List<String> fewer = Lists.without(uses, fact);
            uses = provesBuiltIn(cell, fewer) ? fewer : uses;
        }
        return Settings.NONE.using(uses);
    }

    private boolean provesBuiltIn(Cell cell, List<String> facts) {
        proofs.put(cell, Settings.NONE.using(facts));
        try {
            return solving.provesAll(bench.builtIn(cell.claim(), cell.action(), keys()), Solving.LIMIT);
        } finally {
            proofs.remove(cell);
        }
    }

    /** Removes each added ASSUME that no repaired cell needs, so that the report lists only those that the proof uses. */
    void trimAssumptions() {
        Set<String> kept = kept();
        List<Cell> cells = repaired.stream()
                .filter(cell -> proofs.containsKey(cell) && (builtIn.contains(cell) || kept.contains(cell.claim())))
                .toList();
        for (String assumption : assumptions.reversed()) {
            List<String> with = assumptions;
            assumptions = Lists.without(with, assumption);
            assumptions = cells.stream().allMatch(this::holds) ? assumptions : with;
        }
    }

    private boolean holds(Cell cell) {
        List<Obligation> obligations;
        if (builtIn.contains(cell)) {
            obligations = bench.builtIn(cell.claim(), cell.action(), keys());
        } else if (cell.action().equals(DEFINED)) {
            obligations = bench.definedness(cell.claim(), keys());
        } else {
            obligations = bench.obligations(
                    cell.claim(), cell.action(), proofs.getOrDefault(cell, Settings.NONE), keys(), _ -> true);
        }
        return solving.provesAll(obligations, Solving.HIGH_LIMIT);
    }

    // ----------------------------------------------------------------------------------------------------- result

    /** The changes of the plan's keys so far. */
    Keys keys() {
        Map<Boolean, List<String>> facts = builtIn.stream()
                .collect(Collectors.partitioningBy(
                        cell -> cell.claim().equals(IMPOSSIBLE) || cell.claim().equals("CASE"),
                        Collectors.flatMapping(cell -> usesOf(cell).stream(), Collectors.toList())));
        return new Keys(
                assumptions,
                facts.getOrDefault(false, List.of()),
                facts.getOrDefault(true, List.of()),
                List.copyOf(impossible),
                Set.copyOf(dropped.keySet()));
    }

    /** The claims that the goals and wanted claims rest on, and the plan's other claims that are still proved. */
    Set<String> kept() {
        Set<String> needed = closure(Lists.join(goals, wanted));
        Set<String> kept = new LinkedHashSet<>(bench.claims());
        kept.removeIf(claim -> !needed.contains(claim)
                && (isNew(claim)
                        || dropped.containsKey(claim)
                        || !proofs.keySet().containsAll(cells(claim))));
        Set<String> own = Set.copyOf(bench.claims());
        boolean hasShrunk = true;
        while (hasShrunk) {
            Set<String> before = Set.copyOf(kept);
            hasShrunk = kept.removeIf(claim -> cells(claim).stream()
                    .flatMap(cell -> usesOf(cell).stream())
                    .map(FactRanking::plain)
                    .anyMatch(fact -> own.contains(fact) && !before.contains(fact)));
        }
        return kept;
    }

    /** The repaired version of the plan that was searched, with only these claims. */
    PlanFile applyTo(PlanFile searched, Set<String> claims) {
        PlanFile result = searched.copy();
        for (String claim : claims) {
            Map<String, Settings> settings = changedSettings(claim);
            if (!settings.isEmpty()) {
                result.settle(claim, settings);
            }
        }
        result.add(keys());
        result.retain(claims);
        result.forget(Set.<String>copyOf(dropped.keySet()));
        return result;
    }

    /** The settings of a claim by action, if they differ from the plan's; otherwise empty. An open cell keeps those of the plan. */
    private Map<String, Settings> changedSettings(String claim) {
        Map<String, Settings> all = new LinkedHashMap<>();
        List<Cell> cells = cells(claim);
        if (isNew(claim) || cells.stream().anyMatch(repaired::contains)) {
            cells.stream()
                    .filter(cell -> !List.of(DEFINED, "Init").contains(cell.action()))
                    .forEach(cell ->
                            all.put(cell.action(), proofs.getOrDefault(cell, bench.settings(claim, cell.action()))));
        }
        return all;
    }

    Map<String, String> dropped() {
        return Collections.unmodifiableMap(dropped);
    }
}
