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

/** An executed step and its effects. The effects are formatted lazily, since most runs are never reported. */
public final class StepRecord {
    /**
     * From this ID on, a port's optional-feature messages are neither lost nor late, as during and after a progress check.
     * {@link RunResult#withChecksExpanded} uses such IDs.
     */
    public static final int FIRST_FAULTLESS_ID = 1 << 30;

    /** The step's ID, which is stable when shrinking removes other steps. */
    public final int id;

    /** The decisions that a progress check has made. */
    final List<Decision> substeps = new ArrayList<>();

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

    /** Whether this step is a progress check, which gives the nodes many inputs. */
    public boolean isCheck() {
        return decision instanceof Decision.Recover || decision instanceof Decision.CheckProgress;
    }

    public void add(Supplier<List<String>> descriptions) {
        effects.add(descriptions);
    }

    /** Registers a function that lists the step's crash points. Only the first call by the step's own node counts. */
    public void offerCrashPoints(int node, Function<Decision.Input, List<CrashPoint>> points) {
        if (!hasCrashPoints && decision.node() == node) {
            hasCrashPoints = true;
            crashPoints = points;
        }
    }

    /** The points between this step's disk writes at which a crash can be injected. */
    public List<CrashPoint> crashPoints() {
        return decision instanceof Decision.Input input && !(input instanceof Decision.Append)
                ? crashPoints.apply(input)
                : List.of();
    }

    void clear() {
        effects.clear();
    }

    /** Records whether the step's node started an election, and whether it sent anything. */
    public void markActivity(boolean hasStartedElection, boolean hasSent) {
        startsElection |= hasStartedElection;
        sends |= hasSent;
    }

    /** Records that the step's node got an input. A replay must repeat the step even if it had no visible effect. */
    public void markInput() {
        hasInput = true;
    }

    boolean hasInput() {
        return hasInput;
    }

    /**
     * A formatted step.
     *
     * @param isIdle whether it is a tick without any effect
     * @param nativeMessage the raw form of the step's message, if the adapter did not describe it; otherwise empty
     */
    public record Line(String text, boolean isIdle, String nativeMessage) {}

    /**
     * Formats the step as one line.
     *
     * @param firstArrival for a duplicate delivery, the step of the first delivery; otherwise 0
     */
    Line line(int firstArrival) {
        boolean isDuplicate = message != null && firstArrival > 0;
        String heading =
                DecisionText.of(decision, isDuplicate ? message + " again, as in step " + firstArrival : message);
        List<String> effectTexts =
                effects.stream().flatMap(effect -> effect.get().stream()).toList();
        return new Line(
                effectTexts.isEmpty() ? heading : heading + ": " + String.join("; ", effectTexts),
                effectTexts.isEmpty() && decision instanceof Decision.Tick,
                message != null && message.message().isNone() ? String.valueOf(message.payload) : "");
    }

    /** The decision as a schedule saves it. The kind of an undescribed message is only a guess, so it is left out. */
    Decision savedDecision() {
        return message != null && message.message().isNone() ? decision.about(message.refOnLink()) : decision;
    }

    /** The step as an item of a schedule, linked to the step that sent its message. */
    Item item() {
        return new Item(
                id,
                decision,
                message == null ? -1 : message.sentBy,
                message == null ? 0 : message.ordinalInStep,
                LinkedSchedule.timeless(decision, startsElection, sends));
    }
}
