package dev.checkedraft.spec.proof.invariant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.InductionFailure;
import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.Proof;
import dev.checkedraft.spec.proof.ProofVerdict;
import dev.checkedraft.spec.proof.Prover;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("prover") // each test searches for proofs
class FormulaProofTest {
    private static final SpecFiles SPEC = SpecCopy.ORIGINAL;

    private static FormulaProof prove(String text) throws IOException, InterruptedException {
        Formulas formulas = Formulas.parse(SPEC, text, "mine.tla", false);
        return FormulaProof.of(formulas, formulas.names(), 0);
    }

    /** True, but not inductive without {@link #ANSWERED}. */
    private static final String COUNTED = "\\A i, j \\in Server : j \\in votesRefused[i] =>"
            + " \\E m \\in messages : m.type = \"RequestVote\" /\\ m.from = i /\\ m.to = j";

    private static final String ANSWERED = "\\A r \\in messages : r.type = \"RequestVoteResponse\" =>"
            + " \\E m \\in messages : m.type = \"RequestVote\" /\\ m.from = r.to /\\ m.to = r.from";

    @Test
    void formulasRelyOnEachOtherInAnyOrder() throws IOException, InterruptedException {
        FormulaProof proof = prove("Counted == " + COUNTED + "\nAnswered == " + ANSWERED);
        assertTrue(proof.isProved("Counted") && proof.isProved("Answered"));
        assertTrue(
                proof.uses("Counted").contains("Answered"),
                () -> proof.uses("Counted").toString());
    }

    @Test
    void committedEntriesAreOnAMajority() throws IOException, InterruptedException {
        Formulas formulas = Formulas.parse(SPEC, """
                Same == \\A i \\in Server : \\A k \\in 1..commitIndex[i] :
                            IsMajority({j \\in Server : k <= Len(log[j]) /\\ log[j][k] = log[i][k]})
                Long == \\A i \\in Server : commitIndex[i] > 0 => IsMajority({j \\in Server : Len(log[j]) >= commitIndex[i]})
                Known == \\A i \\in Server : commitIndex[i] > 0 => IsMajority({j \\in Server : commitIndex[j] >= commitIndex[i]})
                """, "mine.tla", false);
        FormulaProof proof = FormulaProof.of(formulas, formulas.names(), 0);
        assertEquals(
                List.of("Same", "Long"),
                formulas.names().stream().filter(proof::isProved).toList());
        assertTrue(
                proof.uses("Same").contains("CommittedOnMajority"),
                () -> proof.uses("Same").toString());
    }

    /** Each of these follows from the one before it, or from all together, but none holds. */
    @Test
    void nothingIsProvedFromAFormulaWithoutProof() throws IOException, InterruptedException {
        FormulaProof proof = prove("""
                Silent == messages = {}
                Unanswered == \\A m \\in messages : m.type = "RequestVote"
                Never == FALSE
                Nobody == \\A i \\in Server : role[i] = Follower
                Sure == \\A i \\in Server : commitIndex[i] <= Len(log[i])
                """);
        for (String name : List.of("Silent", "Unanswered", "Never", "Nobody")) {
            assertFalse(proof.isProved(name), name);
        }
        assertTrue(proof.isProved("Sure"));
    }

    /** To the solver, an entry beyond the end of a log is some entry; in TLA+ it may be anything. */
    @Test
    void formulaWithoutValueIsNotProved() throws IOException, InterruptedException {
        FormulaProof proof = prove("""
                Beyond == \\A i \\in Server : log[i][1].term >= log[i][1].term + 0
                Same == \\A i \\in Server : log[i][1] = log[i][1]
                Chosen == \\E i \\in Server : i = CHOOSE j \\in Server : role[j] = Leader
                Field == {m.success : m \\in messages} \\subseteq BOOLEAN
                Arm == \\A i \\in Server : \\A x \\in (CASE role[i] = Leader -> {}) : FALSE
                Late == \\A i \\in Server : log[i][1].term > 0 \\/ TRUE
                Zero == \\A i \\in Server : 1 \\div currentTerm[i] \\in Int
                Step == \\A i \\in Server : log'[i][1] = log'[i][1]
                """);
        for (String name : List.of("Beyond", "Same", "Chosen", "Field", "Arm", "Late", "Zero", "Step")) {
            assertFalse(proof.isProved(name), name);
        }
        assertEquals("DEFINED", proof.failed("Beyond").claim());
    }

    @Test
    void choicesWithOtherConditionsAreOtherValues() throws IOException, InterruptedException {
        assertFalse(prove("""
                (\\E j \\in Server : role[j] = Leader) =>
                    (CHOOSE x \\in Server : role[x] = Leader) = (CHOOSE x \\in Server : \\A y \\in Server : role[y] = Leader)
                """).isProved("Formula"));
    }

