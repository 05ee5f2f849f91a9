package dev.checkedraft.cli;

import dev.checkedraft.replay.tlc.IgnoredEdits;
import dev.checkedraft.replay.tlc.SpecLoader;
import dev.checkedraft.spec.manifest.Folders;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.substitute.Edits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Prepares the specs of {@code --spec}, or the built-in ones, for the tools, which need plain-text modules in the top
 * folder. A user's folder is copied if necessary, and never changed.
 */
final class SpecFolder {
    /** The user's folder for each temporary copy. */
    private static final Map<Path, Path> ORIGINALS = new ConcurrentHashMap<>();

    private SpecFolder() {}

    /** Makes a message name the user's file instead of its temporary copy. */
    static String withOriginalPaths(String message) {
        String text = message;
        for (Map.Entry<Path, Path> copy : ORIGINALS.entrySet()) {
            text = text.replace(copy.getKey().toString(), copy.getValue().toString());
        }
        return text;
    }

    /** Returns the prepared specs of {@code folder}, an edited copy of the spec folder; the built-in ones for null. */
    static SpecFiles of(@Nullable Path folder) throws IOException {
        if (folder == null) {
            return SpecLoader.builtIn();
        }
        if (!Files.isRegularFile(folder.resolve("Raft.tla"))) {
            throw new WrongUsage("--spec " + folder + ": expected a copy of the spec folder, but it has no Raft.tla");
        }
        SpecFiles given = SpecFiles.in(folder);
        if (given.modules().stream()
                .map(file -> String.valueOf(file.getFileName()).replace(".tla", ""))
                .noneMatch(module -> Edits.isShipped(module) && !module.equals("Raft"))) {
            throw new WrongUsage("--spec " + folder
                    + ": it has Raft.tla, but no RaftProperties.tla: copy the whole spec folder, and edit the copy");
        }
        IgnoredEdits.check(given, given.root());
        boolean isFlat = given.proofModules().isEmpty();
        boolean hasOnlyModules = given.folders().size() == 1;
        boolean lacksProofs = isFlat && !Files.exists(folder.resolve("RaftInduction.tla"));
        if (SpecLoader.plainTexts(given).isEmpty() && isFlat && !hasOnlyModules && !lacksProofs) {
            return given;
        }
        SpecFiles copy = SpecLoader.convert(given.copy());
        ORIGINALS.put(copy.root(), given.root());
        linkOtherFolders(given, copy);
        if (hasOnlyModules) {
            System.err.println("raft: " + folder + " has only modules, so the built-in models and plans are used");
            addModelsAndPlans(copy.root());
        }
        if (hasOnlyModules || lacksProofs) {
            addProofModules(copy, folder);
        }
        if (lacksProofs && !hasOnlyModules) {
            // The added modules now shadow their copies in models/, which may have edits.
            IgnoredEdits.check(copy, given.root());
        }
        return copy;
    }

    /** Adds symbolic links to the folders that the copy lacks, such as the Lean proofs or the user's own models. */
    private static void linkOtherFolders(SpecFiles given, SpecFiles copy) throws IOException {
        for (Path other : Folders.list(given.root(), Files::isDirectory)) {
            if (!Files.exists(copy.atTop(other))) {
                Files.createSymbolicLink(copy.atTop(other), other);
            }
        }
    }

    private static void addModelsAndPlans(Path spec) throws IOException {
        Path builtIn = SpecLoader.builtIn().root();
        for (String name : List.of("models", "mutants", "proof")) {
            Files.move(builtIn.resolve(name), spec.resolve(name));
        }
    }

    /** Adds the built-in proof modules that the copy lacks. */
    private static void addProofModules(SpecFiles copy, Path folder) throws IOException {
        int added = 0;
        for (Path module : SpecFiles.extractProofModules()) {
            if (!Files.exists(copy.atTop(module))) {
                Files.move(module, copy.atTop(module));
                added++;
            }
        }
        if (added > 0) {
            SpecLoader.convert(copy);
            System.err.println(
                    "raft: " + folder + " lacks " + added + " of the proof modules, so the built-in ones are used");
        }
    }
}
