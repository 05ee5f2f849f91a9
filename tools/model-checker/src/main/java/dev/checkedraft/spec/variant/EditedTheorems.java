package dev.checkedraft.spec.variant;

import dev.checkedraft.spec.manifest.ModelConfig;
import dev.checkedraft.spec.substitute.Substitutes;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.TheoremProperty;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpDefNode;

/** Finds what an edit has added to the theorems of a spec, or changed in them. */
final class EditedTheorems {
    private final Substitutes substitutes;
    private final WalkedSpec spec;

    /** The substitute whose fingerprints cover the properties in the shipped theorems. */
    private final String shipped;

    EditedTheorems(Substitutes substitutes, WalkedSpec spec) {
        this.substitutes = substitutes;
        this.spec = spec;
        shipped = spec == WalkedSpec.RAFT ? "raft-properties" : "membership-properties";
    }

    /** The added or edited properties that a model with this configuration does not check. */
    List<String> missingFrom(ModelConfig config) throws IOException {
        Set<String> missing = new LinkedHashSet<>(withoutFingerprint());
        if (!substitutes.isValid(shipped)) {
            Stream.of(parse(spec.module), parse(spec.properties()))
                    .flatMap(module -> TheoremProperty.of(module).stream())
                    .filter(property -> !substitutes.isValid(shipped, property) && !isListed(property, config))
                    .forEach(property -> missing.add(property.name()));
        }
        return List.copyOf(missing);
    }

    /** The theorems that no fingerprint covers, because they are not about runs, or are in the proof. None is shipped. */
    List<String> withoutFingerprint() throws IOException {
        if (substitutes.hasShippedText("model-results") && substitutes.hasShippedText(shipped)) {
            return List.of();
        }
        List<LevelNode> others = new ArrayList<>(TheoremProperty.nonPropertyStatements(parse(spec.properties())));
        others.addAll(TheoremProperty.nonPropertyStatements(parse(spec.module)));
        try {
            others.addAll(spec == WalkedSpec.RAFT ? TheoremProperty.statements(parse(ShippedNames.PROOF)) : List.of());
        } catch (IOException e) {
            // The proof is missing or does not fit. TLC reports that if the model needs it.
        }
        return others.stream()
                .map(theorem -> "the THEOREM at " + Nodes.place(theorem))
                .toList();
    }

    /**
     * Whether a model's configuration lists a property. A property of the membership modules never counts, since the
     * same name in the configuration means the property of Raft.tla or RaftProperties.tla.
     */
    private static boolean isListed(TheoremProperty property, ModelConfig config) {
        OpDefNode definition = Nodes.ownDefinition(property.conjunct());
        return definition != null
                && !definition.getSource().getLocation().source().startsWith(WalkedSpec.MEMBERSHIP.module)
                && config.allProperties().contains(property.name());
    }

    private ModuleNode parse(String module) throws IOException {
        return substitutes.spec().parse(module);
    }
}
