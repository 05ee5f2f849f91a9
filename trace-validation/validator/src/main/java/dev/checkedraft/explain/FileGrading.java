package dev.checkedraft.explain;

import dev.checkedraft.safety.recorded.TraceRules;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceInput;
import dev.checkedraft.trace.TraceLocation;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.trace.TraceSource;
import java.io.IOException;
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
        for (TraceSource source : sources) {
            try (TraceInput input = TraceInput.open(source)) {
                TraceReader reader = input.trace();
                reader.leaveOut(ignored);
                for (TraceEvent event = reader.next(); event != null; event = reader.next()) {
                    rules.add(event, new TraceLocation(reader.name(), reader.line()));
                }
            } catch (IOException e) {
                // The other files would seem to lack the causes of their events.
                TraceRules readable =
                        sources.size() == 1 ? rules : new TraceRules(header, name, true, !ignored.isEmpty());
                readable.leaveOut("the rest, which cannot be read: " + e.getMessage());
                return readable;
            }
        }
        return rules;
    }
}
