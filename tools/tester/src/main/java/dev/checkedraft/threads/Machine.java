package dev.checkedraft.threads;

import java.util.Set;
import java.util.TreeMap;

/** A server's state machine from one start to the next: a map from log index to applied value. */
public final class Machine {
    private final String server;
    private final ClientHistory history;
    private final TreeMap<Long, String> values = new TreeMap<>();

    Machine(String server, ClientHistory history) {
        this.server = server;
        this.history = history;
        history.reset(server);
    }

    /** Applies the client's value at this log index, and checks it against the other servers. Indexes start at 1. */
    public synchronized void apply(long index, String value) {
        values.put(index, value);
        history.applied(server, index, value);
    }

    /** The log index of the last applied value; 0 if there is none. */
    public synchronized long last() {
        return values.isEmpty() ? 0 : values.lastKey();
    }

    /** Returns the complete state as text, for a snapshot. */
    public synchronized String save() {
        StringBuilder text = new StringBuilder();
        values.forEach(
                (index, value) -> text.append(index).append(' ').append(value).append('\n'));
        return text.toString();
    }

    /** Replaces the state by one that {@link #save} returned, on this or another server. */
    public synchronized void load(String saved) {
        values.clear();
        history.reset(server);
        saved.lines().forEach(line -> {
            int space = line.indexOf(' ');
            apply(Long.parseLong(line.substring(0, space)), line.substring(space + 1));
        });
    }

    synchronized Set<String> values() {
        return Set.copyOf(values.values());
    }
}
