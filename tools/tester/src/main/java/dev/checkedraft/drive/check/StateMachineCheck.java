package dev.checkedraft.drive.check;

import dev.checkedraft.core.Entry;
import dev.checkedraft.drive.check.CommittedLog.Comparison;
import dev.checkedraft.drive.check.CommittedLog.Differs;
import dev.checkedraft.drive.check.CommittedLog.Unknown;
import dev.checkedraft.drive.check.ValueEncoding.Mismatch;
import dev.checkedraft.port.ShortText;
import dev.checkedraft.safety.rules.Checked;
import dev.checkedraft.safety.rules.Checked.Subject;
import dev.checkedraft.safety.rules.UncheckedReasons;
import dev.checkedraft.schedule.NodeIds;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Checks that all state machines apply the committed log's values in order, and that reads are not stale. */
public final class StateMachineCheck {
    /** The name of the finding for an applied value that differs from another node's, or from the log's. */
    public static final String DIFFERENT_VALUES = "DifferentValues";

    /** The name of the finding for a node that skips a committed value. */
    public static final String SKIPPED_VALUE = "SkippedValue";

    private static final Read NO_READ = new Read(0, 0);

    /** The longest gap in applied indexes that is checked. A longer one suggests another numbering of entries. */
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

    /** The value that was first applied at an index, and by which node. The value is null for a skipped index. */
    private record FirstApplied(@Nullable String value, int node) {
        boolean isNoOp() {
            return value == null || value.isEmpty();
        }
    }

    /** For each index, the value that was first applied there. */
    private final Map<Long, FirstApplied> applied = new HashMap<>();

    /** For each node, the last index that it has applied since it started; 0 if none. */
    private final long[] lastApplied;
    /** For each node, the highest index applied or installed from a snapshot, across all restarts. */
    private final long[] highestEverApplied;
    /** For each node, the highest index at which it has applied a client's value since it started; 0 if none. */
    private final long[] highestValueIndex;

    private long lastValueIndex = 0;

    /** A read: the node that received it, and the index that it must reflect ({@link #lastValueIndex} on arrival). */
    private record Read(int node, long requiredIndex) {}

    private final Map<String, Read> reads = new HashMap<>();

    private final Checked checked = new Checked();

    private final CommittedLog committedLog = new CommittedLog();
    private final SnapshotBounds snapshots;

    public StateMachineCheck(int nodes, boolean hasSnapshots) {
        snapshots = new SnapshotBounds(hasSnapshots);
        highestEverApplied = new long[nodes + 1];
        lastApplied = new long[nodes + 1];
        highestValueIndex = new long[nodes + 1];
    }

    public CommittedLog committedLog() {
        return committedLog;
    }

    public SnapshotBounds snapshots() {
        return snapshots;
    }

    public Checked checked() {
        return checked;
    }

    /** Records an index that a durable state machine may have applied just before a crash. */
    public void mayHaveApplied(int node, long index) {
        highestEverApplied[node] = Math.max(highestEverApplied[node], index);
    }

    /** An upper bound on the last index of any snapshot that a node could send now. */
    public long maxSnapshotIndex(int node) {
        SnapshotBounds.Node bounds = snapshots.of(node);
        long known = Math.max(highestEverApplied[node], bounds.persisted);
        return Math.max(known, Math.max(bounds.offeredBefore(Long.MAX_VALUE), bounds.undescribed));
    }

    /** The last index at which any node has applied a client's value; 0 if there is none. */
    public long lastValueIndex() {
        return lastValueIndex;
    }

    /** Whether this is the last value that any node has applied. */
    public boolean isLastValue(String value) {
        FirstApplied first = applied.get(lastValueIndex);
        return first != null && value.equals(first.value);
    }

    public long lastApplied(int node) {
        return lastApplied[node];
    }

    public void restarted(int node) {
        lastApplied[node] = 0;
        highestValueIndex[node] = 0;
        snapshots.onRestart(node);
    }

