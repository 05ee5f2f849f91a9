package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.examples.ClientCounts;
import dev.checkedraft.examples.RestoreSchedule;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.PortProcess;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.Schedule;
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

/** Tests the two course adapters with our own small implementations of the courses' interfaces. */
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
    void tinyKvRaftThatExpectsItsSnapshotAtOnceDies() throws IOException, InterruptedException {
        tinyKv();
        edit("err == nil {", "err == nil || true {");
        ConformReport report = check(OPTIONS.withRuns(75, 300), "-project", "2C");
        assertEquals(Grade.DIES, report.grade(), report::text);
    }

    @Test
    void tinyKvRaftThatExpectsAReadyAfterEachMessageFails() throws IOException, InterruptedException {
        tinyKv();
        edit(
                "func (r *Raft) step(m pb.Message) {",
                "func (r *Raft) step(m pb.Message) {\nif len(r.msgs) > 0 { panic(m) }");
        ConformReport report = check(OPTIONS, "-project", "2B");
        assertEquals(Grade.DIES, report.grade(), report::text);
    }

    /** With this seed, peers handle several messages before a Ready, which may only have the response to the first. */
    @Test
    void tinyKvRaftThatRefusesAndThenIgnoresARequestConforms() throws IOException, InterruptedException {
        tinyKv();
        replay(List.of("-project", "3A"), """
                nodes 3
                election-timeout 10 20
                heartbeat-interval 3
                max-entries 16
                seed 1000015
                with transfer snapshots
                transfer n3 n2
                tick n3
                tick n3
                tick n1
                compact n3
                tick n2
                tick n1
                tick n1
                timeout n1
                deliver n1 n3 RequestVote 1
                deliver n3 n1 RequestVoteResponse 1
                deliver n1 n2 AppendEntries 1
                tick n2
                tick n3
                timeout n3
                deliver n3 n1 RequestVote 1
                deliver n1 n3 RequestVoteResponse 1
                tick n1
                compact n3
                deliver n3 n2 RequestVote 1
                timeout n2
                deliver n1 n3 AppendEntries 1
                deliver n1 n2 RequestVote 1
                tick n2
                deliver n1 n2 AppendEntries 1
                deliver n3 n1 RequestVoteResponse 1
                tick n1
                tick n3
                tick n3
                tick n3
                tick n3
                tick n3
                tick n1
                tick n3
                timeout n2
                deliver n2 n1 RequestVote 2
                deliver n1 n2 RequestVoteResponse 1
                deliver n2 n3 RequestVote 2
                timeout n1
                deliver n1 n3 RequestVote 2
                timeout n3
                deliver n3 n1 RequestVote 2
                timeout n1
                deliver n1 n3 RequestVote 3
                deliver n3 n1 RequestVoteResponse 3
                deliver n1 n3 AppendEntries 2
                deliver n2 n3 AppendEntries 1
                deliver n3 n1 AppendEntriesResponse 1
                """).mustConform();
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
        assertRunsWithSnapshotsLoseData("-project", "2C");
    }

    @Test
    void tinyKvRaftThatKeepsOnlyTheMetadataOfASnapshotLosesData() throws IOException, InterruptedException {
        tinyKv();
        edit("at.Index, *m.Snapshot}", "at.Index, pb.Snapshot{Metadata: at}}");
        ConformReport report = check(OPTIONS.withExtras(Set.of(Extra.SNAPSHOTS)), "-project", "2C");
        assertEquals("DifferentContents", report.findings().get(0).name(), report::text);
    }

    @Test
    void tinyKvRaftThatDropsProposalsConforms() throws IOException, InterruptedException {
        tinyKvThatDropsProposals("");
        ClientCounts.assertChecksRejections(check(OPTIONS));
    }

    @Test
    void tinyKvRaftThatAppendsADroppedProposalLosesData() throws IOException, InterruptedException {
        tinyKvThatDropsProposals("r.propose(data)");
        ConformReport report = check(OPTIONS);
        assertEquals("RejectedButApplied", report.findings().getFirst().name(), report::text);
    }

    /** While its leader has an uncommitted entry, Propose runs a statement and returns the course's error. */
    private void tinyKvThatDropsProposals(String statement) throws IOException {
        tinyKv();
        edit("raft/rawnode.go", "{ n.Raft.propose(data) }", "error { return n.Raft.offer(data) }");
        edit("func (r *Raft) propose(", """
                var ErrProposalDropped = fmt.Errorf("raft proposal dropped")
                func (r *Raft) offer(data []byte) error {
                    if r.RaftLog.committed < r.RaftLog.last() {
                        %s
                        return ErrProposalDropped
                    }
                    r.propose(data)
                    return nil
                }
                func (r *Raft) propose(""".formatted(statement));
    }

    @Test
    void correctMitRaftConforms() throws IOException, InterruptedException {
        mit();
        assertEquals(EVERYTHING, explain("-snapshots"));
        ConformReport report = check(OPTIONS, "-snapshots");
        RestoreSchedule.assertRestores(report);
        ClientCounts.assertChecksReplies(report);
        check(OPTIONS.withRuns(2, 150), "-separate").mustConform();
    }

    @Test
    void mitRaftWhoseStartDeniesAnAppendedCommandLosesData() throws IOException, InterruptedException {
        mit();
        edit("return rf.last(), rf.CurrentTerm, ", "return rf.last(), rf.CurrentTerm, command != \"=denied\" && ");
        ConformReport report = replay("""
                nodes 3
                timeout n1
                deliver n1 n2 RequestVote
                deliver n2 n1 RequestVoteResponse
                propose n1 denied
                recover 300
                """);
        assertEquals("RejectedButApplied", report.findings().getFirst().name(), report::text);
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
        assertRunsWithSnapshotsLoseData("-snapshots");
    }

    /** The follower installs a snapshot that it has already, and drops the entries after it. */
    @Test
    void mitRaftThatInstallsSnapshotTwiceLosesData() throws IOException, InterruptedException {
        mit();
        edit("index <= rf.commitIndex {", "index < rf.Offset {");
        edit("else if index <= rf.last()", "else if index > rf.Offset && index <= rf.last()");
        assertRunsWithSnapshotsLoseData("-snapshots");
    }

    /** The tester's files are beside the solution, which uses one of their constants, and has added to the Persister. */
    @Test
    void mitRaftOf2025Conforms() throws IOException, InterruptedException {
        mit();
        edit("*Persister", "*tester.Persister");
        edit("\"6.5840/labrpc\"", "\"6.5840/labrpc\"\ntester \"6.5840/tester1\"");
        edit("applyCh chan ApplyMsg) *Raft", "applyCh chan ApplyMsg) any");
        edit("rf.persister.Save(", "tester.Annotate(\"\", \"\", \"\")\nrf.persister.SaveBoth(");
        edit("300+rand", "shortest+rand");
        String persister = Files.readString(module.resolve("raft/persister.go"));
        write("tester1/persister.go", persister.replace("package raft", "package tester") + """
                func (p *Persister) SaveBoth(state, snapshot []byte) { p.Save(state, snapshot) }
                """);
        write("raft/server.go", """
                package raft
                import ("log"; "6.5840/tester1")
                const shortest = 300
                type rfsrv struct{ group tester.Tgid }
                func (s *rfsrv) end() { log.Print(shortest) }
                """);
        Files.delete(module.resolve("raft/persister.go"));
        Files.move(module.resolve("raft"), module.resolve("raft1"));
        check(OPTIONS.withRuns(2, 150)).mustConform();
    }

    /** It has no go.mod, prints before the adapter starts, and cannot take snapshots. */
    @Test
    void mitRaftOf2020Conforms() throws IOException, InterruptedException {
        mit();
        Files.delete(module.resolve("go.mod"));
        edit("6.5840/labrpc", "../labrpc");
        edit("type Entry struct", "func init() { fmt.Println(\"hello\") }\ntype Entry struct");
        edit("Raft) Snapshot(", "Raft) trim(");
        ConformReport report = check(OPTIONS.withRuns(2, 150), "-snapshots").mustConform();
        assertMentions(report, "Snapshots are not tested");
    }

    @Test
    void mitRaftKeepsTheLoopVariablesOfItsVersion() throws IOException, InterruptedException {
        mit();
        write("go.mod", "module 6.824\ngo 1.15\n");
        edit("6.5840/labrpc", "6.824/labrpc");
        edit("type Entry struct", """
                func init() {
                    var all []*int
                    for k := 0; k < 2; k++ { all = append(all, &k) }
                    if all[0] != all[1] { panic("each pass has a variable of its own") }
                }
                type Entry struct""");
        assertEquals(EVERYTHING, explain());
    }

    @Test
    void mitRaftThatNeedsMoreOfTheNetworkIsToldTheLine() throws IOException, InterruptedException {
        mit();
        edit(".Call(\"Raft.\"", ".CallSoon(\"Raft.\"");
        String said = output(builder(), 1).lines().findFirst().orElseThrow();
        assertTrue(said.contains("raft/raft.go:") && said.contains("remove this use"), said);
    }

    /** The adapter's folders are copied into the solution's module. */
    @Test
    void mitRaftConformsWithoutTheBuilder() throws IOException, InterruptedException {
        mit();
        copy("courses/mit", module);
        copy("ports/go/conform", module.resolve("checked/conform"));
        check(OPTIONS.withRuns(2, 150), "-snapshots").mustConform();
        edit("rf.campaign()\n", "rf.campaign()\ntime.Sleep(5 * time.Millisecond)\n");
        assertMentions(check(OPTIONS), "import the package sync");
    }

    @Test
    void mitRaftWithGlobalVariablesIsUnderstood() throws IOException, InterruptedException {
        mit();
        edit("type Entry struct", "var deadline time.Time\ntype Entry struct");
        edit("rf.deadline", "deadline");
        edit("rf.nextIndex", "nextIndex");
        edit("type Entry struct", "var nextIndex []int\ntype Entry struct");
        assertEquals(EVERYTHING, explain());
        check(OPTIONS.withRuns(2, 150)).mustConform();
    }

    /** A stopped server of the probe goes on changing the variable. */
    @Test
    void mitRaftWithItsRoleInAGlobalVariableIsUnderstood() throws IOException, InterruptedException {
        mit();
        edit(" role: \"follower\",", "");
        edit("rf.role", "standing");
        edit("type Entry struct", "var standing = \"follower\"\ntype Entry struct");
        String explained = explain("-snapshots");
        assertTrue(explained.startsWith("The adapter describes messages, but no state"), explained);
    }

    @Test
    void mitRaftThatSendsOnApplyChWithItsLockDies() throws IOException, InterruptedException {
        mit();
        edit("make(chan ApplyMsg, 500)", "applyCh");
        edit("range rf.outbox", "range make(chan ApplyMsg)");
        ConformReport report = replay("""
                nodes 3
                seed 1
                with snapshots
                timeout n1
                deliver n1 n2 RequestVote
                deliver n2 n1 RequestVoteResponse
                append n1 x 6
                recover 300
                """);
        assertEquals(Grade.DIES, report.grade(), report::text);
        assertMentions(report, "deadlock");
    }

    @Test
    void mitRaftThatSavesItsSnapshotSeparatelyLosesData() throws IOException, InterruptedException {
        mit();
        edit(
                "rf.Log, rf.Offset, rf.snapshot = rf.Log[index-rf.Offset:], index, snapshot",
                "rf.Log, rf.Offset = rf.Log[index-rf.Offset:], index\nrf.persist()\nrf.snapshot = snapshot");
        ConformReport report = replay("""
                nodes 3
                with snapshots
                timeout n1
                deliver n1 n2 RequestVote
                deliver n2 n1 RequestVoteResponse
                propose n1 x
                heartbeat n1
                deliver n1 n2 AppendEntries -1
                deliver n2 n1 AppendEntriesResponse -1
                compact n1 crash-after-deeds 2
                restart n1
                recover 300
                """);
        assertEquals(Grade.LOSES_DATA, report.grade(), report::text);
    }

    @Test
    void mitRaftThatSavesItsSnapshotWithAHeaderConforms() throws IOException, InterruptedException {
        mit();
        edit(
                "rf.persister.Save(state, rf.snapshot)",
                "rf.persister.Save(state, append([]byte(\"header\"), rf.snapshot...))");
        edit("persister.ReadSnapshot()", "[]byte(strings.TrimPrefix(string(persister.ReadSnapshot()), \"header\"))");
        edit("\"6.5840/labrpc\"", "\"6.5840/labrpc\"\n\"strings\"");
        check(OPTIONS, "-snapshots").mustConform();
    }

    /** Each implementation is correct, but has a field that fits the adapter's guess only during the probe. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            term | min(rf.Epoch, 9)                    | -field currentTerm=NAME
            mark | rf.Offset + min(rf.Offset, 9)%9 * 7 | -field base=NAME
            """)
    void mitAdapterBeginsAgainIfTheTestRefutesItsGuess(String decoy, String value, String advice)
            throws IOException, InterruptedException {
        mit();
        if (decoy.equals("term")) {
            edit("CurrentTerm", "Epoch");
        }
        edit("type Raft struct {", "type Raft struct { " + decoy + " int;");
        edit(
                "func (rf *Raft) persist() {",
                "func (rf *Raft) note() { rf." + decoy + " = " + value + " }\nfunc (rf *Raft) persist() { rf.note()");
        edit("rf.postponeElection()\n\tgo func() {", "rf.postponeElection()\nrf.note()\ngo func() {");
        assertEquals(EVERYTHING, explain("-snapshots"));
        assertMentions(check(OPTIONS.withRuns(6, 150), "-snapshots").mustConform(), advice);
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

    /** The election may begin in a goroutine, or before Make returns. */
    @ParameterizedTest
    @ValueSource(strings = {"for range time.Tick(", "return rf\n"})
    void mitRaftThatBeginsWithAnElectionConforms(String before) throws IOException, InterruptedException {
        mit();
        edit(before, "rf.deadline = time.Time{}\nrf.tick()\n" + before);
        assertEquals(EVERYTHING, explain());
        check(OPTIONS.withRuns(4, 150)).mustConform();
    }

    @Test
    void mitRaftThatWaitsBrieflyForRepliesConforms() throws IOException, InterruptedException {
        mit();
        edit("var reply Reply", "var reply Reply\nsent := time.Now()");
        edit("args, &reply) {", "args, &reply) && time.Since(sent) < 20*time.Millisecond {");
        replay("nodes 3\nrecover 600\n").mustConform();
    }

    /** It sleeps with its lock held, sleeps exactly until its deadline, and waits in a loop that never sleeps. */
    @Test
    void mitRaftWithHabitsThatStopASimulatedClockConforms() throws IOException, InterruptedException {
        mit();
        edit("} else if time.Now().After(rf.deadline) {", "} else if false {");
        edit("rf.postponeElection()\n\tgo func() {", """
                go func() {
                    for {
                        select {
                        case <-make(chan int):
                        default:
                        }
                    }
                }()
                go func() {
                    for {
                        rf.postponeElection()
                        time.Sleep(time.Until(rf.deadline))
                        rf.mu.Lock()
                        if rf.role != "leader" && time.Now().After(rf.deadline) {
                            rf.campaign()
                            time.Sleep(5 * time.Millisecond)
                        }
                        rf.mu.Unlock()
                    }
                }()
                go func() {""");
        check(OPTIONS.withRuns(2, 100)).mustConform();
    }

    /** Each implementation is correct, but a field is not what its name suggests. */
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
        assertMentions(check(OPTIONS.withRuns(3, 150), "-snapshots").mustConform(), reason);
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
        copy("courses/tinykv", module);
    }

    private void mit() throws IOException {
        course("mit", "6.5840", "1.25");
    }

    private void course(String course, String name, String goVersion) throws IOException {
        copy("../tools/tester/src/test/resources/courses/" + course, module);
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

    private void write(String name, String text) throws IOException {
        Files.createDirectories(module.resolve(name).getParent());
        Files.writeString(module.resolve(name), text);
    }

    private static void assertMentions(ConformReport report, String words) {
        assertTrue(report.lines().toString().contains(words), report.lines()::toString);
    }

    private ConformReport replay(String schedule) throws IOException, InterruptedException {
        return replay(List.of("-snapshots"), schedule);
    }

    private ConformReport replay(List<String> arguments, String schedule) throws IOException, InterruptedException {
        List<String> command =
                Stream.concat(Stream.of(build().toString()), arguments.stream()).toList();
        return new Conformance(() -> PortProcess.start(command), OPTIONS).replay(Schedule.parse(schedule));
    }

    private void edit(String before, String after) throws IOException {
        edit("raft/raft.go", before, after);
    }

    private void edit(String file, String before, String after) throws IOException {
        Path source = module.resolve(file);
        String text = Files.readString(source);
        assertTrue(text.contains(before), before);
        Files.deleteIfExists(module.resolve("adapter"));
        Files.writeString(source, text.replace(before, after));
    }

    private ConformReport check(ConformOptions options, String... arguments) throws IOException, InterruptedException {
        List<String> command = Stream.concat(Stream.of(build().toString()), Stream.of(arguments))
                .toList();
        return new Conformance(() -> PortProcess.start(command), options).check(totals -> {});
    }

    private void assertRunsWithSnapshotsLoseData(String... arguments) throws IOException, InterruptedException {
        ConformOptions options = OPTIONS.withPatience(PortingKit.PATIENCE, Duration.ofSeconds(10))
                .withRuns(100, 200)
                .withNodes(3)
                .withExtras(Set.of(Extra.SNAPSHOTS));
        ConformReport report = check(options, arguments);
        assertEquals(Grade.LOSES_DATA, report.grade(), report::text);
    }

    private String explain(String... arguments) throws IOException, InterruptedException {
        List<String> command = Stream.concat(Stream.of(build().toString(), "-explain"), Stream.of(arguments))
                .toList();
        List<String> lines = output(new ProcessBuilder(command), 0).lines().toList();
        return lines.get(lines.size() - 1).strip();
    }

    private static String output(ProcessBuilder builder, int exitCode) throws IOException, InterruptedException {
        Process process = builder.redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(exitCode, process.waitFor(), said);
        return said;
    }

    private Path build() throws IOException, InterruptedException {
        if (!Files.exists(module.resolve("adapter"))) {
            output(builder(), 0);
        }
        return module.resolve("adapter");
    }

    private ProcessBuilder builder() {
        assumeTrue(Files.exists(GO), GO + " is missing (Debian: golang-1.25-go; or set RAFT_GO)");
        String forMit = PortingKit.MODULE
                .resolve("courses/mit/build.go")
                .toAbsolutePath()
                .toString();
        ProcessBuilder builder = Files.exists(module.resolve("checked"))
                ? new ProcessBuilder(GO.toString(), "build", "-ldflags=-w", "-o", "adapter", "./checked")
                : new ProcessBuilder(GO.toString(), "run", forMit, ".", "adapter");
        builder.environment().putAll(Map.of("GO111MODULE", "on", "GOPROXY", "off", "CGO_ENABLED", "0"));
        return builder.directory(module.toFile());
    }
}
