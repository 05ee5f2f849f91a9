package dev.checkedraft.spec.proof.lean;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** A copy of the folder spec, for a test to change. */
record EditedSpec(Path root) {
    static EditedSpec in(Path directory) throws IOException {
        SpecFiles.extractTo(directory);
        return new EditedSpec(directory);
    }

    /** Replaces a text that occurs exactly once. */
    EditedSpec replace(String file, String find, String replacement) throws IOException {
        String text = Files.readString(root.resolve(file));
        assertEquals(2, text.split(Pattern.quote(find), -1).length, () -> "not once in " + file + ": " + find);
        Files.writeString(root.resolve(file), text.replace(find, replacement));
        return this;
    }

    /** Adds lines at the end of a module. */
    EditedSpec append(String file, String lines) throws IOException {
        return replace(file, "\n====", "\n" + lines + "\n====");
    }

    Types types() throws IOException {
        return new Types(Files.readAllLines(root.resolve("lean/types.txt")));
    }

    /** The printed spec. This needs no Lean. */
    String print() throws IOException {
        Printer printer = new Printer(types());
        Printer.read(root, SpecClaim.RAFT.root).forEach(printer::demand);
        return printer.text();
    }

    /** Prints the spec into a project, in which Lean must be able to run. */
    LeanProject project(Path folder) throws IOException, InterruptedException {
        return project(SpecClaim.RAFT, folder);
    }

    LeanProject project(SpecClaim claim, Path folder) throws IOException, InterruptedException {
        LeanProject project = new LeanProject(folder);
        assertNull(project.missing());
        project.print(claim, root);
        return project;
    }

    static String resource(String name) throws IOException {
        try (InputStream in = EditedSpec.class.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
