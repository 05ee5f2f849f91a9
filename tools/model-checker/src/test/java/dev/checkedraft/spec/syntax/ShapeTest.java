package dev.checkedraft.spec.syntax;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShapeTest {
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            LET I == INSTANCE N WITH p <- a, q <- b IN I!Less; LET I == INSTANCE N WITH q <- a, p <- b IN I!Less; false
            LET I == INSTANCE N WITH p <- a, q <- b IN I!Less; LET I == INSTANCE N WITH p <- (a), q <- b IN I!Less; true
            1.5; 2.5;   false
            1.5; 1.05;  false
            1.5; (1.5); true
            """)
    void onlyFormulasWithTheSameMeaningHaveTheSameShape(String one, String other, boolean isSame, @TempDir Path folder)
            throws IOException {
        Files.writeString(
                folder.resolve("N.tla"), "---- MODULE N ----\nEXTENDS Reals\nCONSTANTS p, q\nLess == p < q\n====\n");
        assertEquals(isSame, shape(folder, one).equals(shape(folder, other)));
    }

    private static String shape(Path folder, String formula) throws IOException {
        Files.writeString(
                folder.resolve("M.tla"),
                "---- MODULE M ----\nEXTENDS Reals\nCONSTANTS a, b\nF == " + formula + "\n====\n");
        return Shape.of(SpecTree.read(folder, "M").definition("F"));
    }
}
