package dev.checkedraft.spec.proof.lean.core;

import com.sun.source.tree.Tree;
import java.util.Locale;

/** Thrown for Java that the translator does not accept. {@link JavaSources#at} adds the source location. */
final class Unsupported extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the error for a construct, which {@code what} names with a noun phrase. */
    Unsupported(String what) {
        super(what);
    }

    static Unsupported syntax(Tree tree) {
        return new Unsupported(
                "this " + tree.getKind().name().toLowerCase(Locale.ROOT).replace('_', ' '));
    }

    static void require(boolean isSupported, String what) {
        if (!isSupported) {
            throw new Unsupported(what);
        }
    }
}
