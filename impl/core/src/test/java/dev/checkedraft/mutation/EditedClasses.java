package dev.checkedraft.mutation;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Edits, compiles and loads classes, for tests that inject bugs. The originals stay loaded beside the edited copies. */
public final class EditedClasses extends ClassLoader {
    static {
        registerAsParallelCapable();
    }

    /**
     * Classes that do not depend on those with Raft's logic, where most bugs are planted. All loaders share them,
     * so the spec is read only once.
     */
    private static final Pattern SHARED =
            Pattern.compile("dev\\.checkedraft\\.((replay\\.(eval|tlc)|spec|trace)\\.|core\\."
                    + "(Action|DurableState|Entry|HardState|InstallSnapshot|LogChange|Message|MessageKind"
                    + "|NamedFields|Quorum|RaftState|Ready|Snapshot|Voters)\\b)");

    private final Predicate<String> isReloaded;
    private final List<Path> folders;

    /**
     * @param isReloaded selects the classes that get a new copy: the edited ones, and all that must refer to those
     * @param folders class folders, which take precedence over the class path
     */
    public EditedClasses(Predicate<String> isReloaded, Path... folders) {
        super(EditedClasses.class.getClassLoader());
        this.isReloaded = isReloaded;
        this.folders = List.of(folders);
    }

    /** Whether a class needs a new copy after an edit of Raft's logic. */
    public static boolean dependsOnCore(String name) {
        return name.startsWith("dev.checkedraft.") && !SHARED.matcher(name).lookingAt();
    }

    /** Replaces text that must occur exactly once in a file's source. */
    public static String replaceOnce(String file, String source, String find, String replacement) {
        int at = source.indexOf(find);
        if (find.isEmpty() || at < 0 || at != source.lastIndexOf(find)) {
            throw new IllegalArgumentException(file + " does not contain this line exactly once: "
                    + find.lines().findFirst().orElse(""));
        }
        return source.replace(find, replacement);
    }

    /**
     * Compiles sources from any packages against the class path, and returns the output folder.
     *
     * @param sources the text of each file, by its name or relative path
     */
    public static Path compile(Map<String, String> sources, Path output) throws IOException {
        Files.createDirectories(output);
        List<Source> units = new ArrayList<>();
        sources.forEach((file, text) -> units.add(new Source(file, text)));
        String classPath = System.getProperty("java.class.path");
        List<String> options = List.of("-proc:none", "-parameters", "-cp", classPath, "-d", output.toString());
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter errors = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            if (!compiler.getTask(errors, files, null, options, null, units).call()) {
                throw new IllegalArgumentException(output.getFileName() + " does not compile:\n" + errors);
            }
        }
        return output;
    }

    private static final class Source extends SimpleJavaFileObject {
        private final String text;

        Source(String file, String text) {
            super(URI.create("string:///" + file), Kind.SOURCE);
            this.text = text;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!isReloaded.test(name)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : reload(name);
        }
    }

    private Class<?> reload(String name) throws ClassNotFoundException {
        try (InputStream in = open(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = in.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private @Nullable InputStream open(String file) throws IOException {
        for (Path folder : folders) {
            if (Files.exists(folder.resolve(file))) {
                return Files.newInputStream(folder.resolve(file));
            }
        }
        return getParent().getResourceAsStream(file);
    }

    @Override
    public String toString() {
        return folders.toString();
    }
}
