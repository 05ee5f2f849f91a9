package dev.checkedraft.kernel;

import static dev.checkedraft.kernel.Preconditions.require;
import static java.lang.Math.addExact;

import java.util.Map;
import java.util.TreeMap;

/**
 * Both sides of rejoining after disk loss. The server neither votes nor acknowledges entries until a leader has admitted
 * it and it has installed a sufficiently recent snapshot.
 */
public final class Admissions {
    /**
     * The conditions under which the leader of a term allows a server to rejoin.
     *
     * @param rejoinId the UUID of the rejoining process. An admission is not valid for any other process of that server
     * @param barrier the leader's next log index when it saw this ID. That entry postdates the disk loss, so no lost
     *     acknowledgement or vote covers it. Once the entry commits, no forgotten vote can elect a leader
     * @param promiseExpiry the time after which the leader's lease no longer depends on promises made before the loss
     */
    public record Admission(long term, String rejoinId, long barrier, long promiseExpiry) {}

    private final Node node;
    private final LeaseClock clock;
    private final Map<String, Admission> begun = new TreeMap<>();

    /** The minimum snapshot index with which this server may rejoin; 0 until it is admitted. */
    private long barrier = 0;

    Admissions(Node node, LeaseClock clock) {
        this.node = node;
        this.clock = clock;
    }

    // The rejoining server --------------------------------------------------------------------------------------------

    /** Asks a leader for admission or, once admitted, for a snapshot. */
    public void ask(long term, String leader) {
        String rejoinId = node.rejoinId;
        if (rejoinId != null) {
            node.outbox.send(new Body.Rejoin(term, node.id(), leader, rejoinId, barrier));
        }
    }

    /** Accepts the first admission for this process. Returns whether it did. */
    public boolean accept(Body.Admit m) {
        node.requireRecipient(m.to());
        if (barrier != 0 || !m.rejoinId().equals(node.rejoinId)) {
            return false;
        }
        barrier = m.barrier();
        return true;
    }

    public boolean acceptsSnapshot(long index) {
        return !node.isRejoining() || (barrier > 0 && index >= barrier);
    }

    // The leader ------------------------------------------------------------------------------------------------------

    /** Sets the conditions under which the sender may rejoin. Spec: NoteBarrier. */
    public Admission begin(Body.Rejoin m) {
        node.requireRecipient(m.to());
        require(node.isLeader(), "only a leader can admit a server");
        Admission admission =
                new Admission(node.term(), m.rejoinId(), addExact(node.lastIndex(), 1), clock.promiseExpiry());
        begun.put(m.from(), admission);
        return admission;
    }

    /** Admits a server if its conditions are met. Spec: Admit. */
    public void tryAdmit(String server) {
        Admission admission = begun.get(server);
        if (admission != null
                && node.isLeader()
                && admission.term() == node.term()
                && admission.barrier() <= node.durableCommitIndex()
                && clock.hasPassed(admission.promiseExpiry())) {
            node.outbox.send(new Body.Admit(node.term(), node.id(), server, admission.rejoinId(), admission.barrier()));
        }
    }
}
