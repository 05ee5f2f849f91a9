package dev.checkedraft.schedule;

import dev.checkedraft.schedule.Decision.Crash;
import dev.checkedraft.schedule.Decision.CrashDuring;
import dev.checkedraft.schedule.Decision.CrashWithin;
import dev.checkedraft.schedule.Decision.Heartbeat;
import dev.checkedraft.schedule.Decision.Input;
import dev.checkedraft.schedule.Decision.Tick;
import dev.checkedraft.schedule.Decision.Timeout;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A schedule in which each decision about a message is linked to the decision that sent the message. Shrinking removes decisions,
 * which renumbers later messages; the link still identifies the message.
 *
 * @param setup the cluster
 * @param items the decisions, all of which applied when last executed
 */
public record LinkedSchedule(Setup setup, List<Item> items) {
    /**
     * A decision, with its link to the decision that sent its message.
     *
     * @param id its identity, which survives removals and replacements
     * @param sentBy the id of the decision that sent its message; -1 if it refers to no message, or only by number
     * @param ordinal 0 for the first message of its kind that {@code sentBy} sent to the receiver
     * @param timeless the decision without clocks: for a tick, the timeout or heartbeat that it caused, null if none
     */
    public record Item(
            int id,
            Decision decision,
            int sentBy,
            int ordinal,
            @Nullable Decision timeless) {
        /** A decision that is not linked yet. */
        public Item(int id, Decision decision) {
            this(id, decision, -1, 0, decision);
        }

        public Item with(Decision other) {
            return new Item(id, other, sentBy, ordinal, other);
        }
    }

    /** A schedule without links yet, in which messages are identified by their numbers. */
    public static LinkedSchedule of(Schedule schedule) {
        List<Item> items = new ArrayList<>();
        for (Decision decision : schedule.decisions()) {
            items.add(new Item(items.size() + 1, decision));
        }
        return new LinkedSchedule(schedule.setup(), items);
    }

    public Schedule schedule() {
        return new Schedule(setup, items.stream().map(Item::decision).toList());
    }

    public LinkedSchedule with(List<Item> others) {
        return new LinkedSchedule(setup, List.copyOf(others));
    }

    public LinkedSchedule with(Setup other) {
        return new LinkedSchedule(other, items);
    }

    public LinkedSchedule replacing(Item item, Decision other) {
        return with(items.stream()
                .map(it -> it.id() == item.id() ? it.with(other) : it)
                .toList());
    }

    /**
     * The decision without clocks: a tick is replaced by the timeout or heartbeat that it caused, or null if none.
     *
     * @param elects whether its node started an election
     * @param sends whether its node sent anything
     */
    public static @Nullable Decision timeless(Decision decision, boolean elects, boolean sends) {
        return switch (decision) {
            case Tick tick -> timeless(tick, elects, sends);
            case CrashDuring crash
            when crash.input() instanceof Tick tick -> {
                Input input = timeless(tick, elects, sends);
                yield input == null ? new Crash(tick.node()) : new CrashDuring(input, crash.sent());
            }
            case CrashWithin crash
            when crash.input() instanceof Tick tick -> {
                Input input = timeless(tick, elects, sends);
                yield input == null ? new Crash(tick.node()) : new CrashWithin(input, crash.deeds(), crash.kept());
            }
            default -> decision;
        };
    }

    private static @Nullable Input timeless(Tick tick, boolean elects, boolean sends) {
        return elects ? new Timeout(tick.node()) : sends ? new Heartbeat(tick.node()) : null;
    }

    /** The schedule without ticks: each tick is replaced by the timeout or heartbeat that it caused, or removed. */
    public LinkedSchedule withoutTicks() {
        List<Item> rest = new ArrayList<>();
        for (Item item : items) {
            Decision timeless = item.timeless();
            if (timeless != null) {
                rest.add(item.with(timeless));
            }
        }
        return with(rest);
    }

    /**
     * Keeps only the causal past of the last decision: the earlier decisions about its node, the decisions that sent their
     * messages, and so on transitively.
     */
    public LinkedSchedule causes() {
        Set<Integer> nodes = new HashSet<>();
        Set<Integer> senders = new HashSet<>();
        List<Item> causes = new ArrayList<>();
        for (Item item : items.reversed()) {
            if (causes.isEmpty() || nodes.contains(item.decision().node()) || senders.contains(item.id())) {
                nodes.add(item.decision().node());
                senders.add(item.sentBy());
                causes.add(item);
            }
        }
        return with(causes.reversed());
    }

    /** The same schedule for a cluster without the given node; later nodes are renumbered. */
    public LinkedSchedule withoutNode(int node) {
        Setup smaller = setup.with(setup.nodes() - 1, setup.maxEntries());
        if (node <= setup.voters()) {
            smaller = smaller.voting(Math.max(1, setup.voters() - 1));
        }
        List<Item> rest = new ArrayList<>();
        for (Item item : items) {
            Decision decision = item.decision().without(node);
            if (decision != null) {
                rest.add(item.with(decision));
            }
        }
        return new LinkedSchedule(smaller, rest);
    }
}
