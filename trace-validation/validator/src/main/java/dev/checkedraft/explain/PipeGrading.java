package dev.checkedraft.explain;

import dev.checkedraft.safety.recorded.TraceRules;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceLocation;
import dev.checkedraft.trace.TraceReader;
import java.io.IOException;

/**
 * Collects the events of a pipe for the rules that grade a divergence. A file is read a second time for that, and only if it
 * diverges, but a pipe's events must be collected as they pass.
 */
final class PipeGrading {
    /** The most events to collect unless the user has asked for a grade, because they take memory. */
    private static final long MAX_UNASKED = 100_000;

    private final TraceReader reader;
    private final boolean isAskedFor;
    private TraceRules rules;
    private long events;

    /** @param isAskedFor whether the exit code depends on the grade, so that the whole input must be graded */
    PipeGrading(TraceReader reader, boolean isAskedFor) {
        this.reader = reader;
        this.isAskedFor = isAskedFor;
        rules = newRules(reader);
    }

    private static TraceRules newRules(TraceReader reader) {
        return new TraceRules(reader.header(), reader.name(), false, reader.lacksServers());
    }

    void add(TraceEvent event, TraceLocation where) {
        if (++events <= MAX_UNASKED || isAskedFor) {
            rules.add(event, where);
        } else if (events == MAX_UNASKED + 1) {
            rules = newRules(reader);
        }
    }

    /**
     * The rules with the events so far. The input may never end, so this reads on only if the grade was asked for, or if
     * nothing but the rules can give a verdict.
     *
     * @param hasEnded whether the replay has read the whole input
     * @param hasGivenUp whether the replay has stopped without a finding
     */
    TraceRules finish(boolean hasEnded, boolean hasGivenUp) {
        boolean isWhole = hasEnded && events <= MAX_UNASKED;
        if (isAskedFor || (hasGivenUp && events <= MAX_UNASKED)) {
            try {
                isWhole = readOn();
            } catch (IOException e) {
                rules.leaveOut("the rest, which cannot be read: " + e.getMessage());
                return rules;
            }
        }
        if (!isWhole) {
            rules.leaveOut("the rest of the input, which is read only with --fail-on unsafe, or from a file");
        }
        return rules;
    }

    /** Adds the events that the replay has not read, as far as they are collected. Returns whether that was all of them. */
    private boolean readOn() throws IOException {
        for (TraceEvent event = reader.next(); event != null; event = reader.next()) {
            if (!isAskedFor && events == MAX_UNASKED) {
                return false;
            }
            add(event, new TraceLocation(reader.name(), reader.line()));
        }
        return true;
    }
}
