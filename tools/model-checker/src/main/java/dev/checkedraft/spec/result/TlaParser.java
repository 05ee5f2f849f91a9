package dev.checkedraft.spec.result;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Parses values in the format in which TLC prints them, on one or several lines. */
final class TlaParser {
    /** The maximum size of unevaluated intervals that are expanded to sets. */
    private static final int MAX_INTERVAL = 10_000;

    /** A string, a number or name, an operator, or any other character. */
    private static final Pattern TOKEN =
            Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*+\"|-?\\w+|<<|>>|\\|->|:>|@@|\\.\\.|\\S");

    private final Deque<String> tokens;

    private TlaParser(String text) {
        tokens = new ArrayDeque<>(
                TOKEN.matcher(text).results().map(MatchResult::group).toList());
    }

    /**
     * Parses a text that consists of exactly one value.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    static TlaValue parse(String text) {
        TlaParser parser = new TlaParser(text);
        TlaValue value = parser.value();
        expect(parser.tokens.isEmpty(), "the end");
        return value;
    }

    private TlaValue value() {
        String token = next();
        if (token.length() > 1 && token.startsWith("\"")) {
            return new TlaValue.Str(token.substring(1, token.length() - 1).translateEscapes());
        }
        return switch (token) {
            case "TRUE", "FALSE" -> new TlaValue.Bool(token.equals("TRUE"));
            case "{" -> new TlaValue.Set(new LinkedHashSet<>(elements("}")));
            case "<<" -> new TlaValue.Tuple(elements(">>"));
            case "[" -> new TlaValue.Struct(pairs(() -> name(next()), "|->", ",", "]"));
            case "(" -> new TlaValue.Function(pairs(this::value, ":>", "@@", ")"));
            default -> token.matches("-?\\d+") ? number(Integer.parseInt(token)) : new TlaValue.Atom(name(token));
        };
    }

    private List<TlaValue> elements(String close) {
        List<TlaValue> elements = new ArrayList<>();
        while (!takeIf(close)) {
            expect(elements.isEmpty() || takeIf(","), close);
            elements.add(value());
        }
        return elements;
    }

    private <K> Map<K, TlaValue> pairs(Supplier<K> keys, String arrow, String separator, String close) {
        Map<K, TlaValue> pairs = new LinkedHashMap<>();
        do {
            K key = keys.get();
            expect(takeIf(arrow), arrow);
            pairs.put(key, value());
        } while (takeIf(separator));
        expect(takeIf(close), close);
        return pairs;
    }

    /** Returns an integer, or the interval that starts with it, which is a set. */
    private TlaValue number(int low) {
        if (!takeIf("..")) {
            return new TlaValue.Int(low);
        }
        long high = Integer.parseInt(next());
        expect(high - low < MAX_INTERVAL, "a smaller interval");
        LinkedHashSet<TlaValue> elements = new LinkedHashSet<>();
        for (long element = low; element <= high; element++) {
            elements.add(new TlaValue.Int((int) element));
        }
        return new TlaValue.Set(elements);
    }

    private static String name(String token) {
        expect(token.matches("\\w+"), "a name");
        return token;
    }

    private String next() {
        expect(!tokens.isEmpty(), "more text");
        return tokens.remove();
    }

    private boolean takeIf(String token) {
        return token.equals(tokens.peek()) && tokens.remove(token);
    }

    private static void expect(boolean found, String what) {
        if (!found) {
            throw new IllegalArgumentException("expected " + what);
        }
    }
}
