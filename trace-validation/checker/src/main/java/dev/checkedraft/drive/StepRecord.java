package dev.checkedraft.drive;

import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Decision.CrashWithin;
import dev.checkedraft.schedule.DecisionText;
import dev.checkedraft.schedule.LinkedSchedule;
import dev.checkedraft.schedule.LinkedSchedule.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A step that was carried out, with its effects. They are only put into words if the run is reported. */
public final class StepRecord {
    private final Decision decision;
    private final @Nullable NetworkMessage message;
    private final List<Supplier<List<String>>> effects = new ArrayList<>();
    private boolean startsElection = false;
    private boolean sends = false;

    /** @param message the message that the decision is about; null if none */
    StepRecord(Decision decision, @Nullable NetworkMessage message) {
        this.decision = decision;
        this.message = message;
    }

    /** Adds descriptions of effects. */
    public void add(Supplier<List<String>> descriptions) {
        effects.add(descriptions);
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

    /** Describes the step in one line. */
    String text() {
        String what = DecisionText.of(decision instanceof CrashWithin crash ? crash.input() : decision, message);
        if (decision instanceof CrashWithin crash) {
            what += ", and crashes"
                    + (crash.kept() == 0 ? "" : ", after which " + crash.kept() + " unsynced writes remain");
        }
        List<String> done =
                effects.stream().flatMap(effect -> effect.get().stream()).toList();
        return done.isEmpty() ? what : what + ": " + String.join("; ", done);
    }

    /** The step as part of a schedule. */
    Item item(int id) {
        return new Item(
                id,
                decision,
                message == null ? -1 : message.origin.step(),
                message == null ? 0 : message.origin.ordinal(),
                LinkedSchedule.timeless(decision, startsElection, sends));
    }
}
