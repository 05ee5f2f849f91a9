package dev.checkedraft.spec.walk;

import dev.checkedraft.spec.invariant.Formula;
import dev.checkedraft.spec.invariant.StatedFormulas;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.syntax.SpecTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.OpDefNode;

/** Runs random walks through an edited cluster spec, to find a behavior that violates its theorems or its proof's claims. */
public final class ClusterCheck {
    private static final String MODULE = "UserClaims";
    private static final String PROOF = "Proof_!";

    /** The number of walks that check every property. {@code THEOREM_WALKS} more check only the theorems, which is faster. */
    static final int WALKS = 300;

    private static final int THEOREM_WALKS = 1500;

    private final SpecTree tree;
    private final WalkModel model;
    private final List<Formula> theorems;
    private final List<Formula> claims;

    /** @param unproved the claims whose proof has failed. Those that read the proof's history variables are not checked */
    public ClusterCheck(SpecFiles spec, Collection<String> unproved) throws IOException {
        Path folder = spec.copy().root();
        boolean hasFacts = Files.exists(folder.resolve("ClusterFactsInduction.tla"));
        String proof = hasFacts ? "ClusterFactsInduction" : "ClusterInduction";
        tree = SpecTree.read(folder, proof);
        List<String> variables = tree.variables("Cluster");
        List<String> history = tree.variables().stream()
                .filter(name -> !variables.contains(name))
                .toList();
        theorems = formulas(StatedFormulas.of(tree, "ClusterProperties"), variables);
        List<OpDefNode> lemmas = StatedFormulas.of(tree, "ClusterFacts");
        claims = new ArrayList<>();
        for (String name : unproved) {
            Formula claim = tree.defines(name) ? walkable(tree.definition(name), variables) : null;
            if (claim != null
                    && Collections.disjoint(claim.reads(), history)
                    && Collections.disjoint(claim.subscript(), history)) {
                claims.add(new Formula(PROOF + claim.name(), claim.reads(), claim.subscript(), claim.isTemporal()));
            }
        }
        String unread = history.stream().map(name -> name + " <- invoked").collect(Collectors.joining(", "));
        SpecFiles.writeModule(
                folder,
                MODULE,
                "EXTENDS " + (hasFacts ? "ClusterFacts" : "ClusterProperties") + "\n"
                        + (claims.isEmpty() ? "" : "Proof_ == INSTANCE " + proof + " WITH " + unread) + "\n");
        claims.addAll(formulas(lemmas, variables));
        List<String> names = Stream.concat(theorems.stream(), claims.stream())
                .map(Formula::name)
                .toList();
        model = WalkModel.load(folder, MODULE, tree.constants(), names);
    }

    /** A claim as a formula; null if the walks do not support its form, which must not prevent checking the others. */
    private static @Nullable Formula walkable(OpDefNode claim, List<String> variables) {
        try {
            return Formula.of(claim, variables);
        } catch (IllegalArgumentException unsupported) {
            return null;
        }
    }

    private static List<Formula> formulas(List<OpDefNode> definitions, List<String> variables) {
        return definitions.stream()
                .map(definition -> Formula.of(definition, variables))
                .toList();
    }

    /** A search for a violation of any property. */
    WalkSearch ofAll(List<String> suspects) {
        return new WalkSearch(
                model, Stream.concat(theorems.stream(), claims.stream()).toList(), suspects);
    }

    boolean isOfTheorem(String formula) {
        return theorems.stream().anyMatch(theorem -> theorem.name().equals(formula));
    }

    /**
     * Searches for a violation, preferably of a theorem; null if none is found.
     *
     * @param suspects the actions for which the proof has failed
     */
    public @Nullable Violation search(List<String> suspects) {
        WalkSearch all = ofAll(suspects);
        Violation first = all.search(WALKS);
        if (first != null && isOfTheorem(first.formula())) {
            return first;
        }
        Violation ofTheorem = all.followUp(theorems).search(THEOREM_WALKS);
        return ofTheorem != null ? ofTheorem : first;
    }

    /** The result of {@link #search} in words. */
    public List<String> report(@Nullable Violation violation) {
        if (violation == null) {
            return List.of(
                    "Random walks of Cluster.tla found no counterexample. The edit may be safe, but walks can miss"
                            + " a violation, and they skip some claims, such as those about the proof's history variables.");
        }
        String name = violation.formula().replace(PROOF, "");
        List<String> lines = new ArrayList<>(List.of("counterexample: Cluster.tla violates " + name
                + (isOfTheorem(violation.formula())
                        ? ", a property of its theorems"
                        : ", a lemma. The walks found no violation of the theorems, but they can miss one")));
        tree.lines(name).forEach(line -> lines.add("  " + line));
        lines.add("");
        violation.lines().forEach(line -> lines.add(line.isEmpty() ? "" : "  " + line));
        return Collections.unmodifiableList(lines);
    }
}
