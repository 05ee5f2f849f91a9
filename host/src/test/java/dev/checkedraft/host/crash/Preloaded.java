package dev.checkedraft.host.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/** Runs each test method in a JVM of its own, with {@code shim.c} preloaded. Needs a C compiler. */
public final class Preloaded implements InvocationInterceptor {
    @Override
    public void interceptTestMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> test, ExtensionContext context)
            throws IOException, InterruptedException {
        invocation.skip();
        String given = System.getenv().getOrDefault("RAFT_SEED", "");
        long seed = given.isEmpty() ? System.nanoTime() : Long.parseLong(given);
        boolean isLong = Boolean.getBoolean("raft.long");
        Path jdk = Path.of(System.getProperty("java.home"));
        Path work = Files.createTempDirectory("crash").toRealPath();
        try {
            ProcessBuilder java = new ProcessBuilder(
                    jdk.resolve("bin/java").toString(),
                    "-Xmx2g",
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=" + (isLong ? 4 : 1),
                    "--enable-native-access=ALL-UNNAMED",
                    "-Djava.io.tmpdir=" + work,
                    "-Draft.seed=" + seed,
                    "-Draft.long=" + isLong,
                    "-cp",
                    System.getProperty("java.class.path"),
                    Preloaded.class.getName(),
                    test.getTargetClass().getName(),
                    test.getExecutable().getName());
            java.environment().put("LD_PRELOAD", compile(jdk, work).toString());
            String counts = run(java, work, "with RAFT_SEED=" + seed);
            if (isLong) {
                System.out.print(counts);
            }
        } finally {
            Image.deleteTree(work);
        }
    }

    private static Path compile(Path jdk, Path work) throws IOException, InterruptedException {
        try (InputStream source = Preloaded.class.getResourceAsStream("shim.c")) {
            Files.copy(source, work.resolve("shim.c"));
        }
        ProcessBuilder compiler = new ProcessBuilder(
                "cc",
                "-Wall",
                "-Wextra",
                "-Wno-unused-parameter",
                "-Werror",
                "-U_FORTIFY_SOURCE",
                "-shared",
                "-fPIC",
                "-I" + jdk.resolve("include"),
                "-I" + jdk.resolve("include/linux"),
                "-o",
                "shim.so",
                "shim.c");
        run(compiler, work, "cannot compile the library");
        return work.resolve("shim.so");
    }

    private static String run(ProcessBuilder command, Path work, String context)
            throws IOException, InterruptedException {
        Path output = work.resolve("output");
        Process process = command.directory(work.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(process.waitFor(1, TimeUnit.HOURS), context + ": the process hangs");
            assertEquals(0, process.exitValue(), context + ":\n" + Files.readString(output));
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }

    /** Runs the method of the given class and name. */
    public static void main(String[] arguments) throws ReflectiveOperationException {
        Constructor<?> constructor = Class.forName(arguments[0]).getDeclaredConstructor();
        Method test = constructor.getDeclaringClass().getDeclaredMethod(arguments[1]);
        constructor.setAccessible(true);
        test.setAccessible(true);
        try {
            test.invoke(constructor.newInstance());
        } catch (InvocationTargetException e) {
            e.getCause().printStackTrace();
            System.exit(1);
        }
        System.out.println(test.getName() + ": " + Harness.COUNTS);
        System.exit(0);
    }
}
