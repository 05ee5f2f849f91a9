package dev.checkedraft.report;

import dev.checkedraft.explain.Finding;
import dev.checkedraft.text.JsonWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Formats the divergences of traces, grouped by name, as text and as JSON. */
public final class FindingList {
    private FindingList() {}

    /** Returns the divergences of all traces, with one line for each name. */
    public static String all(List<TraceReport> reports) {
        return text(Finding.grouped(
                reports.stream().flatMap(report -> report.found().stream()).toList()));
    }

    static String text(List<Finding> found) {
        return found.stream().map(finding -> "\n  found: " + finding).collect(Collectors.joining());
    }

    /** Adds the key {@code found} to a JSON object and, if validation ended before the trace did, {@code stopped}. */
    static String addTo(String object, List<Finding> found, @Nullable String stopped) {
        return object.substring(0, object.lastIndexOf('}')) + ",\"found\":"
                + JsonWriter.text(found.stream().map(FindingList::fields).toList())
                + (stopped == null ? "" : ",\"stopped\":" + JsonWriter.text(stopped)) + "}";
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
