package dev.checkedraft.drive.port;

import dev.checkedraft.drive.Advice;
import dev.checkedraft.drive.SpecChecker;
import dev.checkedraft.explain.Difference;
import dev.checkedraft.explain.Explanation;
import dev.checkedraft.explain.OmittedLogChange;
import dev.checkedraft.port.PortText;
import dev.checkedraft.replay.Divergence;
import dev.checkedraft.safety.rules.Rule;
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
 * Feeds a port's trace events to the {@link SpecChecker}, and adds hints to its reports of divergences.
 *
 * <p>A port's cluster may start in a high term with a long log, whereas the spec starts in term 0 with empty logs. So
 * {@link RebasedTrace} subtracts the initial term and log length from each event. This class adds them back wherever
 * spec values are shown, so that reports have the numbers that the port used.
 */
final class PortTrace {
    private static final Pattern NUMBER = Pattern.compile("\\d+");
    /** Matches the term in an entry that is printed as {@code value@term}. */
    private static final Pattern TERM_OF_ENTRY = Pattern.compile("(?<=@)\\d+");

    private final Setup setup;
    private final SpecChecker checker;

    /** The last event with the port's own numbers, before rebasing. */
    private @Nullable TraceEvent reportedEvent = null;

    PortTrace(Setup setup, SpecChecker checker) {
        this.setup = setup;
        this.checker = checker;
    }

    void start() {
        checker.start(setup.traceHeader(Map.of(), Set.of()));
        checker.setAdvisor(this::advise);
    }

    /** A node's current spec state in the port's numbers; null if several spec states fit the trace so far. */
    @Nullable
    ServerView view(String node) {
        ServerView view = checker.validator().server(node);
        return view == null ? null : view.from(setup.baseTerm(), setup.baseLog());
    }

    /** Rebases and validates an event that a node has reported. */
    void feed(TraceEvent reported) {
        reportedEvent = reported;
        checker.accept(RebasedTrace.rebased(setup, reported));
    }

    private Advice advise(Divergence divergence, Explanation explanation) {
        TraceEvent event = reportedEvent == null ? divergence.event() : reportedEvent;
        ServerView view = checker.validator().server(event.node());
        // The index of the event in which the node probably truncated its log by mistake, unreported; -1 if none.
        int truncation = view == null ? -1 : OmittedLogChange.cut(checker.events(), view.lastIndex());
        List<String> likelyCause = truncation < 0
                ? List.of()
                : List.of("likely: " + event.node() + " truncated its log in step " + checker.stepOf(truncation)
                        + ", after the last entry of that AppendEntries. It must keep later entries unless one"
                        + " conflicts. If the port reports \"persist\", conform finds this in the step itself");
        if (setup.baseTerm() == 0) {
            return new Advice(null, likelyCause, List.of());
        }
        // The explanation's terms and indexes are relative to the initial state.
        String note =
                "This cluster started in term " + setup.baseTerm() + " with a log of " + setup.baseLog() + " entries.";
        List<Difference> differences = explanation.reasons().get(0).differences();
        if (differences.isEmpty()) {
            return new Advice(
                    null,
                    likelyCause,
                    List.of(note + " Terms and indexes in the other lines are relative to that state."));
        }
        String reason = differences.stream()
                .map(difference -> inPortNumbers(difference, event))
                .collect(Collectors.joining("; "));
        String rule = explanation.rule();
        return new Advice(reason, likelyCause, rule.isEmpty() ? List.of(note) : List.of(Rule.quote(rule), note));
    }

    /** Formats a difference between the spec and the trace, with the rebasing undone in both values. */
    private String inPortNumbers(Difference difference, TraceEvent reportedEvent) {
        String field = difference.field();
        String expected = difference.spec();
        boolean isTerm = field.endsWith("erm"); // term, currentTerm, lastLogTerm and so on; else an index
        if (NUMBER.matcher(expected).matches()) {
            // Rebasing maps every index within the initial log to 0, so 0 gives only an upper bound.
            long number = Long.parseLong(expected);
            expected = isTerm
                    ? Long.toString(number + setup.baseTerm())
                    : (number == 0 && setup.baseLog() > 0 ? "at most " : "") + (number + setup.baseLog());
        }
        Object reported = reportedNumber(field, reportedEvent);
        String actual = reported == null ? restoreEntryTerms(difference.trace()) : PortText.value(reported);
        return new Difference(field, restoreEntryTerms(expected), actual).toString();
    }

    private String restoreEntryTerms(String text) {
        return TERM_OF_ENTRY
                .matcher(text)
                .replaceAll(term -> Long.toString(Long.parseLong(term.group()) + setup.baseTerm()));
    }

    /** The port's value for a field such as {@code currentTerm} or {@code sent.term}; null if it is not a number. */
    private static @Nullable Object reportedNumber(String field, TraceEvent reportedEvent) {
        int dot = field.indexOf('.');
        String parent = dot < 0 ? "" : field.substring(0, dot);
        Map<?, ?> fields = switch (parent) {
            case "" -> reportedEvent.state();
            case "sent" -> reportedEvent.sent();
            case "msg" -> reportedEvent.msg();
            default -> reportedEvent.state().get(parent) instanceof Map<?, ?> indexes ? indexes : null;
        };
        return fields != null && fields.get(field.substring(dot + 1)) instanceof Long number ? number : null;
    }
}
