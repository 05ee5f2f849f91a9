package dev.checkedraft.spec.syntax;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tla2sany.semantic.OpDefNode;
import util.ToolIO;

class SpecTreeTest {
    /** The prover takes SANY's word for whether a formula is about constants, a state, a step or a run. */
    @Test
    void eachStandardOperatorHasTheLevelOfItsArguments(@TempDir Path folder) throws IOException {
        Files.writeString(
                folder.resolve("All.tla"), "---- MODULE All ----\nEXTENDS Reals, Sequences, FiniteSets, TLC\n====\n");
        SpecTree tree = SpecTree.read(folder, "All");
        assertTrue(tree.defines("*") && tree.defines("Cardinality"));
        List<String> ignored = new ArrayList<>();
        for (OpDefNode operator : tree.definitions()) {
            for (int k = 0; k < operator.getArity(); k++) {
                if (operator.getWeight(k) == 0) {
                    ignored.add(operator.getParams()[k].getName() + " of " + operator.getName());
                }
            }
        }
        assertEquals(List.of(), ignored);
    }

    /** A copy for each use would fill the temporary directory as long as the JVM runs, and stay if that is killed. */
    @Test
    void standardModuleIsExtractedOnce(@TempDir Path folder) {
        assertEquals(
                new SpecTree.InFolder(folder).resolve("Naturals", true),
                new SpecTree.InFolder(folder).resolve("Naturals", true));
    }

    /** SANY words its output differently once TLC has run in the same JVM. */
    @ParameterizedTest
    @ValueSource(ints = {ToolIO.SYSTEM, ToolIO.TOOL})
    void syntaxErrorNamesItsFile(int mode, @TempDir Path root) throws IOException {
        Path folder = Files.createDirectory(root.resolve("my specs"));
        Files.writeString(folder.resolve("Bad.tla"), "---- MODULE Bad ----\nF(a == a\n====\n");
        int before = ToolIO.getMode();
        ToolIO.setMode(mode);
        try {
            String error = assertThrows(IOException.class, () -> SpecTree.read(folder, "Bad"))
                    .getMessage();
            assertTrue(error.startsWith("Bad.tla:2:"), error);
        } finally {
            ToolIO.setMode(before);
        }
    }
}
