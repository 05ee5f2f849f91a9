package dev.checkedraft.drive;

import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.DecisionText;
import dev.checkedraft.schedule.LinkedSchedule;
import dev.checkedraft.schedule.LinkedSchedule.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A step that was carried out, with its effects. They are only put into words if the run is reported. */
public final class StepRecord {
    /** The id of the step, which stays the same when other steps are removed. */
    public final int id;

    private final Decision decision;
    private final @Nullable NetworkMessage message;
    private final List<Supplier<List<String>>> effects = new ArrayList<>();
    private Function<Decision.Input, List<CrashPoint>> crashPoints = input -> List.of();
    private boolean hasCrashPoints = false;
    private boolean startsElection = false;
    private boolean sends = false;
    private boolean hasInput = false;

    /** @param message the message that the decision is about; null if none */
    StepRecord(int id, Decision decision, @Nullable NetworkMessage message) {
        this.id = id;
        this.decision = decision;
        this.message = message;
    }

    /** Adds descriptions of effects. */
    public void add(Supplier<List<String>> descriptions) {
        effects.add(descriptions);
    }

    /** Records how to find a node's write boundaries. A crash can hit only the first input of a step that has effects. */
    public void offerCrashPoints(int node, Function<Decision.Input, List<CrashPoint>> points) {
        if (!hasCrashPoints && decision.node() == node) {
            hasCrashPoints = true;
            crashPoints = points;
        }
    }

    /** The write boundaries within this step. */
    public List<CrashPoint> crashPoints() {
        return decision instanceof Decision.Input input && !(input instanceof Decision.Append)
                ? crashPoints.apply(input)
                : List.of();
    }

    /** Forgets all effects. */
    void clear() {
        effects.clear();
    }

    /** Records whether the step's node started an election, and whether it sent anything. */
    public void acted(boolean hasStartedElection, boolean hasSent) {
        startsElection |= hasStartedElection;
        sends |= hasSent;
    }

    /** Records that the step's node got an input. A replay must repeat it even if it had no visible effect. */
    public void gaveInput() {
        hasInput = true;
    }

    boolean hasInput() {
        return hasInput;
    }

    /**
     * A step in words.
     *
     * @param isIdle whether a clock ticks without any effect
     * @param ownMessage the message that it is about, if nothing describes that; otherwise empty
     */
    public record Line(String text, boolean isIdle, String ownMessage) {}

    /**
     * Describes the step in one line.
     *
     * @param firstArrival the step in which its message has arrived before, if the network repeats it; otherwise 0
     */
    Line line(int firstArrival) {
        boolean repeats = message != null && firstArrival > 0;
        String what = DecisionText.of(decision, repeats ? message + " again, as in step " + firstArrival : message);
        List<String> done =
                effects.stream().flatMap(effect -> effect.get().stream()).toList();
        return new Line(
                done.isEmpty() ? what : what + ": " + String.join("; ", done),
                done.isEmpty() && decision instanceof Decision.Tick,
                message != null && message.message().isNone() ? String.valueOf(message.payload) : "");
    }

    /** The step as part of a schedule. */
    Item item() {
        return new Item(
                id,
                decision,
                message == null ? -1 : message.sentBy,
                message == null ? 0 : message.earlierInStep,
                LinkedSchedule.timeless(decision, startsElection, sends));
    }
}
