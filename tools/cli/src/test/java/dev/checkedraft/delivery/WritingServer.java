package dev.checkedraft.delivery;

import dev.checkedraft.delivery.Delivery.Layout;
import dev.checkedraft.delivery.Delivery.Step;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.zip.GZIPOutputStream;

/** Carries out a {@link Delivery} in a directory, as a server and logrotate would, and remembers what it has written. */
public final class WritingServer {
    private final Path directory;
    private final Layout layout;

    /** The whole trace, in ASCII. */
    private final String text;

    private final Path first;
    private int written;

    /** The file that the server has open. */
    private Path open;

    private int renames;

    /** For each part, the number of lines before it. */
    private final List<Long> linesBefore = new ArrayList<>(List.of(0L));

    /** The files that were created and renamed while the validator did not look. */
    private final Set<Path> unseen = new HashSet<>();

    private boolean wasCopied;
    private boolean hasSeenLog = true;
    private long seenBytes;
    private boolean wasTruncated;

    /** Creates the first file, which is empty. */
    public WritingServer(Path directory, Layout layout, List<String> trace) throws IOException {
        this.directory = directory;
        this.layout = layout;
        text = String.join("\n", trace) + "\n";
        first = Files.createFile(layout == Layout.LOG ? directory.resolve("t.ndjson") : part(directory, 1));
        open = first;
        if (layout == Layout.NODE) {
            Files.createFile(directory.resolve("trace-waiting"));
        }
    }

    private static Path part(Path directory, int number) {
        return directory.resolve(String.format(Locale.ROOT, "trace-%06d.ndjson", number));
    }

    /** The file to validate. */
    public Path first() {
        return first;
    }

    /** Takes a step. For a step of the validator, only notes that the validator has looked. */
    public void take(Step step) throws IOException {
        switch (step.kind()) {
            case WRITE_LINES -> writeLines(step.amount());
            case WRITE_BYTES -> writeUpTo(written + step.amount() * step.amount());
            case ROTATE -> rotate(step.amount() % 3 != 0);
            case RENAME_COPY -> renameAndCopy();
            case SHRED -> compressAndShred();
            case MARK -> writeMark();
            case REOPEN -> reopen();
            case TRUNCATE -> truncate();
            case NEIGHBOR -> addNeighbor(step.amount());
            case POLL, READ -> {
                hasSeenLog = Files.exists(first);
                seenBytes = hasSeenLog ? Files.size(first) : 0;
            }
        }
    }

    private void writeLines(int count) throws IOException {
        for (int k = 0; k < count && written < text.length(); k++) {
            writeUpTo(text.indexOf('\n', written) + 1);
        }
    }

    private void writeUpTo(int end) throws IOException {
        String more = text.substring(written, Math.min(end, text.length()));
        Files.writeString(open, more, StandardOpenOption.APPEND);
        written += more.length();
    }

    private void finishLine() throws IOException {
        if (written == 0 || text.charAt(written - 1) != '\n') {
            writeLines(1);
        }
    }

    /** @param creates whether logrotate creates the new file, or leaves that to the server */
    private void rotate(boolean creates) throws IOException {
        if (layout != Layout.LOG) {
            finishLine();
            linesBefore.add(written().lines().count());
            Path next = part(directory, linesBefore.size());
            if (Files.exists(next)) {
                Files.delete(next); // a neighbor
            }
            open = Files.createFile(next);
        } else if (Files.exists(first)) {
            Path renamed = Files.move(first, directory.resolve("t.ndjson." + ++renames));
            open = open.equals(first) ? renamed : open;
            if (!hasSeenLog) {
                unseen.add(renamed);
            }
            hasSeenLog = false;
            seenBytes = 0;
            if (creates) {
                Files.createFile(first);
            }
        }
    }

    private void renameAndCopy() throws IOException {
        if (layout == Layout.LOG && open.equals(first)) {
            wasCopied = true;
            rotate(true);
            Path temporary = Files.move(open, directory.resolve("t.ndjson.tmp"));
            Files.copy(temporary, open);
            Files.delete(temporary);
            reopen();
        }
    }

    /** A file that the validator has not seen with any contents would vanish without a sign. */
    private void compressAndShred() throws IOException {
        if (layout == Layout.LOG && open.equals(first) && seenBytes > 0) {
            wasTruncated = true;
            wasCopied = true;
            rotate(true);
            Path compressed = Path.of(open + ".gz");
            try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(compressed))) {
                Files.copy(open, out);
            }
            Files.write(open, new byte[(int) Files.size(open) + 4096], StandardOpenOption.WRITE);
            Files.delete(open);
            reopen();
        }
    }

    private void writeMark() throws IOException {
        if (layout != Layout.NODE && Files.size(open) == 0 && (written == 0 || text.charAt(written - 1) == '\n')) {
            Files.writeString(open, "\uFEFF");
            writeLines(1);
        }
    }

    private void reopen() throws IOException {
        if (layout == Layout.LOG) {
            open = Files.exists(first) ? first : Files.createFile(first);
        }
    }

    /** A truncation leaves no sign unless the validator has seen something in the file that does not come again. */
    private void truncate() throws IOException {
        if (layout == Layout.LOG && open.equals(first) && seenBytes > (renames == 0 ? 10 : 400)) {
            Files.writeString(first, "");
            wasTruncated = true;
        } else if (layout == Layout.NODE) {
            String part = Files.readString(open);
            int kept = part.lastIndexOf('\n') + 1;
            Files.writeString(open, part.substring(0, kept));
            written -= part.length() - kept;
        }
    }

    /** Adds another run's trace: whole, half written, empty, or with other output before its header. */
    private void addNeighbor(int variety) throws IOException {
        String other = text.substring(0, text.indexOf('\n') + 1);
        String contents = List.of(other, other.substring(0, 20), "", "Running test 2\n" + other)
                .get(variety % 4);
        if (layout == Layout.LOG) {
            Files.writeString(directory.resolve("t-" + variety + ".ndjson"), variety % 2 == 0 ? other : "");
            Files.writeString(directory.resolve("t.ndjson.out"), contents);
        } else if (layout == Layout.PARTS) {
            Files.writeString(part(directory, linesBefore.size() + 1 + variety % 3 * 100), contents);
        }
    }

    /** All that the server has written. */
    public String written() {
        return text.substring(0, written);
    }

    /** Whether the file that the server has open holds no more than the start of a line. */
    public boolean hasOnlyBegunPart() throws IOException {
        return layout == Layout.PARTS && !Files.readString(open).contains("\n");
    }

    /** Whether logrotate has rotated the trace in such a way that the validator cannot be sure to have seen all lines. */
    public boolean mayHaveLostLines() throws IOException {
        for (Path file : unseen) {
            if (Files.size(file) > 0) {
                return true;
            }
        }
        return wasTruncated || wasCopied;
    }

    /** Translates a line of a file to a line of all that was written. */
    public long line(String file, long line) {
        for (int k = 0; k < linesBefore.size(); k++) {
            if (Path.of(file).equals(part(directory, k + 1))) {
                return linesBefore.get(k) + line;
            }
        }
        return line;
    }
}
