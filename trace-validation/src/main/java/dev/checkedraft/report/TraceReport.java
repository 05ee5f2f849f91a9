package dev.checkedraft.report;

import dev.checkedraft.explain.Explanation;
import dev.checkedraft.explain.Finding;
import dev.checkedraft.explain.WholeTrace;
import dev.checkedraft.replay.Evidence;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.replay.tlc.Branch;
import dev.checkedraft.safety.recorded.RuleVerdict;
import dev.checkedraft.safety.recorded.StatedFacts;
import dev.checkedraft.safety.rules.Checked;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.text.JsonWriter;
import dev.checkedraft.text.Plurals;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The report on one run with one or several traces. It contains only text and no references to the validation, since
 * there may be thousands of reports.
 *
 * @param name the name of the trace or traces
 * @param kind the kind of verdict
 * @param evidence the evidence for the verdict
 * @param line the verdict on one line
 * @param explanation the verdict, with an explanation if the trace diverged
 * @param verbose the verdict with the full explanation
 * @param json writes the report as one JSON object on one line, which takes longer than the other texts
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
        Supplier<String> json,
        double seconds,
        List<Finding> found,
        @Nullable Grading grading,
        int exit) {
    /** The kinds of verdict, and one for traces without a verdict. */
    public enum Kind {
        ACCEPTED(ExitCode.OK),
        DIVERGED(ExitCode.FAILED),
        UNSAFE(ExitCode.FAILED),
        UNDECIDED(ExitCode.UNDECIDED),
        UNREADABLE(ExitCode.USAGE);

        private final int exit;

        Kind(int exit) {
            this.exit = exit;
        }
    }

    /** Failures first, the worst of them at the top, then the longest runs. */
    public static final Comparator<TraceReport> WORST_FIRST = Comparator.comparing(
                    (TraceReport report) -> report.exit(), ExitCode.BY_WEIGHT.reversed())
            .thenComparing(Comparator.comparingDouble(TraceReport::seconds).reversed());

    public static TraceReport of(String name, Verdict verdict, double seconds) {
        Evidence evidence = verdict.evidence();
        String events = Plurals.of(evidence.events(), "events");
        if (verdict instanceof Verdict.Diverged diverged) {
            Explanation why = Explanation.of(diverged.divergence());
            String json = why.json();
            return new TraceReport(
                    name,
                    Kind.DIVERGED,
                    evidence,
                    why.headline(),
                    why.text(false).stripTrailing(),
                    why.text(true).stripTrailing(),
                    () -> completed(json, seconds, evidence),
                    seconds,
                    List.of(),
                    null,
                    Kind.DIVERGED.exit);
        }
        if (verdict instanceof Verdict.Unsafe unsafe) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("line", unsafe.where().line());
            fields.put("event", unsafe.event().action().label());
            fields.put("node", unsafe.event().node());
            fields.put("property", unsafe.property());
            fields.put("what", unsafe.what());
            return plain(name, Kind.UNSAFE, evidence, unsafe.headline(), seconds, fields);
        }
        if (verdict instanceof Verdict.Undecided open) {
            String line = open.where() + ": undecided after " + events + ": " + open.limit();
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("line", open.where().line());
            fields.put("limit", open.limit());
            return plain(name, Kind.UNDECIDED, evidence, line, seconds, fields);
        }
        String line = String.format(Locale.ROOT, "%s: accepted, %s in %.1f s", name, events, seconds);
        long choices = evidence.choices().values().stream()
                .mapToLong(choice -> choice.count())
                .sum();
        if (evidence.events() == 0) {
            line += ": nothing was checked";
        } else {
            if (choices > 0) {
                line += String.format(Locale.ROOT, ", %,d of them steps of AnyRaft.tla, but not of Raft.tla", choices);
            }
            if (evidence.safe() != evidence.events()) {
                line += String.format(Locale.ROOT, "; safety was checked after only %,d of them", evidence.safe());
            }
        }
        return plain(name, Kind.ACCEPTED, evidence, line, seconds, Map.of());
    }

    /** This report with the counts of its replay, unless it has those of the five rules. */
    private TraceReport counted() {
        Checked checked = Checked.of(evidence);
        return grading != null || kind == Kind.DIVERGED
                ? this
                : with("\n  " + String.join("\n  ", checked.lines()), Map.of("checked", checked.fields()), null, exit);
    }

    /** This report with its counts; no pass if the facts of an accepted trace conflict because of its initial states. */
    TraceReport comparedWith(@Nullable StatedFacts facts, @Nullable Set<String> known) {
        Grading graded =
                facts == null || kind != Kind.ACCEPTED ? null : new Grading(facts.verdictOnConforming(evidence), known);
        return graded == null || graded.exit(false) == ExitCode.OK
                ? counted()
                : ofRules(name, graded, evidence, -1, seconds);
    }

    /** This report; undecided if it accepts a trace although safety was not checked after every event. */
    public TraceReport requiringSafety() {
        if (kind != Kind.ACCEPTED || evidence.safe() == evidence.events()) {
            return this;
        }
        String limit = "each event is a step of Raft.tla, but safety was checked after only " + evidence.safe() + " of "
                + Plurals.of(evidence.events(), "events") + ": report more fields, or omit --strict";
        return undecided(name, evidence, limit, seconds);
    }

    /**
     * Reports a trace that could not be read.
     *
     * @param problem the reason, on one line
     */
    public static TraceReport unreadable(String name, String problem, double seconds) {
        return plain(name, Kind.UNREADABLE, Evidence.NONE, problem, seconds, Map.of("problem", problem));
    }

    /** Reports a trace whose validation ran out of memory. */
    public static TraceReport outOfMemory(String name, double seconds) {
        return undecided(
                name, Evidence.NONE, "out of memory: give the JVM more heap, as in RAFT_JAVA_OPTS=-Xmx4g", seconds);
    }

    private static TraceReport undecided(String name, Evidence evidence, String limit, double seconds) {
        return plain(name, Kind.UNDECIDED, evidence, name + ": undecided: " + limit, seconds, Map.of("limit", limit));
    }

    /** @param fields the fields of the JSON object that only this kind of report has */
    private static TraceReport plain(
            String name, Kind kind, Evidence evidence, String line, double seconds, Map<String, Object> fields) {
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("verdict", kind.name().toLowerCase(Locale.ROOT));
        all.put("file", name);
        all.putAll(fields);
        if (kind == Kind.UNSAFE) {
            all.put("grade", Grade.UNSAFE.label());
        }
        Supplier<String> json = () -> completed(JsonWriter.text(all), seconds, evidence);
        return new TraceReport(name, kind, evidence, line, line, line, json, seconds, List.of(), null, kind.exit);
    }

    /** Reports a log of messages. */
    public static TraceReport ofMessages(String name, long messages, Grading grading, double seconds) {
        return ofRules(name, grading, Evidence.NONE, messages, seconds);
    }

    /** Reports what the five rules say about a log of so many messages, or with a negative number about an accepted trace. */
    private static TraceReport ofRules(String name, Grading grading, Evidence evidence, long messages, double seconds) {
        Map<String, Object> fields = new LinkedHashMap<>(messages < 0 ? Map.of() : Map.of("messages", messages));
        fields.putAll(grading.fields());
        Kind kind = Kind.ACCEPTED;
        String line = String.format(
                Locale.ROOT, "%s: accepted, %s in %.1f s", name, Plurals.of(messages, "messages"), seconds);
        RuleVerdict.Violation failing = grading.failing();
        if (failing != null) {
            kind = Kind.UNSAFE;
            line = failing.at().where() + ": unsafe: " + failing.at().timed();
            fields.put("line", failing.at().where().line());
            fields.put("property", failing.rule().label());
            fields.put("what", failing.at().text());
        } else if (grading.exit(false) == ExitCode.UNDECIDED) {
            kind = Kind.UNDECIDED;
            String limit = messages == 0
                    ? "nothing was checked"
                    : "no rule is certainly broken, but the " + (messages < 0 ? "trace" : "log")
                            + " does not show that all are kept";
            line = name + ": undecided" + (messages < 0 ? "" : " after " + Plurals.of(messages, "messages")) + ": "
                    + limit;
            fields.put("limit", limit);
        }
        return plain(name, kind, evidence, line, seconds, fields)
                .with(grading.details("  "), Map.of(), null, kind.exit);
    }

    /**
     * This report on a trace with a divergence, and what the five rules say about it.
     *
     * @param hasGap whether the trace shows that lines are missing or repeated
     * @param failsOnlyIfUnsafe whether the exit code follows from the grade
     */
    public TraceReport graded(Grading graded, boolean hasGap, boolean failsOnlyIfUnsafe) {
        if (kind == Kind.UNSAFE) {
            // The replay takes a trace at its word, so a missing or repeated line can make a read look stale.
            String limit = line + "; but the trace has a gap";
            return hasGap && !graded.verdict().isBroken()
                    ? undecided(name, evidence, limit, seconds).graded(graded, true, false)
                    : counted();
        }
        Map<String, Object> fields = new LinkedHashMap<>(Map.of("grade", graded.label()));
        fields.putAll(graded.fields());
        // Accepting a divergence by its name accepts no broken rule.
        int code = failsOnlyIfUnsafe && kind == Kind.DIVERGED
                ? graded.exit(true)
                : ExitCode.worse(exit, graded.exit(false));
        return with("\n  grade: " + graded.line() + graded.details("    "), fields, graded, code);
    }

    /** This report with more lines of explanation and more keys in its JSON. */
    private TraceReport with(String text, Map<String, Object> fields, @Nullable Grading graded, int code) {
        Supplier<String> before = json;
        Supplier<String> all = () -> {
            String object = before.get();
            return object.substring(0, object.lastIndexOf('}')) + ","
                    + JsonWriter.text(fields).substring(1);
        };
        return new TraceReport(
                name,
                kind,
                evidence,
                line,
                explanation + text,
                verbose + text,
                fields.isEmpty() ? before : all,
                seconds,
                found,
                graded,
                code);
    }

    /** The grade of a run that is not accepted; empty if it has none. */
    public String grade() {
        Grading graded = grading;
        return kind == Kind.UNSAFE ? Grade.UNSAFE.label() : graded == null ? "" : graded.label();
    }

    /** Adds the last two fields of every report to a JSON object. */
    private static String completed(String object, double seconds, Evidence evidence) {
        return object.substring(0, object.lastIndexOf('}')) + ",\"seconds\":" + seconds + ",\"evidence\":"
                + evidence.json() + "}";
    }

    /** This report on a trace that was validated to its end, with all its divergences. */
    public TraceReport withFindings(WholeTrace.Result result) {
        List<Finding> all = result.findings();
        String stopped = result.stopped();
        String end = stopped == null ? "" : "; not validated to its end: " + stopped;
        String text = FindingList.text(all) + (stopped == null ? "" : "\n  not validated to its end: " + stopped);
        Supplier<String> before = json;
        return new TraceReport(
                name,
                kind,
                evidence,
                line + end,
                explanation + text,
                verbose + text,
                () -> FindingList.addTo(before.get(), all, stopped),
                seconds,
                all,
                grading,
                exit);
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
    public static String text(Evidence evidence, boolean verbose) {
        if (evidence.events() == 0) {
            return "";
        }
        String actions = evidence.byAction().entrySet().stream()
                .filter(action -> action.getValue() > 0)
                .map(action -> action.getKey().label() + " " + action.getValue())
                .collect(Collectors.joining(", "));
        List<String> lines = new ArrayList<>(List.of("events: " + actions));
        evidence.choices().forEach((what, choice) -> {
            String times = choice.count() == 1 ? "1 time, at " : choice.count() + " times, first at ";
            lines.add("choice: " + what + ": " + times + choice.first());
        });
        int branches = evidence.branches().size();
        List<Branch> never = evidence.neverTaken();
        lines.add("branches of Raft.tla taken: " + (branches - never.size()) + " of " + branches
                + (never.isEmpty() || verbose ? "" : " (--verbose lists the others)"));
        String safety = evidence.safe() == evidence.events()
                ? "hold after every event"
                : "checked after " + evidence.safe() + " of " + evidence.events()
                        + " events; they can be checked only while a single state of the spec explains"
                        + " the trace, and answers to reads only if the trace reports the server's commitIndex"
                        + " and is not merged from several";
        lines.add("safety properties of RaftProperties.tla: " + safety);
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
