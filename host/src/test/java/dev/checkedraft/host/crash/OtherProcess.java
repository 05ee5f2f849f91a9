package dev.checkedraft.host.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.host.disk.Sqlite;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;

/** A program that reads a node's database, as {@code sqlite3 -readonly} does. It ends with the JVM that starts it. */
final class OtherProcess {
    private static Process process = null;

    private OtherProcess() {}

    /** Begins a read transaction. The connection outlasts it, and the node's restarts. */
    static void beginReading(Path database) throws IOException {
        if (process == null) {
            process = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "--enable-native-access=ALL-UNNAMED",
                            "-cp",
                            System.getProperty("java.class.path"),
                            OtherProcess.class.getName())
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
        }
        ask(database.toUri().toString());
    }

    static void endTransaction() throws IOException {
        ask("commit");
    }

    static void disconnect() throws IOException {
        if (process != null) {
            ask("close");
        }
    }

    private static void ask(String line) throws IOException {
        process.outputWriter(StandardCharsets.UTF_8).append(line).append('\n').flush();
        assertEquals("done", process.inputReader(StandardCharsets.UTF_8).readLine());
    }

    public static void main(String[] arguments) throws IOException, SQLException {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        Connection db = null;
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            switch (line) {
                case "commit" -> db.setAutoCommit(true);
                case "close" -> db.close();
                default -> {
                    db = DriverManager.getConnection("jdbc:sqlite:" + line + "?mode=ro");
                    db.setAutoCommit(false);
                    Sqlite.text(db, "SELECT count(*) FROM log");
                }
            }
            System.out.println("done");
        }
    }
}
