package dev.checkedraft.threads;

import dev.checkedraft.drive.check.StateMachineCheck;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;

/** Records what clients and state machines observe, and reports violations. Checks use event order, not timestamps. */
final class ClientHistory {
    private final List<String> servers;
    private final StateMachineCheck machines;
    private final List<String> violations = new ArrayList<>();

    /**
     * For each proposed value, the number of writes acknowledged before its proposal. Those writes must precede it in the log.
     */
    private final Map<String, Integer> proposed = new HashMap<>();

    private final List<String> acknowledged = new ArrayList<>();

    /** The log index at which each value was applied. */
    private final Map<String, Long> indexes = new HashMap<>();

    /**
     * A completed read, which saw the values up to {@code lastIndex}.
     *
     * @param writesBefore the number of acknowledged writes when the read started
     */
    private record Read(String server, int writesBefore, long lastIndex) {}

    private final List<Read> reads = new ArrayList<>();

    ClientHistory(List<String> servers) {
        this.servers = servers;
        machines = new StateMachineCheck(servers.size(), /* hasSnapshots= */ true);
    }

    private int nodeNumber(String server) {
        return servers.indexOf(server) + 1;
    }

    /** Called when a server's state machine is reset to the empty state. */
    synchronized void reset(String server) {
        machines.restarted(nodeNumber(server));
    }

    synchronized void applied(String server, long index, String value) {
        indexes.putIfAbsent(value, index);
        StateMachineCheck.Problem problem =
                machines.onApply(nodeNumber(server), index, value, /* commitIndex= */ Long.MAX_VALUE);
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

    /**
     * Records a completed read, which saw the values up to {@code lastIndex}.
     *
     * @param writesBefore the value of {@link #acknowledgedCount} when the read started
     */
    synchronized void read(String server, int writesBefore, long lastIndex) {
        reads.add(new Read(server, writesBefore, lastIndex));
    }

    /** Finds stale reads. Call this at the end of the run, since a write's index is unknown until the write is applied. */
    private List<String> staleReads() {
        // An acknowledged write that was never applied makes every later read stale. But if the state machines apply
        // values in an encoded form, no write is recognized, so unknown writes are ignored.
        boolean areValuesPlain =
                indexes.keySet().stream().allMatch(value -> value.isEmpty() || proposed.containsKey(value));
        ToLongFunction<String> indexOf = value -> indexes.getOrDefault(value, areValuesPlain ? Long.MAX_VALUE : 0);
        List<String> stale = new ArrayList<>();
        for (Read read : reads) {
            acknowledged.subList(0, read.writesBefore).stream()
                    .max(Comparator.comparingLong(indexOf))
                    .filter(value -> indexOf.applyAsLong(value) > read.lastIndex)
                    .map(value -> indexes.containsKey(value)
                            ? "write at index " + indexes.get(value)
                            : "unapplied write " + value)
                    .ifPresent(write -> stale.add(read.server + " answered a read with the values up to index "
                            + read.lastIndex + ", after the " + write + " was acknowledged"));
        }
        return stale;
    }

    synchronized int proposalCount() {
        return proposed.size();
    }

    /** Whether {@code values} contains a value that was proposed after the first {@code proposals} proposals. */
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

    /** Records an exception that a server threw while handling a message. */
    synchronized void failed(String server, RuntimeException exception) {
        violations.add(server + " failed: " + exception);
    }

    synchronized int acknowledgedCount() {
        return acknowledged.size();
    }

    synchronized int readCount() {
        return reads.size();
    }

    /** All violations found, including stale reads. Call this at the end of the run. */
    synchronized List<String> violations() {
        List<String> all = new ArrayList<>(violations);
        all.addAll(staleReads());
        return List.copyOf(all);
    }
}
