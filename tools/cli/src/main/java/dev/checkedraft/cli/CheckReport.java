package dev.checkedraft.cli;

import dev.checkedraft.report.AtomicFile;
import dev.checkedraft.report.CounterexampleTrace;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.ShellCommand;
import dev.checkedraft.report.picture.FoundRun;
import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.Model.Expectation;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import dev.checkedraft.spec.result.Counterexample;
import dev.checkedraft.spec.variant.ModelGuard;
import dev.checkedraft.spec.variant.VariantVerdict;
import dev.checkedraft.spec.variant.WalkedSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Prints the results of {@code raft check}, and chooses its exit code.
 *
 * @param folder the folder of {@code --spec}
 * @param trace the file for a counterexample as a trace; null for none
 * @param html the file for a counterexample as an HTML page; null for none
 * @param save the file for a counterexample as a schedule; null for none
 */
record CheckReport(
        @Nullable Path folder,
        @Nullable Path trace,
        @Nullable Path html,
        @Nullable Path save) {

    /** Formats a {@code raft} command with these arguments and the current {@code --spec}. */
    String command(String arguments) {
        return ShellCommand.raft() + " " + arguments
                + (folder == null ? "" : " --spec " + ShellCommand.quoted(folder.toString()));
    }

    int ofSearch(String model, WalkedSpec spec, VariantVerdict verdict) throws IOException {
        show(verdict.run(), model, verdict.summary(), true);
        verdict.summary().forEach(System.out::println);
        if (verdict.kind() == VariantVerdict.Kind.NO_VIOLATION) {
            System.out.println("To prove it: " + command("prove --module " + spec.module));
        }
        return switch (verdict.kind()) {
            case VIOLATED -> ExitCode.FAILED;
            case INVALID -> ExitCode.USAGE;
            case UNDECIDED -> ExitCode.UNDECIDED;
            case NO_VIOLATION -> ExitCode.OK;
        };
    }

    int ofModel(Model model, ModelGuard guard, CheckResult result, Expectation expected) throws IOException {
        CheckOutcome outcome = result.outcome();
        result.warnings().forEach(warning -> System.out.println("TLC warns: " + warning));
        if (outcome instanceof CheckOutcome.Violation violation) {
            Optional<String> doubt = guard.doubt(violation);
            if (doubt.isPresent()) {
                String failure = model.name() + ": " + violation.property() + " fails in this run of the model";
                show(result.counterexample(), model.name(), List.of(failure), true);
                System.out.println(failure + "\nSafety is undecided: " + doubt.get());
                return ExitCode.UNDECIDED;
            }
        }
        String described = CheckCommand.describe(model, result);
        Counterexample toError = result.runToError();
        if (toError != null) {
            System.out.print(toError.format());
        }
        try {
            show(result.counterexample(), model.name(), List.of(described, model.about()), false);
        } finally {
            System.out.println(described);
        }
        if (outcome instanceof CheckOutcome.Failure failure && failure.isOfReading()) {
            return ExitCode.USAGE;
        }
        if (result.checkpoint() != null && !(outcome instanceof CheckOutcome.Violation)) {
            System.out.println("to continue from the last checkpoint: --recover "
                    + ShellCommand.quoted(String.valueOf(result.checkpoint())));
        }
        Optional<String> difference = expected.differenceFrom(result);
        if (difference.isEmpty()) {
            return ExitCode.OK;
        } else if (outcome instanceof CheckOutcome.Undecided || outcome instanceof CheckOutcome.Failure) {
            return ExitCode.UNDECIDED;
        } else if (outcome instanceof CheckOutcome.Ok && guard.isEdited()) {
            System.out.println(
                    expected.violation()
                            ? "the edited spec no longer allows this run, which is no violation: " + model.about()
                            : "the edit changes the state space, which is no violation: " + difference.get());
            return expected.violation() ? ExitCode.UNDECIDED : ExitCode.OK;
        }
        System.out.println("not as expected: " + difference.get());
        return ExitCode.FAILED;
    }

    /**
     * Prints a counterexample, and writes the requested files.
     *
     * @param isOfVariant whether the run is from an edited spec. The trace format may be unable to express such a run,
     *     so a failure to write it is only a warning
     */
    private void show(@Nullable Counterexample run, String model, List<String> findings, boolean isOfVariant)
            throws IOException {
        if (run == null) {
            if (trace != null || html != null || save != null) {
                System.err.println("raft: " + model + " has no counterexample to write");
            }
            return;
        }
        System.out.print(run.format());
        if (save != null) {
            CounterexampleSchedule.save(run, model, save);
        }
        String obstacle = trace == null && html == null ? null : CounterexampleTrace.obstacle(run, model);
        if (obstacle != null) {
            System.err.println("raft: the run was not saved or rendered: " + obstacle);
            return;
        }
        try {
            if (trace != null) {
                AtomicFile.write(trace, CounterexampleTrace.of(run, model));
                System.out.println("written to " + trace);
            }
            Path page = html;
            if (page != null) {
                new FoundRun(model, findings, CounterexampleTrace.of(run, model)).draw(page);
                System.out.println("rendered to " + page);
            }
        } catch (IOException | RuntimeException e) {
            if (!isOfVariant) {
                throw e;
            }
            System.err.println("raft: the run was not saved or rendered: " + e.getMessage());
        }
    }
}
