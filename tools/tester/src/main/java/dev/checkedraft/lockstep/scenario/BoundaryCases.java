package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.cluster.SeededRandom;
import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Boundary-value testing: repeats a feature's directed and scripted cases with large numbers, long commands and unusual
 * names. Random clusters use such values too, but seldom in the rare states that those cases reach.
 */
public final class BoundaryCases {
    /** The numeric limit near which a round places terms, indexes and counters. */
    private enum Boundary {
        INT32,
        UINT32,
        DOUBLE,
        /** Numbers jump by about 2^31 or 2^32 within a case, which overflows a difference stored in 32 bits. */
        GAP
    }

    public static final int ROUNDS = Boundary.values().length;

    private static final long MAX_LEASE_NANOS = 3_600_000_000_000L;
    private static final int MAX_CASE_INPUTS = 400;
    private static final int JOINT_CONSENSUS_SCRIPTS = 48;
    private static final int STATELESS_INPUTS = 300;

    /** The maximum size, in characters, of a case that gets very long commands, which are slow. For long names, it is doubled. */
    private static final int SHORT_CASE_CHARACTERS = 3_000;

    private final Feature focus;
    private final Set<Feature> features;
    private final SeededRandom random;
    private final List<CaseProfile> directed = new ArrayList<>();
    private final List<TestCase> sweeps = new ArrayList<>();
    private int round = 0;

    /** Tests the feature {@code focus}, with cases that may use all of {@code features}. */
    public BoundaryCases(Feature focus, Set<Feature> features, long seed) {
        this.focus = focus;
        this.features = features;
        random = new SeededRandom(~seed ^ ((long) focus.label().hashCode() << 32));
    }

    /** The test cases of the next round. Each round targets one numeric boundary. */
    public List<TestCase> next() {
        if (round == 0) {
            sweeps.addAll(Sweeps.forFeature(focus));
            // Only a log with a snapshot can have large indexes, so SNAPSHOTS also repeats the earlier features' cases.
            for (Feature feature : focus == Feature.SNAPSHOTS ? features : Set.of(focus)) {
                DirectedCases.forFeature(feature, features).stream()
                        .filter(testCase -> testCase.size() <= MAX_CASE_INPUTS && !isSingleRejectedCall(testCase))
                        .forEach(testCase -> directed.add(new CaseProfile(testCase)));
            }
        }
        List<TestCase> cases = new ArrayList<>();
        for (CaseProfile profile : directed) {
            if (boundary() != Boundary.GAP || random.oneIn(2)) { // A jump in the numbers ends many cases early.
                ValueMapping mapping = randomMapping(profile);
                cases.add(rewritten(profile, mapping));
                // This case may be the only test of some comparison, so every seed must run it near 2^58.
                if (boundary() == Boundary.DOUBLE && raiseBeyondDoubles(mapping)) {
                    cases.add(rewritten(profile, mapping));
                }
            }
        }
        for (TestCase testCase : sweeps) {
            if (round == 0) {
                cases.add(NeededFeatures.prefixWithin(testCase, features));
            }
            if (testCase.size() <= MAX_CASE_INPUTS && random.oneIn(12)) {
                cases.add(rewritten(new CaseProfile(testCase)));
            }
        }
        for (TestCase testCase : generateCases()) {
            cases.add(rewritten(new CaseProfile(testCase)));
        }
        // The joint consensus scripts have a fixed seed, so that every run checks each quorum calculation.
        SeededRandom fixedRandom = new SeededRandom(round);
        for (int k = 0; focus == Feature.VOTERS && k < JOINT_CONSENSUS_SCRIPTS; k++) {
            cases.add(withinFeatures(LeaderScript.play(fixedRandom, features)));
        }
        round++;
        return focus == Feature.STORAGE
                ? cases.stream().map(this::withTableRoundTrip).toList()
                : cases;
    }

    private static boolean isSingleRejectedCall(TestCase testCase) {
        return testCase.size() <= 1 && !testCase.answers().get(0).startsWith(Line.OK);
    }

    private List<TestCase> generateCases() {
        return switch (focus) {
            case CODEC, STORAGE -> validCodecCalls();
            case ELECTIONS ->
                Stream.concat(
                                Stream.generate(() -> TestCase.fromInputs(ElectionScript.play(random), features))
                                        .limit(10),
                                leaderScripts(10).stream())
                        .toList();
            case VOTERS -> leaderScripts(boundary() == Boundary.GAP ? 2 : 16);
            case SLIPS -> List.of();
            case REJOIN -> leaderScripts(3);
            default -> leaderScripts(boundary() == Boundary.GAP ? 2 : 8);
        };
    }

    private Boundary boundary() {
        return Boundary.values()[round % ROUNDS];
    }

    private List<TestCase> leaderScripts(int count) {
        return Stream.generate(() -> LeaderScript.play(random, features))
                .limit(count)
                .toList();
    }

    private List<TestCase> validCodecCalls() {
        List<TestCase> calls = new ArrayList<>();
        for (TestCase testCase : new RandomCases(focus, features, random.nextLong()).next()) {
            for (int k = 0; k < testCase.size(); k++) {
                if (testCase.answers().get(k).startsWith(Line.OK)) {
                    calls.add(new TestCase(
                            testCase.inputs().subList(k, k + 1),
                            testCase.answers().subList(k, k + 1)));
                }
            }
        }
        return random.shuffled(calls).stream().limit(STATELESS_INPUTS).toList();
    }

