package dev.checkedraft.spec.syntax;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Finds bulleted lists whose alignment depends on the tab width. TLA+ counts eight columns, and many editors show fewer. */
public final class TabAlignment {
    private static final Pattern JUNCTION = Pattern.compile("/\\\\|\\\\/|[∧∨]");

    /** Matches the end of text after which {@code /\} or {@code \/} is a list bullet rather than an infix operator. */
    private static final Pattern BEFORE_BULLET =
            Pattern.compile("(?:^|=>|->|[=:(\\[~/\\\\∧∨≜⇒¬]|\\b(?:IN|IF|THEN|ELSE))$");

    /** The position of a bullet with tab widths 2, 4 and 8. */
    private record Columns(int two, int four, int eight) {
        Columns after(String text) {
            return new Columns(end(two, text, 2), end(four, text, 4), end(eight, text, 8));
        }

        boolean dependsOnTabWidth(Columns other) {
            return eight == other.eight ? four != other.four : two == other.two || four == other.four;
        }
    }

    private TabAlignment() {}

    /**
     * A warning for the first bullet whose alignment depends on the tab width; empty if there is none.
     *
     * @param source the text's name in the warning
     */
    public static List<String> warnings(String text, String source) {
        List<String> lines = text.contains("\t") ? text.lines().toList() : List.of();
        String[] codes = TlaText.code(String.join("\n", lines)).split("\n", -1);
        Map<Columns, Integer> earlier = new LinkedHashMap<>();
        for (int line = 0; line < lines.size(); line++) {
            if (codes[line].matches("\\w.*(==|≜).*")) {
                earlier.clear();
            }
            Columns own = new Columns(0, 0, 0);
            int measured = 0;
            for (MatchResult junction : JUNCTION.matcher(codes[line]).results().toList()) {
                // Measure only from the previous junction, so that a long line takes linear time.
                own = own.after(lines.get(line).substring(measured, junction.start()));
                String code = codes[line].substring(measured, junction.start()).strip();
                measured = junction.start();
                Map<Columns, Integer> comparable = code.isEmpty() ? earlier : Map.of();
                for (Map.Entry<Columns, Integer> other : comparable.entrySet()) {
                    if (own.dependsOnTabWidth(other.getKey())) {
                        return List.of(source + ":" + (line + 1) + ": warning: whether this " + junction.group()
                                + " aligns with the bullet in line " + other.getValue()
                                + " depends on the tab width, which is 8 in TLA+: replace the tabs with spaces");
                    }
                }
                if (BEFORE_BULLET.matcher(code).find()) {
                    earlier.put(own, line + 1);
                }
            }
        }
        return List.of();
    }

    private static int end(int start, String text, int tab) {
        return text.codePoints().reduce(start, (column, c) -> c == '\t' ? column + tab - column % tab : column + 1);
    }
}
