package dev.checkedraft.threads;

import dev.checkedraft.drive.check.StateMachineCheck;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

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

    /** The highest log index of an acknowledged value. */
    private long written = 0;

    private int reads = 0;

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
        written = Math.max(written, indexes.getOrDefault(value, 0L));
    }

    synchronized long written() {
        return written;
    }

    /** @param before the value of {@link #written} when the read started */
    synchronized void read(String server, long before, long last) {
        reads++;
        if (last < before) {
            violations.add(server + " answered a read with the values up to index " + last
                    + ", after the write at index " + before + " was acknowledged");
        }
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
        return reads;
    }

    synchronized List<String> violations() {
        return List.copyOf(violations);
    }
}
