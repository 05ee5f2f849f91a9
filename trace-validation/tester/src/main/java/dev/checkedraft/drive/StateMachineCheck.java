package dev.checkedraft.drive;

import dev.checkedraft.core.Entry;
import dev.checkedraft.drive.CommittedLog.Comparison;
import dev.checkedraft.drive.CommittedLog.Differs;
import dev.checkedraft.drive.CommittedLog.Unknown;
import dev.checkedraft.drive.ValueEncoding.Mismatch;
import dev.checkedraft.port.JsonFields;
import dev.checkedraft.safety.rules.Checked;
import dev.checkedraft.safety.rules.Checked.Subject;
import dev.checkedraft.safety.rules.UncheckedReasons;
import dev.checkedraft.schedule.NodeIds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Checks that all state machines apply the values of the committed log, in its order, and that reads see them. */
public final class StateMachineCheck {
    /** The finding for an applied value that differs from another node's, or from the log's. */
    public static final String DIFFERENT_VALUES = "DifferentValues";

    /** The finding for a node that skips a committed value. */
    public static final String SKIPPED_VALUE = "SkippedValue";

    private static final Read NO_READ = new Read(0, 0);

    /** A longer gap is not checked, since the node evidently numbers its entries differently. */
    private static final int MAX_SKIPPED = 10_000;

    /**
     * A problem with an applied value.
     *
     * @param text a description, to follow the server's name
     * @param loss the name of the finding if a committed value is lost; otherwise null
     */
    public record Problem(String text, @Nullable String loss) {
        public boolean isLoss() {
            return loss != null;
        }
    }

    /** @param value null if the node skipped the index */
    private record FirstApplied(@Nullable String value, int node) {
        boolean isNoOp() {
            return value == null || value.isEmpty();
        }
    }

    /** For each index, the value that was first applied there. */
    private final Map<Long, FirstApplied> applied = new HashMap<>();

    /** For each node, the last index that it has applied since it started; 0 if none. */
    private final long[] last;
    /** For each node, the highest index applied or installed in any incarnation. */
    private final long[] highest;
    /** For each node, the highest index at which it has applied a client's value since it started; 0 if none. */
    private final long[] highestValue;

    /** The last index at which any node has applied a client's value. */
    private long lastValue = 0;

    /** The node that received a read, and {@link #lastValue} at that time. */
    private record Read(int node, long needed) {}

    private final Map<String, Read> reads = new HashMap<>();
    /** Whether nodes may load snapshots. */
    private boolean hasSnapshots;

    private boolean hidesSnapshots = false;
    /** For each node, the last index of any snapshot that it may have loaded, as far as descriptions show that. */
    private final long[] snapshotEnds;
    /** For each node, the ends of the snapshots that have arrived, except those that it has rejected for their terms. */
    private final Map<Integer, List<Long>> offers = new HashMap<>();
    /** For each node, the last index that a message without a description may have brought. */
    private final long[] hiddenEnds;
    /** For each node, the last index that any message may have brought in a snapshot, even in a rejected one. */
    private final long[] arrivedEnds;

    private final Checked checked = new Checked();

    final CommittedLog committedLog = new CommittedLog();

    /** For each node, the snapshots that it has installed, and that its state machine may not have loaded yet. */
    private final Map<Integer, List<Snapshot>> installed = new HashMap<>();

    /** @param committed the node's commit index before; values up to there may still wait to be applied */
    private record Snapshot(long index, long committed) {}

    public StateMachineCheck(int nodes, boolean hasSnapshots) {
        this.hasSnapshots = hasSnapshots;
        highest = new long[nodes + 1];
        last = new long[nodes + 1];
        highestValue = new long[nodes + 1];
        snapshotEnds = new long[nodes + 1];
        hiddenEnds = new long[nodes + 1];
        arrivedEnds = new long[nodes + 1];
    }

    /** A node has written a snapshot, although the run may not have asked for any. */
    public void expectSnapshots() {
        hasSnapshots = true;
    }

