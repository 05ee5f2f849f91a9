package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcBounds;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.TheoremProperty;
import dev.checkedraft.spec.variant.FormulaWalks;
import dev.checkedraft.spec.variant.ShippedNames;
import dev.checkedraft.spec.variant.VariantText;
import dev.checkedraft.spec.variant.WalkedSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tla2sany.semantic.ExprNode;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import util.UniqueString;

/**
 * Collects the properties to check: the conjuncts of the spec's theorems, the paper's five properties even if no theorem
 * states them, and the properties that the configuration of the model {@code hunt} lists.
 */
final class Theorems {
    /** The lemma that only declares the message types to the prover. */
    static final String MESSAGE_TYPES = "MessagesOK";

    /** The paper's properties come first, and lemmas last. */
    final List<Property> properties = new ArrayList<>();

    /** The names of the properties that cannot be evaluated, each with the reason. */
    final Map<String, String> unchecked = new LinkedHashMap<>();

    private final LoadedSpec spec;
    private final Set<SemanticNode> seen = new HashSet<>();

    private Theorems(LoadedSpec spec) {
        this.spec = spec;
    }

    static Theorems of(LoadedSpec spec, VariantText text) {
        Theorems all = new Theorems(spec);
        for (String name : ShippedNames.SAFETY) {
            spec.find(name)
                    .ifPresentOrElse(
                            body -> all.add(name, body, !Nodes.isTemporal(body), false),
                            () -> all.unchecked.put(name, "it is no longer defined"));
        }
        List<ModuleNode> modules = Stream.of(
                        spec.tool.getSpecProcessor().getModuleTbl().getModuleNodes())
                .filter(module -> TheoremProperty.ownsTheorems(module) && all.isAboutSpec(module))
                .toList();
        modules.stream().filter(module -> !LoadedSpec.isOfProof(module)).forEach(all::addTheorems);
        text.listed().forEach(all::addListed);
        text.overrides()
                .forEach(override ->
                        all.unchecked.put(override, "the search takes Raft.tla as written: make the change there"));
        // These come last, so that the slow lemmas that a model lists are still only sampled.
        modules.stream().filter(LoadedSpec::isOfProof).forEach(all::addTheorems);
        if (!spec.hasMembership() && !spec.hasProof() && text.proofHasTheorem()) {
            all.unchecked.put(
                    "the THEOREM in " + ShippedNames.PROOF + ".tla",
                    "that module is not loaded: move the theorem to RaftProperties.tla");
        }
        spec.find(FormulaWalks.GOALS).ifPresent(all::replaceSafetyWith);
        all.properties.sort(Comparator.comparing((Property property) -> property.isLemma)
                .thenComparing(property -> ShippedNames.COROLLARIES.contains(property.name)));
        return all;
    }

    /** Lets {@code \A n \in Nat} range over a few small numbers, which is enough for short runs. */
    void boundQuantifiers() {
        TlcBounds.replaceNat(
                properties.stream().map(property -> (ExprNode) property.formula).toList(),
                Stream.concat(Stream.of(spec.behaviors()), spec.find("HistorySpec").stream())
                        .toList(),
                spec.require("Numbers_"));
    }

    /** Checks the goals of {@link FormulaWalks} instead of the safety properties, whose violation would end the search. */
    private void replaceSafetyWith(ExprNode goals) {
        properties.removeIf(property -> !property.isLemma);
        for (SemanticNode goal : Nodes.conjuncts(goals)) {
            String name = LoadedSpec.nameOf(goal);
            ExprNode body = spec.require(name);
            properties.add(new Property(spec, name, body, !Nodes.isTemporal(body), false));
        }
    }

    private boolean isAboutSpec(ModuleNode module) {
        ModuleNode fixed = moduleNamed(WalkedSpec.RAFT.properties());
        return isPartOf(spec.protocol, module)
                || (isPartOf(spec.tool.getRootModule(), module) && !(spec.hasMembership() && isPartOf(fixed, module)));
    }

    private ModuleNode moduleNamed(String name) {
        return spec.tool.getSpecProcessor().getModuleTbl().getModuleNode(UniqueString.uniqueStringOf(name));
    }

    private static boolean isPartOf(ModuleNode whole, ModuleNode module) {
        return whole.equals(module) || whole.extendsModule(module);
    }

