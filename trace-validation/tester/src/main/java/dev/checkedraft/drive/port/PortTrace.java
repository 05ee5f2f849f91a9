package dev.checkedraft.drive.port;

import dev.checkedraft.drive.Advice;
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
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Feeds a port's trace events to the {@link SpecChecker}. It rebases terms and indexes on the cluster's initial state,
 * and converts them back in explanations.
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
        checker.setAdvisor(this::advise);
    }

    /** A node's current spec state; null if it is ambiguous. */
    @Nullable
    ServerView view(String node) {
        ServerView view = checker.validator().server(node);
        return view == null ? null : view.from(setup.baseTerm(), setup.baseLog());
    }

    /** Validates an event that a node has reported. */
    void feed(TraceEvent reported) {
        reportedEvent = reported;
        checker.accept(RebasedTrace.rebased(setup, reported));
    }

    private Advice advise(Divergence divergence, Explanation explanation) {
        TraceEvent event = reportedEvent == null ? divergence.event() : reportedEvent;
        ServerView view = checker.validator().server(event.node());
        int cut = view == null ? -1 : OmittedLogChange.cut(checker.events(), view.lastIndex());
        List<String> likely = cut < 0
                ? List.of()
                : List.of("likely: " + event.node() + " truncated its log in step " + checker.stepOf(cut)
                        + ", after the last entry of that AppendEntries. It must keep later entries unless one"
                        + " conflicts. If the port reports \"persist\", conform finds this in the step itself");
        if (setup.baseTerm() == 0) {
            return new Advice(null, likely, List.of());
        }
        // The explanation's terms and indexes are relative to the initial state.
        String start =
                "This cluster started in term " + setup.baseTerm() + " with a log of " + setup.baseLog() + " entries.";
        List<Difference> differences = explanation.reasons().get(0).differences();
        if (differences.isEmpty()) {
            return new Advice(
                    null, likely, List.of(start + " Terms and indexes in the other lines are relative to that state."));
        }
        String reason = differences.stream()
                .map(difference -> inPortNumbers(difference, event))
                .collect(Collectors.joining("; "));
        String rule = explanation.rule();
        return new Advice(reason, likely, rule.isEmpty() ? List.of(start) : List.of("rule: " + rule, start));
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
