package dev.checkedraft.benchmark;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** A JVM that runs one cluster, and answers each command line with one line. */
final class Fork implements AutoCloseable {
    static final int FIRST_PORT = Integer.getInteger("raft.port", 24_000);

    /** Tells answers from what the libraries print. */
    private static final String ANSWER = "answer: ";

    private final Process process;

    /** The forked side. */
    interface Worker {
        String answer(String command) throws IOException;
    }

    /** Starts a main class that calls {@link #serve}, in a new working directory under {@code parent}. */
    Fork(Path parent, Map<String, String> environment, List<String> options, Class<?> main, Object... arguments)
            throws IOException {
        Path directory = Files.createTempDirectory(parent, "fork").toAbsolutePath();
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.add("--enable-native-access=ALL-UNNAMED"); // as the manual tells users to
        command.add("-XX:+ExitOnOutOfMemoryError");
        command.add("-Draft.smoke=" + Timing.IS_SMOKE_RUN);
        command.add("-Djava.io.tmpdir=" + directory);
        command.add("-Duser.home=" + directory); // Bolt writes logs there
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        Stream.of(arguments).map(String::valueOf).forEach(command::add);
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        builder.environment().putAll(environment);
        process = builder.start();
    }

    String ask(String command) throws IOException {
        // A PrintStream ignores a broken pipe, so that the output of a JVM that has died is reported below.
        new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8).println(command);
        StringBuilder output = new StringBuilder();
        BufferedReader lines = process.inputReader(StandardCharsets.UTF_8);
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            if (line.startsWith(ANSWER)) {
                return line.substring(ANSWER.length());
            }
            output.append('\n').append(line);
        }
        throw new IOException("the JVM ended during '" + command + "':" + output);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    /** Answers commands, and exits when the parent does or any thread fails. */
    static void serve(Callable<Worker> start) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        Worker worker = start.call();
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String command = commands.readLine(); command != null; command = commands.readLine()) {
            System.out.println(ANSWER + worker.answer(command));
        }
        Runtime.getRuntime().halt(0);
    }
}
