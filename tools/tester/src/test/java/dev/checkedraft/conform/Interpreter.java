package dev.checkedraft.conform;

import dev.checkedraft.port.Failure;
import dev.checkedraft.port.Pipe;
import dev.checkedraft.port.PortException;
import dev.checkedraft.port.PortJson;
import dev.checkedraft.port.ShortText;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * An interpreter process that runs the nodes of many ports. Starting an interpreter for each node would take most of
 * the time of a short run.
 */
final class Interpreter implements AutoCloseable {
    private final Process process;
    private final int port;

    Interpreter(PortingKit.Language language) throws IOException {
        process = new ProcessBuilder(language.command(language.host))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        port = Integer.parseInt(process.inputReader(StandardCharsets.UTF_8).readLine());
    }

    /** Starts a node of a port. */
    Pipe launch(Path program) throws IOException {
        return new Node(new Socket(InetAddress.getLoopbackAddress(), port), program);
    }

    /** The CPU time of this process and of all nodes that have ended; 0 if the system does not report it. */
    double processorSeconds() throws IOException {
        Path file = Path.of("/proc/" + process.pid() + "/stat");
        if (!Files.exists(file)) {
            return 0;
        }
        String[] fields = Files.readString(file).replaceFirst(".*\\) ", "").split(" ", -1);
        // utime, stime, cutime and cstime, each in hundredths of a second
        return IntStream.range(11, 15).mapToLong(k -> Long.parseLong(fields[k])).sum() / 100.0;
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }

    private static final class Node implements Pipe {
        private final Socket socket;
        private final BufferedReader answers;
        private boolean answered = false;

        Node(Socket socket, Path program) throws IOException {
            this.socket = socket;
            socket.setTcpNoDelay(true);
            answers = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            write(program.toString());
        }

        private void write(String line) throws IOException {
            socket.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public String ask(String input, Duration patience) throws PortException {
            checkQuiet();
            String answer;
            try {
                write(PortJson.escapeLineEnds(input));
                socket.setSoTimeout((int) patience.toMillis());
                answer = answers.readLine();
            } catch (SocketTimeoutException e) {
                throw new PortException(Failure.Kind.LATE, "gave no answer to " + ShortText.of(input));
            } catch (IOException e) {
                answer = null; // the node has ended
            }
            if (answer == null) {
                throw new PortException(
                        answered ? Failure.Kind.DIED : Failure.Kind.NOT_STARTED,
                        "ended instead of answering " + ShortText.of(input));
            }
            answered = true;
            return answer;
        }

        @Override
        public void checkQuiet() throws PortException {
            try {
                if (answers.ready()) {
                    throw new PortException(Failure.Kind.UNASKED, "wrote an unsolicited output line");
                }
            } catch (IOException e) {
                // The node has ended, which is noticed at the next input.
            }
        }

        @Override
        public @Nullable String end(Duration patience) {
            try {
                socket.shutdownOutput();
                socket.setSoTimeout((int) patience.toMillis());
                return answers.readLine();
            } catch (IOException e) {
                return null;
            }
        }

        @Override
        public List<String> lastWords() {
            kill();
            return List.of();
        }

        @Override
        public void kill() {
            try {
                socket.close();
            } catch (IOException e) {
                // The node sees the end of its input in any case.
            }
        }

        @Override
        public void close() {
            kill();
        }
    }
}
