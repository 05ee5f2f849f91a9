package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.report.ExitCode;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The exit codes of {@code raft check} after an edit. */
class GuardedCheckTest {
    private static void assertCheck(
            String module, String text, String replacement, String arguments, int exit, String output)
            throws IOException {
        Path spec = SpecFiles.extract().root();
        EditedSpecs.edit(spec.resolve(module + ".tla"), text, replacement);
        assertCheck(spec, arguments, exit, output);
    }

    private static void assertCheck(Path spec, String arguments, int exit, String output) {
        CommandRun run = raft(Stream.concat(Stream.of("check", "--spec=" + spec), Stream.of(arguments.split(" ")))
                .toArray(String[]::new));
        assertEquals(exit, run.exit(), run.out() + run.err());
        assertTrue((run.out() + run.err()).contains(output), run.out() + run.err());
    }

    @Test
    void reducedModelNamesTheWalks() throws IOException {
        assertCheck("Raft", "/\\ role[i] # Leader\n", "/\\ TRUE\n", "small", 3, "check hunt --spec");
    }

    @ParameterizedTest
    @Tag("long") // loads TLC
    @CsvSource({"Raft, hunt", "Raft, small", "RaftMembership, membership-smoke"})
    void evaluatesTheTheoremOfAHelperModule(String module, String model) throws IOException {
        Path spec = SpecFiles.extract().root();
        Files.writeString(spec.resolve("Helper.tla"), "---- MODULE Helper ----\nTHEOREM 1 = 2\n====\n");
        EditedSpecs.edit(spec.resolve(module + ".tla"), "EXTENDS ", "EXTENDS Helper, ");
        assertCheck(spec, model, 1, "Helper.tla:2");
    }

    @Test
    @Tag("long") // loads TLC
    void walksNameTheCommandForAnEditOfMembership() throws IOException {
        Path spec = SpecFiles.extract().root();
        EditedSpecs.edit(spec.resolve("Raft.tla"), "/\\ upToDate", "/\\ TRUE");
        EditedSpecs.edit(spec.resolve("RaftMembership.tla"), "IsQuorum(Config(entries), Holders(index))", "TRUE");
        assertCheck(spec, "hunt --steps=1", 3, "check hunt-members");
    }

    @ParameterizedTest
    @Tag("long") // loads TLC
    @CsvSource(delimiter = ';', textBlock = """
            /\\ \\E k \\in 1..commitIndex[i] : log[i][k].term = currentTerm[i]; /\\ TRUE
            /\\ role[i] # Raft!Leader; /\\ Raft!Leader # role[i]
            """)
    void anEditOfAnActionIsUndecidedWithoutTheLemma(String text, String replacement) throws IOException {
        Path spec = SpecFiles.extract().root();
        Path module = spec.resolve("RaftMembership.tla");
        EditedSpecs.edit(module, "/\\ role[i] = Raft!Leader\n", "/\\ Raft!Leader = role[i]\n");
        EditedSpecs.edit(module, text, replacement);
        assertCheck(spec, "hunt-members --steps=1000", ExitCode.UNDECIDED, "does not fit this edit");
    }

    /** The new action changes the voters before a commit in the leader's term. It replaces ChangeVoters, or joins it. */
    @ParameterizedTest
    @Tag("long") // loads TLC
    @ValueSource(strings = {"", "ChangeVoters(i, config)\n    \\/ \\E i \\in Server, config \\in Configurations : "})
    void aChangeOfVotersUnderAnotherNameIsUndecidedWithoutTheLemma(String kept) throws IOException {
        Path spec = SpecFiles.extract().root();
        Path module = spec.resolve("RaftMembership.tla");
        EditedSpecs.edit(
                module,
                "\nNext ==",
                "\nReconfigure(i, c) == LastConfig(log[i]) <= commitIndex[i] /\\ Overlap(Config(log[i]), c) /\\ Propose(i, c)\nNext ==");
        EditedSpecs.edit(module, ": ChangeVoters(i, config)", ": " + kept + "Reconfigure(i, config)");
        assertCheck(spec, "hunt-members --steps=1000", ExitCode.UNDECIDED, "does not fit this edit");
    }

