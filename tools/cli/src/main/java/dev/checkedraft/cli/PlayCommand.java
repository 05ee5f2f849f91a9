package dev.checkedraft.cli;

import dev.checkedraft.report.AtomicFile;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.picture.PlayPage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code raft play}: writes a page on which the user controls a simulated cluster. */
@Command(
        name = "play",
        description = {
            "Generate an interactive Raft playground as an HTML page.",
            "You trigger timeouts and deliver, drop or duplicate messages. The page shows what the"
                    + " servers do and what the spec allows. It includes lessons, and can replay schedules saved by"
                    + " conform."
        },
        mixinStandardHelpOptions = true)
final class PlayCommand implements Callable<Integer> {
    @Option(
            names = {"-o", "--output"},
            required = true,
            paramLabel = "FILE",
            description = "output HTML file")
    private Path output = Path.of("");

    @Override
    public Integer call() throws IOException {
        AtomicFile.check(output);
        byte[] bytes = PlayPage.html().getBytes(StandardCharsets.UTF_8);
        AtomicFile.write(output, out -> out.write(bytes));
        System.out.printf(Locale.ROOT, "%s: %,d bytes%n", output, bytes.length);
        return ExitCode.OK;
    }
}
