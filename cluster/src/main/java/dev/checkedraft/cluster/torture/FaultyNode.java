package dev.checkedraft.cluster.torture;

import dev.checkedraft.cli.Main;
import dev.checkedraft.cluster.NodeCommand;
import dev.checkedraft.cluster.disk.NodeIdentity;
import dev.checkedraft.cluster.disk.SqliteStore;
import dev.checkedraft.cluster.disk.Store;
import dev.checkedraft.cluster.disk.StoreException;
import dev.checkedraft.cluster.kv.Command;
import dev.checkedraft.cluster.kv.KvStore;
import dev.checkedraft.cluster.replica.PendingReads;
import dev.checkedraft.cluster.replica.Replica;
import dev.checkedraft.cluster.server.Node;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Guard;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** {@code raft node} with a {@link FaultyStore}, and perhaps a planted fault, for torture runs. */
@CommandLine.Command(name = "faulty-node")
public final class FaultyNode extends NodeCommand {
    /** How many entries a node keeps for slow followers: so few that a short partition ends with a snapshot. */
    private static final int KEPT = 50;

    /** How many sessions a node keeps: fewer than clients open, so that some are dropped. */
    private static final int MAX_SESSIONS = 100;

    @Option(names = "--plant")
    private @Nullable PlantedFault plant;

    private FaultyNode() {}

    public static void main(String[] args) {
        int exit;
        try {
            exit = new CommandLine(new FaultyNode()).execute(args);
        } catch (Throwable e) { // as in raft itself
            exit = Main.failed(e);
        }
        System.exit(exit);
    }

    @Override
    public Store openStore(Node.Options options) throws StoreException {
        return store(plant, options.data(), options.owner());
    }

    @Override
    public Replica.Parts parts(Store store) {
        return parts(plant, new Replica.Parts(new KvStore(MAX_SESSIONS), new PendingReads(), KEPT), store);
    }

    /** Opens a node's store, with the planted fault if it concerns the store. */
    static Store store(@Nullable PlantedFault plant, Path data, NodeIdentity owner) throws StoreException {
        if (plant == PlantedFault.ANY_DATA) {
            overwriteOwner(data, "node", owner.node());
        } else if (plant == PlantedFault.ANY_MEMBERS) {
            overwriteOwner(data, "members", String.join(",", owner.members()));
        }
        return new FaultyStore(SqliteStore.open(data, owner, plant != PlantedFault.NO_SYNC), data, plant);
    }

    private static void overwriteOwner(Path data, String column, String value) throws StoreException {
        Path database = data.resolve(SqliteStore.FILE);
        if (Files.exists(database)) {
            try (Connection db = SqliteStore.connect(database)) {
                SqliteStore.execute(db, "UPDATE owner SET " + column + " = '" + value + "'");
            } catch (SQLException | IOException e) {
                throw new StoreException(database + ": " + e.getMessage());
            }
        }
    }

    /** Returns a node's other parts, with the planted fault if it concerns them. */
    static Replica.Parts parts(@Nullable PlantedFault plant, Replica.Parts defaults, Store store) {
        if (plant == PlantedFault.READ_AT_ONCE) {
            PendingReads withoutQuorum = new PendingReads() {
                @Override
                protected boolean isConfirmed(RaftNode core, Guard.Round round) {
                    return true;
                }
            };
            return new Replica.Parts(defaults.machine(), withoutQuorum, defaults.limits());
        }
        if (plant == PlantedFault.SESSIONS_LOST) {
            return new Replica.Parts(
                    new SessionLosingStore(lastIndex(store.state())), defaults.reads(), defaults.limits());
        }
        return defaults;
    }

    private static long lastIndex(DurableState state) {
        Snapshot snapshot = state.snapshot();
        return (snapshot == null ? 0 : snapshot.index()) + state.log().size();
    }

    /**
     * Forgets at a restart which requests its sessions have made, after it has applied the old log entries as before.
     */
    private static final class SessionLosingStore extends KvStore {
        private final long oldLastIndex;
        private final Map<Long, Long> forgotten = new HashMap<>();

        SessionLosingStore(long oldLastIndex) {
            this.oldLastIndex = oldLastIndex;
        }

        @Override
        protected boolean isRepeated(Command command, long lastSeq) {
            if (applied() <= oldLastIndex) {
                forgotten.put(command.session(), command.seq());
            }
            return super.isRepeated(command, lastSeq)
                    && (applied() <= oldLastIndex || forgotten.getOrDefault(command.session(), 0L) != lastSeq);
        }
    }
}
