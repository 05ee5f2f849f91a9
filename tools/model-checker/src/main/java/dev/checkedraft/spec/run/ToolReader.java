package dev.checkedraft.spec.run;

import dev.checkedraft.spec.result.Match;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Parses the messages that TLC prints with {@code -tool}. Each is enclosed in marker lines with a numeric code and a
 * class. Messages can be nested, and output without markers, from the parser or the spec's Print, can occur between
 * them.
 */
final class ToolReader {
    private static final Pattern START = Pattern.compile("^(.*)@!@!@STARTMSG (-?\\d+):(\\d+) @!@!@\\s*$");
    private static final Pattern END = Pattern.compile("^@!@!@ENDMSG (-?\\d+) @!@!@\\s*$");

    /** The {@link Message#code()} of a line outside all messages. */
    static final int PLAIN = -1;

    /**
     * A message.
     *
     * @param code TLC's code for it (tlc2.output.EC), or {@link #PLAIN}
     * @param kind 0 information, 1 error, 2 bug in TLC, 3 warning, 4 state
     * @param text the text without markers and nested messages
     */
    record Message(int code, int kind, String text) {
        boolean isError() {
            return kind == 1 || kind == 2;
        }

        boolean isWarning() {
            return kind == 3;
        }
    }

    private record Open(int code, int kind, StringBuilder text) {}

    private final Consumer<Message> sink;
    private final Deque<Open> open = new ArrayDeque<>();

    ToolReader(Consumer<Message> sink) {
        this.sink = sink;
    }

    /** Processes the next line of output, without its terminator. */
    void line(String line) {
        Match start = Match.find(START, line).orElse(null);
        if (start != null) {
            if (!start.text(1).isBlank()) {
                plain(start.text(1));
            }
            open.push(new Open(start.integer(2), start.integer(3), new StringBuilder()));
        } else if (END.matcher(line).matches() && !open.isEmpty()) {
            close(open.pop());
        } else {
            plain(line);
        }
    }

    /** Delivers incomplete messages, because TLC was stopped while printing them. */
    void end() {
        while (!open.isEmpty()) {
            close(open.pop());
        }
    }

    private void plain(String line) {
        Open innermost = open.peek();
        if (innermost == null) {
            sink.accept(new Message(PLAIN, 0, line));
        } else {
            innermost.text().append(line).append('\n');
        }
    }

    private void close(Open message) {
        sink.accept(new Message(
                message.code(), message.kind(), message.text().toString().stripTrailing()));
    }
}
