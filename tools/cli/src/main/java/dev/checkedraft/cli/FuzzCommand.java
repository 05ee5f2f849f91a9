package dev.checkedraft.cli;

import dev.checkedraft.replay.Evidence;
import dev.checkedraft.report.AtomicFile;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.ProgressLine;
import dev.checkedraft.report.Workers;
import dev.checkedraft.report.verify.CheckedRun;
import dev.checkedraft.report.verify.CheckedRuns;
import dev.checkedraft.report.verify.FailingRun;
import dev.checkedraft.safety.SkippedChecks;
import dev.checkedraft.schedule.ScheduleFile;
import dev.checkedraft.schedule.ScheduleFormatException;
import dev.checkedraft.sim.Milestone;
import dev.checkedraft.sim.RunChecksum;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.sim.search.RunPart;
import dev.checkedraft.spec.manifest.Folders;
import dev.checkedraft.text.PrintableText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code raft fuzz}: runs the Java core under random schedules until one fails or the time is up. */
@Command(
        name = "fuzz",
        description = {
            "Run the Java core under random schedules for a set time.",
            "Checks every step against the spec. Stops at the first failure, then shrinks, prints and"
                    + " saves its schedule."
        },
        mixinStandardHelpOptions = true)
final class FuzzCommand implements Callable<Integer> {
    @Option(names = "--minutes", paramLabel = "M", description = "how long to run; default: ${DEFAULT-VALUE}")
    private double minutes = 1;

    @Option(
            names = "--part",
            paramLabel = "PART",
            description = "one of the workloads listed by raft verify --help; default: faults")
    private RunPart part = RunPart.FAULTS;

    @Option(names = "--members", description = "include membership changes, like --part members")
    private boolean members;

    @Option(
            names = "--corpus",
            paramLabel = "DIR",
            description = "run the schedules in DIR first, and save a failing one in DIR/failures")
    private @Nullable Path corpus;

    @Option(names = "--seed", paramLabel = "S", description = "random seed; default: ${DEFAULT-VALUE}")
    private long seed = 1;

    @Option(
            names = "--steps",
            paramLabel = "N",
            description = "maximum decisions per run in the faults and members workloads; default: ${DEFAULT-VALUE}")
    private int steps = 300;

    @Option(names = "--html", paramLabel = "FILE", description = "render the failing run as an HTML page")
    private @Nullable Path html;

    private final ProgressLine line = new ProgressLine();
    private final AtomicReference<@Nullable CheckedRun> failed = new AtomicReference<>();
    private volatile boolean isStopped;
    private final AtomicLong runs = new AtomicLong();
    private final AtomicLong events = new AtomicLong();
    private final AtomicLong commits = new AtomicLong();
    /** The spec coverage of the runs that were validated against a spec variant's {@code Next}. */
    private final AtomicReference<Evidence> variantEvidence = new AtomicReference<>(Evidence.NONE);

    /** The reasons why the result is incomplete, such as a saved schedule that was not run or may now run differently. */
    private final Queue<String> doubts = new ConcurrentLinkedQueue<>();

