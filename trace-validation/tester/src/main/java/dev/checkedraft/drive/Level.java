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

/** The subset of Raft under test. Each level includes the previous one. */
public enum Level {
    /** Elections only: no AppendEntries, no proposals, no crashes. */
    ELECTION,
    /** Adds log replication; no crashes. */
    REPLICATION,
    /** Adds crashes and restarts from what was persisted. */
    ALL;

    /** Whether runs at this level include a decision. True for any CrashWithin, whose generators check the level. */
    boolean includes(Decision decision) {
        if (decision instanceof Crash || decision instanceof Restart || decision instanceof CrashDuring) {
            return this == ALL;
        }
        return this != ELECTION
                || !(decision instanceof Propose
                        || decision instanceof Append
                        || decision instanceof Heartbeat
                        || decision instanceof Send
                        || decision instanceof CheckProgress
                        || decision instanceof Recover);
    }

    /** The level's name on the command line. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
