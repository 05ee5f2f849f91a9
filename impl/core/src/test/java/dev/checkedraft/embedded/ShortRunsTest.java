package dev.checkedraft.embedded;

import org.junit.jupiter.api.Test;

/** A few runs of {@link ServerPropertyTest}, which are quick enough for mutation testing to repeat for each mutant. */
class ShortRunsTest {
    @Test
    void answersAreLinearizableAndBareQuorumCommits() {
        ServerPropertyTest.run(0, 25, ServerPropertyTest.CLOCK_ERROR);
    }
}