    @Test
    void onlyAConfigurationHasVoters() throws IOException, InterruptedException {
        FormulaProof proof = prove("""
                EXTENDS RaftMembership
                Values == Value \\subseteq SUBSET SUBSET Server
                Entries == \\A i \\in Server : \\A k \\in DOMAIN log[i] : log[i][k].value = log[i][k].value \\cap SUBSET Server
                Nested == <<NoOp>> = <<{}>> \\/ <<NoOp>> # <<{}>> => \\A voters \\in NoOp : voters \\subseteq Server
                Voters == \\A i \\in Server : Config(log[i]) \\subseteq SUBSET Server
                """);
        assertEquals(
                List.of("Voters"),
                Stream.of("Values", "Entries", "Nested", "Voters")
                        .filter(proof::isProved)
                        .toList());
    }

    @Test
    void aConditionalMayMixAConfigurationWithASet() throws IOException, InterruptedException {
        FormulaProof proof = prove("""
                EXTENDS RaftMembership
                Sets(i) == CASE role[i] = Leader -> Config(log[i]) [] OTHER -> {Server}
                Case == \\A i \\in Server : Sets(i) \\subseteq SUBSET Server
                Same == \\A i \\in Server : role[i] = Leader => Sets(i) = Config(log[i])
                If == \\A i \\in Server : (IF role[i] = Leader THEN Config(log[i]) ELSE SUBSET Server) \\subseteq SUBSET Server
                """);
        for (String name : List.of("Case", "Same", "If")) {
            assertTrue(proof.isProved(name), name);
        }
    }

    @Test
    void namesDoNotUpsetTheSolver() throws IOException, InterruptedException {
        FormulaProof proof = prove("""
                Digit == \\A 2x \\in Server : commitIndex[2x] <= Len(log[2x])
                Two == \\A i \\in Server : \\A n, k \\in DOMAIN log[i] :
                           Len([x \\in 1..n |-> log[i][x]]) = n /\\ [x \\in 1..n |-> log[i][x]] = [x \\in 1..n |-> log[i][k]]
                """);
        assertTrue(proof.isProved("Digit"));
        assertFalse(proof.isProved("Two"));
    }

