package dev.checkedraft.cluster.sim;

import dev.checkedraft.cluster.kv.KvStore;
import dev.checkedraft.cluster.kv.KvWrite;
import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.host.service.Rejection;
import dev.checkedraft.host.service.StateMachine;
import dev.checkedraft.host.service.Table;
import dev.checkedraft.host.table.ReplicatedState;
import dev.checkedraft.host.table.Result;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The key-value store for simulations. Each command is prefixed with a name, so that a listener can tell which write is
 * applied. There is also a command that changes rows and is then rejected, to test the rollback.
 */
final class SimulatedService implements StateMachine {
    /** The row that only a rejected command adds. */
    static final String UNDONE = "undone";

    private static final String REJECT = "reject ";

    /** Is notified of each command that is applied. */
    interface Listener {
        Listener NONE = (name, index, result) -> {};

        void applied(String name, long index, Result result);
    }

    private final KvStore store = new KvStore();
    private final Listener listener;

    SimulatedService(Listener listener) {
        this.listener = listener;
    }

    /** Creates an empty state without a listener. */
    static ReplicatedState newState() {
        return new ReplicatedState(new SimulatedService(Listener.NONE), SimulatedClients.newSessions());
    }

    /** The value of a key; null if it has none. */
    static @Nullable String value(ReplicatedState state, String key) {
        return state.rows().get("key " + key);
    }

    /** The command for a write. {@code name} identifies it, and must contain no space. */
    static String command(String name, KvWrite write) {
        return name + " " + write.encoded();
    }

    /** A command that changes this key twice, and adds a row, before it is rejected. */
    static String rejected(String name, String key) {
        return name + " " + REJECT + key;
    }

    @Override
    public String apply(String command, Table table) {
        String[] words = command.split(" ", 2);
        String name = words[0];
        if (words[1].startsWith(REJECT)) {
            String key = words[1].substring(REJECT.length());
            table.put(key, "0");
            table.remove(key);
            table.put(UNDONE, name);
            listener.applied(name, table.index(), Result.failed(Reason.INVALID, name));
            throw new Rejection(name);
        }
        String reply = store.apply(words[1], table);
        listener.applied(name, table.index(), Result.done(reply));
        return reply;
    }

    /** Answers every query with the index of the last applied entry, so that stale reads can be detected. */
    @Override
    public String query(String question, Table table) {
        return Long.toString(table.index());
    }
}
