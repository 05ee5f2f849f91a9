package dev.checkedraft.spec.variant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.variant.VariantVerdict.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Walks variants that differ from Raft.tla in form as well as in meaning. */
class VariantCheckTest {
    private static final String SPEC = "Spec == Init /\\ [][Next]_vars";
    private static final String FORGET = """
            Forget(i) ==
                /\\ votedFor' = [votedFor EXCEPT ![i] = Nil]
                /\\ UNCHANGED <<currentTerm, log, role, commitIndex, candidateVars, leaderVars, messages>>
            """;

    private final SpecFiles spec;

    VariantCheckTest() throws IOException {
        spec = SpecCopy.ORIGINAL.copy();
    }

    private void edit(String module, String text, String replacement) throws IOException {
        Path file = spec.root().resolve(module + ".tla");
        assertTrue(Files.readString(file).contains(text), text);
        Files.writeString(file, Files.readString(file).replace(text, replacement));
    }

    private void edit(String text, String replacement) throws IOException {
        edit("Raft", text, replacement);
    }

    private void declare(String text) throws IOException {
        edit("ASSUME NilIsNoServer", text + "\nASSUME NilIsNoServer");
    }

    private void append(String text) throws IOException {
        edit("THEOREM Safety", text + "\nTHEOREM Safety");
    }

    private void addAction(String definition, String use) throws IOException {
        edit("\nNext ==\n", "\n" + definition + "\nNext ==\n    \\/ \\E i \\in Server : " + use + "\n");
    }

    private void addArms(String arms) throws IOException {
        edit("\nNext ==\n", "      " + arms + "\nNext ==\n");
    }

    private VariantVerdict assertVerdict(WalkedSpec walked, Kind kind, String... texts) throws IOException {
        VariantVerdict verdict = VariantCheck.run(spec, walked, 1, kind == Kind.VIOLATED ? 50_000 : 2000, steps -> {});
        String output = String.join("\n", verdict.lines());
        assertEquals(kind, verdict.kind(), output);
        Stream.of(texts).forEach(text -> assertTrue(output.contains(text), text + " is not in\n" + output));
        return verdict;
    }

    private VariantVerdict assertVerdict(Kind kind, String... texts) throws IOException {
        return assertVerdict(WalkedSpec.RAFT, kind, texts);
    }

    @Test
    void saysWhatASpecWithoutHistoryLacks() throws IOException {
        SpecFiles.writeModule(spec.root(), "RaftProperties", "EXTENDS Raft\n");
        IOException error = assertThrows(IOException.class, () -> assertVerdict(Kind.NO_VIOLATION));
        assertEquals(
                "neither Raft.tla nor RaftProperties.tla defines HistoryInit, which the walks need",
                error.getMessage());
    }

    @Test
    void refutesANewActionWithAShortRun() throws IOException {
        addAction(FORGET, "Forget(i)");
        VariantVerdict verdict = assertVerdict(Kind.VIOLATED, "ElectionSafety is violated", "Forget at s");
        assertTrue(Objects.requireNonNull(verdict.run()).steps().size() < 20, verdict.toString());
    }

    @Test
    void walksASpecThatDefinesItsServers() throws IOException {
        edit("CONSTANTS\n    Server,", "Server == {\"a\", \"b\", \"c\"}\nCONSTANTS\n");
        addAction(FORGET, "Forget(i)");
        assertVerdict(Kind.VIOLATED, "ElectionSafety is violated");
    }

    /** Each case adds a conjunct to Restart, before or after its {@code UNCHANGED durableVars}. */
    @ParameterizedTest
    @Tag("long") // walks a variant for each case
    @CsvSource(delimiter = ';', textBlock = """
            votedFor' = [votedFor EXCEPT ![i] = Nil];  TRUE; UNDECIDED; gives votedFor a second value
            TRUE; votedFor' = [votedFor EXCEPT ![i] = Nil];  UNDECIDED; gives votedFor a second value
            TRUE; [[a |-> 1] EXCEPT !.b = 2].a = 1;          UNDECIDED; changes nothing: no such field
            TRUE; IF role[i] = "leader" THEN i # i ELSE TRUE; UNDECIDED; was never taken: check its condition
            TRUE; IF role[i] = "Leader" THEN i = i ELSE TRUE; NO_VIOLATION; No violation
            TRUE; (IF i \\in Server THEN 1 ELSE 0) = 1;       NO_VIOLATION; No violation
            TRUE; (UNCHANGED commitIndex \\/ role[i] = Follower); NO_VIOLATION; No violation
            TRUE; ((UNCHANGED commitIndex /\\ UNCHANGED role) \\/ i = i); NO_VIOLATION; No violation
            TRUE; ((i = i /\\ UNCHANGED role) \\/ (UNCHANGED role /\\ i = i)); UNDECIDED; gives role a second value
            TRUE; ((i = i /\\ votedFor' = [votedFor EXCEPT ![i] = Nil]) \\/ i = i); UNDECIDED; gives votedFor a second value
            ((UNCHANGED log /\\ i = i) \\/ log' = [log EXCEPT ![i] = << >>]); TRUE; UNDECIDED; gives log a second value
            """)
    void anEditThatNeverTakesEffectIsUndecided(String before, String after, Kind kind, String text) throws IOException {
        edit(
                "/\\ UNCHANGED durableVars\n",
                "/\\ " + before + "\n    /\\ UNCHANGED durableVars\n    /\\ " + after + "\n");
        assertVerdict(kind, text);
    }

