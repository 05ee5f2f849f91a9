package dev.checkedraft.embedded;

import static dev.checkedraft.embedded.Lab.assertDone;
import static dev.checkedraft.embedded.Lab.names;
import static dev.checkedraft.embedded.TimedCluster.TICK;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.embedded.TimedCluster.Hardware;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The README's timing requirement: a minimum election timeout of two fsyncs and a round trip, times two. In ticks.
 *
 * <p>A vote takes the candidate's fsync, a round trip and the voter's fsync. The required timeout is twice that,
 * because each fsync may wait for an earlier one.
 */
class ElectionTimingTest {
    private int timeout;

    private TimedCluster cluster(int fsync, int roundTrip, int seed) {
        timeout = 2 * (2 * fsync + roundTrip);
        return new TimedCluster(
                new Random(seed),
                Caller.OPENS_RECORDS,
                new Hardware(fsync * TICK, roundTrip * TICK / 2, 100, 0),
                names(seed % 2 == 0 ? "abc" : "abcde"),
                builder -> builder.electionTimeout(timeout, 2 * timeout));
    }

    private static void restartAll(TimedCluster cluster) {
        for (Host host : cluster.running()) {
            host.crash();
            cluster.start(host);
        }
    }

    private void assertCommitsSoon(TimedCluster cluster) {
        cluster.runFor(12L * timeout * TICK);
        assertDone(cluster.await(cluster.leader(), cluster.clients.write(cluster.leader(), 100)));
    }

    @ParameterizedTest
    @CsvSource({"2, 1", "10, 0", "0, 20", "10, 20", "30, 1"})
    void sufficientTimeoutSurvivesARestartAndALeaderCrash(int fsync, int roundTrip) {
        for (int seed = 0; seed < 4; seed++) {
            TimedCluster cluster = cluster(fsync, roundTrip, seed);
            restartAll(cluster);
            assertDoesNotThrow(() -> assertCommitsSoon(cluster), "restart, seed " + seed);
            cluster.leader().crash();
            assertDoesNotThrow(() -> assertCommitsSoon(cluster), "failover, seed " + seed);
        }
    }

    @Test
    void electionsLivelockIfAnFsyncTakesTheElectionTimeout() {
        TimedCluster cluster = cluster(10, 0, 0);
        timeout = 10;
        restartAll(cluster);
        cluster.load(100, TICK);
        cluster.runFor(1200 * TICK);
        assertEquals(List.of(), cluster.writesDone);
        assertTrue(cluster.host("a").server.status().term() > 30);
    }
}
