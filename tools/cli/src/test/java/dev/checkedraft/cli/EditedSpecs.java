package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Edited copies of the folder spec, which are deleted when this JVM ends. */
final class EditedSpecs {
    private EditedSpecs() {}

    /** A copy in which a text of Raft.tla is replaced. */
    static Path with(String text, String replacement) throws IOException {
        Path folder = SpecFiles.extract().root();
        edit(folder.resolve("Raft.tla"), text, replacement);
        return folder;
    }

    static void edit(Path file, String text, String replacement) throws IOException {
        String old = Files.readString(file);
        assertTrue(old.contains(text), () -> file + " has no " + text);
        Files.writeString(file, old.replace(text, replacement));
    }

    /** A copy with a safe new action. */
    static Path withStepDown() throws IOException {
        return with("\nNext ==\n", """

                StepDown(i) ==
                    /\\ role[i] = Leader
                    /\\ BecomeFollower(i)
                    /\\ UNCHANGED log
                    /\\ UNCHANGED <<currentTerm, votedFor, commitIndex>>
                    /\\ Send({})

                Next ==
                    \\/ \\E i \\in Server : StepDown(i)
                """);
    }
}
