package dev.checkedraft.drive.transcript;

import dev.checkedraft.drive.transcript.RunTranscript.Exchange;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.JsonFields;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Reads and writes the file of a transcript: a schedule, followed by the servers' lines as comments. So the file is
 * also a schedule, which can be replayed with the Raft itself.
 *
 * <pre>
 * #transcript 1 {"protocol":3}
 * #1&gt; {"start":{"id":"n1",...}}
 * #1&lt; {"did":[],"state":{...}}
 * #2&gt; {"tick":{}}
 * #2&lt; {"did":[],"state":{...}}
 * #again 2 2 2
 * #3&gt; {"propose":{"value":"x"}}
 * #3! DIED exited with code 1 instead of an answer
 * </pre>
 *
 * <p>An exchange that occurs again is written only as its number.
 */
public final class TranscriptText {
    private static final String HEADING = "#transcript ";
    private static final String VERSION = "1 ";
    private static final String AGAIN = "#again";
    private static final Pattern FAILURE = Pattern.compile("(DIED|LATE|SLOW|MALFORMED|UNASKED) (.*)", Pattern.DOTALL);

    private final List<String> lines;
    /** The number of lines that were read. */
    private int position;

    private TranscriptText(List<String> lines, int position) {
        this.lines = lines;
        this.position = position;
    }

    /** The text of a schedule, without a transcript that follows it. */
    public static String schedule(String text) {
        StringBuilder schedule = new StringBuilder();
        text.lines()
                .takeWhile(line -> !line.startsWith(HEADING))
                .forEach(line -> schedule.append(line).append('\n'));
        return schedule.toString();
    }

    /** Returns the file for a transcript of this schedule. */
    public static String format(String schedule, RunTranscript transcript) {
        StringBuilder text = new StringBuilder(schedule(schedule));
        text.append(HEADING + VERSION).append(oneLine(transcript.capabilities()));
        Map<Exchange, Integer> numbers = new HashMap<>();
        boolean isRepeating = false;
        for (Exchange exchange : transcript.exchanges()) {
            int number = numbers.size() + 1;
            Integer earlier = numbers.putIfAbsent(exchange, number);
            if (earlier != null) {
                text.append(isRepeating ? " " : "\n" + AGAIN + " ").append(earlier);
            } else {
                String outcome = exchange.failure() == null ? "< " : "! " + exchange.failure() + " ";
                text.append("\n#" + number + "> ").append(oneLine(exchange.input()));
                text.append("\n#" + number + outcome).append(oneLine(exchange.answer()));
            }
            isRepeating = earlier != null;
        }
        return text.append('\n').toString();
    }

    /** JSON may have a carriage return wherever it may have a space. */
    private static String oneLine(String line) {
        return line.replace('\r', ' ').replace('\n', ' ').stripTrailing();
    }

    /**
     * Reads the transcript in a file's text.
     *
     * @return null if the text is only a schedule
     * @throws IllegalArgumentException if it is malformed; the message begins with the number of the line
     */
    public static @Nullable RunTranscript parse(String text) {
        List<String> lines = text.lines().toList();
        int heading = (int) schedule(text).lines().count();
        return heading == lines.size() ? null : new TranscriptText(lines, heading).transcript();
    }

    private RunTranscript transcript() {
        String capabilities = after(HEADING + VERSION);
        List<Exchange> distinct = new ArrayList<>();
        List<Exchange> all = new ArrayList<>();
        while (position < lines.size()) {
            if (lines.get(position).isBlank()) {
                position++;
            } else if (nextBeginsWith(AGAIN)) {
                for (String number : after(AGAIN).strip().split(" +", -1)) {
                    all.add(earlier(number, distinct));
                }
            } else {
                Exchange exchange = exchange(distinct.size() + 1);
                distinct.add(exchange);
                all.add(exchange);
            }
        }
        return new RunTranscript(capabilities, all);
    }

    private Exchange earlier(String number, List<Exchange> distinct) {
        if (!number.matches("[1-9][0-9]{0,8}") || Integer.parseInt(number) > distinct.size()) {
            throw malformed("the number of an earlier input", number);
        }
        return distinct.get(Integer.parseInt(number) - 1);
    }

    private Exchange exchange(int number) {
        String input = after("#" + number + "> ");
        if (number == 1 && !Exchange.isStart(input)) {
            throw malformed("the input start", input);
        } else if (!nextBeginsWith("#" + number + "! ")) {
            return new Exchange(input, after("#" + number + "< "), null);
        }
        String text = after("#" + number + "! ");
        Matcher failure = FAILURE.matcher(text);
        if (!failure.matches()) {
            throw malformed("a failure of the process, such as DIED", text);
        }
        return new Exchange(
                input, String.valueOf(failure.group(2)), Failure.Kind.valueOf(String.valueOf(failure.group(1))));
    }

    private boolean nextBeginsWith(String prefix) {
        return position < lines.size() && (lines.get(position) + " ").startsWith(prefix);
    }

    /** Reads the next line, and returns what follows this prefix. */
    private String after(String prefix) {
        boolean matches = nextBeginsWith(prefix);
        String line = position < lines.size() ? lines.get(position) : "";
        position++;
        if (!matches) {
            throw malformed("a line that begins with \"" + prefix.strip() + "\"", line);
        }
        return line.substring(Math.min(prefix.length(), line.length())).stripTrailing();
    }

    private IllegalArgumentException malformed(String expected, String found) {
        String shown = position > lines.size() ? "the end of the file" : JsonFields.shorten(found);
        return new IllegalArgumentException(
                position + ": expected " + expected + ", found " + shown + "; record the transcript again");
    }
}
