package dev.checkedraft.spec.proof.translation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import tools.jackson.databind.ObjectMapper;

/** A plan for Generated.tla that asks at random for all that helps the solver. None of it may make a false claim provable. */
final class GeneratedPlan {
    private static final List<String> OPERATORS = List.of(
            "Plus", "IsReady", "Above", "Longer", "Top", "Same", "Stays", "After", "Reaches", "Grows", "Later",
            "Gains");
    private static final List<String> TOTAL = List.of("Plus", "IsReady", "Above", "Longer");
    private static final List<String> CHANGED = List.of("count", "flag", "ready", "queue", "number");
    private static final List<String> NUMBERS = List.of("0", "count", "Plus(1)", "Top(queue)", "queue[7]");
    private static final List<String> CASES = List.of("flag", "count > 1", "Top(queue) = 1", "FALSE", "ready = {}");

    private final List<String> named;
    private final List<String> closed;
    private final List<String> total;

    GeneratedPlan(Random random) {
        named = some(OPERATORS, 80, random);
        closed = some(named, 20, random);
        total = some(named.stream().filter(TOTAL::contains).toList(), 50, random);
    }

    /** The plan for the claims about these formulas; those that are "" are left out. */
    String json(List<Formula> formulas, List<String> claims) {
        List<Object> all = new ArrayList<>(List.of(Map.of("name", "TypeOK", "sort", "invariant")));
        for (int k = 0; k < claims.size(); k++) {
            if (!claims.get(k).isEmpty()) {
                all.add(claim("Claim" + k, formulas.get(k)));
            }
        }
        return new ObjectMapper()
                .writeValueAsString(Map.of(
                        "module",
                        "Generated",
                        "init",
                        "Init",
                        "next",
                        "ProofNext",
                        "actions",
                        "Next",
                        "kinds",
                        List.of("TypeOK"),
                        "defined",
                        List.of("TypeOK"),
                        "named",
                        named,
                        "closed",
                        closed,
                        "total",
                        total,
                        "claims",
                        all));
    }

    /** A formula gets the same help wherever it stands, so that a failure can be simplified. */
    private Map<String, Object> claim(String name, Formula formula) {
        Random random = new Random(formula.toString().hashCode());
        boolean isStep = formula.type().equals(Formula.STEP);
        Map<String, String> witnesses = new TreeMap<>();
        formula.all()
                .filter(GeneratedPlan::bindsNumber)
                .forEach(part -> some(NUMBERS, 10, random)
                        .forEach(
                                witness -> witnesses.put(part.bound().iterator().next(), witness)));
        Map<String, Object> help = Map.of(
                "action",
                isStep ? "Change" : "",
                "because",
                "of chance",
                "hints",
                some(NUMBERS, 10, random),
                "cases",
                some(CASES, 10, random));
        return Map.of(
                "name",
                name,
                "sort",
                isStep ? "step" : "consequence",
                "uses",
                List.of("TypeOK"),
                "hides",
                some(CHANGED, isStep ? 5 : 0, random),
                "opens",
                some(closed, 70, random),
                "witnesses",
                witnesses,
                "help",
                List.of(help));
    }

    private static boolean bindsNumber(Formula formula) {
        return List.of("\\A", "\\E").contains(formula.operator())
                && ((Formula) formula.pieces().get(1)).type().equals("Ints");
    }

    private static List<String> some(List<String> all, int percent, Random random) {
        return all.stream().filter(one -> random.nextInt(100) < percent).toList();
    }
}
