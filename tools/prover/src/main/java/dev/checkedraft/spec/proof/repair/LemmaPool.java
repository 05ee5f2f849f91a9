package dev.checkedraft.spec.proof.repair;

import static dev.checkedraft.spec.proof.repair.ProofFolder.FACTS;
import static dev.checkedraft.spec.proof.repair.ProofFolder.FACTS_PROOF;
import static dev.checkedraft.spec.proof.repair.ProofFolder.PROOF;

import dev.checkedraft.spec.proof.Definition;
import dev.checkedraft.spec.proof.ExprReader;
import dev.checkedraft.spec.proof.expression.Expr;
import dev.checkedraft.spec.result.SourceText;
import dev.checkedraft.spec.syntax.SpecTree;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/** The lemmas that a repair may add to the proof: the optional ones of RaftFacts.tla, the proposed ones, and the user's. */
final class LemmaPool {
    /** The most rounds of removing the proposals that do not parse. */
    private static final int MAX_PARSES = 8;

    private final ProofFolder folder;
    private final Map<String, Lemma> lemmas = new LinkedHashMap<>();

    /** The plan entries of the optional lemmas. */
    private final Map<String, ObjectNode> entries = new HashMap<>();

    /** The proof's module with the user's definitions, and without any other lemma. */
    private ProofText base;

    /** Collects the lemmas, and writes the proof's module with all of them. */
    LemmaPool(ProofFolder folder, SpecTree tree, List<Branch> branches, SpecTree shipped) throws IOException {
        this.folder = folder;
        base = folder.text(PROOF);
        if (folder.parses(FACTS)) {
            addFacts();
        }
        addProposals(tree, branches, shipped);
        if (Files.exists(folder.file(VariantRepair.LEMMAS))) {
            addUserLemmas();
        }
        removeUnparsed();
    }

    /** The lemmas by name. */
    Map<String, Lemma> lemmas() {
        return Collections.unmodifiableMap(lemmas);
    }

    /** Adds the optional lemmas about one state, under other names, since their own module extends the proof's. */
    private void addFacts() throws IOException {
        SpecTree facts = folder.tree(FACTS);
        Map<String, String> names = new LinkedHashMap<>();
        folder.plan(FACTS_PROOF).stateClaims().stream()
                .filter(name -> facts.defines(name) && !facts.knows(name + "Lemma"))
                .forEach(name -> names.put(name, name + "Lemma"));
        PlanFile plan = PlanFile.read(folder.planFile(FACTS_PROOF), formula -> ProofText.renamed(formula, names));
        ExprReader reader = new ExprReader(definition -> definition.module().equals(FACTS));
        names.forEach((name, copy) -> {
            ObjectNode entry = plan.entry(copy);
            entries.put(copy, entry);
            lemmas.put(
                    copy,
                    new Lemma(
                            Lemma.Origin.FACTS,
                            "",
                            reader.body(Definition.of(facts, name)).toString(),
                            "",
                            entry.path("sort").asString("").equals("consequence"),
                            List.of()));
        });
    }

    /** Adds the proposals. Of those that the shipped spec has too, its proof needs none, so only the simple bounds stay. */
    private void addProposals(SpecTree tree, List<Branch> branches, SpecTree shipped) throws IOException {
        Set<Lemma> old = Set.copyOf(new LemmaProposals(shipped, Branch.of(shipped)).all());
        List<Lemma> all = new LemmaProposals(tree, branches).all();
        Set<String> stronger = all.stream()
                .filter(lemma -> !old.contains(lemma))
                .flatMap(lemma -> lemma.stronger().stream())
                .collect(Collectors.toSet());
        int number = 0;
        for (Lemma lemma : all) {
            boolean isOld = old.contains(lemma);
            if (!isOld
                    || stronger.contains(lemma.formula())
                    || (lemma.subject().equals(Subject.SERVER) && lemma.model().equals("TypeOK"))) {
                String name;
                do {
                    name = "Lemma" + ++number;
                } while (tree.knows(name));
                lemmas.put(
                        name,
                        new Lemma(
                                isOld ? Lemma.Origin.FACTS : Lemma.Origin.PROPOSED,
                                lemma.subject(),
                                folder.rename(lemma.formula()),
                                folder.rename(lemma.model()),
                                lemma.isConsequence(),
                                lemma.stronger().stream().map(folder::rename).toList()));
            }
        }
    }

