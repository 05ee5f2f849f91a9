package dev.checkedraft.cli;

import dev.checkedraft.report.ExitCode;
import dev.checkedraft.spec.invariant.ReducedNetworks;
import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import dev.checkedraft.spec.run.CheckOptions;
import dev.checkedraft.spec.run.ModelChecker;
import dev.checkedraft.spec.substitute.Substitutes;
import dev.checkedraft.spec.variant.ModelGuard;
import dev.checkedraft.spec.variant.VariantVerdict;
import dev.checkedraft.spec.variant.WalkedSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides how {@code raft check} checks a possibly edited spec: with the TLC models that the edit leaves valid, with
 * random walks, or with both.
 */
final class GuardedCheck {
    /** Runs TLC and random walks with the command-line options. */
    interface Tools {
        CheckResult check(Model model) throws IOException, InterruptedException;

        Model.Expectation expectation(Model model);

        VariantVerdict walk(WalkedSpec spec) throws IOException;
    }

    private static final String REFINEMENT = "membership-steps";

    private final SpecFiles files;
    private final Substitutes substitutes;
    private final Tools tools;
    private final CheckReport report;

    GuardedCheck(SpecFiles files, Tools tools, CheckReport report) {
        this.files = files;
        this.tools = tools;
        this.report = report;
        substitutes = Substitutes.of(files);
    }

    /**
     * Checks a model and the models chained to it by {@code then}, and returns the exit code.
     *
     * @param isForced whether to run a model even if an edit of the spec has invalidated it
     * @param wantsWalks whether {@code hunt} takes random walks even if the spec is unedited
     */
    int run(Model first, boolean isForced, boolean wantsWalks) throws IOException, InterruptedException {
        ModelGuard guard = new ModelGuard(files, substitutes, first);
        if (first.name().equals(WalkedSpec.RAFT.model) && !isForced) {
            if (Stream.of(WalkedSpec.MEMBERSHIP.module, WalkedSpec.MEMBERSHIP.properties())
                    .anyMatch(substitutes.edits()::hasEditIn)) {
                System.out.println(
                        "hunt checks only Raft.tla. For the edit of RaftMembership.tla or its properties, run "
                                + report.command("check " + WalkedSpec.MEMBERSHIP.model));
            }
            if (wantsWalks || guard.needsWalks()) {
                return walk(WalkedSpec.RAFT);
            }
        }
        List<String> unlisted = guard.whyOutdated().isPresent() ? List.of() : guard.unlistedProperties();
        if (!unlisted.isEmpty()) {
            System.out.println(first.name() + " does not list " + String.join(", ", unlisted)
                    + ", so random walks check the theorems first");
            int code = walk(guard.walked().orElseThrow());
            if (code != ExitCode.OK) {
                return code;
            }
        }
        List<String> roots = new ArrayList<>();
        for (Model model : files.models().from(first)) {
            int code = check(model, isForced);
            if (code != ExitCode.OK) {
                return code;
            }
            roots.addAll(new ModelGuard(files, substitutes, model).roots());
        }
        return EditReport.account(ExitCode.OK, substitutes, roots);
    }

    int walk(WalkedSpec spec) throws IOException, InterruptedException {
        VariantVerdict verdict = tools.walk(spec);
        if (spec == WalkedSpec.MEMBERSHIP && verdict.kind() == VariantVerdict.Kind.NO_VIOLATION) {
            verdict = substitutes.isValid("membership-walks")
                    ? withRefinement(verdict)
                    : verdict.withDoubt(substitutes.whyInvalid("membership-walks"));
        }
        return report.ofSearch(spec.model, spec, verdict);
    }

    /**
     * Checks the lemma on which the proof of RaftMembership.tla rests: each step is one of AnyRaft.tla. Walks rarely reach
     * the several elections and changes that a membership bug needs, but this lemma fails at the first wrong step.
     */
    private VariantVerdict withRefinement(VariantVerdict walked) throws IOException, InterruptedException {
        if (substitutes.isValid("membership-actions")) {
            return walked;
        }
        Optional<Model> model = files.models().find(REFINEMENT);
        String lemma = "the lemma that each step is one of AnyRaft.tla";
        if (model.isEmpty()
                || new ModelGuard(files, substitutes, model.get()).whyOutdated().isPresent()) {
            return walked.withDoubt("not checked, since the model " + REFINEMENT + " does not fit this edit: " + lemma);
        }
        CheckOutcome outcome = new ModelChecker(
                        files, CheckOptions.defaults().withWorkers(1).forBriefRun())
                .check(model.get(), progress -> {})
                .outcome();
        return outcome instanceof CheckOutcome.Ok
                ? walked.withLine("  the model " + REFINEMENT + " confirms " + lemma)
                : walked.withDoubt(lemma + (outcome instanceof CheckOutcome.Violation ? " fails" : " was not checked")
                        + ": see " + report.command("check " + REFINEMENT));
    }

    private int check(Model model, boolean isForced) throws IOException, InterruptedException {
        ModelGuard guard = new ModelGuard(files, substitutes, model);
        Optional<String> outdated = guard.whyOutdated();
        if (outdated.isPresent() && !isForced) {
            System.out.println(model.name() + ": not checked: " + outdated.get());
            guard.walked()
                    .ifPresent(spec -> System.out.println(
                            "To check " + spec.module + ".tla as written: " + report.command("check " + spec.model)));
            System.out.println("To run this model anyway, without a verdict, add --force");
            return ExitCode.UNDECIDED;
        }
        ReducedNetworks.check(files, model);
        int code = report.ofModel(model, guard, tools.check(model), tools.expectation(model));
        if (outdated.isPresent() && code != ExitCode.USAGE) {
            System.out.println("This is no verdict about the spec: " + outdated.get());
            return ExitCode.UNDECIDED;
        }
        return code;
    }
}
