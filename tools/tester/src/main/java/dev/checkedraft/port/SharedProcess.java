package dev.checkedraft.port;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Multiplexes the servers of several concurrent runs over one process. Inputs are batched, because waking a process
 * takes longer than computing most answers.
 */
public final class SharedProcess implements Pipe.Launcher {
    /** The number of runs that share a process. */
    public static final int RUNS = 8;

    /** The maximum time to wait for a batch to fill. */
    private static final long BATCH_MILLIS = 5;

    private record Request(String input, CompletableFuture<String> answer) {}

    private final Pipe.Launcher launcher;

    /** The shared process; null while no server is open. */
    private @Nullable Pipe process = null;

    private List<Request> waiting = new ArrayList<>();
    private int activeRuns = 0;
    private int openServers = 0;
    private int lastServerId = 0;

    public SharedProcess(Pipe.Launcher launcher) {
        this.launcher = launcher;
    }

    /** Registers a run. Until {@link #endRun}, each batch waits briefly for an input from this run. */
    public synchronized void beginRun() {
        activeRuns++;
    }

    public synchronized void endRun() {
        activeRuns--;
    }

    @Override
    public synchronized Pipe launch() throws IOException {
        Pipe pipe = process;
        if (pipe == null) {
            pipe = launcher.launch("the shared process");
            process = pipe;
        }
        openServers++;
        return new Server(++lastServerId, pipe);
    }

    private synchronized void close(Pipe pipe) {
        openServers--;
        if (openServers == 0) {
            process = null;
            pipe.close();
        }
    }

    /** Queues an input. Returns the batch if it is now full, or else an empty list. */
    private synchronized List<Request> add(Request request) {
        waiting.add(request);
        return waiting.size() < activeRuns ? List.of() : takeWaiting();
    }

    private synchronized List<Request> takeWaiting() {
        List<Request> batch = waiting;
        waiting = new ArrayList<>();
        return batch;
    }

    /** Sends a batch. All inputs but the last get {@code "more":true}, so that the adapter need not flush yet. */
    private static void sendBatch(Pipe pipe, List<Request> requests, Duration timeout) {
        List<String> lines = new ArrayList<>();
        for (Request request : requests) {
            boolean isLast = lines.size() == requests.size() - 1;
            lines.add((isLast ? "{" : "{\"more\":true,") + request.input);
        }
        try {
            List<String> answers;
            synchronized (pipe) {
                answers = pipe.askAll(lines, timeout);
            }
            for (int k = 0; k < answers.size(); k++) {
                requests.get(k).answer.complete(answers.get(k));
            }
        } catch (PortException | InterruptedException e) {
            requests.forEach(request -> request.answer.completeExceptionally(e));
        }
    }

    /** The connection to one of the servers. */
    private final class Server implements Pipe {
        private final int id;
        private final Pipe pipe;

        Server(int id, Pipe pipe) {
            this.id = id;
            this.pipe = pipe;
        }

        @Override
        public String ask(String input, Duration timeout) throws PortException, InterruptedException {
            // The input is queued without its opening brace, so that more fields can be put in front.
            Request request = new Request("\"server\":" + id + "," + input.substring(1), new CompletableFuture<>());
            List<Request> requests = add(request);
            try {
                if (requests.isEmpty()) {
                    try {
                        return request.answer.get(BATCH_MILLIS, TimeUnit.MILLISECONDS);
                    } catch (TimeoutException e) {
                        requests = takeWaiting();
                    }
                }
                if (!requests.isEmpty()) {
                    sendBatch(pipe, requests, timeout);
                }
                return request.answer.get();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof PortException cause) {
                    throw cause;
                }
                throw (InterruptedException) new InterruptedException().initCause(e);
            }
        }

        /** Does nothing: unsolicited lines are noticed with the next input. */
        @Override
        public void checkQuiet() {}

        @Override
        public @Nullable String end(Duration timeout) {
            return null;
        }

        /** Kills the process. Returns no stderr output, since the servers share one stderr. */
        @Override
        public List<String> lastWords() {
            kill();
            return List.of();
        }

        @Override
        public void kill() {
            pipe.kill();
        }

        @Override
        public void close() {
            SharedProcess.this.close(pipe);
        }
    }
}
