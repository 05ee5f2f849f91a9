package dev.checkedraft.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Compares the CPU time of checking an edit, including the build, with that of another commit. From the checkout's root:
 *
 * <pre>java trace-validation/cli/src/test/java/dev/checkedraft/cli/EditLoopBenchmark.java COMMIT [JOB...]</pre>
 *
 * <p>The jobs are {@code first} (a first {@code verify}, and {@code check hunt} on a variant), {@code prove-tla}, {@code
 * prove-java}, {@code verify-tla} and {@code verify-java}; the default is all. Each takes about a quarter of a CPU hour.
 * HEAD and COMMIT are exported to a temporary directory, where their output stays. They run at the same time, so that
 * changes in the machine's speed affect both.
 */
public final class EditLoopBenchmark {
    private static final String SPEC = "spec/Raft.tla";
    private static final String CORE = "impl/core/src/main/java/dev/checkedraft/core/Raft.java";
    private static final String FIRST = "first";

    /** A command after a safe edit. Each job has its own edit, so that none finds its proofs in the cache. */
    private record Job(String name, String command, String file, String text, String replacement, double goal) {}

    private static final List<Job> JOBS = List.of(
            new Job("prove-tla", "prove", SPEC, "{Nil, m.from}", "{m.from, Nil}", 0.5),
            new Job(
                    "prove-java",
                    "prove",
                    CORE,
                    "mayVoteFor(m.from()) && isUpToDate(m)",
                    "isUpToDate(m) && mayVoteFor(m.from())",
                    0.5),
            new Job("verify-tla", "verify", SPEC, "granted  == m.term = term", "granted  == m.term >= term", 0.6),
            new Job(
                    "verify-java",
                    "verify",
                    CORE,
                    "voteGranted = m.term() == currentTerm",
                    "voteGranted = m.term() >= currentTerm",
                    0.6));

    /** A server may step down at any time. That is safe, so the search takes its full time. */
    private static final Job HUNT = new Job("hunt", "check hunt", SPEC, "\nNext ==\n", """

            StepDown(i) == BecomeFollower(i) /\\ UNCHANGED <<durableVars, commitIndex>> /\\ Send({})
            Next ==
                \\/ \\E i \\in Server : StepDown(i)
            """, 0.2);

    private EditLoopBenchmark() {}

    /** Measures. */
    public static void main(String[] args) throws IOException, InterruptedException {
        List<String> all =
                Stream.concat(Stream.of(FIRST), JOBS.stream().map(Job::name)).toList();
        List<String> chosen = args.length > 1 ? List.of(args).subList(1, args.length) : all;
        if (args.length == 0 || !all.containsAll(chosen)) {
            throw new IllegalArgumentException("expected a commit, and any of " + all);
        }
        Path directory = Files.createTempDirectory("raft-benchmark");
        System.out.println("output is in " + directory);
        Checkout ours = Checkout.of("HEAD", directory.resolve("ours"));
        Checkout other = Checkout.of(args[0], directory.resolve("other"));
        if (chosen.contains(FIRST)) {
            Run base = other.start(FIRST, "verify");
            print(FIRST, ours.start(FIRST, "verify"), base, 0.95);
            String original = ours.edit(HUNT);
            print(HUNT.name, ours.start(HUNT.name, HUNT.command), base, HUNT.goal);
            ours.write(HUNT, original);
        }
        boolean isWarm = false;
        for (Job job : JOBS) {
            if (chosen.contains(job.name)) {
                // Builds the unedited sources, so that the measured build is that of this edit alone.
                ours.start("setup", isWarm ? "--version" : "prove").seconds();
                isWarm = true;
                String ourText = ours.edit(job);
                String otherText = other.edit(job);
                print(job.name, ours.start(job.name, job.command), other.start(job.name, job.command), job.goal);
                ours.write(job, ourText);
                other.write(job, otherText);
            }
        }
    }

    private static void print(String job, Run ours, Run other, double goal) throws IOException, InterruptedException {
        System.out.printf(
                Locale.ROOT,
                "%-12s %4.0f s (exit %d) / %4.0f s (exit %d) = %.2f; the goal is %.2f%n",
                job,
                ours.seconds(),
                ours.process.exitValue(),
                other.seconds(),
                other.process.exitValue(),
                ours.seconds() / other.seconds(),
                goal);
    }

    private record Checkout(Path root) {
        static Checkout of(String commit, Path root) throws IOException, InterruptedException {
            String export = "set -o pipefail; mkdir \"$1\" && git archive \"$0\" | tar x -C \"$1\"";
            if (new ProcessBuilder("bash", "-c", export, commit, root.toString())
                            .inheritIO()
                            .start()
                            .waitFor()
                    != 0) {
                throw new IOException("cannot export " + commit);
            }
            return new Checkout(root);
        }

        /** Makes a job's edit, and returns the file's original text. */
        String edit(Job job) throws IOException {
            String original = Files.readString(root.resolve(job.file));
            if (!original.contains(job.text)) {
                throw new IOException(root.resolve(job.file) + " has no " + job.text);
            }
            write(job, original.replace(job.text, job.replacement));
            return original;
        }

        void write(Job job, String text) throws IOException {
            Files.writeString(root.resolve(job.file), text);
        }

        Run start(String name, String command) throws IOException {
            Path times = root.resolve(name + ".time");
            String timed = "TIMEFORMAT='%0U %0S'; time ./raft " + command + " >" + name + ".log 2>&1";
            ProcessBuilder builder = new ProcessBuilder("bash", "-c", timed)
                    .directory(root.toFile())
                    .redirectError(times.toFile());
            builder.environment().keySet().removeAll(List.of("CI", "RAFT_PROOF_CACHE"));
            builder.environment().put("XDG_CACHE_HOME", root + "-cache");
            return new Run(builder.start(), times);
        }
    }

    private record Run(Process process, Path times) {
        /** Waits for the command, and returns the CPU time of all its processes. */
        double seconds() throws IOException, InterruptedException {
            process.waitFor();
            return Stream.of(Files.readString(times).strip().split(" "))
                    .mapToDouble(Double::parseDouble)
                    .sum();
        }
    }
}
