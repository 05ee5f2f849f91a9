package dev.checkedraft.explain;

import dev.checkedraft.safety.recorded.TraceRules;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceInput;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.trace.TraceSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Reads the traces of a run a second time, for the rules that grade a divergence. */
final class FileGrading {
    private FileGrading() {}

    /**
     * The rules with all events that are written now. They say what was left out if a trace cannot be read again.
     *
     * @param ignored the servers to leave out
     */
    static TraceRules readAgain(TraceHeader header, List<TraceSource> sources, Set<String> ignored) {
        String name = sources.get(0).name();
        TraceRules rules = new TraceRules(header, name, sources.size() > 1, !ignored.isEmpty());
        for (TraceSource source : sources) {
            if (!source.isRereadable()) {
                rules.leaveOut("the safety rules, because " + source.name() + " can be read only once: use a file");
                return rules;
            }
        }
        sources.forEach(TraceSource::stop);
        try {
            read(sources, ignored, new ArrayList<>(), rules);
            return rules;
        } catch (IOException e) {
            // The other files would seem to lack the causes of their events.
            TraceRules readable = sources.size() == 1 ? rules : new TraceRules(header, name, true, !ignored.isEmpty());
            readable.leaveOut("the rest, which cannot be read: " + e.getMessage());
            return readable;
        }
    }

    /** Opens the sources that have no reader yet, and reads all of them together. */
    private static void read(
            List<TraceSource> sources, Set<String> ignored, List<TraceReader> readers, TraceRules rules)
            throws IOException {
        if (readers.size() == sources.size()) {
            rules.addAll(readers);
            return;
        }
        try (TraceInput input = TraceInput.open(sources.get(readers.size()))) {
            TraceReader reader = input.trace();
            reader.leaveOut(ignored);
            readers.add(reader);
            read(sources, ignored, readers, rules);
        }
    }
}
