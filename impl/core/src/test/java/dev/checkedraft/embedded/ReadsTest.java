package dev.checkedraft.embedded;

import static dev.checkedraft.embedded.Lab.assertDone;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.server.Answer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** What a successful read guarantees: its index, and how long a lease may serve it. */
class ReadsTest {
    @Test
    void indexOfLeaseReadCoversWhatAnyServerApplied() {
        Lab lab = new Lab(Caller.OPENS_RECORDS, "abc", 10);
        checkIndexes(lab);
        assertTrue(lab.server("a").status().hasLease());
    }

    @Test
    void indexOfConfirmedReadCoversWhatAnyServerApplied() {
        checkIndexes(new Lab(Caller.OPENS_RECORDS, "abc"));
    }

    private static void checkIndexes(Lab lab) {
        for (boolean isDiskHanging : List.of(false, true)) {
            lab.host("a").isDiskHanging = isDiskHanging;
            lab.propose("a", "x");
            lab.run(5);
            long applied = lab.host("b").machine.index();
            Answer read = lab.await("a", lab.server("a").readIndex());
            assertDone(read);
            assertTrue(1 < applied && applied <= read.index(), read + ", but b had applied " + applied);
        }
    }

    /** The product of this duration and drift, in nanoseconds, overflows a long. */
    @Test
    void longLeaseEndsOneDriftEarly() {
        AtomicLong clock = new AtomicLong();
        Lab lab = new Lab(
                Caller.OPENS_RECORDS,
                "abc",
                builder -> builder.leases(clock::get, Duration.ofSeconds(10), Duration.ofSeconds(1)));
        lab.run(5);
        lab.isolate("a");
        for (long millis : List.of(8_999L, 9_000L)) {
            clock.set(Duration.ofMillis(millis).toNanos());
            long read = lab.server("a").readIndex();
            lab.settle();
            assertEquals(millis < 9_000, lab.isDone("a", read), "after " + millis + " ms");
        }
    }
}
