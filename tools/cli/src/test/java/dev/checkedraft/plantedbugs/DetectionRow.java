package dev.checkedraft.plantedbugs;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The detectors' results for one planted bug. Detectors of this process run when needed, and at most once. */
final class DetectionRow {
    /** The number of runs of each part of {@code raft verify} within which a bug must be found. */
    static final int RUNS = 300;

    /** The number of runs of a detector for safety if the bug affects only liveness, and vice versa. */
    private static final int FEW_RUNS = 10;

    private static final int TICK_RUNS = 40;
    private static final int CONFORM_RUNS = 50;
    private static final int TRIES = 1_500;
    private static final int REPLAY_TRIES = 300;
    private static final int STATES = 60_000;

    /** For bugs that break safety: the detectors that find most of them, cheapest first. */
    private static final List<Detector> FOR_UNSAFE = List.of(
            Detector.REPLAY, Detector.PROPERTIES, Detector.VECTORS, Detector.CONFORM, Detector.TICKS, Detector.EXPLORE);

    /** The same for bugs that affect only liveness. */
    private static final List<Detector> FOR_LIVENESS = List.of(
            Detector.TICKS, Detector.REPLAY, Detector.VECTORS, Detector.CONFORM, Detector.EXPLORE, Detector.PROPERTIES);

    /**
     * Whether to minimize failing schedules. Only planted-bugs.txt needs that, and it takes longer than finding them.
     */
    private static final boolean MINIMIZES = Boolean.getBoolean("raft.rewrite");

    private final String bug;
    private final ClassLoader core;
    private final boolean unsafe;
    private final int runs;
    private final Map<Detector, Detection> results = new EnumMap<>(Detector.class);

    DetectionRow(String bug, ClassLoader core, boolean unsafe, int runs) {
        this.bug = bug;
        this.core = core;
        this.unsafe = unsafe;
        this.runs = runs;
    }

    /** The result of a detector; null if it has not run. */
    Detection get(Detector detector) {
        return results.get(detector);
    }

    /** Sets the result of a detector that runs elsewhere. */
    void put(Detector detector, Detection detection) {
        results.put(detector, detection);
    }

    /** The number of detectors that found the bug, without VERIFY, which combines several of the others. */
    int found() {
        return (int) results.entrySet().stream()
                .filter(detector -> detector.getKey() != Detector.VERIFY
                        && detector.getValue().found())
                .count();
    }

    /** Runs detectors until {@code count} of them have found the bug, or all have run; then VERIFY. */
    DetectionRow runUntilFoundBy(int count) {
        for (Detector detector : unsafe ? FOR_UNSAFE : FOR_LIVENESS) {
            if (found() < count) {
                results.computeIfAbsent(detector, this::run);
            }
        }
        results.computeIfAbsent(Detector.VERIFY, this::run);
        return this;
    }

    private Detection run(Detector detector) {
        return switch (detector) {
            case PROPERTIES ->
                DetectorRun.run(
                        core, "properties", unsafe ? runs : FEW_RUNS, knownRun(detector), MINIMIZES ? TRIES : 0);
            case REPLAY ->
                DetectorRun.run(core, "replay", runs, knownRun(detector), MINIMIZES && !unsafe ? REPLAY_TRIES : 0);
            case EXPLORE -> DetectorRun.run(core, "explore", STATES);
            case TICKS -> DetectorRun.run(core, "ticks", unsafe ? FEW_RUNS : TICK_RUNS);
            case CONFORM -> DetectorRun.run(core, "conform", CONFORM_RUNS);
            case VECTORS -> DetectorRun.run(core, "vectors");
            case VERIFY -> verify();
            case TESTS, SPEC -> throw new IllegalArgumentException(detector + " does not run in this process");
        };
    }

    private int knownRun(Detector detector) {
        return KnownRun.of("matrix", bug, detector.label());
    }

    /**
     * The result of VERIFY. It does the same runs as PROPERTIES and REPLAY together, so it finds a bug no later than
     * these, and need not run again if one of them did.
     */
    private Detection verify() {
        Detection first = null;
        for (Detector detector : List.of(Detector.PROPERTIES, Detector.REPLAY)) {
            Detection detection = results.get(detector);
            if (detection != null && detection.found() && (first == null || detection.runs() < first.runs())) {
                first = detection;
            }
        }
        Detection sooner = first == null ? DetectorRun.run(core, "verify", runs, 0) : first;
        String part = sooner.how().replaceAll(":.*", "");
        return sooner.found() ? new Detection(true, 0, 0, 0, part) : sooner;
    }
}
