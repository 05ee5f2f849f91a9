package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.conform.ConformReport.Verdict;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.PortProcess;
import dev.checkedraft.schedule.Schedule;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests conform with unmodified Raft implementations from Debian's packages: etcd, libraft and hashicorp/raft. */
@Tag("rafts") // compiles Go and C, and drives processes
class RaftsInUseTest {
    private static final Path RAFTS = PortingKit.MODULE.resolve("rafts");
    private static final Path HASHICORP = Path.of("/usr/share/gocode/src/github.com/hashicorp/raft");
    /** The failures of its bugs that take more than one line to correct. */
    private static final Set<String> HASHICORP_RACES = Set.of(
            "SendAppendEntries: not allowed",
            "SendAppendEntries: msg.term",
            "Ignore: log",
            "HandleRequestVoteResponse: role, log");

    /** A version with testing/synctest. */
    private static final Path GO = Path.of(System.getenv().getOrDefault("RAFT_GO", "/usr/lib/go-1.25/bin/go"));

    /** Shared by all tests, so that Go compiles its standard library and each Raft only once. */
    private static final String GO_CACHE =
            Path.of("target/go-cache").toAbsolutePath().toString();

    private static final ConformOptions OPTIONS = ConformOptions.DEFAULT
            .withPatience(PortingKit.PATIENCE, Duration.ZERO)
            .withRuns(20, 150);

    @TempDir
    Path folder;

    @Test
    void etcdConforms() throws IOException, InterruptedException {
        Path port = etcd("full");
        // This run uses all options, so it also checks their lines against the schema.
        Conformance test =
                new Conformance(() -> ExistingSchema.checked(PortProcess.start(List.of(port.toString()))), OPTIONS);
        ConformReport report = test.check(totals -> {}).mustConform();
        assertTrue(report.lines().toString().contains("AnyRaft.tla"), report::text);
    }

    /** Run 21 is the first in which changes of members overlap with other events. */
    @Test
    void etcdRefusesSnapshotAsOutgoingVoter() throws IOException, InterruptedException {
        Path port = etcd("full");
        String stuck = "ticks after the last fault";
        diverges(port, RAFTS.resolve("etcd/outgoing.schedule"), "n2 has 0 entries and commitIndex 0, 600 " + stuck);
        ConformReport report = new Conformance(
                        () -> PortProcess.start(List.of(port.toString())), OPTIONS.withRuns(21, 1))
                .check(totals -> {});
        assertEquals(21, report.run(), report::text);
        assertTrue(report.text().endsWith(stuck), report::text);
    }

    /** The test must not send entries in a leader's name that it only has as a snapshot. */
    @Test
    @Tag("saved")
    void testSendsNoEntriesThatLeaderCompacted() throws IOException, InterruptedException {
        Path port = etcd("full");
        Schedule saved = Schedule.load(PortingKit.MODULE.resolve("checker/src/test/resources/etcd-snapshot.schedule"));
        ConformReport report =
                new Conformance(() -> PortProcess.start(List.of(port.toString())), OPTIONS).replay(saved);
        String last = saved.decisions().get(saved.size() - 1).text();
        assertTrue(report.text().endsWith('"' + last + "\", decision 52 of 52, has no effect"), report::text);
    }

    /** The port reports an answer to each read at once, without a confirmation by the other servers. */
    @Test
    void findsUnconfirmedRead() throws IOException, InterruptedException {
        Path source = Files.createDirectory(folder.resolve("source"));
        for (String file : List.of("main.go", "words.go")) {
            Files.copy(RAFTS.resolve("etcd").resolve("full").resolve(file), source.resolve(file));
        }
        String text = Files.readString(source.resolve("main.go"));
        String hasty = text.replace(
                "me.node.ReadIndex([]byte(i.Read.Value))", "me.reportRead(\"AnswerRead\", []byte(i.Read.Value))");
        assertNotEquals(text, hasty);
        Files.writeString(source.resolve("main.go"), hasty);
        Path port = etcd(source);
        ConformReport report =
                new Conformance(() -> PortProcess.start(List.of(port.toString())), OPTIONS).check(totals -> {});
        assertEquals(Verdict.DOES_NOT_CONFORM, report.verdict(), report.text());
        assertTrue(report.text().contains("AnswerRead: ReadsAreCurrent does not hold"), report::text);
    }

