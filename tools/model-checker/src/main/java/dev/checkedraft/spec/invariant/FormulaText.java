package dev.checkedraft.spec.invariant;

import dev.checkedraft.spec.result.SourceText;
import dev.checkedraft.spec.syntax.TlaText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tla2sany.semantic.StringNode;
import tla2sany.st.Location;

/**
 * A user's formula text, with the module header, EXTENDS and closing line removed. It rejects statements that the parser
 * would accept but no check would use, such as ASSUME.
 */
final class FormulaText {
    /** The optional module header and EXTENDS. They are allowed so that a TLA+ editor can open the file. */
    private static final Pattern HEAD = Pattern.compile(
            "\\s*+(?:-{4,}\\s*MODULE\\s+\\w+\\s*-{4,})?\\s*+(?:EXTENDS\\b((?:\\s*\\w+\\s*,){0,50}\\s*\\w+))?");

    private static final Pattern END = Pattern.compile("={4}[=\\s]*");

    /** Matches the start of a definition or a theorem, as opposed to a bare formula. */
    private static final Pattern DEFINITIONS =
            Pattern.compile("[\\s-]*+((?:RECURSIVE|THEOREM|LEMMA|PROPOSITION|COROLLARY)\\b"
                    + "|\\w+\\s*(\\([\\w\\s,()]*\\)|\\[[^=]*])?\\s*=="
                    + "|\\w+\\s*(\\\\[a-z]+\\s|\\(.{1,2}\\)|[^\\w\\s.'=#(\\[]{1,4})\\s*\\w+\\s*==)");

    private static final Pattern STATEMENT =
            Pattern.compile("\\b(AXIOM|ASSUME|ASSUMPTION|USE|HIDE|VARIABLES?|CONSTANTS?|INSTANCE|MODULE|EXTENDS)\\b");

    /** Matches LOCAL, which has no effect here, and an INSTANCE of a standard module, which is treated like EXTENDS. */
    private static final Pattern LOCAL = Pattern.compile(
            "\\bLOCAL\\b|(?<!==\\s{0,80})\\bINSTANCE\\s+(" + String.join("|", FormulaModule.STANDARD) + ")\\b");

    private static final Pattern FOREIGN = Pattern.compile("[^\\x20-\\x7E\\n\\f]");
    private static final Pattern STRING = Pattern.compile("\" *\"");
    private static final Pattern PLACE = Pattern.compile(Formulas.MODULE + "\\.tla:(\\d+)(?::(\\d+))?");

    /** The Unicode replacement character, which a decoder substitutes for invalid bytes. */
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
     * @param source the text's name in error messages
     * @throws IllegalArgumentException if part of the text would be ignored; the message has the location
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

    /** Replaces each non-ASCII character with ?, since SANY accepts only ASCII strings. {@link #string} recovers the original. */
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

    /** The text to give to SANY, starting at line 2 of the generated module. */
    String body() {
        return body;
    }

    /** Whether the text begins with a definition, as opposed to a bare formula. */
    boolean hasNames() {
        return hasNames;
    }

    /** The modules after EXTENDS. */
    List<String> extended() {
        return List.copyOf(extended);
    }

    /** The location of the EXTENDS, for error messages; just the text's name if there is none. */
    String extension() {
        return extension;
    }

    /** The user's original lines for a location in the generated module. */
    List<String> lines(Location at) {
        return given.lines()
                .limit(at.endLine() - 1L)
                .skip(Math.max(0, at.beginLine() - 2))
                .toList();
    }

    /** The value of a string literal, with the non-ASCII characters that the user wrote. */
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

    /** Whether SANY gets a string with ? in place of some of its characters. */
    boolean hasNonAsciiStrings() {
        List<String> lines = ("\n" + body).lines().toList();
        return !withWrittenStrings(lines).equals(lines);
    }

    /** Restores the non-ASCII characters of the strings in the generated module's lines. */
    List<String> withWrittenStrings(List<String> module) {
        List<String> restored = new ArrayList<>(module);
        List<String> written = plain.text().lines().toList();
        List<String> code = TlaText.code(plain.text()).lines().toList();
        for (int k = 0; k < written.size() && k + 1 < module.size(); k++) {
            StringBuilder line = new StringBuilder(module.get(k + 1));
            for (Matcher string = STRING.matcher(code.get(k)); string.find() && string.end() <= line.length(); ) {
                line.replace(string.start(), string.end(), written.get(k).substring(string.start(), string.end()));
            }
            restored.set(k + 1, line.toString());
        }
        return restored;
    }

    /** The user's text in a range of the generated module, on one line. */
    String quoted(SourceText.Place range) {
        return range.lineIn(withWrittenStrings(("\n" + body).lines().toList()));
    }

    /** Restores the string that a parser error quotes, if the error is at a string of the user's text. */
    String withWrittenString(String error) {
        Matcher place = PLACE.matcher(error);
        if (!place.lookingAt() || place.group(2) == null) {
            return error;
        }
        int line = Integer.parseInt(String.valueOf(place.group(1)));
        int column = Integer.parseInt(String.valueOf(place.group(2)));
        List<String> code = ("\n" + TlaText.code(body)).lines().toList();
        for (Matcher string = STRING.matcher(line <= code.size() ? code.get(line - 1) : ""); string.find(); ) {
            if (string.start() == column - 1) {
                SourceText.Place range = new SourceText.Place(Formulas.MODULE, line, column, line, string.end());
                return error.replace(range.lineIn(("\n" + body).lines().toList()), quoted(range));
            }
        }
        return error;
    }

    /** Rewrites locations in a message from the generated module to the user's text. */
    String located(String message) {
        return PLACE.matcher(message).replaceAll(place -> {
            int line = Math.max(1, Integer.parseInt(String.valueOf(place.group(1))) - 1);
            String column = place.group(2);
            return Matcher.quoteReplacement(source + ":" + line
                    + (column == null ? "" : ":" + plain.writtenColumn(line, Integer.parseInt(column))));
        });
    }
}
