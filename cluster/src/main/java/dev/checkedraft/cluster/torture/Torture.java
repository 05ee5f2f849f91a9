package dev.checkedraft.cluster.torture;

import dev.checkedraft.cluster.KvClient;
import dev.checkedraft.cluster.OnlineValidation;
import dev.checkedraft.cluster.torture.ProcessFaults.Violation;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.TraceReport;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Runs a cluster of processes under successive faults, while clients read and write. The seed determines the faults,
 * but not the timing of the processes. Stops at the first failed check.
 */
final class Torture {
    /** How long the cluster may take to answer after a fault; much longer than a slow machine needs. */
    static final Duration RECOVERY = Duration.ofMinutes(3);

    /** How long a run may continue beyond its requested duration, so that every kind of fault occurs. */
    private static final Duration EXTENSION = Duration.ofMinutes(5);

    /**
     * The number of answers to wait for after a fault. With this many, some belong to requests made after the fault.
     */
    private static final int NEW_ANSWERS = 10;

    /** How many operations are printed before the one that is not linearizable. */
    private static final int SHOWN = 12;

    /** If a thread gets less than this share of a CPU, a correct cluster may need minutes to elect a leader. */
    private static final double MIN_CPU_SHARE = 0.05;

    private final RandomGenerator random;
    private final ClusterProcesses nodes;

    private final FaultCounts counts;
    private final LoadClients clients;

    /** Null if the nodes write no traces. */
    private final @Nullable OnlineValidation validation;

    private final Consumer<String> log;
    private final List<String> failures = new ArrayList<>();

    /** Why the run ended without a verdict. */
    private final List<String> limits = new ArrayList<>();

    private boolean isLinearizable = true;
    private final Set<String> undecided = new TreeSet<>();

    Torture(long seed, ClusterProcesses nodes, Consumer<String> log) {
        this.nodes = nodes;
        this.log = log;
        random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        counts = new FaultCounts(log);
        clients = new LoadClients(nodes.urls(), seed);
        validation = nodes.areTraced()
                ? new OnlineValidation(
                        nodes.ids().stream().map(nodes::directory).toList())
                : null;
    }

    /** Runs the test. Returns the exit code. */
    int run(Duration time) throws IOException, InterruptedException {
        try (DiskFaults disks = new DiskFaults(random, nodes, counts, log)) {
            return run(time, new ProcessFaults(random, nodes, clients, counts, disks));
        }
    }

    private int run(Duration time, ProcessFaults faults) throws IOException, InterruptedException {
        nodes.archiveClasses();
        for (String id : nodes.ids()) {
            nodes.start(id);
        }
        clients.start();
        awaitAnswers();
        long start = System.nanoTime();
        while (continues(System.nanoTime() - start, time) && !isOver()) {
            try {
                faults.next();
            } catch (Violation e) {
                failures.add(String.valueOf(e.getMessage()));
            } catch (KvClient.NoAnswerException | TimeoutException e) {
                addTimeout(String.valueOf(e.getMessage()));
            } catch (IOException e) {
                limits.add("a fault could not be injected: " + e.getMessage());
            }
            if (random.nextInt(3) > 0) {
                awaitAnswers();
            } else {
                Thread.sleep(random.nextInt(300));
            }
            checkAllRun();
            checkHistories(clients.takeChanged());
        }
        long seconds = (System.nanoTime() - start) / 1_000_000_000;
        nodes.restoreNetwork();
        clients.stop();
        if (!isOver()) {
            readAll();
        }
        for (String id : nodes.ids()) {
            nodes.process(id).stop();
        }
        return report(validation == null ? null : validation.finish(), seconds);
    }

    private boolean isOver() {
        return !failures.isEmpty() || !limits.isEmpty() || (validation != null && validation.isOver());
    }

    /** Records a timeout: as a failure, or as a reason for no verdict if the machine is starved of CPU time. */
    private void addTimeout(String problem) {
        double share = cpuShare();
        if (share >= MIN_CPU_SHARE) {
            failures.add(problem);
        } else {
            String percent = String.format(Locale.ROOT, "%.1f%%", 100 * share);
            limits.add(problem + "; the machine is too busy: a thread gets " + percent + " of a processor");
        }
    }

