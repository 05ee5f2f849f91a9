package dev.checkedraft.spec.invariant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormulasTest {
    private static final SpecFiles SPEC = SpecCopy.ORIGINAL;

    private static Formulas parse(String text) throws IOException {
        return Formulas.parse(SPEC, text, "mine.tla", false);
    }

    @Test
    void formulaNeedsNoNameAndMayUseTheNamesOfTheProof() throws IOException {
        Formulas formulas =
                parse("LET Led == {i \\in Server : role[i] = Leader}\nIN \\A elected \\in Led : log[elected] # <<>>");
        assertEquals(List.of("Formula"), formulas.names());
        assertEquals(
                Set.of("Server", "role", "log"), formulas.formula("Formula").reads());
    }

    @Test
    void theProversObstacleComesFromTheSyntaxTree() throws IOException {
        Formulas formulas = parse("""
                RECURSIVE Sum(_)
                Sum(n) == IF n = 0 THEN 0 ELSE Sum(n - 1)
                OfRECURSION == Sum(2) = 0
                OfUNBOUNDED_QUANTIFIER == \\A i : i \\in Server => currentTerm[i] >= 0
                OfUNION == UNION {votesGranted[i] : i \\in Server} \\subseteq Server
                OfVOTE_AS_SERVER == \\A i \\in Server : votedFor[i] # Nil => currentTerm[votedFor[i]] > 0
                OfCARDINALITY == Cardinality({currentTerm[i] : i \\in Server}) > 0
                OfOTHER == \\A recursive \\in Server : IsMajority({}) \\/ Cardinality(votesGranted[recursive]) >= 0
                """);
        for (ProverObstacle obstacle : ProverObstacle.values()) {
            assertEquals(obstacle, formulas.obstacle("Of" + obstacle));
        }
    }

    @Test
    void definitionsThatOthersUseAreNoFormulas() throws IOException {
        Formulas formulas = parse("""
                ---- MODULE Mine ----
                EXTENDS Raft
                \\* A comment == with signs
                Sent(type) == {m \\in messages : m.type = type}
                Asked == Sent("RequestVote") # {}
                Leads == \\E i \\in Server : role[i] = Leader
                Busy == Asked /\\ Leads
                First == Busy => Asked
                Second == TRUE
                Both == First /\\ Second
                ====
                \\* Last modified: THEOREM (* on a Monday
                """);
        assertEquals(List.of("First", "Second", "Both"), formulas.names());
        assertTrue(formulas.formula("Both").reads().contains("messages"));
        assertEquals(List.of("Asked", "Leads", "Busy"), formulas.helpers());
    }

    @Test
    void actionPropertyReadsItsArgumentsAndWhatAnInstanceSubstitutes() throws IOException {
        SpecFiles edited = SPEC.copy();
        Files.writeString(
                edited.root().resolve("Frozen.tla"),
                "---- MODULE Frozen ----\nVARIABLES x, y\nStays == [][x' = x]_y\n====\n");
        Path properties = edited.find("RaftProperties.tla");
        String added = "Always(A) == [][A]_vars\nINSTANCE Frozen WITH x <- role, y <- currentTerm\n";
        Files.writeString(properties, Files.readString(properties).replaceFirst("(?m)^====", added + "===="));

        Formulas formulas = Formulas.parse(edited, "Passed == Always(log' = log)\nRenamed == Stays", "mine.tla", false);
        assertEquals(Set.of("log"), formulas.formula("Passed").reads());
        assertEquals(Set.of("role"), formulas.formula("Renamed").reads());
        assertEquals(Set.of("currentTerm"), formulas.formula("Renamed").subscript());
    }

    @Test
    void productReadsItsFactors() throws IOException {
        Formulas formulas = parse("Twice(i) == 2 * currentTerm[i]\nA == \\A i \\in Server : Twice(i) * 1 < 4");
        assertEquals(Set.of("Server", "currentTerm"), formulas.formula("A").reads());
    }

    @Test
    void localNameHidesNoFormula() throws IOException {
        Formulas formulas = parse("""
                A == \\A i \\in Server : LET B == Len(log[i]) IN commitIndex[i] <= B
                C == \\E D \\in Server : role[D] = Leader
                Has(E) == E = E
                B == FALSE
                D == FALSE
                E == Has(1)
                """);
        assertEquals(List.of("A", "C", "B", "D", "E"), formulas.names());
    }

    @Test
    void frameAndCommentsHideNoFormula() throws IOException {
        Formulas formulas = parse("""
                (* First *) ---- MODULE Mine ---- EXTENDS Raft,
                    Naturals A == "(* ====" # "THEOREM"
                (* (* nested *)
                ==== AXIOM *)
                B == FALSE
                """);
        assertEquals(List.of("A", "B"), formulas.names());
    }

    @Test
    void helperMayBePassedAsAnArgument() throws IOException {
        Formulas formulas = parse("""
                Least == 1
                IsOld(e) == e.term = 1
                IsNew(e) == e.term > Least
                A == \\A i \\in Server : SelectSeq(log[i], IsOld) # SelectSeq(log[i], LAMBDA e : IsNew(e))
                """);
        assertEquals(List.of("A"), formulas.names());
        assertEquals(List.of("Least"), formulas.helpers());
    }

    @Test
    void formulaAboutRaftIsOneAboutMembership() throws IOException {
        String text = "\\A i \\in Server : role[i] = Leader => LastTerm(log[i]) > 0 /\\ Config(log[i]) # {}";
        assertEquals(
                List.of("Formula"), Formulas.parse(SPEC, text, "formula", true).names());
    }

    @Test
    void extendsChoosesTheSpecWhichHasTheOtherNamesOfRaft() throws IOException {
        Formulas formulas = parse("EXTENDS Integers, RaftMembership\nA == OneLeaderPerTerm /\\ Initial # {}");
        assertEquals("RaftMembership", formulas.spec());
        assertEquals(
                Set.of("Initial", "Server", "currentTerm", "role"),
                formulas.formula("A").reads());
    }

    @Test
    void formulaMayBeAboutStepsAndHistory() throws IOException {
        Formulas formulas = parse("""
                Twice == \\A i \\in Server : 2 * commitIndex'[i] >= 0
                Grows == [][Len(committed') >= Len(committed)]_<<log, committed>>
                Known == \\A t \\in Led : t > -1
                """);
        assertEquals(9, formulas.formula("Twice").subscript().size());
        assertEquals(
                new Formula("Grows", Set.of("committed"), Set.of("log", "committed"), true), formulas.formula("Grows"));
        assertEquals(new Formula("Known", Set.of("termLog"), Set.of(), false), formulas.formula("Known"));
    }

    @Test
    void textMayBeginWithAnyKindOfDefinition() throws IOException {
        assertEquals(
                List.of("A"),
                parse("All(P(_)) == \\A i \\in Server : P(i)\nA == All(LAMBDA i : i = i)")
                        .names());
        assertEquals(
                List.of("A"), parse("a \\preceq b == a <= b\nA == 1 \\preceq 2").names());
    }

    @Test
    void deepNestingIsRefusedInOneLine() {
        String nested = "(".repeat(20_000) + "TRUE" + ")".repeat(20_000);
        String message = assertThrows(IllegalArgumentException.class, () -> parse(nested))
                .getMessage();
        assertTrue(message.contains("nested too deeply"), message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            "A == TRUE\\nB == term[1] = 0"                     | mine.tla:2:6:  | bind it
            "\\A i \\in Server : role[i] ="                    | mine.tla:      | complete the formula
            "A i in Server : role[i] = Leader"                 | mine.tla:1:    | single quotes
            "\\A log \\in Server : TRUE"                       | mine.tla:1:4:  | another name
            "[]TypeOK"                                         | mine.tla:1:    | without []
            "<>(messages # {})"                                | mine.tla:1:    | an unsupported temporal formula
            "Init /\\ [][Next]_vars"                           | mine.tla:1:    | an unsupported temporal formula
            "\\A i \\in Server : [][Restart(i)]_vars"          | mine.tla:1:    | quantifiers inside
            "S(v) == [][v' = v]_vars\\nA == S(log)"            | mine.tla:1:    | to where it is used
            "\\nEXTENDS AnyRaft\\nA == TRUE"                   | mine.tla:2:    | AnyRaft cannot be checked
            "EXTENDS Raft, Mine\\nA == TRUE"                   | mine.tla:1:    | Mine cannot be checked
            "A == TRUE\\nEXTENDS RaftMembership"               | mine.tla:2:    | only definitions
            "EXTENDS TLC\\nA == RandomElement(BOOLEAN)"        | mine.tla:2:    | not supported
            "A == TRUE\\nB == A /\\ A \\/ A"                   | mine.tla:2:8:  | add parentheses
            "\\A i \\in Server : role[i] != Leader"            | mine.tla:1:    | compare with = and #
            "∀ i ∈ Server : term[i] ≥ 0"                       | mine.tla:1:16: | bind it
            "Server ☃ Server"                                  | mine.tla:1:    | U+2603
            "A == TRUE\\nASSUME FALSE"                         | mine.tla:      | only definitions
            "A == TRUE\\nTHEOREM FALSE"                        | mine.tla:2:    | Spec => []Inv
            "A == TRUE\\nTHEOREM Spec => A"                    | mine.tla:2:    | Spec => []Inv
            "A == TRUE\\nTHEOREM Init => []A"                  | mine.tla:2:    | Spec => []Inv
            "My notes\\n---- MODULE M ----\\nA == TRUE"        | mine.tla:2:    | before its header
            "A == TRUE\\nLEMMA(FALSE)"                         | mine.tla:2:    | Spec => []Inv
            "A == TRUE AXIOM FALSE"                            | mine.tla:1:    | only definitions
            "A == TRUE\\nASSUMPTION FALSE"                     | mine.tla:2:    | only definitions
            "A == TRUE\\n=========\\nB == FALSE"               | mine.tla:3:    | move it up
            "A == TRUE ==== B == FALSE"                        | mine.tla:1:    | move it up
            "A == TRUE\\nB(i) == role[i] # Leader"             | mine.tla:2:    | used by any formula
            "A == TRUE\\nB == FALSE\\nC(i) == B"               | mine.tla:2:    | used by any formula
            "A == TRUE\\nA == FALSE"                           | mine.tla:      | another name
            "A == TRUE\\nTypeOK == FALSE"                      | mine.tla:      | another name
            "Helper(i) == TRUE"                                | mine.tla:      | no formula
            " "                                                | mine.tla:      | no formula
            """)
    void errorHasItsPlaceAndAdvice(String text, String place, String advice) {
        String message = assertThrows(IllegalArgumentException.class, () -> parse(text.replace("\\n", "\n")))
                .getMessage();
        assertTrue(message.startsWith(place) && message.contains(advice), message);
        assertEquals(1, message.lines().count(), message);
    }

    @Test
    @Tag("long") // parses the spec for each text
    void damagedTextIsParsedOrRefusedInOneLine() throws IOException {
        String text =
                "A == \\A i \\in Server : (* c *) LET n == Len(log[i]) IN {n} # {} \\* d\nB == A /\\ \"x\" = \"x\"";
        for (long seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            StringBuilder damaged = new StringBuilder(text);
            int at = random.nextInt(text.length());
            int from = random.nextInt(text.length());
            damaged.replace(
                    at,
                    at + random.nextInt(4),
                    text.substring(from, Math.min(text.length(), from + random.nextInt(6))));
            try {
                assertTrue(!parse(damaged.toString()).names().isEmpty(), "seed " + seed);
            } catch (IllegalArgumentException e) {
                assertTrue(
                        String.valueOf(e.getMessage()).matches("mine\\.tla:.*"),
                        "seed " + seed + ": " + e.getMessage());
            }
        }
    }

    @Test
    void aTheoremStatesFormulasThatWouldOtherwiseBeHelpers() throws IOException {
        Formulas formulas = parse("""
                LOCAL INSTANCE Integers
                LOCAL A == Server ⊇ {}
                B == A => TRUE
                Steps == [][log' = log]_vars
                THEOREM Mine == Spec => [](A /\\ TypeOK) /\\ Steps
                """);
        assertEquals(List.of("B", "Steps", "A", "TypeOK"), formulas.names());
    }

    @Test
    void aClusterVariableSelectsTheClusterWhichTracesLack() throws IOException {
        Formulas formulas = parse("ElectionSafety == \\A i \\in Server : role[i] = Leader => saved[i] >= 0");
        assertEquals("Cluster", formulas.spec());
        assertThrows(IllegalArgumentException.class, formulas::evaluator);
    }

    @Test
    void quotesTheUsersOwnLines() throws IOException {
        List<String> lines = List.of("Inv ≜ ∀ i ∈ Server : \\* größer", "    currentTerm[i] ≥ 0");
        assertEquals(
                lines,
                parse("First == TRUE\r\n" + String.join("\r\n", lines) + "\r\nLast == TRUE")
                        .definition("Inv"));
    }

    @Test
    void checksTheSizeBeforeTheLayout() {
        assertThrows(IllegalArgumentException.class, () -> Formulas.warnings("\t".repeat(100_001), "mine.tla"));
    }
}
