package dev.checkedraft.spec.manifest;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Reads files that are packaged in the jars. As in {@link Class#getResource}, a name is relative to the package of the
 * class {@code owner}, unless it begins with a slash.
 */
public final class Resources {
    private Resources() {}

    /** The contents of a resource; null if there is none with this name. */
    public static byte @Nullable [] find(Class<?> owner, String name) {
        try (InputStream in = owner.getResourceAsStream(name)) {
            return in == null ? null : in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * The contents of a resource that every build packages.
     *
     * @throws IllegalStateException if the resource is missing
     */
    public static byte[] bytes(Class<?> owner, String name) {
        byte[] contents = find(owner, name);
        if (contents == null) {
            throw new IllegalStateException("the resource " + name + " is missing: build or install raft again");
        }
        return contents;
    }

    /** Like {@link #bytes}, for text in UTF-8. */
    public static String text(Class<?> owner, String name) {
        return new String(bytes(owner, name), StandardCharsets.UTF_8);
    }
}
