package dev.checkedraft.cluster.sim;

import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.Server;
import dev.checkedraft.sim.ServerProvider;
import dev.checkedraft.trace.TraceSink;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Provides the cluster's nodes as simulated servers. With the option {@value #FILES}, they store their state in files
 * and write their own traces.
 */
public final class ReplicaProvider implements ServerProvider {
    /** The option that selects these servers. */
    public static final String OPTION = Setup.NODE;

    static final String FILES = "files";

    /** The option for runs in which n1 loses its stored key-value rows; it has no effect with {@value #FILES}. */
    static final String LOST_KEYS = "lost-keys";

    /** The option for runs in which disks are replaced. */
    static final String NEW_DISKS = "new-disks";

    /** The option for runs whose nodes start on empty disks, and must discover that their cluster is new. */
    static final String EMPTY = "empty";

    @Override
    public String option() {
        return OPTION;
    }

    @Override
    public IntFunction<Server.Disk> disks(Setup setup, TraceSink sink) {
        return disks(setup, sink, Backups.Reader.CORRECT);
    }

    static IntFunction<Server.Disk> disks(Setup setup, TraceSink sink, Backups.Reader reader) {
        SimulatedClients clients = new SimulatedClients(setup.options().contains(LOST_KEYS));
        Backups backups = new Backups(reader, clients);
        List<ReplicaDisk> disks = new ArrayList<>();
        for (int node = 1; node <= setup.nodes(); node++) {
            NodeFiles files = setup.options().contains(FILES) ? new NodeFiles(sink) : null;
            disks.add(new ReplicaDisk(setup, node, clients, backups, disks, files));
        }
        return node -> disks.get(node - 1);
    }
}
