package dev.checkedraft.conform;

import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.NetworkMessage;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Decision.CrashWithin;
import dev.checkedraft.schedule.Decision.Deliver;
import dev.checkedraft.schedule.Decision.Heartbeat;
import dev.checkedraft.schedule.Decision.Tick;
import dev.checkedraft.schedule.Decision.Timeout;
import dev.checkedraft.schedule.MessageRef;
import dev.checkedraft.sim.search.Rng;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Follows a schedule loosely, for an implementation that has changed since the schedule was saved. The servers
 * communicate and crash in the same order, but the numbers that identify their messages are treated as hints. For
 * example:
 *
 * <ol>
 *   <li>A schedule delivers a leader's second AppendEntries, which carries a proposal.
 *   <li>The leader no longer sends a heartbeat when it is elected, so that the proposal is in its first.
 *   <li>A variation finds no second AppendEntries, and delivers the newest message on that link.
 * </ol>
 */
final class ScheduleVariation {
    /** The ways to carry out a delivery. */
    private enum Delivery {
        /** The message that the schedule names. */
        NAMED,
        /** A message shortly before or after the named one, as if its sender had sent fewer or more messages. */
        SHIFTED,
        /** The newest message in flight on the link. */
        NEWEST,
        /** The oldest message in flight on the link. */
        OLDEST,
        /** Any message that was sent on the link, which may be a duplicate. */
        ANY,
        /** The newest message, after a heartbeat of its sender. */
        AFTER_HEARTBEAT,
        /** All messages in flight on the link, in order. */
        ALL,
        /** The newest message, after some round trips between the two servers. */
        AFTER_ROUND_TRIPS
    }

    private static final List<Delivery> DELIVERIES = List.of(Delivery.values());

    private final ClusterRun run;
    private final Rng rng;
    /** How this run carries out most deliveries. One change to an implementation usually affects all of them alike. */
    private final Delivery usual;
    /** The probability that a decision is varied at random. */
    private final double noise;

    /** For each sender, the number that {@link Delivery#SHIFTED} adds to the numbers of its messages. */
    private final int[] shifts;
    /** The amount by which a shift grows, at random points of the run. */
    private final int shiftStep;

    ScheduleVariation(ClusterRun run, Rng rng) {
        this.run = run;
        this.rng = rng;
        this.usual = rng.chance(0.8)
                ? rng.oneOf(Delivery.NAMED, Delivery.SHIFTED, Delivery.SHIFTED, Delivery.NEWEST)
                : rng.pick(DELIVERIES);
        this.noise = rng.oneOf(0.05, 0.15, 0.15, 0.4);
        this.shifts = new int[run.setup().nodes() + 1];
        this.shiftStep = rng.oneOf(1, 1, -1);
    }

    void play(List<Decision> decisions) {
        for (Decision decision : decisions) {
            MessageRef named = decision.message();
            boolean isVaried = rng.chance(noise);
            if (named != null && ClusterRun.input(decision) != null) {
                deliver(withCrashPoint(decision), named, isVaried ? rng.pick(DELIVERIES) : usual);
                continue;
            }
            run.step(withCrashPoint(decision));
            if (isVaried && (decision instanceof Tick || decision instanceof Timeout)) {
                // A timer may now take longer, and a candidate may need a higher term.
                for (int k = decision instanceof Tick ? rng.oneOf(1, 1, 3, 10) : rng.oneOf(0, 0, 1); k > 0; k--) {
                    run.step(decision);
                }
            }
        }
    }

    /** Sometimes moves a crash within its input, which may now have more or fewer effects. */
    private Decision withCrashPoint(Decision decision) {
        return decision instanceof CrashWithin crash && rng.chance(0.3)
                ? new CrashWithin(crash.input(), Math.max(0, crash.deeds() + rng.oneOf(-2, -1, 1, 2)), crash.kept())
                : decision;
    }

    private void deliver(Decision decision, MessageRef named, Delivery delivery) {
        int from = named.from();
        int to = named.to();
        if ((delivery == Delivery.NAMED && run.step(decision))
                || (delivery == Delivery.SHIFTED && deliverShifted(decision, named))) {
            return;
        }
        if (delivery == Delivery.AFTER_HEARTBEAT || (inFlight(from, to).isEmpty() && rng.chance(0.7))) {
            run.step(new Heartbeat(from));
        }
        if (delivery == Delivery.AFTER_ROUND_TRIPS) {
            for (int k = rng.oneOf(1, 1, 2, 3); k > 0; k--) {
                deliverNewest(from, to);
                deliverNewest(to, from);
            }
        }
        List<NetworkMessage> candidates = delivery == Delivery.ANY ? sent(from, to) : inFlight(from, to);
        if (delivery == Delivery.ALL && !candidates.isEmpty()) {
            candidates.subList(0, candidates.size() - 1).forEach(older -> run.step(new Deliver(older.ref())));
        }
        NetworkMessage chosen = choose(delivery == Delivery.ALL ? candidates : preferKind(candidates, named), delivery);
        if (chosen != null) {
            run.step(decision.about(chosen.ref()));
        } else if (delivery != Delivery.NAMED) {
            run.step(decision); // the schedule may deliver a duplicate
        }
    }

    /** Returns false if the sender has sent no message with the shifted number. */
    private boolean deliverShifted(Decision decision, MessageRef named) {
        int from = named.from();
        // Most changes add or remove messages of a leader.
        int shift = shifts[from] + (rng.chance(run.leads(from) ? 0.35 : 0.05) ? shiftStep : 0);
        MessageRef shifted = new MessageRef(from, named.to(), named.kind(), named.ordinal() + shift);
        boolean applies = named.ordinal() > 0 && shifted.ordinal() > 0 && run.step(decision.about(shifted));
        shifts[from] = applies ? shift : shifts[from];
        return applies;
    }

    private @Nullable NetworkMessage choose(List<NetworkMessage> candidates, Delivery delivery) {
        if (candidates.isEmpty()) {
            return null;
        }
        return switch (delivery) {
            case OLDEST -> candidates.getFirst();
            case ANY -> rng.pick(candidates);
            case NAMED, SHIFTED, NEWEST, AFTER_HEARTBEAT, ALL, AFTER_ROUND_TRIPS -> candidates.getLast();
        };
    }

    /** The candidates of the kind that the schedule names; all of them if there is none. */
    private static List<NetworkMessage> preferKind(List<NetworkMessage> candidates, MessageRef named) {
        List<NetworkMessage> ofKind = candidates.stream()
                .filter(message -> message.kind() == named.kind())
                .toList();
        return ofKind.isEmpty() ? candidates : ofKind;
    }

    private void deliverNewest(int from, int to) {
        List<NetworkMessage> waiting = inFlight(from, to);
        if (!waiting.isEmpty()) {
            run.step(new Deliver(waiting.getLast().ref()));
        }
    }

    private List<NetworkMessage> inFlight(int from, int to) {
        return sent(from, to).stream().filter(NetworkMessage::isInFlight).toList();
    }

    private List<NetworkMessage> sent(int from, int to) {
        return run.messages().stream()
                .filter(message -> message.from() == from && message.to() == to)
                .toList();
    }
}