    /** Measures the share of one CPU that a busy thread gets now, from 0 to 1. */
    private static double cpuShare() {
        long workNanos = 100_000_000;
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long start = System.nanoTime();
        long used = threads.getCurrentThreadCpuTime();
        while (threads.getCurrentThreadCpuTime() - used < workNanos) {}
        return Math.min(1, workNanos / (double) (System.nanoTime() - start));
    }

    private boolean continues(long nanos, Duration time) {
        return nanos < time.toNanos()
                || (nanos < time.plus(EXTENSION).toNanos() && !counts.missing().isEmpty());
    }

    /** Checks that, after a fault, every node runs and the cluster answers. */
    private void awaitAnswers() throws InterruptedException {
        long enough = clients.answered() + NEW_ANSWERS;
        long end = System.nanoTime() + RECOVERY.toNanos();
        checkAllRun();
        while (clients.answered() < enough && !isOver()) {
            if (System.nanoTime() > end) {
                addTimeout("no answer in " + RECOVERY.toSeconds() + " s although every node runs");
            }
            Thread.sleep(10);
            checkAllRun();
        }
    }

    /** Reads every key once more: what was acknowledged must still be there. */
    private void readAll() throws InterruptedException {
        try {
            clients.readAll(RECOVERY);
            checkHistories(clients.keys());
            new NodeStateCheck(nodes.urls()).awaitEqual(RECOVERY);
        } catch (Violation e) {
            failures.add("after all faults had ended: " + e.getMessage());
        } catch (KvClient.NoAnswerException | TimeoutException e) {
            addTimeout("after all faults had ended: " + e.getMessage());
        }
    }

    /** Checks that each node runs: all faults have ended. */
    private void checkAllRun() throws InterruptedException {
        String clientProblem = clients.problem();
        if (clientProblem != null && failures.isEmpty()) {
            failures.add("a client got an invalid response: " + clientProblem);
        }
        for (String id : nodes.ids()) {
            if (!nodes.process(id).isAlive() && failures.isEmpty()) {
                failures.add(id + " ended unexpectedly with exit code "
                        + nodes.process(id).await() + ": " + nodes.lastLine(id));
            }
        }
    }

    private void checkHistories(List<String> keys) {
        for (String key : keys) {
            List<Operation> history = clients.history(key);
            switch (Linearizability.check(history)) {
                case NOT_LINEARIZABLE -> {
                    if (failures.isEmpty()) {
                        explain(key, history);
                    }
                }
                case UNDECIDED -> undecided.add(key);
                case LINEARIZABLE -> {}
            }
        }
    }

    private void explain(String key, List<Operation> history) {
        isLinearizable = false;
        Operation firstViolation = Linearizability.firstViolation(history);
        failures.add("key " + key + " is not linearizable: no order of its operations gives");
        failures.add("    " + firstViolation);
        failures.add("after (call-return, what):");
        List<Operation> before = history.stream()
                .filter(operation -> operation.call() < firstViolation.end() && !operation.equals(firstViolation))
                .toList();
        before.subList(Math.max(0, before.size() - SHOWN), before.size())
                .forEach(operation -> failures.add("    " + operation));
    }

    // --------------------------------------------------------------------------------------------------------- report

    private int report(@Nullable TraceReport traces, long seconds) {
        log.accept("faults   " + counts.summary(seconds));
        String verdict = !isLinearizable
                ? "not linearizable"
                : undecided.isEmpty() ? "linearizable" : "undecided for " + undecided;
        int keys = clients.keys().size();
        log.accept(
                String.format(Locale.ROOT, "clients  %,d answers on %,d keys: %s", clients.answered(), keys, verdict));
        log.accept("traces   " + (traces == null ? "not checked: the nodes write none" : traces.explained(false)));
        int tracesExit = traces == null ? ExitCode.OK : traces.exit();
        failures.forEach(line -> log.accept("FAILED   " + line));
        limits.forEach(line -> log.accept("NOTE     no verdict: " + line));
        if (!failures.isEmpty() || tracesExit == ExitCode.FAILED) {
            return ExitCode.FAILED;
        }
        boolean isDecided = undecided.isEmpty() && limits.isEmpty();
        return tracesExit != ExitCode.OK ? tracesExit : isDecided ? ExitCode.OK : ExitCode.UNDECIDED;
    }
}
