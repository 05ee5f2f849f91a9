package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertThrowsExactly;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.explain.TraceAssertions;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.trace.NoVerdictError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Validates and simulates against edited specs, as a user does. */
@Tag("long") // starts a JVM for each command
class ValidateVariantTest {
    private static final String HEADER = "{'format':'checked-raft-trace','version':2,'servers':['a','b']}";
    private static final String ELECTION = "{'event':'StartElection','node':'a'}";

    @TempDir
    Path dir;

    private Shell shell;

    @BeforeEach
    void createShell() throws IOException {
        shell = Shell.in(dir);
    }

    private Path trace(String... events) throws IOException {
        return Files.writeString(
                dir.resolve("trace"), (HEADER + "\n" + String.join("\n", events) + "\n").replace('\'', '"'));
    }

    private void validate(Path spec, String arguments, int exit, String... parts)
            throws IOException, InterruptedException {
        shell.expect("./raft validate --spec " + spec + " " + arguments, exit, parts);
    }

    @Test
    void everyReportHasTheFalseConjunct() throws IOException, InterruptedException {
        Path spec = EditedSpecs.withStepDown();
        trace(ELECTION, "{'event':'StepDown','node':'a'}");
        String reason = "a StepDown: role[i] = Leader is false";
        validate(
                spec,
                "--format json --junit-xml report trace",
                1,
                "\"verdict\":\"diverged\"",
                "\"text\":\"role[i] = Leader\"");
        assertTrue(Files.readString(dir.resolve("report")).contains("trace:3: " + reason));
        validate(spec, "--follow trace", 1, reason);
        validate(spec, "--fail-on unsafe trace", 3, reason);
        validate(spec, "--go-on trace", 3, "does not support");
    }

    @Test
    void aNewFieldRestartsTheReplayEvenOfAPipe() throws IOException, InterruptedException {
        Path spec = EditedSpecs.with("voteGranted |-> voteGranted]", "voteGranted |-> voteGranted, hint |-> 7]");
        trace(ELECTION, "{'event':'HandleRequestVote','node':'b','sent':{'hint':8}}");
        validate(spec, "<(cat trace)", 1, "sent.hint: spec 7, trace 8");
        trace(ELECTION, "{'event':'HandleRequestVote','node':'b'}");
        validate(spec, "- <trace", 0, "accepted, 2 events", "never taken: ");
        trace(
                ELECTION,
                "{'event':'StepDown','node':'a'}",
                "{'event':'Restart','node':'a','state':{'currentTerm':'x'}}");
        validate(spec, "trace", 2, "trace:4:", "expected an integer");
    }

    @Test
    void theFirstLineSaysThatAnyRaftHidesAnEdit() throws IOException, InterruptedException {
        Path spec = EditedSpecs.with("/\\ upToDate", "/\\ FALSE");
        trace(
                ELECTION,
                "{'event':'HandleRequestVote','node':'b','sent':{'voteGranted':true},'state':{'votedFor':'a'}}");
        validate(spec, "trace | head -1", 0, "undecided", "AnyRaft.tla", "--strict");
        validate(spec, "trace", 3);
        validate(spec, "--strict trace", 1, "voteGranted");
        Files.writeString(dir.resolve("log"), """
    {"format":"checked-raft-messages","version":1,"servers":["a","b"],"complete":"run"}
    {"type":"RequestVote","term":1,"from":"a","to":"b","lastLogIndex":0,"lastLogTerm":0}
    {"type":"RequestVoteResponse","term":1,"from":"b","to":"a","voteGranted":true}
    """);
        validate(spec, "log", 0, "no part in this result: HandleRequestVote");
    }

    @Test
    void noAssumptionIsSilentlySkipped() throws IOException, InterruptedException {
        Path spec = SpecFiles.extract().root();
        Path properties = spec.resolve("RaftProperties.tla");
        Files.writeString(spec.resolve("Mine.tla"), "---- MODULE Mine ----\nEXTENDS Raft\nASSUME Server = {}\n====\n");
        trace(ELECTION);
        EditedSpecs.edit(properties, "EXTENDS Raft", "EXTENDS Raft M == INSTANCE Mine");
        validate(spec, "trace", 0, "ignore the ASSUME in Mine.tla");
        EditedSpecs.edit(properties, " M == INSTANCE Mine", ", Mine");
        validate(spec, "trace", 3, "the ASSUME at Mine.tla:3");
    }

