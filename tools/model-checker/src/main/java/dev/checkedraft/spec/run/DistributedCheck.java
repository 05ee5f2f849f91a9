package dev.checkedraft.spec.run;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.ModelConfig;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import dev.checkedraft.spec.result.TlcProgress;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Runs a model in TLC's distributed mode: a server distributes states to workers, which compute their successors. Each
 * worker is a separate JVM, on this or another host. They communicate over RMI, and workers receive the spec from the
 * server.
 *
 * <p>TLC has some limits in this mode. It supports neither simulation nor liveness, so such models are refused; see
 * also {@link DistributedWorker}. After an error, it prints only the behavior that leads there, so a local TLC
 * checks that behavior again to name the error. It ignores {@code CHECK_DEADLOCK FALSE},
 * which is therefore passed as an option.
 */
public final class DistributedCheck {
    private static final String SERVER = "tlc2.tool.distributed.TLCServer";
    private static final String WORKER = "dev.checkedraft.spec.run.DistributedWorker";
    private static final String ADVICE = ": check it without --distributed";

    private final SpecFiles files;
    private final CheckOptions options;
    private final Cluster cluster;
    private final TlcOutput.Launcher server;

    /**
     * Creates a check that runs on these participants.
     *
     * @param options {@link CheckOptions#workers()} is the number of threads per local worker
     */
    public DistributedCheck(SpecFiles files, CheckOptions options, Cluster cluster) {
        this(files, options, cluster, TlcProcess::start);
    }

    DistributedCheck(SpecFiles files, CheckOptions options, Cluster cluster, TlcOutput.Launcher server) {
        this.server = server;
        this.files = files;
        this.options = options;
        this.cluster = cluster;
    }

    /**
     * The participants of a distributed run.
     *
     * @param host the name or address at which workers reach the server
     * @param port the server's port
     * @param localWorkers the number of workers to start on this host, each a JVM
     * @param remoteWorkers whether other workers may join, so that the server waits for them
     */
    public record Cluster(String host, int port, int localWorkers, boolean remoteWorkers) {
        /** The default port of TLC's server. */
        public static final int DEFAULT_PORT = 10997;

        public Cluster {
            if (localWorkers < 0 || (localWorkers == 0 && !remoteWorkers)) {
                throw new IllegalArgumentException("at least one worker is required");
            }
        }

        /** A cluster with workers on this host only, on a port that is currently free. */
        public static Cluster local(int workers) throws IOException {
            try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                return new Cluster("127.0.0.1", socket.getLocalPort(), workers, false);
            }
        }

        private List<String> workerArguments(int threads) {
            return List.of(host, Integer.toString(port), Integer.toString(threads));
        }

