package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.disk.MemoryStore;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.replica.Input.RaftMessage;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.Message.RequestVoteResponse;
import dev.checkedraft.options.PreVoting.PreVoteResponse;
import dev.checkedraft.options.Transfer.TimeoutNow;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * What the fields {@code round} and {@code lease} of a frame mean to the node n1. Nodes of earlier versions rely on the
 * same meaning: a promise lasts for 10 ticks, and a lease for 8.
 */
class PromisesTest {
    /** A clock's origin may be any. */
    private static final long ORIGIN = -500;

    private final List<Input.PeerMessage> sent = new ArrayList<>();
    private final List<Integer> answers = new ArrayList<>();
    private final Replica node;

    PromisesTest() throws StoreException {
        Config config = new Config("n1", List.of("n1", "n2", "n3"), 10, 20, 3, AppendSize.MAX_ENTRIES, 1);
        node = new Replica(config, new MemoryStore(), null, Replica.Parts.defaults(), sent::add, new Metrics());
    }

    /** Runs a turn at this time, and returns the messages of the core that it sends. */
    private List<RaftMessage> at(long time, Input... inputs) throws StoreException {
        List<Input> all = new ArrayList<>(List.of(inputs));
        all.add(0, new Input.Time(ORIGIN + time));
        sent.clear();
        node.turn(all);
        return sent.stream()
                .filter(RaftMessage.class::isInstance)
                .map(RaftMessage.class::cast)
                .toList();
    }

    private static RaftMessage heartbeat(long term, long round, long lease) {
        return new RaftMessage(new AppendEntries(term, "n2", "n1", 0, 0, List.of(), 0), round, lease);
    }

    private static RaftMessage response(long term, long round, long lease) {
        return new RaftMessage(new AppendEntriesResponse(term, "n1", "n2", true, 0), round, lease);
    }

    private static RaftMessage askForVote(long term, long lease) {
        return new RaftMessage(new RequestVote(term, "n3", "n1", 0, 0), 0, lease);
    }

    private static RaftMessage acknowledgement(long term, long round, long lease) {
        return new RaftMessage(new AppendEntriesResponse(term, "n2", "n1", true, 1), round, lease);
    }

    private Input read() {
        return new Input.Read("k", result -> answers.add(result.status()));
    }

    /** Lets n1 follow n2 in term 1, with a promise from time 10 to 20. */
    private void promise() throws StoreException {
        at(0);
        assertEquals(List.of(response(1, 3, 77)), at(10, heartbeat(1, 3, 77)));
    }

    /** Lets n1 lead term 2 from time 10, and returns the value {@code lease} of its first AppendEntries. */
    private long lead() throws StoreException {
        promise();
        List<RaftMessage> requests = at(10, new Input.LeadershipTransfer(new TimeoutNow(1, "n2", "n1")));
        assertEquals(List.of(1L, 1L), requests.stream().map(RaftMessage::lease).toList());
        return at(10, new RaftMessage(new RequestVoteResponse(2, "n2", "n1", true), 0))
                .get(0)
                .lease();
    }

    @Test
    void followerVotesOnlyAfterItsPromise() throws StoreException {
        promise();
        assertEquals(List.of(), at(19, askForVote(2, 0)));
        assertEquals(1, at(20, askForVote(2, 0)).size());
    }

    @Test
    void onlyTheLeaderThatHasThePromiseReleasesIt() throws StoreException {
        promise();
        assertEquals(List.of(), at(11, askForVote(3, 1)));
        assertEquals(1, at(11, askForVote(2, 1)).size());
    }

    @Test
    void followerStandsOnlyAfterItsPromiseHoweverFastItTicks() throws StoreException {
        promise();
        Input granted = new Input.PreVoteMessage(new PreVoteResponse(2, "n3", "n1", true));
        for (int tick = 0; tick < 50; tick++) {
            at(19, new Input.Tick(), granted);
        }
        assertEquals(1, node.core().currentTerm());
        assertEquals(0, at(20, new Input.Tick(), granted).get(0).lease());
        assertEquals(2, node.core().currentTerm());
    }

    @Test
    void startedNodeNeitherVotesNorPromisesForOnePromise() throws StoreException {
        assertEquals(List.of(response(1, 3, 0)), at(0, heartbeat(1, 3, 77)));
        assertEquals(List.of(), at(9, askForVote(2, 1)));
        assertEquals(1, at(10, askForVote(2, 0)).size());
    }

    @Test
    void nodeWithoutLeasesPromisesNothing() throws StoreException {
        node.turn(List.of(heartbeat(1, 3, 77)));
        assertEquals(List.of(response(1, 3, 0)), sent);
    }

    @Test
    void responseOfLaterTermConfirmsNothing() throws StoreException {
        at(0);
        at(10, heartbeat(2, 0, 0));
        RaftMessage refusal = at(10, heartbeat(1, 3, 77)).get(0);
        assertEquals(List.of(0L, 0L), List.of(refusal.round(), refusal.lease()));
    }

    @Test
    void leaseLastsForEightTicksFromItsStamp() throws StoreException {
        at(12, acknowledgement(2, 0, lead()));
        at(17, read());
        assertEquals(List.of(404), answers);
        long round = at(18, read()).get(0).round();
        assertTrue(round > 0 && answers.size() == 1);
        at(18, acknowledgement(2, round - 1, 0), acknowledgement(1, round, 0));
        assertEquals(1, answers.size());
        at(18, acknowledgement(2, round, 0));
        assertEquals(List.of(404, 404), answers);
    }

    @Test
    void stampFromTheFutureGivesNoLease() throws StoreException {
        at(10, acknowledgement(2, 0, lead() + 1), read());
        assertEquals(List.of(), answers);
    }

    @Test
    void leaderGivesUpItsLeaseWithTimeoutNow() throws StoreException {
        at(10, acknowledgement(2, 0, lead()), new Input.TransferLeadership("n2", result -> {}), new Input.Tick());
        assertTrue(sent.stream().anyMatch(Input.LeadershipTransfer.class::isInstance));
        at(10, read());
        assertEquals(List.of(), answers);
    }
}
