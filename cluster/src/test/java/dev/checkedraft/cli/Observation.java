package dev.checkedraft.cli;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What a command did when it ran in this JVM. */
record Observation(int exit, String output, String files, String started) {
    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final long SAMPLE_MILLIS = 100;

    /** Runs a command, and records only its exit code and output. */
    static Observation of(List<String> arguments) {
        PrintStream out = System.out;
        PrintStream err = System.err;
        ByteArrayOutputStream newOut = new ByteArrayOutputStream();
        ByteArrayOutputStream newErr = new ByteArrayOutputStream();
        try {
            System.setOut(new PrintStream(newOut, true, StandardCharsets.UTF_8));
            System.setErr(new PrintStream(newErr, true, StandardCharsets.UTF_8));
            int exit = Main.run(arguments.toArray(String[]::new));
            return new Observation(
                    exit, newOut.toString(StandardCharsets.UTF_8) + newErr.toString(StandardCharsets.UTF_8), "", "");
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
    }

    /** Also samples the processes and threads that the command starts, which depends on timing. */
    static Observation sampling(List<String> arguments) {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        Set<String> started = new TreeSet<>();
        CompletableFuture<Observation> running = CompletableFuture.supplyAsync(() -> of(arguments));
        while (!running.isDone()) {
            ProcessHandle.current().children().forEach(child -> started.add("process " + commandLine(child)));
            Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> !before.contains(thread))
                    .forEach(thread -> started.add("thread " + thread.getName()));
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(SAMPLE_MILLIS));
        }
        return new Observation(running.join().exit(), running.join().output(), "", String.join("\n", started));
    }

    /** On Linux, Java reports only the first 4 KiB, which a class path can fill. */
    private static String commandLine(ProcessHandle process) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid() + "/cmdline"))
                    .replace('\0', ' ');
        } catch (IOException e) {
            return process.info().commandLine().orElse("");
        }
    }

    /** Adds the names and contents of the files in a directory, and calls that $out. */
    Observation withFiles(Path directory) throws IOException {
        StringBuilder text = new StringBuilder();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.filter(Files::isRegularFile).sorted().toList()) {
                try (InputStream in = Files.newInputStream(file)) {
                    text.append("file " + directory.relativize(file) + "\n")
                            .append(new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.UTF_8))
                            .append('\n');
                }
            }
        }
        return new Observation(exit, output.replace(directory.toString(), "$out"), text.toString(), started);
    }

    boolean shows(String pattern) {
        return Pattern.compile(pattern, Pattern.DOTALL)
                .matcher(this + "\n" + files + started)
                .find();
    }

    /** The record without times, rates, and the seed, which a command can print without using it. */
    String repeatable() {
        return (this + files).replaceAll("[\\d.,]+ (s\\b|(\\w+ )?(per|a) second)|seeds?\\W+\\d+( to \\d+)?", "");
    }

    @Override
    public String toString() {
        return "exit " + exit + "\n" + output;
    }
}