    @Test
    @Tag("long") // walks a variant
    void aDisjunctMayTestAValueThatIsAssignedAfterIt() throws IOException {
        edit("\nRestart(i) ==\n", "\nRestart(i) ==\n    /\\ (UNCHANGED role /\\ i = i) \\/ i = i\n");
        assertVerdict(Kind.NO_VIOLATION);
    }

    @ParameterizedTest
    @Tag("long") // walks a variant for each case
    @CsvSource(delimiter = ';', textBlock = """
            IF role[i] = "follower" THEN Nil ELSE @;            true
            IF role[i] # "follower" THEN @ ELSE Nil;            true
            IF (IF role[i] = Leader THEN 1 ELSE 0) = 1 THEN @ ELSE @; false
            CASE (IF role[i] = Leader THEN "a" ELSE "b") = "a" -> @ [] OTHER -> @; false
            """)
    void anUntakenArmThatIsANameOrLiteralIsListed(String vote, boolean isListed) throws IOException {
        edit(
                "/\\ UNCHANGED durableVars\n",
                "/\\ votedFor' = [votedFor EXCEPT ![i] = " + vote + "]\n    /\\ UNCHANGED <<currentTerm, log>>\n");
        String output = String.join("\n", assertVerdict(Kind.NO_VIOLATION).lines());
        assertEquals(isListed, output.contains("CASE that were never taken: Raft.tla:"), output);
    }

    /** Each case adds an arm to Receive that no message reaches. */
    @ParameterizedTest
    @Tag("long") // walks a variant for each case
    @CsvSource(delimiter = ';', textBlock = """
            OTHER -> Assert(FALSE, "unknown message type");                        NO_VIOLATION
            OTHER -> Fail(m);                                                      NO_VIOLATION
            OTHER -> Assert(FALSE, m) /\\ Restart(m.to);                            NO_VIOLATION
            m.type = "Typo" -> Assert(m.term > 0, m);                              UNDECIDED
            m.type = "Typo" -> IF m.term = 0 THEN Fail(m) ELSE Restart(m.to);      UNDECIDED
            """)
    void onlyAnArmThatAssertsFalseNeedNotBeTaken(String arm, Kind kind) throws IOException {
        edit("EXTENDS Naturals,", "EXTENDS TLC, Naturals,");
        edit("\nReceive(m) ==", "\nFail(m) == Assert(FALSE, m) /\\ log' = log\nReceive(m) ==");
        addArms("[] " + arm);
        assertVerdict(kind, kind == Kind.UNDECIDED ? "was never taken" : "No violation");
    }

    /** Each case replaces Receive in Next by two actions. */
    @ParameterizedTest
    @Tag("long") // walks a variant for each case
    @CsvSource(delimiter = ';', textBlock = """
            Receive(m) /\\ UNCHANGED durableVars; Receive(m) /\\ durableVars' # durableVars; NO_VIOLATION
            UNCHANGED durableVars /\\ Receive(m); Receive(m) /\\ ~UNCHANGED durableVars;     NO_VIOLATION
            Receive(m) /\\ log' = log;            Receive(m) /\\ log # log';                 NO_VIOLATION
            Receive(m) /\\ UNCHANGED durableVars; Receive(m) /\\ log' # log;                 UNDECIDED
            Receive(m) /\\ UNCHANGED role;        Restart(m.to) /\\ role' # role;            UNDECIDED
            """)
    void anActionMayBeSplitByWhetherItChangesAVariable(String keeps, String changes, Kind kind) throws IOException {
        edit("\nNext ==\n", "\nKeeps(m) == " + keeps + "\nChanges(m) == " + changes + "\nNext ==\n");
        edit("messages : Receive(m)", "messages : Keeps(m)\n    \\/ \\E m \\in messages : Changes(m)");
        assertVerdict(kind, kind == Kind.UNDECIDED ? "a second value" : "No violation");
    }

