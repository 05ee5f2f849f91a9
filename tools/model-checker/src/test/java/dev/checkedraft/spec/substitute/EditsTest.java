package dev.checkedraft.spec.substitute;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.variant.WalkedSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Which edits a result must list, and which make it undecided. */
class EditsTest {
    private static final String MAJORITY = "IsMajority(servers) == 2 * Cardinality(servers) > Cardinality(Server)";
    private static final String SHORT = "Short == \\A i \\in Server : Len(log[i]) <= 1\n";

    private SpecText spec = Fingerprints.specOf(Path.of("../.."));

    private Edits edit(String module, String text, String replacement) {
        String old = spec.read(module + ".tla");
        assertTrue(old.contains(text), text);
        spec = spec.with(module + ".tla", old.replace(text, replacement));
        return new Edits(spec);
    }

    private Edits editCommitRule() {
        return edit("Raft", "IsMajority(Holders(index))", "Holders(index) = Server");
    }

    private Edits addProperty() {
        return edit("RaftProperties", "THEOREM Hist", SHORT + "THEOREM HistorySpec => []Short\nTHEOREM Hist");
    }

    private static void assertSays(Optional<String> line, String... parts) {
        for (String part : parts) {
            assertTrue(line.orElse("").contains(part), part + " is not in " + line);
        }
    }

    @Test
    void layoutAndBoundNamesAreNoEdits() {
        edit("Raft", "\\A other \\in committable : index >= other", "\\A k \\in (committable) : index \\geq k");
        edit("Raft", "upToDate", "isRecent");
        assertTrue(
                edit("Raft", "Send(new) == messages' = messages \\cup new", "Send(ms) == messages' = messages \\cup ms")
                        .isEmpty());
    }

    @Test
    void swappingBoundNamesOrChangingALiteralIsAnEdit() {
        assertTrue(edit("Raft", "index >= other", "other >= index").isEdited("Raft", "LeaderCommit"));
        assertTrue(edit("Raft", "currentTerm[i] + 1", "currentTerm[i] + 2").isEdited("Raft", "StartElection"));
        assertTrue(edit("Raft", "== \"Leader\"", "== \"Chief\"").isEdited("Raft", "Leader"));
    }

    @Test
    void aRestatedDefinitionNeedsTheEditToo() {
        Edits edits = editCommitRule();
        assertEquals(Optional.empty(), edits.unused(Edits.FIXED).or(() -> edits.replaced(Edits.FIXED)));
        assertSays(edits.replaced(Edits.MEMBERS), "LeaderCommit (Raft.tla:", "LeaderCommit in RaftMembership.tla");

        Edits repeated = edit("RaftMembership", "IsQuorum(Config(entries), Holders(index))", "Holders(index) = Server");
        assertEquals(Optional.empty(), repeated.replaced(Edits.MEMBERS));
        assertSays(repeated.unused(Edits.MEMBERS), "LeaderCommit (Raft.tla:");
        assertSays(repeated.unused(Edits.FIXED), "LeaderCommit (RaftMembership.tla:");
    }

    @Test
    void aSharedDefinitionIsCheckedWithMembershipChanges() {
        Edits edits = edit("Raft", "IF a > b THEN a ELSE b", "IF b > a THEN b ELSE a");
        assertEquals(Optional.empty(), edits.unused(Edits.MEMBERS).or(() -> edits.replaced(Edits.MEMBERS)));
    }

    @Test
    void aHelperIsRepeatedByTheHelperOfTheCopies() {
        assertSays(edit("Raft", "2 * Card", "3 * Card").replaced(Edits.MEMBERS), "IsMajority", "StartElection in");
        assertSays(
                new Edits(spec).replaced(Edits.MEMBERS),
                "in HandleRequestVoteResponse, LeaderCommit, StartElection in RaftMembership.tla",
                "IsQuorum");
        assertEquals(
                Optional.empty(), edit("RaftMembership", "2 * Card", "3 * Card").replaced(Edits.MEMBERS));
    }

    @Test
    void aHelperIsReplacedEvenIfASharedActionUsesIt() {
        edit("Raft", "/\\ j # i", "/\\ j # i /\\ IsMajority(Server)");
        assertSays(edit("Raft", "2 * Card", "3 * Card").replaced(Edits.MEMBERS), "IsMajority");
    }

    @Test
    void aDefinitionThatMovedToTheUsersModuleIsAnEdit() {
        spec = spec.with("Quorums.tla", "---- MODULE Quorums ----\nIsMajority(servers) == servers # {}\n====\n");
        edit("Raft", MAJORITY, "");
        assertSays(edit("Raft", "EXTENDS ", "EXTENDS Quorums, ").replaced(Edits.MEMBERS), "IsMajority (Quorums.tla:2)");
    }

    @Test
    void onlyAnEditOfItsActionsShowsThatTheMembershipSpecIsMeantToDiffer() {
        editCommitRule();
        assertSays(
                edit("RaftMembershipProperties", "/\\ RefinesReplicatedLog", "/\\ [](elected = {})")
                        .replaced(Edits.MEMBERS),
                "LeaderCommit");
        Edits edits = edit("RaftMembership", "LastConfig(log[i]) <= commitIndex[i]", "LastConfig(log[i]) = 0");
        assertEquals(Optional.empty(), edits.replaced(Edits.MEMBERS));
        assertSays(edits.unused(Edits.MEMBERS), "LeaderCommit");
    }

