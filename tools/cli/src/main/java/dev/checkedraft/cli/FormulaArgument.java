package dev.checkedraft.cli;

import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.text.PrintableText;
import dev.checkedraft.text.TextInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/**
 * An argument that is a formula, or the name of a file with formulas.
 *
 * @param source the name of the text in messages
 */
record FormulaArgument(String text, String source) {
    /** The size limit for reading a file. It is above the limit of {@link Formulas}, which rejects long texts. */
    private static final int MAX_BYTES = 1 << 20;

    /** Reads the argument as a file if that exists, or if it ends in .tla or .txt. Otherwise the argument is the formula. */
    static FormulaArgument of(String argument) throws IOException {
        Path file;
        try {
            file = Path.of(argument);
        } catch (InvalidPathException e) {
            return new FormulaArgument(argument, "formula");
        }
        boolean exists = Files.exists(file) && !Files.isDirectory(file);
        FormulaArgument formulas = exists || argument.matches("[^\\n\\\\]+\\.(tla|txt)")
                ? new FormulaArgument(TextInput.read(file, MAX_BYTES), argument)
                : new FormulaArgument(argument, "formula");
        Formulas.warnings(formulas.text, formulas.source)
                .forEach(warning -> System.err.println("raft: " + PrintableText.of(warning)));
        return formulas;
    }

    Formulas parse(SpecFiles spec, boolean isOfMembers) throws IOException {
        return Formulas.parse(spec, text, source, isOfMembers);
    }
}
