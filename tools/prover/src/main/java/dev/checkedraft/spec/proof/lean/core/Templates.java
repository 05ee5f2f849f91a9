package dev.checkedraft.spec.proof.lean.core;

import static dev.checkedraft.spec.proof.lean.core.Unsupported.require;

import com.sun.source.tree.Tree;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The Lean text for each operator and JDK method that the core or the kernel uses; see {@code Trusted/Core/Jdk.lean}.
 * Each {@code #} stands for the next operand, so all operands are evaluated once and in Java's order.
 */
final class Templates {
    /** The template for each Java operator, by its name in javac's {@code Tree.Kind}. */
    static final Map<String, String> OPERATORS = table("""
            PLUS PLUS_ASSIGNMENT POSTFIX_INCREMENT = (# + #)
            MINUS POSTFIX_DECREMENT = (# - #)
            MULTIPLY = (# * #)
            DIVIDE = (← Jdk.divide # #)
            XOR = (Jdk.xor # #)
            UNSIGNED_RIGHT_SHIFT = (Jdk.shiftRight # #)
            LESS_THAN = (decide (# < #))
            LESS_THAN_EQUAL = (decide (# ≤ #))
            GREATER_THAN = (decide (# > #))
            GREATER_THAN_EQUAL = (decide (# ≥ #))
            EQUAL_TO = (decide (# = #))
            NOT_EQUAL_TO = (decide (# ≠ #))
            CONDITIONAL_AND = (← Jdk.cond # (do pure #) (pure false))
            CONDITIONAL_OR = (← Jdk.cond # (pure true) (do pure #))
            """);

    /**
     * The templates for JDK methods without side effects, and for the initial contents of new collections, by
     * signature.
     */
    static final Map<String, String> QUERIES = table("""
            Math.max(long,long) = (max # #)
            Math.min(long,long) = (min # #)
            Math.addExact(long,long) = (← Jdk.long (# + #))
            Math.addExact(int,int) = (← Jdk.int (# + #))
            Math.subtractExact(long,long) = (← Jdk.long (# - #))
            Math.toIntExact(long) = (← Jdk.toIntExact #)
            Long.remainderUnsigned(long,long) = (← Jdk.remainderUnsigned # #)
            Objects.checkFromToIndex(int,int,int) = (← Jdk.checkFromToIndex # # #)
            String.length() List.size() Set.size() = (Jdk.size #)
            String.isEmpty() List.isEmpty() Collection.isEmpty() = (decide (Jdk.size # = 0))
            String.charAt(int) = (Int.ofNat (← Jdk.get # #))
            List.get(int) = (← Jdk.get # #)
            List.contains(Object) Set.contains(Object) Collection.contains(Object) = (Jdk.contains # #)
            List.subList(int,int) = (← Jdk.subList # # #)
            List.of() List.<init>() TreeSet.<init>() ArrayDeque.<init>() = []
            List.of(Object) = [#]
            List.of(Object,Object) = [#, #]
            List.of(Object[]) List.copyOf(Collection) List.<init>(Collection) Array.clone() = #
            List.<init>(int) = (← Jdk.withCapacity #)
            List.toArray(Object[]) = (← Jdk.toArray # #)
            TreeSet.<init>(Collection) = (Jdk.insertAll [] #)
            TreeMap.<init>() = (fun _ => none)
            Map.get(Object) = (# #)
            Deque.getFirst() = (← Jdk.get # 0)
            function.LongSupplier.getAsLong() = (← read_clock #)
            """);

    /**
     * The templates for JDK methods that modify a collection, by signature. Each gives the new content of its first
     * operand. These methods may be called only as statements.
     */
    static final Map<String, String> UPDATES = table("""
            List.add(Object) Deque.addLast(Object) = (# ++ [#])
            List.addAll(Collection) = (# ++ #)
            List.remove(Object) = (List.erase # #)
            List.clear() = (List.take 0 #)
            Arrays.sort(long[]) Arrays.sort(Object[]) = (Jdk.sortBy id #)
            Set.add(Object) = (Jdk.insert # #)
            Set.addAll(Collection) = (Jdk.insertAll # #)
            Map.put(Object,Object) = (Jdk.put # # #)
            Map.remove(Object) = (Jdk.remove # #)
            Deque.removeFirst() = (← Jdk.removeRange # 0 1)
            """);

    private Templates() {}

    static String operator(Tree tree) {
        String template = OPERATORS.get(tree.getKind().name());
        if (template == null) {
            throw Unsupported.syntax(tree);
        }
        return template;
    }

    static String query(String signature) {
        String template = QUERIES.get(signature);
        if (template == null) {
            throw new Unsupported("this call of " + signature);
        }
        return template;
    }

    static String fill(String template, String... operands) {
        String[] parts = template.split("#", -1);
        require(parts.length == operands.length + 1, "this number of operands");
        StringBuilder text = new StringBuilder(parts[0]);
        for (int k = 0; k < operands.length; k++) {
            text.append(operands[k]).append(parts[k + 1]);
        }
        return text.toString();
    }

    static <T> String join(List<? extends T> items, Function<T, String> print) {
        return items.stream().map(print).collect(Collectors.joining());
    }

    private static Map<String, String> table(String text) {
        Map<String, String> table = new HashMap<>();
        for (String line : text.lines().toList()) {
            String[] sides = line.split(" = ", 2);
            for (String key : sides[0].split(" ", -1)) {
                table.put(key, sides[1]);
            }
        }
        return Map.copyOf(table);
    }
}
