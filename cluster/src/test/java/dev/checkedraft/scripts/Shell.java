package dev.checkedraft.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs lines as a user pastes them into a shell. Both raft and the working directory have spaces in their paths. */
final class Shell implements AutoCloseable {
    /** The launcher, quoted. */
    final String raft;

    final Path directory;
    private final List<Job> jobs = new ArrayList<>();

    /** Installs the classes under test as the archive does. */
    Shell(Path temporary) throws IOException {
        Path home = temporary.resolve("the user's raft");
        Path launcher = Files.createDirectories(home.resolve("bin")).resolve("raft");
        Files.copy(Path.of("src/main/launcher/raft"), launcher, StandardCopyOption.COPY_ATTRIBUTES);
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(entry -> Path.of(entry).toUri().toString())
                .collect(Collectors.joining(" "));
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, classPath);
        Path jar = Files.createDirectory(home.resolve("lib")).resolve("all.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        raft = "'" + launcher.toString().replace("'", "'\\''") + "'";
        directory = Files.createDirectory(temporary.resolve("my work"));
    }

    /** Starts a line, without its final {@code &}. */
    Job start(String line) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", line.replaceFirst(" &$", ""));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Job job = new Job(
                line,
                builder.directory(directory.toFile()).redirectErrorStream(true).start());
        jobs.add(job);
        return job;
    }

    /** Runs a line, checks its exit code, and returns what it prints. */
    String run(int exit, String line) throws IOException, InterruptedException {
        return start(line).awaitExit(exit);
    }

    /** The commands in a text that begin a line. */
    List<String> commands(String text) {
        return text.lines()
                .filter(line -> line.startsWith("  " + raft + " "))
                .map(String::strip)
                .toList();
    }

    /** The first group of a regular expression, which the text has to contain. */
    static String find(String regex, String text) {
        Matcher found = Pattern.compile(regex).matcher(text);
        assertTrue(found.find(), () -> "no " + regex + " in " + text);
        return found.group(1);
    }

    /** A running command. */
    static final class Job {
        private final Process process;
        private final BufferedReader lines;
        private final StringBuilder output = new StringBuilder();

        private Job(String line, Process process) {
            this.process = process;
            lines = process.inputReader(StandardCharsets.UTF_8);
            output.append("$ ").append(line).append('\n');
        }

        /** Waits for a line that contains a text, unless there was one, and returns the output so far. */
        String awaitText(String text) throws IOException {
            while (output.indexOf(text) < 0) {
                String line = lines.readLine();
                assertNotNull(line, () -> "no \"" + text + "\" in " + output);
                output.append(line).append('\n');
            }
            return output.toString();
        }

        String awaitExit(int exit) throws InterruptedException {
            lines.lines().forEach(line -> output.append(line).append('\n'));
            assertEquals(exit, process.waitFor(), output::toString);
            return output.toString();
        }

        /** Stops the command as kill does. */
        String stop(int exit) throws InterruptedException {
            process.toHandle().destroy();
            return awaitExit(exit);
        }

        /** Kills the child process that has this argument, as kill -9 does. */
        void killChild(String argument) {
            ProcessHandle child = process.children()
                    .filter(each -> each.info()
                            .arguments()
                            .map(List::of)
                            .orElse(List.of())
                            .contains(argument))
                    .findFirst()
                    .orElseThrow();
            child.destroyForcibly();
            child.onExit().join();
        }
    }

    @Override
    public void close() {
        for (Job job : jobs) {
            List<ProcessHandle> all = Stream.concat(job.process.descendants(), Stream.of(job.process.toHandle()))
                    .toList();
            all.forEach(ProcessHandle::destroyForcibly);
            job.process.onExit().join();
        }
    }
}
