package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.conform.PortingKit;
import dev.checkedraft.report.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the output and the files of {@code raft conform}. */
class ConformCommandTest {
    @TempDir
    Path dir;

    /** Runs {@code raft conform} with these options on a port that votes for several candidates in one term. */
    private CommandRun conform(String... options) throws IOException {
        assumeTrue(PortingKit.hasPython(), "python3 is not installed");
        String text = Files.readString(Path.of("ports/python/raft.py"));
        String checked = "self.votedFor in (None, m[\"from\"]) and up_to_date";
        assertTrue(text.contains(checked));
        Path port = Files.writeString(dir.resolve("raft.py"), text.replace(checked, "up_to_date"));
        List<String> line = new ArrayList<>(List.of("conform"));
        line.addAll(List.of(options));
        line.add("--");
        line.addAll(PortingKit.python(port));
        return raft(line.toArray(String[]::new));
    }

    @Test
    void writesJsonJUnitReportAndPage() throws Exception {
        Path html = dir.resolve("run.html");
        Path xml = dir.resolve("report.xml");
        Path schedule = dir.resolve("failing.schedule");
        CommandRun run = conform(
                "--format",
                "json",
                "--junit-xml",
                xml.toString(),
                "--html",
                html.toString(),
                "--save",
                schedule.toString());
        assertEquals(ExitCode.FAILED, run.exit());
        assertEquals(1, run.out().lines().count(), run.out());
        assertTrue(run.out().startsWith("{\"verdict\":\"does not conform\",\"text\":\"does not conform: "), run.out());
        assertTrue(run.out().contains("\",\"grade\":\"loses data\",\"run\":1"), run.out());
        String report = Files.readString(xml);
        assertTrue(report.contains("<testsuite name=\"raft conform\" tests=\"1\" failures=\"1\" errors=\"0\""), report);
        assertTrue(report.contains("type=\"loses data\""), report);
        assertTrue(Files.exists(schedule));
        assertTrue(Files.readString(dir.resolve("failing-2.schedule")).startsWith("# deviates: seed 1"));
        String drawn = Files.readString(html);
        assertTrue(drawn.contains("<h2 class=\"failure\">does not conform: loses data: seed 1"), drawn);
        assertTrue(drawn.contains("<em class=\"decisive\""), drawn);
    }

    /**
     * The leader keeps sending the same rejected message, so the page opens where the progress ends, not at the last
     * event.
     */
    @Test
    void makesOnlyTheRunThatIsNamed() throws Exception {
        CommandRun run = conform(
                "--only", "7", "--shorten", "0", "--save", dir.resolve("s").toString());
        assertTrue(run.out().startsWith("does not conform: deviates: seed 1, run 7, "), run.out());
        assertEquals(ExitCode.USAGE, conform("--only", "0").exit());
    }

    @Test
    void savesTheRunInWhichASavedFailureFailsNow() throws Exception {
        Path stale = Files.writeString(dir.resolve("stale.schedule"), """
                nodes 3
                require 0
                finding unsafe VoteRule
                timeout n1
                timeout n2
                deliver n1 n3 RequestVote 2
                deliver n2 n3 RequestVote 2
                """);
        Path next = dir.resolve("next.schedule");
        CommandRun run = conform("--replay", stale.toString(), "--save", next.toString());
        assertEquals(ExitCode.FAILED, run.exit(), run::toString);
        assertTrue(Files.readString(next).contains("finding unsafe VoteRule"));

        Path unused = dir.resolve("unused.schedule");
        assertEquals(
                ExitCode.FAILED,
                conform("--replay", next.toString(), "--save", unused.toString())
                        .exit());
        assertTrue(Files.notExists(unused));
    }

    @Test
    void savedScheduleNamesMessagesOutsideTheSpec() throws Exception {
        assumeTrue(PortingKit.hasPython(), "python3 is not installed");
        Path port = Files.writeString(dir.resolve("pings.py"), """
            import json, sys
            peer = None
            for line in sys.stdin:
                asked = json.loads(line)
                if "start" in asked:
                    peer = "n2" if asked["start"]["id"] == "n1" else "n1"
                state = {"currentTerm": 0, "role": "Leader" if "message" in asked else "Follower", "commitIndex": 0}
                answer = {"did": [{"send": "ping", "to": peer}] if "tick" in asked else [], "state": state}
                print(json.dumps({"protocol": 3} if "disk" not in asked.get("start", {"disk": 0}) else answer), flush=True)
            """);
        Path schedule = dir.resolve("pings.schedule");
        raft(
                "conform",
                "--level",
                "election",
                "--nodes",
                "2",
                "--shorten",
                "0",
                "--save",
                schedule.toString(),
                "--",
                "python3",
                port.toString());
        String saved = Files.readString(schedule);
        assertTrue(saved.contains("Message 1  # a message outside the spec, ping\n"), saved);
    }

