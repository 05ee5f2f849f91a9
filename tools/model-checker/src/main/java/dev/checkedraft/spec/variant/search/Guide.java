package dev.checkedraft.spec.variant.search;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.value.impl.Value;

/**
 * Chooses the steps of one walk, without knowing any action by name. Uniformly random steps rarely finish an election or
 * a commit, so this class tries these in order:
 *
 * <ol>
 *   <li>Finish the last server's pending work, from its {@link Backlog}.
 *   <li>Deliver the newest message.
 *   <li>Deliver an old message ({@link LateMessages}).
 *   <li>Take a random action.
 * </ol>
 *
 * <p>Most walks consist of {@link Episodes}, which act as short network partitions. As in swarm testing, each walk draws
 * its own rates of lost and late messages, and its own action weights.
 */
final class Guide {
    private static final int ATTEMPTS = 16;

    /** The number of actions for which a restarted server and its rival stay in one episode. */
    private static final int RIVALRY_ACTIONS = 3;

    final Restarts restarts;

    private final Stepper stepper;
    private final Backlog backlog;
    private final LateMessages lateMessages;
    private final Episodes episodes;
    private final Random random;

    /** The disjuncts of Next. Each is repeated as often as its weight in this walk says. */
    private final List<Disjunct> weighted = new ArrayList<>();

    private final List<Disjunct> receivers;
    private final List<Value> servers;

    /** The chance of delivering the newest message instead of taking an action. */
    private final double deliveryRate;

    private final double lossRate;

    /** The chance of trying a late message instead of an action. */
    private final double lateRate;

    private boolean isFirstStep = true;

    /** The chance that an episode ends before an action; 0 in a walk without episodes. */
    private final double episodeEndRate;

    /** The servers of this episode, beginning with the one that acts. */
    private List<Value> connected = List.of();

    /** The number of further actions before this episode may end. */
    private int reservedActions;

    /** The remaining election timeouts of a restarted server's rival. */
    private final List<Move> campaign = new ArrayList<>();

    /** The messages that are waiting for delivery, the newest last. */
    private final List<Envelope> inFlight = new ArrayList<>();

    /** Planned repeats of the last action, one for each other server of the episode. */
    private final List<Move> broadcast = new ArrayList<>();

    Guide(
            Stepper stepper,
            List<Disjunct> disjuncts,
            FollowUps followUps,
            Archive archive,
            List<Value> servers,
            Random random) {
        backlog = new Backlog(stepper, followUps, random);
        restarts = new Restarts(stepper, followUps, backlog, archive, random);
        lateMessages = archive.lateMessages;
        lateRate = Draws.oneOf(random, 0, 0.1, 0.4);
        this.stepper = stepper;
        this.random = random;
        this.servers = servers;
        episodes = new Episodes(servers, random);
        for (Disjunct disjunct : disjuncts) {
            // An action with many parameters has many different steps.
            int variety = switch (stepper.takenDisjuncts.getOrDefault(disjunct, 0)) {
                case 0, 1 -> 1;
                case 2 -> 3;
                default -> 8;
            };
            weighted.addAll(Collections.nCopies(variety * (int) Draws.oneOf(random, 1, 3, 9), disjunct));
        }
        // A disjunction that one step reaches twice may need a different branch each time.
        weighted.add(Disjunct.WHOLE);
        receivers = new ArrayList<>(
                disjuncts.stream().filter(one -> one.receiver() != null).toList());
        episodeEndRate = Draws.oneOf(random, 0, 0.25, 0.5, 0.5, 0.75);
        deliveryRate = episodeEndRate > 0 ? Draws.oneOf(random, 0.9, 1) : Draws.oneOf(random, 0.5, 0.8, 0.95, 1);
        lossRate = episodeEndRate > 0 ? 0 : Draws.oneOf(random, 0, 0.1, 0.3);
    }

    /** The run with one more step; null if none is found. */
    @Nullable
    Run extend(Run run) {
        Run longer = chooseStep(run);
        // A step of the whole of Next may be a restart too.
        if (longer != null
                && !longer.notes.hasLostWork()
                && (restarts.restarted(longer) != null || longer.disjunct.equals(Disjunct.WHOLE))
                && backlog.interruptsWork(longer)) {
            longer.notes.markLostWork();
        }
        return longer;
    }

    private @Nullable Run chooseStep(Run run) {
        transmit(run.sent);
        planRivalry(run);
        Run longer = backlog.extend(run);
        if (longer == null) {
            longer = takePlanned(run, campaign);
        }
        if (longer != null) {
            return longer;
        }
        longer = deliverNewest(run);
        if (longer == null) {
            longer = takePlanned(run, broadcast);
        }
        if (longer == null && random.nextDouble() < (isFirstStep ? 0.5 : lateRate)) {
            longer = deliverLate(run);
        }
        isFirstStep = false;
        return longer != null ? longer : act(run);
    }

