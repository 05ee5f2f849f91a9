package dev.checkedraft.cluster.sim;

import dev.checkedraft.host.disk.RowChange.Checkpoint;
import dev.checkedraft.host.disk.Store.Changes;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.server.Save;
import dev.checkedraft.sim.Server;
import dev.checkedraft.sim.ServerProvider;
import dev.checkedraft.trace.TraceSink;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;

/** Nodes whose disks lose some data, to check that the simulator finds that. */
abstract sealed class PlantedDisks implements ServerProvider {
    private final String option;
    private final UnaryOperator<Changes> fault;

    PlantedDisks(String option, UnaryOperator<Changes> fault) {
        this.option = option;
        this.fault = fault;
    }

    @Override
    public String option() {
        return option;
    }

    @Override
    public IntFunction<Server.Disk> disks(Setup setup, TraceSink sink) {
        IntFunction<Server.Disk> provider = new ReplicaProvider().disks(setup, sink);
        return node -> {
            Server.Disk disk = provider.apply(node);
            return new Server.Disk() {
                @Override
                public void write(Object record, long step) {
                    disk.write(fault.apply((Changes) record), step);
                }

                @Override
                public Server start(long step) {
                    return disk.start(step);
                }
            };
        };
    }

    /** Changes are saved only with the next ones, so acknowledged data may be lost. */
    public static final class Late extends PlantedDisks {
        public Late() {
            super("late", saved -> saved);
        }

        @Override
        public IntFunction<Server.Disk> disks(Setup setup, TraceSink sink) {
            IntFunction<Server.Disk> provider = super.disks(setup, sink);
            return node -> {
                Server.Disk disk = provider.apply(node);
                List<Object> waiting = new ArrayList<>();
                return new Server.Disk() {
                    @Override
                    public void write(Object record, long step) {
                        waiting.forEach(late -> disk.write(late, step));
                        waiting.clear();
                        waiting.add(record);
                    }

                    @Override
                    public Server start(long step) {
                        waiting.clear();
                        return disk.start(step);
                    }
                };
            };
        }
    }

    /** Term and vote are saved only with entries, so a restarted node may vote twice in a term. */
    public static final class Vote extends PlantedDisks {
        public Vote() {
            super("no-vote", saved -> {
                Save save = saved.save();
                boolean isOnlyVote = save != null && save.entries().isEmpty() && saved.rows() == null;
                return isOnlyVote ? new Changes(null, null, null) : saved;
            });
        }
    }

    /** Sessions are not saved, so a restarted node may apply a request twice. */
    public static final class Sessions extends PlantedDisks {
        public Sessions() {
            super("no-sessions", saved -> {
                if (!(saved.rows() instanceof Checkpoint whole)) {
                    return saved;
                }
                Map<String, String> rows = new TreeMap<>(whole.rows());
                rows.keySet().removeIf(name -> name.startsWith("ses "));
                return new Changes(
                        saved.save(), null, new Checkpoint(whole.applied(), rows, rows.size(), whole.digest()));
            });
        }
    }

    /** A Save with several entries is left out, so that the log has a gap, or ends too early. */
    public static final class Log extends PlantedDisks {
        public Log() {
            super("no-log", saved -> {
                Save save = saved.save();
                return save != null && save.entries().size() > 1 ? new Changes(null, null, saved.rows()) : saved;
            });
        }
    }
}
