package dev.checkedraft.schedule;

import dev.checkedraft.text.TextException;
import dev.checkedraft.text.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A cluster and the decisions that drive it. For the Java core, this determines the run completely: the same schedule
 * always gives the same run.
 *
 * @param setup the cluster
 * @param decisions the decisions, in order
 */
public record Schedule(Setup setup, List<Decision> decisions) {
    /** The maximum size of a schedule file, in bytes. */
    private static final int MAX_BYTES = 16 << 20;

    public Schedule {
        decisions = List.copyOf(decisions);
    }

    /** The number of decisions. */
    public int size() {
        return decisions.size();
    }

    /** The text form, so that a failing test prints the schedule to reproduce it. */
    @Override
    public String toString() {
        return text();
    }

    /** The text form: a few lines that describe the cluster, then one line per decision. */
    public String text() {
        return ScheduleText.print(this, List.of());
    }

    /**
     * Parses the text form. Empty lines and {@code #} comments are ignored.
     *
     * @throws ScheduleFormatException if it is malformed; the message names the line
     */
    public static Schedule parse(String text) {
        return ScheduleText.parse(text);
    }

    /**
     * Reads a schedule from a file.
     *
     * @throws ScheduleFormatException if it is malformed; the message names the file and line
     */
    public static Schedule load(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = TextInput.utf8(Files.newInputStream(file))) {
            bytes = in.readNBytes(MAX_BYTES + 1);
        } catch (TextException e) {
            throw new ScheduleFormatException(file + ": " + e.getMessage(), e);
        }
        if (bytes.length > MAX_BYTES) {
            throw new ScheduleFormatException(file + ": expected a schedule of at most " + MAX_BYTES + " bytes", null);
        }
        try {
            return parse(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString());
        } catch (CharacterCodingException e) {
            throw new ScheduleFormatException(
                    file + ": expected UTF-8, found another encoding (iconv -f ENCODING -t UTF-8 rewrites it)", e);
        } catch (ScheduleFormatException e) {
            throw new ScheduleFormatException(file + ":" + e.getMessage(), e);
        }
    }

    /**
     * Writes the schedule to a file, creating the directory if necessary.
     *
     * @param comment comment lines that describe the schedule; may be empty
     */
    public void save(Path file, String comment) throws IOException {
        save(file, comment, List.of());
    }

    /**
     * Writes the schedule to a file, with comments beside its decisions.
     *
     * @param notes a line of comment for each decision, or for the first ones; empty for a decision without one
     */
    public void save(Path file, String comment, List<String> notes) throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        if (directory != null) {
            Files.createDirectories(directory);
        }
        StringBuilder out = new StringBuilder();
        comment.lines()
                .forEach(line -> out.append("# ".concat(line).stripTrailing()).append('\n'));
        Files.writeString(file, out.append(ScheduleText.print(this, notes)));
    }
}
