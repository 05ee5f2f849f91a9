package dev.checkedraft.spec.proof.lean.core;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A text replacement in a copy of the core's or the kernel's sources. */
record SourceEdit(String file, String find, String replace) {
    void apply(Path folder) throws IOException {
        String text = Files.readString(folder.resolve(file));
        assertTrue(text.contains(find), file + " no longer contains " + find);
        Files.writeString(folder.resolve(file), text.replace(find, replace));
    }
}
