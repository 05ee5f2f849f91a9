package dev.checkedraft.spec.invariant;

import dev.checkedraft.spec.proof.syntax.TlaText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tla2sany.semantic.StringNode;
import tla2sany.st.Location;

/**
 * A user's text, without the lines that make it a module. It has nothing that the parser would accept and no check would
 * look at, such as an assumption.
 */
final class FormulaText {
    /** With this, and a line of = at its end, a file opens in an editor. */
    private static final Pattern HEAD = Pattern.compile(
            "\\s*+(?:-{4,}\\s*MODULE\\s+\\w+\\s*-{4,})?\\s*+(?:EXTENDS\\b((?:\\s*\\w+\\s*,){0,50}\\s*\\w+))?");

    private static final Pattern END = Pattern.compile("={4}[=\\s]*");

    /** The head of an operator, a function or an infix operator. */
    private static final Pattern DEFINITIONS =
            Pattern.compile("[\\s-]*+((?:RECURSIVE|THEOREM|LEMMA|PROPOSITION|COROLLARY)\\b"
                    + "|\\w+\\s*(\\([\\w\\s,()]*\\)|\\[[^=]*])?\\s*=="
                    + "|\\w+\\s*(\\\\[a-z]+\\s|\\(.{1,2}\\)|[^\\w\\s.'=#(\\[]{1,4})\\s*\\w+\\s*==)");

    private static final Pattern STATEMENT =
            Pattern.compile("\\b(AXIOM|ASSUME|ASSUMPTION|USE|HIDE|VARIABLES?|CONSTANTS?|INSTANCE|MODULE|EXTENDS)\\b");

    /** No other module uses this one, so LOCAL has no effect, and an instance of a standard module is like EXTENDS. */
    private static final Pattern LOCAL = Pattern.compile(
            "\\bLOCAL\\b|(?<!==\\s{0,80})\\bINSTANCE\\s+(" + String.join("|", FormulaModule.STANDARD) + ")\\b");

    private static final Pattern FOREIGN = Pattern.compile("[^\\x20-\\x7E\\n\\f]");
    private static final Pattern STRING = Pattern.compile("\" *\"");
    private static final Pattern PLACE = Pattern.compile(Formulas.MODULE + "\\.tla:(\\d+)(?::(\\d+))?");

    /** What a reader of text puts for bytes that it cannot decode. */
    private static final char UNDECODED = '\uFFFD';

    private final String source;
    private final String given;
    private final TlaText plain;
    private final List<String> extended = new ArrayList<>();
    private final String extension;
    private final String body;
    private final boolean hasNames;

    /**
     * Reads a text.
     *
     * @param source its name in messages
     * @throws IllegalArgumentException if a part of it would be ignored; the message has its place
     */
    FormulaText(String given, String source) {
        this.source = source;
        this.given = given;
        plain = new TlaText(given);
        String code = TlaText.code(plain.text());
        Matcher foreign = FOREIGN.matcher(code);
        if (foreign.find()) {
            throw new IllegalArgumentException(place(source, code, foreign.start()) + ": " + unread(foreign.group()));
        }
        Matcher head = HEAD.matcher(code);
        int from = head.lookingAt() ? head.end() : 0;
        String modules = head.group(1);
        if (modules != null) {
            extended.addAll(List.of(modules.strip().split("\\s*,\\s*", -1)));
        }
        extension = modules == null ? source : place(source, code, head.start(1));
        int to = end(code, source);
        StringBuilder kept = new StringBuilder(ascii(plain.text(), code, source).substring(0, to));
        kept.replace(0, from, code.substring(0, from).replaceAll("\\S", " "));
        for (Matcher local = LOCAL.matcher(code).region(from, to); local.find(); ) {
            kept.replace(local.start(), local.end(), local.group().replaceAll("\\S", " "));
            String standard = local.group(1);
            if (standard != null) {
                extended.add(standard);
            }
        }
        body = kept.toString();
        String rest = TlaText.code(body);
        Matcher statement = STATEMENT.matcher(rest);
        if (statement.find()) {
            throw new IllegalArgumentException(
                    place(source, code, statement.start()) + ": " + statement.group()
                            + " is not supported here: "
                            + (statement.group().equals("MODULE")
                                    ? "write one module, and make any text before its header a comment"
                                    : "write only definitions, such as Name == formula, over the variables and constants of the spec"));
        }
        hasNames = rest.isBlank() || DEFINITIONS.matcher(rest).lookingAt();
    }

    private static int end(String code, String source) {
        Matcher end = END.matcher(code);
        if (!end.find()) {
            return code.length();
        } else if (end.end() < code.length()) {
            throw new IllegalArgumentException(place(source, code, end.end())
                    + ": unexpected text after the ==== that ends the module: move it up, or make it a comment");
        }
        return end.start();
    }

    private static String unread(String character) {
        return character.charAt(0) == UNDECODED
                ? "invalid encoding outside comments: save the file as UTF-8 or UTF-16"
                : String.format(
                        Locale.ROOT,
                        "the character U+%04X (%s) is not valid in TLA+: write it in ASCII",
                        character.codePointAt(0),
                        Character.getName(character.codePointAt(0)));
    }

    /** SANY reads only ASCII in strings. It gets a ? for each other character, and {@link #string} has the original. */
    private static String ascii(String text, String code, String source) {
        STRING.matcher(code).results().forEach(string -> {
            if (text.substring(string.start(), string.end()).indexOf(UNDECODED) >= 0) {
                throw new IllegalArgumentException(
                        place(source, code, string.start()) + ": " + unread(String.valueOf(UNDECODED)));
            }
        });
        StringBuilder ascii = new StringBuilder(text.length());
        text.chars().forEach(c -> ascii.append(c > '~' || c == '\t' ? '?' : (char) c));
        return ascii.toString();
    }

    private static String place(String source, String text, int index) {
        return source + ":" + text.substring(0, index + 1).lines().count();
    }

    String source() {
        return source;
    }

    /** The text for SANY, to be put from the second line of a module on. */
    String body() {
        return body;
    }

    /** Whether it begins with a definition, and not with a formula. */
    boolean hasNames() {
        return hasNames;
    }

    /** The modules after EXTENDS. */
    List<String> extended() {
        return List.copyOf(extended);
    }

    /** The place of the EXTENDS. */
    String extension() {
        return extension;
    }

    /** Lines of the module, as the user wrote them. */
    List<String> lines(Location at) {
        return given.lines()
                .limit(at.endLine() - 1L)
                .skip(Math.max(0, at.beginLine() - 2))
                .toList();
    }

    /** A string of the body, as the user wrote it. */
    String string(StringNode node) {
        Location at = node.getLocation();
        String line = plain.text().split("\n", -1)[at.beginLine() - 2];
        String written = line.substring(at.beginColumn(), at.endColumn() - 1);
        StringBuilder string = new StringBuilder(node.getRep().toString());
        int from = 0;
        for (int k = 0; k < string.length(); k++) {
            boolean isEscape = written.charAt(from) == '\\';
            if (!isEscape) {
                string.setCharAt(k, written.charAt(from));
            }
            from += isEscape ? 2 : 1;
        }
        return string.toString();
    }

    /** A message in which places in the module are places in the user's text. */
    String located(String message) {
        return PLACE.matcher(message).replaceAll(place -> {
            int line = Math.max(1, Integer.parseInt(String.valueOf(place.group(1))) - 1);
            String column = place.group(2);
            return Matcher.quoteReplacement(source + ":" + line
                    + (column == null ? "" : ":" + plain.writtenColumn(line, Integer.parseInt(column))));
        });
    }
}
