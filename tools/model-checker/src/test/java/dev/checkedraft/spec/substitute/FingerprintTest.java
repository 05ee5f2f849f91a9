package dev.checkedraft.spec.substitute;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FingerprintTest {

    private static final Substitute OF_ROOT =
            new Substitute("test", "", List.of("Top!Root"), List.of("actions"), List.of(), "", List.of(), List.of());

    private static final String TOP = """
        ---- MODULE Top ----
        EXTENDS Naturals
        VARIABLES messages, v
        Limit == 1
        In == INSTANCE Inner WITH c <- Limit
        Passed(n) == n + 2
        InLambda == 3
        InLet == 4
        a ++ b == 5
        f[n \\in Nat] == IF n = 0 THEN 6 ELSE f[n - 1]
        Apply(F(_)) == F(0)
        Act(n) == n = 7 /\\ v' = n
        Unused == 8
        Root == /\\ \\/ In!Used
                   \\/ Apply(Passed) = Apply(LAMBDA n : InLambda)
                /\\ LET x == InLet IN x ++ f[1] = "a b"
                /\\ Act(0)
        ====
        """;

    private static final String INNER = """
        ---- MODULE Inner ----
        CONSTANT c
        Deep == 9
        Used == c = Deep
        ====
        """;

    private static String fingerprint(String text, String replacement) {
        assertTrue((TOP + INNER).contains(text), text);
        Map<String, String> files =
                Map.of("Top.tla", TOP.replace(text, replacement), "Inner.tla", INNER.replace(text, replacement));
        return Fingerprints.of(new SpecText(files::get), OF_ROOT);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "== 1; == 0",
                "+ 2; + 0",
                "== 3; == 0",
                "== 4; == 0",
                "== 5; == 0",
                "THEN 6; THEN 0",
                "== 9; == 0",
                "c <- Limit; c <- 1",
                "a b; a  b",
                "n = 7; n = messages",
                // Indentation moves this conjunct into the disjunction.
                "/\\ LET; '       /\\ LET'"
            })
    void changesWithAnythingThatTheDefinitionUses(String text, String replacement) {
        assertNotEquals(fingerprint("", ""), fingerprint(text, replacement));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "== 8; == 0",
                "n = 7; n = 0",
                "n + 2; n (* two *)+2",
                "== 9; '==\n  9 \\* nine'",
                "Limit == 1; '----\nLimit == 1'"
            })
    void ignoresCommentsLayoutAndWhatIsUnusedOrEvaluated(String text, String replacement) {
        assertEquals(fingerprint("", ""), fingerprint(text, replacement));
    }

    @Test
    void theGeneratedFileCannotMakeASubstituteValid() {
        Substitute listed = Substitute.named("raft-actions");
        Substitute unchecked =
                new Substitute(listed.name(), "", listed.replaces(), List.of(), List.of(), "", List.of(), List.of());
        assertFalse(ShippedFingerprint.of(listed).parts().isEmpty());
        assertFalse(ShippedFingerprint.of(unchecked).isOf(Fingerprints.specOf(Path.of("../.."))));
    }
}
