package dev.checkedraft.replay.eval;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * An expression or action as a tree of operators: the intermediate form between TLC's syntax tree and a
 * {@link CompiledExpression}. It can be written as text, such as {@code next(role,variable(role))}. Names and numbers
 * are trees without arguments.
 */
record ExpressionTree(String operator, List<ExpressionTree> arguments) {
    static ExpressionTree of(String operator, ExpressionTree... arguments) {
        return new ExpressionTree(operator, List.of(arguments));
    }

    /** A name or number, as an argument. */
    static ExpressionTree of(Object word) {
        return new ExpressionTree(word.toString(), List.of());
    }

    ExpressionTree argument(int index) {
        return arguments.get(index);
    }

    /** The argument at this position, which must be a name. */
    String name(int index) {
        return argument(index).operator;
    }

    /** The argument at this position, which must be a number. */
    int number(int index) {
        return Integer.parseInt(name(index));
    }

    @Override
    public String toString() {
        return arguments.isEmpty()
                ? operator
                : arguments.stream()
                        .map(ExpressionTree::toString)
                        .collect(Collectors.joining(",", operator + "(", ")"));
    }

    /** Parses text written by {@link #toString}. */
    static ExpressionTree parse(String text) {
        List<ExpressionTree> outer = new ArrayList<>();
        read(text, 0, outer);
        return outer.get(0);
    }

    /**
     * Parses comma-separated trees into {@code trees}. Returns the position of the closing parenthesis, or the text's
     * end.
     */
    private static int read(String text, int from, List<ExpressionTree> trees) {
        int at = from;
        while (true) {
            int begin = at;
            while (at < text.length() && "(,)".indexOf(text.charAt(at)) < 0) {
                at++;
            }
            String operator = text.substring(begin, at);
            List<ExpressionTree> arguments = new ArrayList<>();
            if (at < text.length() && text.charAt(at) == '(') {
                at = read(text, at + 1, arguments) + 1;
            }
            trees.add(new ExpressionTree(operator, arguments));
            if (at == text.length() || text.charAt(at) == ')') {
                return at;
            }
            at++;
        }
    }
}
