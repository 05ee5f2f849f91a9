package dev.checkedraft.spec.proof.code;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes random methods by the rules of java-grammar.txt, which says how they are written. */
final class JavaGrammar {
    static final Path RESOURCES = Path.of("src/test/resources/dev/checkedraft/spec/proof/code");

    private static final Pattern HOLE = Pattern.compile("`([^`]*)`");
    private static final Set<String> STATEMENTS = Set.of("Program", "Body", "Do", "Read", "Change", "Branch", "Loop");
    private static final int NEVER = 100;

    /** @param rules those of the grammar by which it was made */
    record Program(String text, Set<String> rules) {}

    /** Code that is valid only in some places, such as a local variable. */
    private record Name(String text, String type) {}

    private final Map<String, List<String>> rules = new LinkedHashMap<>();

    /** How deep the simplest code of each type is, and that of each rule. */
    private final Map<String, Integer> depths = new HashMap<>();

    private final Random random;
    private int names;

    JavaGrammar(Random random) throws IOException {
        this.random = random;
        for (String line : Files.readString(RESOURCES.resolve("java-grammar.txt"))
                .replaceAll("\n +", " ")
                .lines()
                .toList()) {
            if (!line.isBlank() && !line.startsWith("#")) {
                String[] columns = line.split(" +\\| ", 2);
                rules.computeIfAbsent(columns[0], type -> new ArrayList<>()).add(columns[1]);
            }
        }
        for (int round = 0; round < 5; round++) {
            rules.forEach((type, own) -> own.forEach(rule -> {
                int inner = HOLE.matcher(rule)
                        .results()
                        .mapToInt(hole -> depths.getOrDefault(hole.group(1).split(" ", -1)[0], NEVER))
                        .max()
                        .orElse(0);
                depths.put(type + " | " + rule, inner + 1);
                depths.merge(type, inner + 1, Math::min);
            }));
        }
    }

    Set<String> rules() {
        Set<String> all = new TreeSet<>(depths.keySet());
        all.removeAll(rules.keySet());
        return all;
    }

    Program program() {
        names = 0;
        Set<String> used = new TreeSet<>();
        return new Program(of("Program", 7 + random.nextInt(3), List.of(), used), used);
    }

    private String of(String type, int depth, List<Name> scope, Set<String> used) {
        List<Name> known = scope.stream().filter(name -> name.type.equals(type)).toList();
        if (!known.isEmpty() && random.nextInt(depth <= 1 || type.endsWith("Var") || type.equals("Jump") ? 3 : 8) < 2) {
            // The innermost name is the most likely.
            return known.get(random.nextBoolean() ? known.size() - 1 : random.nextInt(known.size())).text;
        }
        // In a large expression, something almost always throws or overflows.
        int wanted = STATEMENTS.contains(type) ? depth : Math.min(depth, 2 + random.nextInt(3));
        int most = Math.max(depths.get(type), wanted);
        List<String> possible = rules.get(type).stream()
                .filter(rule -> depths.get(type + " | " + rule) <= most)
                .toList();
        String rule = possible.get(random.nextInt(possible.size()));
        used.add(type + " | " + rule);
        return HOLE.matcher(rule.replaceAll("\\$([a-z])", "$1" + names++)).replaceAll(hole -> {
            String[] words = hole.group(1).split(" ", -1);
            List<Name> inner = new ArrayList<>(scope);
            for (String word : List.of(words).subList(1, words.length)) {
                if (word.startsWith("-")) {
                    inner.removeIf(name -> word.equals("-") || word.equals("-" + name.type));
                } else {
                    String[] parts = word.split(":", -1);
                    List.of(parts).subList(1, parts.length).forEach(of -> inner.add(new Name(parts[0], of)));
                }
            }
            return Matcher.quoteReplacement(of(words[0], most - 1, inner, used).replace('@', ' '));
        });
    }
}
