package dev.checkedraft.replay.safety;

import dev.checkedraft.core.LogChange;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.StateField;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceMessage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Tracks the commit indexes and log lengths that a trace reports, to find stale reads. It uses only the trace's lines,
 * and no spec state.
 */
public final class ReportedCommits {
    private static final String COMMIT_INDEX = StateField.COMMIT_INDEX.label();
    private static final String LOG = StateField.LOG.label();

    private final Set<String> observed;
    /** Whether the header lists {@code commitIndex} as late, so that a reported value may be outdated. */
    private final boolean isCommitLate;

    /** Each server's commit index; absent while the trace does not show its current value. */
    private final Map<String, Long> commits = new HashMap<>();

    /** Each server's log length; absent while the trace does not show its current value. */
    private final Map<String, Long> lengths = new HashMap<>();
    /** The servers that may have advanced their commit index since they last reported it. */
    private final Set<String> silent = new HashSet<>();

    private long committed = 0;

    public ReportedCommits(TraceHeader header) {
        observed = header.observes();
        isCommitLate = header.late().contains(COMMIT_INDEX);
        for (String server : header.servers()) {
            ReportedState state = ReportedState.initial(header, server);
            LogSize log = state.logSize();
            commits.put(server, Math.max(0, state.commitIndex()));
            lengths.put(server, log == null ? 0 : log.length());
            committed = Math.max(committed, state.commitIndex());
        }
    }

    /** Adds an event that is not part of a read. */
    public void add(TraceEvent event) {
        addCommitIndex(event);
        addLength(event);
    }

    private void addCommitIndex(TraceEvent event) {
        String server = event.node();
        if (event.state().get(COMMIT_INDEX) instanceof Long index) {
            if (isCommitLate) {
                commits.remove(server);
            } else {
                commits.put(server, index);
            }
            committed = Math.max(committed, index);
            silent.remove(server);
        } else if (!keeps(event, COMMIT_INDEX)) {
            commits.remove(server);
            silent.add(server);
        }
        Map<String, Object> msg = event.msg();
        if (msg != null && msg.get("leaderCommit") instanceof Long index && index > committed) {
            // The receiver may ignore a commit index beyond the entries that the message covers.
            long covered = ReportedMessage.of(TraceMessage.APPEND_ENTRIES, msg).lastIndex();
            committed = Math.max(committed, Math.min(index, covered));
        }
    }

    private void addLength(TraceEvent event) {
        String server = event.node();
        Object log = event.state().get(LOG);
        if (log instanceof LogChange change) {
            lengths.put(server, change.from() - 1 + change.entries().size());
        } else if (log instanceof LogSize size) {
            lengths.put(server, size.length());
        } else if (!keeps(event, LOG)) {
            lengths.remove(server);
        }
    }

    private boolean keeps(TraceEvent event, String field) {
        return (observed.contains(field) && !event.unknown().contains(field))
                || event.action().isSend();
    }

    /** Whether a server may have committed more than the trace says. */
    public boolean mayLackCommits() {
        return !silent.isEmpty();
    }

    /** The highest commit index that any server has reported, or has sent. */
    public long committed() {
        return committed;
    }

    /** The commit index of a server; 0 if the trace does not show it. */
    public long of(String server) {
        return commits.getOrDefault(server, 0L);
    }

    /** Whether the trace shows which entries an answer reflects, by its read index or by its server's commit index. */
    public boolean shows(TraceEvent answer) {
        return answer.index() != null || commits.containsKey(answer.node());
    }

    /**
     * Explains why the answer to a read is stale; null if the trace does not show that it is.
     *
     * @param isByLeader whether a leader answered. A leader's read index may exceed its commit index; a follower's may
     *     not
     * @param committedAtArrival the number of entries that were committed when the read arrived
     */
    public @Nullable String staleness(TraceEvent answer, boolean isByLeader, long committedAtArrival) {
        Long readIndex = answer.index();
        Long commitIndex = commits.get(answer.node());
        Long length = lengths.get(answer.node());
        String has;
        if (readIndex != null && readIndex < committedAtArrival) {
            has = "its read index is " + readIndex;
        } else if (readIndex != null && isByLeader) {
            return null;
        } else if (commitIndex != null && commitIndex < committedAtArrival) {
            has = answer.node() + " has commitIndex " + commitIndex;
        } else if (length != null && length < committedAtArrival) {
            has = "the log of " + answer.node() + " ends at index " + length;
        } else {
            return null;
        }
        return "the read " + answer.value() + " is stale: " + has + ", but " + committedAtArrival
                + " entries were committed when the read arrived";
    }
}
