package dev.checkedraft.invariant;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Message;
import dev.checkedraft.safety.StepChecker;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Envelope;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.Simulation;
import dev.checkedraft.spec.result.Counterexample;
import dev.checkedraft.spec.result.CounterexampleStep;
import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.trace.TraceSink;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Converts a TLC counterexample of Raft.tla into a schedule for the core. */
public final class ModelSchedule {
    private final List<String> servers;
    private final Simulation simulation;
    private final List<Envelope<?>> sent = new ArrayList<>();
    private final List<Decision> applied = new ArrayList<>();

    /**
     * The schedule that follows a counterexample as far as the core can. The core sends more messages than the spec
     * requires, so its states may differ.
     *
     * @param schedule the decisions that applied to the core
     * @param firstSkipped names the first step of the counterexample that the core cannot take; null if it takes all
     */
    public record Conversion(Schedule schedule, @Nullable String firstSkipped) {}

    private ModelSchedule(List<String> servers, Simulation simulation) {
        this.servers = servers;
        this.simulation = simulation;
    }

    /** Why a counterexample cannot be converted to a schedule; null if it can. */
    public static @Nullable String obstacle(Counterexample run) {
        if (run.servers().isEmpty() || run.servers().size() > NodeIds.MOST) {
            return "a schedule needs 1 to " + NodeIds.MOST + " Raft servers, and the model has "
                    + run.servers().size();
        }
        for (int k = 1; k < run.steps().size(); k++) {
            Counterexample.Step step = run.steps().get(k);
            String name = "step " + (k + 1) + ", " + step.action() + ", ";
            if (Action.OF_RAFT.stream().noneMatch(action -> action.label().equals(step.action()))) {
                return name + "is not an action of the original Raft.tla";
            }
            boolean needsMessage =
                    step.action().startsWith("Handle") || step.action().startsWith("Send");
            if (step.node() == null || (needsMessage && step.message().isEmpty())) {
                return name + "has no server or no message, because the model does not record it";
            }
        }
        return null;
    }

    /** Replays a counterexample on the core. If it has an {@link #obstacle}, the core skips the affected steps. */
    public static Conversion of(Counterexample run) {
        Setup setup = Setup.of(run.servers().size(), 0);
        try (Simulation simulation = new Simulation(setup, TraceSink.NONE, StepChecker.NONE)) {
            ModelSchedule schedule = new ModelSchedule(run.servers(), simulation);
            String firstSkipped = null;
            int number = 1; // as Counterexample.format numbers the steps, after the initial state
            for (CounterexampleStep step : run.toTrace()) {
                number += step.implied() ? 0 : 1;
                if (!schedule.take(step) && firstSkipped == null) {
                    firstSkipped = step.action() + " at " + step.node() + (step.implied() ? " after" : " in") + " step "
                            + number;
                }
            }
            return new Conversion(new Schedule(setup, schedule.applied), firstSkipped);
        }
    }

    /** Applies the decision that corresponds to a counterexample's step. Returns whether the core could take it. */
    private boolean take(CounterexampleStep step) {
        int node = servers.indexOf(step.node()) + 1;
        Map<String, TlaValue> message = step.message();
        return switch (step.action()) {
            case "StartElection" -> apply(new Decision.Timeout(node));
            case "Propose" -> apply(new Decision.Propose(node, TlaValue.plainText(step.value())));
            case "Restart" -> apply(new Decision.Crash(node)) && apply(new Decision.Restart(node));
            case "SendAppendEntries" ->
                apply(new Decision.Send(
                        node,
                        node(message.get("to")),
                        number(message.get("prevLogIndex")),
                        number(message.get("entries")),
                        number(message.get("leaderCommit"))));
            default -> deliver(message);
        };
    }

    /**
     * Delivers a message, and returns whether the core has sent it. If not, delivers the latest message of its type on its
     * link instead. For example, where an edited spec grants a second vote, the core sends a refusal. The decision that
     * delivers this refusal delivers the vote in an implementation with the same bug.
     */
    private boolean deliver(Map<String, TlaValue> message) {
        List<Envelope<?>> onLink = sent.stream()
                .filter(packet -> packet.message() instanceof Message own
                        && Objects.equals(new TlaValue.Str(own.type()), message.get("type"))
                        && packet.from() == node(message.get("from"))
                        && packet.to() == node(message.get("to")))
                .toList();
        for (Envelope<?> packet : onLink) {
            if (isSame(packet, message)) {
                return apply(new Decision.Deliver(packet.ref()));
            }
        }
        if (!onLink.isEmpty()) {
            apply(new Decision.Deliver(onLink.getLast().ref()));
        }
        return false;
    }

    private boolean apply(Decision decision) {
        boolean applies = simulation.step(decision);
        if (applies) {
            applied.add(decision);
            sent.addAll(simulation.effects().sent);
        }
        return applies;
    }

    /** Whether a packet matches a spec message on the same link. Entries are compared by count, as the other fields determine them. */
    private boolean isSame(Envelope<?> packet, Map<String, TlaValue> message) {
        return packet.message() instanceof Message own
                && own.fields().entrySet().stream()
                        .filter(field -> !field.getKey().equals("from")
                                && !field.getKey().equals("to"))
                        .allMatch(field -> isSame(field.getValue(), message.get(field.getKey())));
    }

    private boolean isSame(Object value, @Nullable TlaValue other) {
        return switch (value) {
            case Long number -> number == number(other);
            case List<?> entries -> entries.size() == number(other);
            case Boolean flag -> Objects.equals(new TlaValue.Bool(flag), other);
            default -> true;
        };
    }

    /** A number, or the length of a sequence. */
    private static int number(@Nullable TlaValue value) {
        if (value instanceof TlaValue.Int number) {
            return number.value();
        }
        return value instanceof TlaValue.Tuple sequence ? sequence.elements().size() : 0;
    }

    private int node(@Nullable TlaValue server) {
        return servers.indexOf(TlaValue.plainText(server)) + 1;
    }
}
