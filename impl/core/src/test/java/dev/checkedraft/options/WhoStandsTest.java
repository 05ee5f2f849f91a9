package dev.checkedraft.options;

import static dev.checkedraft.options.Servers.among;
import static dev.checkedraft.options.Servers.names;
import static dev.checkedraft.options.Servers.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Reconfiguration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server without a vote is elected if no voter can win, and only then: with plain ticks, and with PreVote. */
@SuppressWarnings("deprecation") // the deprecated classes must keep working
class WhoStandsTest {
    private static final int SEEDS = 30;

    /** a needs d, whose last entry is newer; c needs a, whose log is longer; d does not know that a counts on it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void learnerThatAloneCanWinIsElected(boolean usesPreVote) {
        for (int seed = 1; seed <= SEEDS; seed++) {
            Servers servers = new Servers("abcd", "abc", seed);
            servers.send(servers.node("a").startElection(), among("abcd"));
            Reconfiguration.changeVoters(servers.node("a"), voters("abcd"));
            servers.send(
                    servers.node("b").startElection(),
                    among("bcd").and(m -> !(m instanceof AppendEntries && m.to().equals("c"))));
            servers.restart("a");

            assertTrue(servers.elect("acd", usesPreVote), "seed " + seed);
        }
    }

    /** No server that is up takes itself for a voter, though a and b are a quorum of the committed voters. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void serversThatAreBeingRemovedWakeTheLearner(boolean usesPreVote) {
        Servers servers = new Servers("abcd", "abc", 1);
        servers.send(servers.node("a").startElection(), among("abc"));
        Reconfiguration.changeVoters(servers.node("a"), voters("bc"));
        servers.send(servers.node("b").startElection(), among("bc"));
        Reconfiguration.changeVoters(servers.node("b"), voters("ac"));
        servers.send(
                servers.node("c").startElection(),
                m -> m.type().startsWith("RequestVote") || among("cd").test(m));
        servers.restart("ab");

        assertTrue(servers.elect("abd", usesPreVote));
    }

    /** After a restart, no server knows that the last change is committed. e never had a vote, and d has lost it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restartElectsNoLearner(boolean usesPreVote) {
        for (int seed = 1; seed <= SEEDS; seed++) {
            Servers servers = restartedAfterChange(seed);
            for (int tick = 0; tick < 200 + seed; tick++) {
                servers.tick("e", usesPreVote);
            }
            assertEquals(1, servers.node("e").currentTerm());

            assertTrue(servers.elect("abcde", usesPreVote));
            assertFalse(servers.led.contains("d") || servers.led.contains("e"), "seed " + seed + ": " + servers.led);
        }
    }

    @Test
    void onlyServerOfTheLastTwoConfigurationsHasVote() {
        Servers servers = restartedAfterChange(1);

        assertTrue(Reconfiguration.hasVote(servers.node("d")));
        assertFalse(Reconfiguration.hasVote(servers.node("e")));
    }

    private static Servers restartedAfterChange(int seed) {
        Servers servers = new Servers("abcde", "abcd", seed);
        RaftNode a = servers.node("a");
        servers.send(a.startElection(), m -> true);
        servers.send(Reconfiguration.changeVoters(a, voters("abc")), m -> true);
        servers.restart("abcde");
        servers.led.clear();
        return servers;
    }

    /** The learner refuses both voters for their logs, but they can elect each other. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void learnerWithTheBestLogLeavesTheElectionToVoters(boolean usesPreVote) {
        for (int seed = 1; seed <= SEEDS; seed++) {
            Servers servers = new Servers("abcd", "abc", seed);
            servers.send(servers.node("a").startElection(), m -> true);
            servers.send(servers.node("a").propose("x"), among("ad"));
            servers.led.clear();
            for (int tick = 0; tick < 200; tick++) {
                servers.tick("d", usesPreVote);
            }

            assertTrue(servers.elect("bcd", usesPreVote));
            assertTrue(Set.copyOf(names("bc")).containsAll(servers.led), "seed " + seed + ": " + servers.led);
        }
    }
}
