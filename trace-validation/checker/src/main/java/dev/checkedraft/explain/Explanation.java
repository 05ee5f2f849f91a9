package dev.checkedraft.explain;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.checkedraft.core.Action;
import dev.checkedraft.replay.Divergence;
import dev.checkedraft.text.Plurals;
import dev.checkedraft.text.PrintableText;
import dev.checkedraft.tlc.Entries;
import dev.checkedraft.tlc.Variables;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceLocation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;

/**
 * Explains why no step of the spec matches an event: which fields differ from the step that the spec takes, which
 * condition of the action does not hold, or which message was never sent. If several states of the spec are possible,
 * the explanation is about the one that comes closest to the event.
 */
public final class Explanation {
    /** The maximum number of lines of {@link #text}, unless verbose. */
    public static final int LINES = 20;

    private static final JsonMapper JSON = new JsonMapper();

    private final Divergence divergence;
    private final Diagnosis diagnosis;
    private final TraceEvent event;
    private final List<TriedStep> attempts;
    private final @Nullable SentMessage nearest;

    /** The events that may be missing before this one; null until first needed. */
    private @Nullable List<MissingStep> missing;

    private final List<Reason> reasons = new ArrayList<>();
    private final TriedStep likeliest;
    private final String rule;
    private final boolean neverSent;

    /** Whether the trace is known to have an event for each input. */
    private final boolean isComplete;

    private Explanation(Divergence divergence, boolean isComplete) {
        this.isComplete = isComplete;
        this.divergence = divergence;
        event = divergence.event();
        diagnosis = new Diagnosis(divergence);
        attempts = diagnosis.attempts();
        nearest = diagnosis.nearest();
        Map<Reason, TriedStep> byReason = new LinkedHashMap<>();
        String ruleText = "";
        for (TriedStep attempt : attempts) {
            StepWalk walk = new StepWalk(attempt, event.action().label());
            if (ruleText.isEmpty()) {
                ruleText = walk.rule();
            }
            if (attempt.after().isEmpty()) {
                byReason.put(
                        new Reason(
                                attempt.handled(),
                                walk.falseGuard(),
                                List.of(),
                                walk.definitions(),
                                walk.linesNotTaken()),
                        attempt);
            }
            for (TLCState after : attempt.after()) {
                List<Difference> differences =
                        Differences.of(event, attempt, after, divergence.observes(), divergence.any());
                byReason.put(
                        new Reason(attempt.handled(), null, differences, walk.definitions(), walk.linesNotTaken()),
                        attempt);
            }
        }
        reasons.addAll(byReason.keySet());
        // Fewest differences first; attempts in which the action had no step come last.
        reasons.sort(Comparator.comparingInt(reason -> reason.differences().isEmpty()
                ? Integer.MAX_VALUE
                : reason.differences().size()));
        TriedStep first = byReason.get(reasons.get(0));
        likeliest = first == null ? attempts.get(0) : first;
        reasons.replaceAll(reason -> new Reason(
                reason.handled(),
                reason.falseGuard(),
                diagnosis.decisive(reason.differences()),
                reason.definitions(),
                reason.left()));
        neverSent = handlesMessage(event) && attempts.stream().allMatch(attempt -> attempt.handled() == null);
        // The rule of an Ignore is about newer terms.
        boolean staysInTerm = event.action() == TraceAction.IGNORE
                && reasons.get(0).differences().stream()
                        .noneMatch(each -> each.field().equals("currentTerm"));
        rule = neverSent || staysInTerm ? "" : ruleText;
    }

    /** Explains a divergence. */
    public static Explanation of(Divergence divergence) {
        return new Explanation(divergence, false);
    }

    /** Explains a divergence in a run that a test has traced itself, so that no event can be missing. */
    public static Explanation ofCompleteTrace(Divergence divergence) {
        return new Explanation(divergence, true);
    }

    private List<MissingStep> missing() {
        List<MissingStep> steps = missing;
        if (steps == null) {
            steps = isComplete ? List.of() : diagnosis.missing();
            missing = steps;
        }
        return steps;
    }

    private static boolean handlesMessage(TraceEvent event) {
        return event.action().label().startsWith("Handle");
    }

    // ---------------------------------------------------------------------------------------------------------- text

    /** The location, the event and the most likely reason, on one line. */
    public String headline() {
        return divergence.where() + ": " + event.node() + " " + event.action().label() + ": " + why();
    }

    /** The most likely reason, on one line. */
    public String why() {
        return reason(reasons.get(0));
    }