    /** Records that a node's state machine starts with exactly the values up to this index. */
    public void startsWith(int node, long index) {
        highestEverApplied[node] = index;
    }

    /** Records an installed snapshot. Before loading it, the node may still apply up to {@code committedBefore}. */
    public void onSnapshotInstall(int node, long index, long committedBefore) {
        highestEverApplied[node] = Math.max(highestEverApplied[node], index);
        snapshots.onInstall(node, index, committedBefore);
    }

    /**
     * Checks an applied value. Returns null if nothing is wrong.
     *
     * @param value null if the node reports that it skipped the index
     */
    public @Nullable Problem onApply(int node, long index, @Nullable String value, long commitIndex) {
        ApplyCheck check = new ApplyCheck(node, index, value);
        check.checkAgreement(recordApplied(node, index, value));
        check.checkGap();
        check.checkAgainstLog();
        Problem problem = (check.hasLoss() || check.logProblem == null) ? check.replicaProblem : check.logProblem;
        if (value == null) {
            return problem != null && problem.isLoss() ? problem : null;
        }
        checked.count(Subject.APPLIED, 1, check.uncheckedReason);
        return problem == null && index > commitIndex
                ? problem(index, value, "but its commitIndex is " + commitIndex, null)
                : problem;
    }

    /** Checks that a node passes over an entry which log cleaning has removed. Returns null if no value is lost. */
    public @Nullable Problem onCleaned(int node, long index) {
        if (index > Arrays.stream(highestEverApplied).max().orElse(0)) {
            return new Problem(
                    "passed over index " + index + " as cleaned, but no server has applied it", SKIPPED_VALUE);
        }
        ApplyCheck check = new ApplyCheck(node, index, null);
        lastApplied[node] = index;
        highestEverApplied[node] = Math.max(highestEverApplied[node], index);
        check.checkGap();
        return check.hasLoss() ? check.replicaProblem : check.logProblem;
    }

    /** Records an applied value, and returns what was recorded at this index before; null if nothing was. */
    private @Nullable FirstApplied recordApplied(int node, long index, @Nullable String value) {
        lastApplied[node] = index;
        highestEverApplied[node] = Math.max(highestEverApplied[node], index);
        FirstApplied current = new FirstApplied(value, node);
        FirstApplied first = applied.putIfAbsent(index, current);
        if (!current.isNoOp()) {
            highestValueIndex[node] = Math.max(highestValueIndex[node], index);
            if (first == null || first.value == null) {
                applied.put(index, current);
                lastValueIndex = Math.max(lastValueIndex, index);
            }
        }
        return first;
    }

    /** Checks one applied value for agreement, gaps and a match with the log. Create it before recording the value. */
    private final class ApplyCheck {
        private final int node;
        private final long index;
        private final @Nullable String value;
        /** The node's previous applied index since it started; 0 if there is none. */
        private final long previous;
        /** The index that the node should apply next. After a restart, a durable state machine resumes. */
        private final long expected;
        /** The last index that the node may have restored from its own snapshot. */
        private final long restorableUpTo;

        /** The highest index that the node had applied before, across all restarts. */
        private final long appliedBefore;

        /** A conflict with what nodes have applied, as opposed to a conflict with the committed log. */
        private @Nullable Problem replicaProblem = null;

        private @Nullable Problem logProblem = null;
        private String uncheckedReason = Checked.FULLY;

        ApplyCheck(int node, long index, @Nullable String value) {
            this.node = node;
            this.index = index;
            this.value = value;
            appliedBefore = highestEverApplied[node];
            previous = snapshots.consumeLoaded(node, lastApplied[node], index);
            expected = (previous > 0 ? previous : highestEverApplied[node]) + 1;
            restorableUpTo = highestValueIndex[node] == 0 ? highestEverApplied[node] : highestValueIndex[node];
        }

        boolean hasLoss() {
            return replicaProblem != null && replicaProblem.isLoss();
        }

