package dev.checkedraft.spec.proof.lean.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** What the server's claim takes from a spec folder. None of this runs Lean. */
class ServerClaimTest {
    @Test
    void theStatementImportsNothingThatASpecFolderProvides() throws IOException {
        Path lean = SpecFiles.extract().root().resolve("lean");
        assertEquals(Set.of("Printed.PolicyCall"), importsOutsideTrusted(lean, "Trusted.Server.Claim"));
    }

    private static Set<String> importsOutsideTrusted(Path lean, String module) throws IOException {
        if (!module.startsWith("Trusted.")) {
            return Set.of(module);
        }
        Set<String> found = new TreeSet<>();
        for (String line : Files.readAllLines(lean.resolve(module.replace('.', '/') + ".lean"))) {
            if (line.startsWith("import ")) {
                found.addAll(importsOutsideTrusted(lean, line.substring("import ".length())));
            }
        }
        return Collections.unmodifiableSet(found);
    }
}
