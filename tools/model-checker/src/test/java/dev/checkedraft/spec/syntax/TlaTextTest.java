package dev.checkedraft.spec.syntax;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TlaTextTest {
    @Test
    void symbolsBecomeAsciiOutsideOfStringsAndComments() {
        assertEquals(
                "\\A i\\in S : f[i] <= 1 \\/ \"∀\" # {} \\* ∀",
                new TlaText("\uFEFF∀i∈S\u00A0: f[i] ≤ 1 ∨ \"∀\" ≠ ∅ \\* ∀")
                        .text()
                        .replaceAll(" +", " "));
    }

    @Test
    void bulletsKeepTheirOrderOfColumns() {
        List<String> lines = new TlaText("""
                A ≜ ∀ i ∈ S : ∧ ∨ a
                                ∨ b
                              /\\ c
                             ⇒ d
                """).text().lines().toList();
        assertEquals(lines.get(0).indexOf("/\\"), lines.get(2).indexOf("/\\"));
        assertEquals(lines.get(0).indexOf("\\/"), lines.get(1).indexOf("\\/"));
        assertTrue(lines.get(3).indexOf("=>") < lines.get(2).indexOf("/\\"), lines.toString());
    }

    @Test
    void aCommentMovesNoBullet() {
        assertEquals("(*      a *)    /\\ x", new TlaText("(*\ta *)\t/\\ x").text());
        assertEquals("(* ?? *) /\\ \"é\t\" (* é *)", new TlaText("(* §𝑥 *) /\\ \"é\t\" (* é *)").text());
    }

    @Test
    void placeIsToldAsItWasWritten() {
        TlaText text = new TlaText("∀ i ∈ S : oops");
        assertEquals(11, text.writtenColumn(1, text.text().indexOf("oops") + 1));
    }

    @Test
    void anyTextKeepsItsLinesAndIsPlainAfterOnePass() {
        List<String> pieces =
                List.of("∀", "∧", "/\\", "∈", " ", "\t", "\n", "x", "\"", "(*", "*)", "\\*", "x\u200B", "⟨");
        for (long seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            StringBuilder written = new StringBuilder();
            random.ints(20, 0, pieces.size()).forEach(k -> written.append(pieces.get(k)));
            String plain = new TlaText(written.toString()).text();
            assertEquals(written.toString().split("\n", -1).length, plain.split("\n", -1).length, "seed " + seed);
            assertEquals(plain, new TlaText(plain).text(), "seed " + seed);
        }
    }

    @Test
    void tabsCauseAWarningOnlyIfAlignmentDependsOnTheirWidth() {
        List<String> warnings = TabAlignment.warnings("A ==\n    /\\ p => q\n\t/\\ r", "a.tla");
        assertTrue(warnings.get(0).startsWith("a.tla:3: warning"), warnings::toString);
        assertEquals(1, TabAlignment.warnings("Inv  == ∧ p\n\t\t∧ r", "a.tla").size());
        assertEquals(List.of(), TabAlignment.warnings("A ==\n\t/\\ p\n\t/\\ r\nB ==\n    /\\ q", "a.tla"));
    }
}