    private void addListed(String name) {
        // If the proof is not loaded, a definition with the name of one of its lemmas is the user's own, and unrelated.
        if (name.equals(MESSAGE_TYPES) || (!spec.hasProof() && ShippedNames.PROOF_LEMMAS.contains(name))) {
            return;
        }
        ExprNode body = spec.find(name).orElse(null);
        if (body != null) {
            addDefinition(name, body, !Nodes.isTemporal(body), true);
        } else if (spec.hasProof()) {
            unchecked.putIfAbsent(name, "the model lists it, but the spec does not define it");
        } else if (!ShippedNames.LEMMAS.contains(name) && !ShippedNames.COROLLARIES.contains(name)) {
            unchecked.putIfAbsent(name, "the model lists it, but neither Raft.tla nor RaftProperties.tla defines it");
        }
    }

    private void addTheorems(ModuleNode module) {
        for (TheoremProperty property : TheoremProperty.of(module)) {
            SemanticNode conjunct = property.conjunct();
            if (!isPartOf(module, moduleNamed(conjunct.getLocation().source()))) {
                unchecked.put(property.name(), "it is in an INSTANCE: restate it in RaftProperties.tla");
            } else if (LoadedSpec.isOfProof(conjunct) && hasSide(conjunct, 0, "ProofSpec")) {
                addConclusion(Nodes.arguments(conjunct)[1], false, false);
            } else if (!(spec.hasMembership() && hasSide(conjunct, 1, "HistorySpec"))) {
                // With membership changes, the condition skips HistoryMissesNoRun, a theorem about Raft.tla.
                boolean isAlways = property.kind() == TheoremProperty.Kind.EVERY_STATE && !Nodes.isTemporal(conjunct);
                addConclusion(conjunct, isAlways, false);
            }
        }
        TheoremProperty.nonPropertyStatements(module).forEach(statement -> addConclusion(statement, true, false));
    }

    /** Whether a formula is an implication whose premise (0) or conclusion (1) is the definition with this name. */
    private static boolean hasSide(SemanticNode formula, int side, String name) {
        return Nodes.operator(formula).equals("=>")
                && Nodes.operator(Nodes.arguments(formula)[side]).equals(name);
    }

    private void addConclusion(SemanticNode conclusion, boolean isAlways, boolean isListed) {
        for (SemanticNode part : Nodes.conjuncts(conclusion)) {
            OpDefNode definition = Nodes.ownDefinition(part);
            if (Nodes.operator(part).equals("[]")) {
                addConclusion(Nodes.arguments(part)[0], true, isListed);
            } else if (definition == null || definition.getArity() > 0) {
                add(spec.sources.line(Nodes.range(part)) + " (" + Nodes.place(part) + ")", part, isAlways, isListed);
            } else {
                addDefinition(
                        spec.module.writtenName(LoadedSpec.nameOf(part)), definition.getBody(), isAlways, isListed);
            }
        }
    }

    /**
     * Adds a named property. A definition that includes lemmas, such as {@code Inv == TypeOK /\ LogMatching}, is split
     * into its conjuncts, so that a failing lemma is not reported as a safety violation.
     */
    private void addDefinition(String name, SemanticNode body, boolean isAlways, boolean isListed) {
        List<String> lemmas = LoadedSpec.isOfProof(body) ? ShippedNames.PROOF_LEMMAS : ShippedNames.LEMMAS;
        OpDefNode aliased = Nodes.ownDefinition(body);
        boolean isAlias = aliased != null && aliased.getArity() == 0 && !aliased.getInRecursive();
        boolean canSplit =
                isAlias || Nodes.isConjunction(body) || Nodes.operator(body).equals("[]");
        if (canSplit && !lemmas.contains(name) && !Collections.disjoint(LoadedSpec.namesIn(body), lemmas)) {
            addConclusion(body, isAlways, isListed);
        } else {
            add(name, body, isAlways, isListed);
        }
    }

    private void add(String name, SemanticNode formula, boolean isAlways, boolean isListed) {
        Optional<String> error = Optional.ofNullable(spec.module.disabled().get(spec.module.nameOf(name)))
                .or(() -> spec.whyDisabled(formula));
        if (error.isPresent()) {
            unchecked.put(name, error.get());
        } else if (!(formula instanceof ExprNode)) {
            unchecked.put(name, "ASSUME ... PROVE is not supported");
        } else if (!seen.contains(formula)) {
            if (isAlways || Nodes.isTemporal(formula)) {
                seen.add(formula);
            }
            properties.add(new Property(spec, name, formula, isAlways, isListed));
        }
    }
}
