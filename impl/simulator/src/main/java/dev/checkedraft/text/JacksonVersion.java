package dev.checkedraft.text;

import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.core.json.PackageVersion;

/** Checks that Jackson is recent enough. In a user's build, Maven prefers the user's Jackson version to this project's. */
public final class JacksonVersion {
    /** The first minor version of Jackson 2 that supports all the input limits that the trace readers set. */
    private static final int MINOR = 16;

    private JacksonVersion() {}

    /**
     * Checks the version of Jackson on the class path. Call this before creating a parser with input limits.
     *
     * @throws LinkageError if the version on the class path is too old
     */
    public static void check() {
        check(PackageVersion.VERSION);
    }

    static void check(Version found) {
        if (found.getMinorVersion() < MINOR) {
            throw new LinkageError("Checked Raft needs Jackson 2." + MINOR + " or later, but the class path has"
                    + " jackson-core " + found + ": declare a later jackson-core and jackson-databind in your build");
        }
    }
}
