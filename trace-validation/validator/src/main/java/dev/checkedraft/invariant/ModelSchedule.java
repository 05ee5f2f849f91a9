package dev.checkedraft.invariant;

import dev.checkedraft.core.Message;
import dev.checkedraft.safety.StepChecker;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Envelope;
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

/** Turns a run of Raft.tla that TLC has found into a schedule for the core. */
public final class ModelSchedule {
    private final List<String> servers;
    private final List<Envelope<?>> sent = new ArrayList<>();

    private ModelSchedule(List<String> servers) {
        this.servers = servers;
    }

    /** The schedule, as far as the core can make the run. It sends more than the spec must, so its states may differ. */
    public static Schedule of(Counterexample run) {
        try (Simulation simulation =
                new Simulation(Setup.of(run.servers().size(), 0), TraceSink.NONE, StepChecker.NONE)) {
            ModelSchedule schedule = new ModelSchedule(run.servers());
            for (CounterexampleStep step : run.toTrace()) {
                for (Decision decision : schedule.decisions(step)) {
                    simulation.step(decision);
                    schedule.sent.addAll(simulation.effects().sent);
                }
            }
            return simulation.outcome(null).schedule();
        }
    }

    private List<Decision> decisions(CounterexampleStep step) {
        int node = servers.indexOf(step.node()) + 1;
        Map<String, TlaValue> message = step.message();
        return switch (step.action()) {
            case "StartElection" -> List.of(new Decision.Timeout(node));
            case "Propose" -> List.of(new Decision.Propose(node, String.valueOf(step.value())));
            case "Restart" -> List.of(new Decision.Crash(node), new Decision.Restart(node));
            case "SendAppendEntries" ->
                List.of(new Decision.Send(
                        node,
                        number(message.get("to")),
                        number(message.get("prevLogIndex")),
                        number(message.get("entries")),
                        number(message.get("leaderCommit"))));
            default ->
                sent.stream()
                        .filter(packet -> isSame(packet, message))
                        .limit(1)
                        .<Decision>map(packet -> new Decision.Deliver(packet.ref()))
                        .toList();
        };
    }

    /** Entries follow from the other fields and their number. */
    private boolean isSame(Envelope<?> packet, Map<String, TlaValue> message) {
        return packet.message() instanceof Message own
                && Objects.equals(new TlaValue.Str(own.type()), message.get("type"))
                && packet.from() == number(message.get("from"))
                && packet.to() == number(message.get("to"))
                && own.fields().entrySet().stream()
                        .allMatch(field -> isSame(field.getValue(), message.get(field.getKey())));
    }

    private boolean isSame(Object value, @Nullable TlaValue other) {
        if (value instanceof Long number) {
            return number == number(other);
        } else if (value instanceof List<?> entries) {
            return entries.size() == number(other);
        }
        return !(value instanceof Boolean flag) || Objects.equals(new TlaValue.Bool(flag), other);
    }

    /** A number, the length of a sequence, or the number of a server. */
    private int number(@Nullable TlaValue value) {
        if (value instanceof TlaValue.Int number) {
            return number.value();
        }
        return value instanceof TlaValue.Tuple sequence
                ? sequence.elements().size()
                : servers.indexOf(String.valueOf(value)) + 1;
    }
}