    /** Each needs a lemma, a fact about steps, or the history. */
    @ParameterizedTest
    @ValueSource(strings = {"Raft", "RaftMembership"})
    void bothSpecsHaveTheSameLemmas(String spec) throws IOException, InterruptedException {
        FormulaProof proof = prove("EXTENDS " + spec + """

                NoOps == \\A i \\in Server : Len(log[i]) > 0 => log[i][1].value = NoOp
                Complete == \\A i, j \\in Server : role[i] = Leader /\\ currentTerm[j] <= currentTerm[i] =>
                                commitIndex[j] <= Len(log[i]) /\\ \\A k \\in 1..commitIndex[j] : log[i][k] = log[j][k]
                Applied == \\A i \\in Server : \\A k \\in 1..commitIndex[i] : log[i][k] = committed[k].entry
                Terms == [][\\A i \\in Server : currentTerm'[i] >= currentTerm[i]]_vars
                Elected == elected \\subseteq elected'
                Half == \\A i \\in Server : commitIndex[i] \\div 2 <= Len(log[i])
                Wrong == [][\\A i \\in Server : commitIndex'[i] >= commitIndex[i]]_vars
                """);
        for (String name : List.of("NoOps", "Complete", "Applied", "Terms", "Elected", "Half")) {
            assertTrue(proof.isProved(name), name);
        }
        assertFalse(proof.isProved("Wrong"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Raft", "RaftMembership"})
    void onlyARetryUsesTheReservedLemmas(String spec) throws IOException, InterruptedException {
        Formulas formulas = Formulas.parse(SPEC, "EXTENDS " + spec + """

                Announced == \\A m \\in messages : m.type = "AppendEntries" => m.leaderCommit <= Len(log[m.from])
                Unguarded == \\A i \\in Server : \\A k \\in 1..commitIndex[i] : log'[i][k] = log[i][k]
                Undefined == \\A i \\in Server : \\A k \\in DOMAIN log[i] : log'[i][k] = log'[i][k]
                """, "mine.tla", false);
        List<String> announced = List.of("Announced");
        assertFalse(FormulaProof.of(formulas, announced, 0).isProved("Announced"));
        assertTrue(FormulaProof.of(formulas, announced, 1).isProved("Announced"));
        assertTrue(FormulaProof.of(formulas, List.of("Unguarded"), 1).isProved("Unguarded"));
        assertFalse(FormulaProof.of(formulas, List.of("Undefined"), 1).isProved("Undefined"));
    }

    @Test
    void aFalseOrUndefinedReservedLemmaStopsOnlyTheRetry() throws IOException, InterruptedException {
        String undefined = "log[a][0] = log[a][0]";
        String falsehood = "Len(log[a]) = Len(log'[a])";
        String claim = "Len(log[a]) <= Len(log'[a])";
        assertNull(FormulaProof.gapInBase(withEditedFacts("TRUE", claim, undefined + " /\\ " + falsehood), 0));
        String gap = String.valueOf(FormulaProof.gapInBase(withEditedFacts("TRUE", claim, falsehood), 1));
        assertTrue(gap.contains("fails at LeaderLogGrows"), gap);
        gap = String.valueOf(FormulaProof.gapInBase(withEditedFacts("TRUE", claim, undefined), 1));
        assertTrue(gap.contains("fails at DEFINED where LeaderLogGrows"), gap);
    }

    /** No state satisfies the edited lemma, so a search that assumed it would find no counterexample. */
    @Test
    void aCounterexampleToTheFirstAttemptAssumesNoReservedLemma() throws IOException, InterruptedException {
        Formulas formulas = withEditedFacts(COUNTED, "EntryHasLeader == ", "EntryHasLeader == Server = {} /\\ ");
        assertNotNull(FormulaProof.of(formulas, formulas.names(), 0)
                .counterexample("Formula")
                .counterexample());
    }

    private static Formulas withEditedFacts(String text, String original, String edited) throws IOException {
        Formulas formulas = Formulas.parse(SPEC, text, "mine.tla", false);
        Path facts = formulas.files().find("RaftFacts.tla");
        assertTrue(Files.readString(facts).contains(original), original);
        Files.writeString(facts, Files.readString(facts).replace(original, edited));
        return formulas;
    }

    /** The first attempt would rely on a lemma that has not been checked. */
    @ParameterizedTest
    @ValueSource(strings = {"SentToOthers", "TypeOK"})
    void aLemmaThatOtherProofsNeedCannotBeReserved(String lemma) throws IOException {
        Formulas formulas = Formulas.parse(SPEC, "TRUE", "mine.tla", false);
        Path plan = formulas.files().find("RaftFactsInduction.json");
        Files.writeString(plan, Files.readString(plan).replaceFirst("\"EntryHasLeader\"", "\"" + lemma + "\""));
        String message = assertThrows(IOException.class, () -> FormulaProof.gapInBase(formulas, 0))
                .getMessage();
        assertTrue(message.contains("reserved"), message);
    }

    /** Each is false, or has no value, in every state. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "LET W(v) == IF v = Nil THEN 1 ELSE 0 IN"
                        + " W(CHOOSE x \\in Server : \\A y \\in Server \\cup {Nil} : W(x) >= W(y)) = 7",
                "DOMAIN [x \\in Server, y \\in 1..0 |-> 0] # {}",
                "\\A i \\in Server : \\A p \\in {<<Nil, << >> >>, <<i, log[i]>>} : p[1] # Nil",
                "\\A p \\in {<<Nil, {}>>} \\cup {<<j, votesGranted[j]>> : j \\in Server} : p[1] \\in Server",
                "\\A m \\in {[type |-> \"RequestVoteResponse\", term |-> 1, from |-> Nil, to |-> Nil,"
                        + " voteGranted |-> TRUE]} : m.from # Nil"
            })
    void losesNoElementOfASet(String formula) throws IOException, InterruptedException {
        assertFalse(prove("False == " + formula).isProved("False"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(\\A r \\in [lastLogIndex : BOOLEAN] \\cup [other : BOOLEAN] : TRUE)"
                        + " /\\ \\A m \\in messages : m.type = \"RequestVote\" => m.lastLogIndex <= 1",
                "\\A r \\in [term : BOOLEAN] \\cup [other : {1}] : FALSE",
                "\\A r \\in [Entry : BOOLEAN] : r.Entry"
            })
    void ownRecordsLeaveThoseOfTheSpec(String formula) throws IOException, InterruptedException {
        FormulaProof proof = prove("False == " + formula + "\nTrue == " + ANSWERED);
        assertFalse(proof.isProved("False"));
        assertTrue(proof.isProved("True"));
    }

    @Test
    void sequenceOfNumbersIsUnsupported() throws IOException, InterruptedException {
        FormulaProof proof =
                prove("Terms == \\A i \\in Server : Len([k \\in 1..Len(log[i]) |-> log[i][k].term]) = Len(log[i])");
        assertTrue(String.valueOf(proof.unsupported("Terms")).contains("a sequence"), proof.unsupported("Terms"));
    }

    @Test
    void unsupportedFormulaHasItsLineAndLeavesTheOthers() throws IOException, InterruptedException {
        FormulaProof proof = prove("Fine == TypeOK\nCounted == Cardinality(messages) >= 0");
        assertTrue(proof.isProved("Fine"));
        assertNull(proof.unsupported("Fine"));
        assertTrue(String.valueOf(proof.unsupported("Counted")).endsWith("mine.tla:2"), proof.unsupported("Counted"));
    }

    @Test
    void counterexampleShowsWhatTheInductionLacks() throws IOException, InterruptedException {
        InductionFailure failure = prove(COUNTED).counterexample("Formula").counterexample();
        assertNotNull(failure);
        String step = String.valueOf(failure.step());
        assertTrue(step.matches("HandleRequestVoteResponse.*voteGranted \\|-> FALSE.*"), step);
    }

    @ParameterizedTest
    @ValueSource(strings = {"RaftFactsInduction", "RaftMembershipFactsInduction"})
    void allLemmasAreProved(String plan) throws IOException, InterruptedException {
        List<Obligation> obligations = Proof.read(SPEC.root(), plan).obligations();
        for (ProofVerdict verdict : Prover.onAllProcessors().prove(obligations, seen -> {})) {
            assertTrue(verdict.isProved(), () -> verdict.obligation().toString());
        }
    }

    @Test
    void prefixesMayBeWrittenWithSubSeq() throws IOException, InterruptedException {
        assertTrue(prove("""
                Prefix(a, b) == Len(a) <= Len(b) /\\ a = SubSeq(b, 1, Len(a))
                Done(i) == SubSeq(log[i], 1, commitIndex[i])
                Comparable == \\A i, j \\in Server : Prefix(Done(i), Done(j)) \\/ Prefix(Done(j), Done(i))
                """).isProved("Comparable"));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4})
    void aCounterexampleMayNeedAnEvenNumberOfServers(int servers) throws IOException, InterruptedException {
        String formula = "Cardinality(Server) = " + servers + " => \\A i \\in Server : role[i] # Candidate";
        assertNotNull(prove(formula).counterexample("Formula").counterexample());
    }

    @Test
    void provesFormulasWithMinAndMaxOfASet() throws IOException, InterruptedException {
        FormulaProof proof = prove("""
                Min(s) == CHOOSE x \\in s : \\A y \\in s : x <= y
                Agree == \\A i, j \\in Server : \\A k \\in 1..Min({commitIndex[i], commitIndex[j]}) : log[i][k] = log[j][k]
                Both == \\A i \\in Server : Max({commitIndex[i], 2, currentTerm[i]}) = Max(Max(commitIndex[i], 2), currentTerm[i])
                Negative == \\A i \\in Server : Min({currentTerm[i], 0 - 1}) = 0 - 1
                Wrong == \\A i \\in Server : Min({currentTerm[i], 1}) = 1
                """);
        assertEquals(
                List.of("Agree", "Both", "Negative"),
                Stream.of("Agree", "Both", "Negative", "Wrong")
                        .filter(proof::isProved)
                        .toList());
    }

    @Test
    void aMaximumOrMinimumMayBeWrittenInAnyWay() throws IOException, InterruptedException {
        List<String> conditions = List.of(
                "\\A u \\in S : u <= t",
                "\\A u \\in S : ~(t < u)",
                "~\\E u \\in S : u > t",
                "~\\E u \\in S : u # t /\\ u >= t",
                "\\A u \\in S \\ {t} : u < t",
                "\\A u \\in S : t > u \\/ t = u",
                "\\A u \\in S : u # t => u < t");
        StringBuilder text = new StringBuilder();
        for (int k = 0; k < conditions.size(); k++) {
            String greatest = conditions.get(k);
            String least = greatest.replaceAll("([tu]) ([<>]=?) ([tu])", "$3 $2 $1");
            text.append("""
                    Bounds%d == \\A i \\in Server : LET S == {k \\in DOMAIN log[i] : log[i][k].term = currentTerm[i]} IN
                        S # {} => (CHOOSE t \\in S : %s) \\in S /\\ (CHOOSE t \\in S : %s) \\in S
                    """.formatted(k, greatest, least));
        }
        FormulaProof proof = prove(text.toString());
        for (int k = 0; k < conditions.size(); k++) {
            assertTrue(proof.isProved("Bounds" + k), conditions.get(k));
        }
    }

    /** In the initial state, no element satisfies these conditions. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "\\A u \\in S : u < t",
                "~\\E u \\in S : u >= t",
                "\\A u \\in S : u # t \\/ u < t",
                "\\A u \\in S \\ {t} : 0 * u < 0 * t"
            })
    void aStrictComparisonIsNoMaximum(String condition) throws IOException, InterruptedException {
        String formula = "False == LET S == {0, 1} IN (CHOOSE t \\in S : " + condition + ") \\in S";
        assertFalse(prove(formula).isProved("False"));
    }
}
