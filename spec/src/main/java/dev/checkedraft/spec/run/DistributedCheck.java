package dev.checkedraft.spec.run;

import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.ModelConfig;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import dev.checkedraft.spec.result.TlcProgress;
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
 * <p>TLC has some limits in this mode. It supports neither simulation nor temporal properties other than action
 * properties. It does not say which property is violated, so all are reported as candidates, and it omits the initial
 * state from the counterexample; a local run provides both. It ignores {@code CHECK_DEADLOCK FALSE}, which is therefore
 * passed as an option.
 */
public final class DistributedCheck {
    private static final String SERVER = "tlc2.tool.distributed.TLCServer";
    private static final String WORKER = "tlc2.tool.distributed.TLCWorker";

    private final SpecFiles files;
    private final CheckOptions options;
    private final Cluster cluster;
    private final TlcOutput.Launcher server;

    /** @param options {@link CheckOptions#workers()} is the number of threads per local worker */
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
        /** TLC's default. */
        public static final int DEFAULT_PORT = 10997;

        public Cluster {
            if (localWorkers < 0 || (localWorkers == 0 && !remoteWorkers)) {
                throw new IllegalArgumentException("somebody must work");
            }
        }

        /** A cluster with workers on this host only, on a port that is currently free. */
        public static Cluster local(int workers) throws IOException {
            try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                return new Cluster("127.0.0.1", socket.getLocalPort(), workers, false);
            }
        }

        /**
         * The shell command that starts a worker on another host.
         *
         * @param threads the number of threads of the worker
         */
        public String workerCommand(int threads) {
            return String.join(
                    " ",
                    "java",
                    "-XX:+UseParallelGC",
                    "-Djava.rmi.server.hostname=THE-WORKERS-OWN-ADDRESS",
                    portArgument(),
                    threadsArgument(threads),
                    "-cp tla2tools.jar",
                    WORKER,
                    host);
        }

        private List<String> jvmArguments() {
            return List.of("-Djava.rmi.server.hostname=" + host, portArgument());
        }

        private String portArgument() {
            return "-Dtlc2.tool.distributed.TLCServer.port=" + port;
        }

        private static String threadsArgument(int threads) {
            return "-Dtlc2.tool.distributed.TLCWorker.threadCount=" + threads;
        }
    }

    /**
     * Checks a model.
     *
     * @param progress receives TLC's progress about twice a second, in the calling thread
     * @return the result, whatever it is
     * @throws IOException if the model's files or TLC are missing, or a JVM cannot be started
     * @throws InterruptedException if the thread was interrupted; the server and local workers have been stopped
     */
    public CheckResult check(Model model, Consumer<TlcProgress> progress) throws IOException, InterruptedException {
        Attempt first = attempt(model, cluster.localWorkers(), options.workers(), progress);
        // TLC's server can crash without a verdict if a worker thread registers just after the search has ended. That
        // happens when the search is shorter than the start of the workers. With one thread, none can be late.
        return first.failedInShutdown() && cluster.localWorkers() > 0
                ? attempt(model, 1, 1, progress).result()
                : first.result();
    }

    private record Attempt(CheckResult result, boolean failedInShutdown) {}

    private Attempt attempt(Model model, int localWorkers, int threads, Consumer<TlcProgress> progress)
            throws IOException, InterruptedException {
        ModelConfig config = ModelConfig.of(model, files);
        List<String> arguments =
                config.checksDeadlock() ? List.of(model.module()) : List.of("-deadlock", model.module());
        try (TlcRun run = new TlcRun(files, config, options);
                LocalWorkers workers = new LocalWorkers(run.temporary, localWorkers, threads)) {
            CheckResult result =
                    run.result(server.start(run.command(SERVER, cluster.jvmArguments(), arguments)), workers, progress);
            return new Attempt(result, result.outcome() instanceof CheckOutcome.Failure && run.failedInShutdown());
        }
    }

    /** The local workers. They start when the server is ready, and end with the run. */
    private final class LocalWorkers implements TlcRun.Workers, AutoCloseable {
        private final Path temporary;
        private final int count;
        private final int threads;
        private final List<TlcProcess> running = new ArrayList<>();
        private String lastLine = "";

        /** Whether the server has stopped a worker, which it does shortly before it ends itself. */
        private boolean completed;

        LocalWorkers(Path temporary, int count, int threads) {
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
            jvm.add(Cluster.threadsArgument(threads));
            return TlcProcess.start(new TlcProcess.Command(
                    Tla2Tools.find(options.tla2tools()), WORKER, own, List.of(), own, jvm, List.of(cluster.host())));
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
                    completed |= line.text().contains("work completed");
                }
                anyAlive |= worker.isAlive();
            }
            boolean lost = !running.isEmpty() && !anyAlive && !cluster.remoteWorkers();
            return lost && !completed ? "all workers have ended: " + lastLine : null;
        }

        @Override
        public void close() {
            running.forEach(TlcProcess::close);
        }
    }
}