    /**
     * A name shared by all similar divergences: the event and the fields that differ, without their values. For
     * example, {@code HandleAppendEntriesResponse: matchIndex}.
     */
    public String name() {
        Reason reason = reasons.get(0);
        String what = reason.differences().isEmpty()
                ? neverSent ? "never sent" : "not allowed"
                : String.join(
                        ", ",
                        reason.differences().stream()
                                .map(difference -> field(difference.field()))
                                .distinct()
                                .toList());
        return event.action().label() + ": " + what;
    }

    /** The state field or message field of a difference, without the server or index in its name. */
    static String field(String difference) {
        return difference.startsWith("matchIndex.") || difference.startsWith("log")
                ? difference.replaceAll("[.\\[].*", "")
                : difference;
    }

    /** Whether the event handled a message that was never sent, so that there is no step of its action to examine. */
    public boolean isNeverSent() {
        return neverSent;
    }

    /** The comment of the action in the spec; empty if there is none. */
    public String rule() {
        return rule;
    }

    /** The message that the event handled or sent, as reported in the trace; empty if none. */
    public String message() {
        return event.msg() == null ? "" : ValueText.of(event.msg());
    }

    /** The possible reasons, most likely first; at least one. */
    public List<Reason> reasons() {
        return List.copyOf(reasons);
    }

    private String reason(Reason reason) {
        if (!reason.differences().isEmpty()) {
            return joined(reason.differences());
        }
        if (neverSent) {
            return "no such message was sent" + (event.msg() == null ? "" : ": " + ValueText.of(event.msg()));
        }
        FalseGuard guard = reason.falseGuard();
        if (guard == null) {
            return "the spec does not allow this event in this state";
        }
        Map<String, String> values = new LinkedHashMap<>(guard.values());
        values.remove(guard.text());
        return "requires " + guard.text() + (values.isEmpty() ? ", which is false" : ", but " + values(values));
    }

    private static String joined(List<Difference> differences) {
        return String.join("; ", differences.stream().map(Difference::toString).toList());
    }

    private static String values(Map<String, String> values) {
        List<String> shown = new ArrayList<>();
        values.forEach((text, value) -> shown.add(text + " = " + value));
        return String.join(", ", shown);
    }

    /** Likely causes, one per line; empty if none stands out. */
    public List<String> causes() {
        List<String> causes = new ArrayList<>();
        if (neverSent && nearest == null) {
            causes.add("no message of this type was ever sent to " + event.node());
        }
        Map<String, Object> msg = event.msg();
        if (neverSent
                && msg != null
                && msg.get("from") instanceof String from
                && divergence.silent().contains(from)) {
            causes.add("the trace has no earlier event of " + from
                    + ". It must contain the events of all servers; --merge" + " combines their files");
        }
        if (nearest != null && msg != null) {
            List<String> differing = new ArrayList<>();
            for (Map.Entry<String, Object> field : msg.entrySet()) {
                String sent = ValueText.of(nearest.fields().get(field.getKey()));
                if (!sent.equals(ValueText.of(field.getValue()))) {
                    differing.add(field.getKey() + " " + sent + ", not " + ValueText.of(field.getValue()));
                }
            }
            causes.add("the most similar message, sent in " + line(nearest) + ", has " + String.join("; ", differing));
        }
        causes.addAll(Hints.facts(event, likeliest, reasons.get(0), divergence.any()));
        List<String> choices = new ArrayList<>(Hints.choices(event, likeliest, reasons.get(0)));
        if (divergence.observes().contains(TraceEvent.STORED)) {
            choices.addAll(0, Hints.unflushedCommit(event, likeliest, reasons.get(0)));
        }
        causes.addAll(choices);
        for (MissingStep step : choices.isEmpty() ? missing() : List.<MissingStep>of()) {
            SentMessage handled = step.handled();
            String missingEvent = step.action() + " event of " + step.node()
                    + (handled == null ? "" : " for the message sent in " + line(handled));
            if (neverSent && step.action().equals(Action.SEND_APPEND_ENTRIES.label())) {
                causes.add("a SendAppendEntries event of " + step.node()
                        + " is missing: it could have sent this message here");
            } else if (neverSent) {
                causes.add("a " + missingEvent + " is missing, which would have sent this message");
            } else {
                causes.add("a " + missingEvent + " is missing before this event, or out of order");
            }
        }
        return causes;
    }

    private String line(SentMessage message) {
        TraceLocation sentAt = message.sentAt();
        return sentAt.file().equals(divergence.where().file()) ? "line " + sentAt.line() : sentAt.toString();
    }