    /** Moves the user's definitions into the proof's module. Each state predicate without parameters is a lemma. */
    private void addUserLemmas() throws IOException {
        SpecTree own = folder.tree(VariantRepair.LEMMAS);
        List<String> statements = Definition.statementsIn(own, VariantRepair.LEMMAS);
        if (!statements.isEmpty()) {
            throw new IOException(statements.getFirst() + ": this module may only have definitions:"
                    + " move a THEOREM to RaftProperties.tla, and an ASSUME to Raft.tla");
        }
        ExprReader reader = new ExprReader(_ -> false);
        for (Definition definition : Definition.in(own, VariantRepair.LEMMAS)) {
            String name = definition.name();
            base = base.plus(own.lines(name));
            lemmas.remove(name);
            if (definition.isOfState()) {
                Expr body = reader.body(definition);
                String type = body.parts()
                        .map(Expr::operator)
                        .filter(symbol -> symbol.startsWith("\""))
                        .findFirst()
                        .orElse("");
                String model = body.mentions(List.of(folder.rename("Chosen"))) ? "AppendMsgCommit" : "AppendMsg";
                lemmas.put(
                        name,
                        new Lemma(
                                Lemma.Origin.USER,
                                type.replace("\"", ""),
                                definition.text(own),
                                folder.rename(model),
                                false,
                                List.of()));
            }
        }
        Files.delete(folder.file(VariantRepair.LEMMAS));
    }

    /** Writes the proof's module with these lemmas, and all of the user's. */
    void write(Set<? extends String> names) throws IOException {
        folder.write(PROOF, base.plus(List.copyOf(generated(names).values())));
    }

    /** The definitions of those of these lemmas that are not the user's, by name. */
    private Map<String, String> generated(Set<? extends String> names) {
        Map<String, String> definitions = new LinkedHashMap<>();
        lemmas.forEach((name, lemma) -> {
            if (names.contains(name) && lemma.origin() != Lemma.Origin.USER) {
                definitions.put(name, name + " == " + lemma.formula());
            }
        });
        return definitions;
    }

    /** Removes the lemmas that SANY rejects, such as one whose bound name the variant defines. */
    private void removeUnparsed() throws IOException {
        for (int round = 0; ; round++) {
            List<String> names =
                    new ArrayList<String>(generated(lemmas.keySet()).keySet());
            write(lemmas.keySet());
            try {
                folder.tree(PROOF);
                return;
            } catch (SpecTree.Unreadable e) {
                if (names.isEmpty()) {
                    throw e;
                }
                List<String> rejected = e.output()
                        .lines()
                        .flatMap(line -> SourceText.Place.in(line).stream())
                        .filter(place -> place.module().equals(PROOF))
                        .map(place -> place.line() - 1 - base.end())
                        .filter(position -> position >= 0 && position < names.size())
                        .map(names::get)
                        .toList();
                (rejected.isEmpty() || round >= MAX_PARSES ? names : rejected).forEach(lemmas::remove);
            }
        }
    }

    void remove(Set<String> names) {
        lemmas.keySet().removeAll(names);
    }

    /** A plan with an entry for each lemma after its own. A consequence may use only earlier claims, so the proposed ones come last. */
    PlanFile addTo(PlanFile plan) {
        PlanFile longer = plan.copy();
        lemmas.entrySet().stream()
                .sorted(Comparator.comparing(one -> one.getValue().origin() == Lemma.Origin.PROPOSED
                        && one.getValue().isConsequence()))
                .forEach(one -> longer.add(
                        one.getKey(),
                        entries.getOrDefault(
                                one.getKey(), plan.entry(one.getValue().model())),
                        one.getValue().isConsequence()));
        longer.forgetAllBut(Set.copyOf(longer.claimNames()));
        return longer;
    }
}
