package dev.checkedraft.report.verify;

import dev.checkedraft.report.picture.Html;
import java.util.Locale;

/** Builds an HTML table. All cell contents are escaped. */
final class TextTable {
    private final StringBuilder head = new StringBuilder();
    private final StringBuilder rows = new StringBuilder();

    /** A cell's HTML. */
    record Cell(String html) {}

    TextTable(String... columns) {
        for (String column : columns) {
            head.append("<th scope=\"col\">").append(Html.escape(column)).append("</th>");
        }
    }

    /** A cell with a number. */
    static Cell number(String text) {
        return new Cell("<td class=\"number\">" + Html.escape(text) + "</td>");
    }

    /** A cell with the result of a check. */
    static Cell result(boolean holds, String text) {
        return new Cell("<td class=\"" + (holds ? "holds" : "fails") + "\">" + Html.escape(text) + "</td>");
    }

    /** A cell with a link to another part of the page. */
    static Cell link(String to, String text) {
        return new Cell("<td><a href=\"#" + Html.escape(to) + "\">" + Html.escape(text) + "</a></td>");
    }

    /** Adds a row, whose first cell is its header. */
    void row(Object... cells) {
        rows.append("<tr>");
        for (int k = 0; k < cells.length; k++) {
            rows.append(
                    k == 0 && cells[k] instanceof String name
                            ? "<th scope=\"row\">" + Html.escape(name) + "</th>"
                            : cell(cells[k]).html());
        }
        rows.append("</tr>\n");
    }

    private static Cell cell(Object value) {
        return switch (value) {
            case Double number -> number(String.format(Locale.ROOT, "%,.1f", number));
            case Number number -> number(String.format(Locale.ROOT, "%,d", number.longValue()));
            case Cell cell -> cell;
            default -> new Cell("<td>" + Html.escape(value.toString()) + "</td>");
        };
    }

    /** The table's HTML; empty if there are no rows. */
    String html(String caption) {
        return rows.isEmpty()
                ? ""
                : "<div class=\"wide\" tabindex=\"0\" role=\"region\" aria-label=\"" + Html.escape(caption)
                        + "\"><table><caption>"
                        + Html.escape(caption) + "</caption>\n<thead><tr>" + head + "</tr></thead>\n<tbody>\n" + rows
                        + "</tbody></table></div>\n";
    }
}
