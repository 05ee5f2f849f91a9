package dev.checkedraft.spec.manifest;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The spec's files in a directory: specifications at the top, and the subdirectories {@code models}, {@code mutants} and
 * {@code proof}. They are also packaged with this class, so that the jar is sufficient.
 *
 * <p>The prover reads all modules from one directory, so extracting or copying the files moves the proof modules to the top.
 */
public final class SpecFiles {
    private static final String RESOURCES = "dev/checkedraft/spec/tla";

    private static final List<String> FOLDERS = List.of("models", "mutants", "proof");

    private final Path root;

    private SpecFiles(Path root) {
        this.root = root;
    }

    /** The files in a directory, which must have the structure of the project's {@code spec}. */
    public static SpecFiles in(Path directory) {
        return new SpecFiles(directory.toAbsolutePath().normalize());
    }

    /**
     * Extracts the packaged files to a new temporary directory, which is deleted when this JVM ends.
     *
     * @throws IOException if the files are missing or cannot be copied
     */
    public static SpecFiles extract() throws IOException {
        Path directory = Cleanup.temporaryDirectory("spec");
        extractTo(directory);
        return in(directory);
    }

    /**
     * Extracts the packaged files to a new or empty directory.
     *
     * @throws IOException if the files are missing or cannot be copied
     */
    public static void extractTo(Path directory) throws IOException {
        extract(SpecFiles.class, RESOURCES, directory);
        in(directory).flatten("spec");
    }

    /** Extracts the packaged proof modules to a temporary directory, and returns their files. */
    public static List<Path> extractProofModules() throws IOException {
        Path directory = Cleanup.temporaryDirectory("spec");
        extract(SpecFiles.class, RESOURCES + "/proof", directory.resolve("proof"));
        return in(directory).proofModules();
    }

    /** Whether one of the packaged proof modules has this name. */
    public static boolean isProofModule(String module) {
        return SpecFiles.class.getResource("/" + RESOURCES + "/proof/" + module + ".tla") != null;
    }

    /** Copies a folder of resources from the jar or directory of a class. */
    public static void extract(Class<?> owner, String resources, Path directory) throws IOException {
        Path home = codeSource(owner);
        if (Files.isDirectory(home)) {
            copyTree(home.resolve(resources), directory);
        } else {
            try (FileSystem jar = FileSystems.newFileSystem(home)) {
                copyTree(jar.getPath(resources), directory);
            }
        }
    }

    /** Copies these files to a new temporary directory, which is deleted when this JVM ends. */
    public SpecFiles copy() throws IOException {
        Path directory = Cleanup.temporaryDirectory("spec");
        for (Path folder : folders()) {
            Path target = Files.createDirectories(directory.resolve(root.relativize(folder)));
            for (Path file : Folders.list(folder, Files::isRegularFile)) {
                // Files.copy would keep a read-only file's mode.
                try (InputStream in = Files.newInputStream(file)) {
                    Files.copy(in, target.resolve(folder.relativize(file)));
                }
            }
        }
        SpecFiles copy = in(directory);
        copy.flatten(root.toString());
        return copy;
    }

    /** Moves the proof modules to the top directory. {@code origin} names the files' source in the error message. */
    private void flatten(String origin) throws IOException {
        for (Path module : proofModules()) {
            // Choosing either could silently ignore an edit.
            if (Files.exists(atTop(module)) && Files.mismatch(module, atTop(module)) >= 0) {
                throw new IOException(origin + ": " + module.getFileName() + " and proof/" + module.getFileName()
                        + " differ: delete the one that should not be checked");
            }
            Files.move(module, atTop(module), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** The modules in all {@link #folders}. Of several with one name, the first counts. */
    public List<Path> modules() throws IOException {
        List<Path> modules = new ArrayList<>();
        for (Path folder : folders()) {
            modules.addAll(Folders.list(folder, SpecFiles::isModule));
        }
        return modules;
    }

    private static boolean isModule(Path file) {
        return String.valueOf(file.getFileName()).matches("\\w+\\.tla") && Files.isRegularFile(file);
    }

    /** The modules in {@code proof}; none if the directory is flat. */
    public List<Path> proofModules() throws IOException {
        Path proof = root.resolve("proof");
        return Files.isDirectory(proof) ? Folders.list(proof, SpecFiles::isModule) : List.of();
    }

    /** The path in the top directory with this file's name. */
    public Path atTop(Path file) {
        return root.resolve(String.valueOf(file.getFileName()));
    }

    /** Writes a generated module, and returns its file. The body must end with a line break. */
    public static Path writeModule(Path folder, String name, String body) throws IOException {
        return Files.writeString(folder.resolve(name + ".tla"), "---- MODULE " + name + " ----\n" + body + "====\n");
    }

    /** The top directory. */
    public Path root() {
        return root;
    }

    /**
     * The directories in which TLC searches for modules, in order. {@code proof} comes right after the top directory, since
     * {@code models} has only links to its modules.
     */
    public List<Path> folders() {
        List<Path> folders = configFolders();
        if (folders.remove(root.resolve("proof"))) {
            folders.add(1, root.resolve("proof"));
        }
        return folders;
    }

    /** The search order for configurations: the top, then the other directories with their subdirectories. */
    private List<Path> configFolders() {
        List<Path> folders = new ArrayList<>(List.of(root));
        for (String folder : FOLDERS) {
            try (Stream<Path> paths = Files.walk(root.resolve(folder))) {
                paths.filter(Files::isDirectory).sorted().forEach(folders::add);
            } catch (IOException | UncheckedIOException e) {
                // This directory is optional.
            }
        }
        return folders;
    }

    /** Reads the manifest of the models. */
    public Models models() throws IOException {
        return Models.read(root.resolve("models/models.json"));
    }

    /**
     * Finds a file by its name, or by its path relative to the top.
     *
     * @throws NoSuchFileException if there is no such file
     */
    public Path find(String name) throws NoSuchFileException {
        for (Path folder : name.endsWith(".cfg") ? configFolders() : folders()) {
            Path file = folder.resolve(name);
            if (Files.isRegularFile(file)) {
                return file;
            }
        }
        throw new NoSuchFileException(name, null, "not in " + root + " nor its " + String.join(" and ", FOLDERS));
    }

    /** The jar or directory from which a class was loaded. */
    public static Path codeSource(Class<?> of) {
        var source = of.getProtectionDomain().getCodeSource();
        URL location = source == null ? null : source.getLocation();
        if (location == null) {
            throw new IllegalStateException("cannot locate the jar or directory of " + of);
        }
        return path(location);
    }

    /** Converts a {@code file:} URL to a path. */
    public static Path path(URL location) {
        try {
            return Path.of(new URI(location.toString().replace(" ", "%20")));
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(location.toString(), e);
        }
    }

    private static void copyTree(Path from, Path to) throws IOException {
        if (!Files.isDirectory(from)) {
            throw new NoSuchFileException(from.toString(), null, "the spec files are missing from the class path");
        }
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) {
                Path target = to.resolve(from.relativize(path).toString());
                if (Files.isDirectory(path)) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(path, target, StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
    }
}
