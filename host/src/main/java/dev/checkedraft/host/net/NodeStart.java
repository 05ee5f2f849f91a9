package dev.checkedraft.host.net;

import dev.checkedraft.core.Voters;
import dev.checkedraft.host.disk.DataDirectory;
import dev.checkedraft.host.disk.DiskFiles;
import dev.checkedraft.host.disk.LockWait;
import dev.checkedraft.host.disk.NodeTrace;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.disk.TraceOptions;
import dev.checkedraft.host.replica.NodeSettings;
import dev.checkedraft.host.service.StateMachine;
import java.io.IOException;
import java.util.List;

/** Starts a node. It writes to the directory only after the data, the settings and the port have passed all checks. */
public final class NodeStart {
    private NodeStart() {}

    /**
     * Opens a node's store and port. Its turns begin with {@link Supervisor#start}.
     *
     * @throws IOException if its state cannot be trusted, or its port is in use
     */
    public static NodeLoop open(HostOptions options, StateMachine machine, HostEnvironment environment)
            throws IOException {
        NodeSettings node = options.node();
        TraceOptions traced = options.trace();
        DataDirectory directory = null;
        NodeLoop loop = null;
        Store store = null;
        NodeTrace trace = null;
        boolean isOpen = false;
        try {
            directory = LockWait.retry(options.log(), () -> environment.checkDirectory(options.data(), node.owner()))
                    .withLog(options.log());
            checkVoters(directory, options);
            if (node.nodes().size() > 1) {
                directory.checkIsNoBackup();
            }
            if (traced != null) {
                directory.checkTrace();
            }
            loop = new NodeLoop(options, environment);
            loop.listen();

            store = environment.openStore(directory);
            if (traced != null) {
                trace = NodeTrace.open(
                        options.data(), node.nodes(), Voters.of(node.owner().members()), store, traced);
            }
            loop.startReplica(machine, store, trace);
            isOpen = true;
            return loop;
        } catch (StoreException e) {
            if (store != null) {
                store.abandon(); // A write to the trace may have failed.
            }
            throw new IOException(e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            throw new IOException(options.data() + ": invalid state: " + e.getMessage(), e);
        } finally {
            if (!isOpen) {
                if (loop != null) {
                    loop.abort();
                }
                DiskFiles.closeQuietly(trace, store, directory);
            }
        }
    }

    /**
     * Checks that every voter has an address. A missing one is only a warning, since that voter may have been removed
     * while this node was down. It is an error if the node has no peer from which it could learn of the removal.
     */
    private static void checkVoters(DataDirectory directory, HostOptions options) throws StoreException {
        List<String> nodes = options.node().nodes();
        List<String> absent = directory.voters().stream()
                .filter(voter -> !nodes.contains(voter))
                .sorted()
                .toList();
        String advice = "list them as members, and give the same firstVoters as before";
        if (!absent.isEmpty() && nodes.size() == 1) {
            throw new StoreException(directory.path() + ": expected all voters, " + Voters.of(directory.voters())
                    + ", among the nodes " + nodes + ": " + advice);
        } else if (!absent.isEmpty()) {
            options.log()
                    .accept("has no address for the voters " + absent + ". Unless they have been removed, " + advice);
        }
    }
}
