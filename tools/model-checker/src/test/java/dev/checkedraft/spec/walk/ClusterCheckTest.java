package dev.checkedraft.spec.walk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecCopy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.ObjectMapper;

class ClusterCheckTest {
    /** TLC shares no code with the prover, so this is also a second opinion on the theorems and lemmas. */
    @Test
    void walksOfTheUneditedSpecTakeEveryActionAndViolateNothing() throws IOException {
        WalkSearch search = new ClusterCheck(SpecCopy.ORIGINAL, List.of()).ofAll(List.of());
        assertNull(search.search(50));
        assertEquals(List.of(), search.actionsNeverTaken());
    }

    @Test
    @Tag("long") // many more walks
    void longerSearchesViolateNothing() throws IOException {
        assertNull(new ClusterCheck(SpecCopy.ORIGINAL, List.of()).search(List.of()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"acknowledges unsaved entries", "admits while promises run"})
    @Tag("long") // loads and walks an edited spec
    void anUnsafeEditViolatesATheorem(String name) throws IOException {
        Weakening weakening = Weakening.all().stream()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElseThrow();
        ClusterCheck check = weakening.load();
        Violation found = check.search(List.of(weakening.action()));
        assertTrue(found != null && check.isOfTheorem(found.formula()), () -> String.join("\n", check.report(found)));
    }

    @Test
    @Tag("long") // loads an edited spec
    void aSpecThatRestrictsNextIsNotWalked() {
        Weakening edit = new Weakening("no lost disks", "Cluster", "[Next]", "[Next /\\ start' = start]", "", "");
        String message =
                assertThrows(IllegalArgumentException.class, edit::load).getMessage();
        assertTrue(message.contains("edit Init or Next"), message);
    }

    @Test
    @Tag("long") // evaluates every claim of the proof
    void anyClaimMayBeUnprovedWithoutAFalseCounterexample() throws IOException {
        List<String> claims = new ArrayList<>();
        for (String plan : List.of("ClusterInduction", "ClusterFactsInduction")) {
            claims.addAll(new ObjectMapper()
                    .readTree(SpecCopy.ORIGINAL.find(plan + ".json").toFile())
                    .findValuesAsString("name"));
        }
        assertTrue(claims.contains("HandedOutStays"));
        assertNull(new ClusterCheck(SpecCopy.ORIGINAL, claims).ofAll(List.of()).search(50));
    }
}