    /** The explanation in at most {@link #LINES} lines or, if verbose, in full. */
    public String text(boolean verbose) {
        List<String> lines = new ArrayList<>();
        lines.add(headline());
        if (divergence.any() && event.action().raft() != null) {
            lines.add(
                    "  AnyRaft.tla, which allows more design choices than Raft.tla, does not allow this event either");
        }
        Reason best = reasons.get(0);
        for (String cause : causes()) {
            lines.add("  likely: " + cause);
        }
        SentMessage handled = best.handled();
        if (handled != null) {
            lines.add("  message (sent in " + line(handled) + "): " + ValueText.of(handled.fields())
                    + Hints.terms(likeliest, event, handled.fields()));
        }
        FalseGuard guard = best.falseGuard();
        if (guard != null && !neverSent) {
            lines.add("  condition at " + guard.location() + ": " + guard.text());
        }
        if (!best.definitions().isEmpty() && !neverSent) {
            lines.add("  in the spec: " + values(best.definitions()));
        }
        if (!rule.isEmpty()) {
            lines.add("  rule: " + rule);
        }
        state(verbose).forEach((server, state) -> lines.add("  before, " + server + ": " + state));
        List<String> others = reasons.stream()
                .map(this::alternative)
                .distinct()
                .filter(text -> !text.equals(alternative(best)))
                .toList();
        for (int k = 0; k < others.size(); k++) {
            if (!verbose && (k == 4 || lines.size() >= LINES - 1)) {
                lines.add(
                        "  and " + (others.size() - k) + " more attempts to explain the event (shown with --verbose)");
                break;
            }
            lines.add("  or" + others.get(k));
        }
        if (verbose) {
            lines.add("  event: " + PrintableText.of(event.toString()));
        }
        return String.join("\n", verbose ? lines : lines.subList(0, Math.min(LINES, lines.size())));
    }

    private String alternative(Reason reason) {
        SentMessage handled = reason.handled();
        return (handled == null ? "" : ", if it handled the message sent in " + line(handled)) + ": " + reason(reason);
    }

    /**
     * The state before the event, by server: first that of the event's node, then those of the others, of which only a
     * few are included unless verbose.
     */
    private Map<String, String> state(boolean verbose) {
        Map<String, String> states = new LinkedHashMap<>();
        states.put(event.node(), state(event.node()));
        for (String server : likeliest.servers()) {
            if (verbose || states.size() < 5) {
                states.putIfAbsent(server, state(server));
            }
        }
        return states;
    }

    private Value value(String variable, String server) {
        return Variables.at(Variables.value(likeliest.before(), variable), server);
    }

    private String state(String server) {
        StringBuilder state = new StringBuilder()
                .append(ValueText.of(value("role", server)))
                .append(", term ")
                .append(ValueText.of(value("currentTerm", server)))
                .append(", votedFor ")
                .append(ValueText.of(value("votedFor", server)))
                .append(", commitIndex ")
                .append(ValueText.of(value("commitIndex", server)));
        Value log = value("log", server);
        int length = LogValue.length(log);
        state.append(", log of ").append(Plurals.of(length, "entries"));
        if (length > 0) {
            state.append(" ending in ").append(ValueText.of(Entries.get(log, length)));
        }
        switch (ValueText.of(value("role", server))) {
            case "Candidate" ->
                state.append(", votesGranted ")
                        .append(ValueText.of(value("votesGranted", server)))
                        .append(", votesRefused ")
                        .append(ValueText.of(value("votesRefused", server)));
            case "Leader" -> {
                Value match = value("matchIndex", server);
                List<String> indexes = new ArrayList<>();
                for (String peer : likeliest.servers()) {
                    if (!peer.equals(server)) {
                        indexes.add(peer + " " + ValueText.of(Variables.at(match, peer)));
                    }
                }
                state.append(", matchIndex ").append(String.join(", ", indexes));
            }
            default -> {}
        }
        return state.toString();
    }

    @Override
    public String toString() {
        return text(false);
    }

    // ---------------------------------------------------------------------------------------------------------- JSON

    /** The explanation as one JSON object on one line. */
    public String json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("verdict", "diverged");
        json.put("file", divergence.where().file());
        json.put("line", divergence.where().line());
        json.put("event", event.action().label());
        json.put("node", event.node());
        json.put("headline", headline());
        json.put("likely", causes());
        json.put("reasons", reasons.stream().map(this::fields).toList());
        json.put("before", state(true));
        if (!rule.isEmpty()) {
            json.put("rule", rule);
        }
        try {
            return JSON.writeValueAsString(json);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    private Map<String, Object> fields(Reason reason) {
        Map<String, Object> fields = new LinkedHashMap<>();
        SentMessage handled = reason.handled();
        if (handled != null) {
            fields.put("handled", ValueText.of(handled.fields()));
            fields.put("sentIn", handled.sentAt().toString());
        }
        FalseGuard guard = reason.falseGuard();
        if (neverSent) {
            fields.put("neverSent", true);
        } else if (guard != null) {
            fields.put("falseGuard", guard);
        }
        fields.put("differences", reason.differences());
        fields.put("definitions", reason.definitions());
        return fields;
    }
}
