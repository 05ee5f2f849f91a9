package dev.checkedraft.conform;

import dev.checkedraft.concurrent.Daemons;
import dev.checkedraft.conform.FailureLog.FailedRun;
import dev.checkedraft.conform.explore.PathCover;
import dev.checkedraft.conform.generate.PathSteps;
import dev.checkedraft.conform.generate.RandomRun;
import dev.checkedraft.drive.Adapter;
import dev.checkedraft.drive.RunResult;
import dev.checkedraft.drive.transcript.Playback;
import dev.checkedraft.drive.transcript.Recorder;
import dev.checkedraft.existing.ExistingAdapter;
import dev.checkedraft.existing.RaftServer;
import dev.checkedraft.port.AdapterNotes;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.Pipe;
import dev.checkedraft.port.Port;
import dev.checkedraft.port.PortCapabilities;
import dev.checkedraft.port.PortLines;
import dev.checkedraft.port.SharedProcess;
import dev.checkedraft.port.Watchdog;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.schedule.Setup;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The entry point of {@code raft conform}. It runs clusters of a Raft implementation under random schedules, checks
 * each run, grades the findings and shrinks their schedules. The same seed gives the same result.
 *
 * <p>Whatever an implementation in this JVM throws, except an {@link OutOfMemoryError}, is a finding. A call that takes
 * 40 seconds longer than {@link ConformOptions#patience} ends the test with an {@link AssertionError}, which contains
 * the call's stack trace and the schedule so far. There is no such limit under a debugger.
 *
 * <p>A replay, and a test with one worker, call the implementation on the calling thread. If that thread is stuck, and
 * the JVM can neither interrupt nor stop it, the error is printed and the JVM exits with 1.
 */
public final class Conformance {
    /** How long to wait for {@link #stop} after a node has died. Ctrl-C may reach the nodes before this JVM. */
    private static final int SIGNAL_DELAY_MILLIS = 200;

    private static final int MAX_HANDSHAKES = 8;

    private final Pipe.Launcher launcher;
    private final ConformOptions options;
    private final Function<Pipe.Launcher, TestCluster> clusterFactory;
    private final RunTotals runTotals;

    /** The test that replaces this one if the process turns out to be an adapter rather than a port; else null. */
    private volatile @Nullable Conformance replacement = null;

    private final FailureLog failures;
    private volatile Reports reports;
    /** The result of the adapter smoke test; null until it has run, and for a port. */
    private volatile @Nullable AdapterCheck adapterCheck = null;

    private final AtomicBoolean hasCheckedAdapterEarly = new AtomicBoolean();

    private final AtomicInteger nextRun = new AtomicInteger(1);

    /** The numbers of the runs that workers have claimed and not finished. Guarded by itself. */
    private final NavigableSet<Integer> runsInProgress = new TreeSet<>();

    private FirstFinding firstFinding;

    /** The search and shrinking that follow the runs; null until the runs have ended with a finding. */
    private volatile @Nullable Investigation investigation = null;

    /** All clusters in use, so that {@link #stop} can kill their processes. */
    private final Set<TestCluster> clusters = ConcurrentHashMap.newKeySet();

    private boolean searchesAfterReplay = false;

    private final CountDownLatch stopped = new CountDownLatch(1);

    private Consumer<String> eventListener = line -> {};

    /** The first unexpected exception in a worker thread, which ends the test. */
    private final AtomicReference<@Nullable Throwable> workerFailure = new AtomicReference<>();

    /**
     * Creates a test whose nodes come from a launcher, such as {@code () -> PortProcess.start(command)}. Each instance
     * can be used for only one check or replay.
     */
    public Conformance(Pipe.Launcher launcher, ConformOptions options) {
        this(launcher, options, nodes -> TestCluster.ofPort(nodes, options));
    }

    private Conformance(
            Pipe.Launcher launcher, ConformOptions options, Function<Pipe.Launcher, TestCluster> clusterFactory) {
        this.launcher = launcher;
        this.options = options;
        this.clusterFactory = clusterFactory;
        this.runTotals = new RunTotals(options);
        this.failures = new FailureLog(options);
        this.firstFinding = new FirstFinding(failures, /* printsSchedule= */ false);
        this.reports = new Reports(options, runTotals, AdapterNotes.NONE);
    }

    /**
     * Tests a Java port, in this JVM. Prints the first finding and its schedule to standard error at once.
     *
     * @param nodes supplies a new node on each call; must be thread-safe
     */
    public static ConformReport check(Supplier<? extends Port> nodes, ConformOptions options) {
        return new Conformance(PortLines.pipes(nodes), options).runOrThrow(Conformance::checkInThisJvm);
    }

    /**
     * Replays a schedule with a Java port, in this JVM. A decision that does not apply, such as the delivery of a
     * message that was never sent, is skipped and counted in the report's details. The result is undecided if that
     * decision is {@linkplain Schedule#required required}. A replay also passes if nothing happens in it, so assert the
     * outcome, such as {@code totals().applied()}.
     *
     * <p>A {@linkplain Schedule#findings saved failure} passes only if a short search from it does not find its bug either.
     *
     * <p>The replay enables the optional features of both the options and the schedule's {@code with} line.
     */
    public static ConformReport replay(Supplier<? extends Port> nodes, ConformOptions options, Schedule schedule) {
        return new Conformance(PortLines.pipes(nodes), options).runOrThrow(test -> test.runReplay(schedule, false));
    }

    /**
     * Tests an existing Raft implementation in Java, unmodified and in this JVM, against AnyRaft.tla. Prints the first finding and its schedule to standard error at once.
     *
     * @param servers supplies a new server on each call; must be thread-safe
     */
    public static ConformReport drive(Supplier<? extends RaftServer> servers, ConformOptions options) {
        return ofExisting(servers, options).runOrThrow(Conformance::checkInThisJvm);
    }

    /** Like {@link #replay(Supplier, ConformOptions, Schedule)}, for an existing Raft implementation in Java. */
    public static ConformReport redrive(
            Supplier<? extends RaftServer> servers, ConformOptions options, Schedule schedule) {
        return ofExisting(servers, options).runOrThrow(test -> test.runReplay(schedule, false));
    }

    private static Conformance ofExisting(Supplier<? extends RaftServer> servers, ConformOptions options) {
        Pipe.Launcher none = () -> {
            throw new IOException("an in-JVM server has no separate process");
        };
        return new Conformance(none, options, nodes -> TestCluster.ofExisting(servers, options));
    }

    /**
     * Runs the test on the calling thread if it has one worker. Otherwise the caller only waits, so that it can report
     * a hang: with several workers, the implementation cannot depend on the calling thread anyway.
     */
    private ConformReport checkInThisJvm() throws InterruptedException {
        listen(FirstFinding::print);
        firstFinding = new FirstFinding(failures, /* printsSchedule= */ true);
        if (Math.min(options.workers(), options.runs()) == 1) {
            return checkAll(totals -> {});
        }
        try {
            return Watchdog.runOnNewThread(() -> checkAll(totals -> {}));
        } finally {
            stopped.countDown();
        }
    }

    private ConformReport runOrThrow(Test test) {
        try {
            return withProtocolDetection(test);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the test was interrupted before it had a result", e);
        }
    }

    // Random runs -----------------------------------------------------------------------------------------------------

    /**
     * Tests the implementation with random runs.
     *
     * @param progress receives the totals after every run; called by several threads
     */
    public ConformReport check(Consumer<ConformReport.Totals> progress) throws InterruptedException {
        return withProtocolDetection(test -> test.checkAll(progress));
    }

    /**
     * Like {@link #check(Consumer)}, but skips the first runs, for example to repeat a run that failed earlier.
     *
     * @param firstRun the number of the first run to execute, from 1 to {@link ConformOptions#runs}
     */
    public ConformReport checkFrom(int firstRun, Consumer<ConformReport.Totals> progress) throws InterruptedException {
        return withProtocolDetection(test -> {
            test.nextRun.set(firstRun);
            return test.checkAll(progress);
        });
    }

    private interface Test {
        ConformReport run(Conformance conformance) throws InterruptedException;
    }

    /** Runs a test. Whenever the process sends a new adapter handshake, starts over with those capabilities. */
    private ConformReport withProtocolDetection(Test test) throws InterruptedException {
        Conformance current = this;
        for (int starts = 0; starts <= MAX_HANDSHAKES; starts++) {
            try {
                return test.run(current);
            } catch (PortCapabilities.Detected e) {
                current.clusters.forEach(TestCluster::kill);
                current = ofExisting(e.capabilities());

                current.listen(eventListener);
                replacement = current;
            }
        }
        return current.reports.undecided("the adapter asked " + MAX_HANDSHAKES + " times to restart the test");
    }

    /** Creates the test for an adapter. If the adapter allows it, several runs share each process. */
    private Conformance ofExisting(PortCapabilities capabilities) {
        Function<Pipe.Launcher, Adapter> adapter = nodes -> ExistingAdapter.of(nodes, options.patience(), capabilities);
        if (!capabilities.many()) {
            return new Conformance(launcher, options, nodes -> TestCluster.of(adapter.apply(nodes), null, options));
        }
        List<SharedProcess> processes = Stream.generate(() -> new SharedProcess(launcher))
                .limit(options.workers())
                .toList();
        AtomicInteger next = new AtomicInteger();
        return new Conformance(launcher, options.withWorkers(SharedProcess.RUNS * options.workers()), nodes -> {
            SharedProcess process = processes.get(next.getAndIncrement() % processes.size());
            return TestCluster.of(
                    adapter.apply(nodes), new TestCluster.Shared(process, adapter.apply(process)), options);
        });
    }

    private ConformReport checkAll(Consumer<ConformReport.Totals> progress) throws InterruptedException {
        List<Thread> workers = new ArrayList<>();
        try (TestCluster cluster = newCluster(launcher)) {
            for (int k = 1; k < Math.min(options.workers(), options.runs()); k++) {
                workers.add(Daemons.start("conform-" + k, () -> work(progress)));
            }
            work(cluster, progress);
            for (Thread worker : workers) {
                worker.join();
            }
            Throwable cause = workerFailure.get();
            if (cause instanceof PortCapabilities.Detected detected) {
                throw detected;
            } else if (cause != null) {
                throw new IllegalStateException(cause);
            }
            return investigate(cluster, RunSummary::passed);
        } finally {
            workers.forEach(Thread::interrupt);
        }
    }

    /** Sets a listener for one-line progress messages, such as the first finding or the start of shrinking. */
    public void listen(Consumer<String> listener) {
        eventListener = listener;
    }

    /**
     * Stops the test early: kills all processes and reports on the runs so far. Ignore the report that the interrupted
     * call, such as {@link #check(Consumer)}, returns.
     */
    public ConformReport stop() {
        Conformance next = replacement;
        if (next != null) {
            return next.stop();
        }
        stopped.countDown();
        clusters.forEach(TestCluster::kill);
        String note = "The test was stopped before this schedule could be shrunk.";
        List<RunResult> violations = new ArrayList<>();
        clusters.forEach(cluster -> violations.addAll(cluster.violations()));
        Investigation ongoing = investigation;
        List<FailedRun> findings = new ArrayList<>(ongoing == null ? List.of() : ongoing.finished());
        List<FailedRun> unshrunk = new ArrayList<>(ongoing == null ? List.of() : ongoing.searchResults());
        unshrunk.addAll(failures.findingsWithWorseViolations(violations));
        for (FailedRun failed : unshrunk) {
            if (findings.stream().noneMatch(failed::isSameBug)) {
                findings.add(failed.withNote(note));
            }
        }
        findings.sort(Comparator.comparing(FailedRun::failure, Failure.WORST_FIRST));
        return reports.build(findings, failures.statisticalFinding(), adapterCheck, RunSummary::stopped)
                .withDetails(failures.summaryLines());
    }

    private TestCluster newCluster(Pipe.Launcher nodes) {
        TestCluster cluster = clusterFactory.apply(nodes);
        clusters.add(cluster);
        PortCapabilities capabilities = cluster.capabilities();
        if (capabilities != null) {
            reports = new Reports(options, runTotals, capabilities.notes());
        }
        return cluster;
    }

    /** Whether {@link #stop} was called. If a node died in the run, waits briefly, since Ctrl-C may have killed it. */
    private boolean isStopped(RunResult result) throws InterruptedException {
        boolean mayBeStopping =
                result.findings().all().stream().anyMatch(failure -> failure.kind() == Failure.Kind.DIED);
        return stopped.await(mayBeStopping ? SIGNAL_DELAY_MILLIS : 0, TimeUnit.MILLISECONDS);
    }

    private void work(Consumer<ConformReport.Totals> progress) {
        try (TestCluster cluster = newCluster(launcher)) {
            work(cluster, progress);
        } catch (Throwable e) { // rethrown by the main thread
            workerFailure.compareAndSet(null, e);
        }
    }

    /**
     * A worker's loop: executes runs until none remain or a finding ends the test. Runs numbered below a failed one
     * still complete, so that the report always names the first failing run.
     */
    private void work(TestCluster cluster, Consumer<ConformReport.Totals> progress) throws InterruptedException {
        Duration limit = options.limit();
        RunPlanner planner = new RunPlanner(cluster);
        int run = finishAndClaimNext(0);
        while (run <= options.runs() && !failures.isAfterEnd(run) && workerFailure.get() == null) {
            if (run > 1 && limit != null && runTotals.seconds() * 1e3 > limit.toMillis()) {
                return;
            }
            RandomRun plan = new RandomRun(options.forGenerators(), run);
            RunResult result = planner.run(plan);
            if (isStopped(result)) {
                return;
            }
            failures.add(run, result);
            for (RunResult followUp :
                    failures.isAfterEnd(run + 1) ? List.<RunResult>of() : planner.followUpRuns(plan, result)) {
                if (isStopped(followUp)) {
                    return;
                }
                failures.add(run, followUp);
            }
            failures.addTimeouts(result);
            progress.accept(runTotals.count(result, plan.needsOwnProcesses()));
            run = finishAndClaimNext(run);
            checkAdapterEarly(cluster);
        }
    }

    /** Marks a run as ended (0 for none), and returns the number of the next run to execute. */
    private int finishAndClaimNext(int ended) {
        synchronized (runsInProgress) {
            runsInProgress.remove(ended);
            int next = nextRun.getAndIncrement();
            runsInProgress.add(next);
            firstFinding.announce(runsInProgress.first(), reports, eventListener);
            return next;
        }
    }

    /** If the test continues after its first finding, runs the adapter smoke test now, so that it can warn early. */
    private void checkAdapterEarly(TestCluster cluster) throws InterruptedException {
        List<FailedRun> findings = failures.findings();
        if (findings.isEmpty() || failures.hasEnded() || hasCheckedAdapterEarly.getAndSet(true)) {
            return;
        }
        AdapterCheck check = AdapterCheck.execute(findings, cluster, options);
        AdapterCheck.AdapterWarning warning = check == null ? null : check.warning();
        if (warning != null && stopped.getCount() > 0) {
            adapterCheck = check;
            eventListener.accept(warning.line());
        }
    }

    // Path covers and replays -----------------------------------------------------------------------------------------

    /**
     * Runs each path of a {@link PathCover}, which tests every step that a server can take within the cover's bounds.
     *
     * @param progress receives the totals after every run
     */
    public ConformReport cover(PathCover.Paths cover, Consumer<ConformReport.Totals> progress)
            throws InterruptedException {
        return withProtocolDetection(test -> test.coverAll(cover, progress));
    }

    private ConformReport coverAll(PathCover.Paths cover, Consumer<ConformReport.Totals> progress)
            throws InterruptedException {
        int unsentMessages = 0;
        try (TestCluster cluster = newCluster(launcher)) {
            Setup setup = cluster.withSlices(Setup.of(cover.nodes(), options.seed()));
            int run = 0;
            for (List<PathCover.Move> path : cover.paths()) {
                run++;
                PathSteps steps = new PathSteps(path);
                RunResult result = cluster.execute(setup, steps, TestCluster::neverKill, /* fresh= */ run == 1);
                progress.accept(runTotals.count(result, /* wasRepeated= */ false));
                unsentMessages += steps.unsentMessages();
                failures.add(run, result);
                if (failures.hasEnded()) {
                    break;
                }
            }
            int neverSent = unsentMessages;
            return investigate(cluster, summary -> summary.covered(cover, neverSent));
        }
    }

    /** Replays a schedule in new processes. The result is undecided if a required decision does not apply. Without a
     * {@code require} line, that is any delivery or request. A {@linkplain Schedule#findings saved failure} passes only if a short search from it does not find its bug either. */
    public ConformReport replay(Schedule schedule) throws InterruptedException {
        return withProtocolDetection(test -> test.runReplay(schedule, true));
    }

    /** Like {@link #replay(Schedule)}, but also searches for safety violations that its findings can cause. */
    public ConformReport searchFrom(Schedule schedule) throws InterruptedException {
        return withProtocolDetection(test -> {
            test.searchesAfterReplay = true;
            return test.runReplay(schedule, true);
        });
    }

    /** @param isThorough as for {@link ScheduleReplay} */
    private ConformReport runReplay(Schedule schedule, boolean isThorough) throws InterruptedException {
        // The repeat cluster's nodes are unnamed, so that messages about their processes are not printed twice.
        try (TestCluster firstCluster = newCluster(launcher);
                TestCluster repeatCluster = newCluster(() -> launcher.launch())) {
            ScheduleReplay replay = new ScheduleReplay(schedule, isThorough, firstCluster);
            runTotals.count(replay.result(), replay.result().failure() == null);
            replay.repeat(repeatCluster);
            ReplayJudge judge = new ReplayJudge(schedule, replay, repeatCluster, reports, eventListener);
            if (searchesAfterReplay) {
                judge.searchForViolation();
            }
            judge.searchForSavedFailure(launcher instanceof Playback || launcher instanceof Recorder);
            return judge.report();
        }
    }

    /**
     * Runs the adapter smoke test, shrinks the findings, searches for worse ones, and builds the report.
     *
     * @param passed supplies the report if no finding fails the test
     */
    private ConformReport investigate(TestCluster cluster, Function<RunSummary, ConformReport> passed)
            throws InterruptedException {
        firstFinding.announce(Integer.MAX_VALUE, reports, eventListener);
        AdapterCheck check = AdapterCheck.execute(failures.findings(), cluster, options);
        adapterCheck = check;
        RunResult smokeTest = check == null ? null : check.failedRun();
        if (smokeTest != null && !isStopped(smokeTest) && !reports.fails(failures.findings())) {
            failures.add(FailedRun.UNNUMBERED, smokeTest);
            firstFinding.announce(Integer.MAX_VALUE, reports, eventListener);
        }
        List<FailedRun> findings = failures.findings();
        if (check != null && !findings.isEmpty()) {
            findings = check.withOwnFinding(findings);
        }
        if (!findings.isEmpty()) {
            Investigation started = new Investigation(cluster, eventListener);
            investigation = started;
            // After a failed smoke test, a search would only find more effects of the same mistake. But if all findings
            // are accepted, the search decides the verdict.
            boolean searches = smokeTest == null || !reports.fails(findings);
            findings = started.withUnacceptedViolation(started.investigate(findings, searches, reports::headline));
        }
        return reports.build(findings, failures.statisticalFinding(), check, passed)
                .withDetails(failures.summaryLines());
    }
}