    @Mixin
    private GivenOptions given = new GivenOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!(minutes > 0 && minutes <= 1e6) || steps < 1) {
            throw new IllegalArgumentException("--minutes must be more than 0, and --steps must be 1 or more");
        }
        AtomicFile.check(html);
        if (members && part != RunPart.MEMBERS) {
            given.noteIgnored("with --members, which selects the members workload", "--part");
        }
        part = members ? RunPart.MEMBERS : part;
        if (part != RunPart.FAULTS && part != RunPart.MEMBERS) {
            given.noteIgnored("on the " + part.label() + " workload", "--steps");
        }
        try (var _ = StopSignals.run(() -> isStopped = true)) {
            return fuzz();
        }
    }

    private int fuzz() throws IOException, InterruptedException {
        long start = System.nanoTime();
        Queue<Path> saved = new ConcurrentLinkedQueue<>(corpus == null ? List.of() : schedulesIn(corpus));
        if (corpus != null && saved.isEmpty()) {
            System.err.println("raft: " + PrintableText.of(corpus + " has no *.schedule files to run first"));
        }
        try {
            Workers.run(Runtime.getRuntime().availableProcessors(), () -> work(saved, start));
        } catch (IllegalStateException e) {
            throw e.getCause() instanceof UncheckedIOException unreadable ? unreadable : e;
        }
        line.clear();
        System.out.printf(
                Locale.ROOT,
                "%s, seed %d: %,d runs in %.1f s, %,d events replayed against the spec%n",
                part.label(),
                seed,
                runs.get(),
                (System.nanoTime() - start) / 1e9,
                events.get());
        if (!saved.isEmpty() && failed.get() == null) {
            doubts.add("not run: " + saved.size() + " of the saved schedules; increase --minutes");
        }
        if (isStopped) {
            doubts.add("stopped before the time was up");
        }
        SkippedChecks.note().ifPresent(System.out::println);
        if (failed.get() == null) {
            CheckedRuns.neverTaken(variantEvidence.get(), commits.get() > 0).ifPresent(doubts::add);
        }
        doubts.stream().sorted().forEach(System.out::println);
        CheckedRun run = failed.get();
        if (run == null) {
            System.out.println(
                    doubts.isEmpty() ? "no run failed" : "undecided: no run failed, but the check is incomplete");
            return EditReport.account(doubts.isEmpty() ? ExitCode.OK : ExitCode.UNDECIDED, EditReport.rootsOf(part));
        }
        Path folder = corpus == null ? Path.of("") : corpus.resolve("failures");
        FailingRun failing = FailingRun.of(run, folder, "raft fuzz, seed " + seed);
        System.out.println(failing.text());
        Path page = html;
        if (page != null) {
            failing.picture().draw(page);
            System.out.println("rendered to " + page);
        }
        return ExitCode.FAILED;
    }

    /** Runs the saved schedules, then random ones. */
    private void work(Queue<Path> saved, long start) {
        long nanos = (long) (minutes * TimeUnit.MINUTES.toNanos(1));
        while (failed.get() == null && !isStopped && System.nanoTime() - start < nanos) {
            Path file = saved.poll();
            long number = runs.getAndIncrement();
            CheckedRun run = file == null
                    ? CheckedRun.of(plan(new SplittableRandom(seed * 0x9e3779b97f4a7c15L + number)))
                    : replay(load(file));
            events.addAndGet(run.events());
            if (!run.verdict().evidence().ofNext().isEmpty()) {
                variantEvidence.accumulateAndGet(run.verdict().evidence(), Evidence::plus);
                commits.addAndGet(run.outcome().reached().count(Milestone.COMMIT));
            }
            if (run.failure() != null) {
                failed.compareAndSet(null, run);
            }
            line.show("%,d runs", runs.get());
        }
    }

    private CheckedRun replay(ScheduleFile file) {
        Stream.ofNullable(RunChecksum.doubt(file)).forEach(doubts::add);
        return CheckedRun.of(file.schedule());
    }

    private Plan plan(SplittableRandom random) {
        long drawn = random.nextLong();
        return switch (part) {
            case MEMBERS -> Plan.ofMembers(drawn, steps);
            case FAULTS -> Plan.of(drawn, steps);
            default -> part.plan(drawn);
        };
    }

    private static List<Path> schedulesIn(Path folder) throws IOException {
        Files.createDirectories(folder);
        return Folders.list(folder, file -> file.toString().endsWith(".schedule"));
    }

    private static ScheduleFile load(Path file) {
        try {
            return ScheduleFile.load(file);
        } catch (ScheduleFormatException e) {
            throw new UncheckedIOException(new IOException(String.valueOf(e.getMessage()), e));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
