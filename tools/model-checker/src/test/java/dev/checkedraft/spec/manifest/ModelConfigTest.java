package dev.checkedraft.spec.manifest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ModelConfigTest {
    private static final String TEXT = """
            \\* PROPERTY InAComment
            (* PROPERTY InAnother *)
            CONSTANTS Server = {s1, s2} Narrate = FALSE Send <- MCSend
            SPECIFICATION Spec
            PROPERTIES
                One Two \\* Three
            CHECK_DEADLOCK FALSE
            VIEW View
            PROPERTY Four INVARIANTS Five
            """;

    private final ModelConfig config = ModelConfig.parse("a.cfg", TEXT);

    @Test
    void findsItsPropertiesInAllSections() {
        assertEquals(List.of("One", "Two", "Four"), config.properties());
    }

    @Test
    void knowsWhetherDeadlockIsAnError() {
        assertFalse(config.checksDeadlock());
        assertTrue(ModelConfig.parse("a.cfg", "SPECIFICATION Spec").checksDeadlock());
    }

    @Test
    void canBeNarrowedToOneProperty() {
        assertEquals("""

                CONSTANTS Server = {s1, s2} Narrate = FALSE Send <- MCSend
                SPECIFICATION Spec
                PROPERTY Two
                CHECK_DEADLOCK FALSE
                VIEW View
                INVARIANTS Five
                """, config.with("PROPERTY Two").text());
    }

    @Test
    void replacesAddsAndRemovesConstantsAndSections() {
        ModelConfig changed = config.with("Server={a, \"b = c\"}")
                .with("no Send")
                .with("Max<-Two")
                .with("no PROPERTY")
                .with("INVARIANT Six Seven")
                .with("SYMMETRY All");
        assertEquals("""

                CONSTANTS Server = {a, "b = c"} Narrate = FALSE
                SPECIFICATION Spec
                CHECK_DEADLOCK FALSE
                VIEW View
                INVARIANT Six Seven
                CONSTANT Max <- Two
                SYMMETRY All
                """, changed.text());
    }

    @Test
    void refusesToRemoveWhatTheFileDoesNotHave(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("a.cfg"), TEXT);
        Model model = Model.of("M", "a.cfg", List.of("no VIEW", "no SYMETRY"), Model.Expectation.ok());
        IOException error = assertThrows(IOException.class, () -> ModelConfig.of(model, SpecFiles.in(directory)));
        assertEquals("model M: a.cfg has no SYMETRY to remove", error.getMessage());
    }

    @Test
    void canBeMadeToTellItsSteps() {
        assertTrue(config.canNarrate());
        assertTrue(config.with("Narrate = TRUE").text().contains("Narrate = TRUE"));
        assertFalse(config.with("Narrate = TRUE").canNarrate());
        assertFalse(
                ModelConfig.parse("a.cfg", "CONSTANT Narrate = FALSE").canNarrate(), "nothing would hide the steps");
    }
}
