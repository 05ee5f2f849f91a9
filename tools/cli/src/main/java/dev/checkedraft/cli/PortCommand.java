package dev.checkedraft.cli;

import dev.checkedraft.lockstep.protocol.BadLineException;
import dev.checkedraft.lockstep.protocol.JavaServer;
import dev.checkedraft.port.JavaPort;
import dev.checkedraft.port.PortLines;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code raft port}: runs the Java core as a port that {@code raft conform} can test, or the server for {@code raft lockstep}. */
@Command(
        name = "port",
        description = {
            "Run the Java code as a reference port for conform or lockstep.",
            "Runs the core, reading JSON lines from stdin and responding on stdout until end of input."
                    + " See docs/WRITE-A-PORT.md.",
            "",
            "  ${sys:raft.launcher:-./raft} conform -- ${sys:raft.launcher:-./raft} port"
        },
        mixinStandardHelpOptions = true)
final class PortCommand implements Callable<Integer> {
    @Option(
            names = "--server",
            description = "run RaftServer with the lockstep protocol instead (see docs/PORT-THE-SERVER.md)")
    private boolean server;

    @Override
    public Integer call() throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), false, StandardCharsets.UTF_8);
        if (server) {
            serve(in, new PrintStream(new BufferedOutputStream(out), false, StandardCharsets.UTF_8));
        } else {
            new PortLines(JavaPort::new).run(in, out);
        }
        return 0;
    }

    private static void serve(BufferedReader in, PrintStream out) throws IOException {
        JavaServer java = new JavaServer();
        long number = 1;
        try {
            for (String input = in.readLine(); input != null; input = in.readLine(), number++) {
                out.writeBytes((java.answer(input) + "\n").getBytes(StandardCharsets.UTF_8));
                if (!in.ready()) {
                    out.flush();
                }
            }
        } catch (BadLineException e) {
            throw new IllegalArgumentException("line " + number + ": " + e.getMessage(), e);
        } finally {
            out.flush();
        }
    }
}
