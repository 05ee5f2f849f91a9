package dev.checkedraft.spec.proof.lean;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the printer demands, and what it refuses. None of this needs Lean. */
class PrinterTest {
    @TempDir
    private Path directory;

    private EditedSpec spec;

    @BeforeEach
    void copy() throws IOException {
        spec = EditedSpec.in(directory.resolve("spec"));
    }

    @Test
    void commentsAndLayoutChangeNothing() throws IOException {
        String before = spec.print();
        spec.replace("Raft.tla", "Max(a, b) == IF", "\\* The greater.\nMax(a, b) ==\n    IF");
        assertEquals(before, spec.print());
    }

    @ParameterizedTest
    @ValueSource(strings = {"Raft", "RaftProperties", "RaftMembership", "RaftMembershipProperties"})
    void everyTheoremIsDemanded(String module) throws IOException {
        String behaviors = module.equals("RaftProperties")
                ? "HistorySpec"
                : module.endsWith("Properties") ? "MembersSpec" : "Spec";
        spec.append(module + ".tla", "LEMMA Never == " + behaviors + " => [](messages = {})");
        assertTrue(claim("«" + module + "!Never»").contains("messages» = (Set.of [])"));
    }

    /** With the module Naturals as SANY brings it, a product would be a constant. */
    @Test
    void aProductOfAVariableDependsOnTheState() throws IOException {
        spec.append(
                "Raft.tla", "Twice(i) == 2 * currentTerm[i]\nTHEOREM Spec => [](\\A i \\in Server : Twice(i) >= 0)");
        assertTrue(spec.print().contains("def Raft!Twice (σ : State)"));
    }

    /** An instance neither gives its ASSUMEs to the module that has it, nor gets that module's. */
    @Test
    void aTheoremHasTheAssumptionsOfItsOwnModule() throws IOException {
        spec.append("Raft.tla", "ASSUME 77 > 1").append("RaftMembership.tla", "ASSUME 88 > 1");
        assertTrue(
                claim("«Raft!Safety»").contains("77") && !claim("«Raft!Safety»").contains("88"));
        assertTrue(claim("«RaftMembership!Safety»").contains("88")
                && !claim("«RaftMembership!Safety»").contains("77"));
        String extending = claim("«RaftMembershipProperties!MembersSafety»");
        assertTrue(extending.contains("77") && !extending.contains("88"));
    }

