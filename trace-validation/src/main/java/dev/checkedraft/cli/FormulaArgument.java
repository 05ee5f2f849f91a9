package dev.checkedraft.cli;

import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An argument that is a formula, or the name of a file with formulas.
 *
 * @param source the name of the text in messages
 */
record FormulaArgument(String text, String source) {
    /** More than {@link Formulas} accepts. */
    private static final int MOST_BYTES = 1 << 20;

    static FormulaArgument of(String argument) throws IOException {
        boolean isFile = argument.matches("[^\\n\\\\=]+\\.tla")
                || (argument.matches("[\\w./~ -]{1,1000}") && Files.exists(Path.of(argument)));
        if (!isFile) {
            return new FormulaArgument(argument, "formula");
        }
        try (InputStream in = Files.newInputStream(Path.of(argument))) {
            return new FormulaArgument(new String(in.readNBytes(MOST_BYTES), StandardCharsets.UTF_8), argument);
        }
    }

    Formulas parse(SpecFiles spec, boolean isOfMembers) throws IOException {
        return Formulas.parse(spec, text, source, isOfMembers);
    }
}
