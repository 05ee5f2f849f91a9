package dev.checkedraft.spec.variant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.substitute.SpecText;
import dev.checkedraft.spec.substitute.Substitutes;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which additions to a module matter for the model small. */
class ModelGuardTest {
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            Forwarding.tla;    Unused == 1;                       false; false
            Raft.tla;          Unused == 1;                       true;  false
            Raft.tla;          ASSUME Cardinality(Server) >= 5;   true;  true
            Raft.tla;          THEOREM Init => FALSE;             true;  true
            RaftInduction.tla; THEOREM Spec => [](messages = {}); true;  true
            """)
    void judgesByTheModelsOwnModules(String file, String added, boolean isEdited, boolean needsWalks)
            throws IOException {
        SpecFiles files = SpecCopy.ORIGINAL;
        SpecText spec = SpecText.of(files);
        String text = spec.read(file).replace("\n====", "\n" + added + "\n====");
        assertNotEquals(spec.read(file), text);
        ModelGuard guard = new ModelGuard(
                files,
                new Substitutes(spec.with(file, text)),
                files.models().find("small").orElseThrow());
        assertEquals(isEdited, guard.isEdited());
        assertEquals(needsWalks, guard.needsWalks());
    }
}
