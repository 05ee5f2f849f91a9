package dev.checkedraft.report.picture;

import dev.checkedraft.spec.manifest.Resources;
import dev.checkedraft.text.PrintableText;

/** Resource loading and escaping for HTML pages. */
public final class Html {
    private Html() {}

    /** Reads a resource for a page, by its path below dev/checkedraft. */
    public static String resource(String name) {
        return Resources.text(Html.class, "/dev/checkedraft/" + name);
    }

    /** Escapes text for use in elements and quoted attributes. */
    public static String escape(String text) {
        return PrintableText.lines(text)
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;")
                .replace("'", "&#39;");
    }
}