    /** Nodes may load snapshots without any sign of that, since they report no states. */
    public void expectHiddenSnapshots() {
        hasSnapshots = true;
        hidesSnapshots = true;
    }

    public boolean hasSnapshots() {
        return hasSnapshots;
    }

    Checked checked() {
        return checked;
    }

    /** A node's state machine may get the values up to an index without applying them, as from a snapshot. */
    public void mayHave(int node, long index) {
        snapshotEnds[node] = Math.max(snapshotEnds[node], index);
    }

    /** Records a value that a durable state machine may have applied just before a crash. */
    public void mayHaveApplied(int node, long index) {
        highest[node] = Math.max(highest[node], index);
    }

    /** A snapshot up to an index arrives at a node. */
    void isOffered(int node, long index) {
        offers.computeIfAbsent(node, first -> new ArrayList<>()).add(index);
        arrivedEnds[node] = Math.max(arrivedEnds[node], index);
    }

    /** The node rejects that snapshot, because its sender's term is over. */
    void refuses(int node, long index) {
        offers.computeIfAbsent(node, first -> new ArrayList<>()).remove(Long.valueOf(index));
    }

    /** The end of the longest snapshot that has arrived at a node, and ends before an index. */
    private long offeredBefore(int node, long index) {
        return offers.getOrDefault(node, List.of()).stream()
                .filter(end -> end < index)
                .reduce(0L, Math::max);
    }

    /** The last index that a node's state machine may ever have had. No snapshot that it sends now has more. */
    long reach(int node) {
        long known = Math.max(highest[node], snapshotEnds[node]);
        return Math.max(known, Math.max(offeredBefore(node, Long.MAX_VALUE), hiddenEnds[node]));
    }

    /** A node gets a message that may be a snapshot, up to the {@link #reach} of its sender. */
    void mayGetSnapshot(int node, long reach) {
        hiddenEnds[node] = Math.max(hiddenEnds[node], reach);
        arrivedEnds[node] = Math.max(arrivedEnds[node], reach);
    }

    /** No snapshot that a node has got has a value beyond this index. */
    public long arrivedEnd(int node) {
        return arrivedEnds[node];
    }

    /** The last index at which any node has applied a client's value; 0 if there is none. */
    long lastValueIndex() {
        return lastValue;
    }

    /** Whether this is the last value that any node has applied. */
    boolean isLastValue(String value) {
        FirstApplied first = applied.get(lastValue);
        return first != null && value.equals(first.value);
    }

    /** The last index that a node has applied since it started; 0 if none. */
    long lastApplied(int node) {
        return last[node];
    }

    public void restarted(int node) {
        last[node] = 0;
        highestValue[node] = 0;
        installed.remove(node);
    }

    /** Records that a node's state machine starts with exactly the values up to this index. */
    public void startsWith(int node, long index) {
        highest[node] = index;
    }

    /**
     * The node installed a snapshot, which includes everything up to this index. Its state machine may first apply values
     * that were committed before. If it had applied more, it may keep its state, or go back to the snapshot and apply
     * the later values again.
     */
    public void tookSnapshot(int node, long index, long committedBefore) {
        highest[node] = Math.max(highest[node], index);
        installed.computeIfAbsent(node, first -> new ArrayList<>()).add(new Snapshot(index, committedBefore));
    }

    /** The index after which a node's state machine continues with this one. Forgets the snapshots that it has loaded. */
    private long continuesAfter(int node, long index) {
        long before = last[node];
        Iterator<Snapshot> snapshots = installed.getOrDefault(node, List.of()).iterator();
        while (snapshots.hasNext()) {
            Snapshot snapshot = snapshots.next();
            if (before < index && index <= Math.min(snapshot.index, snapshot.committed)) {
                break;
            }
            before = index <= before ? snapshot.index : Math.max(before, snapshot.index);
            snapshots.remove();
        }
        return before;
    }

