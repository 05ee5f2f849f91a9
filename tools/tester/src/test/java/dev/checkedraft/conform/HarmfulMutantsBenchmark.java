package dev.checkedraft.conform;

import static dev.checkedraft.conform.MutantSearchTest.HARMFUL;
import static dev.checkedraft.conform.MutantSearchTest.NEEDS_MEMBERS;

import dev.checkedraft.conform.mutants.Mutants.Mutant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Generates the list of unsafe mutants for {@link MutantSearchTest}: those in which a test with twenty times the
 * default budget finds a safety violation. This takes hours.
 *
 * <p>{@code -Draft.budget=} sets another factor. Mutants are selected as in that test.
 */
class HarmfulMutantsBenchmark {
    @Test
    void addsHarmfulMutantsToList(@TempDir Path folder)
            throws IOException, InterruptedException, ReflectiveOperationException {
        MutantSearchTest.compile(folder);
        int budget = Integer.getInteger("raft.budget", 20);
        Set<String> lines = new TreeSet<>(Files.readAllLines(HARMFUL));
        for (Mutant mutant : MutantSearchTest.selected()) {
            boolean isListed = lines.contains(mutant.name()) || lines.contains(NEEDS_MEMBERS + mutant.name());
            if (!isListed && MutantSearchTest.test(mutant, true, 0, budget) != null) {
                boolean needsMembers = MutantSearchTest.test(mutant, false, 0, budget) == null;
                lines.add((needsMembers ? NEEDS_MEMBERS : "") + mutant.name());
                Files.write(HARMFUL, lines);
            }
        }
    }
}
