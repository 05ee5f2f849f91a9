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
import dev.checkedraft.schedule.Decision.Input;
import dev.checkedraft.schedule.Decision.Partition;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Read;
import dev.checkedraft.schedule.Decision.Recover;
import dev.checkedraft.schedule.Decision.Restart;
import dev.checkedraft.schedule.Decision.Send;
import dev.checkedraft.schedule.Decision.Tick;
import dev.checkedraft.schedule.Decision.Timeout;
import dev.checkedraft.schedule.Decision.Transfer;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Formats a decision as a line of a schedule, and renumbers its nodes when shrinking removes a node. */
final class DecisionComponents {
    private DecisionComponents() {}

    /** The line that {@link ScheduleText} parses. Saved schedules contain these words, so they must not change. */
    static String text(Decision decision) {
        String node = decision.node() == 0 ? "" : NodeIds.name(decision.node());
        if (decision instanceof Tick) {
            return "tick " + node;
        } else if (decision instanceof Timeout) {
            return "timeout " + node;
        } else if (decision instanceof Heartbeat) {
            return "heartbeat " + node;
        } else if (decision instanceof Propose propose) {
            return "propose " + node + " " + propose.value();
        } else if (decision instanceof Append append) {
            return "append " + node + " " + append.value() + " " + append.count();
        } else if (decision instanceof ChangeVoters change) {
            return "change-voters " + node + " " + names(change.voters());
        } else if (decision instanceof Transfer transfer) {
            return "transfer " + node + " " + NodeIds.name(transfer.to());
        } else if (decision instanceof Read) {
            return "read " + node;
        } else if (decision instanceof Compact) {
            return "compact " + node;
        } else if (decision instanceof Send send) {
            return "send " + node + " " + NodeIds.name(send.to()) + " " + send.after() + " " + send.count() + " "
                    + send.commit();
        } else if (decision instanceof Deliver deliver) {
            return "deliver " + deliver.message().text();
        } else if (decision instanceof Drop drop) {
            return "drop " + drop.message().text();
        } else if (decision instanceof Duplicate duplicate) {
            return "duplicate " + duplicate.message().text();
        } else if (decision instanceof Cut cut) {
            return "cut " + names(List.of(cut.from(), cut.to()));
        } else if (decision instanceof Heal heal) {
            return "heal " + names(List.of(heal.from(), heal.to()));
        } else if (decision instanceof Partition partition) {
            return "partition " + names(partition.side());
        } else if (decision instanceof Crash) {
            return "crash " + node;
        } else if (decision instanceof Restart) {
            return "restart " + node;
        } else if (decision instanceof Recover recover) {
            return "recover " + recover.ticks();
        }
        throw new AssertionError("no text for " + decision.getClass());
    }

    private static String names(List<Integer> nodes) {
        return nodes.stream().map(NodeIds::name).collect(Collectors.joining(" "));
    }

    /** The decision for a cluster without the node {@code missing}; null if the decision needs that node. */
    static @Nullable Decision without(Decision decision, int missing) {
        MessageRef message = decision.message();
        if (decision instanceof CrashDuring crash) {
            Input input = crash.input().without(missing);
            return input == null ? null : new CrashDuring(input, crash.sent());
        } else if (decision instanceof CrashWithin crash) {
            Input input = crash.input().without(missing);
            return input == null ? null : new CrashWithin(input, crash.deeds(), crash.kept());
        } else if (message != null) {
            MessageRef renumbered = message.without(missing);
            return renumbered == null ? null : decision.about(renumbered);
        }
        boolean needsNode = decision.node() == missing
                || (decision instanceof Transfer transfer && transfer.to() == missing)
                || (decision instanceof Send send && send.to() == missing)
                || (decision instanceof Cut cut && (cut.from() == missing || cut.to() == missing))
                || (decision instanceof Heal heal && (heal.from() == missing || heal.to() == missing));
        return needsNode ? null : renumber(decision, missing);
    }

    private static Decision renumber(Decision decision, int missing) {
        IntUnaryOperator number = node -> NodeIds.without(node, missing);
        int node = number.applyAsInt(decision.node());
        if (decision instanceof Tick) {
            return new Tick(node);
        } else if (decision instanceof Timeout) {
            return new Timeout(node);
        } else if (decision instanceof Heartbeat) {
            return new Heartbeat(node);
        } else if (decision instanceof Propose propose) {
            return new Propose(node, propose.value());
        } else if (decision instanceof Append append) {
            return new Append(node, append.value(), append.count());
        } else if (decision instanceof ChangeVoters change) {
            return new ChangeVoters(node, renumber(change.voters(), missing));
        } else if (decision instanceof Transfer transfer) {
            return new Transfer(node, number.applyAsInt(transfer.to()));
        } else if (decision instanceof Read) {
            return new Read(node);
        } else if (decision instanceof Compact) {
            return new Compact(node);
        } else if (decision instanceof Send send) {
            return new Send(node, number.applyAsInt(send.to()), send.after(), send.count(), send.commit());
        } else if (decision instanceof Cut cut) {
            return new Cut(number.applyAsInt(cut.from()), number.applyAsInt(cut.to()));
        } else if (decision instanceof Heal heal) {
            return new Heal(number.applyAsInt(heal.from()), number.applyAsInt(heal.to()));
        } else if (decision instanceof Partition partition) {
            return new Partition(renumber(partition.side(), missing));
        } else if (decision instanceof Crash) {
            return new Crash(node);
        } else if (decision instanceof Restart) {
            return new Restart(node);
        } else if (decision instanceof HealAll || decision instanceof Recover || decision instanceof CheckProgress) {
            return decision; // these name no node
        }
        throw new AssertionError("no renumbering for " + decision.getClass());
    }

    private static List<Integer> renumber(List<Integer> nodes, int missing) {
        return nodes.stream()
                .filter(node -> node != missing)
                .map(node -> NodeIds.without(node, missing))
                .toList();
    }
}