    /**
     * Checks an applied value. Returns null if nothing is wrong.
     *
     * @param value null if the node says that it has gone past the index without applying anything
     */
    public @Nullable Problem onApply(int node, long index, @Nullable String value, long commitIndex) {
        long before = continuesAfter(node, index);
        // After a start, a state machine may be durable, or be restored from a snapshot of its own.
        long had = before > 0 ? before : highest[node];
        // The first value that it applies shows which of these it is.
        long restorable = highestValue[node] == 0 ? highest[node] : highestValue[node];
        last[node] = index;
        highest[node] = Math.max(highest[node], index);
        FirstApplied own = new FirstApplied(value, node);
        FirstApplied first = applied.putIfAbsent(index, own);
        if (!own.isNoOp()) {
            highestValue[node] = Math.max(highestValue[node], index);
            if (first == null || first.value == null) {
                applied.put(index, own);
                lastValue = Math.max(lastValue, index);
            }
        }
        Problem problem = null;
        // A node that applies a value of a snapshot shows that it has not loaded that one.
        long offered = offeredBefore(node, index);
        boolean isFar = index - MAX_SKIPPED > Math.max(had, Math.max(snapshotEnds[node], offered)) + 1;
        String uncheckedReason = isFar ? UncheckedReasons.FAR_ADVANCE : Checked.FULLY;
        if (first != null && !(first.isNoOp() ? own.isNoOp() : Objects.equals(value, first.value))) {
            String other = first.value == null ? "nothing" : text(first.value);
            String loss = first.value == null || value == null ? SKIPPED_VALUE : DIFFERENT_VALUES;
            String when = first.node == node ? " earlier" : "";
            problem = problem(index, value, "where " + NodeIds.name(first.node) + " applied " + other + when, loss);
        } else if (index <= before) {
            problem = problem(index, value, "but had already applied index " + before, null);
        }
        Problem againstLog = null;
        for (long skipped = Math.max(had + 1, index - MAX_SKIPPED);
                skipped < index && (problem == null || !problem.isLoss());
                skipped++) {
            boolean mayHaveIt = skipped <= Math.max(snapshotEnds[node], restorable);
            boolean isHidden = !mayHaveIt && (skipped <= offered || (hasSnapshots && skipped <= hiddenEnds[node]));
            FirstApplied left = mayHaveIt || isHidden
                    ? applied.get(skipped)
                    : applied.putIfAbsent(skipped, new FirstApplied(null, node));
            if (left != null && !left.isNoOp()) {
                String why = "but skipped " + text(left.value) + " at index " + skipped;
                uncheckedReason = !isHidden
                        ? uncheckedReason
                        : skipped <= offered ? UncheckedReasons.OFFERED_SNAPSHOT : UncheckedReasons.HIDDEN_SNAPSHOT;
                if (!mayHaveIt && !isHidden) {
                    problem = problem(index, value, why, SKIPPED_VALUE);
                } else if (problem == null && before > 0) {
                    problem = problem(index, value, why, null);
                }
            } else if (!mayHaveIt && !isHidden && againstLog == null) {
                Comparison gap = committedLog.compare(node, skipped, null);
                if (gap instanceof Differs differs) {
                    String why = "but skipped " + text(differs.committed()) + ", which the committed log has at index ";
                    againstLog =
                            problem(index, value, why + skipped + committedLog.describeOffset(skipped), SKIPPED_VALUE);
                } else if (gap.equals(CommittedLog.IN_BATCH)) {
                    uncheckedReason = CommittedLog.IN_BATCH.reason();
                }
            }
        }
        Comparison comparison = committedLog.compare(node, index, value);
        if (comparison instanceof Differs differs && againstLog == null) {
            String why =
                    "where the committed log has " + text(differs.committed()) + committedLog.describeOffset(index);
            againstLog = problem(index, value, why, value == null ? SKIPPED_VALUE : DIFFERENT_VALUES);
        } else if (comparison instanceof Unknown unknown && uncheckedReason.equals(Checked.FULLY)) {
            uncheckedReason = unknown.reason();
        }
        if (againstLog == null && value != null) {
            againstLog = replacement(index, value);
        }
        if (againstLog != null && (problem == null || !problem.isLoss())) {
            problem = againstLog;
        }
        if (value == null) {
            return problem != null && problem.isLoss() ? problem : null;
        }
        checked.count(Subject.APPLIED, 1, uncheckedReason);
        return problem == null && index > commitIndex
                ? problem(index, value, "but its commitIndex is " + commitIndex, null)
                : problem;
    }

