package dev.checkedraft.spec.invariant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecCopy;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TypeCheckTest {
    private static Formulas parse(String text) throws IOException {
        return Formulas.parse(SpecCopy.ORIGINAL, text, "mine.tla", false);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '~', textBlock = """
            \\A m \\in messages : m.type = "AppendEntriesRequest" => FALSE         ; "AppendEntriesRequest" is not a possible value
            \\A i \\in Server : role[i] \\notin {Candidate, "leader"}              ; "leader" is not a possible value
            LET Of(t) == {m \\in messages : m.type = t} IN Of(Leader) = {}         ; "Leader" is not a possible value
            \\A m \\in messages : "sucess" \\in DOMAIN m => FALSE                  ; "sucess" is not a possible value
            \\A m \\in messages : m.mterm > 0                                      ; no field mterm
            \\A i \\in Server : i = 1 => role[i] # Leader                          ; is a number, but a server
            \\A i \\in Server : votedFor[i] # NoOp                                 ; but a server is expected
            \\A i \\in Server : role[i] # Nil                                      ; only valid as a vote
            \\A i \\in Server : <<i, 1>> \\notin elected                           ; is expected here
            \\A i \\in Server : LastTerm(i) = 0                                    ; within LastTerm(i)
            \\A m \\in messages : \\A f \\in DOMAIN m : m[f] # "n1"                ; a field name
            Value \\subseteq SUBSET SUBSET Server                                  ; a set of values of entries
            \\A i \\in Server : role[i] # "Leader(check-sat)\\n"                   ; "Leader(check-sat)
            [commitIndex EXCEPT !.n2 = 0] = commitIndex                            ; write !["n2"]
            Cardinality(Server)                                                    ; TRUE or FALSE is expected
            """)
    void refusesWhatCanNeverBeEqual(String text, String reason) {
        String message =
                assertThrows(IllegalArgumentException.class, () -> parse(text)).getMessage();
        assertTrue(message.startsWith("mine.tla:1:") && message.contains(reason), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"@' - @", "After(@)", "With(After, @)", "IF UNCHANGED @ THEN 0 ELSE 1"})
    void refusesAPrimeOnAt(String value) {
        String text = "After(x) == x'\nWith(Op(_), x) == Op(x)\n"
                + "F == [][With(After, 1) = 1 /\\ \\A i \\in Server : [commitIndex EXCEPT ![i] = " + value
                + "][i] >= 0]_vars";
        String message =
                assertThrows(IllegalArgumentException.class, () -> parse(text)).getMessage();
        assertTrue(message.contains("replace it with the full expression"), message);
    }

    @Test
    void formulaAboutStatesIsNotTakenForOneAboutSteps() throws IOException {
        String text = """
                RECURSIVE Small(_), Grows(_)
                Small(S) == \\A i \\in S : commitIndex[i] < 2 /\\ Small(S \\ {i})
                Grows(S) == \\A i \\in S : currentTerm'[i] >= currentTerm[i] /\\ Grows(S \\ {i})
                OfStates == Small(Server)
                OfSteps == Grows(Server)
                """;
        String message =
                assertThrows(IllegalArgumentException.class, () -> parse(text)).getMessage();
        assertTrue(message.startsWith("mine.tla:4:") && message.contains("RECURSIVE"), message);
        String withPrime =
                text.replace("Small(Server)", "LET Can(A) == ENABLED A IN Can(log' = log) /\\ Small(Server)");
        assertThrows(IllegalArgumentException.class, () -> parse(withPrime));
        parse(text.replace(", Grows(_)", "").replace("Grows(S) ==", "RECURSIVE Grows(_)\nGrows(S) =="));
    }

    @Test
    void nilAsADefaultServesOnlyItsOwnFormula() {
        String text = """
                A == \\A i \\in Server : (IF log[i] = <<>> THEN Nil ELSE log[i][1]) # Nil
                B == \\A i \\in Server : role[i] # Nil
                """;
        String message =
                assertThrows(IllegalArgumentException.class, () -> parse(text)).getMessage();
        assertTrue(message.startsWith("mine.tla:2:"), message);
    }

    @Test
    void findsTheNamesOfServersAndValuesWhereverTheyAre() throws IOException {
        Formulas formulas = parse("""
                Witness == "w"
                Has(S, x) == x \\in S
                RECURSIVE Count(_, _)
                Count(entries, v) == IF entries = <<>> THEN 0
                                     ELSE Count(Tail(entries), v) + (IF Head(entries).value = v THEN 1 ELSE 0)
                At(i, k) == IF k \\in DOMAIN log[i] THEN log[i][k] ELSE Nil
                A == /\\ ~Has(votesGranted["größe"], Witness) /\\ Has({"mine"}, "own") /\\ Has({1}, -1)
                     /\\ \\A i \\in Server : Count(log[i], "x") = 0 /\\ At(i, 1) # Nil
                     /\\ \\A i \\in Server : SelectSeq(log[i], LAMBDA e : e = [term |-> 1, value |-> "y\\""]) = <<>>
                """);
        assertEquals(
                List.of("server größe", "server w", "value x", "value y\""),
                formulas.literals().stream()
                        .map(one -> (one.isServer() ? "server " : "value ") + one.string())
                        .sorted()
                        .toList());
    }

    @Test
    void configurationIsAValueAndASetOfVoters() throws IOException {
        Formulas formulas = parse("""
                EXTENDS RaftMembership
                A == \\A i \\in Server : Config(log[i]) # {{"a"}} /\\ \\A k \\in DOMAIN log[i] : log[i][k].value # "v"
                """);
        assertEquals(
                List.of(true, false),
                formulas.literals().stream().map(Literal::isServer).toList());
    }
}