    /** The module's own THEOREM is still demanded for all constants. */
    @Test
    void anInstanceWithOtherConstantsHasOtherDefinitions() throws IOException {
        spec.replace(
                SpecClaim.RAFT.root + ".tla",
                "INSTANCE RaftMembership\n",
                "INSTANCE RaftMembership WITH Value <- {}\n");
        String text = spec.print();
        assertTrue(text.contains("def Members!Next ") && text.contains("def RaftMembership!Next "));
        assertFalse(claim("«RaftMembership!Safety»").contains("Members!"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
        Raft           ; ASSUME NilIsNoServer    == Nil \\notin Server ; ``           ; lacks ASSUME Nil \\notin Server
        RaftMembership ; ASSUME NilIsNoServer == Nil \\notin Server    ; ``           ; lacks ASSUME Nil \\notin Server
        Raft           ; IsFiniteSet(Server) /\\ Server ; IsFiniteSet(Server) \\/ Server ; lacks ASSUME IsFiniteSet(Server)
        RaftMembership ; Initial \\subseteq SUBSET Server ; TRUE                      ; lacks ASSUME Initial
        Raft           ; /\\ votedFor     = [i \\in Server |-> Nil] ; ``              ; gives votedFor no value initially
        Raft           ; /\\ votedFor'    = [votedFor EXCEPT ![i] = Nil] ; ``         ; gives votedFor no value in some step
        Raft           ; [votedFor EXCEPT ![i] = Nil] ; [votedFor' EXCEPT ![i] = Nil] ; gives votedFor no value in some step
        Raft           ; [][Next]_vars ; [][Next]_serverVars                          ; gives messages no value in some step
        Raft           ; Spec == Init /\\ [][Next]_vars ; Spec == Init                ; no value in some step
        Raft           ; Safety == Spec => ; Safety ==                                ; does not have the form Spec => Property
        Raft           ; [j \\in Server |-> 0] ; [j \\in Value |-> 0]                 ; neither Server nor 1..n
        Raft           ; THEN 0 ELSE entries[index].term ; THEN 0 ELSE entries.list   ; the field list
        Raft           ; THEN a ELSE b\\nMin ; THEN a ELSE CHOOSE x : TRUE\\nMin      ; CHOOSE without a set
        Raft           ; Send(new) == messages' = ; Send(new) == (messages \\cup {})' = ; a prime or UNCHANGED
        Raft           ; [](TypeOK /\\ ; [](ENABLED Next /\\ TypeOK /\\               ; ENABLED
        Raft           ; [](TypeOK /\\ ; <>(TypeOK /\\                                ; <>
        Raft           ; [](TypeOK /\\ ; []([]TypeOK /\\                             ; a temporal formula within []
        RaftMembership ; LET match   == ; LET RECURSIVE Late(_) early == Late(1) Late(a) == a match == ; RECURSIVE
        RaftMembership ; IsVoter(i, entries) == ; RECURSIVE IsVoter(_, _) IsVoter(i, entries) == ; RECURSIVE
        """)
    void refuses(String module, String find, String replacement, String reason) throws IOException {
        spec.replace(module + ".tla", find.replace("\\nMin", "\nMin"), replacement.replace("\\nMin", "\nMin"));
        assertRefused(reason);
    }

    @Test
    void refusesAConstantThatLeanWouldKnowByItsName() throws IOException {
        spec.replace("Raft.tla", "    Server,  \\*", "    default, Server,  \\*")
                .replace("Raft.tla", "[j \\in Server |-> 0]", "[j \\in Server |-> default]")
                .replace("RaftMembership.tla", "    Value, NoOp, Nil,", "    default, Value, NoOp, Nil,");
        assertRefused("default, which is neither a constant of Raft nor a variable");
    }

    @Test
    void refusesAModuleThatIsNotInTheFolder() throws IOException {
        spec.replace("Raft.tla", "EXTENDS Naturals,", "EXTENDS Bags, Naturals,");
        assertTrue(assertThrows(IOException.class, spec::print).getMessage().contains("only Naturals, Sequences"));
    }

    /** TLC would put its own definitions in place of the module's, and so check another spec than the one that is proved. */
    @ParameterizedTest
    @ValueSource(strings = {"AnySet", "Bags", "Randomization", "Strings", "TransitiveClosure", "Naturals", "TLC"})
    void refusesAModuleThatTlcOverrides(String module) throws IOException {
        Path file = spec.root().resolve(module + ".tla");
        Files.writeString(file, "---- MODULE %s ----\nEmptyBag == TRUE\n====\n".formatted(module));
        spec.replace("Raft.tla", "EXTENDS ", "EXTENDS " + module + ", ");
        assertEquals(
                file + " has the name of a standard module",
                assertThrows(IOException.class, spec::print).getMessage());
    }

    @Test
    void reportsASyntaxErrorInSanysWords() throws IOException {
        spec.append("Raft.tla", "Broken == (");
        assertTrue(assertThrows(IOException.class, spec::print)
                .getMessage()
                .matches("Raft.tla:\\d+:\\d+: .*Encountered.*"));
    }

    @Test
    void takesNoFolderThatHoldsOtherFiles() throws IOException {
        assertThrows(IOException.class, () -> new LeanProject(spec.root()));
        assertFalse(Files.exists(spec.root().resolve("lakefile.toml")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"Nat", "Empty", "Int → Int", "Option Int", "Set", "Int) (h : False", "τ", "Set ServerId → Int"})
    void theTableHoldsOnlyTypesOfTla(String type) {
        assertThrows(IllegalArgumentException.class, () -> new Types(List.of("variable log : " + type)));
    }

    /** With such a type, {@code x' = votedFor[i]} would be no step in Lean where the vote is Nil. */
    @ParameterizedTest
    @ValueSource(strings = {"ServerId", "(Set ServerId)", "Set (Set ServerId)", "Configuration"})
    void noVariableHasATypeThatLeanConverts(String type) {
        assertThrows(IllegalArgumentException.class, () -> new Types(List.of("variable x : " + type)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"variable String : Bool", "Message Int? : Bool", "variable a.b : Int", "variable  : Int"})
    void noNameInTheTableHidesAType(String line) {
        assertThrows(IllegalArgumentException.class, () -> new Types(List.of(line)));
    }

    @Test
    void noNameIsOfTwoKinds() {
        Set<Name> seen = EnumSet.noneOf(Name.class);
        for (int seed = 0; seed < 20_000; seed++) {
            Random random = new Random(seed);
            StringBuilder name = new StringBuilder();
            random.ints(1 + seed % 6, 0, 9).forEach(k -> name.append("aA1_! .»σ".charAt(k)));
            List<Name> kinds = Stream.of(Name.values())
                    .filter(kind -> kind.fits(name.toString()))
                    .toList();
            assertTrue(kinds.size() <= 1, "seed " + seed + ": " + name + " is " + kinds);
            seen.addAll(kinds);
        }
        assertEquals(EnumSet.allOf(Name.class), seen);
    }

    @Test
    void eachTheoremIsShownWithItsAssumptionsAndActions(@TempDir Path project) throws Exception {
        spec.append("RaftProperties.tla", "ASSUME Cardinality(Server) = 2");
        List<String> lines =
                new LeanProject(project).print(SpecClaim.RAFT, spec.root()).lines();
        assertEquals(
                3,
                lines.stream()
                        .filter(line -> line.equals("  assumes: Cardinality(Server) = 2"))
                        .count());
        assertTrue(lines.toString().contains("Raft!Propose, Raft!Restart"), lines.toString());
        assertTrue(spec.print().contains("RaftMembership!ChangeVoters (β τ) (β (τ + 1))"));
    }

    @ParameterizedTest
    @CsvSource({"4.33.0, true", "4.33.1, true", "4.100.0-rc1, true", "4.33.0-rc2, false", "4.9.9, false", "'', false"})
    void laterVersionsOfLeanAreAccepted(String version, boolean isAccepted) {
        assertEquals(isAccepted, LeanProject.isAtLeast(version, "4.33.0"));
    }

    /** Its witness could give the variable any values. */
    @Test
    void refusesATheoremOfAModuleWithoutCommitIndex() throws IOException {
        spec.append("ReplicatedLog.tla", "THEOREM Spec => TRUE");
        assertRefused("lacks the variable commitIndex");
    }

    @Test
    void blanksInTheTableAreNoName() {
        assertEquals(Map.of("x", "Bool"), new Types(List.of("variable x  : Bool")).of("variable"));
    }

    @Test
    void refusesAModuleWhoseTheoremIsDeleted() throws IOException {
        spec.replace("RaftMembership.tla", "THEOREM Safety ==", "Safety ==");
        LeanProject project = new LeanProject(directory.resolve("project"));
        IOException refusal = assertThrows(IOException.class, () -> project.print(SpecClaim.RAFT, spec.root()));
        assertTrue(refusal.getMessage().startsWith("RaftMembership.tla: expected a THEOREM"));
    }

    @Test
    void aDamagedTableIsReadOrRefusedByLine() throws IOException {
        String table = Files.readString(spec.root().resolve("lean/types.txt"));
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            StringBuilder text = new StringBuilder(table);
            text.setCharAt(random.nextInt(text.length()), " \n:?(×%«x".charAt(random.nextInt(9)));
            try {
                new Types(text.toString().lines().toList()).print();
            } catch (IllegalArgumentException e) {
                assertTrue(e.getMessage().startsWith("types.txt:"), "seed " + seed + ": " + e);
            }
        }
    }

    private void assertRefused(String reason) {
        String message =
                assertThrows(IllegalArgumentException.class, spec::print).getMessage();
        assertTrue(message.contains(reason) && message.matches(".* at \\w+\\.tla:\\d+"), message);
    }

    /** The field of the printed claim that says that the THEOREM with this name holds. */
    private String claim(String name) throws IOException {
        String text = spec.print();
        int start = text.indexOf("\n  " + name.replace("»", " holds» :"));
        assertTrue(start > 0, name);
        return text.substring(start, text.indexOf("\n  «", start + 1));
    }
}
