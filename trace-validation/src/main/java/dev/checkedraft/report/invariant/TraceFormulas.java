package dev.checkedraft.report.invariant;

import dev.checkedraft.invariant.FormulaMonitor;
import dev.checkedraft.invariant.FormulaMonitor.Watch;
import dev.checkedraft.invariant.RunSearch;
import dev.checkedraft.report.ErrorText;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.TraceReport;
import dev.checkedraft.report.TraceReport.Kind;
import dev.checkedraft.spec.evaluation.FailingPart;
import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.result.SourceText.Place;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Checks a user's formulas on what a trace reports, and adds the result to the report on that trace. */
public final class TraceFormulas {
    /** Parses the formulas, as those of RaftMembership.tla or of Raft.tla. */
    public interface Parser {
        Formulas parse(boolean isOfMembers) throws IOException;
    }

    /**
     * The result for one formula.
     *
     * @param line the line of the trace after which it fails; 0 if it does not
     * @param lines the result in words; the first says it all
     */
    private record Result(String name, int exit, long line, List<String> lines) {}

    private record Loaded(Formulas formulas, RunSearch evaluator) {}

    private final Parser parser;
    private final Map<Boolean, Loaded> loaded = new HashMap<>();

    public TraceFormulas(Parser parser) {
        this.parser = parser;
    }

    /**
     * The report on a trace file, which is read again. It is no better than before, and as bad as the worst formula.
     *
     * @throws IllegalArgumentException if the formulas are wrong
     */
    public TraceReport addTo(TraceReport report) throws IOException {
        if (report.kind() == Kind.UNREADABLE) {
            return report;
        }
        List<Result> results = check(report.name());
        Result worst = results.stream()
                .reduce((a, b) -> ExitCode.worse(a.exit, b.exit) == a.exit ? a : b)
                .orElseThrow();
        Map<String, Object> fields = new LinkedHashMap<>();
        Kind kind = report.kind();
        List<String> rest = new ArrayList<>();
        results.forEach(result -> rest.addAll(result.lines));
        String line = report.line();
        String explanation = report.explanation();
        String verbose = report.verbose();
        int exit = ExitCode.worse(report.exit(), worst.exit);
        if (exit == report.exit()) {
            fields.putAll(report.fields());
        } else {
            kind = exit == ExitCode.FAILED ? Kind.UNSAFE : exit == ExitCode.USAGE ? Kind.UNREADABLE : Kind.UNDECIDED;
            line = report.name() + (worst.line > 0 ? ":" + worst.line : "") + ": "
                    + (kind == Kind.UNDECIDED ? "undecided: " : "") + worst.lines.get(0);
            explanation = line;
            verbose = line;
            rest.remove(worst.lines.get(0));
            fields.putAll(fields(kind, worst, line));
        }
        Map<String, Object> byName = new LinkedHashMap<>();
        results.forEach(result -> byName.put(result.name, String.join("\n", result.lines)));
        fields.put("invariants", byName);
        String more = rest.isEmpty() ? "" : "\n  " + String.join("\n  ", rest);
        return new TraceReport(
                report.name(),
                kind,
                report.evidence(),
                line,
                explanation + more,
                verbose + more,
                fields,
                report.seconds(),
                report.found(),
                report.grading(),
                exit);
    }

