package dev.checkedraft.safety.recorded;

import dev.checkedraft.safety.rules.Rule;
import dev.checkedraft.trace.TraceLocation;
import java.util.List;
import java.util.stream.Stream;

/** What the five rules say about a recorded run. */
public sealed interface RuleVerdict {
    /**
     * A rule is broken, whatever is missing from the recording.
     *
     * @param shownBy the other lines that show it, in their order
     */
    record Broken(Rule rule, Line at, List<Line> shownBy) implements RuleVerdict {}

    /**
     * No rule is certainly broken.
     *
     * @param unchecked what the recording is too incomplete to show; empty if all rules are kept
     */
    record Kept(List<String> unchecked) implements RuleVerdict {}

    /** This verdict on a recording of which a part was not checked. */
    default RuleVerdict without(String part) {
        return this instanceof Kept kept
                ? new Kept(
                        Stream.concat(Stream.of(part), kept.unchecked.stream()).toList())
                : this;
    }

    /** A line of the recording, and what it says. */
    record Line(TraceLocation where, String text) {
        @Override
        public String toString() {
            return where + ": " + text;
        }
    }
}