    /** Checks whether this value or an earlier one has turned out to be wrong, not merely encoded. */
    private @Nullable Problem replacement(long index, String value) {
        Mismatch wrong = committedLog.takeReplacement();
        if (wrong == null) {
            return null;
        }
        String earlier = wrong.index() == index
                ? ""
                : "but " + NodeIds.name(wrong.node()) + " had applied " + text(wrong.applied()) + " at index "
                        + wrong.index() + ", ";
        String rule = wrong.committed().isEmpty() ? "a no-op as \"\", or omit it" : "values exactly as proposed";
        String why = earlier + "where the committed log has " + text(wrong.committed())
                + committedLog.describeOffset(wrong.index()) + "; an adapter must report " + rule;
        return problem(index, value, why, DIFFERENT_VALUES);
    }

    private static Problem problem(long index, @Nullable String value, String why, @Nullable String loss) {
        String action = value == null ? "skipped" : "applied " + text(value) + " at";
        return new Problem(action + " index " + index + ", " + why, loss);
    }

    private static String text(@Nullable String value) {
        return value == null || value.isEmpty() ? "a no-op" : JsonFields.shorten(value);
    }

    void onReadStart(String read, int node) {
        reads.put(read, new Read(node, lastValue));
    }

    /** Whether the client sent the read to this node, as opposed to a node that forwarded it. */
    boolean wasSubmittedTo(String read, int node) {
        return reads.getOrDefault(read, NO_READ).node == node;
    }

    /** Whether the entries up to an index include all values applied before the read began. */
    boolean covers(String read, long index) {
        return index >= reads.getOrDefault(read, NO_READ).needed;
    }

    /**
     * Describes an applied value that a read misses; null if the read is not stale.
     *
     * @param index the read may reflect the entries up to here, even if they were not reported as applied
     */
    @Nullable
    String missedValue(String read, int node, long index) {
        long has = Math.max(Math.max(index, snapshotEnds[node]), Math.max(last[node], highestValue[node]));
        long needed = reads.getOrDefault(read, NO_READ).needed;
        FirstApplied missed = has >= needed ? null : applied.get(needed);
        String uncheckedReason = reads.containsKey(read) ? Checked.FULLY : UncheckedReasons.UNREQUESTED_READ;
        // A state machine may be durable, or be restored from a snapshot, without reporting that.
        boolean mayHaveKept = highest[node] >= needed && highestValue[node] == 0;
        boolean isOffered = needed <= offeredBefore(node, Long.MAX_VALUE);
        boolean mayHaveIt =
                missed != null && (mayHaveKept || isOffered || (hidesSnapshots && needed <= hiddenEnds[node]));
        if (mayHaveIt) {
            uncheckedReason = mayHaveKept
                    ? UncheckedReasons.KEPT_VALUES
                    : isOffered ? UncheckedReasons.OFFERED_SNAPSHOT : UncheckedReasons.HIDDEN_SNAPSHOT;
        }
        checked.count(Subject.READS, 1, uncheckedReason);
        return missed == null || mayHaveIt
                ? null
                : text(missed.value) + " at index " + needed + ", which " + NodeIds.name(missed.node)
                        + " had applied before the read arrived";
    }

    /** Whether a log has the last applied value, or a snapshot placeholder at its index. */
    boolean hasLastValue(List<Entry> log) {
        FirstApplied first = applied.get(lastValue);
        if (first == null || log.size() < lastValue) {
            return first == null;
        }
        String own = log.get((int) lastValue - 1).value();
        return own.equals(first.value) || (own.isEmpty() && hasSnapshots);
    }
}