    /** The port at the beginning of PORTING.md. */
    @Test
    void basicEtcdPortConforms() throws IOException, InterruptedException {
        Path port = etcd("basic");
        new Conformance(() -> PortProcess.start(List.of(port.toString())), OPTIONS.withRuns(5, 150))
                .check(totals -> {})
                .mustConform();
    }

    /** A follower responds with the length of its log, even if the message covered less. */
    @Test
    @Tag("saved")
    void libraftReportsLogLengthAsMatchIndex() throws IOException, InterruptedException {
        diverges("length.schedule", "HandleAppendEntries: sent.matchIndex");
    }

    @Test
    @Tag("saved")
    void libraftCommitsEntriesOfOldTermsByCounting() throws IOException, InterruptedException {
        diverges("counting.schedule", "HandleAppendEntriesResponse: commitIndex");
    }

    @Test
    @Tag("saved")
    void hashicorpHasKnownBugs() throws IOException, InterruptedException {
        Path port = hashicorp();
        Path schedules = RAFTS.resolve("hashicorp");
        diverges(port, schedules.resolve("uncommitted.schedule"), "HandleAppendEntries: commitIndex: spec 1, trace 2");
        diverges(port, schedules.resolve("old-vote.schedule"), "HandleRequestVote: votedFor: spec n3, trace n2");
        diverges(port, schedules.resolve("deposed.schedule"), "log: spec 2 entries, the last no-op@2, trace 3 entries");
        diverges(port, schedules.resolve("two-leaders.schedule"), "role: spec Follower, trace Leader");
        diverges(port, schedules.resolve("successor.schedule"), "n3 SendAppendEntries: requires role[i] = Leader");
        diverges(
                port,
                schedules.resolve("conflict-kept.schedule"),
                35,
                "log: spec 5 entries, the last of term 4, trace 6");
        diverges(port, schedules.resolve("snapshot-loop.schedule"), 36, "but n1 has 5 entries and commitIndex 3");
        diverges(port, schedules.resolve("stale-read.schedule"), "the answer to the read r1 is out of date");
        diverges(port, schedules.resolve("removed-read.schedule"), "the answer to the read r1 is out of date");
        List<String> slow = List.of(port.toString(), "-slow-disk", "4");
        ConformReport report = new Conformance(() -> PortProcess.start(slow), OPTIONS)
                .replay(Schedule.load(schedules.resolve("term-back.schedule")));
        assertTrue(report.text().contains("n2 HandleHeartbeat: currentTerm: spec 3, trace 2"), report::toString);
    }

    /** Random runs, which need the corrections of two of these bugs. */
    @Test
    void correctedHashicorpConforms() throws IOException, InterruptedException {
        needs(HASHICORP, "golang-github-hashicorp-raft-dev");
        Path raft = Files.createDirectories(folder.resolve("src/github.com/hashicorp"))
                .resolve("raft");
        build(folder, Map.of(), "cp", "-r", HASHICORP.toString(), raft.toString());
        String text = Files.readString(raft.resolve("raft.go"));
        String setTerm = "\tif err := r.stable.SetUint64(keyLastVoteTerm, term); err != nil {\n\t\treturn err\n\t}\n";
        String setCandidate =
                "\tif err := r.stable.Set(keyLastVoteCand, candidate); err != nil {\n\t\treturn err\n\t}\n";
        String lastNew = "max(r.getCommitIndex(), a.PrevLogEntry+uint64(len(a.Entries)))";
        String corrected = text.replace(setTerm + setCandidate, setCandidate + setTerm)
                .replace("min(a.LeaderCommitIndex, r.getLastIndex())", "min(a.LeaderCommitIndex, " + lastNew + ")");
        assertEquals(text.length() + lastNew.length() - "r.getLastIndex()".length(), corrected.length());
        Files.writeString(raft.resolve("raft.go"), corrected);
        Path port = hashicorp();
        new Conformance(
                        () -> PortProcess.start(List.of(port.toString())),
                        OPTIONS.withExtras(Set.of(Extra.TRANSFER)).withKnown(HASHICORP_RACES))
                .check(totals -> {})
                .mustConform();
    }

