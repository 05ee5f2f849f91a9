package dev.checkedraft.cli;

import dev.checkedraft.report.AtomicFile;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.picture.SequenceDiagram;
import dev.checkedraft.report.picture.SequenceDiagram.Syntax;
import dev.checkedraft.report.tlaexport.Behavior;
import dev.checkedraft.report.tlaexport.Itf;
import dev.checkedraft.report.tlaexport.TlcVerdict;
import dev.checkedraft.report.tlaexport.TraceModule;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raft export}: writes a trace in the format of another tool. */
@Command(
        name = "export",
        description = "Convert a trace for use in other tools.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Formats:",
            "  mermaid, plantuml  a sequence diagram, as text; up to " + SequenceDiagram.MAX_EVENTS + " events",
            "  itf                the spec's states, in the JSON format of Apalache and Quint",
            "  tla                a directory of TLA+ modules for checking the trace with TLC",
            "",
            "itf and tla support up to " + TraceModule.MAX_EVENTS
                    + " events. If a trace is not a behavior of Raft.tla, itf writes nothing, and the exit code is 1."
        })
final class ExportCommand implements Callable<Integer> {
    enum ExportFormat {
        MERMAID,
        PLANTUML,
        ITF,
        TLA
    }

    @Parameters(paramLabel = "TRACE", description = "a trace file containing a single run")
    private Path trace = Path.of("");

    @Option(names = "--as", paramLabel = "FORM", required = true, description = "mermaid, plantuml, itf or tla")
    private ExportFormat form = ExportFormat.MERMAID;

    @Option(names = "--from", paramLabel = "N", description = "first event to export; default: ${DEFAULT-VALUE}")
    private int from = 1;

    @Option(names = "--to", paramLabel = "N", description = "last event to export; default: the end of the trace")
    private int to = Integer.MAX_VALUE;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            required = true,
            description = "output file, or output directory for tla")
    private Path output = Path.of("");

    @Override
    public Integer call() throws IOException {
        if (from < 1 || to < from) {
            throw new IllegalArgumentException("--from must be 1 or more, and --to must not be less than --from");
        }
        if (form != ExportFormat.TLA) {
            AtomicFile.check(output);
        }
        switch (form) {
            case MERMAID -> AtomicFile.writeString(output, SequenceDiagram.of(trace, from, to, Syntax.MERMAID));
            case PLANTUML -> AtomicFile.writeString(output, SequenceDiagram.of(trace, from, to, Syntax.PLANTUML));
            case ITF -> {
                return itf();
            }
            case TLA -> {
                if (from > 1) {
                    throw new IllegalArgumentException("--as tla cannot be combined with --from: TLC begins in Init");
                }
                TraceModule.read(trace, to).writeTo(output);
            }
        }
        return ExitCode.OK;
    }

    private int itf() throws IOException {
        TraceModule module = TraceModule.read(trace, to);
        if (from > 1 && from > module.events().size()) {
            throw new IllegalArgumentException(
                    trace + " has only " + module.events().size() + " events: --from " + from + " is too large");
        }
        Behavior run = new Behavior(module);
        if (!(run.verdict() instanceof TlcVerdict.Explained)) {
            return TlcOnlyReport.print(trace.toString(), run.verdict());
        }
        AtomicFile.write(output, out -> Itf.write(run, from - 1, out));
        return ExitCode.OK;
    }
}
