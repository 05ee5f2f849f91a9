package dev.checkedraft.drive;

import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Decision.Append;
import dev.checkedraft.schedule.Decision.CheckProgress;
import dev.checkedraft.schedule.Decision.Crash;
import dev.checkedraft.schedule.Decision.CrashDuring;
import dev.checkedraft.schedule.Decision.Heartbeat;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Recover;
import dev.checkedraft.schedule.Decision.Restart;
import dev.checkedraft.schedule.Decision.Send;
import java.util.Locale;
import java.util.Set;

/** The subset of Raft under test. Each level includes the previous one. */
public enum Level {
    /** Elections only: no AppendEntries, no proposals, no crashes. */
    ELECTION,
    /** Adds log replication; no crashes. */
    REPLICATION,
    /** Adds crashes and restarts from what was persisted. */
    ALL;

    private static final Set<Class<?>> OF_REPLICATION =
            Set.of(Propose.class, Append.class, Heartbeat.class, Send.class, CheckProgress.class, Recover.class);

    private static final Set<Class<?>> OF_EVERY_LEVEL = Set.of(
            Decision.Tick.class,
            Decision.Timeout.class,
            Decision.ChangeVoters.class,
            Decision.Transfer.class,
            Decision.Read.class,
            Decision.Compact.class,
            Decision.Deliver.class,
            Decision.CrashWithin.class,
            Decision.Drop.class,
            Decision.Duplicate.class,
            Decision.Cut.class,
            Decision.Heal.class,
            Decision.Partition.class,
            Decision.HealAll.class);

    /** Whether runs at this level include a decision. True for any CrashWithin, whose generators check the level. */
    boolean includes(Decision decision) {
        if (decision instanceof Crash || decision instanceof Restart || decision instanceof CrashDuring) {
            return this == ALL;
        } else if (OF_REPLICATION.contains(decision.getClass())) {
            return this != ELECTION;
        } else if (OF_EVERY_LEVEL.contains(decision.getClass())) {
            return true;
        }
        throw new IllegalStateException("no level for " + decision);
    }

    /** The level's name on the command line. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
