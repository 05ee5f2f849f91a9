package dev.checkedraft.cli;

import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Compares the CPU time of {@code ./raft validate} on the variant of docs/VARIANTS.md, which has a new message and variable,
 * with that on the shipped spec. The argument is the number of rounds. docs/BENCHMARKS.md has the command.
 */
public final class VariantBenchmark {
    private VariantBenchmark() {}

    /** Measures. */
    public static void main(String[] args) throws IOException, InterruptedException {
        int rounds = args.length > 0 ? Integer.parseInt(args[0]) : 3;
        Path spec = SpecFiles.extract().root();
        String patch = Path.of("docs/commit-notice.patch").toAbsolutePath().toString();
        if (new ProcessBuilder("git", "apply", "-p2", "--include=*.tla", patch)
                                .directory(spec.toFile())
                                .start()
                                .waitFor()
                        != 0
                || !Files.readString(spec.resolve("Raft.tla")).contains("CommitNotice")) {
            throw new IOException("cannot apply " + patch);
        }
        // A run of the core is also one of the variant, so both specs get the same events.
        Path few = spec.resolve("few.ndjson");
        Path many = spec.resolve("many.ndjson");
        BenchmarkTraces.write(few, 1, 4_000, 13_000, Set.of());
        BenchmarkTraces.write(many, 1, 40_000, 130_000, Set.of());

        double shipped = seconds(rounds, many.toString());
        double ofFew = seconds(rounds, "--spec=" + spec, few.toString());
        double ofMany = seconds(rounds, "--spec=" + spec, many.toString());
        System.out.printf(Locale.ROOT, "shipped spec, 40,000 events: %.1f CPU seconds%n", shipped);
        System.out.printf(Locale.ROOT, "variant, 4,000 events: %.1f; 40,000 events: %.1f%n", ofFew, ofMany);
        System.out.printf(
                Locale.ROOT,
                "that is %.1f times the short trace (goal: 15), and %.1f times the shipped spec (goal: 10)%n",
                ofMany / ofFew,
                ofMany / shipped);
    }

    private static double seconds(int rounds, String... arguments) throws IOException, InterruptedException {
        List<RatioBenchmark.Time> times = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            times.add(RatioBenchmark.run(List.of("./raft", "validate", "--strict"), arguments));
        }
        return RatioBenchmark.median(times).processors();
    }
}