    @Test
    void noTheoremIsSkipped() throws IOException, InterruptedException {
        Path spec = SpecFiles.extract().root();
        Path properties = spec.resolve("RaftProperties.tla");
        Files.writeString(
                spec.resolve("Mine.tla"),
                "---- MODULE Mine ----\nEXTENDS Raft\nQuiet == \\A s \\in Server : currentTerm[s] = 0\nTHEOREM Spec => []Quiet\n====\n");
        trace(ELECTION);
        validate(spec, "trace", 0, "ignore the THEOREM in Mine.tla");
        EditedSpecs.edit(properties, "EXTENDS Raft", "EXTENDS Raft, Mine");
        validate(spec, "trace", 1, "Quiet does not hold");
        EditedSpecs.edit(properties, ", Mine", " M == INSTANCE Mine");
        validate(spec, "trace", 3, "Mine.tla:4");
        EditedSpecs.edit(properties, " M == INSTANCE Mine", "");
        Files.delete(spec.resolve("Mine.tla"));
        String ofSteps = "THEOREM Next => UNCHANGED currentTerm\n";
        EditedSpecs.edit(properties, "THEOREM HistorySpec", ofSteps + "THEOREM HistorySpec");
        validate(spec, "trace", 3, "the THEOREM at RaftProperties.tla");
        trace("{'event':'StartElection','node':'a','state':{'currentTerm':0}}");
        validate(spec, "--strict trace", 1, "currentTerm");
        trace(ELECTION);
        EditedSpecs.edit(properties, ofSteps, "");
        EditedSpecs.edit(properties, "THEOREM HistorySpec", "THEOREM Spec");
        validate(spec, "trace", 3, "was not checked");
        EditedSpecs.edit(properties, "THEOREM Spec", "Unclaimed == HistorySpec");
        EditedSpecs.edit(properties, "a[2] = b[2]", "FALSE");
        EditedSpecs.edit(spec.resolve("Raft.tla"), "THEOREM ", "");
        validate(spec, "trace", 3, "ElectionSafety");
    }

    @Test
    void oneJvmAssertsAgainstSeveralSpecs() throws IOException {
        Path trace = trace(
                ELECTION,
                "{'event':'HandleRequestVote','node':'b'}",
                "{'event':'HandleRequestVoteResponse','node':'a','state':{'role':'Leader'}}");
        Path spec = EditedSpecs.with("/\\ upToDate", "/\\ FALSE");
        assertThrowsExactly(AssertionError.class, () -> TraceAssertions.assertConformsTo(spec, trace));
        List<String> header = Files.readAllLines(trace).subList(0, 1);
        assertThrows(NoVerdictError.class, () -> TraceAssertions.assertConformsTo(spec, header));
        assertEquals(3, TraceAssertions.assertConformsStrictly(trace).events());

        Files.copy(
                EditedSpecs.withStepDown().resolve("Raft.tla"),
                spec.resolve("Raft.tla"),
                StandardCopyOption.REPLACE_EXISTING);
        List<String> lines = new ArrayList<>(Files.readAllLines(trace));
        lines.add("{\"event\":\"StepDown\",\"node\":\"a\"}");
        assertEquals(1, TraceAssertions.assertConformsTo(spec, lines).byName().get("StepDown"));
        lines.add("{\"event\":\"StepUp\"}");
        assertThrows(IOException.class, () -> TraceAssertions.assertConformsTo(spec, lines));
    }

    @Test
    void javaCopiesOfEditedRulesAreSkippedAndNamed() throws IOException, InterruptedException {
        shell.copyCheckout();
        Path raft = dir.resolve("spec/Raft.tla");
        Path core = dir.resolve("impl/core/src/main/java/dev/checkedraft/core");
        Path port = dir.resolve("trace-validation/ports/python/raft.py");
        // Stale candidates get no answer, and half of the servers can commit.
        EditedSpecs.edit(
                raft, "Send({RequestVoteResponse(", "Send(IF m.term < term THEN {} ELSE {RequestVoteResponse(");
        EditedSpecs.edit(
                core.resolve("Raft.java"),
                "void handleRequestVote(RequestVote m) {",
                "void handleRequestVote(RequestVote m) { if (m.term() < currentTerm) return;");
        EditedSpecs.edit(
                port,
                "self.send(\"RequestVoteResponse\"",
                "if m[\"term\"] == self.currentTerm: self.send(\"RequestVoteResponse\"");
        EditedSpecs.edit(raft, "IsMajority(Holders(index))", "~IsMajority(Server \\ Holders(index))");
        EditedSpecs.edit(dir.resolve("spec/RaftProperties.tla"), "IsMajority({i", "~IsMajority(Server \\ {i");
        EditedSpecs.edit(core.resolve("Quorum.java"), "(ascending.length - 1) / 2", "ascending.length / 2");
        EditedSpecs.edit(port, "self.is_majority(holders)", "2 * len(holders) >= len(self.servers)");
        shell.build();
        shell.expect("./raft verify --part faults --runs 30", 0, "CommittedEntriesSurvive, Answered");

        // A follower commits what it and the leader, as a majority, have.
        EditedSpecs.edit(
                raft,
                "Min(m.leaderCommit, lastNew)",
                "IF IsMajority({i, m.from}) /\\ LastTerm(m.entries) = m.term THEN lastNew ELSE Min(m.leaderCommit, lastNew)");
        EditedSpecs.edit(
                port,
                "min(m[\"leaderCommit\"], matchIndex)",
                "matchIndex if len(self.servers) < 4 and m[\"entries\"] and m[\"entries\"][-1][\"term\"] == m[\"term\"] else min(m[\"leaderCommit\"], matchIndex)");
        shell.build();
        shell.expect(
                "./raft conform --runs 30 -- python3 " + port,
                0,
                "not checked: the message rules",
                "edited HandleRequestVote");
    }
}
