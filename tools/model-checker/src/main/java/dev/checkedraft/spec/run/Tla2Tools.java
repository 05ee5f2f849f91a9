package dev.checkedraft.spec.run;

import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.zip.ZipFile;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Finds the jar that contains TLC. */
final class Tla2Tools {
    /** The system property that selects another tla2tools.jar. */
    static final String PROPERTY = "raft.tla2tools";

    private static final String TLC = "tlc2/TLC.class";

    private Tla2Tools() {}

    /**
     * Finds the jar: the given one, the one in the system property {@value #PROPERTY}, or the one on the class path.
     * None of its classes is loaded, because TLC keeps global state.
     *
     * @throws IOException if there is no such jar, or it does not contain TLC
     */
    static Path find(@Nullable Path given) throws IOException {
        String property = System.getProperty(PROPERTY);
        if (given != null) {
            return checked(given);
        } else if (property != null) {
            return checked(Path.of(property));
        }
        URL url = ClassLoader.getSystemResource(TLC);
        if (url == null || !url.getProtocol().equals("jar")) {
            throw new NoSuchFileException("tla2tools.jar", null, "cannot find a TLC jar on the class path");
        }
        return SpecFiles.path(((JarURLConnection) url.openConnection()).getJarFileURL());
    }

    /** Whether {@link #find} falls back to the jar on the class path. */
    static boolean isBundled(@Nullable Path given) {
        return given == null && System.getProperty(PROPERTY) == null;
    }

    private static Path checked(Path jar) throws IOException {
        if (!Files.isRegularFile(jar)) {
            throw new NoSuchFileException(jar.toString(), null, "no such tla2tools.jar");
        }
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            if (zip.getEntry(TLC) == null) {
                throw new IOException(jar + ": this jar does not contain TLC");
            }
        }
        return jar.toAbsolutePath();
    }
}
