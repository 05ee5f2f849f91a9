package dev.checkedraft.drive;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.schedule.Decision;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/** What each node of a run got and did, as its own answers say. It decides no verdict: reports explain findings with it. */
public final class RunHistory {
    /** A value that a state machine has applied; empty for a no-op. */
    public record Applied(long index, String value) {}

    /**
     * What a node says of itself.
     *
     * @param isReported false if the term and the role are guesses
     * @param commitIndex -1 if it is unknown
     * @param vote empty for nobody; null if it is unknown
     * @param snapshotEnd up to this index, the log is only known from a snapshot
     */
    public record State(
            boolean isReported,
            long term,
            boolean leads,
            long commitIndex,
            @Nullable String vote,
            long snapshotEnd) {}

    /** One input, crash or start of a node. A step that is a recovery has many. */
    public static final class Moment {
        public final int node;
        /** Null for the first start, and for what a node does within the step of another. */
        public final @Nullable Decision decision;

        public final @Nullable NetworkMessage received;
        public final List<NetworkMessage> sent = new ArrayList<>(0);
        public final List<Applied> applied = new ArrayList<>(0);

        private int step;
        private State state = new State(false, 0, false, -1, null, 0);
        private @Nullable LogChange log = null;

        private Moment(int step, int node, @Nullable Decision decision, @Nullable NetworkMessage received) {
            this.step = step;
            this.node = node;
            this.decision = decision;
            this.received = received;
        }

        public int step() {
            return step;
        }

        /** The node's state afterwards. */
        public State state() {
            return state;
        }

        /** How the node's log has changed; null if it has not. */
        public @Nullable LogChange log() {
            return log;
        }
    }

    private final List<Moment> moments = new ArrayList<>();
    /** The log of each node after its last moment. */
    private final Map<Integer, List<Entry>> logs = new HashMap<>();

    private Moment current = new Moment(0, 0, null, null);
    /** The node of the current moment; null if that has ended. */
    private @Nullable DrivenNode acting = null;

    private long writes = 0;
    private long syncs = 0;

    /** Begins a moment, and ends the one before. */
    void begin(int step, DrivenNode node, @Nullable Decision decision, @Nullable NetworkMessage received) {
        end();
        current = new Moment(step, node.number, decision, received);
        acting = node;
    }

    void sent(NetworkMessage message) {
        current.sent.add(message);
    }

    public void applied(long index, String value) {
        current.applied.add(new Applied(index, value));
    }

    public void wrote() {
        writes++;
    }

    public void synced() {
        syncs++;
    }

    void end() {
        DrivenNode node = acting;
        if (node == null) {
            return;
        }
        acting = null;
        List<Entry> before = logs.computeIfAbsent(node.number, first -> new ArrayList<>());
        List<Entry> now = node.log();
        if (!before.equals(now)) {
            int same = 0;
            while (same < Math.min(before.size(), now.size())
                    && before.get(same).equals(now.get(same))) {
                same++;
            }
            List<Entry> rest = List.copyOf(now.subList(same, now.size()));
            current.log = new LogChange(same + 1, rest);
            before.subList(same, before.size()).clear();
            before.addAll(rest);
        }
        current.state = node.described();
        moments.add(current);
    }

    /** Makes a step and all later ones a single step. */
    void mergeSteps(int number) {
        for (int k = moments.size() - 1; k >= 0 && moments.get(k).step > number; k--) {
            moments.get(k).step = number;
        }
    }

    public List<Moment> moments() {
        return moments;
    }

    /** The records that all servers of an existing Raft have written. */
    public long writes() {
        return writes;
    }

    public long syncs() {
        return syncs;
    }

    /**
     * The moments in which a message arrives more often than it was sent.
     *
     * @return for each, the step in which the message first arrived
     */
    public Map<Moment, Integer> repeats() {
        Map<Moment, Integer> repeats = new HashMap<>();
        Map<Object, Integer> copies = new HashMap<>();
        Map<Object, Integer> firstSteps = new HashMap<>();
        for (Moment moment : moments) {
            NetworkMessage message = moment.received;
            if (message != null) {
                Integer first = firstSteps.putIfAbsent(message.content(), moment.step);
                int left = copies.getOrDefault(message.content(), 0);
                copies.put(message.content(), Math.max(0, left - 1));
                if (left == 0 && first != null) {
                    repeats.put(moment, first);
                }
            }
            moment.sent.forEach(sent -> copies.merge(sent.content(), 1, Integer::sum));
        }
        return repeats;
    }
}
