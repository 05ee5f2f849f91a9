package dev.checkedraft.report.verify;

import dev.checkedraft.replay.Evidence;
import dev.checkedraft.replay.tlc.Branch;
import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.report.picture.Html;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Shows which branches of the spec were taken, in a table of definitions and in the coloured text of Raft.tla. */
final class SpecCoverage {
    private final Evidence evidence;
    private final Map<String, Long> events = new LinkedHashMap<>();

    SpecCoverage(Evidence evidence) {
        this.evidence = evidence;
        evidence.byAction().forEach((action, count) -> events.put(action.label(), count));
    }

    /** The source range of a branch, and the number of events that took it. */
    private record BranchRange(int line, int column, int endLine, int endColumn, long count) {
        static BranchRange of(Branch branch, long count) {
            String[] begin = branch.location().split(":", -1);
            String[] end = branch.end().split(":", -1);
            return new BranchRange(
                    Integer.parseInt(begin[1]),
                    Integer.parseInt(begin[2]),
                    Integer.parseInt(end[0]),
                    Integer.parseInt(end[1]),
                    count);
        }

        boolean contains(int atLine, int atColumn) {
            return (atLine > line || (atLine == line && atColumn >= column))
                    && (atLine < endLine || (atLine == endLine && atColumn <= endColumn));
        }
    }

    String html() {
        int all = evidence.branches().size();
        int taken = all - evidence.neverTaken().size();
        String summary =
                String.format(Locale.ROOT, "%d of the %d branches taken, by %,d events", taken, all, evidence.events());
        return "<p>" + summary + ".</p>\n" + table().html("Branches by definition")
                + "<p>The numbers next to a line count the events that took each branch that begins there, and the"
                + " events of each action. <span class=\"taken\">Taken</span>, <span class=\"never\">never"
                + " taken</span>.</p>\n"
                + listing("Raft") + commitRule();
    }

    /** The HTML listing of the faster equivalent of the commit rule; empty if an edit has invalidated it. */
    private String commitRule() {
        return TraceSpec.BUILT_IN.substitutes().isValid("commit-rule")
                ? "<p>Instead of <code>LeaderCommit</code>, the checker evaluated this equivalent definition, whose cost"
                        + " does not grow with the log:</p>\n" + listing(TraceSpec.REPLAY)
                : "";
    }

    private TextTable table() {
        Map<String, List<Long>> byDefinition = new LinkedHashMap<>();
        evidence.branches()
                .forEach((branch, count) -> byDefinition
                        .computeIfAbsent(branch.operator().replaceFirst("!.*", ""), name -> new ArrayList<>())
                        .add(count));
        events.keySet().forEach(action -> byDefinition.putIfAbsent(action, List.of()));
        TextTable table = new TextTable("Definition", "Events", "Branches", "Taken");
        byDefinition.forEach((name, counts) -> {
            long some = counts.stream().filter(count -> count > 0).count();
            Object of = events.containsKey(name) ? events.get(name) : "";
            table.row(name, of, counts.size(), some == counts.size() ? TextTable.result(true, "all") : some);
        });
        return table;
    }

    /** The text of a module, from the first definition with a branch to the last. */
    private String listing(String module) {
        List<BranchRange> ranges = new ArrayList<>();
        evidence.branches().forEach((branch, count) -> {
            if (branch.location().startsWith(module + ".tla:")) {
                ranges.add(BranchRange.of(branch, count));
            }
        });
        List<String> lines = TraceSpec.BUILT_IN.source(module);
        int from = ranges.stream().mapToInt(BranchRange::line).min().orElse(1);
        int to = ranges.stream().mapToInt(BranchRange::endLine).max().orElse(0);
        while (from > 1 && !lines.get(from - 2).isBlank()) {
            from--;
        }
        while (to < lines.size() && !lines.get(to).isBlank()) {
            to++;
        }
        StringBuilder html =
                new StringBuilder("<pre class=\"listing\" tabindex=\"0\" aria-label=\"" + module + ".tla\">");
        for (int number = from; number <= to; number++) {
            String text = lines.get(number - 1);
            html.append(String.format(Locale.ROOT, "<i>%4d %15s</i> ", number, counts(ranges, number, text)));
            String before = "";
            for (int column = 1; column <= text.length(); column++) {
                boolean indents = before.isEmpty() && text.charAt(column - 1) == ' ';
                String now = indents ? "" : colour(ranges, number, column);
                if (!now.equals(before)) {
                    html.append(before.isEmpty() ? "" : "</span>");
                    html.append(now.isEmpty() ? "" : "<span class=\"" + now + "\">");
                    before = now;
                }
                html.append(Html.escape(text.substring(column - 1, column)));
            }
            html.append(before.isEmpty() ? "" : "</span>").append('\n');
        }
        return html.append("</pre>\n").toString();
    }

    private String counts(List<BranchRange> ranges, int line, String text) {
        List<String> counts = new ArrayList<>();
        Long ofAction = events.get(text.replaceFirst("\\(.*", ""));
        if (ofAction != null && text.contains("==")) {
            counts.add(String.format(Locale.ROOT, "%,d", ofAction));
        }
        for (BranchRange range : ranges) {
            if (range.line == line) {
                counts.add(range.count == 0 ? "never" : String.format(Locale.ROOT, "%,d", range.count));
            }
        }
        return String.join(" ", counts);
    }

    /** The CSS class of the innermost branch at a position. In the list, a branch comes after the branches that enclose it. */
    private static String colour(List<BranchRange> ranges, int line, int column) {
        String colour = "";
        for (BranchRange range : ranges) {
            if (range.contains(line, column)) {
                colour = range.count == 0 ? "never" : "taken";
            }
        }
        return colour;
    }
}
