package dev.checkedraft.spec.variant;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Replays traces against a variant's own Next and theorems, one trace at a time.
 *
 * <p>Reported values are JSON trees of {@code Integer}, {@code Boolean}, {@code String}, {@code List} and {@code Map},
 * with an empty {@code Optional} for null. The methods throw {@code NotEvaluated} if they can reach no verdict.
 */
public interface VariantReplay {
    /**
     * The start of a trace.
     *
     * @param frontier the maximum number of states that may explain the events so far
     */
    record Header(List<String> servers, Set<String> observes, Map<String, Object> constants, int frontier) {}

    /** An event, whose components are the keys of its line. */
    record Event(
            String name,
            @Nullable String node,
            Map<String, Object> args,
            @Nullable Object value,
            @Nullable Map<String, Object> msg,
            @Nullable Object sent,
            Map<String, Object> state,
            Set<String> unknown) {}

    /**
     * Why an event is rejected.
     *
     * @param property the property that the step violates; empty if the event is not a step of Next
     * @param why the reason on one line
     * @param details further lines
     * @param fields the reason and details as fields of a JSON report
     */
    record Rejection(String property, String why, List<String> details, Map<String, Object> fields) {}

    /** A log entry. Different entries have different texts. */
    record LogEntry(int term, String text) {}

    /**
     * The state of a server after a step that changed no other server, for the incremental safety check.
     *
     * @param server its position in the header
     * @param kept the number of its log entries that are unchanged, after which {@code appended} follow
     */
    record ServerStep(
            int server,
            int term,
            boolean leads,
            int commitIndex,
            List<Long> matchIndex,
            int kept,
            List<LogEntry> appended) {}

    /** Thrown if a line does not fit the spec's names or types, so that it describes no step at all. */
    final class Malformed extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public Malformed(String problem) {
            super(problem);
        }
    }

    /** The names of the events, each with the names of its arguments. */
    Map<String, Set<String>> events();

    /** The variables that an event can report. */
    List<String> variables();

    /** The fields of all records in the spec. */
    Set<String> fields();

    /** The constants that a header can set. */
    List<String> constants();

    /** The unedited properties that read whole logs or histories, for which an incremental check may stand in. */
    Set<String> incrementalProperties();

    /**
     * Begins a trace, and checks its initial states.
     *
     * @param isSafe whether the {@link #incrementalProperties} certainly hold after a step. Once it is false, they are evaluated
     */
    @Nullable
    Rejection start(Header header, Predicate<ServerStep> isSafe);

    /** Replays the next event; null if it is a step after which the properties hold. */
    @Nullable
    Rejection feed(Event event);

    /** The number of steps so far, for each action of Next. */
    Map<String, Long> taken();

    /** The properties that could not be evaluated, and why. */
    Map<String, String> unchecked();
}
