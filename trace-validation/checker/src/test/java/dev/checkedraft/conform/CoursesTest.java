package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.port.Extra;
import dev.checkedraft.port.PortProcess;
import dev.checkedraft.safety.rules.Grade;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the adapters for the two courses with small Rafts of this project, which have the courses' interfaces. */
@Tag("rafts") // compiles Go, and drives processes
class CoursesTest {
    /** A version with testing/synctest. */
    private static final Path GO = Path.of(System.getenv().getOrDefault("RAFT_GO", "/usr/lib/go-1.25/bin/go"));

    private static final ConformOptions OPTIONS = ConformOptions.DEFAULT
            .withPatience(PortingKit.PATIENCE, Duration.ZERO)
            .withRuns(12, 150);
    private static final ConformOptions WITH_SEARCH =
            OPTIONS.withPatience(PortingKit.PATIENCE, Duration.ofSeconds(2)).withRuns(30, 150);

    private static final String EVERYTHING = "The adapter describes messages and state.";

    @TempDir
    Path module;

    @ParameterizedTest
    @ValueSource(strings = {"2A", "2B", "2C", "3A"})
    void correctTinyKvRaftConforms(String project) throws IOException, InterruptedException {
        tinyKv();
        check(OPTIONS, "-project", project).mustConform();
    }

    @Test
    void tinyKvRaftThatCommitsWithoutMajorityLosesData() throws IOException, InterruptedException {
        tinyKv();
        edit("holders > len(r.voters)/2", "holders > 0");
        ConformReport report = check(WITH_SEARCH, "-project", "2B");
        assertEquals(Grade.LOSES_DATA, report.grade(), report::text);
    }

    @Test
    void tinyKvRaftThatRepeatsAnEntryConforms() throws IOException, InterruptedException {
        tinyKv();
        edit("append(m.Entries, &entries[k])", "append(m.Entries, &entries[k], &entries[k])");
        edit("response.Index++;", "response.Index = e.Index;");
        check(OPTIONS.withRuns(2, 150)).mustConform();
    }

    @Test
    void tinyKvRaftThatIgnoresSnapshotsFailsFrom2C() throws IOException, InterruptedException {
        tinyKv();
        edit("if !l.has(at.Index, at.Term) {", "if !l.has(at.Index, at.Term) {\npanic(\"no snapshots yet\")");
        check(OPTIONS, "-project", "2A").mustConform();
        ConformReport report = check(OPTIONS.withRuns(75, 300), "-project", "2C");
        assertEquals(Grade.DIES, report.grade(), report::text);
    }

    /** The follower has acknowledged entries after the snapshot, and drops them. */
    @Test
    void tinyKvRaftThatInstallsSnapshotOfItsOwnEntriesLosesData() throws IOException, InterruptedException {
        tinyKv();
        edit("if !l.has(at.Index, at.Term) {", "if at.Index > l.committed {");
        assertScenesWithSnapshotsLoseData("-project", "2C");
    }

    @Test
    void correctMitRaftConforms() throws IOException, InterruptedException {
        mit();
        assertEquals(EVERYTHING, explain("-snapshots"));
        check(OPTIONS, "-snapshots").mustConform();
        check(OPTIONS.withRuns(2, 150), "-separate").mustConform();
    }

    @Test
    void mitRaftThatDoesNotSaveItsLogLosesData() throws IOException, InterruptedException {
        mit();
        edit("json.Marshal(rf.Durable)", "json.Marshal(Durable{rf.CurrentTerm, rf.VotedFor, 0, []Entry{{}}})");
        ConformReport report = check(WITH_SEARCH);
        assertEquals(Grade.LOSES_DATA, report.grade(), report::text);
    }

    /** The follower acknowledges a request that begins within its snapshot, and does not append the entries. */
    @Test
    void mitRaftThatSkipsRequestsBelowItsSnapshotLosesData() throws IOException, InterruptedException {
        mit();
        edit("for _, entry := range args.Entries {", """
                if index < rf.Offset {
                    reply.Success = true
                    return
                }
                for _, entry := range args.Entries {""");
        assertScenesWithSnapshotsLoseData("-snapshots");
    }

