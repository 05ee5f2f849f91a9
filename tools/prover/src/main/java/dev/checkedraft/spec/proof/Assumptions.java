package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.translation.Assumption;
import dev.checkedraft.spec.proof.translation.SpecConstants;
import dev.checkedraft.spec.proof.translation.TranslatedSpec;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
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

    /** The types that the translation gives to built-in constants, whether or not an ASSUME states them. */
    private static final Map<String, String> TYPES = Map.of(
            "OnAppend", "BOOLEAN", "Majority", "Int", "ElectionQuorum", "[Int -> Int]", "CommitQuorum", "[Int -> Int]");

    private Assumptions() {}

    /** The type hypotheses that the translation adds to these theorems, such as {@code Majority \in Int}. */
    static List<String> implicit(TranslatedSpec proof, List<Theorem> theorems) {
        return theorems.stream()
                .flatMap(theorem -> proof.tree.of(theorem.module).constants().stream())
                .filter(proof.constants::isBuiltIn)
                .filter(TYPES::containsKey)
                .distinct()
                .map(constant -> constant + " \\in " + TYPES.get(constant))
                .toList();
    }

    /**
     * The assumptions that a proof uses, in the order of the spec: those that the translation relies on, the typing conjuncts,
     * and those in the plans. If the proof uses only some conjuncts of an ASSUME, their text is listed instead of its name.
     */
    static List<String> used(TranslatedSpec spec, Claims known) {
        Set<String> planned = new HashSet<>(known.assumed());
        known.plan().refinements().forEach(refinement -> planned.addAll(refinement.assumptions()));
        Set<SemanticNode> typings = new HashSet<>();
        spec.constants.typings().forEach(typing -> typings.addAll(typing.formulas()));
        Set<String> unlisted = new HashSet<>(reliedOn(spec.tree, spec.constants));
        Set<String> used = new LinkedHashSet<>();
        for (Assumption assumption : Assumption.all(spec.tree)) {
            List<String> parts = new ArrayList<>();
            for (SemanticNode part : assumption.conjuncts()) {
                if (typings.contains(part) || (Nodes.isStandard(part) && unlisted.remove(spec.tree.parsedText(part)))) {
                    parts.add(spec.tree.text(part));
                }
            }
            boolean isWhole = planned.contains(assumption.name())
                    || parts.size() == assumption.conjuncts().size();
            used.addAll(isWhole ? List.of(assumption.name()) : parts);
        }
        return List.copyOf(used);
    }

    /** Checks that the plan's module has every ASSUME that the translation or the plan relies on. */
    static void checkStated(SpecTree tree, Plan plan) throws IOException {
        List<String> unstated = unstated(tree, SpecConstants.of(tree));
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
     * Checks that a theorem's own module has the ASSUMEs that the translation relies on, the typing conjuncts, and the ASSUMEs
     * named in {@code used}. An ASSUME from {@link #DEFINITIONS} is exempt if it defines only constants that the module lacks.
     */
    static void checkFor(Theorem theorem, TranslatedSpec proof, List<String> used) {
        SpecTree spec = proof.tree.of(theorem.module);
        List<String> unstated = unstated(spec, proof.constants);
        if (!unstated.isEmpty()) {
            throw theorem.error("the proof needs ASSUME " + unstated.get(0) + " in the theorem's module");
        }
        proof.constants.typingAssumes().forEach((constant, formula) -> {
            if (!spec.assumes(formula)) {
                throw theorem.error("the proof assumes the type of " + constant + " at " + Nodes.place(formula)
                        + ", but the theorem does not: move that constant and its ASSUME to " + theorem.module
                        + ".tla");
            }
        });
        for (String name : used) {
            for (SemanticNode formula : Assumption.named(proof.tree, name).formulas()) {
                if (!spec.assumes(formula) && !isDefinition(formula, proof.tree, spec)) {
                    throw theorem.error(
                            "the proof assumes " + name + ", but the theorem does not: move that ASSUME to its module");
                }
            }
        }
    }

    private static List<String> unstated(SpecTree tree, SpecConstants constants) {
        Set<String> stated = tree.assumed();
        return reliedOn(tree, constants).stream()
                .filter(formula -> !stated.contains(formula))
                .toList();
    }

    /** The text of the facts that the translation takes for granted about a module's built-in constants. */
    static List<String> reliedOn(SpecTree tree, SpecConstants constants) {
        return SpecConstants.ASSUMED.entrySet().stream()
                .filter(needed -> tree.knows(needed.getKey()) && constants.isBuiltIn(needed.getKey()))
                .flatMap(needed -> needed.getValue().stream())
                .sorted()
                .toList();
    }

    private static boolean isDefinition(SemanticNode formula, SpecTree proof, SpecTree spec) {
        List<String> constants = DEFINITIONS.get(proof.parsedText(formula));
        return constants != null && constants.stream().noneMatch(spec::knows) && Nodes.isStandard(formula);
    }
}
