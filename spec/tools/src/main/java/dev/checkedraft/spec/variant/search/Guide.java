package dev.checkedraft.spec.variant.search;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;

/**
 * Chooses the steps of one walk, without knowing any action by name. Uniformly random steps rarely finish an election or
 * a commit, so it usually delivers the newest message. Most walks also consist of episodes, in which one server acts and
 * reaches only a bare majority or fewer. Each walk has its own loss rate and action weights.
 */
final class Guide {
    private static final int ATTEMPTS = 16;
    private static final Value TO = new StringValue("to");

    private final Stepper stepper;
    private final Random random;

    /** Each disjunct occurs as often as its weight says. */
    private final List<Disjunct> weighted = new ArrayList<>();

    private final List<Disjunct> receivers;
    private final List<Value> servers;
    private final double eagerness;
    private final double loss;

    /** The chance that an episode ends before an action; 0 in a walk without episodes. */
    private final double turnover;

    /** The servers of this episode, beginning with the one that acts. */
    private List<Value> connected = List.of();

    private final List<Value> pending = new ArrayList<>();

    /** The last action again, for the episode's other servers. */
    private final List<Move> broadcast = new ArrayList<>();

    Guide(Stepper stepper, List<Disjunct> disjuncts, List<Value> servers, Random random) {
        this.stepper = stepper;
        this.random = random;
        this.servers = new ArrayList<>(servers);
        for (Disjunct disjunct : disjuncts) {
            // An action with many parameters has many different steps.
            int variety = stepper.takenDisjuncts.getOrDefault(disjunct, 0) > 2 ? 4 : 1;
            weighted.addAll(Collections.nCopies(variety * (int) Draws.oneOf(random, 2, 6, 18), disjunct));
        }
        // A disjunction that one step reaches twice may need a different branch each time.
        weighted.add(Disjunct.WHOLE);
        receivers = new ArrayList<>(
                disjuncts.stream().filter(one -> one.receiver() != null).toList());
        turnover = Draws.oneOf(random, 0, 0.25, 0.5);
        eagerness = turnover > 0 ? Draws.oneOf(random, 0.9, 1) : Draws.oneOf(random, 0.5, 0.8, 0.95, 1);
        loss = turnover > 0 ? 0 : Draws.oneOf(random, 0, 0.1, 0.3);
    }

    /** The run with one more step; null if none is found. */
    @Nullable
    Run extend(Run run) {
        List<Value> sent = new ArrayList<>(run.sent);
        Collections.shuffle(sent, random);
        sent.removeIf(message -> isCutOff(message) || random.nextDouble() < (run.sent.size() > 1 ? loss : loss / 3));
        pending.addAll(sent);
        Run longer = null;
        while (longer == null && !pending.isEmpty() && random.nextDouble() < eagerness) {
            longer = deliver(run, pending.remove(pending.size() - 1));
        }
        if (longer == null && !broadcast.isEmpty()) {
            longer = stepper.step(run, broadcast.remove(broadcast.size() - 1));
        }
        return longer != null ? longer : act(run);
    }

    private boolean isCutOff(Value message) {
        Value receiver = receiver(message);
        return !connected.isEmpty() && Move.hasSame(servers, receiver) && !Move.hasSame(connected, receiver);
    }

    /** Whom a message is for; a placeholder if it does not say. */
    static Value receiver(Value message) {
        return Objects.requireNonNullElse(((RecordValue) message).select(TO), TO);
    }

    /** Prefers an action that handles the message to one that only drops or duplicates it. */
    private @Nullable Run deliver(Run run, Value message) {
        Collections.shuffle(receivers, random);
        for (Disjunct receiver : receivers) {
            Run longer = stepper.step(run, new Move(receiver, message, List.of(), List.of()));
            if (longer != null && (!longer.sent.isEmpty() || longer.changesServers || !longer.canContinue())) {
                return longer;
            }
        }
        return null;
    }

    private @Nullable Run act(Run run) {
        if (turnover > 0 && (connected.isEmpty() || random.nextDouble() < turnover)) {
            Collections.shuffle(servers, random);
            int size = random.nextInt(3) == 0 ? 1 + random.nextInt(servers.size()) : servers.size() / 2 + 1;
            connected = List.copyOf(servers.subList(0, size));
        }
        for (int k = 0; k < ATTEMPTS; k++) {
            Disjunct disjunct = Draws.any(weighted, random);
            Value message = disjunct.receiver() != null && random.nextBoolean() ? recent(run) : null;
            Run longer = stepper.step(run, new Move(disjunct, message, connected, List.of()));
            // Most old messages are only rejected.
            if (longer != null && (disjunct.receiver() == null || longer.changesServers || random.nextInt(4) == 0)) {
                planBroadcast(longer);
                return longer;
            }
        }
        return null;
    }

    /** If the last step was about two servers, plans it for the episode's others in place of the second. */
    private void planBroadcast(Run run) {
        broadcast.clear();
        List<Sampler.Choice> choices = run.step.choices;
        if (choices.size() < 2 || !Move.hasSame(servers, choices.get(1).value()) || random.nextInt(4) == 0) {
            return;
        }
        for (Value server : connected) {
            if (!Move.hasSame(List.of(choices.get(0).value(), choices.get(1).value()), server)) {
                List<Sampler.Choice> others = new ArrayList<>(choices);
                others.set(1, new Sampler.Choice(choices.get(1).site(), server));
                broadcast.add(new Move(run.disjunct, null, List.of(), others));
            }
        }
    }

    /** A message of the last few steps, whether or not it was delivered. */
    private @Nullable Value recent(Run run) {
        for (Run at = run; at != null; at = at.parent) {
            if (!at.sent.isEmpty() && random.nextInt(4) == 0) {
                return Draws.any(at.sent, random);
            }
        }
        return null;
    }
}