    @Test
    @Tag("long") // loads TLC
    void walksNameAnOptionThatTheyIgnore() throws IOException {
        assertCheck(SpecFiles.extract().root(), "hunt --steps=1 --heap=1g", 3, "--heap has no effect");
    }

    @ParameterizedTest
    @Tag("long") // most cases run TLC or the walks
    @CsvSource(delimiter = ';', textBlock = """
            Raft; IF a > b THEN a ELSE b; IF b > a THEN b ELSE a; hunt --steps=2000; 0; prove --module Raft
            Raft; IsMajority(Holders(index)); Holders(index) = Server; hunt --steps=2000; 0; No violation found
            Raft; entries[index].term = term; entries[index].term + 1 >= term; hunt --steps=20000; 3; failed lemmas
            Raft; leaderCommit <= commitIndex[i]; leaderCommit = 0; plain; 0; changes the state space
            Raft; = Max(@, m.matchIndex)]; = m.matchIndex]; plain; 3; is a lemma
            Raft; IF a > b THEN a ELSE b; IF b > a THEN b ELSE a; smoke --force; 3; no verdict
            Raft; /\\ upToDate; /\\ FALSE; witness-late-vote; 3; no longer allows
            Raft; /\\ upToDate; /\\ typo; hunt; 2; typo
            Raft; THEOREM Safety; THEOREM messages = {} THEOREM Safety; hunt; 1; is violated
            Raft; Spec == Init; Spec == TRUE /\\ Init; refinement; 3; not checked
            RaftProperties; /\\ RefinesReplicatedLog; /\\ [](elected = {}); hunt; 1; is violated
            RaftProperties; /\\ RefinesReplicatedLog; /\\ [](elected = {}); small; 1; is violated
            RaftMembership; /\\ Raft!LogMatching; /\\ messages = {}; membership-smoke; 1; is violated
            RaftMembershipProperties; /\\ RefinesReplicatedLog; /\\ [](elected = {}); membership-smoke; 1; is violated
            RaftMembership; IsQuorum(Config(entries), Holders(index)); TRUE; membership-smoke; 3; check hunt-members
            RaftMembership; IsQuorum(Config(entries), Holders(index)); TRUE; hunt-members; 1; is violated
            RaftMembership; /\\ \\E k \\in 1..commitIndex[i] : log[i][k].term = currentTerm[i]; /\\ TRUE; hunt-members --steps=1000; 3; check membership-steps
            RaftMembership; /\\ Propose(i, config); /\\ config # {} /\\ Propose(i, config); hunt-members --steps=1000; 0; membership-steps confirms
            Raft; IsMajority(Holders(index)); Holders(index) = Server; hunt-members --steps=1000; 3; LeaderCommit in RaftMembership.tla
            RaftProperties; /\\ RefinesReplicatedLog; /\\ [](elected = {}); membership-smoke; 3; THEOREM MembersSpec
            Raft; present  == ; present  == m.entries[1].term > 0 /\\; plain; 3; the initial state
            AnyRaftProperties; /\\ RefinesReplicatedLog; /\\ [](elected = {}); any-smoke; 3; not checked
            Reads; : Transfer(i); : Transfer(i) \\/ EndPromise(i); reads; 3; ReadStep
            Reads; : Transfer(i); : Transfer(i) \\/ EndPromise(i); plain; 0; every property holds
            Raft; /\\ j # i; /\\ j /= i; smoke; 0; every property holds
            RaftProperties; THEOREM HistorySpec; THEOREM Spec; hunt --steps=500; 3; was not checked
            RaftProperties; THEOREM; N == INSTANCE Raft WITH Value <- {} THEOREM Spec => [](\\A s \\in Server : N!IsLog(log[s])) THEOREM; hunt --steps=2000; 1; is violated
            RaftMembershipProperties; THEOREM MembersSafety; THEOREM HistorySpec => []TypeOK THEOREM MembersSafety; hunt-members --steps=500; 3; was not checked
            Raft; THEOREM; CONSTANT M ASSUME M = 1 ---- MODULE In ---- On == M = 1 Q(x) == On => x = {} ==== I == INSTANCE In THEOREM Spec => []I!Q(messages) THEOREM; hunt --steps=500; 1; is violated
            Raft; 2 * Cardinality(servers) >; 2 * Cardinality(servers) >=; bounded; 1; is violated by this run
            Raft; /\\ upToDate; /\\ FALSE; bounded; 3; ever committed
            Raft; /\\ upToDate; /\\ m.typo; bounded; 2; cannot be evaluated
            Raft; /\\ upToDate; /\\ messages # {}; bounded; 3; uses `messages`
            Rejoin; Index == Nat; Index == {0}; rejoin; 3; Index
            """)
    void verdictIsAboutTheEditedText(
            String module, String text, String replacement, String arguments, int exit, String output)
            throws IOException {
        assertCheck(module, text, replacement, arguments, exit, output);
    }