    @Test
    void pageOfStalledRunOpensWhereProgressEnds() throws Exception {
        assumeTrue(PortingKit.hasPython(), "python3 is not installed");
        String text = Files.readString(Path.of("ports/python/raft.py"));
        String back = "self.nextIndex[peer] = max(self.matchIndex[peer] + 1, min(before, m[\"matchIndex\"]))";
        assertTrue(text.contains(back));
        Path port = Files.writeString(dir.resolve("raft.py"), text.replace(back, "pass"));
        Path schedule = Files.writeString(dir.resolve("stuck.schedule"), """
            nodes 2
            seed 0
            timeout n1
            deliver n1 n2 RequestVote 1
            deliver n2 n1 RequestVoteResponse 1
            crash n1
            restart n1
            timeout n1
            deliver n1 n2 RequestVote 2
            deliver n2 n1 RequestVoteResponse 2
            recover 100
            """);
        Path html = dir.resolve("run.html");
        List<String> line =
                new ArrayList<>(List.of("conform", "--replay", schedule.toString(), "--html", html.toString(), "--"));
        line.addAll(PortingKit.python(port));
        CommandRun run = raft(line.toArray(String[]::new));
        assertTrue(run.out().contains("100 ticks after the last fault"), run.out());
        String drawn = Files.readString(html);
        assertTrue(drawn.contains("<em class=\"decisive\">no progress from here on</em>"), drawn);
    }

    @Test
    @Tag("long") // shortens a run of processes
    void drawsAndReplaysMembershipChanges() throws Exception {
        assumeTrue(PortingKit.hasPython(), "python3 is not installed");
        Path ports = Path.of("ports/python");
        Files.copy(ports.resolve("raft.py"), dir.resolve("raft.py"));
        String text = Files.readString(ports.resolve("extras.py"));
        String checked = "if index > self.commitIndex:";
        assertTrue(text.contains(checked));
        List<String> port =
                PortingKit.python(Files.writeString(dir.resolve("extras.py"), text.replace(checked, "if False:")));
        Path html = dir.resolve("run.html");
        Path schedule = dir.resolve("members.schedule");
        List<String> line = new ArrayList<>(List.of(
                "conform",
                "--members",
                "--shorten",
                "0",
                "--html",
                html.toString(),
                "--save",
                schedule.toString(),
                "--"));
        line.addAll(port);
        CommandRun run = raft(line.toArray(String[]::new));
        assertEquals(ExitCode.FAILED, run.exit(), run.out());
        assertTrue(run.out().contains(" conform --with members --replay "), run.out());
        assertTrue(Files.readString(html).contains("ChangeVoters"), "not drawn");

        line = new ArrayList<>(List.of("conform", "--replay", schedule.toString(), "--"));
        line.addAll(port);
        run = raft(line.toArray(String[]::new));
        assertEquals(ExitCode.FAILED, run.exit(), run.out());
    }