    /** The keys that other reports of this kind have. */
    private static Map<String, Object> fields(Kind kind, Result result, String line) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (kind == Kind.UNSAFE) {
            fields.put("line", result.line);
            fields.put("property", result.name);
            fields.put("what", result.lines.get(1).strip());
        } else {
            fields.put(kind == Kind.UNDECIDED ? "limit" : "problem", line);
        }
        return fields;
    }

    private List<Result> check(String file) throws IOException {
        if (!Files.isRegularFile(Path.of(file))) {
            return List.of(notChecked(file + " can be read only once: use a file"));
        }
        TraceReader opened;
        try {
            opened = TraceReader.open(Path.of(file));
        } catch (IOException e) {
            return List.of(notChecked("it needs a trace with the states of the servers"));
        }
        try (TraceReader reader = opened) {
            Loaded spec = load(reader.header().membership() != null);
            return check(reader, spec);
        }
    }

    private static Result notChecked(String why) {
        return new Result("all", ExitCode.UNDECIDED, 0, List.of("the invariant was not checked: " + why));
    }

    private Loaded load(boolean isOfMembers) throws IOException {
        Loaded known = loaded.get(isOfMembers);
        if (known == null) {
            Formulas formulas = parser.parse(isOfMembers);
            known = new Loaded(formulas, new RunSearch(formulas));
            loaded.put(isOfMembers, known);
        }
        return known;
    }

    private static List<Result> check(TraceReader reader, Loaded spec) {
        Set<Place> met = new HashSet<>();
        FormulaMonitor monitor;
        try {
            monitor = spec.evaluator.monitor(spec.formulas.names(), reader.header(), met);
        } catch (IllegalArgumentException e) {
            return List.of(new Result("all", ExitCode.USAGE, 0, List.of(ErrorText.message(e))));
        }
        Map<String, Result> failed = new LinkedHashMap<>();
        noteFailures(monitor, spec.formulas, 1, "in the first state", failed);
        List<Result> results = new ArrayList<>();
        long states = 1;
        try {
            for (TraceEvent event = reader.next();
                    event != null && failed.size() < monitor.watches().size();
                    event = reader.next()) {
                monitor.accept(event);
                states++;
                String after = "after " + event.action().label() + " of " + event.node();
                noteFailures(monitor, spec.formulas, reader.line(), after, failed);
            }
        } catch (IOException e) {
            // The validation has ended before this line.
            results.add(notChecked("the rest cannot be read: " + ErrorText.message(e)));
        }
        for (Watch watch : monitor.watches()) {
            List<String> remarks = new ArrayList<>(spec.evaluator.premisesBesides(watch.name(), met));
            monitor.absentValues().forEach(value -> remarks.add("no entry had the value \"" + value + "\""));
            results.add(failed.getOrDefault(watch.name(), held(watch, states, spec, remarks)));
        }
        for (String name : spec.formulas.helpers()) {
            results.add(new Result(name, ExitCode.OK, 0, List.of(name + " is not checked, since it is a helper")));
        }
        return results;
    }

    private static void noteFailures(
            FormulaMonitor monitor, Formulas formulas, long line, String when, Map<String, Result> failed) {
        for (Watch watch : monitor.watches()) {
            FailingPart failure = watch.failure();
            if (failure != null && !failed.containsKey(watch.name())) {
                List<String> lines = new ArrayList<>();
                lines.add(
                        failure.isFalse()
                                ? watch.name() + " does not hold " + when + ", in line " + line + readAs(formulas)
                                : watch.name() + " has no value " + when + ", at "
                                        + formulas.located(failure.place().toString()) + ": "
                                        + FormulaAdvice.forTlc(failure));
                failure.lines().forEach(text -> lines.add("  " + text));
                int exit = failure.isFalse() ? ExitCode.FAILED : ExitCode.USAGE;
                failed.put(watch.name(), new Result(watch.name(), exit, line, lines));
            }
        }
    }

    private static String readAs(Formulas formulas) {
        return " (a formula of " + formulas.spec() + ".tla)";
    }

    private static Result held(Watch watch, long states, Loaded spec, List<String> remarks) {
        boolean isOfSteps = spec.formulas.formula(watch.name()).isOfSteps();
        if (watch.unchecked() == 0) {
            List<String> lines = new ArrayList<>(List.of(watch.name()
                    + (isOfSteps ? " holds of every event" : " holds after every event")
                    + readAs(spec.formulas)));
            remarks.forEach(remark -> lines.add("  but " + remark));
            return new Result(watch.name(), ExitCode.OK, 0, lines);
        }
        String text = String.format(
                Locale.ROOT,
                "%s was not checked in %,d of %,d %s, and holds in the others%s: %s",
                watch.name(),
                watch.unchecked(),
                isOfSteps ? states - 1 : states,
                isOfSteps ? "steps" : "states",
                readAs(spec.formulas),
                watch.omitted());
        return new Result(watch.name(), ExitCode.UNDECIDED, 0, List.of(text));
    }
}