        private List<String> jvmArguments() {
            return List.of("-D" + TlcMain.RMI_HOST + "=" + host, "-Dtlc2.tool.distributed.TLCServer.port=" + port);
        }
    }

    /** The command that starts a further worker, on a host that has the same two jars in the same place. */
    public List<String> workerCommand() throws IOException {
        String jars = Tla2Tools.find(options.tla2tools()) + File.pathSeparator + SpecFiles.codeSource(TlcMain.class);
        List<String> command = new ArrayList<>(List.of("java", "-XX:+UseParallelGC", "-cp", jars, WORKER));
        command.addAll(cluster.workerArguments(options.workers()));
        return command;
    }

    /**
     * Refuses a model that the distributed mode would check only in part.
     *
     * @throws IllegalArgumentException with the reason
     */
    public static void requireSupported(Model model) {
        String reason = switch (model.mode()) {
            case LIVENESS -> "does not check liveness";
            case SIMULATE -> "does not support simulation";
            case CHECK -> model.arguments().isEmpty() ? "" : "does not support " + String.join(" ", model.arguments());
        };
        if (!reason.isEmpty()) {
            throw new IllegalArgumentException(model.name() + ": TLC's distributed mode " + reason + ADVICE);
        }
    }

    /**
     * Checks a model.
     *
     * @param progress receives TLC's progress about twice a second, in the calling thread
     * @return the result, whatever it is
     * @throws IOException if the model's files or TLC are missing, or a JVM cannot be started
     * @throws IllegalArgumentException if the model cannot be checked completely in this mode
     * @throws InterruptedException if the thread was interrupted; the server and local workers have been stopped
     */
    public CheckResult check(Model model, Consumer<TlcProgress> progress) throws IOException, InterruptedException {
        requireSupported(model);
        Attempt first = attempt(model, cluster.localWorkers(), options.workers(), progress);
        // TLC's server can crash without a verdict if a worker thread registers just after the search has ended, as
        // happens if the search is faster than the workers' startup. Retry with one thread, which cannot be late.
        CheckResult result = first.failedInShutdown() && cluster.localWorkers() > 0
                ? attempt(model, 1, 1, progress).result()
                : first.result();
        return explain(model, result, progress);
    }

    /** Replaces the server's report of an error by that of a local run. The server checks the initial states itself. */
    private CheckResult explain(Model model, CheckResult result, Consumer<TlcProgress> progress)
            throws IOException, InterruptedException {
        boolean isOfWorker = result.outcome().equals(ResultReader.WORKER_ERROR);
        if (!isOfWorker && !(result.outcome() instanceof CheckOutcome.Failure failure && !failure.isOfReading())) {
            return result;
        }
        ModelChecker local = new ModelChecker(files, options.fromTheStart());
        ModelConfig config = ModelConfig.of(model, files);
        CheckResult again = local.recheck(model, config.canNarrate() ? config.with("Narrate = TRUE") : config, result);
        if (RunConstraint.showsError(again)) {
            return again;
        }
        if (!isOfWorker) {
            return result;
        }
        System.err.println(
                model.name() + ": a worker has found an error that cannot be replayed: searching for it on this host");
        return local.narrate(model, local.check(model, progress), progress);
    }

    private record Attempt(CheckResult result, boolean failedInShutdown) {}

    private Attempt attempt(Model model, int localWorkers, int threads, Consumer<TlcProgress> progress)
            throws IOException, InterruptedException {
        ModelConfig config = ModelConfig.of(model, files);
        List<String> arguments =
                config.checksDeadlock() ? List.of(model.module()) : List.of("-deadlock", model.module());
        // The server sends workers the spec's file of this name, which must have the model's changes.
        SpecFiles served = files.copy();
        Files.writeString(served.root().resolve(config.name()), config.text());
        List<String> jvm = new ArrayList<>(cluster.jvmArguments());
        Path recover = options.recover();
        if (recover != null) {
            Checkpoint checkpoint =
                    Checkpoint.find(recover, model.module(), CheckpointLabel.of(served, model.module(), config), true);
            checkpoint.discardLaterStates();
            // Report sooner, because the checkpoint that TlcMain requests is written only at the first progress report.
            jvm.add("-D" + SERVER + ".report=3000");
            recover = checkpoint.directory();
        }
        try (TlcRun run = new TlcRun(served, model.module(), config, options.withRecover(recover));
                LocalWorkers workers = new LocalWorkers(model.name(), run.temporary, localWorkers, threads)) {
            CheckResult result = run.result(server.start(run.prepare(SERVER, jvm, arguments)), workers, progress);
            return new Attempt(result, result.outcome() instanceof CheckOutcome.Failure && run.failedInShutdown());
        } finally {
            Cleanup.delete(served.root());
        }
    }

    /** The local workers. They start when the server is ready, and end with the run. */
    private final class LocalWorkers implements TlcRun.Workers, AutoCloseable {
        private final String model;
        private final Path temporary;
        private final int count;
        private final int threads;
        private final List<TlcProcess> running = new ArrayList<>();
        private String lastLine = "";

        /** Whether the workers' exit needs no report: it was already reported, or the server stopped them because it is done. */
        private boolean completed;

        LocalWorkers(String model, Path temporary, int count, int threads) {
            this.model = model;
            this.temporary = temporary;
            this.count = count;
            this.threads = threads;
        }

        private TlcProcess start(int number) throws IOException {
            // One directory each, because workers store the spec they receive there.
            Path own = Files.createDirectory(temporary.resolve("worker" + number));
            List<String> jvm = new ArrayList<>(cluster.jvmArguments());
            if (options.heap() != null) {
                jvm.add("-Xmx" + options.heap());
            }
            return TlcProcess.start(new TlcProcess.Command(
                    Tla2Tools.find(options.tla2tools()),
                    WORKER,
                    own,
                    List.of(),
                    own,
                    jvm,
                    cluster.workerArguments(threads)));
        }

        @Override
        public @Nullable String supervise(boolean serverIsReady) throws IOException, InterruptedException {
            while (serverIsReady && running.size() < count) {
                running.add(start(running.size() + 1));
            }
            boolean anyAlive = false;
            for (TlcProcess worker : running) {
                for (TlcProcess.Line line = worker.next(0); line != null; line = worker.next(0)) {
                    lastLine = line.text().isBlank() ? lastLine : line.text();
                    completed |= line.text().equals(DistributedWorker.COMPLETED);
                    if (line.text().startsWith(DistributedWorker.REFUSED)) {
                        String reason = line.text().substring(DistributedWorker.REFUSED.length());
                        throw new IllegalArgumentException(model + ": " + reason + ADVICE);
                    }
                }
                anyAlive |= !worker.hasEnded();
            }
            if (running.isEmpty() || anyAlive || completed) {
                return null;
            }
            boolean isOutOfMemory = lastLine.contains(ResultReader.OUT_OF_MEMORY);
            if (cluster.remoteWorkers()) {
                System.err.println(model + ": waiting for other hosts, since the local worker has exited: "
                        + (isOutOfMemory ? "out of memory: increase --heap" : lastLine));
                completed = true;
                return null;
            }
            return isOutOfMemory
                    ? CheckOutcome.Undecided.OUT_OF_MEMORY.reason()
                    : "all workers have exited: " + lastLine;
        }

        @Override
        public void close() {
            running.forEach(TlcProcess::close);
        }
    }
}
