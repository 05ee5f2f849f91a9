package dev.checkedraft.report;

import dev.checkedraft.explain.Finding;
import dev.checkedraft.text.Plurals;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the divergences of traces, grouped by name or by cause, as text and as JSON. */
public final class FindingList {
    /**
     * The divergences with one name, across traces.
     *
     * @param shortest the divergence that occurs earliest in its trace
     * @param traces the number of traces that have such a divergence
     * @param line the line number of {@code shortest}
     */
    private record Cause(Finding shortest, int traces, long line) {
        Cause plus(Cause other) {
            Cause first = other.line < line ? other : this;
            return new Cause(first.shortest, traces + other.traces, first.line);
        }
    }

    private FindingList() {}

    /** Returns the divergences of all traces, with one line for each name. */
    public static String all(List<TraceReport> reports) {
        return text(Finding.grouped(
                reports.stream().flatMap(report -> report.found().stream()).toList()));
    }

    /** Returns a line for the grade of each trace with a divergence, the worst first. */
    public static String grades(List<TraceReport> reports) {
        List<Grading> unsafe = new ArrayList<>();
        List<String> incomplete = new ArrayList<>();
        List<String> deviating = new ArrayList<>();
        for (TraceReport report : reports) {
            Grading grading = report.grading();
            if (grading != null && grading.verdict().isBroken()) {
                unsafe.add(grading);
            } else if (grading != null) {
                (grading.verdict().isKept() ? deviating : incomplete).add(grading.label() + ": " + report.name());
            }
        }
        return Stream.of(
                        unsafe.stream()
                                .map(grading -> grading.line() + grading.condition())
                                .toList(),
                        incomplete,
                        deviating)
                .flatMap(List::stream)
                .map(line -> "\n  grade: " + line)
                .collect(Collectors.joining());
    }

    static String text(List<Finding> found) {
        return found.stream().map(finding -> "\n  found: " + finding).collect(Collectors.joining());
    }

    /** Returns a line for each cause, the most frequent first, each followed by the finding in the shortest trace. */
    public static String causes(List<TraceReport> reports) {
        Map<String, Cause> causes = new LinkedHashMap<>();
        for (TraceReport report : reports) {
            for (Finding finding : report.found()) {
                if (finding.after() == null) {
                    String first = finding.first();
                    long line = Long.parseLong(first.substring(first.lastIndexOf(':') + 1));
                    causes.merge(finding.name(), new Cause(finding, 1, line), Cause::plus);
                }
            }
        }
        return causes.values().stream()
                .sorted(Comparator.comparingInt(Cause::traces).reversed())
                .map(cause -> String.format(
                        Locale.ROOT,
                        "\n  %s%s: %s, the shortest is\n    %s",
                        cause.shortest.name(),
                        cause.shortest.isKnown() ? " (known)" : "",
                        Plurals.of(cause.traces, "traces"),
                        cause.shortest.headline()))
                .collect(Collectors.joining());
    }

    /** The value of the key {@code found} in JSON. */
    static List<Map<String, Object>> fields(List<Finding> found) {
        return found.stream().map(FindingList::fields).toList();
    }

    private static Map<String, Object> fields(Finding finding) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", finding.name());
        fields.put("count", finding.count());
        fields.put("first", finding.first());
        fields.put("headline", finding.headline());
        fields.put("known", finding.isKnown());
        String after = finding.after();
        if (after != null) {
            fields.put("after", after);
        }
        return fields;
    }
}
