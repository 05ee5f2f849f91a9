package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.translation.TranslatedSpec;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tla2sany.semantic.SemanticNode;

/** Checks that a proof assumes no more about constants than the module of each theorem does. */
final class Assumptions {
    /**
     * The ASSUMEs that a proof module may add, each with the constants that it defines. They give the size of a
     * majority, which exists for every number of servers, so they exclude no behavior.
     */
    private static final Map<String, List<String>> DEFINITIONS = Map.of(
            "\\A n \\in DOMAIN ElectionQuorum : /\\ 2 * ElectionQuorum[n] > n /\\ 2 * (ElectionQuorum[n] - 1) <= n"
                    + " /\\ CommitQuorum[n] = ElectionQuorum[n]",
            List.of("ElectionQuorum", "CommitQuorum"),
            "/\\ 2 * Majority > Cardinality(Server) /\\ 2 * (Majority - 1) <= Cardinality(Server)",
            List.of("Majority"));

    /** The types that the translation gives to constants, whether or not an ASSUME states them. */
    private static final Map<String, String> TYPES = Map.of(
            "OnAppend", "BOOLEAN", "Majority", "Int", "ElectionQuorum", "[Int -> Int]", "CommitQuorum", "[Int -> Int]");

    private Assumptions() {}

    /** The type hypotheses that the translation adds to these theorems, such as {@code Majority \in Int}. */
    static List<String> implicit(SpecTree proof, List<Theorem> theorems) {
        return theorems.stream()
                .flatMap(theorem -> proof.of(theorem.module).constants().stream())
                .filter(TYPES::containsKey)
                .distinct()
                .map(constant -> constant + " \\in " + TYPES.get(constant))
                .toList();
    }

    /** Checks that the plan's module has every ASSUME that the translation or the plan relies on. */
    static void checkStated(SpecTree tree, Plan plan) throws IOException {
        List<String> unstated = unstated(tree);
        if (!unstated.isEmpty()) {
            throw new IOException(plan.root() + ".tla: the proof needs ASSUME " + unstated.get(0));
        }
        Set<String> used = new LinkedHashSet<>(plan.assumptions());
        plan.refinements().forEach(refinement -> used.addAll(refinement.assumptions()));
        for (String name : used) {
            if (!tree.assumptions().contains(name)) {
                throw new IOException(plan.root() + ".tla has no ASSUME " + name + ", which the plan uses");
            }
        }
    }

    /**
     * Checks that a theorem's own module has the ASSUMEs that the translation relies on, and those named in
     * {@code used}. An ASSUME from {@link #DEFINITIONS} is exempt if it defines only constants that the module lacks.
     */
    static void checkFor(Theorem theorem, SpecTree proof, List<String> used) {
        SpecTree spec = proof.of(theorem.module);
        List<String> unstated = unstated(spec);
        if (!unstated.isEmpty()) {
            throw theorem.error("the proof needs ASSUME " + unstated.get(0) + " in the theorem's module");
        }
        for (String name : used) {
            SemanticNode formula = proof.assumption(name);
            if (!spec.assumes(formula) && !isDefinition(formula, proof, spec)) {
                throw theorem.error(
                        "the proof assumes " + name + ", but the theorem does not: move that ASSUME to its module");
            }
        }
    }

    private static List<String> unstated(SpecTree tree) {
        Set<String> stated = tree.assumed();
        return TranslatedSpec.ASSUMED.entrySet().stream()
                .filter(needed -> tree.knows(needed.getKey()))
                .flatMap(needed -> needed.getValue().stream())
                .filter(formula -> !stated.contains(formula))
                .sorted()
                .toList();
    }

    private static boolean isDefinition(SemanticNode formula, SpecTree proof, SpecTree spec) {
        List<String> constants = DEFINITIONS.get(proof.parsedText(formula));
        return constants != null && constants.stream().noneMatch(spec::knows) && Nodes.isStandard(formula);
    }
}
