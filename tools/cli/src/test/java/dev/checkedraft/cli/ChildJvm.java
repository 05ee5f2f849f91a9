package dev.checkedraft.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The exit code and standard error of a main class that was run in a separate JVM with a small heap. */
record ChildJvm(int exit, String err) {
    /** The directory of the module. A child runs in another directory, so that its output files do not stay here. */
    static final Path MODULE = Path.of(System.getProperty("raft.module", "")).toAbsolutePath();

    static ChildJvm run(Class<?> main, String... args) throws IOException, InterruptedException {
        Path dir = Files.createTempDirectory("child");
        Path err = dir.resolve("err");
        try {
            List<String> command = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-Xmx300m",
                    "-XX:+UseParallelGC",
                    "-XX:TieredStopAtLevel=1",
                    "-Draft.module=" + MODULE,
                    "-cp",
                    System.getProperty("java.class.path"),
                    main.getName()));
            command.addAll(List.of(args));
            Process process = new ProcessBuilder(command)
                    .directory(dir.toFile())
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(err.toFile())
                    .start();
            int exit = process.waitFor();
            return new ChildJvm(exit, Files.readString(err, StandardCharsets.UTF_8));
        } finally {
            try (Stream<Path> files = Files.walk(dir)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
