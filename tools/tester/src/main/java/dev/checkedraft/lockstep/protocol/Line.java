package dev.checkedraft.lockstep.protocol;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A tokenized input or answer of the lockstep protocol.
 *
 * @param head the first token: an input's name, or {@code ok}, {@code invalid} or {@code broken}
 * @param tokens the positional tokens: an input's arguments, or an answer's flags
 * @param fields the {@code key=value} tokens, in order
 */
public record Line(String head, List<String> tokens, Map<String, String> fields) {
    public static final String OK = "ok";
    public static final String INVALID = "invalid";
    public static final String BROKEN = "broken";

    /** Starts a comment in an answer. Comments are not compared. */
    public static final String COMMENT = " # ";

    /** Tokenizes a line, ignoring its comment. */
    public static Line of(String text) {
        String line = text.stripTrailing();
        String head = headOf(line);
        List<String> tokens = new ArrayList<>();
        Map<String, String> fields = new LinkedHashMap<>();
        char[] characters = line.toCharArray();
        int end = head.length();
        while (end < characters.length) {
            int start = end + 1;
            if (characters[start] == '#' && text.startsWith(COMMENT, end)) {
                return of(text.substring(0, end));
            }
            int equalsSign = findInToken(characters, start, '=');
            end = findInToken(characters, equalsSign, ' ');
            if (equalsSign == end) {
                tokens.add(line.substring(start, end));
            } else {
                fields.put(line.substring(start, equalsSign), line.substring(equalsSign + 1, end));
            }
        }
        return new Line(head, tokens, fields);
    }

    /** The position of the wanted character in the current token, or else the end of the token. */
    private static int findInToken(char[] characters, int from, char wanted) {
        for (int k = from; k < characters.length; k++) {
            if (characters[k] == wanted || characters[k] == ' ') {
                return k;
            }
        }
        return characters.length;
    }

    /** The first token, without the cost of splitting the rest. */
    public static String headOf(String text) {
        int space = text.indexOf(' ');
        return space < 0 ? text : text.substring(0, space);
    }

    /** Removes an answer's comment and trailing whitespace, such as the carriage return that Windows adds. */
    public static String withoutComment(String answer) {
        int comment = answer.indexOf(COMMENT);
        return (comment < 0 ? answer : answer.substring(0, comment)).stripTrailing();
    }

    public boolean isOk() {
        return head.equals(OK);
    }

    public boolean isAnswer() {
        return isOk() || head.equals(INVALID) || head.equals(BROKEN);
    }

    /** Whether this input starts a server, which replaces the previous one. */
    public boolean startsServer() {
        return head.equals("open") || head.equals("rejoin");
    }

    /** The argument at a position, counted from 0. */
    public String argument(int position) {
        if (position >= tokens.size()) {
            throw new BadLineException("another argument", toString());
        }
        return tokens.get(position);
    }

    public boolean has(String flag) {
        return tokens.contains(flag);
    }

    public String field(String key) {
        String value = fields.get(key);
        if (value == null) {
            throw new BadLineException("the field " + key, toString());
        }
        return value;
    }

    /** The items of a list field; empty if the field is absent. */
    public List<String> items(String key) {
        return Tokens.items(fields.getOrDefault(key, Tokens.NONE));
    }

    /** The line, with its fields after its other tokens. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(head);
        tokens.forEach(token -> text.append(' ').append(token));
        fields.forEach((key, value) -> text.append(' ').append(key).append('=').append(value));
        return text.toString();
    }
}
