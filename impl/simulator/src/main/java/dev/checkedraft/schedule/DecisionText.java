package dev.checkedraft.schedule;

import dev.checkedraft.schedule.Decision.Append;
import dev.checkedraft.schedule.Decision.ChangeVoters;
import dev.checkedraft.schedule.Decision.CheckProgress;
import dev.checkedraft.schedule.Decision.Compact;
import dev.checkedraft.schedule.Decision.Crash;
import dev.checkedraft.schedule.Decision.CrashDuring;
import dev.checkedraft.schedule.Decision.CrashWithin;
import dev.checkedraft.schedule.Decision.Cut;
import dev.checkedraft.schedule.Decision.Deliver;
import dev.checkedraft.schedule.Decision.Drop;
import dev.checkedraft.schedule.Decision.Duplicate;
import dev.checkedraft.schedule.Decision.Heal;
import dev.checkedraft.schedule.Decision.HealAll;
import dev.checkedraft.schedule.Decision.Heartbeat;
import dev.checkedraft.schedule.Decision.Partition;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Read;
import dev.checkedraft.schedule.Decision.Recover;
import dev.checkedraft.schedule.Decision.Restart;
import dev.checkedraft.schedule.Decision.Send;
import dev.checkedraft.schedule.Decision.Tick;
import dev.checkedraft.schedule.Decision.Timeout;
import dev.checkedraft.schedule.Decision.Transfer;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Describes a schedule's decisions in plain English for reports, such as "n1's election timer fires". */
public final class DecisionText {
    private DecisionText() {}

    /** Says that a run has skipped the required decision with this number, counted from 1, and what to do. */
    public static String ofUnmet(Schedule schedule, int number) {
        return ofRequired(schedule, number, "does not apply. Correct the schedule");
    }

    /** Says that the required decision with this number delivers a message that the server ignores, and what to do. */
    public static String ofIgnored(Schedule schedule, int number) {
        return ofRequired(
                schedule,
                number,
                "the server ignores its stale message. Remove the decision and review the steps that follow");
    }

    private static String ofRequired(Schedule schedule, int number, String problem) {
        return "decision " + number + ", \""
                + schedule.decisions().get(number - 1).text() + "\", is required but " + problem
                + ", or change its line to \"require " + (number - 1) + "\"";
    }

    /**
     * Describes a decision.
     *
     * @param packet the message that the decision is about; null if none
     */
    public static String of(Decision decision, @Nullable Object packet) {
        if (decision instanceof CrashDuring crash) {
            return of(crash.input(), packet)
                    + (crash.sent() == CrashDuring.BEFORE_PERSISTING
                            ? ", and crashes before it answers"
                            : ", and crashes after sending " + crash.sent());
        } else if (decision instanceof CrashWithin crash) {
            return of(crash.input(), packet) + ", and crashes"
                    + (crash.kept() == 0
                            ? ""
                            : ", after which the disk keeps " + crash.kept() + " of the unsynced writes");
        } else if (decision instanceof Deliver deliver && packet != null) {
            return NodeIds.name(deliver.message().to()) + " receives " + packet;
        } else if (decision instanceof Drop drop && packet != null) {
            return "the network loses " + packet + " to "
                    + NodeIds.name(drop.message().to());
        } else if (decision instanceof Duplicate duplicate && packet != null) {
            return "the network duplicates " + packet + " to "
                    + NodeIds.name(duplicate.message().to());
        } else if (decision instanceof Cut cut) {
            return "the link from " + NodeIds.name(cut.from()) + " to " + NodeIds.name(cut.to()) + " fails";
        } else if (decision instanceof Heal heal) {
            return "the link from " + NodeIds.name(heal.from()) + " to " + NodeIds.name(heal.to()) + " is restored";
        } else if (decision instanceof Partition partition) {
            return "a partition separates "
                    + partition.side().stream().map(NodeIds::name).collect(Collectors.joining(", "))
                    + " from the other servers";
        } else if (decision instanceof HealAll) {
            return "all links are restored";
        } else if (decision instanceof Tick tick) {
            return NodeIds.name(tick.node()) + "'s clock ticks";
        } else if (decision instanceof Timeout timeout) {
            return NodeIds.name(timeout.node()) + "'s election timer fires";
        } else if (decision instanceof Heartbeat heartbeat) {
            return NodeIds.name(heartbeat.node()) + "'s heartbeat is due";
        } else if (decision instanceof Propose propose) {
            return "a client proposes " + propose.value() + " to " + NodeIds.name(propose.node());
        } else if (decision instanceof Append append) {
            return "a client proposes " + append.value() + " to " + NodeIds.name(append.node())
                    + (append.count() == 1 ? "" : ", " + append.count() + " times");
        } else if (decision instanceof ChangeVoters change) {
            return NodeIds.name(change.node()) + " is asked to change the voters to "
                    + String.join(", ", change.names());
        } else if (decision instanceof Transfer transfer) {
            return NodeIds.name(transfer.node()) + " is asked to transfer leadership to " + NodeIds.name(transfer.to());
        } else if (decision instanceof Read read) {
            return "a client reads from " + NodeIds.name(read.node());
        } else if (decision instanceof Compact compact) {
            return NodeIds.name(compact.node()) + " is asked to compact its log up to the last applied entry";
        } else if (decision instanceof Send send) {
            return "the test sends " + NodeIds.name(send.to()) + " entries from " + NodeIds.name(send.node())
                    + "'s log, on behalf of " + NodeIds.name(send.node());
        } else if (decision instanceof Recover recover) {
            return "all faults end, and the cluster has " + recover.ticks() + " ticks to recover";
        } else if (decision instanceof CheckProgress) {
            return "the cluster must make progress with a bare quorum, while idle, and after late duplicates";
        } else if (decision instanceof Crash crash) {
            return NodeIds.name(crash.node()) + " crashes";
        } else if (decision instanceof Restart restart) {
            return NodeIds.name(restart.node()) + " restarts from its persisted state";
        } else if (decision instanceof Deliver || decision instanceof Drop || decision instanceof Duplicate) {
            return decision.text();
        }
        throw new AssertionError("no description for " + decision.getClass());
    }
}