        /** All nodes must apply the same value at an index, and only once. */
        void checkAgreement(@Nullable FirstApplied first) {
            boolean isNoOp = value == null || value.isEmpty();
            if (first != null && !(first.isNoOp() ? isNoOp : Objects.equals(value, first.value))) {
                String other = first.value == null ? "nothing" : text(first.value);
                String loss = first.value == null || value == null ? SKIPPED_VALUE : DIFFERENT_VALUES;
                String when = first.node == node ? " earlier" : "";
                replicaProblem =
                        problem(index, value, "where " + NodeIds.name(first.node) + " applied " + other + when, loss);
            } else if (index <= previous) {
                replicaProblem = problem(index, value, "but had already applied index " + previous, null);
            }
        }

        /** A skipped index must hold no client value, unless a snapshot may cover it. */
        void checkGap() {
            SnapshotBounds.Node bounds = snapshots.of(node);
            // Ignore snapshots that cover this index: a node that had loaded one would not apply the index.
            long offered = bounds.offeredBefore(index);
            if (index - MAX_SKIPPED > Math.max(expected, Math.max(bounds.persisted, offered) + 1)) {
                uncheckedReason = UncheckedReasons.FAR_ADVANCE;
            }
            long onDiskUpTo = Math.max(bounds.persisted, restorableUpTo);
            long receivedUpTo = Math.max(offered, snapshots.areEnabled() ? bounds.undescribed : 0);
            for (long skipped = Math.max(expected, index - MAX_SKIPPED); skipped < index && !hasLoss(); skipped++) {
                FirstApplied missed = applied.get(skipped);
                boolean isCovered = skipped <= Math.max(onDiskUpTo, receivedUpTo);
                if (missed != null && !missed.isNoOp()) {
                    if (isCovered && skipped > onDiskUpTo) {
                        uncheckedReason = skipped <= offered
                                ? UncheckedReasons.OFFERED_SNAPSHOT
                                : UncheckedReasons.HIDDEN_SNAPSHOT;
                    }
                    // A value that a snapshot covers is not lost. Skipping it is a milder problem, and none after a
                    // restart.
                    if (!isCovered || (replicaProblem == null && previous > 0)) {
                        String why = "but skipped " + text(missed.value) + " at index " + skipped;
                        if (!snapshots.areEnabled() && skipped <= bounds.undescribed) {
                            why += "; if it received a snapshot, list the feature \"snapshots\"";
                        } else if (!isCovered && skipped <= appliedBefore) {
                            why += "; if log cleaning removed that entry, report it as \"cleaned\"";
                        }
                        replicaProblem = problem(index, value, why, isCovered ? null : SKIPPED_VALUE);
                    }
                } else if (!isCovered) {
                    applied.putIfAbsent(skipped, new FirstApplied(/* value= */ null, node));
                    if (logProblem == null) {
                        checkSkippedEntry(skipped);
                    }
                }
            }
        }

        private void checkSkippedEntry(long skipped) {
            Comparison gap = committedLog.compare(node, skipped, null);
            if (gap instanceof Differs differs) {
                String why = "but skipped " + text(differs.committed()) + ", which the committed log has at index ";
                logProblem = problem(index, value, why + skipped + committedLog.describeOffset(skipped), SKIPPED_VALUE);
            } else if (gap.equals(CommittedLog.IN_BATCH)) {
                uncheckedReason = CommittedLog.IN_BATCH.reason();
            }
        }

        /** The value must match the committed log, even if all nodes agree on it. */
        void checkAgainstLog() {
            Comparison comparison = committedLog.compare(node, index, value);
            if (comparison instanceof Differs differs && logProblem == null) {
                String why =
                        "where the committed log has " + text(differs.committed()) + committedLog.describeOffset(index);
                logProblem = problem(index, value, why, value == null ? SKIPPED_VALUE : DIFFERENT_VALUES);
            } else if (comparison instanceof Unknown unknown && uncheckedReason.equals(Checked.FULLY)) {
                uncheckedReason = unknown.reason();
            }
            if (logProblem == null && value != null) {
                logProblem = checkReplacement(index, value);
            }
        }
    }

