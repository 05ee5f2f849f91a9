package dev.checkedraft.report.picture;

import dev.checkedraft.text.PrintableText;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Resource loading and escaping for HTML pages. */
public final class Html {
    private Html() {}

    /** Reads a resource for a page, by its path below dev/checkedraft. */
    public static String resource(String name) {
        try (InputStream in = Html.class.getResourceAsStream("/dev/checkedraft/" + name)) {
            if (in == null) {
                throw new IllegalStateException("not packaged: " + name);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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
