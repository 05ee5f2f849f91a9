package dev.checkedraft.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.threads.ThreadedCore.Flaw;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the multi-threaded core of this project: it conforms, and injected flaws are found. */
@Tag("real-time") // threads with election timeouts
class ThreadedRunTest {
    private static ThreadedReport run(Faults faults, Flaw flaw, int rounds) throws IOException {
        return new ThreadedRun(faults, 3, 7, 60, () -> new ThreadedCore(flaw)).live(rounds);
    }

    @Test
    void correctRaftConforms() throws IOException {
        ThreadedReport report = run(Faults.CRASHES, Flaw.NONE, 24).mustConform();
        assertTrue(report.acknowledged() > 0, () -> String.join("\n", report.lines()));
    }

    @ParameterizedTest
    @EnumSource
    void correctRaftConformsUnderAllFaults(Faults faults) throws IOException {
        run(faults, Flaw.NONE, 60).mustConform();
    }

    @Test
    void findsWrongValues() throws IOException {
        ThreadedReport report = run(Faults.CALM, Flaw.WRONG_VALUES, 1);
        assertTrue(report.wrong().get(0).contains(" where n"), () -> String.join("\n", report.lines()));
        assertThrows(AssertionError.class, report::mustConform);
    }

    @Test
    void findsEarlyCommit() throws IOException {
        ThreadedReport report = run(Faults.CALM, Flaw.EARLY_COMMIT, 1);
        assertThrows(AssertionError.class, report::mustConform);
        assertEquals(report.wrong(), report.failures(name -> true));
    }
}
