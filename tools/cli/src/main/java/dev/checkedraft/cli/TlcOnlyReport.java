package dev.checkedraft.cli;

import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.tlaexport.TlcVerdict;
import dev.checkedraft.report.tlaexport.TraceModule;
import dev.checkedraft.text.Plurals;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.validate.SingleRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Prints the results of {@code raft validate --by-the-book}, one line per trace. */
final class TlcOnlyReport {
    private TlcOnlyReport() {}

    static int run(List<String> traces, TraceSpec spec) throws IOException, InterruptedException {
        int worst = ExitCode.OK;
        for (String trace : traces) {
            worst = ExitCode.worse(worst, print(trace, TraceModule.validate(Path.of(trace), spec)));
        }
        return EditReport.account(worst, spec.substitutes(), List.of("Raft!Spec"));
    }

    /** Prints TLC's verdict on a trace; returns the exit code. */
    static int print(String trace, TlcVerdict verdict) {
        return switch (verdict) {
            case TlcVerdict.NoStep(int number, long line, TraceEvent event) -> {
                System.out.printf(
                        "%s:%d: diverged: TLC finds no step of RaftTrace.tla for event %d, %s of %s%n",
                        trace, line, number, event.action().label(), event.node());
                yield ExitCode.FAILED;
            }
            case TlcVerdict.NoVerdict(String why) -> {
                System.out.printf("%s: undecided: %s%n", trace, why);
                yield ExitCode.UNDECIDED;
            }
            case TlcVerdict.Explained(int events) -> {
                if (events == 0) {
                    System.out.printf("%s: undecided: %s%n", trace, SingleRun.NO_EVENTS);
                    yield ExitCode.UNDECIDED;
                }
                System.out.printf(
                        "%s: accepted by TLC: %s, each a step of RaftTrace.tla%n", trace, Plurals.of(events, "events"));
                yield ExitCode.OK;
            }
        };
    }
}
