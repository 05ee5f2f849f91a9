package dev.checkedraft.replay.tlc;

import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.substitute.SpecText;
import dev.checkedraft.spec.substitute.Substitutes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Finds edits of a spec folder's modules that no command would read. */
public final class IgnoredEdits {
    private IgnoredEdits() {}

    /**
     * Checks that no edit is in a copy of a module that another copy hides, as after an editor has replaced a link in
     * {@code models}. An unedited copy is harmless: some tools copy the files that links point to.
     * Also warns of theorems in modules that nothing imports.
     *
     * @param origin the user's folder, for messages
     * @throws IOException if a hidden copy is edited; one that may be hidden on purpose only gets a warning
     */
    public static void check(SpecFiles files, Path origin) throws IOException {
        SpecText spec = new SpecText(SpecLoader.modules(files)::get);
        for (Path file : files.modules()) {
            String name = String.valueOf(file.getFileName());
            Path path = files.root().relativize(file);
            Path used = files.root().relativize(files.find(name));
            if (used.equals(path) && spec.hasStrayTheorem(name.replace(".tla", ""))) {
                SpecLoader.warn(origin + ": `check` and `validate` ignore the THEOREM in " + name
                        + ": move it to RaftProperties.tla");
            }
            String text = SpecLoader.plainText(file);
            if (text.equals(spec.read(name)) || isBuiltIn(text, name) || standsForLink(text)) {
                continue;
            }
            String conflict = origin + ": " + used + " and " + path + " differ: ";
            // Users and editors keep snapshots in folders of their own.
            boolean isSnapshot = path.getNameCount() > 2;
            if (!isSnapshot && !overridesModel(spec, used) && !isReleased(spec, file)) {
                throw new IOException(conflict + "put the text to check in the first, and delete the second");
            }
            SpecLoader.warn(conflict + "the first is used");
        }
    }

    /** A checkout can have a model both at the top and in {@code models}. */
    private static boolean isBuiltIn(String text, String name) throws IOException {
        return text.equals(SpecLoader.builtInText(name)) || text.equals(SpecLoader.builtInText("models/" + name));
    }

    /** Without support for links, git writes a file with the target's name. */
    private static boolean standsForLink(String text) {
        return text.strip().matches("[\\w./]+\\.tla");
    }

    /**
     * Whether the user has put a changed model at the top. The one that it hides may be edited or from an earlier release,
     * and no fingerprint tells these apart.
     */
    private static boolean overridesModel(SpecText spec, Path used) throws IOException {
        String path = used.toString();
        return path.startsWith("MC") && !spec.read(path).equals(SpecLoader.builtInText("models/" + path));
    }

    /** Parses a hidden copy with the copies beside it, since it may not fit the edited modules. */
    private static boolean isReleased(SpecText spec, Path copy) {
        SpecText copies = new SpecText(name -> Files.isRegularFile(copy.resolveSibling(name))
                ? SpecLoader.plainText(copy.resolveSibling(name))
                : spec.read(name));
        return new Substitutes(copies)
                .isReleased(String.valueOf(copy.getFileName()).replace(".tla", ""));
    }
}