    private void assertFullSearchRefutes(String text) throws IOException {
        // The higher limit keeps a slow machine from ending the search early.
        VariantVerdict verdict = VariantCheck.run(spec, WalkedSpec.RAFT, 1, 3 * VariantCheck.STEPS, steps -> {});
        String output = String.join("\n", verdict.lines());
        assertEquals(Kind.VIOLATED, verdict.kind(), output);
        assertTrue(output.contains(text), output);
        assertTrue(verdict.steps() <= VariantCheck.STEPS * 3 / 2, verdict.steps() + " steps with seed 1");
    }

    /** The target has caught up when TimeoutNow is sent, so only a delayed one is unsafe. */
    @Test
    @Tag("long") // takes up to a full search
    void refutesALeadershipTransferThatSkipsTheLogCheck() throws IOException {
        edit("lastLogTerm) ==", "lastLogTerm, force) ==");
        edit("|-> lastLogTerm]", "|-> lastLogTerm, force |-> force]");
        edit("StartElection(i) ==", "Campaign(i, force) ==");
        edit("LastTerm(log[i])) : j", "LastTerm(log[i]), force) : j");
        edit("/\\ upToDate", "/\\ (m.force \\/ upToDate)");
        edit("Receive(m) ==", """
                StartElection(i) == Campaign(i, FALSE)
                HandleTimeoutNow(i, m) ==
                    IF m.term = currentTerm[i] /\\ role[i] = Follower
                    THEN Campaign(i, TRUE)
                    ELSE UNCHANGED serverVars /\\ Send({})
                Receive(m) ==""");
        addArms("[] m.type = \"TimeoutNow\" -> HandleTimeoutNow(m.to, m)");
        addAction("""
                Transfer(i, j) ==
                    /\\ role[i] = Leader /\\ j # i /\\ matchIndex[i][j] = Len(log[i])
                    /\\ UNCHANGED serverVars
                    /\\ Send({[type |-> "TimeoutNow", term |-> currentTerm[i], from |-> i, to |-> j]})
                """, "\\E j \\in Server : Transfer(i, j)");
        assertFullSearchRefutes("TimeoutNow");
    }

    /** The leader must lose the acknowledged entries and be elected again, which takes five servers. */
    @Test
    @Tag("long") // takes up to a full search
    void refutesALeaderThatCountsAcknowledgementsOfAnOlderTerm() throws IOException {
        edit("m.term = currentTerm[i] /\\ role[i] = Leader", "m.term <= currentTerm[i] /\\ role[i] = Leader");
        assertFullSearchRefutes("Server = {s1, s2, s3, s4, s5}");
    }

    @Test
    @Tag("long") // loads TLC
    void namesEachReasonWhySafetyIsUndecided() throws IOException {
        addAction("Never(i) == currentTerm[i] < 0 /\\ Restart(i)", "Never(i)");
        edit("= Max(@, m.matchIndex)]", "= m.matchIndex]");
        edit("Restart", "Crash");
        append(
                "Live == <>(messages # {})\nFirst == \\A i \\in Server : log[i][1].term > 0\nTHEOREM Spec => Live /\\ []First");
        assertVerdict(
                Kind.UNDECIDED,
                "The lemma MatchIndexNeverGoesBack fails",
                "Never was never taken",
                "CommitIndexNeverGoesBack was not checked",
                "Live was not checked",
                "First was not checked");
    }

    @Test
    @Tag("long") // loads TLC
    void namesTheStepsThatWereNotTried() throws IOException {
        edit("UNCHANGED durableVars", "UNCHANGED durableVars /\\ currentTerm[i] > 1000");
        addArms("[] m.type = \"Wipe\" -> messages' = {} /\\ UNCHANGED serverVars");
        edit("[][Next]_vars", "[][Next]_serverVars");
        assertVerdict(
                Kind.UNDECIDED,
                "Restart was never taken",
                "the CASE arm in Raft.tla:",
                "changes only messages was not");
    }

