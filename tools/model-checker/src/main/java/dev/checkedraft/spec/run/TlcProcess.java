package dev.checkedraft.spec.run;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A JVM that runs a class from tla2tools.jar, and its output. Closing it kills the process. */
final class TlcProcess implements TlcOutput {

    /** The source of a line. */
    enum Kind {
        OUTPUT,
        ERROR,
        /** Not a line: the process has closed one of its two output streams. */
        END
    }

    /** A line without its terminator. */
    record Line(Kind kind, String text) {}

    /**
     * The command to run.
     *
     * @param tla2tools the jar
     * @param mainClass the main class in the jar
     * @param directory the working directory
     * @param library further directories in which TLC finds modules
     * @param temporary the temporary directory for TLC. It must not be shared, because TLC writes its standard modules
     *     there under fixed names
     * @param jvmArguments the JVM's arguments
     * @param arguments the arguments of the main class
     */
    record Command(
            Path tla2tools,
            String mainClass,
            Path directory,
            List<Path> library,
            Path temporary,
            List<String> jvmArguments,
            List<String> arguments) {
        Command {
            library = List.copyOf(library);
            jvmArguments = List.copyOf(jvmArguments);
            arguments = List.copyOf(arguments);
        }

        List<String> line() {
            List<String> line = new ArrayList<>();
            line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            line.add("-XX:+UseParallelGC");
            // Otherwise, TLC may hang when out of memory, or report an error in the expression being evaluated.
            line.add("-XX:+ExitOnOutOfMemoryError");
            // TLC names its state directory after the current time, and fails if that directory already exists.
            line.add("-Dutil.FileUtil.milliseconds=true");
            line.add("-Dstdout.encoding=UTF-8");
            line.add("-Dstderr.encoding=UTF-8");
            line.add("-Djava.awt.headless=true");
            line.add("-Djava.io.tmpdir=" + temporary);
            line.add("-DTLA-Library="
                    + library.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)));
            line.addAll(jvmArguments);
            line.add("-cp");
            line.add(tla2tools + File.pathSeparator + SpecFiles.codeSource(TlcMain.class));
            line.add(TlcMain.class.getName());
            line.add(mainClass);
            line.addAll(arguments);
            return line;
        }
    }

    private final Process process;
    private final BlockingQueue<Line> lines = new LinkedBlockingQueue<>();
    private int ended;

    private TlcProcess(Process process) {
        this.process = process;
    }

    static TlcProcess start(Command command) throws IOException {
        return of(new ProcessBuilder(command.line())
                .directory(command.directory().toFile())
                .start());
    }

    /** Reads the output of a process, and kills the process at the latest when this JVM ends. */
    static TlcProcess of(Process process) {
        Cleanup.watch(process);
        TlcProcess tlc = new TlcProcess(process);
        tlc.startReading(process.inputReader(StandardCharsets.UTF_8), Kind.OUTPUT);
        tlc.startReading(process.errorReader(StandardCharsets.UTF_8), Kind.ERROR);
        return tlc;
    }

    private void startReading(BufferedReader stream, Kind kind) {
        Thread.ofPlatform().name("tlc-" + kind).daemon().start(() -> read(stream, kind));
    }

    private void read(BufferedReader stream, Kind kind) {
        try (stream) {
            stream.lines().forEach(text -> lines.add(new Line(kind, text)));
        } catch (IOException | UncheckedIOException e) {
            // The process was killed, which closed its output.
        }
        lines.add(new Line(Kind.END, ""));
    }

    @Override
    public @Nullable Line next(long millis) throws InterruptedException {
        while (!hasEnded()) {
            Line line = lines.poll(millis, TimeUnit.MILLISECONDS);
            if (line == null || line.kind() != Kind.END) {
                return line;
            }
            ended++;
        }
        return null;
    }

    @Override
    public boolean hasEnded() {
        return ended == 2;
    }

    @Override
    public int exitCode() throws InterruptedException {
        return process.waitFor();
    }

    @Override
    public void end() {
        Cleanup.end(process);
    }

    @Override
    public void close() {
        end();
    }
}
