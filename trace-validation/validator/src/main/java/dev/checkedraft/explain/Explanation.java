package dev.checkedraft.explain;

import dev.checkedraft.replay.Divergence;
import dev.checkedraft.replay.safety.ReadSafety;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.safety.rules.Rule;
import dev.checkedraft.text.JsonWriter;
import dev.checkedraft.text.PrintableText;
import dev.checkedraft.trace.TraceEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Explains why no step of the spec matches an event: which fields differ from the step that the spec takes, which
 * condition of the action does not hold, or which message was never sent. If several states of the spec are possible,
 * the explanation is about the one that comes closest to the event.
 */
public final class Explanation {
    /** The maximum number of lines of {@link #text}, unless verbose. */
    public static final int LINES = 20;

    /** The most reasons that are shown besides the most likely one, unless verbose. */
    private static final int ALTERNATIVES = 4;

    private static final String NOT_ALLOWED = "the spec does not allow this event in this state";

    private final Divergence divergence;
    private final DivergenceCandidates candidates;
    private final RankedReasons reasons;
    private final TraceEvent event;

    private final boolean isComplete;

    /** Null until first needed. */
    private @Nullable List<Hint> causes;

    /**
     * Analyzes a divergence.
     *
     * @param isComplete whether the trace is known to have an event for every input
     */
    private Explanation(Divergence divergence, boolean isComplete) {
        this.divergence = divergence;
        this.isComplete = isComplete;
        event = divergence.event();
        candidates = new DivergenceCandidates(divergence);
        reasons = RankedReasons.of(divergence, candidates, isComplete);
    }

    /** Explains a divergence. */
    public static Explanation of(Divergence divergence) {
        return new Explanation(divergence, false);
    }

    /** Explains a divergence in a run that a test has traced itself, so that no event can be missing. */
    public static Explanation ofCompleteTrace(Divergence divergence) {
        return new Explanation(divergence, true);
    }

    // ---------------------------------------------------------------------------------------------------------- text

    /** The location, the event and the most likely reason, on one line. */
    public String headline() {
        return divergence.where() + ": " + event.node() + " " + event.action().label() + ": " + why();
    }

    /** The most likely reason, on one line. */
    public String why() {
        Hint headline = headlineHint();
        return headline == null ? reason(reasons.best()) : headline.fact();
    }

    /**
     * The hint to show as the headline instead of a false spec condition, if the action has no step; otherwise null.
     */
    private @Nullable Hint headlineHint() {
        boolean hasNoStep =
                reasons.best().differences().isEmpty() && !reasons.isNeverSent() && divergence.breach() == null;
        return hasNoStep && !reasons.hints().isEmpty() ? reasons.hints().get(0) : null;
    }

    /**
     * A name shared by all similar divergences: the event and the fields that differ, without their values. For
     * example, {@code HandleAppendEntriesResponse: matchIndex}.
     */
    public String name() {
        if (divergence.ofRead() != null) {
            return ReadSafety.property(event.action());
        } else if (divergence.breach() != null) {
            return event.action().label() + ": rejoining";
        }
        String fields = reasons.best().differences().stream()
                .map(Difference::baseField)
                .distinct()
                .collect(Collectors.joining(", "));
        String withoutStep = reasons.isNeverSent() ? "never sent" : "not allowed";
        return event.action().label() + ": " + (fields.isEmpty() ? withoutStep : fields);
    }

    /** Whether the event handled a message that was never sent, so that there is no step of its action to examine. */
    public boolean isNeverSent() {
        return reasons.isNeverSent();
    }

    /** The spec's comment on the event's action; empty if there is none, or it is irrelevant to this divergence. */
    public String rule() {
        return reasons.rule();
    }

    /** The message that the event handled or sent, as reported in the trace; empty if none. */
    public String message() {
        return event.msg() == null ? "" : ValueText.of(event.msg());
    }

    /** The possible reasons, most likely first; at least one. */
    public List<Reason> reasons() {
        return reasons.all();
    }

    private String reason(Reason reason) {
        String breach = divergence.breach();
        if (breach != null) {
            return event.action().isRead() ? name() + " does not hold: " + breach : breach;
        }
        if (!reason.differences().isEmpty()) {
            return reason.differences().stream().map(Difference::toString).collect(Collectors.joining("; "));
        }
        if (reasons.isNeverSent()) {
            // In a complete trace, the message was really sent, since the test's network has delivered it.
            return (isComplete
                            ? "this message was sent, but the spec does not allow sending it"
                            : "no such message was sent")
                    + (event.msg() == null ? "" : ": " + ValueText.of(event.msg()));
        }
        FalseGuard guard = reason.falseGuard();
        return guard == null ? NOT_ALLOWED : "requires " + condition(guard);
    }

    private static String condition(FalseGuard guard) {
        Map<String, String> values = new LinkedHashMap<>(guard.values());
        values.remove(guard.text());
        return guard.text() + (values.isEmpty() ? ", which is false" : ", but " + values(values));
    }

    private static String values(Map<String, String> values) {
        List<String> shown = new ArrayList<>();
        values.forEach((text, value) -> shown.add(text + " = " + value));
        return String.join(", ", shown);
    }

    /** Likely causes, one per line; empty if none stands out. */
    public List<String> causes() {
        return likelyCauses().stream()
                .map(cause -> cause.fact() + cause.advice())
                .toList();
    }

    private List<Hint> likelyCauses() {
        if (causes == null) {
            causes = new LikelyCauses(divergence, candidates, reasons, isComplete).find();
        }
        return causes;
    }

