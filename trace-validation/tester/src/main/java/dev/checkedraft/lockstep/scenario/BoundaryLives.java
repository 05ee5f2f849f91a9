package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Repeats a feature's directed and scripted lives with values that ports mishandle: large numbers, long commands and unusual
 * names. Random clusters have such values too, but seldom in the rare states that those lives reach.
 */
public final class BoundaryLives {
    /** Where a round puts terms, indexes and counters. */
    private enum Boundary {
        INT32,
        UINT32,
        DOUBLE,
        /** Numbers jump by about 2^32, which overflows a narrow difference. */
        GAP
    }

    public static final int ROUNDS = Boundary.values().length;

    private static final long MAX_LEASE_NANOS = 3_600_000_000_000L;
    private static final int MAX_INPUTS = 400;
    private static final int JOINT_SCRIPTS = 48;
    private static final int STATELESS_INPUTS = 300;

    /** Long names and commands are slow, so only short lives get them. In characters. */
    private static final int SHORT_LIFE = 3_000;

    private final Feature focus;
    private final Set<Feature> features;
    private final Dice dice;
    private final List<LifeProfile> directed = new ArrayList<>();
    private final List<Life> sweeps = new ArrayList<>();
    private int round = 0;

    /** The arguments are as for {@link Scenarios}. */
    public BoundaryLives(Feature focus, Set<Feature> features, long seed) {
        this.focus = focus;
        this.features = features;
        dice = new Dice(~seed ^ ((long) focus.label().hashCode() << 32));
    }

    /** The lives of the next round. */
    public List<Life> next() {
        if (round == 0) {
            sweeps.addAll(Sweeps.of(focus));
            // A large index needs a snapshot, so the lives of the earlier features run again with that feature.
            for (Feature feature : focus == Feature.SNAPSHOTS ? features : Set.of(focus)) {
                DirectedLives.of(feature, features).stream()
                        .filter(life -> life.size() <= MAX_INPUTS
                                && (life.size() > 1 || life.answers().get(0).startsWith(Line.OK)))
                        .forEach(life -> directed.add(new LifeProfile(life)));
            }
        }
        List<Life> lives = new ArrayList<>();
        for (LifeProfile profile : directed) {
            if (!isGapRound() || dice.oneIn(2)) { // A gap cuts many lives short.
                ValueMapping mapping = mapping(profile);
                lives.add(rewritten(profile, mapping));
                // One directed life may be the only test of its comparison, so its rounding must not depend on the
                // seed.
                if (boundary() == Boundary.DOUBLE && raiseBeyondDoubles(mapping)) {
                    lives.add(rewritten(profile, mapping));
                }
            }
        }
        for (Life life : sweeps) {
            if (round == 0) {
                lives.add(NeededFeatures.prefixWithin(life, features));
            }
            if (life.size() <= MAX_INPUTS && dice.oneIn(12)) {
                lives.add(rewritten(new LifeProfile(life)));
            }
        }
        for (Life life : generated()) {
            lives.add(rewritten(new LifeProfile(life)));
        }
        // These do not depend on the seed, so that every run checks each use of a quorum.
        Dice fixed = new Dice(round);
        for (int k = 0; focus == Feature.VOTERS && k < JOINT_SCRIPTS; k++) {
            lives.add(withinFeatures(LeaderScript.play(fixed, features)));
        }
        round++;
        return focus == Feature.STORAGE ? lives.stream().map(this::throughTable).toList() : lives;
    }

    private List<Life> generated() {
        return switch (focus) {
            case CODEC, STORAGE -> validCalls();
            case ELECTIONS ->
                Stream.concat(
                                Stream.generate(() -> Life.of(Rivals.play(dice), features))
                                        .limit(10),
                                scripts(10).stream())
                        .toList();
            case VOTERS -> scripts(isGapRound() ? 2 : 16);
            case SLIPS, START -> List.of();
            case REJOIN -> scripts(3);
            default -> scripts(isGapRound() ? 2 : 8);
        };
    }

    private boolean isGapRound() {
        return boundary() == Boundary.GAP;
    }

    private Boundary boundary() {
        return Boundary.values()[round % ROUNDS];
    }

    private List<Life> scripts(int count) {
        return Stream.generate(() -> LeaderScript.play(dice, features))
                .limit(count)
                .toList();
    }

    private List<Life> validCalls() {
        List<Life> calls = new ArrayList<>();
        for (Life life : new Scenarios(focus, features, dice.any()).next()) {
            for (int k = 0; k < life.size(); k++) {
                if (life.answers().get(k).startsWith(Line.OK)) {
                    calls.add(new Life(
                            life.inputs().subList(k, k + 1), life.answers().subList(k, k + 1)));
                }
            }
        }
        return dice.shuffled(calls).stream().limit(STATELESS_INPUTS).toList();
    }

