package dev.checkedraft.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.cluster.FreePorts;
import dev.checkedraft.cluster.KvClient;
import dev.checkedraft.cluster.server.Member;
import dev.checkedraft.host.disk.DiskFiles;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.verify.CheckedRun;
import dev.checkedraft.report.verify.FailingRun;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.scripts.Shell.Job;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands that raft prints for the user to run. Only their ports are changed, to free ones. The command for
 * the workers of {@code check --distributed} is in {@code DistributedTest}.
 */
@Tag("real-time") // processes
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PrintedCommandsTest {
    private static final Path PORT = Path.of("trace-validation/ports/python/raft.py");

    /** The backup that earlier versions printed, after a stand-in for SQLite's command, which few machines have. */
    private static final String SQLITE_BACKUP = """
            sqlite3() { python3 -c 'import sqlite3, sys
            mode = "ro" if sys.argv[1] == "-readonly" else "rwc"
            sqlite3.connect(f"file:{sys.argv[-2]}?mode={mode}", uri=True).execute(sys.argv[-1])' "$@"; }
            rm -f backup.new && sqlite3 -readonly raft-data/n1/raft.db "VACUUM INTO 'backup.new'" && mv backup.new backup.db\
            """;

    private Shell shell;

    /** The first of six free ports: three for peers, then three for clients. */
    private int firstPort;

    @BeforeEach
    void install(@TempDir Path temporary) throws IOException {
        shell = new Shell(temporary);
        List<Member> free;
        do {
            free = FreePorts.members(3);
            firstPort = free.get(0).peerPort();
        } while (free.get(2).httpPort() != firstPort + 5);
    }

    @AfterEach
    void endJobs() {
        shell.close();
    }

    private int httpPort(int node) {
        return firstPort + 2 + node;
    }

    private String withFreePorts(String command) {
        String line = command.replaceFirst(" &$", "");
        for (int node = 1; node <= 3; node++) {
            line = line.replace(":710" + node + "/810" + node, ":" + (firstPort + node - 1) + "/" + httpPort(node));
        }
        if (line.startsWith(shell.raft + " cluster")) {
            return line + " --peer-port " + firstPort + " --http-port " + httpPort(1);
        }
        return line.startsWith(shell.raft + " kv") ? line + " --timeout 120 --nodes 127.0.0.1:" + httpPort(1) : line;
    }

    private Job startCluster(String options) throws IOException {
        return shell.start(withFreePorts(shell.raft + " cluster " + options));
    }

    private String kv(String request) throws IOException, InterruptedException {
        return shell.run(ExitCode.OK, withFreePorts(shell.raft + " kv " + request));
    }

    private List<String> examples(String command) throws IOException, InterruptedException {
        return shell.commands(shell.run(ExitCode.OK, shell.raft + " " + command + " --help"));
    }

    @Test
    void examplesOfAllCommands() throws IOException, InterruptedException {
        Files.createDirectories(shell.directory.resolve(PORT).getParent());
        Files.copy(Path.of("..").resolve(PORT), shell.directory.resolve(PORT));
        shell.run(ExitCode.OK, shell.raft + " simulate -o trace.ndjson");
        shell.run(0, "for n in n1 n2 n3; do grep -E '\"format\"|\"node\":\"'$n trace.ndjson >$n.ndjson; done");
        String help = shell.run(ExitCode.OK, shell.raft + " --help");
        List<String> commands = help.substring(help.indexOf("Commands:"))
                .lines()
                .filter(line -> line.matches("  [a-z]+ .*"))
                .map(line -> line.strip().split(" ", 2)[0])
                .toList();
        int count = 0;
        for (String command : commands) {
            Job server = null;
            for (String example : examples(command)) {
                count++;
                String line = withFreePorts(example).replace(" conform ", " conform --runs 5 ");
                if (example.endsWith("&") || command.equals("node")) {
                    server = shell.start(line);
                    server.awaitText("for clients");
                } else {
                    shell.run(ExitCode.OK, line);
                }
            }
            if (server != null) {
                server.stop(ExitCode.OK);
            }
        }
        assertTrue(count >= 12, count + " examples in " + commands);
    }

    private String metric(int node, String name) throws IOException, InterruptedException {
        URI url = URI.create("http://127.0.0.1:" + httpPort(node) + "/metrics");
        String all = KvClient.http()
                .send(HttpRequest.newBuilder(url).build(), BodyHandlers.ofString())
                .body();
        return Shell.find("(?m)^" + name + "\\S* (\\S+)", all);
    }

    /** The node gets a new disk, which ends the validation. */
    @Test
    void restartOfNode() throws IOException, InterruptedException {
        Job cluster = startCluster("--memory 64 --validate --data 'my $data'");
        kv("put a 1");
        cluster.awaitText("n3: http");
        cluster.killChild("n3");
        String restart = Shell.find("to start n3 again: (.*)", cluster.awaitText("to start n3 again"));
        DiskFiles.delete(shell.directory.resolve("my $data/n3"));
        Job node = shell.start(restart);
        node.awaitText("takes part");
        double limit = Double.parseDouble(metric(1, "raft_keys_max_bytes"));
        assertEquals(limit, Double.parseDouble(metric(3, "raft_keys_max_bytes")), limit / 5);

        cluster.awaitText("validation ends here");
        kv("put b 2");
        node.stop(ExitCode.OK);
        assertTrue(cluster.stop(ExitCode.UNDECIDED).contains("start the cluster with --new-traces"));
        cluster = startCluster("--validate --data 'my $data'");
        cluster.awaitText("validation ends here");
        assertTrue(kv("get b").endsWith("\n2\n"));
        cluster.stop(ExitCode.UNDECIDED);
        cluster = startCluster("--validate --new-traces --data 'my $data'");
        kv("put c 3");
        assertTrue(cluster.stop(ExitCode.OK).contains("accepted"));
    }

    private String backupCommand() throws IOException {
        return shell.raft + Shell.find("(?m)^\\./raft( cluster backup .*)", Files.readString(Path.of("README.md")));
    }

    /** As after the node's disk was replaced. */
    @Test
    void backupOfEmptyDirectoryKeepsTheLastOne() throws IOException, InterruptedException {
        Path node = Files.createDirectories(shell.directory.resolve("raft-data/n1"));
        Path last = Files.writeString(shell.directory.resolve("backup.db"), "the last backup");
        shell.run(ExitCode.USAGE, backupCommand());
        assertEquals("the last backup", Files.readString(last));
        assertFalse(Files.exists(node.resolve("raft.db")));
    }

    /** The procedure for a lost majority, with the same names and with others. */
    @Test
    void startAfterRestore() throws IOException, InterruptedException {
        Job cluster = startCluster("--nodes 1");
        kv("put a @@1");
        String restoreBackup = " && " + shell.raft + " cluster restore backup.db --data ";
        shell.run(0, SQLITE_BACKUP + restoreBackup + "'by sqlite'");
        shell.run(0, backupCommand() + restoreBackup + "'by raft'");
        cluster.killChild("n1");
        cluster.awaitExit(ExitCode.FAILED);
        String refusal = shell.run(
                ExitCode.USAGE, "cp raft-data/n1/raft.db 'a copy' && " + shell.raft + " cluster restore 'a copy'");
        assertTrue(refusal.contains(" cluster restore --as-is --data=raft-data 'a copy'"), refusal);
        String restore = shell.raft + " cluster restore raft-data/n1/raft.db --data ";

        String start =
                shell.commands(shell.run(ExitCode.OK, restore + "'same names'")).get(0);
        cluster = shell.start(withFreePorts(start) + " --validate");
        assertTrue(kv("get a").endsWith("\n@@1\n"));
        kv("put b 2");
        cluster.stop(ExitCode.OK);

        List<String> starts = shell.commands(shell.run(ExitCode.OK, restore + "'other names' --voters a,b,c"));
        assertTrue(
                startCluster("--data 'other names'").awaitExit(ExitCode.USAGE).contains("the data of other nodes"));
        assertFalse(Files.exists(shell.directory.resolve("other names/n1")));
        assertEquals(3, starts.size());
        for (String node : starts) {
            shell.start(withFreePorts(node));
        }
        assertTrue(kv("get a").endsWith("\n@@1\n"));
        kv("put b 2");
    }

    @Test
    void creationOfMissingCertificates() throws IOException, InterruptedException {
        String node =
                withFreePorts(shell.raft + " node --id n1 --peers n1=127.0.0.1:7101/8101 --data n1 --tls 'my tls'");
        shell.run(ExitCode.OK, Shell.find("certificates with (.*)", shell.run(ExitCode.USAGE, node)));
        shell.start(node).awaitText("with a certificate");
    }

    @Test
    void replayOfFailingPort() throws IOException, InterruptedException {
        String correct = Files.readString(Path.of("..").resolve(PORT));
        Files.writeString(
                shell.directory.resolve("my port.py"),
                correct.replace("self.votedFor in (None, m[\"from\"]) and ", ""));
        String report = shell.run(
                ExitCode.FAILED,
                shell.raft + " conform --save 'it fails' --transcript 'its input' -- python3 'my port.py'");
        assertTrue(shell.run(ExitCode.FAILED, shell.commands(report).get(0)).contains("does not conform"));
        String alone = shell.run(0, Shell.find("(?m)^  (python3 .* < .*)", report));
        Path answers = shell.directory.resolve(Shell.find("< '(.*)\\.in'", report) + ".out");
        assertTrue(alone.endsWith("\n" + Files.readString(answers)), alone);
    }

    /** A planted fault of the disk stands in for a bug of the core. */
    @Test
    void replayOfFailingRun() throws IOException, InterruptedException {
        CheckedRun run =
                CheckedRun.of(Schedule.parse("nodes 2\nwith no-vote node\ntimeout n1\ncrash n1\nrestart n1\n"));
        String text = FailingRun.of(run, shell.directory, "a test").text();
        String command = Shell.find("\\(run it with \\./raft (.*)\\):", text);
        assertTrue(shell.run(ExitCode.FAILED, shell.raft + " " + command).contains("is violated"));
    }

    @Test
    void repetitionOfVerify() throws IOException, InterruptedException {
        shell.run(ExitCode.OK, shell.raft + " verify --part ticks --runs 20 --html page.html");
        String page = Files.readString(shell.directory.resolve("page.html"));
        while (page.contains("&amp;")) {
            page = page.replace("&amp;", "&");
        }
        page = page.replace("&#39;", "'");
        for (String options : List.of("--seed \\d+ --runs 20", "--seed \\d+ --runs 1\\b")) {
            String command = Shell.find("('[^<>\"]*raft' verify --part ticks " + options + ")", page);
            shell.run(ExitCode.OK, command);
        }
    }
}
