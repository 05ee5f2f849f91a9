package dev.checkedraft.spec.proof;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The results of a proof as a table.
 *
 * @param columns the actions, "other steps" for steps without an action name, and "in one state" for claims that are not
 *     about steps
 * @param rows for each claim and column, the time in seconds, "reused", or OPEN or LIMIT if something is not proved
 */
public record ProofTable(List<String> columns, Map<String, Map<String, String>> rows) {
    public static ProofTable of(List<ProofVerdict> verdicts) {
        Set<String> columns = new LinkedHashSet<>();
        Map<String, Map<String, List<ProofVerdict>>> all = new LinkedHashMap<>();
        for (ProofVerdict verdict : verdicts) {
            String column = column(verdict.obligation());
            columns.add(column);
            all.computeIfAbsent(verdict.obligation().claim(), k -> new LinkedHashMap<>())
                    .computeIfAbsent(column, k -> new ArrayList<>())
                    .add(verdict);
        }
        Map<String, Map<String, String>> rows = new LinkedHashMap<>();
        all.forEach((claim, cells) -> {
            Map<String, String> row = new LinkedHashMap<>();
            cells.forEach((column, some) -> row.put(column, cell(some)));
            rows.put(claim, row);
        });
        return new ProofTable(List.copyOf(columns), rows);
    }

    /** Formats verdicts as a table with one row per claim, after a legend of the numbered columns. */
    public static List<String> lines(List<ProofVerdict> verdicts) {
        ProofTable table = of(verdicts);
        List<String> lines = new ArrayList<>();
        int width = table.rows.keySet().stream().mapToInt(String::length).max().orElse(0);
        StringBuilder head = new StringBuilder(" ".repeat(width));
        int number = 0;
        for (String column : table.columns) {
            lines.add(String.format(Locale.ROOT, "%2d  %s", ++number, column));
            head.append(String.format(Locale.ROOT, "%7d", number));
        }
        lines.add("");
        lines.add(head.toString());
        table.rows.forEach((claim, cells) -> {
            StringBuilder line = new StringBuilder(claim).append(" ".repeat(width - claim.length()));
            for (String column : table.columns) {
                line.append(String.format(Locale.ROOT, "%7s", cells.getOrDefault(column, "")));
            }
            lines.add(line.toString());
        });
        return lines;
    }

    private static String column(Obligation obligation) {
        if (!obligation.action().isEmpty()) {
            return obligation.action();
        }
        return obligation.situation() instanceof Situation.Step ? "other steps" : "in one state";
    }

    private static String cell(List<ProofVerdict> verdicts) {
        if (verdicts.stream().allMatch(ProofVerdict::isReused)) {
            return "reused";
        } else if (verdicts.stream().allMatch(ProofVerdict::isProved)) {
            double seconds =
                    verdicts.stream().mapToDouble(ProofVerdict::seconds).sum();
            return String.format(Locale.ROOT, "%.2f", seconds);
        }
        return verdicts.stream().anyMatch(verdict -> verdict.result() == ProofVerdict.Result.OPEN) ? "OPEN" : "LIMIT";
    }
}
