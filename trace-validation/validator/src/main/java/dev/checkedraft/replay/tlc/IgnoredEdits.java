package dev.checkedraft.replay.tlc;

import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.substitute.SpecText;
import dev.checkedraft.spec.substitute.Substitutes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Catches edits in a spec folder that every command would silently ignore. */
public final class IgnoredEdits {
    private IgnoredEdits() {}

    /**
     * Checks for edits in a shadowed copy of a module: one that is never read, because a file with the same name comes
     * first. This happens when an editor replaces a symbolic link in {@code models} with a file. An unedited copy is
     * harmless: some tools copy the files that links point to. Also warns about theorems in modules that nothing imports,
     * and about assumptions in modules that are only instantiated.
     *
     * @param origin the user's folder, for messages
     * @throws IOException if a shadowed copy is edited. A copy that may be shadowed on purpose only gets a warning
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
            if (used.equals(path) && spec.hasStrayAssumption(name.replace(".tla", ""))) {
                SpecLoader.warn(origin + ": like TLC, `check` and `validate` ignore the ASSUME in " + name
                        + ", which is only an INSTANCE: restate it in Raft.tla");
            }
            String text = SpecLoader.plainText(file);
            if (text.equals(spec.read(name)) || isBuiltIn(text, name) || standsForLink(text)) {
                continue;
            }
            String conflict = origin + ": " + used + " and " + path + " differ: ";
            // Users and editors keep backup copies in subfolders.
            boolean isSnapshot = path.getNameCount() > 2;
            if (!isSnapshot && !overridesModel(spec, used) && !isReleased(spec, file)) {
                throw new IOException(conflict + "put the text to check in the first, and delete the second");
            }
            SpecLoader.warn(conflict + "the first is used");
        }
    }

    /** Whether the text is the built-in version of a file. A checkout can have a model both at the top and in {@code models}. */
    private static boolean isBuiltIn(String text, String name) throws IOException {
        return text.equals(SpecLoader.builtInText(name)) || text.equals(SpecLoader.builtInText("models/" + name));
    }

    /** Whether the text is a symbolic link as git checks it out where links are unsupported: just the target's path. */
    private static boolean standsForLink(String text) {
        return text.strip().matches("[\\w./]+\\.tla");
    }

    /**
     * Whether the file in use is a changed model in the top folder. Its shadowed copy in {@code models} then gets only
     * a warning, since no fingerprint tells an edited model from that of an earlier release.
     */
    private static boolean overridesModel(SpecText spec, Path used) throws IOException {
        String path = used.toString();
        return path.startsWith("MC") && !spec.read(path).equals(SpecLoader.builtInText("models/" + path));
    }

    /**
     * Whether a shadowed copy is a released version. It is parsed with its sibling files, since it may not fit the edited
     * ones.
     */
    private static boolean isReleased(SpecText spec, Path copy) {
        SpecText copies = new SpecText(name -> Files.isRegularFile(copy.resolveSibling(name))
                ? SpecLoader.plainText(copy.resolveSibling(name))
                : spec.read(name));
        return new Substitutes(copies)
                .isReleased(String.valueOf(copy.getFileName()).replace(".tla", ""));
    }
}
