package dev.checkedraft.spec.proof.smt;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An S-expression, the syntax of SMT-LIB: a word or a list. */
public sealed interface SExpression {
    record Word(String word) implements SExpression {}

    record Group(List<SExpression> parts) implements SExpression {}

    default String word() {
        throw new IllegalArgumentException("expected an atom, found " + this);
    }

    default List<SExpression> parts() {
        throw new IllegalArgumentException("expected a list, found " + this);
    }

    default SExpression part(int k) {
        return parts().get(k);
    }

    /** The word with which a list begins; "" if there is none. */
    default String head() {
        return !parts().isEmpty() && part(0) instanceof Word first ? first.word() : "";
    }

    Pattern TOKEN = Pattern.compile(";[^\n]*|\\s+|[()]|\\|[^|]*\\||[^\\s()|;]+");

    /** Parses all S-expressions in a text. */
    static List<SExpression> read(String text) {
        List<List<SExpression>> open = new ArrayList<>();
        open.add(new ArrayList<>());
        Matcher token = TOKEN.matcher(text);
        while (token.find()) {
            String word = token.group();
            if (word.equals("(")) {
                open.add(new ArrayList<>());
            } else if (word.equals(")")) {
                SExpression done = new Group(List.copyOf(open.removeLast()));
                open.getLast().add(done);
            } else if (!word.startsWith(";") && !word.isBlank()) {
                open.getLast().add(new Word(word.startsWith("|") ? word.substring(1, word.length() - 1) : word));
            }
        }
        if (open.size() != 1) {
            throw new IllegalArgumentException("a parenthesis is missing");
        }
        return open.get(0);
    }
}
