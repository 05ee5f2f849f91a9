package dev.checkedraft.drive.transcript;

import dev.checkedraft.drive.Conversation;
import dev.checkedraft.drive.transcript.RunTranscript.Exchange;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.Pipe;
import dev.checkedraft.port.PortException;
import dev.checkedraft.port.PortJson;
import dev.checkedraft.port.ProtocolException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Starts processes, and makes a transcript of one of their runs. A report has the lines of its run; this class notes
 * what a report lacks: the program's first answer, and how a process failed to answer.
 */
public final class Recorder implements Pipe.Launcher {
    private final Pipe.Launcher processes;
    private final AtomicReference<@Nullable String> capabilities = new AtomicReference<>();

    /** The failures of processes, by the input that they did not answer. */
    private final Map<String, PortException> failures = new ConcurrentHashMap<>();

    /** What these processes wrote to stderr, by the same input. */
    private final Map<String, List<String>> lastWords = new ConcurrentHashMap<>();

    public Recorder(Pipe.Launcher processes) {
        this.processes = processes;
    }

    @Override
    public Pipe launch() throws IOException {
        return new Watched(processes.launch());
    }

    @Override
    public Pipe launch(String node) throws IOException {
        return new Watched(processes.launch(node));
    }

    /** Returns the transcript of the run in which the processes had these conversations. */
    public RunTranscript transcript(List<Conversation> conversations) {
        Abbreviations names = new Abbreviations();
        List<Exchange> exchanges = new ArrayList<>();
        for (Conversation conversation : conversations) {
            for (int k = 0; k < conversation.inputs().size(); k++) {
                String input = conversation.inputs().get(k);
                PortException failure = failures.get(input);
                if (k < conversation.answers().size()) {
                    String answer = conversation.answers().get(k);
                    exchanges.add(Exchange.answered(names.shorten(input), names.shorten(answer)));
                } else if (failure != null) {
                    String how = String.valueOf(failure.getMessage());
                    exchanges.add(new Exchange(
                            names.shorten(input), how, kind(failure), lastWords.getOrDefault(input, List.of())));
                }
            }
        }
        return new RunTranscript(String.valueOf(capabilities.get()), exchanges);
    }

    /** A process that ends before its first answer has died, since the program has answered before. */
    private static Failure.Kind kind(PortException failure) {
        return failure.kind() == Failure.Kind.NOT_STARTED ? Failure.Kind.DIED : failure.kind();
    }

    /** An adapter may correct its first answer, after which the test begins again. */
    private void noteCorrection(String answer) {
        try {
            if (PortJson.read(answer) instanceof Map<?, ?> fields && fields.containsKey("again")) {
                capabilities.set(PortJson.write(fields.get("again")));
            }
        } catch (ProtocolException e) {
            // The test reports the invalid answer.
        }
    }

    private final class Watched implements Pipe {
        private final Pipe process;
        private volatile @Nullable String unanswered;

        Watched(Pipe process) {
            this.process = process;
        }

        @Override
        public String ask(String input, Duration patience) throws PortException, InterruptedException {
            try {
                String answer = process.ask(input, patience);
                capabilities.compareAndSet(null, answer);
                if (answer.contains("\"again\"")) {
                    noteCorrection(answer);
                }
                return answer;
            } catch (PortException e) {
                failures.put(input, e);
                unanswered = input;
                throw e;
            }
        }

        @Override
        public void checkQuiet() throws PortException {
            process.checkQuiet();
        }

        @Override
        public @Nullable String end(Duration patience) throws InterruptedException {
            return process.end(patience);
        }

        @Override
        public List<String> lastWords() throws InterruptedException {
            List<String> words = process.lastWords();
            String input = unanswered;
            if (input != null && !words.isEmpty()) {
                lastWords.put(input, words);
            }
            return words;
        }

        @Override
        public void kill() {
            process.kill();
        }

        @Override
        public void close() {
            process.close();
        }
    }
}
