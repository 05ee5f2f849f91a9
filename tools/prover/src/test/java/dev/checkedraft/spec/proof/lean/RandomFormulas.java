package dev.checkedraft.spec.proof.lean;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Generates formulas about a step from the rules of {@code formulas.txt}, which explains them. */
final class RandomFormulas {
    private static final Pattern PLACE = Pattern.compile("[$#]([A-Za-z])");

    private final Map<Character, List<String>> rules = new HashMap<>();
    private final Random random;
    private int names = 0;

    RandomFormulas(long seed) throws IOException {
        random = new Random(seed);
        for (String line : EditedSpec.resource("formulas.txt").lines().toList()) {
            if (line.matches("[A-Z] .*")) {
                rules.computeIfAbsent(line.charAt(0), type -> new ArrayList<>())
                        .add(line.substring(2).strip());
            }
        }
    }

    /** For each rule, some formulas whose value depends directly on an expression by that rule. */
    List<String> forEachRule(int count) {
        List<String> formulas = new ArrayList<>();
        for (char type : "BINPQF".toCharArray()) {
            for (String rule : rules.get(type)) {
                for (int k = 0; k < count && rule.contains("$"); k++) {
                    List<String> bound = List.of("Sx", "Sy");
                    String own = expand(rule, 1, bound);
                    String formula = switch (type) {
                        case 'B' -> own;
                        case 'I' -> "\\E half \\in (0 - 9)..9 : half + half = %s".formatted(own);
                        case 'N' -> "%s \\in %s".formatted(generate('I', 0, bound), own);
                        case 'P' -> "Sy \\in " + own;
                        case 'Q' ->
                            "LET q == %s IN IF q = << >> THEN TRUE ELSE q[Len(q)] + Len(q) \\in {1, 3, 5}"
                                    .formatted(own);
                        default -> "%s[Sy] > %s".formatted(own, generate('I', 0, bound));
                    };
                    formulas.add("%s Sx \\in Server : %s Sy \\in Server : %s"
                            .formatted(quantifier(), quantifier(), formula));
                }
            }
        }
        return formulas;
    }

    private String quantifier() {
        return random.nextBoolean() ? "\\A" : "\\E";
    }

    /** The first letter of a bound name is its type. */
    private String generate(char type, int depth, List<String> bound) {
        List<String> choices = new ArrayList<>(rules.getOrDefault(type, List.of()));
        if (depth <= 0 || random.nextBoolean()) {
            choices.removeIf(rule -> rule.replace("$S", "").contains("$"));
        }
        List<String> known =
                bound.stream().filter(name -> name.charAt(0) == type).toList();
        if (!known.isEmpty() && (choices.isEmpty() || random.nextInt(3) > 0)) {
            return known.get(known.size() - 1 - (random.nextBoolean() ? 0 : random.nextInt(known.size())));
        }
        return expand(choices.get(random.nextInt(choices.size())), depth - 1, bound);
    }

    private String expand(String rule, int depth, List<String> bound) {
        int number = names++;
        List<String> inner = new ArrayList<>(bound);
        return PLACE.matcher("(" + rule + ")").replaceAll(place -> {
            char letter = place.group(1).charAt(0);
            if (place.group().startsWith("#")) {
                inner.add("" + letter + number);
                return "" + letter + number;
            }
            List<String> visible = Character.isLowerCase(letter) ? inner : bound;
            return Matcher.quoteReplacement(generate(Character.toUpperCase(letter), depth, visible));
        });
    }
}
