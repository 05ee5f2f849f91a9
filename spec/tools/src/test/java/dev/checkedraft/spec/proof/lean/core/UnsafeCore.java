package dev.checkedraft.spec.proof.lean.core;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A case from {@code unsafe-cores.json}: the core's sources with an injected bug. */
record UnsafeCore(String what, Outcome outcome, String where, List<Edit> edits) {
    enum Outcome {
        /** The checksum of the file {@code where} differs. */
        REJECTED,
        /** The Lean module {@code where} does not compile. */
        UNPROVED,
        /** Lean finds a counterexample to the property {@code where}. */
        REFUTED
    }

    record Edit(String file, String find, String replace) {}

    static List<UnsafeCore> with(Outcome outcome) throws IOException {
        UnsafeCore[] all = new ObjectMapper().readValue(resource("unsafe-cores.json"), UnsafeCore[].class);
        return Stream.of(all).filter(core -> core.outcome == outcome).toList();
    }

    static String resource(String name) throws IOException {
        try (var in = UnsafeCore.class.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    Translation translate() throws IOException {
        Path folder = SpecFiles.extractCore();
        for (Edit edit : edits) {
            String text = Files.readString(folder.resolve(edit.file));
            assertTrue(text.contains(edit.find), edit.file + " no longer contains " + edit.find);
            Files.writeString(folder.resolve(edit.file), text.replace(edit.find, edit.replace));
        }
        return CoreClaim.translate(folder);
    }

    @Override
    public String toString() {
        return what;
    }
}
