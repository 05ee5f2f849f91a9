package dev.checkedraft.threads;

import dev.checkedraft.drive.check.StateMachineCheck;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * Records what clients and state machines observe, and reports violations. The checks compare the order of events, not
 * times.
 */
final class ClientHistory {
    private final List<String> servers;
    private final StateMachineCheck machines;
    private final List<String> violations = new ArrayList<>();

    /** For each proposed value, the number of values acknowledged before. These precede it in the log. */
    private final Map<String, Integer> proposed = new HashMap<>();

    private final List<String> acknowledged = new ArrayList<>();

    /** The log index at which each value was applied. */
    private final Map<String, Long> indexes = new HashMap<>();

    /** @param writesBefore the number of acknowledged writes when the read started */
    private record Read(String server, int writesBefore, long lastIndex) {}

    private final List<Read> reads = new ArrayList<>();

    ClientHistory(List<String> servers) {
        this.servers = servers;
        machines = new StateMachineCheck(servers.size(), true);
    }

    private int number(String server) {
        return servers.indexOf(server) + 1;
    }

    /** Called when a server's state machine is reset to the empty state. */
    synchronized void reset(String server) {
        machines.restarted(number(server));
    }

    synchronized void applied(String server, long index, String value) {
        indexes.putIfAbsent(value, index);
        StateMachineCheck.Problem problem = machines.onApply(number(server), index, value, Long.MAX_VALUE);
        if (problem != null) {
            violations.add(server + " " + problem.text());
        }
    }

    /** Returns a new value to propose. */
    synchronized String propose() {
        String value = "v" + (proposed.size() + 1);
        proposed.put(value, acknowledged.size());
        return value;
    }

    synchronized void acknowledged(String value) {
        acknowledged.add(value);
    }

    /** @param writesBefore the value of {@link #acknowledged()} when the read started */
    synchronized void read(String server, int writesBefore, long lastIndex) {
        reads.add(new Read(server, writesBefore, lastIndex));
    }

    /** Reads are checked last, because a write may be acknowledged before it is applied, which reveals its index. */
    private List<String> staleReads() {
        // No read can include a write that was never applied. But state machines that encode values hide all writes.
        boolean isVerbatim =
                indexes.keySet().stream().allMatch(value -> value.isEmpty() || proposed.containsKey(value));
        ToLongFunction<String> index = value -> indexes.getOrDefault(value, isVerbatim ? Long.MAX_VALUE : 0);
        List<String> stale = new ArrayList<>();
        for (Read read : reads) {
            acknowledged.subList(0, read.writesBefore).stream()
                    .max(Comparator.comparingLong(index))
                    .filter(value -> index.applyAsLong(value) > read.lastIndex)
                    .map(value -> indexes.containsKey(value)
                            ? "write at index " + indexes.get(value)
                            : "unapplied write " + value)
                    .ifPresent(write -> stale.add(read.server + " answered a read with the values up to index "
                            + read.lastIndex + ", after the " + write + " was acknowledged"));
        }
        return stale;
    }

    /** The number of proposed values. */
    synchronized int proposals() {
        return proposed.size();
    }

    /** Whether one of the values was proposed after the first {@code proposals} ones. */
    synchronized boolean hasNewerThan(Set<String> values, int proposals) {
        return values.stream()
                .anyMatch(value -> proposed.containsKey(value) && Integer.parseInt(value.substring(1)) > proposals);
    }

    /**
     * Checks a server's final state machine for lost writes: if it has a value, it must also have all values that were
     * acknowledged before that one was proposed.
     */
    synchronized void checkFinalValues(String server, Set<String> values) {
        int required = values.stream()
                .mapToInt(value -> proposed.getOrDefault(value, 0))
                .max()
                .orElse(0);
        List<String> lost = acknowledged.subList(0, required).stream()
                .filter(value -> !values.contains(value))
                .toList();
        if (!lost.isEmpty()) {
            violations.add(server + " has lost writes that were acknowledged: " + String.join(", ", lost));
        }
    }

    /** Records an exception of a server that was handling a message. */
    synchronized void failed(String server, RuntimeException exception) {
        violations.add(server + " failed: " + exception);
    }

    synchronized int acknowledged() {
        return acknowledged.size();
    }

    synchronized int reads() {
        return reads.size();
    }

    /** Call this at the end of the run. */
    synchronized List<String> violations() {
        List<String> all = new ArrayList<>(violations);
        all.addAll(staleReads());
        return List.copyOf(all);
    }
}