    /** Puts the messages of a step in flight, except those that are lost. */
    private void transmit(List<Envelope> messages) {
        List<Envelope> sent = new ArrayList<>(messages);
        Collections.shuffle(sent, random);
        double rate = messages.size() > 1 ? lossRate : lossRate / 3;
        sent.removeIf(message -> isCutOff(message) || random.nextDouble() < rate);
        // An archived run may end by sending messages. Half of the walks leave those undelivered.
        if (!isFirstStep || random.nextBoolean()) {
            inFlight.addAll(sent);
        }
    }

    /** Removes the last move of a plan, and takes it; null if there is none, or it is not possible. */
    private @Nullable Run takePlanned(Run run, List<Move> plan) {
        return plan.isEmpty() ? null : stepper.step(run, plan.removeLast());
    }

    private @Nullable Run deliverNewest(Run run) {
        Run longer = null;
        while (longer == null && !inFlight.isEmpty() && random.nextDouble() < deliveryRate) {
            longer = deliver(run, inFlight.removeLast());
        }
        return longer;
    }

    private @Nullable Run deliverLate(Run run) {
        Run longer = lateMessages.deliver(run, message -> deliver(run, message), backlog::hasLastingEffect, random);
        if (longer != null && (!longer.sent.isEmpty() || longer.notes.idle().isPresent())) {
            // The receiver may be outside the episode, and must get the responses to what it sends, now or later.
            connected = List.of();
        }
        return longer;
    }

    /** After a restart, often starts an episode in which a rival asks for the restarted server's vote, or leads it. */
    private void planRivalry(Run run) {
        Value restarted = restarts.restarted(run);
        if (restarted != null && campaign.isEmpty() && random.nextDouble() < (isFirstStep ? 0.75 : 0.5)) {
            connected = episodes.rivalry(run, restarted);
            reservedActions = RIVALRY_ACTIONS;
            if (!run.outline().server(connected.get(0)).leads()) {
                campaign.addAll(restarts.campaign(run, connected.get(0), restarted));
            }
        }
    }

    private boolean isCutOff(Envelope message) {
        Value receiver = message.to();
        return !connected.isEmpty()
                && receiver != null
                && Values.hasSame(servers, receiver)
                && !Values.hasSame(connected, receiver);
    }

    /** Delivers a message with an action that handles it, not one that only drops or duplicates it; null if none does. */
    private @Nullable Run deliver(Run run, Envelope envelope) {
        Collections.shuffle(receivers, random);
        for (Disjunct receiver : receivers) {
            Run longer = stepper.step(run, new Move(receiver, envelope.message(), List.of(), List.of()));
            if (longer != null && (!longer.sent.isEmpty() || longer.changesServers() || !longer.canContinue())) {
                return longer;
            }
        }
        return null;
    }

    private @Nullable Run act(Run run) {
        if (reservedActions > 0) {
            reservedActions--;
        } else if (episodeEndRate > 0 && (connected.isEmpty() || random.nextDouble() < episodeEndRate)) {
            connected = episodes.next(run);
        }
        List<Disjunct> untried = new ArrayList<>(weighted);
        for (int k = 0; k < ATTEMPTS && !untried.isEmpty(); k++) {
            Disjunct disjunct = Draws.any(untried, random);
            Value message = disjunct.receiver() != null && random.nextBoolean() ? recent(run) : null;
            Run longer = stepper.step(run, new Move(disjunct, message, connected, List.of()));
            if (longer != null && (disjunct.receiver() == null || keepsDelivery(longer))) {
                planBroadcast(longer);
                return longer;
            } else if (!connected.isEmpty()) {
                untried.removeIf(disjunct::equals);
            }
        }
        connected = List.of();
        return null;
    }

    /** Whether a walk keeps a random delivery. Most old messages are only rejected. */
    private boolean keepsDelivery(Run run) {
        return backlog.hasLastingEffect(run) || !run.canContinue() || random.nextInt(4) == 0;
    }

    /** After a step such as Send(i, j), plans the same step for each other server of the episode as j. */
    private void planBroadcast(Run run) {
        broadcast.clear();
        List<Solver.Choice> choices = run.step.choices;
        if (choices.size() < 2 || !Values.hasSame(servers, choices.get(1).value()) || random.nextInt(4) == 0) {
            return;
        }
        for (Value server : connected) {
            if (!Values.hasSame(List.of(choices.get(0).value(), choices.get(1).value()), server)) {
                List<Solver.Choice> others = new ArrayList<>(choices);
                others.set(1, new Solver.Choice(choices.get(1).site(), server));
                broadcast.add(new Move(run.disjunct, null, List.of(), others));
            }
        }
    }

    /** A message of the last few steps, whether or not it was delivered. */
    private @Nullable Value recent(Run run) {
        for (Run at = run; at != null; at = at.parent) {
            if (!at.sent.isEmpty() && random.nextInt(4) == 0) {
                return Draws.any(at.sent, random).message();
            }
        }
        return null;
    }
}
