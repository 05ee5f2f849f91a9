package dev.checkedraft.spec.proof.expression;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Prints an {@link Expr} as one line of TLA+. Bound names are made unique, since TLA+ lets no name shadow another. */
public final class ExprText {
    /** Separates a bound name from the number that tells it from others with the same name. */
    public static final String NUMBERED = "#";

    /** The level of a name, a call or anything in brackets, which never needs parentheses. */
    private static final int ATOM = 9;

    /** @param level an operand needs parentheses unless its own level is higher */
    private record Infix(String sign, int level) {}

    private static final Map<String, Infix> INFIX = Map.ofEntries(
            infix("=>", "=>", 1),
            infix("\\equiv", "<=>", 1),
            infix(Expr.AND, "/\\", 2),
            infix(Expr.OR, "\\/", 2),
            infix("=", "=", 4),
            infix("/=", "#", 4),
            infix("<", "<", 4),
            infix(">", ">", 4),
            infix("\\leq", "<=", 4),
            infix("\\geq", ">=", 4),
            infix("\\in", "\\in", 4),
            infix("\\notin", "\\notin", 4),
            infix("\\subseteq", "\\subseteq", 4),
            infix("\\union", "\\cup", 5),
            infix("\\intersect", "\\cap", 5),
            infix("\\", "\\", 5),
            infix("..", "..", 5),
            infix("+", "+", 6),
            infix("-", "-", 6),
            infix("*", "*", 6),
            infix("\\div", "\\div", 6),
            infix("%", "%", 6),
            infix("\\o", "\\o", 6),
            infix("$CartesianProd", "\\X", 6));

    private static final Map<String, String> PREFIX = Map.of(
            Expr.NOT,
            "~",
            "DOMAIN",
            "DOMAIN ",
            "SUBSET",
            "SUBSET ",
            "UNION",
            "UNION ",
            "-.",
            "-",
            "UNCHANGED",
            "UNCHANGED ");

    private static final Map<String, String> QUANTIFIERS =
            Map.of(Expr.FORALL, "\\A ", Expr.EXISTS, "\\E ", "$BoundedChoose", "CHOOSE ");

    private final Set<String> free;

    /** The printed name of each bound name in scope. */
    private final Map<String, String> scope;

    private ExprText(Set<String> free, Map<String, String> scope) {
        this.free = free;
        this.scope = scope;
    }

    private static Map.Entry<String, Infix> infix(String operator, String sign, int level) {
        return Map.entry(operator, new Infix(sign, level));
    }

    public static boolean isBound(String name) {
        return name.contains(NUMBERED) && !name.startsWith("\"");
    }

    static String of(Expr expr) {
        return new ExprText(expr.parts().map(Expr::operator).collect(Collectors.toSet()), Map.of()).print(expr);
    }

    /** Like {@link #of}, in parentheses unless the expression is safe as any operand. */
    public static String operand(Expr expr) {
        return level(expr) == ATOM ? of(expr) : "(" + of(expr) + ")";
    }

    private static int level(Expr expr) {
        Infix infix = INFIX.get(expr.operator());
        if (infix != null) {
            return infix.level;
        } else if (PREFIX.containsKey(expr.operator())) {
            return expr.is(Expr.NOT) ? 3 : 5;
        }
        return QUANTIFIERS.containsKey(expr.operator()) || expr.is(Expr.IF) ? 0 : ATOM;
    }

    private String above(int level, Expr expr) {
        return level(expr) > level ? print(expr) : "(" + print(expr) + ")";
    }

    private String list(List<Expr> all) {
        return all.stream().map(this::print).collect(Collectors.joining(", "));
    }

    private String print(Expr expr) {
        List<Expr> args = expr.arguments();
        Infix infix = INFIX.get(expr.operator());
        String prefix = PREFIX.get(expr.operator());
        if (infix != null) {
            return args.stream()
                    .map(arg -> above(infix.level, arg))
                    .collect(Collectors.joining(" " + infix.sign + " "));
        } else if (prefix != null) {
            return prefix + above(ATOM - 1, args.getFirst());
        } else if (!expr.bound().isEmpty()) {
            return binding(expr);
        }
        return switch (expr.operator()) {
            case Expr.APPLY -> above(ATOM - 1, args.get(0)) + "[" + print(args.get(1)) + "]";
            case Expr.FIELD -> above(ATOM - 1, args.get(0)) + "." + args.get(1).operator();
            case "'" -> above(ATOM - 1, args.get(0)) + "'";
            case Expr.IF -> "IF " + print(args.get(0)) + " THEN " + print(args.get(1)) + " ELSE " + print(args.get(2));
            case Expr.EXCEPT ->
                "[" + print(args.get(0)) + " EXCEPT ![" + print(args.get(1)) + "] = " + print(args.get(2)) + "]";
            case "$SetEnumerate" -> "{" + list(args) + "}";
            case "$Tuple" -> "<<" + list(args) + ">>";
            case "$SetOfFcns" -> "[" + print(args.get(0)) + " -> " + print(args.get(1)) + "]";
            case Expr.RECORD, Expr.RECORDS ->
                expr.fields().entrySet().stream()
                        .map(field ->
                                field.getKey() + (expr.is(Expr.RECORD) ? " |-> " : " : ") + print(field.getValue()))
                        .collect(Collectors.joining(", ", "[", "]"));
            default ->
                args.isEmpty()
                        ? scope.getOrDefault(expr.operator(), expr.operator())
                        : expr.operator() + "(" + list(args) + ")";
        };
    }

    private String binding(Expr expr) {
        Map<String, String> inner = new HashMap<>(scope);
        List<String> bounds = new ArrayList<>();
        for (String name : expr.bound()) {
            String base = name.split(NUMBERED, 2)[0];
            String fresh = base;
            for (int k = 2; inner.containsValue(fresh) || free.contains(fresh); k++) {
                fresh = base + k;
            }
            // A name that is bound again inside its own scope stays taken.
            inner.put(NUMBERED + inner.size(), fresh);
            inner.put(name, fresh);
            bounds.add(fresh + " \\in " + above(3, expr.argument(bounds.size())));
        }
        String head = String.join(", ", bounds);
        ExprText within = new ExprText(free, inner);
        Expr body = expr.arguments().getLast();
        return switch (expr.operator()) {
            case "$SubsetOf" -> "{" + head + " : " + within.print(body) + "}";
            case "$SetOfAll" -> "{" + within.above(4, body) + " : " + head + "}";
            case "$FcnConstructor" -> "[" + head + " |-> " + within.print(body) + "]";
            default -> QUANTIFIERS.get(expr.operator()) + head + " : " + within.print(body);
        };
    }
}
