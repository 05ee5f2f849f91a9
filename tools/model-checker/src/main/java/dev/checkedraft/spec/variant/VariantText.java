package dev.checkedraft.spec.variant;

import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.ModelConfig;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.substitute.Substitutes;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What a search needs to know besides the loaded modules: which definitions were edited, and what the models list. */
public final class VariantText {

    private final Substitutes substitutes;
    private final String module;
    private final Set<String> listed = new LinkedHashSet<>();
    private final Set<String> overrides = new LinkedHashSet<>();
    private final boolean wantsLemmas;

    private VariantText(Substitutes substitutes, WalkedSpec walked, boolean wantsLemmas) {
        this.substitutes = substitutes;
        this.wantsLemmas = wantsLemmas;
        module = walked.module;
    }

    /** Reads only the modules, and no model's configuration. */
    static VariantText ofModules(Substitutes substitutes, WalkedSpec walked) {
        return new VariantText(substitutes, walked, false);
    }

    static VariantText of(SpecFiles spec, WalkedSpec walked, boolean wantsLemmas) throws IOException {
        VariantText text = new VariantText(Substitutes.of(spec), walked, wantsLemmas);
        Optional<Model> first = Files.exists(spec.root().resolve("models/models.json"))
                ? spec.models().find(walked.model)
                : Optional.empty();
        for (Model model : first.isPresent() ? spec.models().from(first.get()) : List.<Model>of()) {
            // Skip the models with another module, which only compare a reduced model with Next.
            if (model.module().equals(first.orElseThrow().module())) {
                text.add(ModelConfig.of(model, spec));
            }
        }
        return text;
    }

    private void add(ModelConfig config) {
        listed.addAll(config.allProperties());
        List<String> words = config.words();
        for (int k = 1; k < words.size(); k++) {
            if (words.get(k).equals("<-") && !Set.of("Send", "Sent").contains(words.get(k - 1))) {
                overrides.add("the override of " + words.get(k - 1) + " in " + config.name());
            }
        }
    }

    /** The properties in the configurations of the models that the walks replace. */
    public Set<String> listed() {
        return listed;
    }

    /**
     * Describes the overrides ({@code A <- B}) that the user added to a model's configuration. The walks cannot apply
     * them.
     */
    public Set<String> overrides() {
        return overrides;
    }

    /**
     * Whether the search should check the lemmas of RaftInduction.tla, provided that this module parses with the
     * variant.
     */
    public boolean wantsLemmas() {
        return wantsLemmas;
    }

    /** Whether this is a shipped action whose own text is unchanged. */
    public boolean isOriginal(String action) {
        return ShippedNames.ACTIONS.contains(action) && !substitutes.edits().isEdited(module, action);
    }

    public boolean proofHasTheorem() {
        return substitutes.spec().hasTheorem(ShippedNames.PROOF);
    }

    public boolean hasOriginalHistory() {
        return substitutes.unedited("incremental-properties").contains("HistorySpec");
    }

    /** The properties that are unedited, so that the incremental check in Java is still valid for them. */
    public Set<String> incrementalProperties() {
        Set<String> names = new HashSet<>(substitutes.unedited("incremental-properties"));
        if (!names.remove("HistorySpec")) {
            names.retainAll(Set.of("LogMatching", "CommittedLogsAgree", "MatchIndexIsTrue", "LeaderAppendOnly"));
        }
        return names;
    }
}
