package dev.checkedraft.spec.syntax;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * Converts TLA+ as users write it to the form that SANY reads: Unicode symbols become ASCII, and tabs become spaces.
 * Strings and line numbers are preserved.
 *
 * <p>The ASCII forms are wider than the symbols, and the meaning of a {@code /\} or {@code \/} list depends on its
 * alignment. So each column is widened by the same amount in all lines.
 */
public final class TlaText {
    /** Each Unicode symbol's ASCII form. A form ends in a space if it could otherwise merge with the next character. */
    private static final Map<Character, String> SYMBOLS = symbols(
            "∀\\A ",
            "∃\\E ",
            "∈\\in ",
            "∉\\notin ",
            "∧/\\",
            "∨\\/",
            "¬~",
            "⇒=>",
            "⟹=>",
            "⇔<=>",
            "⟺<=>",
            "≡<=>",
            "≠#",
            "≤<=",
            "⩽<=",
            "≥>=",
            "⩾>=",
            "⊆\\subseteq ",
            "∪\\cup ",
            "∩\\cap ",
            "∖\\ ",
            "∅{}",
            "×\\X ",
            "÷\\div ",
            "−-",
            "∘\\o ",
            "◦\\o ",
            "⟨<<",
            "⟩>>",
            "〈<<",
            "〉>>",
            "↦|->",
            "→->",
            "←<-",
            "≜==",
            "′'",
            "’'",
            "‥..",
            "□[]",
            "◻[]",
            "◇<>",
            "◊<>",
            "ℕNat ",
            "ℤInt ",
            "⊇\\supseteq ",
            "⊂\\subset ",
            "⊃\\supset ",
            "↝~>",
            "⇝~>",
            "⇸-+->",
            "⥅-+->",
            "⟶->",
            "⟵<-",
            "⟼|->",
            "∷::",
            "…...",
            "≔:=",
            "⩴::=",
            "⋄<>",
            "ℝReal ",
            "⋃UNION ",
            "≈\\approx ",
            "≍\\asymp ",
            "≅\\cong ",
            "≐\\doteq ",
            "≫\\gg ",
            "≪\\ll ",
            "≺\\prec ",
            "≻\\succ ",
            "⪯\\preceq ",
            "≼\\preceq ",
            "⪰\\succeq ",
            "≽\\succeq ",
            "∝\\propto ",
            "∼\\sim ",
            "≃\\simeq ",
            "⊏\\sqsubset ",
            "⊐\\sqsupset ",
            "⊑\\sqsubseteq ",
            "⊒\\sqsupseteq ",
            "⊓\\sqcap ",
            "⊔\\sqcup ",
            "⊎\\uplus ",
            "⊕\\oplus ",
            "⊖\\ominus ",
            "⊙\\odot ",
            "⊘\\oslash ",
            "⊗\\otimes ",
            "◯\\bigcirc ",
            "●\\bullet ",
            "⋆\\star ",
            "⋅\\cdot ",
            "≀\\wr ",
            "⊢|-",
            "⊨|=",
            "⊣-|",
            "⫤=|",
            "‖||",
            "‼!!",
            "⁇??",
            "⁺^+");

    private static final int TAB = 8;

    private final String text;

    /** For each line of the converted text, the original column of each character, counted from 0. */
    private final List<List<Integer>> columns = new ArrayList<>();

    public TlaText(String written) {
        String even = withPlainSpaces(written.replace("\r\n", "\n").replace('\r', '\n'));
        String[] lines = even.split("\n", -1);
        String[] codes = code(even).split("\n", -1);
        int[] starts = starts(codes);
        List<String> widened = new ArrayList<>();
        for (int k = 0; k < lines.length; k++) {
            List<Integer> origins = new ArrayList<>();
            widened.add(widened(lines[k], codes[k], starts, origins));
            columns.add(origins);
        }
        text = String.join("\n", widened);
    }

    public String text() {
        return text;
    }

    /** Maps a position in the converted {@link #text} back to its original column. Lines and columns start at 1. */
    public int writtenColumn(int line, int column) {
        boolean isInText = line >= 1
                && line <= columns.size()
                && column >= 1
                && column <= columns.get(line - 1).size();
        return isInText ? columns.get(line - 1).get(column - 1) + 1 : column;
    }

    private static Map<Character, String> symbols(String... pairs) {
        Map<Character, String> symbols = new HashMap<>();
        for (String pair : pairs) {
            symbols.put(pair.charAt(0), pair.substring(1));
        }
        return symbols;
    }

