package dev.checkedraft.spec.proof.translation;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes random formulas by the rules of grammar.txt, which says how they are written. */
final class Grammar {
    private static final Pattern HOLE = Pattern.compile("`([^` ]+)([^`]*)`");
    private static final Pattern NAME = Pattern.compile("\\$([a-z])");

    /** The types for {@code ?}. */
    private static final List<String> ANY = List.of(
            "Bool",
            "Int",
            "Server",
            "Vote",
            "Text",
            "Value",
            "Entry",
            "Message",
            "Pair",
            "Servers",
            "Ints",
            "Entries",
            "Messages",
            "Pairs",
            "Groups",
            "Counts",
            "Numbers",
            "Log");

    private record Rule(String operator, List<Object> pieces) {}

    /** A place for an expression of a type, which may contain some names. */
    private record Hole(String type, Map<String, String> names) {}

    private final Map<String, List<Rule>> rules = new LinkedHashMap<>();
    /** How deep the simplest expression of each type is. */
    private final Map<String, Integer> depths = new HashMap<>();

    private final Random random;
    private int names;

    Grammar(Random random) throws IOException {
        this.random = random;
        try (InputStream in = Grammar.class.getResourceAsStream("grammar.txt")) {
            new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .forEach(this::read);
        }
        depths.put("?", 1);
        for (int depth = 1; depths.size() < ANY.size() + 1; depth++) {
            int most = depth;
            ANY.stream()
                    .filter(type -> !depths.containsKey(type))
                    .filter(type -> rules.get(type).stream().anyMatch(rule -> depth(rule, type) <= most))
                    .toList()
                    .forEach(type -> depths.put(type, most));
        }
        depths.put(Formula.STEP, 2);
    }

    private void read(String line) {
        String[] columns = line.split(" \\| ", 3);
        List<Object> pieces = new ArrayList<>();
        String text = columns[2].strip();
        Matcher hole = HOLE.matcher(text);
        int from = 0;
        while (hole.find()) {
            pieces.add(text.substring(from, hole.start()));
            Map<String, String> bound = new LinkedHashMap<>();
            for (String name : hole.group(2).strip().split(" ", -1)) {
                if (!name.isEmpty()) {
                    bound.put(name.substring(0, 1), name.substring(2));
                }
            }
            pieces.add(new Hole(hole.group(1), bound));
            from = hole.end();
        }
        pieces.add(text.substring(from));
        rules.computeIfAbsent(columns[0].strip(), type -> new ArrayList<>()).add(new Rule(columns[1].strip(), pieces));
    }

    private int depth(Rule rule, String type) {
        return 1
                + rule.pieces.stream()
                        .filter(Hole.class::isInstance)
                        .map(hole -> ((Hole) hole).type)
                        .mapToInt(of -> depths.getOrDefault(of.equals("*") ? type : of, 100))
                        .max()
                        .orElse(0);
    }

    /** A random expression, mostly so deep at most, that may contain these names of servers. */
    Formula formula(int depth, List<String> servers) {
        names = 0;
        Map<String, String> scope = new HashMap<>();
        servers.forEach(name -> scope.put(name, "Server"));
        return of(one(List.of("Bool", Formula.STEP, one(ANY), one(ANY))), depth, scope);
    }

    private <T> T one(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }

    /** @param scope the types of the names that the expression may contain */
    private Formula of(String type, int depth, Map<String, String> scope) {
        List<String> known = scope.keySet().stream()
                .filter(name -> scope.get(name).equals(type))
                .sorted()
                .toList();
        if (!known.isEmpty() && random.nextInt(depth <= 1 ? 4 : 8) < 3) {
            return new Formula(type, Formula.NAME, List.of(one(known)), Set.of());
        }
        int most = Math.max(depth, depths.get(type));
        List<Rule> possible = rules.get(type).stream()
                .filter(rule -> depth(rule, type) <= most)
                .toList();
        List<Rule> larger =
                possible.stream().filter(rule -> depth(rule, type) > 1).toList();
        List<Rule> some = larger.isEmpty() || random.nextInt(5) == 0 ? possible : larger;
        // Each operator is as frequent as the others, however many rules it has; those of any type are less so.
        List<Rule> ofAny = depth(rules.get("*").get(0), type) <= most && random.nextInt(6) == 0 ? rules.get("*") : some;
        List<String> operators = ofAny.stream().map(Rule::operator).distinct().toList();
        String operator = one(operators);
        Rule rule = one(
                ofAny.stream().filter(each -> each.operator.equals(operator)).toList());
        List<String> others = ANY.stream().filter(one -> depths.get(one) < most).toList();
        String any = others.isEmpty() ? "" : one(others);
        int number = names++;
        List<Object> pieces = new ArrayList<>();
        Set<String> bound = new HashSet<>();
        for (Object piece : rule.pieces) {
            if (piece instanceof Hole hole) {
                Map<String, String> inner = new HashMap<>(scope);
                hole.names.forEach((name, of) -> {
                    inner.put(name + number, of.equals("?") ? any : of);
                    bound.add(name + number);
                });
                String wanted = hole.type.equals("?") ? any : hole.type.equals("*") ? type : hole.type;
                pieces.add(of(wanted, most - 1, inner));
            } else {
                pieces.add(NAME.matcher((String) piece).replaceAll("$1" + number));
            }
        }
        return new Formula(type, rule.operator, pieces, bound);
    }
}
