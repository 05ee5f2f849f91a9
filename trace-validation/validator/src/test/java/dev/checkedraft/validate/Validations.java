package dev.checkedraft.validate;

import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.List;

/** Validates events in memory, for tests. */
public final class Validations {
    private Validations() {}

    public static Verdict validate(TraceHeader header, List<TraceEvent> events) {
        return validate(header, events, ValidatorOptions.DEFAULT);
    }

    public static Verdict validate(TraceHeader header, List<TraceEvent> events, ValidatorOptions options) {
        TraceValidator validator = TraceValidator.open(header, options, "t");
        for (TraceEvent event : events) {
            if (!validator.feed(event)) {
                break;
            }
        }
        return validator.verdict();
    }
}
