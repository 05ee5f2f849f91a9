package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs shell commands in a directory, where {@code ./raft} starts a new JVM. One JVM can validate against only one spec. */
record Shell(Path directory) {
    /** Classes and resources in this subdirectory take the place of the built-in ones. */
    static final String CLASSES = "classes";

    static Shell in(Path directory) throws IOException {
        Path launcher = Files.writeString(
                directory.resolve("raft"),
                "#!/bin/sh\nexec \"$JAVA\" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC " + Main.class.getName()
                        + " \"$@\"\n");
        assertTrue(launcher.toFile().setExecutable(true));
        return new Shell(directory);
    }

    /** Standard error is part of the output. */
    CommandRun run(String command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", command)
                .directory(directory.toFile())
                .redirectErrorStream(true);
        builder.environment()
                .put(
                        "JAVA",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString());
        builder.environment().put("CLASSPATH", CLASSES + File.pathSeparator + System.getProperty("java.class.path"));
        builder.environment().put("CHECKOUT", Path.of("..").toAbsolutePath().toString());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new CommandRun(process.waitFor(), output, "");
    }

    void expect(String command, int exit, String... parts) throws IOException, InterruptedException {
        CommandRun run = run(command);
        assertEquals(exit, run.exit(), command + "\n" + run.out());
        for (String part : parts) {
            assertTrue(run.out().contains(part), command + " does not print " + part + "\n" + run.out());
        }
    }

    /** Copies the sources that a variant edits. */
    void copyCheckout() throws IOException, InterruptedException {
        expect(
                "(cd \"$CHECKOUT\" && tar -c spec/*.tla spec/models spec/proof docs/*.patch impl/*/src/main/java trace-validation/ports/python) | tar -x",
                0);
    }

    /** Makes the copied spec and core the built-in ones, as the launcher's build does. */
    void build() throws IOException, InterruptedException {
        expect("mkdir -p classes/dev/checkedraft/spec/tla && cp spec/*.tla classes/dev/checkedraft/spec/tla", 0);
        compile("impl/core/src/main/java/dev/checkedraft/core impl/simulator/src/main/java/dev/checkedraft/trace");
    }

    void compile(String folders) throws IOException, InterruptedException {
        expect(
                "find " + folders
                        + " -name '*.java' -exec \"${JAVA}c\" -J-XX:TieredStopAtLevel=1 -proc:none -encoding UTF-8 -d classes {} +",
                0);
    }
}
