package dev.checkedraft.spec.proof.repair;

import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.Proof;
import dev.checkedraft.spec.proof.Prover;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.variant.ShippedNames;
import dev.checkedraft.spec.variant.WalkedSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The temporary copy of a spec folder in which a repair works. All its modules are at the top. */
final class ProofFolder {
    static final String PROOF = ShippedNames.PROOF;

    /** The module with the optional lemmas, and the proof of those. */
    static final String FACTS = "RaftFacts";

    static final String FACTS_PROOF = FACTS + "Induction";

    final Path root;

    /** The proof's names that the variant defines too, with the names that replace them. */
    final Map<String, String> renamed = new TreeMap<>();

    private @Nullable Path shipped;

    /** Renames what the proof's modules and the variant both define. The variant itself is never changed. */
    ProofFolder(Path root) throws IOException {
        this.root = root;
        if (!parses(FACTS)) {
            findClashes();
        }
        for (String name : renamed.isEmpty() ? List.<String>of() : List.of(PROOF, FACTS, FACTS_PROOF)) {
            write(name, text(name).renamed(renamed));
            if (!name.equals(FACTS)) {
                write(name, PlanFile.read(planFile(name), this::rename));
            }
        }
    }

    /** Chooses names of the same length, which keeps the lists in the proof's modules aligned. */
    private void findClashes() throws IOException {
        SpecTree variant = tree(WalkedSpec.RAFT.properties());
        SpecTree original = shippedTree(WalkedSpec.RAFT.properties());
        Set<String> words = new TreeSet<>(text(PROOF).words());
        words.addAll(text(FACTS).words());
        Set<String> ofProof = shippedWords();
        for (String word : words) {
            if (variant.knows(word) && !original.knows(word) && ofProof.contains(word)) {
                IntStream.rangeClosed('A', 'Z')
                        .mapToObj(letter -> word.substring(0, word.length() - 1) + (char) letter)
                        .filter(fresh ->
                                !variant.knows(fresh) && !words.contains(fresh) && !renamed.containsValue(fresh))
                        .findFirst()
                        .ifPresent(fresh -> renamed.put(word, fresh));
            }
        }
    }

    /** The words of the shipped proof. Any other word is from an edit of the proof, which means the variant's definition. */
    private Set<String> shippedWords() throws IOException {
        Set<String> words =
                new HashSet<>(ProofText.read(shipped().resolve(PROOF + ".tla")).words());
        words.addAll(ProofText.read(shipped().resolve(FACTS + ".tla")).words());
        return words;
    }

    /** A formula in the shipped proof's names, with the names that these have here. */
    String rename(String formula) {
        return ProofText.renamed(formula, renamed);
    }

    private Path shipped() throws IOException {
        Path known = shipped;
        if (known == null) {
            known = SpecFiles.extract().copy().root();
            shipped = known;
        }
        return known;
    }

    SpecTree shippedTree(String module) throws IOException {
        return SpecTree.read(shipped(), module);
    }

    SpecTree tree(String module) throws IOException {
        return SpecTree.read(root, module);
    }

    boolean parses(String module) throws IOException {
        try {
            tree(module);
            return true;
        } catch (SpecTree.Unreadable _) {
            return false;
        }
    }

    Path file(String module) {
        return root.resolve(module + ".tla");
    }

    Path planFile(String name) {
        return root.resolve("proof").resolve(name + ".json");
    }

    ProofText text(String module) throws IOException {
        return ProofText.read(file(module));
    }

    PlanFile plan(String name) throws IOException {
        return PlanFile.read(planFile(name), UnaryOperator.identity());
    }

    void write(String module, ProofText text) throws IOException {
        text.write(file(module));
    }

    void write(String name, PlanFile plan) throws IOException {
        plan.write(planFile(name));
    }

    /** The cells that a written plan does not prove at the first attempt. */
    Set<Cell> openCells(String name, int servers) throws IOException, InterruptedException {
        List<Obligation> obligations =
                Proof.readWithoutRefinements(root, name, servers).obligationsOfPlan(_ -> true);
        return Cell.openIn(Prover.onAllProcessors().proveQuickly(obligations, _ -> {}));
    }
}