    @Test
    @Tag("long") // loads TLC
    void harmlessGapsAreOnlyMentioned() throws IOException {
        edit(": Restart(i)", ": FALSE /\\ Restart(i)");
        edit("Receive(m) ==", "Ignore == UNCHANGED serverVars /\\ Send({})\nReceive(m) ==");
        addArms(
                "[] m.type = \"Beat\" -> HandleAppendEntries(m.to, m) [] m.type = \"Ping\" -> Ignore [] OTHER -> UNCHANGED vars");
        edit("-> HandleRequestVote(m.to, m)", "-> HandleRequestVote(m.to, m) /\\ log' = log");
        append("Low == \\A t \\in Nat : t < 7\nTHEOREM Spec => []Low");
        assertVerdict(Kind.NO_VIOLATION, "never taken: Restart", "0..6 in place of Nat: Low", "`prove`: MessagesOK");
    }

    @Test
    @Tag("long") // loads TLC twice
    void dropsNothingIfTheProofDoesNotLoad() throws IOException {
        append("Sent == 1 OneBallot == FALSE");
        Path config = spec.find("hunt-four.cfg");
        Files.writeString(config, Files.readString(config) + "INVARIANT Mine\n");
        edit("RaftInduction", "MessagesOK ==", "THEOREM FALSE\nMessagesOK ==");
        assertVerdict(Kind.UNDECIDED, "Mine was not checked", "THEOREM in RaftInduction.tla was not checked");
        append("Mine == messages = {}");
        assertVerdict(Kind.VIOLATED, "Mine is violated");
    }

    @Test
    @Tag("long") // loads TLC
    void aliasesAndTheoremsOfTheProofAreLemmas() throws IOException {
        edit("TypeOK ==\n", "TypeOK ==\n    /\\ messages = {}\n");
        append("Inv == TypeOK\nTHEOREM Spec => []Inv");
        edit(
                "RaftInduction",
                "MessagesOK ==",
                "Unled == DOMAIN termLog = {}\nTHEOREM ProofSpec => []Unled\nMessagesOK ==");
        assertVerdict(Kind.UNDECIDED, "failed lemmas: TypeOK, Unled");
    }

    /** The shipped corollaries follow from the other properties, but an edited one need not. */
    @Test
    @Tag("long") // loads TLC twice
    void refutesAnEditedCorollaryAsEarlyAsAnyProperty() throws IOException {
        String claim = "(\\A n \\in Server : role[n] = Leader => currentTerm[n] # 4) /\\";
        edit("OneLeaderPerTerm ==", "OneLeaderPerTerm == " + claim);
        VariantVerdict corollary = assertVerdict(Kind.VIOLATED, "OneLeaderPerTerm is violated");
        edit(claim, "");
        edit("LogMatching ==", "LogMatching == " + claim);
        VariantVerdict property = assertVerdict(Kind.VIOLATED, "LogMatching is violated");
        assertEquals(property.steps(), corollary.steps());
    }

    @Test
    @Tag("long") // loads TLC
    void livenessInSpecIsRejectedWithOnePlace() throws IOException {
        edit(SPEC, SPEC + " /\\ []<>(messages # {})");
        String error = assertThrows(IOException.class, () -> assertVerdict(Kind.INVALID))
                .toString();
        assertTrue(error.matches("\\S+ Raft.tla:[\\d:]+ only Spec => .*"), error);
    }

    @Test
    @Tag("long") // loads TLC
    void variantMayUseTheNamesOfRaftProperties() throws IOException {
        declare("VARIABLE committed");
        edit(
                SPEC,
                "Spec == Init /\\ committed = 0 /\\ [][Next /\\ UNCHANGED committed]_<<vars, committed>> /\\ WF_vars(Next)");
        append("Holds(x) == 1 elected == 2 Abstract == 3 ElectionSafety == FALSE a == 4 entry == 5 known == 6 k == 7");
        assertVerdict(Kind.NO_VIOLATION, "10 lemmas");
    }

    @Test
    @Tag("long") // loads TLC twice
    void followsSpecRatherThanNext() throws IOException {
        edit(
                SPEC,
                FORGET
                        + "Either(A, B) == A \\/ B\nSpec == Init /\\ [][Either(Next, \\E i \\in Server : Forget(i))]_vars");
        assertVerdict(Kind.VIOLATED, "Forget");
        edit("Forget(i))]_vars", "Forget(i))]_vars /\\ [][Next]_vars");
        assertVerdict(Kind.NO_VIOLATION);
    }