    /** Reports this or an earlier mismatch with the log, once no {@link ValueEncoding} can explain it. */
    private @Nullable Problem checkReplacement(long index, String value) {
        Mismatch mismatch = committedLog.takeReplacement();
        if (mismatch == null) {
            return null;
        }
        String earlier = mismatch.index() == index
                ? ""
                : "but " + NodeIds.name(mismatch.node()) + " had applied " + text(mismatch.applied()) + " at index "
                        + mismatch.index() + ", ";
        String rule = mismatch.committed().isEmpty() ? "a no-op as \"\", or omit it" : "values exactly as proposed";
        String why = earlier + "where the committed log has " + text(mismatch.committed())
                + committedLog.describeOffset(mismatch.index()) + "; an adapter must report " + rule;
        return problem(index, value, why, DIFFERENT_VALUES);
    }

    private static Problem problem(long index, @Nullable String value, String why, @Nullable String loss) {
        String action = value == null ? "skipped" : "applied " + text(value) + " at";
        return new Problem(action + " index " + index + ", " + why, loss);
    }

    private static String text(@Nullable String value) {
        return value == null || value.isEmpty() ? "a no-op" : ShortText.of(value);
    }

    public void onReadStart(String read, int node) {
        reads.put(read, new Read(node, lastValueIndex));
    }

    /** Whether the client sent the read to this node, as opposed to a node that forwarded it. */
    public boolean wasSubmittedTo(String read, int node) {
        return reads.getOrDefault(read, NO_READ).node == node;
    }

    /** Whether the entries up to an index include all values applied before the read began. */
    public boolean covers(String read, long index) {
        return index >= reads.getOrDefault(read, NO_READ).requiredIndex;
    }

    /**
     * Checks and counts a completed read. Returns a description of an applied value that it misses; otherwise null.
     *
     * @param index the read may reflect the entries up to here, even if they were not reported as applied
     */
    public @Nullable String checkRead(String read, int node, long index) {
        long persisted = snapshots.of(node).persisted;
        long visible = Math.max(Math.max(index, persisted), Math.max(lastApplied[node], highestValueIndex[node]));
        long requiredIndex = reads.getOrDefault(read, NO_READ).requiredIndex;
        FirstApplied missed = visible >= requiredIndex ? null : applied.get(requiredIndex);
        String source = missed == null ? null : unreportedSource(node, requiredIndex);
        String uncheckedReason = reads.containsKey(read) ? Checked.FULLY : UncheckedReasons.UNREQUESTED_READ;
        checked.count(Subject.READS, 1, source == null ? uncheckedReason : source);
        return (missed == null || source != null)
                ? null
                : text(missed.value) + " at index " + requiredIndex + ", which " + NodeIds.name(missed.node)
                        + " had applied before the read arrived";
    }

    /** The {@link UncheckedReasons} entry for how a node may hold a value that it never reported; else null. */
    private @Nullable String unreportedSource(int node, long index) {
        SnapshotBounds.Node bounds = snapshots.of(node);
        if (highestEverApplied[node] >= index && highestValueIndex[node] == 0) {
            return UncheckedReasons.KEPT_VALUES; // its state machine may be durable
        } else if (index <= bounds.offeredBefore(Long.MAX_VALUE)) {
            return UncheckedReasons.OFFERED_SNAPSHOT;
        }
        return (snapshots.areUnreported() && index <= bounds.undescribed) ? UncheckedReasons.HIDDEN_SNAPSHOT : null;
    }

    /** Whether a log has the last value that any node applied, or a snapshot's placeholder entry at that index. */
    public boolean hasLastValue(List<Entry> log) {
        FirstApplied first = applied.get(lastValueIndex);
        if (first == null || log.size() < lastValueIndex) {
            return first == null;
        }
        String own = log.get((int) lastValueIndex - 1).value();
        return own.equals(first.value) || (own.isEmpty() && snapshots.areEnabled());
    }
}