    /** The explanation in at most {@link #LINES} lines or, if verbose, in full. */
    public String text(boolean verbose) {
        Function<SentMessage, String> place = sent -> sent.placeFor(divergence.where());
        List<String> details = new ArrayList<>(details(place, SentMessage::text));
        details.addAll(states(verbose));
        details.addAll(
                alternatives(place, verbose ? Integer.MAX_VALUE : Math.min(ALTERNATIVES, LINES - 2 - details.size())));
        if (verbose) {
            details.add("event: " + PrintableText.of(event.toString()));
        }
        return Stream.concat(Stream.of(headline()), details.stream().map(line -> "  " + line))
                .limit(verbose ? Integer.MAX_VALUE : LINES)
                .collect(Collectors.joining("\n"));
    }

    /**
     * The lines that follow the headline, about the most likely reason.
     *
     * @param place formats where the handled message was sent, such as {@code line 12}
     * @param message formats that message
     */
    public List<String> details(Function<SentMessage, String> place, Function<SentMessage, String> message) {
        List<String> lines = new ArrayList<>();
        if (divergence.any() && event.action().raft() != null && divergence.breach() == null) {
            lines.add("AnyRaft.tla, which allows more design choices than Raft.tla, does not allow this event either");
        }
        Hint headline = headlineHint();
        for (Hint cause : likelyCauses()) {
            // If the headline already states this cause, print only the advice that follows it.
            boolean isStated = headline != null && headline.fact().equals(cause.fact());
            String rest = isStated ? cause.adviceAlone() : cause.fact() + cause.advice();

            if (!rest.isEmpty()) {
                lines.add("likely: " + rest);
            }
        }
        SentMessage handled = reasons.best().handled();
        if (handled != null) {
            int term = Variables.term(reasons.likeliest().before(), candidates.values.node);
            boolean isOtherTerm = handled.reported().term() != term;
            lines.add("message (sent in " + place.apply(handled) + "): " + message.apply(handled)
                    + (isOtherTerm ? "; " + event.node() + " is in term " + term : ""));
        }
        if (!rule().isEmpty()) {
            lines.add(Rule.quote(rule()));
        }
        FalseGuard guard = reasons.best().falseGuard();
        if (guard != null && !reasons.isNeverSent()) {
            lines.add("condition at " + guard.location() + ": " + condition(guard));
        }
        if (!reasons.best().definitions().isEmpty() && !reasons.isNeverSent()) {
            lines.add("in the spec: " + values(reasons.best().definitions()));
        }
        return lines;
    }

    /** The servers' states before the event, one per line. */
    public List<String> states() {
        return states(false);
    }

    private List<String> states(boolean verbose) {
        List<String> lines = new ArrayList<>();
        state(verbose).forEach((server, state) -> lines.add("before, " + server + ": " + state));
        return lines;
    }

    private Map<String, String> state(boolean verbose) {
        return new ServerStates(divergence.spec().cluster(), reasons.likeliest().before())
                .describe(event.node(), verbose);
    }

    /** The less likely reasons, one per line: at most {@value #ALTERNATIVES}, and then a line that counts the rest. */
    public List<String> alternatives(Function<SentMessage, String> place) {
        return alternatives(place, ALTERNATIVES);
    }

    private List<String> alternatives(Function<SentMessage, String> place, int most) {
        List<String> others = reasons.all().stream()
                .map(reason -> alternative(reason, place))
                .distinct()
                .filter(text -> !text.equals(alternative(reasons.best(), place)))
                .toList();
        List<String> lines = new ArrayList<>(others.subList(0, Math.clamp(most, 0, others.size())));
        if (lines.size() < others.size()) {
            lines.add("and " + (others.size() - lines.size()) + " more candidate spec steps for the event"
                    + (isComplete ? "" : " (shown with --verbose)"));
        }
        return lines;
    }

    private String alternative(Reason reason, Function<SentMessage, String> place) {
        SentMessage handled = reason.handled();
        return "or" + (handled == null ? "" : ", if it handled the message sent in " + place.apply(handled)) + ": "
                + reason(reason);
    }

    @Override
    public String toString() {
        return text(false);
    }

    // ---------------------------------------------------------------------------------------------------------- JSON

    /** The explanation as one JSON object on one line. */
    public String json() {
        return JsonWriter.text(fields());
    }

    /** The contents of {@link #json}, in a new map. */
    public Map<String, Object> fields() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("verdict", "diverged");
        json.put("file", divergence.where().file());
        json.put("line", divergence.where().line());
        json.put("event", event.action().label());
        json.put("node", event.node());
        json.put("headline", headline());
        json.put("likely", causes());
        json.put("reasons", reasons.all().stream().map(this::fields).toList());
        json.put("before", state(true));
        if (!rule().isEmpty()) {
            json.put("rule", rule());
        }
        return json;
    }

    private Map<String, Object> fields(Reason reason) {
        Map<String, Object> fields = new LinkedHashMap<>();
        SentMessage handled = reason.handled();
        if (handled != null) {
            fields.put("handled", ValueText.of(handled.fields()));
            fields.put("sentIn", handled.sentAt().toString());
        }
        FalseGuard guard = reason.falseGuard();
        if (reasons.isNeverSent()) {
            fields.put("neverSent", true);
        } else if (guard != null) {
            fields.put("falseGuard", guard);
        }
        fields.put("differences", reason.differences());
        fields.put("definitions", reason.definitions());
        return fields;
    }
}
