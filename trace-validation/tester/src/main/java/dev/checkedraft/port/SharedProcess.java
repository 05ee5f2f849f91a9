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
 * A process that runs the servers of several runs at once. Inputs of concurrent runs are sent together, because waking
 * up a process takes longer than most answers.
 */
public final class SharedProcess implements Pipe.Launcher {
    /** The number of runs that share a process. */
    public static final int RUNS = 8;

    /** How long an input waits for those of the other runs. */
    private static final long BATCH_MILLIS = 5;

    private record Request(String input, CompletableFuture<String> answer) {}

    private final Pipe.Launcher launcher;

    /** Null while there is no server. */
    private @Nullable Pipe process = null;

    private List<Request> waiting = new ArrayList<>();
    private int runs = 0;
    private int servers = 0;
    private int lastName = 0;

    public SharedProcess(Pipe.Launcher launcher) {
        this.launcher = launcher;
    }

    /** A run begins. Until {@link #endRun}, inputs of other runs wait for those of this run. */
    public synchronized void beginRun() {
        runs++;
    }

    /** A run has ended. */
    public synchronized void endRun() {
        runs--;
    }

    @Override
    public synchronized Pipe launch() throws IOException {
        Pipe pipe = process;
        if (pipe == null) {
            pipe = launcher.launch("the shared process");
            process = pipe;
        }
        servers++;
        return new Server(++lastName, pipe);
    }

    private synchronized void close(Pipe pipe) {
        servers--;
        if (servers == 0) {
            process = null;
            pipe.close();
        }
    }

    /** Adds an input. Returns all waiting inputs if no further run is expected to add one, otherwise none. */
    private synchronized List<Request> add(Request request) {
        waiting.add(request);
        return waiting.size() < runs ? List.of() : takeWaiting();
    }

    private synchronized List<Request> takeWaiting() {
        List<Request> all = waiting;
        waiting = new ArrayList<>();
        return all;
    }

    private static void ask(Pipe pipe, List<Request> requests, Duration patience) {
        List<String> lines = new ArrayList<>();
        for (Request request : requests) {
            boolean isLast = lines.size() == requests.size() - 1;
            lines.add((isLast ? "{" : "{\"more\":true,") + request.input);
        }
        try {
            List<String> answers;
            synchronized (pipe) {
                answers = pipe.askAll(lines, patience);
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
        private final int name;
        private final Pipe pipe;

        Server(int name, Pipe pipe) {
            this.name = name;
            this.pipe = pipe;
        }

        @Override
        public String ask(String input, Duration patience) throws PortException, InterruptedException {
            Request request = new Request("\"server\":" + name + "," + input.substring(1), new CompletableFuture<>());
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
                    SharedProcess.ask(pipe, requests, patience);
                }
                return request.answer.get();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof PortException why) {
                    throw why;
                }
                throw (InterruptedException) new InterruptedException().initCause(e);
            }
        }

        /** Does nothing: unsolicited lines are noticed with the next input. */
        @Override
        public void checkQuiet() {}

        @Override
        public @Nullable String end(Duration patience) {
            return null;
        }

        /** Returns nothing, since the servers share one stderr. */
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