    /** The follower installs a snapshot that it has already, and drops the entries after it. */
    @Test
    void mitRaftThatInstallsSnapshotTwiceLosesData() throws IOException, InterruptedException {
        mit();
        edit("index <= rf.commitIndex {", "index < rf.Offset {");
        edit("else if index <= rf.last()", "else if index > rf.Offset && index <= rf.last()");
        assertScenesWithSnapshotsLoseData("-snapshots");
    }

    @Test
    void mitRaftOf2025Conforms() throws IOException, InterruptedException {
        mit();
        edit("*Persister", "*tester.Persister");
        edit("\"6.5840/labrpc\"", "\"6.5840/labrpc\"\ntester \"6.5840/tester1\"");
        edit("applyCh chan ApplyMsg) *Raft", "applyCh chan ApplyMsg) any");
        Files.delete(module.resolve("raft/persister.go"));
        Files.move(
                module.resolve("raft/raft.go"),
                Files.createDirectory(module.resolve("raft1")).resolve("raft.go"));
        Path main = module.resolve("checked/main.go");
        Files.writeString(main, Files.readString(main).replace("\"6.5840/raft\"", "\"6.5840/raft1\""));
        check(OPTIONS.withRuns(2, 150)).mustConform();
    }

    @Test
    void mitRaftThatLeadsOnlyWithPeersConforms() throws IOException, InterruptedException {
        mit();
        edit("count(true)", "votes++");
        check(OPTIONS).mustConform();
    }

    @Test
    void mitRaftWithoutTermsInItsRepliesConforms() throws IOException, InterruptedException {
        mit();
        edit("reply.Term = rf.CurrentTerm", "");
        check(OPTIONS).mustConform();
    }

    @Test
    void mitRaftThatAsksForVotesAgainConforms() throws IOException, InterruptedException {
        mit();
        edit("if rf.peers[peer].Call(\"Raft.\"+method, args, &reply) {", """
                ok := rf.peers[peer].Call("Raft."+method, args, &reply)
                for k := 0; k < 3 && !ok && method == "RequestVote"; k++ {
                    ok = rf.peers[peer].Call("Raft."+method, args, &reply)
                }
                if ok {""");
        check(OPTIONS).mustConform();
    }

    @Test
    void mitRaftThatBeginsWithAnElectionConforms() throws IOException, InterruptedException {
        mit();
        edit("for range time.Tick(", "rf.deadline = time.Time{}\nrf.tick()\nfor range time.Tick(");
        check(OPTIONS).mustConform();
    }

    @Test
    void mitRaftThatSleepsWithItsLockNeedsTheOtherSync() throws IOException, InterruptedException {
        mit();
        edit("rf.campaign()\n", "rf.campaign()\ntime.Sleep(5 * time.Millisecond)\n");
        ConformReport report = check(OPTIONS);
        assertTrue(report.lines().toString().contains("then import the package sync"), report.lines()::toString);
        edit("\"sync\"", "\"6.5840/checked/conform/sync\"");
        check(OPTIONS.withRuns(3, 150)).mustConform();
    }

    @Test
    void mitRaftThatSleepsUntilItsDeadlineNeedsTheOtherTime() throws IOException, InterruptedException {
        mit();
        edit("} else if time.Now().After(rf.deadline) {", "} else if false {");
        edit("rf.postponeElection()\n\tgo func() {", """
                go func() {
                    for {
                        rf.postponeElection()
                        time.Sleep(time.Until(rf.deadline))
                        if rf.role != "leader" && time.Now().After(rf.deadline) {
                            rf.campaign()
                        }
                    }
                }()
                go func() {""");
        ConformReport report = check(OPTIONS);
        assertTrue(report.lines().toString().contains("conform/time in place of time"), report.lines()::toString);
        edit("\"time\"", "\"6.5840/checked/conform/time\"");
        check(OPTIONS.withRuns(3, 150)).mustConform();
    }

