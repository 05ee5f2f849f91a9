package dev.checkedraft.cluster.torture;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Counts the faults of each kind. */
final class FaultCounts {
    private static final List<String> KINDS = List.of(
            "kill -9",
            "power failure",
            "pause",
            "sleeping leader",
            "partition",
            "lost packets",
            "other voters",
            "other leader",
            "slow disk",
            "failing disk",
            "full disk",
            "new disk",
            "corrupt data",
            "wrong data");

    private final Map<String, Integer> counts = new TreeMap<>();
    private final Consumer<String> log;

    FaultCounts(Consumer<String> log) {
        this.log = log;
    }

    /** Counts and logs a fault that starts now. */
    void add(String kind, String what) {
        if (!KINDS.contains(kind)) {
            throw new IllegalArgumentException(kind);
        }
        counts.merge(kind, 1, Integer::sum);
        log.accept(what);
    }

    /** The kinds of faults that have not occurred yet. */
    List<String> missing() {
        return KINDS.stream().filter(kind -> !counts.containsKey(kind)).toList();
    }

    /** Summarizes the faults, and names the kinds that never occurred, which were therefore not tested. */
    String summary(long seconds) {
        int all = counts.values().stream().mapToInt(Integer::intValue).sum();
        String occurred = counts.entrySet().stream()
                .map(fault -> fault.getValue() + " " + fault.getKey())
                .collect(Collectors.joining(", "));
        String missing = String.join(", ", missing());
        return all + " in " + seconds + " s: " + occurred + (missing.isEmpty() ? "" : "; never occurred: " + missing);
    }
}
