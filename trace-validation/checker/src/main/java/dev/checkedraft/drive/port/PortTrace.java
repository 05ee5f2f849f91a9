package dev.checkedraft.drive.port;

import dev.checkedraft.drive.SpecChecker;
import dev.checkedraft.explain.Difference;
import dev.checkedraft.explain.Explanation;
import dev.checkedraft.explain.OmittedLogChange;
import dev.checkedraft.port.PortText;
import dev.checkedraft.replay.Divergence;
import dev.checkedraft.schedule.RebasedTrace;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.validate.ServerView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The trace of a run of a port. Passes events to the checker, relative to the term and log with which the cluster
 * started, and explains failures with the port's own terms and indexes.
 */
final class PortTrace {
    private static final Pattern NUMBER = Pattern.compile("\\d+");
    private static final Pattern TERM_OF_ENTRY = Pattern.compile("(?<=@)\\d+");

    private final Setup setup;
    private final SpecChecker checker;

    /** The last event, as its node reported it. */
    private @Nullable TraceEvent reportedEvent = null;

    PortTrace(Setup setup, SpecChecker checker) {
        this.setup = setup;
        this.checker = checker;
    }

    void start() {
        checker.start(setup.traceHeader(Map.of(), Set.of()));
        checker.rewordWith(this::explain);
    }

    /** A node's current state in the spec; null if there are several possibilities. */
    @Nullable
    ServerView view(String node) {
        ServerView view = checker.validator().server(node);
        return view == null ? null : view.from(setup.baseTerm(), setup.baseLog());
    }

    /** Replays an event reported by a node. Fails if no step of the spec explains it. */
    void feed(TraceEvent reported) {
        reportedEvent = reported;
        checker.accept(RebasedTrace.rebased(setup, reported));
    }

    private List<String> explain(Divergence divergence, List<String> general) {
        TraceEvent event = reportedEvent == null ? divergence.event() : reportedEvent;
        List<String> lines =
                new ArrayList<>(general.stream().map(PortTrace::forPort).toList());
        if (setup.baseTerm() > 0) {
            usePortNumbers(lines, Explanation.ofCompleteTrace(divergence), event);
        }
        ServerView view = checker.validator().server(event.node());
        int cut = view == null ? -1 : OmittedLogChange.cut(checker.events(), view.lastIndex());
        if (cut >= 0) {
            lines.add(
                    1,
                    "likely: " + event.node() + " truncated its log in step " + checker.stepOf(cut)
                            + ", after the last entry of that AppendEntries. It must keep later entries unless one"
                            + " conflicts. If the port reports \"persist\", conform finds this in the step itself");
        }
        return lines;
    }

    /** Removes advice from a line that only applies to traces of existing implementations. */
    private static String forPort(String line) {
        return line.replace(
                "; if yours does not, validate without --strict", "; if yours does not, use version 3 of the protocol");
    }

    /** Rewrites an explanation, whose terms and indexes are relative to those with which the cluster started. */
    private void usePortNumbers(List<String> lines, Explanation explanation, TraceEvent reported) {
        String start =
                "This cluster started in term " + setup.baseTerm() + " with a log of " + setup.baseLog() + " entries.";
        List<Difference> differences = explanation.reasons().get(0).differences();
        if (differences.isEmpty()) {
            lines.add(start + " The lines above count from there.");
            return;
        }
        lines.clear();
        lines.add(differences.stream()
                .map(difference -> inPortNumbers(difference, reported))
                .collect(Collectors.joining(
                        "; ", reported.node() + " " + reported.action().label() + ": ", "")));
        if (!explanation.rule().isEmpty()) {
            lines.add("rule: " + explanation.rule());
        }
        lines.add(start);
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