    /** Each Raft is correct, but a field is not what its name suggests. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            VotedFor             | Ballot                        | messages, but no state | name it with -field votedFor=NAME
            type Durable struct { | type Durable struct { Term int; | messages, but no state | choose with -field currentTerm=NAME
            rf.commitIndex       | rf.done                       | messages, but no state | commitIndex is not the index
            LeaderCommit         | Done                          | only votes             | name it with -field leaderCommit=NAME
            reply.Success        | reply.Yes                     | nothing                | cannot see the votes
            """)
    void mitAdapterDescribesLessRatherThanGuess(String before, String after, String level, String reason)
            throws IOException, InterruptedException {
        mit();
        edit("type Reply struct {", "type Reply struct { Yes bool;");
        edit("type Raft struct {", "type Raft struct { done int;");
        edit(before, after);
        String explained = explain("-snapshots");
        assertTrue(explained.startsWith("The adapter describes " + level) && explained.contains(reason), explained);
        check(OPTIONS.withRuns(3, 150), "-snapshots").mustConform();
    }

    @Test
    void mitAdapterTakesNamesFromItsCommand() throws IOException, InterruptedException {
        mit();
        edit("VotedFor", "Ballot");
        assertEquals(EVERYTHING, explain("-field", "votedFor=Ballot"));
    }

    @Test
    void mitRaftWithUnknownNamesStillLosesData() throws IOException, InterruptedException {
        mit();
        edit("LastLogTerm", "Age");
        edit("holders > len(rf.peers)/2", "holders > 0");
        ConformReport report = check(WITH_SEARCH);
        assertEquals(Grade.LOSES_DATA, report.grade(), report::text);
    }

    private void tinyKv() throws IOException {
        course("tinykv", "github.com/pingcap-incubator/tinykv", "1.13");
    }

    private void mit() throws IOException {
        course("mit", "6.5840", "1.25");
        copy("ports/go/conform", module.resolve("checked/conform"));
    }

    private void course(String course, String name, String goVersion) throws IOException {
        copy("courses/" + course, module);
        copy("checker/src/test/resources/courses/" + course, module);
        Files.writeString(module.resolve("go.mod"), "module " + name + "\ngo " + goVersion + "\n");
    }

    private static void copy(String folder, Path to) throws IOException {
        Path from = PortingKit.MODULE.resolve(folder);
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = to.resolve(from.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        }
    }

    private void edit(String before, String after) throws IOException {
        Path raft = module.resolve("raft/raft.go");
        String text = Files.readString(raft);
        assertTrue(text.contains(before), before);
        Files.writeString(raft, text.replace(before, after));
    }

    private ConformReport check(ConformOptions options, String... arguments) throws IOException, InterruptedException {
        List<String> command = Stream.concat(Stream.of(build().toString()), Stream.of(arguments))
                .toList();
        return new Conformance(() -> PortProcess.start(command), options).check(totals -> {});
    }

    /** Makes only runs that consist of scenes, until one loses data. */
    private void assertScenesWithSnapshotsLoseData(String... arguments) throws IOException, InterruptedException {
        List<String> command = Stream.concat(Stream.of(build().toString()), Stream.of(arguments))
                .toList();
        for (int run = 27; run < 100; run += 10) {
            ConformOptions options = OPTIONS.withRuns(run, 300).withNodes(3).withExtras(Set.of(Extra.SNAPSHOTS));
            ConformReport report =
                    new Conformance(() -> PortProcess.start(command), options).checkFrom(run, totals -> {});
            if (report.grade() == Grade.LOSES_DATA) {
                return;
            }
        }
        fail("no scene has lost data");
    }

    private String explain(String... arguments) throws IOException, InterruptedException {
        List<String> command = Stream.concat(Stream.of(build().toString(), "-explain"), Stream.of(arguments))
                .toList();
        List<String> lines = output(new ProcessBuilder(command)).lines().toList();
        return lines.get(lines.size() - 1).strip();
    }

    private static String output(ProcessBuilder builder) throws IOException, InterruptedException {
        Process process = builder.redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), said);
        return said;
    }

    private Path build() throws IOException, InterruptedException {
        String missing = GO + " is missing (Debian: golang-1.25-go; or set RAFT_GO)";
        assumeTrue(Files.exists(GO), missing);
        Path adapter = module.resolve("adapter");
        ProcessBuilder builder = new ProcessBuilder(
                        GO.toString(), "build", "-ldflags=-w", "-o", adapter.toString(), "./checked")
                .directory(module.toFile());
        builder.environment().putAll(Map.of("GO111MODULE", "on", "GOPROXY", "off", "CGO_ENABLED", "0"));
        output(builder);
        return adapter;
    }
}
