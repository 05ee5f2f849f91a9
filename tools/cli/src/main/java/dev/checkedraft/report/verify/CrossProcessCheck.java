package dev.checkedraft.report.verify;

import dev.checkedraft.report.ExitCode;
import dev.checkedraft.sim.search.RunPart;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.CheckedOutputStream;

/**
 * Repeats some runs in another process and compares the events. They differ if the core is not deterministic, for
 * example because it depends on the order of a {@link java.util.Set#copyOf set} or on the identity hash of an object.
 */
public final class CrossProcessCheck {
    /** The maximum number of runs to compare. */
    public static final int RUNS = 40;

    private CrossProcessCheck() {}

    /**
     * Prints the seed of each run and a checksum of its events. The arguments are the first seed and the number of
     * runs.
     */
    public static void main(String[] args) {
        HangReport.watch();
        checksums(Long.parseLong(args[0]), Integer.parseInt(args[1])).forEach(System.out::println);
    }

    /**
     * Returns the seeds of the runs whose events differ in another process.
     *
     * @param classPath the class path of the other process
     */
    public static List<Long> differing(long seed, int runs, String classPath) throws IOException, InterruptedException {
        Process other = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classPath,
                        CrossProcessCheck.class.getName(),
                        Long.toString(seed),
                        Integer.toString(runs))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        List<Long> differing = new ArrayList<>();
        long run = seed;
        try (BufferedReader lines = other.inputReader(StandardCharsets.UTF_8)) {
            for (String checksum : checksums(seed, runs)) {
                String line = lines.readLine();
                if (line == null && other.waitFor() != ExitCode.FAILED) {
                    throw new IOException(
                            "the second process exited with " + other.exitValue() + " before its last run");
                }
                if (!checksum.equals(line)) {
                    differing.add(run);
                }
                run++;
            }
        } finally {
            other.destroy();
        }
        return differing;
    }

    private static List<String> checksums(long seed, int runs) {
        List<String> checksums = new ArrayList<>();
        for (long k = seed; k < seed + runs; k++) {
            CRC32 checksum = new CRC32();
            CheckedRuns.writeTrace(
                    RunPart.FAULTS.plan(k), new CheckedOutputStream(OutputStream.nullOutputStream(), checksum));
            checksums.add(k + " " + Long.toHexString(checksum.getValue()));
        }
        return checksums;
    }
}
