package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcBounds;
import dev.checkedraft.spec.evaluation.TlcFormulas;
import dev.checkedraft.spec.proof.syntax.Nodes;
import dev.checkedraft.spec.proof.syntax.TheoremProperty;
import dev.checkedraft.spec.variant.ShippedNames;
import dev.checkedraft.spec.variant.WalkedSpec;
import java.util.ArrayList;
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
import tla2sany.semantic.TheoremNode;

/** The properties that the theorems state, with those of the paper and of the model even if no theorem does. */
final class Theorems {
    /** Those of the paper come first, and lemmas last. */
    final List<Property> properties = new ArrayList<>();

    /** What cannot be evaluated, and why. */
    final Map<String, String> unchecked = new LinkedHashMap<>();

    private final LoadedSpec spec;
    private final Set<SemanticNode> seen = new HashSet<>();

    private Theorems(LoadedSpec spec) {
        this.spec = spec;
    }

    static Theorems of(LoadedSpec spec, List<String> listed) {
        Theorems all = new Theorems(spec);
        for (String name : ShippedNames.SAFETY) {
            spec.find(name)
                    .ifPresentOrElse(
                            body -> all.add(name, body, !TlcFormulas.isTemporal(body)),
                            () -> all.unchecked.put(name, "it is no longer defined"));
        }
        ModuleNode root = spec.tool.getRootModule();
        for (ModuleNode module : spec.tool.getSpecProcessor().getModuleTbl().getModuleNodes()) {
            boolean isAboutSpec = spec.hasMembership()
                    ? module.equals(spec.protocol) || module.getName().equals(spec.module.walked.properties())
                    : root.extendsModule(module) && !LoadedSpec.isOfProof(module);
            if (isAboutSpec) {
                all.addTheorems(module);
            }
        }
        listed.forEach(all::addListed);
        all.properties.sort(Comparator.comparing(property -> property.isLemma));
        TlcBounds.replaceNat(
                all.properties.stream()
                        .map(property -> (ExprNode) property.formula)
                        .toList(),
                Stream.concat(Stream.of(spec.behaviors()), spec.find("HistorySpec").stream())
                        .toList(),
                spec.require("Numbers_"));
        return all;
    }

    private void addListed(String name) {
        ExprNode body = spec.find(name).orElse(null);
        if (body == null || name.equals("MessagesOK")) {
            // That only declares the message types to the prover.
            if (body == null && spec.hasProof()) {
                unchecked.putIfAbsent(name, "the model lists it, but the spec does not define it");
            }
        } else if (spec.hasProof() || body.getLocation().source().equals(WalkedSpec.RAFT.properties())) {
            // Without the proof, a name in Raft.tla may only be the namesake of a lemma.
            add(name, body, !TlcFormulas.isTemporal(body));
        }
    }

    private void addTheorems(ModuleNode module) {
        for (TheoremProperty property : TheoremProperty.of(module)) {
            SemanticNode conjunct = property.conjunct();
            // HistoryMissesNoRun is about Raft.tla, although it is in RaftMembershipProperties.tla.
            if (!spec.hasMembership() || !Nodes.uses(conjunct, List.of("HistorySpec"))) {
                addConclusion(
                        conjunct,
                        property.kind() == TheoremProperty.Kind.EVERY_STATE && !TlcFormulas.isTemporal(conjunct));
            }
        }
        for (TheoremNode theorem : module.getTheorems()) {
            if (module.getName().equals(theorem.getLocation().source())
                    && !TlcFormulas.isTemporal(theorem.getTheorem())) {
                addConclusion(theorem.getTheorem(), true);
            }
        }
    }

    private void addConclusion(SemanticNode conclusion, boolean isAlways) {
        for (SemanticNode part : Nodes.conjuncts(conclusion)) {
            OpDefNode definition = Nodes.ownDefinition(part);
            if (Nodes.operator(part).equals("[]")) {
                addConclusion(Nodes.arguments(part)[0], true);
            } else if (definition == null || definition.getArity() > 0) {
                add(spec.sources.line(Nodes.range(part)) + " (" + Nodes.place(part) + ")", part, isAlways);
            } else if (isListWithLemma(definition)) {
                addConclusion(definition.getBody(), isAlways);
            } else {
                add(spec.module.writtenName(LoadedSpec.nameOf(part)), definition.getBody(), isAlways);
            }
        }
    }

    /** Whether it is like {@code Inv == TypeOK /\ LogMatching}, whose failure need not be one of safety. */
    private static boolean isListWithLemma(OpDefNode definition) {
        SemanticNode body = definition.getBody();
        return !ShippedNames.LEMMAS.contains(definition.getName().toString())
                && (Nodes.isConjunction(body) || Nodes.operator(body).equals("[]"))
                && Nodes.uses(body, ShippedNames.LEMMAS);
    }

    private void add(String name, SemanticNode formula, boolean isAlways) {
        Optional<String> error = Optional.ofNullable(spec.module.disabled().get(spec.module.nameOf(name)))
                .or(() -> spec.whyDisabled(formula));
        if (error.isPresent()) {
            unchecked.put(name, error.get());
        } else if (!(formula instanceof ExprNode)) {
            unchecked.put(name, "ASSUME ... PROVE is not supported");
        } else if (isAlways || TlcFormulas.isTemporal(formula) ? seen.add(formula) : !seen.contains(formula)) {
            properties.add(new Property(spec, name, formula, isAlways));
        }
    }
}
