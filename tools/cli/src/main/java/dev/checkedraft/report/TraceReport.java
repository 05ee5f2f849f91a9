package dev.checkedraft.report;

import dev.checkedraft.explain.Finding;
import dev.checkedraft.explain.Judgement;
import dev.checkedraft.replay.Evidence;
import dev.checkedraft.replay.tlc.Branch;
import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.text.JsonWriter;
import dev.checkedraft.text.Plurals;
import dev.checkedraft.trace.TraceLocation;
import dev.checkedraft.trace.TraceRotation;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The report on one run with one or several traces. It holds only text and counts, and no validator state, since there
 * may be thousands of reports.
 *
 * @param name the name of the trace or traces
 * @param kind the kind of verdict
 * @param evidence the evidence for the verdict
 * @param line the verdict on one line
 * @param explanation the verdict, with an explanation if the trace diverged
 * @param verbose the verdict with the full explanation
 * @param fields the keys of the report in JSON, without the duration and the evidence
 * @param seconds the duration of the validation
 * @param found all divergences by name, if the trace was validated to its end
 * @param grading what the five rules say about a trace with a divergence; null for other reports
 * @param exit the exit code for this run
 */
public record TraceReport(
        String name,
        Kind kind,
        Evidence evidence,
        String line,
        String explanation,
        String verbose,
        Map<String, Object> fields,
        double seconds,
        List<Finding> found,
        @Nullable Grading grading,
        int exit) {
    /** The verdict on a run, or {@code UNREADABLE} if there is none. */
    public enum Kind {
        ACCEPTED,
        DIVERGED,
        UNSAFE,
        UNDECIDED,
        UNREADABLE
    }

    /** Orders reports by exit code, worst first, and then by validation time, longest first. */
    public static final Comparator<TraceReport> WORST_FIRST = Comparator.comparing(
                    (TraceReport report) -> report.exit(), ExitCode.BY_WEIGHT.reversed())
            .thenComparing(Comparator.comparingDouble(TraceReport::seconds).reversed());

    /**
     * Reports a trace.
     *
     * @param listsAll whether to list all findings, since the validation went on after the first
     */
    public static TraceReport of(String name, Judgement judgement, boolean listsAll, double seconds) {
        return new ReportWords(name, judgement, listsAll, seconds).ofTrace();
    }

    /** Reports on a message log with this many messages. */
    static TraceReport ofMessages(String name, long messages, Judgement judgement, boolean listsAll, double seconds) {
        return new ReportWords(name, judgement, listsAll, seconds).ofMessages(messages);
    }

    /**
     * Reports a trace that could not be read.
     *
     * @param problem the reason, on one line
     */
    public static TraceReport unreadable(String name, String problem, double seconds) {
        return withoutVerdict(name, Kind.UNREADABLE, problem, Map.of("problem", problem), seconds, ExitCode.USAGE);
    }

    /** Reports a trace whose validation could not be completed, for this reason. */
    static TraceReport undecided(String name, String limit, double seconds) {
        String line = name + ": undecided: " + limit;
        return withoutVerdict(name, Kind.UNDECIDED, line, Map.of("limit", limit), seconds, ExitCode.UNDECIDED);
    }

    private static TraceReport withoutVerdict(
            String name, Kind kind, String line, Map<String, Object> fields, double seconds, int exit) {
        return new TraceReport(name, kind, Evidence.NONE, line, line, line, fields, seconds, List.of(), null, exit);
    }

    /** The keys for a location in JSON. A line in a later part of a rotated trace needs the name of that part. */
    public static Map<String, Object> fields(TraceLocation where) {
        return TraceRotation.number(where.file()) > 1
                ? Map.of("file", where.file(), "line", where.line())
                : Map.of("line", where.line());
    }

    /** The grade of a run that is not accepted; empty if it has none. */
    public String grade() {
        return String.valueOf(fields.getOrDefault("grade", ""));
    }

    /** Whether the explanation lists or grades findings, which the user may have accepted. */
    public boolean hasFindings() {
        return !found.isEmpty() || grading != null;
    }

    /** The report as one JSON object on one line. */
    public String json() {
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("verdict", kind.name().toLowerCase(Locale.ROOT));
        all.put("file", name);
        all.putAll(fields);
        all.put("seconds", BigDecimal.valueOf(seconds));
        all.put("evidence", evidence.fields());
        return JsonWriter.text(all);
    }

    /** The exit code for all runs. */
    public static int exit(List<TraceReport> reports) {
        return reports.stream().map(TraceReport::exit).reduce(ExitCode.OK, ExitCode::worse);
    }

    /** The verdict, with an explanation if the trace diverged. */
    public String explained(boolean isVerbose) {
        return isVerbose ? verbose : explanation;
    }

    /** Describes the evidence in a few lines. If verbose, lists every branch of the spec that was not taken. */
    public static String text(Evidence evidence, TraceSpec spec, boolean verbose) {
        if (evidence.events() == 0) {
            return "";
        }
        String actions = evidence.byName().entrySet().stream()
                .filter(action -> action.getValue() > 0)
                .map(action -> action.getKey() + " " + action.getValue())
                .collect(Collectors.joining(", "));
        List<String> lines = new ArrayList<>(List.of("events: " + actions));
        evidence.choices()
                .forEach((what, choice) -> lines.add((what.startsWith(Evidence.ASSUMED) ? "" : "choice: ") + what + ": "
                        + Plurals.occurrences(choice.count(), choice.first().toString())));
        int branches = evidence.branches().size();
        List<Branch> never = evidence.neverTaken();
        boolean isOfNext = !evidence.ofNext().isEmpty();
        if (!isOfNext) {
            lines.add("branches of Raft.tla taken: " + (branches - never.size()) + " of " + branches
                    + (never.isEmpty() || verbose ? "" : " (--verbose lists the others)"));
        } else if (!evidence.actionsNeverTaken().isEmpty()) {
            lines.add("never taken: " + String.join(", ", evidence.actionsNeverTaken()));
        }
        String safety = evidence.safe() == evidence.events()
                ? "hold after every event"
                : "checked after " + evidence.safe() + " of " + evidence.events() + " events"
                        + (isOfNext
                                ? ""
                                : "; this needs no earlier divergence, an unambiguous spec state and, for reads, a single trace that"
                                        + " reports the server's commitIndex");
        // After an edit, the two modules may assert different properties.
        String module = isOfNext || spec.substitutes().isValid("raft-properties")
                ? "RaftProperties.tla"
                : "RaftProperties.tla (of RaftMembershipProperties.tla if voters can change)";
        lines.add("safety properties of " + module + ": " + safety);
        if (verbose) {
            for (Branch branch : never) {
                lines.add("never taken: " + branch.operator() + " " + branch.location() + " " + branch.text());
            }
        }
        if (!evidence.neverChecked().isEmpty()) {
            lines.add("never checked: " + String.join(", ", evidence.neverChecked()));
        }
        return "\n  " + String.join("\n  ", lines);
    }
}
