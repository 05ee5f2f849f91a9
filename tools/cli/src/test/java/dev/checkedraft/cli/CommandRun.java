package dev.checkedraft.cli;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The exit code, standard output and standard error of a command that was run in this JVM. */
public record CommandRun(int exit, String out, String err) {
    /** Runs a command with this text as its standard input. */
    public static synchronized CommandRun withInput(String input, String... args) {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)));
        try {
            return raft(args);
        } finally {
            System.setIn(before);
        }
    }

    public static synchronized CommandRun raft(String... args) {
        PrintStream out = System.out;
        PrintStream err = System.err;
        ByteArrayOutputStream newOut = new ByteArrayOutputStream();
        ByteArrayOutputStream newErr = new ByteArrayOutputStream();
        try (PrintStream toOut = new PrintStream(newOut, true, StandardCharsets.UTF_8);
                PrintStream toErr = new PrintStream(newErr, true, StandardCharsets.UTF_8)) {
            System.setOut(toOut);
            System.setErr(toErr);
            int exit = Main.run(args);
            return new CommandRun(
                    exit, newOut.toString(StandardCharsets.UTF_8), newErr.toString(StandardCharsets.UTF_8));
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
    }

    List<String> outLines() {
        return out.lines().toList();
    }

    List<String> errLines() {
        return err.lines().toList();
    }
}