    /** Reads back the table that a rewritten record has become. */
    private Life throughTable(Life life) {
        List<String> inputs = new ArrayList<>(life.inputs());
        for (String header : life.all("header")) {
            inputs.add("fromTable " + header + " " + Words.list(life.all("rows")));
        }
        return Life.of(inputs, features);
    }

    /** Moves all numbers from 2^53 to 2^58, where a double confuses neighbors. Returns whether any moved. */
    private static boolean raiseBeyondDoubles(ValueMapping mapping) {
        List<ValueMapping.Shift> before = List.of(mapping.terms, mapping.indexes, mapping.counters);
        mapping.terms = raised(mapping.terms);
        mapping.indexes = raised(mapping.indexes);
        mapping.counters = raised(mapping.counters);
        return !before.equals(List.of(mapping.terms, mapping.indexes, mapping.counters));
    }

    private static ValueMapping.Shift raised(ValueMapping.Shift shift) {
        boolean isLow = shift.distance() > 0 && shift.distance() <= 1L << 53;
        return isLow ? new ValueMapping.Shift(0, shift.distance() + (1L << 58) - (1L << 53)) : shift;
    }

    private Life rewritten(LifeProfile profile) {
        return rewritten(profile, mapping(profile));
    }

    private Life rewritten(LifeProfile profile, ValueMapping mapping) {
        List<String> inputs = LifeRewrite.of(profile.inputs, profile.timedTerms, mapping);
        if (inputs.size() > 1 && features.contains(Feature.REPLICATION)) {
            // A directed life ends as soon as it has exposed its own mutant.
            inputs.addAll(List.of("status", "takeOutput", "saved", "takeOutput"));
        }
        return withinFeatures(Life.validPrefix(inputs, features));
    }

    private Life withinFeatures(Life life) {
        return features.contains(Feature.SLIPS) ? life : NeededFeatures.prefixWithin(life, features);
    }

    private ValueMapping mapping(LifeProfile profile) {
        ValueMapping mapping = new ValueMapping();
        boolean isStateless = Bytes.isCall(profile.inputs.get(0));
        if (profile.canBeShifted()) {
            mapping.terms = shift(profile.maxTerm);
            mapping.counters = shift(3);
            if (isStateless || (features.contains(Feature.SNAPSHOTS) && !profile.isSynchronous)) {
                mapping.indexes = shift(profile.maxIndex);
            }
        }
        boolean isShort = profile.characters <= SHORT_LIFE;
        if (profile.characters <= 2 * SHORT_LIFE && dice.oneIn(20)) {
            mapping.lengthenNames(dice);
        } else if (!dice.oneIn(3)) {
            mapping.rename(dice);
        }
        if (profile.leaseDuration > 0) {
            long duration = dice.oneOf(1L, 3L << 30, 5L << 30, MAX_LEASE_NANOS);
            mapping.timeScale = Math.max(1, duration / profile.leaseDuration);
            mapping.uptime = dice.oneOf(0L, 0L, (1L << dice.oneOf(31, 32, 53, 57)) - 1);
            // The clock itself crosses a boundary within the first lease.
            mapping.clockOffset = dice.oneOf(1L << 32, 1L << 53, Long.MIN_VALUE, 0L) - duration / 2 - 1;
        }
        mapping.firstSeed = dice.oneOf(0L, dice.any());
        if (!dice.oneIn(4)) {
            mapping.defaults.putAll(WideSettings.draw(dice, features));
        }
        if (profile.hasDefaultTiming && dice.oneIn(16)) {
            mapping.defaults.putAll(WideSettings.timing(dice));
        }
        if (dice.oneIn(isShort ? 4 : 12)) {
            boolean isLong = isShort && dice.oneIn(focus == Feature.REPLICATION ? 3 : 24);
            mapping.padding = (1 << (isLong ? dice.oneOf(14, 16) : dice.oneOf(7, 8))) - dice.below(4);
        }
        return mapping;
    }

    /** Puts this round's boundary among the numbers up to a maximum, mostly among the last ones. */
    private ValueMapping.Shift shift(long max) {
        long first = max - dice.mostlyLow((int) max);
        return switch (boundary()) {
            case INT32 -> new ValueMapping.Shift(0, (1L << 31) - first);
            case UINT32 -> new ValueMapping.Shift(0, (1L << 32) - first);
            // Right at 2^53, a double still tells most neighbors apart.
            case DOUBLE -> new ValueMapping.Shift(0, (1L << dice.oneOf(53, 58, 58, 58)) - first);
            case GAP ->
                dice.oneIn(3)
                        ? ValueMapping.Shift.NONE
                        : new ValueMapping.Shift(first, dice.oneOf(1L << 31, (1L << 32) - 1));
        };
    }
}
