package dev.checkedraft.replay;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Corrupts files at random, as a broken disk or an attacker might: parts are removed, repeated, replaced and moved. */
public final class MutatedBytes {
    private static final List<String> PIECES = List.of(
            "\"",
            "{",
            "}",
            "[",
            "]",
            ":",
            ",",
            "null",
            "NaN",
            "-1",
            "1e9",
            "99999999999999999999",
            "2147483647",
            "\n",
            "\r\n",
            "\\u0000",
            "\"n1\"",
            "\"event\"",
            "\"Restart\"",
            "\"votedFor\":null",
            "\uFEFF",
            "\u0000",
            "[[[[[[[[[[[[[[",
            "true",
            "{\"a\":{\"a\":{\"a\":1}}}");

    /** Numbers for terms and indexes, some of which overflow when added. */
    private static final List<String> NUMBERS = List.of(
            "0",
            "1",
            "2",
            "3",
            "10000",
            "5000000",
            "1073741823",
            "1073741824",
            "2147483646",
            "2147483647",
            "-2147483648",
            "9223372036854775808",
            "1e400");

    private static final Pattern NUMBER = Pattern.compile("\":([0-9]+)");

    private final Random random;

    private MutatedBytes(Random random) {
        this.random = random;
    }

    /** The bytes after this many random changes. */
    public static byte[] of(byte[] bytes, int changes, Random random) {
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        for (int k = 0; k < changes && !text.isEmpty(); k++) {
            text = new MutatedBytes(random).changed(text);
        }
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    private String changed(String text) {
        int at = random.nextInt(text.length());
        int to = Math.min(text.length(), at + random.nextInt(30));
        return switch (random.nextInt(7)) {
            case 0 -> text.substring(0, at) + (char) random.nextInt(256) + text.substring(at + 1);
            case 1 -> text.substring(0, at) + text.substring(to);
            case 2 -> text.substring(0, at) + oneOf(PIECES) + text.substring(to);
            case 3 -> text.substring(0, to) + text.substring(at);
            case 4 -> text.substring(0, at);
            case 5 -> numberChanged(text);
            default -> lineMoved(text);
        };
    }

    private String numberChanged(String text) {
        List<MatchResult> numbers = NUMBER.matcher(text).results().toList();
        if (numbers.isEmpty()) {
            return text;
        }
        MatchResult number = oneOf(numbers);
        return text.substring(0, number.start(1)) + oneOf(NUMBERS) + text.substring(number.end(1));
    }

    private String lineMoved(String text) {
        List<String> lines = new ArrayList<>(text.lines().toList());
        String line = lines.remove(random.nextInt(lines.size()));
        if (random.nextBoolean()) {
            lines.add(random.nextInt(lines.size() + 1), line);
        }
        return String.join("\n", lines);
    }

    private <T> T oneOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
