package dev.checkedraft.plantedbugs;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs detectors on cores with planted bugs. */
final class DetectorRun {
    private DetectorRun() {}

    /** Runs the method {@code detector} of {@link Detectors}, loaded together with a core. */
    static Detection run(ClassLoader core, String detector, Object... arguments) {
        try {
            for (Method method : core.loadClass(Detectors.class.getName()).getMethods()) {
                if (method.getName().equals(detector)) {
                    List<?> result = (List<?>) method.invoke(null, arguments);
                    return new Detection(
                            (Boolean) result.get(0),
                            (Long) result.get(1),
                            (Double) result.get(2),
                            (Integer) result.get(3),
                            (String) result.get(4));
                }
            }
        } catch (InvocationTargetException e) {
            throw new IllegalStateException(detector + " failed", e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
        throw new IllegalArgumentException("there is no detector " + detector);
    }

    /**
     * Runs the core's own tests against cores with planted bugs, in a separate JVM. The results are by the names of the
     * cores' directories.
     */
    static Map<String, Detection> tests(Path tests, List<Path> cores) throws IOException, InterruptedException {
        Map<String, Detection> results = new HashMap<>();
        while (results.size() < cores.size()) {
            int before = results.size();
            String otherOutput = runTests(tests, cores.subList(before, cores.size()), results);
            if (results.size() == before) {
                throw new IllegalStateException("the core's tests did not run: " + otherOutput);
            }
        }
        return results;
    }

    private static String runTests(Path tests, List<Path> cores, Map<String, Detection> results)
            throws IOException, InterruptedException {
        Path home = Path.of("../tools/cli/target/planted/work");
        Files.createDirectories(home.resolve("target"));
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                CoreSuite.class.getName(),
                tests.toAbsolutePath().toString()));
        cores.forEach(core -> command.add(core.toAbsolutePath().toString()));
        Process process = new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .start();
        StringBuilder otherOutput = new StringBuilder();
        try (BufferedReader out =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = out.readLine(); line != null; line = out.readLine()) {
                List<String> part = List.of(line.split("\t", -1));
                if (part.get(0).equals("RESULT") && part.size() == 6) {
                    long failed = Long.parseLong(part.get(2));
                    long all = Long.parseLong(part.get(3));
                    double seconds = Double.parseDouble(part.get(4));
                    results.put(
                            part.get(1), new Detection(failed > 0, failed > 0 ? failed : all, seconds, 0, part.get(5)));
                } else {
                    otherOutput.append(line).append('\n');
                }
            }
        }
        process.waitFor();
        return otherOutput.toString();
    }
}
