package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.conform.ConformReport.Verdict;
import dev.checkedraft.conform.generate.OverlappingChangeSteps;
import dev.checkedraft.conform.generate.RandomRun;
import dev.checkedraft.drive.Adapter;
import dev.checkedraft.examples.ClientCounts;
import dev.checkedraft.examples.ExampleSchedules;
import dev.checkedraft.examples.RestoreSchedule;
import dev.checkedraft.existing.ExistingAdapter;
import dev.checkedraft.port.AdapterNotes;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.PortCapabilities;
import dev.checkedraft.port.PortException;
import dev.checkedraft.port.PortProcess;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.schedule.Setup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests conform with unmodified Raft implementations from packages: Debian's etcd, libraft and hashicorp/raft, and conda-forge's Ra. */
@Tag("rafts") // compiles Go and C, and drives processes
class RaftsInUseTest {
    private static final String GO_PORTS = "github.com/checkedraft/checked-raft/trace-validation/ports";
    private static final Path RAFTS = PortingKit.MODULE.resolve("rafts");
    private static final Path HASHICORP = Path.of("/usr/share/gocode/src/github.com/hashicorp/raft");

    /** One of the first lines of a schedule, with the name of a finding. */
    private static final Pattern FINDING =
            Pattern.compile("# (?:after|(?:loses data|unsafe|dies|stalls|deviates):) (.*)");

    /** Further names under which the races of hashicorp/raft show in random runs. */
    private static final Set<String> HASHICORP_RACES = Set.of(
            "SendAppendEntries: not allowed",
            "SendAppendEntries: msg.term",
            "Ignore: log",
            "HandleRequestVoteResponse: role, log");

    /** A version with testing/synctest. */
    private static final Path GO = Path.of(System.getenv().getOrDefault("RAFT_GO", "/usr/lib/go-1.25/bin/go"));