    @Test
    void aNewPropertyMustBeStatedForMembersSpec() {
        assertSays(addProperty().replaced(Edits.MEMBERS), "Short", "MembersSpec", "RaftMembershipProperties.tla");
        assertSays(edit("RaftMembership", "2 * Card", "3 * Card").replaced(Edits.MEMBERS), "Short");
        Edits stated = edit("RaftMembershipProperties", "/\\ RefinesReplicatedLog", "/\\ []Short");
        assertEquals(Optional.empty(), stated.replaced(Edits.MEMBERS));
    }

    @Test
    void onlyTheSamePropertyRepeatsAProperty() {
        addProperty();
        String theorem = "THEOREM MembersSafety";
        for (String other : List.of(
                "ASSUME Initial # {{}}", "THEOREM MembersSpec => [](Short \\/ TRUE)", "THEOREM MembersSpec => Short")) {
            assertSays(
                    edit("RaftMembershipProperties", theorem, other + "\n" + theorem)
                            .replaced(Edits.MEMBERS),
                    "Short");
        }
        String both = "Both == Short /\\ ElectionSafety\nTHEOREM MembersSpec => []Both\n";
        assertEquals(
                Optional.empty(),
                edit("RaftMembershipProperties", theorem, both + theorem).replaced(Edits.MEMBERS));
    }

    @Test
    void anAssumptionThatTheValidatorSkipsIsListed() {
        Edits checked = edit("RaftMembershipProperties", "Members == ", "ASSUME Cardinality(Server) > 1\nMembers == ");
        assertEquals(Optional.empty(), checked.unused(Edits.MEMBERS));
        Edits skipped = edit("RaftMembershipProperties", "(Server) > 1", "(Server) > 1 /\\ Initial = {Server}");
        assertSays(skipped.unused(Edits.MEMBERS), "the ASSUME (RaftMembershipProperties.tla:");
        assertEquals(Optional.empty(), skipped.unused(WalkedSpec.MEMBERSHIP.roots()));
    }

    @Test
    void unusedDefinitionsInTheUsersModuleAreListed() {
        String library = "A == 1 B == 2 C == 3 D == 4 E == 5 F == 6\n";
        spec = spec.with("Extra.tla", "---- MODULE Extra ----\nEXTENDS Raft\n" + SHORT + library + "====\n");
        Edits edits = edit("RaftProperties", "EXTENDS Raft", "EXTENDS Raft, Extra");
        assertSays(edits.unused(Edits.FIXED), "Short (Extra.tla:3)", "2 more in Extra.tla");
        edits = edit("RaftProperties", "THEOREM Hist", "THEOREM HistorySpec => []Short\nTHEOREM Hist");
        assertFalse(edits.unused(Edits.FIXED).orElseThrow().contains("Short"));
    }

    @Test
    void aModuleThatNothingImportsIsListed() throws IOException {
        SpecFiles files = SpecFiles.extract();
        assertEquals(Optional.empty(), new Edits(SpecText.of(files)).unused(Edits.FIXED));
        Files.writeString(files.root().resolve("MyRaft.tla"), "---- MODULE MyRaft ----\nNext == TRUE\n====\n");
        Edits edits = new Edits(SpecText.of(files));
        assertSays(edits.unused(Edits.FIXED), "the module (MyRaft.tla:1)");
        assertEquals(Optional.empty(), edits.unused(List.of("MyRaft!Next")));
    }

    @Test
    void whatNothingUsesIsListed() {
        assertSays(edit("RaftProperties", "THEOREM", SHORT + "THEOREM").unused(Edits.FIXED), "Short", "write THEOREM");
        assertSays(edit("Raft", "THEOREM", "THEOREM 1 = 2 THEOREM").unused(Edits.FIXED), "the THEOREM (Raft.tla:");
        assertSays(edit("RaftMembership", "Initial # {}", "TRUE").unused(Edits.FIXED), "the ASSUME (RaftMembership");
        assertSays(edit("Rejoin", "EXTENDS", "EXTENDS Missing,").unused(Edits.FIXED), "the module (Rejoin.tla");
    }

    @Test
    void aTheoremAfterTheEndOfAModuleIsListed() {
        String text = spec.read("RaftProperties.tla") + "\\* Modification History\n";
        assertTrue(new Edits(spec.with("RaftProperties.tla", text)).isEmpty());
        Edits edits = new Edits(spec.with("RaftProperties.tla", text + "THEOREM HistorySpec => [](elected = {})\n"));
        assertSays(edits.unused(Edits.FIXED), "the text after the end (RaftProperties.tla:");
        assertTrue(new Edits(spec.with("RaftProperties.tla", text + "=====\n")).isEmpty());
        assertSays(
                new Edits(spec.with("RaftProperties.tla", text + SHORT + "=====\n")).unused(Edits.FIXED),
                "after the end");
    }

    @Test
    void anEditOfAnInstantiatedDefinitionIsNoEditOfItsUsers() {
        edit("RaftMembership", "EXTENDS", "\\* A comment.\nEXTENDS");
        assertFalse(
                edit("Raft", "IF a > b THEN a ELSE b", "IF b > a THEN b ELSE a").hasEditIn("RaftMembership"));
    }

    @Test
    void aConditionInSpecIsNotCheckedWithMembershipChanges() {
        assertSays(
                edit("Raft", "Spec == Init", "Spec == [](messages = {}) /\\ Init")
                        .replaced(Edits.MEMBERS),
                "Spec in");
    }

    @Test
    void aSubstitutionOfAnInstanceIsAnEdit() {
        Edits edits = edit("RaftProperties", "SubSeq(log[i], 1, commitIndex[i])]", "log[i]]");
        assertFalse(edits.unused(Edits.FIXED).isPresent());
        assertSays(edits.unused(List.of("Raft!Spec")), "the INSTANCE (RaftProperties.tla:");
    }
}
