package dev.checkedraft.replay.tlc;

import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.syntax.TabAlignment;
import dev.checkedraft.spec.syntax.TlaText;
import dev.checkedraft.text.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Loads the specs for every command. SANY and TLC read only plain text, so this converts other encodings, mathematical
 * symbols and tabs.
 */
public final class SpecLoader {
    /** The size limit for a spec file, far above that of any real module or proof plan. */
    private static final int MOST_BYTES = 1 << 26;

    /** The warnings printed so far. A command may load a module several times, but prints each warning once. */
    private static final Set<String> WARNINGS = ConcurrentHashMap.newKeySet();

    private SpecLoader() {}

    /** The built-in specs, in a new temporary directory. In a checkout, they include the user's edits. */
    public static SpecFiles builtIn() throws IOException {
        return convert(SpecFiles.extract());
    }

    /** Converts temporary files to plain text in place, and returns them. */
    public static SpecFiles convert(SpecFiles files) throws IOException {
        for (Map.Entry<Path, String> file : plainTexts(files).entrySet()) {
            Files.writeString(file.getKey(), file.getValue());
        }
        return files;
    }

    /** The files that need converting to plain text, each with its converted text. */
    public static Map<Path, String> plainTexts(SpecFiles files) throws IOException {
        Map<Path, String> changed = new LinkedHashMap<>();
        for (Path folder : files.folders()) {
            try (Stream<Path> all = Files.list(folder)) {
                for (Path file : all.filter(SpecLoader::isRead).toList()) {
                    String plain = plainText(file);
                    if (!Arrays.equals(plain.getBytes(StandardCharsets.UTF_8), Files.readAllBytes(file))) {
                        changed.put(file, plain);
                    }
                }
            }
        }
        return changed;
    }

    /** The plain text of each module in a spec folder, by its file's name. */
    public static Map<String, String> modulesIn(Path folder) throws IOException {
        if (!Files.isRegularFile(folder.resolve("Raft.tla"))) {
            throw new IOException(folder + ": expected a copy of the spec folder, but it has no Raft.tla");
        }
        SpecFiles files = SpecFiles.in(folder);
        IgnoredEdits.check(files, files.root());
        return modules(files);
    }

    static Map<String, String> modules(SpecFiles files) throws IOException {
        Map<String, String> modules = new HashMap<>();
        for (Path file : files.modules()) {
            modules.putIfAbsent(String.valueOf(file.getFileName()), plainText(file));
        }
        return modules;
    }

    static String plainText(Path file) throws IOException {
        return plain(TextInput.read(file, MOST_BYTES), String.valueOf(file.getFileName()));
    }

    /** The plain text of a built-in module, configuration or plan; null if there is none with this name. */
    static @Nullable String builtInText(String file) throws IOException {
        for (String folder : List.of("spec/tla/", "replay/tla/", "spec/tla/proof/", "spec/tla/models/")) {
            try (InputStream in = SpecLoader.class.getResourceAsStream("/dev/checkedraft/" + folder + file)) {
                if (in != null) {
                    return plain(new String(TextInput.utf8(in).readAllBytes(), StandardCharsets.UTF_8), file);
                }
            }
        }
        return null;
    }

    private static String plain(String text, String name) {
        if (!(name.endsWith(".tla") || name.endsWith(".cfg")) || isPlain(text)) {
            return text;
        }
        TabAlignment.warnings(text, name).forEach(SpecLoader::warn);
        return new TlaText(text).text();
    }

    /** Prints a warning about the spec to standard error, unless it was printed before. */
    public static void warn(String warning) {
        if (WARNINGS.add(warning)) {
            System.err.println("raft: " + warning);
        }
    }

    private static boolean isPlain(String text) {
        return text.indexOf('\t') < 0
                && text.indexOf('\r') < 0
                && text.getBytes(StandardCharsets.UTF_8).length == text.length();
    }

    /** Whether this is a module, configuration or plan. Excludes the files of editors and file systems, such as "._Raft.tla". */
    private static boolean isRead(Path file) {
        return String.valueOf(file.getFileName()).matches("\\w[^#]*\\.(tla|cfg|json)") && Files.isRegularFile(file);
    }
}
