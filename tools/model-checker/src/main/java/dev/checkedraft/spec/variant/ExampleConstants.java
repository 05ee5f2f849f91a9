package dev.checkedraft.spec.variant;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.substitute.NotEvaluated;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** Finds values for the constants of an edited Raft.tla that satisfy all its ASSUMEs, as the random walks do. */
public final class ExampleConstants {
    private ExampleConstants() {}

    /** The interface to the package {@code search}, which runs in a class loader of its own. */
    public interface Finder {
        /**
         * Returns the values by constant name.
         *
         * @throws IllegalArgumentException if it finds none
         */
        Map<String, String> find(PropertiesModule properties);
    }

    /**
     * Returns values in TLA+, by constant name, for which TLC has evaluated all ASSUMEs to TRUE.
     *
     * @throws IOException if the spec cannot be read, or no values are found; the message is one line for the user
     */
    public static Map<String, String> find(SpecFiles spec) throws IOException {
        Path folder = spec.copy().root();
        try {
            PropertiesModule properties = PropertiesModule.adapt(WalkedSpec.RAFT, spec.root(), folder);
            Object finder = VariantCheck.load("ConstantsFinder", folder, WalkedSpec.RAFT.properties(), properties);
            return ((Finder) finder).find(properties);
        } catch (IllegalArgumentException | NotEvaluated e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            Cleanup.delete(folder);
        }
    }
}
