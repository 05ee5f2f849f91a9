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

    /** Null while there is no server. */
    private @Nullable Pipe process = null;

    private List<Request> waiting = new ArrayList<>();
    private int runs = 0;
    private int servers = 0;
    private int lastName = 0;

    public SharedProcess(Pipe.Launcher launcher) {
        this.launcher = launcher;
    }

    /** Registers a run. Until {@link #endRun}, batches wait for an input from it. */
    public synchronized void beginRun() {
        runs++;
    }

    /** Unregisters a run. */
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

    /** Queues an input. Returns the batch if it is now full, or else an empty list. */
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