    /** Shared by all tests, so that Go compiles its standard library and each implementation only once. */
    private static final String GO_CACHE =
            Path.of("../tools/tester/target/go-cache").toAbsolutePath().toString();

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
        ClientCounts.assertChecksRejections(report);
        ClientCounts.assertChecksReadResults(report);
    }

    /** A run in which membership changes overlap with other events finds this. */
    @Test
    void etcdRefusesSnapshotAsOutgoingVoter() throws IOException, InterruptedException {
        List<String> command = List.of(etcd("full").toString());
        List<String> with = List.of("prevote", "checkquorum", "transfer", "reads", "snapshots");
        PortCapabilities capabilities = new PortCapabilities(
                PortCapabilities.NAMES, true, false, false, false, false, "", AdapterNotes.NONE, Map.of());
        Adapter adapter = ExistingAdapter.of(() -> PortProcess.start(command), PortingKit.PATIENCE, capabilities);
        long seed = new RandomRun(OPTIONS.forGenerators(), 21).seed();
        Setup setup = Setup.of(4, seed).with(4, 1).voting(3).doing(with);
        try (TestCluster cluster = TestCluster.of(adapter, null, OPTIONS)) {
            Failure failure = cluster.execute(setup, new OverlappingChangeSteps(seed), () -> false, false)
                    .failure();
            assertEquals(Grade.STALLS, failure == null ? null : failure.grade());
        }
    }

    /** The test must not send entries in a leader's name that it only has as a snapshot. */
    @Test
    @Tag("saved")
    void testSendsNoEntriesThatLeaderCompacted() throws IOException, InterruptedException {
        Path port = etcd("full");
        Schedule saved =
                Schedule.load(PortingKit.MODULE.resolve("../tools/tester/src/test/resources/etcd-snapshot.schedule"));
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
        assertTrue(report.lines().toString().contains("AnswerRead: ReadsAreCurrent does not hold"), report::text);
    }

    @Test
    void smallestEtcdAdapterConforms() throws IOException, InterruptedException {
        Path port = etcd("smallest");
        Conformance test = new Conformance(
                () -> ExistingSchema.checked(PortProcess.start(List.of(port.toString()))), OPTIONS.withRuns(20, 200));
        ClientCounts.assertChecksRejections(test.check(totals -> {}));
    }

    @Test
    void basicEtcdPortConforms() throws IOException, InterruptedException {
        Path port = etcd("basic");
        Conformance test = new Conformance(() -> PortProcess.start(List.of(port.toString())), OPTIONS.withRuns(5, 150));
        ClientCounts.assertChecksRejections(test.check(totals -> {}));
    }

    @Test
    @Tag("saved")
    void etcdSchedulesHaveExpectedVerdicts() throws IOException, InterruptedException {
        assertVerdicts("etcd", etcd("full"));
    }

    @Test
    @Tag("saved")
    void libraftSchedulesHaveExpectedVerdicts() throws IOException, InterruptedException {
        assertVerdicts("libraft", libraft());
    }

    @Test
    void snapshotsRestoreStateMachines() throws IOException, InterruptedException {
        assertRestores(etcd("full"));
        assertRestores(libraft());
        assertRestores(hashicorp());
    }

    /** No server leads yet, so the first proposal is rejected. Those of the recoveries are acknowledged. */
    @Test
    void repliesAreChecked() throws IOException, InterruptedException {
        Schedule schedule = Schedule.parse("nodes 3\npropose n1 early\nrecover 900\nrecover 900\n");
        for (Path port : List.of(libraft(), hashicorp())) {
            Conformance test =
                    new Conformance(() -> ExistingSchema.checked(PortProcess.start(List.of(port.toString()))), OPTIONS);
            ClientCounts.assertChecksReplies(test.replay(schedule));
        }
    }

    /** Only the leader answers its read. */
    @Test
    void hashicorpReadResultsAreChecked() throws IOException, InterruptedException {
        List<String> command = List.of(hashicorp().toString());
        Schedule schedule = Schedule.parse("""
                nodes 3
                with reads
                require 0
                recover 900
                read n1
                read n2
                read n3
                recover 900
                """);
        Conformance test = new Conformance(() -> PortProcess.start(command), OPTIONS);
        ClientCounts.assertChecksReadResults(test.replay(schedule));
    }

    private static void assertRestores(Path port) throws InterruptedException {
        for (RestoreSchedule restore : RestoreSchedule.values()) {
            Conformance test = new Conformance(() -> PortProcess.start(List.of(port.toString())), OPTIONS);
            RestoreSchedule.assertRestores(test.replay(restore.schedule()));
        }
    }

    /**
     * The schedules are of a later version, whose transcripts {@code TranscriptsTest} checks. On a busy machine the
     * goroutines may run in another order, and break another rule first.
     */
    @Test
    void oldHashicorpHasSameBugs() throws IOException, InterruptedException {
        String port = hashicorp().toString();
        for (Path schedule : ExampleSchedules.in("hashicorp")) {
            if (!Schedule.load(schedule).setup().options().contains("prevote")) {
                boolean isSlow = schedule.endsWith("term-back.schedule");
                ConformReport report = replay(schedule, port, "-slow-disk", isSlow ? "4" : "0");
                assertEquals(Grade.named(ExampleSchedules.grade(schedule)), report.grade(), report::text);
            }
        }
    }

    /** The log has the entries 1 and 2, and a snapshot up to 10. Entry 11 was deleted. */
    @Test
    @Tag("saved")
    void hashicorpStartsWithGapInItsLog() throws IOException, InterruptedException, PortException {
        String start = """
                {"start":{"id":"n1","servers":["n1"],"voters":[["n1"]],"minElectionTimeout":10,"maxEntries":16,"disk":[\
                {"Key":"CurrentTerm","Number":3},{"Logs":[{"Index":2,"Term":1}]},\
                {"Snapshot":{"Version":1,"ID":"2-10","Index":10,"Term":2}},\
                {"Logs":[{"Index":11,"Term":2}]},{"From":11,"To":11}]}}""";
        try (PortProcess port = PortProcess.start(List.of(hashicorp().toString()))) {
            String answer = port.ask(start, PortingKit.PATIENCE);
            assertTrue(answer.contains("\"commitIndex\":10"), answer);
        }
    }

    /**
     * RabbitMQ 4.2 has Ra 2.17, with which the adapter supports neither snapshots nor reads. The schedules are of a later
     * version, whose transcripts {@code TranscriptsTest} checks.
     */
    @Test
    void raOfRabbitMqHasSameBugs() throws IOException, InterruptedException {
        String prefix = System.getenv("RAFT_RABBITMQ");
        assumeTrue(
                prefix != null,
                "set RAFT_RABBITMQ to a folder with conda-forge's rabbitmq-server 4.2.5; .ci/run does if it finds micromamba");
        String erl = prefix + "/bin/erl";
        String ra = prefix + "/lib/rabbitmq/plugins/ra-2.17.2/ebin";
        // The package has no header files, but the compiled modules have their records.
        build(folder, Map.of(), erl, "-noshell", "-pa", ra, "-eval", """
                {ok, {_, [{_, {_, Forms}}]}} = beam_lib:chunks(code:which(ra_server), [abstract_code]),
                Untyped = fun ({typed_record_field, Field, _}) -> Field; (Field) -> Field end,
                ok = file:write_file("ra.hrl", [erl_pp:form({attribute, At, record, {Name, lists:map(Untyped, Fields)}})
                                                || {attribute, At, record, {Name, Fields}} <- Forms]),
                halt().""");
        for (String module : List.of("port", "sender", "ra_log", "ra_log_meta", "ra_snapshot")) {
            String into = folder.toString();
            build(RAFTS.resolve("ra"), Map.of(), prefix + "/bin/erlc", "-I", into, "-o", into, module + ".erl");
        }
        for (String name : List.of(
                "voters",
                "removed",
                "learner-vote",
                "learner-leads",
                "unwritten",
                "late-written",
                "transfer",
                "loop")) {
            Path schedule = RAFTS.resolve("ra/" + name + ".schedule");
            ConformReport report = replay(
                    schedule, erl, "-noshell", "-noinput", "-pz", ra, "-pa", folder.toString(), "-s", "port", "main");
            assertEquals(Grade.named(ExampleSchedules.grade(schedule)), report.grade(), report::text);
            if (name.equals("late-written")) { // Ra acknowledges the write before the schedule overwrites it
                assertEquals("LostWrite", report.findings().getFirst().name(), report::text);
            } else {
                int last = Schedule.load(schedule).size();
                assertTrue(report.text().contains("step " + last + ":"), report::text);
            }
        }
    }

    /** Random runs find nothing but the bugs that have schedules, and their consequences. */
    @Test
    void oldHashicorpHasNoOtherBugs() throws IOException, InterruptedException {
        Set<String> known = new HashSet<>(HASHICORP_RACES);
        for (Path schedule : ExampleSchedules.in("hashicorp")) {
            Files.readAllLines(schedule).stream()
                    .map(FINDING::matcher)
                    .takeWhile(Matcher::matches)
                    .forEach(line -> known.add(line.group(1)));
        }
        known.remove("died"); // the only known crash needs snapshots
        Path port = hashicorp();
        new Conformance(
                        () -> PortProcess.start(List.of(port.toString())),
                        OPTIONS.withExtras(Set.of(Extra.TRANSFER)).withKnown(known))
                .check(totals -> {})
                .mustConform();
    }

    private Path libraft() throws IOException, InterruptedException {
        needs(Path.of("/usr/include/raft.h"), "libraft-dev");
        Path port = folder.resolve("libraft");
        build(RAFTS.resolve("libraft"), Map.of(), "gcc", "-o", port.toString(), "port.c", "-lraft");
        return port;
    }

    /** Debian's version is older than 1.7, and lacks PreVote. */
    private Path hashicorp() throws IOException, InterruptedException {
        needs(HASHICORP, "golang-github-hashicorp-raft-dev");
        needs(GO, "golang-1.25-go; or set RAFT_GO");
        Path sources = folder.resolve("src").resolve(GO_PORTS);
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
                RAFTS.resolve("hashicorp"),
                environment,
                GO.toString(),
                "vet",
                "-tags",
                "noprevote",
                ".",
                GO_PORTS + "/go/conform");
        build(
                RAFTS.resolve("hashicorp"),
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

    private static void assertVerdicts(String raft, Path port) throws IOException, InterruptedException {
        for (Path schedule : ExampleSchedules.in(raft)) {
            ExampleSchedules.assertVerdict(schedule, replay(schedule, port.toString()));
        }
    }

    private static ConformReport replay(Path schedule, String... command) throws IOException, InterruptedException {
        return new Conformance(() -> PortProcess.start(List.of(command)), OPTIONS).replay(Schedule.load(schedule));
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
        assumeTrue(Files.exists(file), file + " is missing (Debian: " + debian + ")");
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
