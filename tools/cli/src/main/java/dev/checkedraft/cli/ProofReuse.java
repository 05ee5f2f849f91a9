package dev.checkedraft.cli;

import dev.checkedraft.report.ErrorText;
import dev.checkedraft.spec.proof.ProofCache;
import dev.checkedraft.spec.proof.ProofVerdict;
import dev.checkedraft.text.PrintableText;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.checkerframework.checker.nullness.qual.Nullable;
import picocli.CommandLine.Option;

/**
 * The {@code --fresh} option, and a command's access to the proof cache. The cache is enabled by two system properties,
 * which only the launcher of a source checkout sets.
 */
final class ProofReuse {
    @Option(names = "--fresh", description = "prove every obligation, even if an earlier run has proved it")
    private boolean fresh;

    private boolean isOpened;
    private @Nullable ProofCache cache;
    private long reused;
    private long total;

    /** The cache; null if there is none. Z3 must be available. */
    @Nullable
    ProofCache cache() {
        String directory = System.getProperty("raft.proofCache", "");
        String secret = System.getProperty("raft.proofCacheKey", "");
        if (!isOpened && !fresh && !directory.isEmpty() && !secret.isEmpty()) {
            isOpened = true;
            try {
                cache = ProofCache.open(Path.of(directory), Path.of(secret));
            } catch (IOException | InvalidPathException e) {
                System.err.println("raft: continuing without the proof cache, which cannot be opened: "
                        + PrintableText.of(ErrorText.message(e))
                        + "; make that writable, or set RAFT_PROOF_CACHE to an empty value to turn the cache off");
            }
        }
        return cache;
    }

    /** Counts a module's obligations, and how many of them came from the cache, for {@link #notice}. */
    void count(List<ProofVerdict> verdicts) {
        total += verdicts.size();
        reused += verdicts.stream().filter(ProofVerdict::isReused).count();
    }

    /** The notice for the report if obligations were reused from the cache; empty if none were. */
    Optional<String> notice() {
        return reused == 0
                ? Optional.empty()
                : Optional.of(String.format(
                        Locale.ROOT,
                        "%,d of %,d obligations were reused from the proof cache: --fresh proves them again",
                        reused,
                        total));
    }
}
