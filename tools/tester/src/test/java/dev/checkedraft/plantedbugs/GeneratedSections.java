package dev.checkedraft.plantedbugs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The parts of a file that tests write, each between a begin comment and an end comment. */
public final class GeneratedSections {
    private GeneratedSections() {}

    /** The text of a section. */
    public static String read(Path file, String section) throws IOException {
        String text = Files.readString(file);
        String begin = "<!-- begin " + section + " -->\n";
        int from = text.indexOf(begin);
        int to = text.indexOf("<!-- end " + section + " -->");
        if (from < 0 || to < from) {
            throw new IOException(file + " has no section " + section);
        }
        return text.substring(from + begin.length(), to).strip();
    }

    /** Puts a text in the place of a section; the file must have it. */
    public static void write(Path file, String section, String text) throws IOException {
        String begin = "<!-- begin " + section + " -->\n";
        String end = "<!-- end " + section + " -->";
        String old = Files.readString(file);
        int from = old.indexOf(begin);
        int to = old.indexOf(end);
        if (from < 0 || to < from) {
            throw new IOException(file + " has no section " + section);
        }
        Files.writeString(
                file, old.substring(0, from + begin.length()) + "\n" + text.strip() + "\n\n" + old.substring(to));
    }
}