    /** Appends the calls that convert each resulting table back to a record. */
    private TestCase withTableRoundTrip(TestCase testCase) {
        List<String> inputs = new ArrayList<>(testCase.inputs());
        for (String header : testCase.collect("header")) {
            inputs.add("fromTable " + header + " " + Tokens.list(testCase.collect("rows")));
        }
        return TestCase.fromInputs(inputs, features);
    }

    /**
     * Moves the shifts that target 2^53 on to 2^58, where adjacent integers are equal as doubles. Returns whether any
     * shift changed.
     */
    private static boolean raiseBeyondDoubles(ValueMapping mapping) {
        List<ValueMapping.Shift> before = List.of(mapping.terms, mapping.indexes, mapping.counters);
        mapping.terms = raised(mapping.terms);
        mapping.indexes = raised(mapping.indexes);
        mapping.counters = raised(mapping.counters);
        return !before.equals(List.of(mapping.terms, mapping.indexes, mapping.counters));
    }

    private static ValueMapping.Shift raised(ValueMapping.Shift shift) {
        boolean isLow = shift.distance() > 0 && shift.distance() <= (1L << 53);
        return isLow ? new ValueMapping.Shift(0, shift.distance() + (1L << 58) - (1L << 53)) : shift;
    }

    private TestCase rewritten(CaseProfile profile) {
        return rewritten(profile, randomMapping(profile));
    }

    private TestCase rewritten(CaseProfile profile, ValueMapping mapping) {
        List<String> inputs = CaseRewrite.apply(profile.inputs, profile.timeoutTerms, mapping);
        if (inputs.size() > 1 && features.contains(Feature.REPLICATION)) {
            // A directed case ends at the first answer that exposes its injected bug. Extra calls reveal later effects.
            inputs.addAll(List.of("status", "takeOutput", "saved", "takeOutput"));
        }
        return withinFeatures(TestCase.validPrefix(inputs, features));
    }

    private TestCase withinFeatures(TestCase testCase) {
        return features.contains(Feature.SLIPS) ? testCase : NeededFeatures.prefixWithin(testCase, features);
    }

    /** Shifts numbers to this round's boundary, and varies names, times, settings and command lengths at random. */
    private ValueMapping randomMapping(CaseProfile profile) {
        ValueMapping mapping = new ValueMapping();
        boolean isStateless = CodecInputs.isCodecCall(profile.inputs.get(0));
        if (profile.canBeShifted()) {
            mapping.terms = shiftToBoundary(profile.maxTerm);
            mapping.counters = shiftToBoundary(/* max= */ 3);
            if (isStateless || features.contains(Feature.SNAPSHOTS)) {
                mapping.indexes = shiftToBoundary(profile.maxIndex);
            }
        }
        boolean isShortCase = profile.characters <= SHORT_CASE_CHARACTERS;
        if (profile.characters <= 2 * SHORT_CASE_CHARACTERS && random.oneIn(20)) {
            mapping.lengthenNames(random);
        } else if (!random.oneIn(3)) {
            mapping.rename(random);
        }
        if (profile.leaseDuration > 0) {
            stretchTime(mapping, profile.leaseDuration);
        }
        mapping.firstSeed = random.oneOf(0L, random.nextLong());
        if (!random.oneIn(4)) {
            mapping.defaults.putAll(WideSettings.draw(random, features));
        }
        if (profile.hasDefaultTiming && random.oneIn(16)) {
            mapping.defaults.putAll(WideSettings.timing(random));
        }
        if (random.oneIn(isShortCase ? 4 : 12)) {
            boolean hasLongCommands = isShortCase && random.oneIn(focus == Feature.REPLICATION ? 3 : 24);
            // A command's length needs another varint byte at 2^7 and 2^14, and another fixed byte at 2^8 and 2^16.
            int lengthBits = hasLongCommands ? random.oneOf(14, 16) : random.oneOf(7, 8);
            mapping.padding = (1 << lengthBits) - random.below(4);
        }
        return mapping;
    }

    /** Moves the lease duration, the uptime and the clock to values that overflow narrow numeric types. */
    private void stretchTime(ValueMapping mapping, long leaseDuration) {
        // The lease stays as it is, or grows to overflow a signed or an unsigned 32-bit integer, or to the maximum.
        long duration = random.oneOf(1L, 3L << 30, 5L << 30, MAX_LEASE_NANOS);
        mapping.timeScale = Math.max(1, duration / leaseDuration);
        mapping.uptime = random.oneOf(0L, 0L, (1L << random.oneOf(31, 32, 53, 57)) - 1);
        // The clock starts shortly before 2^32, 2^53, or its signed or unsigned wraparound.
        mapping.clockOffset = random.oneOf(1L << 32, 1L << 53, Long.MIN_VALUE, 0L) - duration / 2 - 1;
    }

    /** Picks a value from 1 to {@code max}, usually a high one, and returns the shift that maps it to the boundary. */
    private ValueMapping.Shift shiftToBoundary(long max) {
        long pivot = max - random.mostlyLow((int) max);
        return switch (boundary()) {
            case INT32 -> new ValueMapping.Shift(0, (1L << 31) - pivot);
            case UINT32 -> new ValueMapping.Shift(0, (1L << 32) - pivot);
            // Prefer 2^58, since near 2^53 a double still tells most adjacent integers apart.
            case DOUBLE -> new ValueMapping.Shift(0, (1L << random.oneOf(53, 58, 58, 58)) - pivot);
            case GAP ->
                random.oneIn(3)
                        ? ValueMapping.Shift.NONE
                        : new ValueMapping.Shift(pivot, random.oneOf(1L << 31, (1L << 32) - 1));
        };
    }
}
