package dev.checkedraft.cli;

import dev.checkedraft.picture.PlayPage;
import dev.checkedraft.report.AtomicFile;
import dev.checkedraft.report.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.checkerframework.checker.nullness.qual.MonotonicNonNull;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code raft play}: writes a page on which the user controls a simulated cluster. */
@Command(
        name = "play",
        description = {
            "Write an HTML page on which you control a Raft cluster.",
            "You let servers time out, and deliver, lose and duplicate messages. The page shows what the servers do and"
                    + " what the spec allows. It has lessons, and replays schedules that conform has saved."
        },
        mixinStandardHelpOptions = true)
final class PlayCommand implements Callable<Integer> {
    @Option(
            names = {"-o", "--output"},
            required = true,
            paramLabel = "FILE",
            description = "the page to write")
    private @MonotonicNonNull Path output;

    @Override
    public Integer call() throws IOException {
        Path file = output == null ? Path.of("play.html") : output;
        AtomicFile.check(file);
        byte[] bytes = PlayPage.html().getBytes(StandardCharsets.UTF_8);
        AtomicFile.write(file, out -> out.write(bytes));
        System.out.printf(Locale.ROOT, "%s: %,d bytes%n", file, bytes.length);
        return ExitCode.OK;
    }
}
