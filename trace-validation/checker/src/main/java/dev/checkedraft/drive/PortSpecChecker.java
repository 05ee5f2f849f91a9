package dev.checkedraft.drive;

import dev.checkedraft.explain.Difference;
import dev.checkedraft.explain.Explanation;
import dev.checkedraft.explain.OmittedLogChange;
import dev.checkedraft.port.PortText;
import dev.checkedraft.replay.Divergence;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.schedule.RebasedTrace;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceSink;
import dev.checkedraft.validate.ServerView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Checks the events of a port against Raft.tla, and explains failures with the port's own terms and indexes. */
final class PortSpecChecker extends SpecChecker {
    private static final Pattern NUMBER = Pattern.compile("\\d+");
    private static final Pattern TERM_OF_ENTRY = Pattern.compile("(?<=@)\\d+");

    private final Setup setup;
    private final TraceSink sink;

    /** The last event, as its node reported it. */
    private @Nullable TraceEvent reportedEvent = null;

    /** @param sink receives every event, including one that is not a step of the spec */
    PortSpecChecker(Setup setup, TraceSink sink) {
        this.setup = setup;
        this.sink = sink;
        start(setup.traceHeader(Map.of(), Set.of()), ValidatorOptions.DEFAULT);
    }

    /** The node's current state in the spec; null if there are several possibilities. */
    @Nullable
    ServerView view(PortNode node) {
        ServerView view = validator().server(node.name);
        return view == null ? null : view.from(setup.baseTerm(), setup.baseLog());
    }

    /** Replays an event reported by a node. Fails if no step of the spec explains it. */
    void feed(TraceEvent reported) {
        reportedEvent = reported;
        // The spec starts from the empty state, so terms and indexes are made relative to the initial ones.
        TraceEvent event = RebasedTrace.rebased(setup, reported);
        sink.accept(event);
        accept(event);
    }

    @Override
    List<String> explain(TraceEvent event, Divergence divergence) {
        List<String> lines =
                new ArrayList<>(explainInPortNumbers(divergence, reportedEvent == null ? event : reportedEvent));
        ServerView view = validator().server(event.node());
        int cut = view == null ? -1 : OmittedLogChange.cut(events(), view.lastIndex());
        if (cut >= 0) {
            lines.add(
                    1,
                    "likely: " + event.node() + " truncated its log in step " + stepOf(cut)
                            + ", after the last entry of that AppendEntries. It must keep later entries unless one"
                            + " conflicts. If the port reports \"persist\", conform finds this in the step itself");
        }
        return lines;
    }

    /** Removes advice from a line that only applies to traces of existing implementations. */
    private static String forPort(String line) {
        return line.replace(
                        "; if yours does not, validate without --strict",
                        "; if yours does not, use version 3 of the protocol")
                .replace("; if it has stepped down, the trace needs a StepDown event", "")
                .replaceFirst("\\. If this leader lowers it on purpose, .* in a separate Ignore event$", "")
                .replace(". Only a restart may lower it; a Restart event may be missing", ". It must never go back");
    }

    /**
     * Explains a divergence. The first line gives the reason, and begins with the node's name.
     *
     * @param reportedEvent the event as the port reported it. The terms and indexes in {@code divergence} are relative
     *     to those with which the cluster started
     */
    private List<String> explainInPortNumbers(Divergence divergence, TraceEvent reportedEvent) {
        Explanation explanation = Explanation.ofCompleteTrace(divergence);
        List<String> lines = lines(explanation, divergence).stream()
                .map(PortSpecChecker::forPort)
                .toList();
        if (setup.baseTerm() == 0 && setup.baseLog() == 0) {
            return lines;
        }
        List<Difference> differences = explanation.reasons().get(0).differences();
        List<String> own = new ArrayList<>();
        if (differences.isEmpty()) {
            own.addAll(lines);
            own.add("This cluster started in term " + setup.baseTerm() + " with a log of " + setup.baseLog()
                    + " entries. The lines above count from there.");
            return own;
        }
        own.add(reportedEvent.node() + " " + reportedEvent.action().label() + ": "
                + String.join(
                        "; ",
                        differences.stream()
                                .map(difference -> inPortNumbers(difference, reportedEvent))
                                .toList()));
        if (!explanation.rule().isEmpty()) {
            own.add("rule: " + explanation.rule());
        }
        own.add("This cluster started in term " + setup.baseTerm() + " with a log of " + setup.baseLog() + " entries.");
        return own;
    }

    private String inPortNumbers(Difference difference, TraceEvent reportedEvent) {
        String field = difference.field();
        String spec = difference.spec();
        boolean isTerm = field.endsWith("erm");
        if (NUMBER.matcher(spec).matches()) {
            long number = Long.parseLong(spec);
            spec = isTerm
                    ? Long.toString(number + setup.baseTerm())
                    : (number == 0 && setup.baseLog() > 0 ? "at most " : "") + (number + setup.baseLog());
        }
        Object reported = reported(field, reportedEvent);
        return new Difference(
                        field, entries(spec), reported == null ? entries(difference.trace()) : PortText.value(reported))
                .toString();
    }

    private String entries(String text) {
        return TERM_OF_ENTRY
                .matcher(text)
                .replaceAll(term -> Long.toString(Long.parseLong(term.group()) + setup.baseTerm()));
    }

    /** The number that the port reported for a field of a difference; null if it is not a number. */
    private static @Nullable Object reported(String field, TraceEvent reportedEvent) {
        int dot = field.indexOf('.');
        String of = dot < 0 ? "" : field.substring(0, dot);
        Map<?, ?> fields = switch (of) {
            case "" -> reportedEvent.state();
            case "sent" -> reportedEvent.sent();
            case "msg" -> reportedEvent.msg();
            default -> reportedEvent.state().get(of) instanceof Map<?, ?> indexes ? indexes : null;
        };
        return fields != null && fields.get(field.substring(dot + 1)) instanceof Long number ? number : null;
    }
}