    /** Debian's version is older than 1.7, and lacks PreVote. */
    private Path hashicorp() throws IOException, InterruptedException {
        needs(HASHICORP, "golang-github-hashicorp-raft-dev");
        needs(GO, "golang-1.25-go; or set RAFT_GO");
        Path sources = folder.resolve("src/github.com/checkedraft/checked-raft/trace-validation/ports");
        build(
                Files.createDirectories(sources),
                Map.of(),
                "cp",
                "-rL",
                PortingKit.MODULE.resolve("ports/go").toAbsolutePath().toString(),
                "go");
        Path port = folder.resolve("port");
        Map<String, String> environment = Map.of(
                "GO111MODULE", "off", "GOPATH", folder + ":/usr/share/gocode", "GOCACHE", GO_CACHE, "CGO_ENABLED", "0");
        build(
                sources.resolve("go/hashicorp"),
                environment,
                GO.toString(),
                "vet",
                "-tags",
                "noprevote",
                ".",
                "../conform");
        build(
                sources.resolve("go/hashicorp"),
                environment,
                GO.toString(),
                "build",
                "-ldflags=-w",
                "-tags",
                "noprevote",
                "-o",
                port.toString(),
                ".");
        return port;
    }

    private void diverges(String schedule, String how) throws IOException, InterruptedException {
        needs(Path.of("/usr/include/raft.h"), "libraft-dev");
        Path port = folder.resolve("port");
        build(RAFTS.resolve("libraft"), Map.of(), "gcc", "-o", port.toString(), "port.c", "-lraft");
        diverges(port, RAFTS.resolve("libraft").resolve(schedule), how);
    }

    private static void diverges(Path port, Path schedule, String how) throws IOException, InterruptedException {
        diverges(port, schedule, 29, how);
    }

    private static void diverges(Path port, Path schedule, int mostSteps, String how)
            throws IOException, InterruptedException {
        Schedule saved = Schedule.load(schedule);
        assertTrue(saved.size() <= mostSteps, saved::text);
        ConformReport report =
                new Conformance(() -> PortProcess.start(List.of(port.toString())), OPTIONS).replay(saved);
        assertEquals(Verdict.DOES_NOT_CONFORM, report.verdict(), report.text());
        assertTrue(report.text().contains(how), report::text);
    }

    private Path etcd(String which) throws IOException, InterruptedException {
        return etcd(RAFTS.resolve("etcd").resolve(which));
    }

    private Path etcd(Path source) throws IOException, InterruptedException {
        needs(Path.of("/usr/share/gocode/src/go.etcd.io/etcd/raft"), "golang-etcd-server-dev");
        needs(Path.of("/usr/bin/go"), "golang-go");
        Path port = folder.resolve("port");
        Map<String, String> environment =
                Map.of("GO111MODULE", "off", "GOPATH", "/usr/share/gocode", "GOCACHE", GO_CACHE);
        build(source, environment, "go", "build", "-ldflags=-w", "-o", port.toString(), ".");
        return port;
    }

    private static void needs(Path file, String debian) {
        String missing = file + " is missing (Debian: " + debian + ")";
        assumeTrue(System.getenv("CI") != null || Files.exists(file), missing);
        assertTrue(Files.exists(file), missing);
    }

    private static void build(Path source, Map<String, String> environment, String... command)
            throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(source.toFile()).redirectErrorStream(true);
        builder.environment().putAll(environment);
        Process compiler = builder.start();
        String said = new String(compiler.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, compiler.waitFor(), said);
    }
}