    /** The schedule ends in a second vote, which is unsafe, but no loss of data. */
    @Test
    void failsOnlyAtTheGradeThatIsNamed() throws Exception {
        String schedule = Files.writeString(dir.resolve("votes.schedule"), """
    nodes 3
    timeout n1
    timeout n2
    deliver n1 n3 RequestVote 1
    deliver n2 n3 RequestVote 1
    """).toString();
        CommandRun run = conform("--replay", schedule, "--fail-on", "unsafe");
        assertEquals(ExitCode.FAILED, run.exit(), run.out());
        assertTrue(
                run.out().startsWith("does not conform: unsafe: step 4: n3 votes for n1 and for n2 in term 1\n"),
                run.out());

        assertEquals(
                1, run.out().lines().filter(line -> line.contains("rule: ")).count(), run.out());

        Path html = dir.resolve("run.html");
        conform("--replay", schedule, "--html", html.toString());
        assertTrue(
                Files.readString(html).contains("class=\"wrong\"><b>4</b> n3 HandleRequestVote"), "the row of step 4");

        Path xml = dir.resolve("report.xml");
        run = conform("--replay", schedule, "--fail-on", "loses-data", "--html=" + html, "--junit-xml=" + xml);
        assertTrue(Files.readString(html).contains("also found: unsafe: step 4: "), "the page");
        assertTrue(Files.readString(xml).matches("(?s).*<system-out>.*also found: unsafe: step 4: .*"), "JUnit");
        assertEquals(ExitCode.OK, run.exit(), run.out());
        assertTrue(run.out().startsWith("conforms apart from accepted findings in this schedule"), run.out());
        assertTrue(run.out().contains("also found: unsafe: step 4: "), run.out());

        run = conform("--fail-on", "bad");
        assertEquals(ExitCode.USAGE, run.exit());
        assertTrue(run.err().contains("--fail-on: expected one of the grades loses-data, unsafe, "), run.err());
    }

    /** The check is made before the first run, not after minutes of testing. */
    @Test
    void reportsUnwritableFileBeforeFirstRun() throws Exception {
        for (String option : List.of("--save", "--junit-xml", "--html", "--transcript")) {
            CommandRun run = conform(option, dir.resolve("raft.py/report").toString());
            assertEquals(ExitCode.USAGE, run.exit());
            assertEquals("", run.out());
            assertTrue(run.err().matches("raft: .* cannot be written: .*raft.py is not a directory\n"), run.err());
        }
    }

    /** The schedule is printed as well as saved, because a CI container may keep only its output. */
    @Test
    void printsScheduleAndSavesTranscriptOfFailure() throws Exception {
        Path folder = dir.resolve("new/folder");
        CommandRun run = conform(
                "--shorten",
                "0",
                "--transcript",
                folder.toString(),
                "--save",
                dir.resolve("a.schedule").toString());
        assertEquals(ExitCode.FAILED, run.exit());
        String schedule = Files.readString(dir.resolve("a.schedule")).replaceFirst("#.*\n", "");
        assertTrue(run.out().contains("\n\n" + schedule + "\n"), run.out());

        String input = run.out().replaceAll("(?s).* < ([^\n]*).*", "$1");
        List<String> inputs = Files.readAllLines(Path.of(input));
        assertTrue(inputs.get(0).startsWith("{\"start\":{\"id\":\"n"), inputs::toString);
        Process again = new ProcessBuilder(PortingKit.python(dir.resolve("raft.py")))
                .redirectInput(Path.of(input).toFile())
                .start();
        assertEquals(
                Files.readString(Path.of(input.replace(".in", ".out"))),
                new String(again.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
    }

    @Test
    void transcriptOnAFullDiskIsNoUsageError() throws Exception {
        Path full = Path.of("/dev/full");
        assumeTrue(Files.exists(full), "there is no device that is always full");
        Path file = Files.createSymbolicLink(dir.resolve("n1.out"), full);
        Path schedule = Files.writeString(dir.resolve("one.schedule"), "nodes 1\ntimeout n1\n");
        CommandRun run = conform("--replay", schedule.toString(), "--transcript", dir.toString());
        assertEquals(ExitCode.FAULT, run.exit(), run::toString);
        assertTrue(run.err().contains(file + " cannot be written"), run::toString);
    }

    @Test
    void replayPrintsStderrOfPort() throws Exception {
        assumeTrue(PortingKit.hasPython(), "python3 is not installed");
        Path schedule = Files.writeString(dir.resolve("one.schedule"), "nodes 1\ntimeout n1\n");
        Path port = Files.writeString(
                dir.resolve("prints.py"),
                "import sys\nprint('I am here', file=sys.stderr)\n"
                        + Files.readString(Path.of("ports/python/raft.py")));
        List<String> line = new ArrayList<>(List.of("conform", "--replay", schedule.toString(), "--"));
        line.addAll(PortingKit.python(port));
        CommandRun run = raft(line.toArray(String[]::new));
        assertEquals(ExitCode.OK, run.exit(), run.err());
        assertEquals("n1: I am here\n", run.err());
    }
}
