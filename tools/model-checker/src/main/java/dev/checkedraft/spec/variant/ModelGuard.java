package dev.checkedraft.spec.variant;

import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.ModelConfig;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.substitute.Edits;
import dev.checkedraft.spec.substitute.Substitutes;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.UsedVariables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpDefNode;

/**
 * Decides whether a shipped TLC model still describes a spec that may have been edited. A model that restates Next, or
 * reduces the network, could otherwise pass without ever taking the edited steps.
 */
public final class ModelGuard {
    private final Substitutes substitutes;
    private final Model model;
    private final ModelConfig config;
    private final List<String> used;

    public ModelGuard(SpecFiles files, Substitutes substitutes, Model model) throws IOException {
        this.substitutes = substitutes;
        this.model = model;
        config = ModelConfig.of(model, files);
        used = substitutes.ofModel(model.module());
    }

    /** Whether the actions of Raft.tla differ from those for which the models were written. */
    private boolean hasEditedActions() {
        return substitutes.spec().modulesOf(model.module()).contains("Raft") && !substitutes.isValid("raft-actions");
    }

    /** Whether the model's modules differ from those for which its state counts and witnesses were recorded. */
    public boolean isEdited() {
        return !substitutes.isValidFor("model-results", model.module());
    }

    /**
     * Whether Raft.tla or its theorems are edited in a way that needs the random walks of {@code hunt} instead of this
     * model.
     */
    public boolean needsWalks() throws IOException {
        return !Stream.of("raft-actions", "raft-properties", "model-actions", "history-spec", "assumptions")
                        .allMatch(substitutes::isValid)
                || !new EditedTheorems(substitutes, WalkedSpec.RAFT)
                        .withoutFingerprint()
                        .isEmpty();
    }

    /**
     * Why the model no longer describes the spec; empty if it does.
     *
     * @throws IOException if the reason is a mistake that the parser reports
     */
    public Optional<String> whyOutdated() throws IOException {
        Optional<String> reason = used.stream()
                .filter(name -> !substitutes.isValid(name))
                .findFirst()
                .map(substitutes::whyInvalid);
        if (reason.isPresent()) {
            substitutes.spec().parse(editedModule());
        }
        return reason.isPresent() && isPlain() ? plainGap(reason.get()) : reason;
    }

    /** The module that must still parse. A correct variant may break those that build on it, for example with a new variable. */
    private String editedModule() {
        if (hasEditedActions()) {
            return "Raft";
        }
        return used.contains("membership-models") && !substitutes.isValid("membership-actions")
                ? "RaftMembership"
                : model.module();
    }

    /**
     * Whether the model uses the spec's unreduced network, so that it describes an edited spec once it lists the same
     * actions as Next.
     */
    private boolean isPlain() {
        return model.module().equals("MCPlain")
                && !config.words().contains("EagerSend")
                && config.words().contains("SPECIFICATION");
    }

    /** Why a {@linkplain #isPlain plain} model does not fit an edit; empty if it has been updated. */
    private Optional<String> plainGap(String reason) {
        try {
            ModuleNode module = substitutes.spec().module(model.module());
            OpDefNode next = module.getOpDef("Next");
            OpDefNode behaviors =
                    module.getOpDef(config.words().get(config.words().indexOf("SPECIFICATION") + 1));
            if (next == null || behaviors == null || !substitutes.isValid("plain-spec") || !varsAreComplete()) {
                return Optional.of(reason);
            }
            return NextCoverage.gap(module, next, behaviors).map(gap -> reason + ": " + gap);
        } catch (UncheckedIOException e) {
            return Optional.of(reason);
        }
    }

    private boolean varsAreComplete() {
        ModuleNode raft = substitutes.spec().module("Raft");
        return UsedVariables.of(raft.getOpDef("vars")).containsAll(Nodes.variables(raft));
    }

    /** The spec whose safety this model checks, if random walks can check that spec too. */
    public Optional<WalkedSpec> walked() {
        if (used.contains("membership-models")) {
            return Optional.of(WalkedSpec.MEMBERSHIP);
        }
        return used.contains("history-spec") ? Optional.of(WalkedSpec.RAFT) : Optional.empty();
    }

    /**
     * The roots of the model's result, for {@link Edits}: the definitions that its configuration names. If the model checks
     * the theorems, they count too, since walks check the {@link #unlistedProperties}.
     */
    public List<String> roots() {
        return Stream.concat(
                        config.words().stream()
                                .filter(word -> word.matches("\\w+"))
                                .map(word -> model.module() + "!" + word),
                        withTheorems().stream().flatMap(spec -> spec.roots().stream()))
                .toList();
    }

    private Optional<WalkedSpec> withTheorems() {
        return walked().filter(spec -> config.allProperties().contains("ElectionSafety"));
    }

    /** The added or edited properties of the theorems that the model leaves out, although it checks those theorems. */
    public List<String> unlistedProperties() throws IOException {
        WalkedSpec spec = withTheorems().orElse(null);
        return spec == null ? List.of() : new EditedTheorems(substitutes, spec).missingFrom(config);
    }

    /** Why a violation in this model does not show that the spec is unsafe; empty if it does. */
    public Optional<String> doubt(CheckOutcome.Violation violation) throws IOException {
        if (!isEdited()
                || model.expect().violation()
                || !substitutes.spec().modulesOf(model.module()).contains("Raft")) {
            return Optional.empty();
        }
        ModuleNode module = substitutes.spec().parse(model.module());
        if (violation.candidates().stream().anyMatch(name -> ShippedNames.isLemma(name, module))) {
            return Optional.of(
                    violation.candidates().size() == 1
                            ? violation.property() + " is a lemma of the proof, which a safe variant may break"
                            : "TLC does not say whether a safety property or a lemma fails");
        }
        return used.contains("hunting-network") && hasEditedActions()
                ? Optional.of("this model offers some responses early, which the edited handlers may never send")
                : Optional.empty();
    }
}