    @Test
    @Tag("long") // runs TLC
    void plainAppliesOnceItCoversNext() throws IOException {
        Path spec = EditedSpecs.withStepDown();
        assertCheck(spec, "plain", 3, "lacks the part of Next");
        EditedSpecs.edit(
                spec.resolve("models/MCPlain.tla"),
                ": Crash(i)",
                ": Crash(i) \\/ (StepDown(i) /\\ UNCHANGED restarts)");
        assertCheck(spec, "plain", 0, "974 distinct");
        EditedSpecs.edit(spec.resolve("Raft.tla"), ": StepDown(i)", ": FALSE /\\ StepDown(i)");
        assertCheck(spec, "plain", 3, "lacks the part of Next");
        EditedSpecs.edit(spec.resolve("Raft.tla"), ": FALSE /\\ StepDown(i)", ": StepDown(i)");
        EditedSpecs.edit(spec.resolve("models/MCPlain.tla"), "(StepDown(i)", "(Lost /\\ StepDown(i)");
        assertCheck(spec, "plain", 3, "lacks the part of Next");
    }

    @Test
    @Tag("long") // loads TLC
    void boundedSearchRefutesAnUnsafeAction() throws IOException {
        Path spec = EditedSpecs.withStepDown();
        EditedSpecs.edit(spec.resolve("Raft.tla"), "UNCHANGED log\n", "log' = [log EXCEPT ![i] = << >>]\n");
        assertCheck(spec, "bounded", 1, "StepDown at s");
    }

    @Test
    @Tag("long") // loads TLC
    void walksDrawNegativeIntegersAndNameAnIgnoredOverride() throws IOException {
        Path spec = EditedSpecs.with("Naturals", "Integers");
        EditedSpecs.edit(spec.resolve("models/MCHunt.cfg"), "Send <- ", "IsMajority <- AnyOne Send <- ");
        assertCheck(spec, "hunt --steps=500", 3, "the override of IsMajority");
        EditedSpecs.edit(
                spec.resolve("Raft.tla"),
                "commitIndex' = [commitIndex EXCEPT ![i] = 0]",
                "\\E d \\in Int : d < 1 /\\ commitIndex' = [commitIndex EXCEPT ![i] = d]");
        assertCheck(spec, "hunt --steps=500", 2, "]: 0 -> -");
    }

    @Test
    void aFolderWithOnlyRaftIsNamedInTheError(@TempDir Path spec) throws IOException {
        Files.copy(SpecFiles.extract().root().resolve("Raft.tla"), spec.resolve("Raft.tla"));
        assertCheck(spec, "hunt", 2, spec + ": it has Raft.tla, but no RaftProperties.tla");
    }

    @Test
    void anEditInAHiddenCopyIsRejected() throws IOException {
        Path spec = SpecFiles.extract().root();
        EditedSpecs.edit(Files.copy(spec.resolve("Raft.tla"), spec.resolve("models/Raft.tla")), "/\\ upToDate", "");
        assertCheck(spec, "smoke", 2, "Raft.tla and models/Raft.tla differ");
    }
}
