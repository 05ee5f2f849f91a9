package dev.checkedraft.spec.run;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A run of TLC in a JVM that has run it before. To start a JVM, and to load and compile TLC, takes ten times as long as
 * most runs of the tests. {@link WarmTlcTest} shows that a run does not depend on the ones before it.
 */
final class WarmTlc implements TlcOutput {
    /** JVMs that wait for a run. */
    private static final Deque<Jvm> IDLE = new ConcurrentLinkedDeque<>();

    private record Jvm(Process process, TlcProcess output) {}

    private final Jvm jvm;
    /** The number of output streams that have come to the end of this run. */
    private int ended;

    private int code;

    private WarmTlc(Jvm jvm) {
        this.jvm = jvm;
    }

    /** Starts a run in a JVM with options of its own, whatever the command's are. */
    static TlcOutput start(TlcProcess.Command command) throws IOException {
        Jvm idle = IDLE.poll();
        Jvm jvm = idle == null ? jvm(command.tla2tools()) : idle;
        List<Path> directories = new ArrayList<>(List.of(command.directory()));
        directories.addAll(command.library());
        String asked = directories.stream().map(Path::toString).collect(Collectors.joining(TlcAgain.BETWEEN))
                + '\n'
                + String.join(TlcAgain.BETWEEN, command.arguments())
                + '\n';
        jvm.process().getOutputStream().write(asked.getBytes(StandardCharsets.UTF_8));
        jvm.process().getOutputStream().flush();
        return new WarmTlc(jvm);
    }

    private static Jvm jvm(Path tla2tools) throws IOException {
        Path temporary = Cleanup.temporaryDirectory("warm");
        List<String> line = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx1g",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Dstdout.encoding=UTF-8",
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                tla2tools + File.pathSeparator + SpecFiles.codeSource(TlcAgain.class),
                TlcAgain.class.getName()));
        line.addAll(modules());
        Process process = new ProcessBuilder(line).directory(temporary.toFile()).start();
        return new Jvm(process, TlcProcess.of(process));
    }

    /** All modules of the spec, the algorithm's first. */
    private static List<String> modules() throws IOException {
        List<String> modules = new ArrayList<>();
        for (Path folder : ProjectSpec.files().folders()) {
            try (Stream<Path> files = Files.list(folder)) {
                files.map(Path::toString)
                        .filter(name -> name.endsWith(".tla"))
                        .sorted()
                        .forEach(modules::add);
            }
        }
        return modules;
    }

    @Override
    public TlcProcess.@Nullable Line next(long millis) throws InterruptedException {
        TlcProcess.Line line = hasEnded() ? null : jvm.output().next(millis);
        if (line != null && line.text().startsWith(TlcAgain.DONE)) {
            code = Integer.parseInt(line.text().substring(TlcAgain.DONE.length()));
            ended++;
            return null;
        }
        return line;
    }

    @Override
    public boolean hasEnded() {
        return ended == 2 || jvm.output().hasEnded();
    }

    @Override
    public int exitCode() throws InterruptedException {
        return ended == 2 ? code : jvm.output().exitCode();
    }

    @Override
    public void end() {
        jvm.output().end();
    }

    /** Leaves the JVM to the next run, unless it has ended with this one, or this one has not come to its end. */
    @Override
    public void close() {
        if (ended == 2) {
            IDLE.push(jvm);
        } else {
            end();
        }
    }
}