    /**
     * Normalizes a text so that each character before code takes one column. It expands tabs, removes invisible
     * characters and replaces unusual spaces in code, and replaces non-ASCII characters in comments that precede code
     * on their line.
     */
    private static String withPlainSpaces(String text) {
        String code = code(text);
        StringBuilder plain = new StringBuilder();
        int lineStart = 0;
        boolean isString = false;
        for (int at = 0; at < text.length(); at++) {
            char c = text.charAt(at);
            boolean isCode = code.charAt(at) == c;
            isString = c != '\n' && isString != (code.charAt(at) == '"');
            if (isString) {
                plain.append(c);
            } else if (!isCode && c > '~' && precedesCode(code, at)) {
                plain.append(Character.isLowSurrogate(c) ? "" : "?");
            } else if (c == '\t') {
                plain.append(" ".repeat(TAB - (plain.length() - lineStart) % TAB));
            } else if (isCode && Character.isSpaceChar(c)) {
                plain.append(' ');
            } else if (!isCode || Character.getType(c) != Character.FORMAT) {
                plain.append(c);
            }
            lineStart = c == '\n' ? plain.length() : lineStart;
        }
        return plain.toString();
    }

    private static boolean precedesCode(String code, int from) {
        int at = from;
        while (at < code.length() && (code.charAt(at) == ' ' || code.charAt(at) == '\t')) {
            at++;
        }
        return at < code.length() && code.charAt(at) != '\n';
    }

    /**
     * The first line, counted from 0, that SANY may read differently than its author; -1 if there is none. Such a line
     * has a string with a backquote or anything but printable ASCII, or a non-ASCII character before code.
     *
     * @param isUsed selects the lines that matter. Other lines may have non-ASCII strings, which shift only their own
     *     columns
     */
    static int firstAmbiguousLine(String text, IntPredicate isUsed) {
        String code = code(text);
        int line = 0;
        boolean isString = false;
        for (int at = 0; at < text.length(); at++) {
            char c = text.charAt(at);
            isString = c != '\n' && isString != (code.charAt(at) == '"');
            // For SANY, a backquote in a string quotes all text up to the next prime.
            if ((isString && (c < ' ' || c == '`'))
                    || (c > '~' && (isString ? isUsed.test(line) : precedesCode(code, at)))) {
                return line;
            }
            line += c == '\n' ? 1 : 0;
        }
        return -1;
    }

    /** For each original column, its position after every earlier column is widened to fit its longest ASCII form. */
    private static int[] starts(String[] codes) {
        int[] widths =
                new int[Arrays.stream(codes).mapToInt(String::length).max().orElse(0)];
        Arrays.fill(widths, 1);
        for (String code : codes) {
            for (int at = 0; at < code.length(); at++) {
                widths[at] = Math.max(
                        widths[at], SYMBOLS.getOrDefault(code.charAt(at), " ").length());
            }
        }
        int[] starts = new int[widths.length];
        for (int at = 1; at < starts.length; at++) {
            starts[at] = starts[at - 1] + widths[at - 1];
        }
        return starts;
    }

    /**
     * Converts one line to ASCII, and adds each character's original column to {@code origins}. Only bullets and the
     * line's first token are moved to their widened columns, since no other position affects the meaning.
     */
    private static String widened(String line, String code, int[] starts, List<Integer> origins) {
        StringBuilder out = new StringBuilder();
        int first = code.length() - code.stripLeading().length();
        for (int at = 0; at < line.length(); at++) {
            String form = SYMBOLS.getOrDefault(code.charAt(at), line.substring(at, at + 1));
            if (at == first || isBullet(form, 0) || isBullet(code, at)) {
                out.append(" ".repeat(starts[at] - out.length()));
            }
            out.append(form);
            while (origins.size() < out.length()) {
                origins.add(at);
            }
        }
        return out.toString();
    }

    private static boolean isBullet(String code, int at) {
        return code.startsWith("/\\", at) || code.startsWith("\\/", at);
    }

    /**
     * Replaces comments, which may be nested, and the contents of strings by spaces. The text's length and line breaks
     * are preserved.
     */
    public static String code(String text) {
        StringBuilder code = new StringBuilder(text);
        int at = 0;
        while (at < text.length()) {
            if (text.charAt(at) == '"') {
                int end = endOfString(text, at + 1);
                blank(code, at + 1, end);
                at = end + 1;
            } else if (text.startsWith("(*", at) || text.startsWith("\\*", at)) {
                int end = endOfComment(text, at);
                blank(code, at, end);
                at = end;
            } else {
                at += isBullet(text, at) || text.startsWith("//", at) ? 2 : 1;
            }
        }
        return code.toString();
    }

    private static int endOfString(String text, int from) {
        int at = from;
        while (at < text.length() && text.charAt(at) != '"' && text.charAt(at) != '\n') {
            at += text.charAt(at) == '\\' ? 2 : 1;
        }
        return Math.min(at, text.length());
    }

    private static int endOfComment(String text, int from) {
        if (text.charAt(from) == '\\') {
            int end = text.indexOf('\n', from);
            return end < 0 ? text.length() : end;
        }
        int at = from + 2;
        int depth = 1;
        while (depth > 0 && at < text.length()) {
            int change = text.startsWith("(*", at) ? 1 : text.startsWith("*)", at) ? -1 : 0;
            depth += change;
            at += change == 0 ? 1 : 2;
        }
        return at;
    }

    private static void blank(StringBuilder text, int from, int to) {
        for (int at = from; at < to; at++) {
            if (text.charAt(at) != '\n') {
                text.setCharAt(at, ' ');
            }
        }
    }
}