    @Test
    @Tag("long") // loads TLC
    void followsMessagesInABag() throws IOException {
        edit("FiniteSets\n", "FiniteSets, Bags\n");
        edit("messages \\cup new", "messages (+) SetToBag(new)");
        edit("messages     = {}", "messages = EmptyBag");
        edit("m \\in messages", "m \\in DOMAIN messages");
        edit("m.lastLogIndex >= Len(log[i])", "TRUE");
        assertVerdict(Kind.VIOLATED, "LeaderCompleteness is violated");
    }

    @Test
    @Tag("long") // takes three searches
    void notesWhatLaterStagesRefuse() throws IOException {
        assertTrue(assertVerdict(Kind.NO_VIOLATION).lines().stream().noneMatch(line -> line.contains("note:")));
        addAction(
                "Skip(i) == \\E n \\in Nat : i = (CHOOSE j \\in Server : TRUE) /\\ Cardinality(messages) >= n /\\ Restart(i)",
                "Skip(i)");
        append("Past == \\A n \\in Nat, i \\in Server : n + currentTerm[i] >= n\nTHEOREM Spec => []Past");
        assertVerdict(
                Kind.NO_VIOLATION,
                "note: `bounded` will refuse",
                "note: `bounded` cannot list the infinite set at Raft.tla",
                "the CHOOSE at Raft.tla",
                "note: `validate` cannot check Past");
        edit("FiniteSets\n", "FiniteSets, Bags\n");
        edit("messages \\cup new", "messages (+) SetToBag(new)");
        edit("messages     = {}", "messages = EmptyBag");
        edit("m \\in messages", "m \\in DOMAIN messages");
        edit("Cardinality(messages)", "1");
        List<String> lines =
                VariantCheck.run(spec, WalkedSpec.RAFT, 1, 200, steps -> {}).lines();
        assertTrue(lines.stream().anyMatch(line -> line.contains("note: `validate` and `bounded`")), lines.toString());
    }

    @Test
    @Tag("long") // loads TLC three times
    void constantsSatisfyTheAssumptions() throws IOException {
        declare(
                "CONSTANTS Quorums, Weight\nNone == CHOOSE x : x \\notin Server\nASSUME Quorums \\subseteq SUBSET Server /\\ Weight \\in [Server -> Nat]");
        edit(
                "2 * Cardinality(servers) > Cardinality(Server)",
                "None \\notin servers /\\ \\E q \\in Quorums : q \\subseteq servers");
        assertVerdict(Kind.VIOLATED, "Quorums = ");
        declare("ASSUME \\A p, q \\in Quorums : p \\cap q # {}");
        assertVerdict(Kind.NO_VIOLATION, "Quorums: ");
        declare("ASSUME {} \\in Quorums");
        assertTrue(assertThrows(IOException.class, () -> assertVerdict(Kind.NO_VIOLATION))
                .toString()
                .contains("ASSUME"));
    }

    @ParameterizedTest
    @Tag("long") // loads TLC for each
    @ValueSource(
            strings = {
                "HistorySpec => [](TypeOK /\\ Len(committed) < 2)",
                "Spec => \\A i \\in Server : [][commitIndex'[i] < 2]_vars",
                "Spec => [](\\A m \\in messages : m.type # \"AppendEntries\")",
                "Spec => [][log' # log \\/ role' # role]_vars",
                "Spec => messages # {}",
                "Cardinality(Server) < 4"
            })
    void refutesAnAddedTheorem(String theorem) throws IOException {
        edit("RaftProperties", "THEOREM ", "THEOREM " + theorem + "\nTHEOREM ");
        assertVerdict(Kind.VIOLATED, "RaftProperties.tla:");
    }

    @Test
    @Tag("long") // loads TLC twice
    void stepWithoutAValueIsNeitherSafeNorUnsafe() throws IOException {
        addAction("Ping(i) == UNCHANGED serverVars /\\ Send({[type |-> \"Ping\", to |-> i]})", "Ping(i)");
        assertVerdict(Kind.INVALID, "no arm of this CASE applies");
        edit("Ping(i) == UNCHANGED serverVars", "Ping(i) == UNCHANGED durableVars");
        assertVerdict(Kind.INVALID, "role gets no value", "Ping at s");
    }

    @Test
    @Tag("long") // loads TLC twice
    void walksMembershipChanges() throws IOException {
        assertVerdict(WalkedSpec.MEMBERSHIP, Kind.NO_VIOLATION);
        edit("RaftMembership", "/\\ Overlap(Config(log[i]), config)", "");
        assertVerdict(WalkedSpec.MEMBERSHIP, Kind.VIOLATED, "ChangeVoters");
    }
}
