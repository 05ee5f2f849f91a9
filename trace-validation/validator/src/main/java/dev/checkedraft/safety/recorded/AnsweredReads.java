package dev.checkedraft.safety.recorded;

import dev.checkedraft.core.LogChange;
import dev.checkedraft.replay.safety.ReportedCommits;
import dev.checkedraft.safety.recorded.RuleVerdict.Violation;
import dev.checkedraft.safety.rules.Checked;
import dev.checkedraft.safety.rules.Checked.Subject;
import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.safety.rules.Rule;
import dev.checkedraft.safety.rules.UncheckedReasons;
import dev.checkedraft.trace.Quorums;
import dev.checkedraft.trace.ReportedEvent;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.StateField;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceLocation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Finds stale reads in a trace, for {@link TraceRules}. It compares each answer with the commit indexes reported before
 * the read arrived, so it also works on a trace that does not follow the spec.
 */
final class AnsweredReads {
    /**
     * What was known at the moment when a read arrived or was answered.
     *
     * @param committed the highest index known to be committed
     * @param mayLackCommits whether a higher index may have been committed without being reported
     * @param mayLead whether the read's server may have been leader
     * @param isDeposed whether that possible leader lacked a commit that was reported in a term later than its own
     */
    private record Read(
            long committed, boolean mayLackCommits, boolean mayLead, boolean isDeposed, SourceLine source) {}

    private final ReportedCommits commits;
    /** The length that a quorum of the initial logs reaches. A restart may hide that these entries are committed. */
    private final long possiblyCommitted;

    /** The unanswered reads, by server and then by read ID. */
    private final Map<String, Map<String, Read>> pending = new HashMap<>();

    /** The term that a server was in when it first showed the highest commit index so far. */
    private long committedIn;

    final Checked checked = new Checked();
    private @Nullable Violation stale;
    private @Nullable String unchecked;

    /** Whether every leader reports each commit in the event that makes it. */
    private final boolean areCommitsPrompt;

    /** See {@link #earlyCommit()}. */
    private @Nullable TraceLocation earlyCommit;

    AnsweredReads(TraceHeader header) {
        commits = new ReportedCommits(header);
        areCommitsPrompt = !header.late().contains(StateField.COMMIT_INDEX.label());
        Quorums quorums = Objects.requireNonNullElse(
                header.quorums(), Quorums.majorities(header.servers().size()));
        long[] lengths = header.servers().stream()
                .mapToLong(server -> Position.endOfInitial(ReportedState.initial(header, server))
                        .index())
                .sorted()
                .toArray();
        possiblyCommitted = showsAllCommits(header) ? 0 : lengths[Math.max(0, lengths.length - quorums.commit())];
    }

    /** Whether the header has a leader of its highest term that has committed an entry of that term. */
    private static boolean showsAllCommits(TraceHeader header) {
        List<ReportedState> states = header.servers().stream()
                .map(server -> ReportedState.initial(header, server))
                .toList();
        long term = states.stream().mapToLong(ReportedState::currentTerm).max().orElse(0);
        return states.stream()
                .anyMatch(state -> state.leads() && lastCommitted(state).term() == term);
    }

    /** The last entry that an initial state has committed. Its term is unknown if the short form hides it. */
    private static Position lastCommitted(ReportedState state) {
        Position end = Position.endOfInitial(state);
        LogChange log = state.log();
        long index = Math.max(0, state.commitIndex());
        if (index >= end.index()) {
            return end;
        }
        return log == null ? Position.unknownAt(index) : Position.in(log.entries(), (int) index);
    }

    /**
     * Adds the next event: a step of a read, or any event that may report a commit.
     *
     * @param server the event's server, before the event
     * @param isOrdered whether the trace shows the order of events at different servers
     */
    void add(TraceEvent event, TracedServer server, boolean isOrdered, SourceLine source) {
        Map<String, Read> own = pending.computeIfAbsent(event.node(), first -> new HashMap<>());
        String name = String.valueOf(event.value());
        boolean mayLead = server.mayLead() || event.action() == TraceAction.LEASE_READ;
        boolean isDeposed =
                mayLead && server.highestTerm() < committedIn && commits.of(event.node()) < commits.committed();
        Read now = new Read(commits.committed(), commits.mayLackCommits(), mayLead, isDeposed, source);
        switch (event.action()) {
            case START_READ -> own.put(name, now);
            case ANSWER_READ -> answer(event, answered(own, name), now, isOrdered);
            case LEASE_READ -> answer(event, now, now, isOrdered);
            case CONFIRM_READ -> {}
            default -> commits.add(event);
        }
        if (commits.committed() > now.committed) {
            committedIn = Math.max(
                    server.highestTerm(), ReportedState.of(event.state()).currentTerm());
            boolean isTold = event.action() == TraceAction.HANDLE_APPEND_ENTRIES
                    || event.action() == TraceAction.HANDLE_HEARTBEAT;
            if (earlyCommit == null
                    && isTold
                    && isOrdered
                    && areCommitsPrompt
                    && !now.mayLackCommits
                    && !exceedsRequest(event)) {
                earlyCommit = source.where();
            }
        }
        if (event.action() == TraceAction.RESTART) {
            own.clear();
        }
    }

    /** Whether a follower commits more than its request allows, which no order of the lines explains. */
    private static boolean exceedsRequest(TraceEvent event) {
        ReportedEvent reported = new ReportedEvent(event);
        long allowed = reported.msg().leaderCommit();
        return allowed != ReportedMessage.UNKNOWN && reported.state().commitIndex() > allowed;
    }

    /**
     * Removes and returns the pending read with this ID; null if there is none. A read that arrived at the answering
     * server ({@code own}) takes precedence over one that arrived elsewhere.
     */
    private @Nullable Read answered(Map<String, Read> own, String name) {
        Read read = own.remove(name);
        for (Map<String, Read> others : pending.values()) {
            read = read == null ? others.remove(name) : read;
        }
        return read;
    }

    private void answer(TraceEvent event, @Nullable Read read, Read now, boolean isOrdered) {
        String whyNot = UncheckedReasons.MERGED;
        if (isOrdered) {
            whyNot = read == null ? UncheckedReasons.NO_ARRIVAL : check(event, read, now);
        }
        checked.count(Subject.READS, 1, whyNot);
        if (unchecked == null && !whyNot.equals(Checked.FULLY)) {
            unchecked = "reads such as the one at " + now.source.where() + ", because " + whyNot;
        }
    }

    /** Records the answer if it is stale. Returns {@link Checked#FULLY}, or why it is unknown whether it is. */
    private String check(TraceEvent answer, Read read, Read now) {
        String staleness = commits.staleness(answer, read.mayLead || now.mayLead, read.committed);
        if (staleness != null) {
            List<RuleVerdict.Line> start =
                    read.source.equals(now.source) ? List.of() : List.of(read.source.says("the read arrives"));
            stale = stale == null ? new Violation(Rule.READ, now.source.says(staleness), start) : stale;
        } else if (!commits.shows(answer)) {
            return UncheckedReasons.NO_READ_INDEX;
        } else if (read.mayLackCommits) {
            return UncheckedReasons.UNKNOWN_COMMIT_INDEX;
        } else if (read.isDeposed && commits.of(answer.node()) < read.committed) {
            return UncheckedReasons.DEPOSED_LEADER;
        } else if (commits.staleness(answer, read.mayLead || now.mayLead, possiblyCommitted) != null) {
            return UncheckedReasons.UNSEEN_INITIAL_ENTRIES;
        }
        return Checked.FULLY;
    }

    /**
     * The first line in which a follower learns of a commit that no leader has made yet; null if there is none. Lines that
     * are sorted by skewed clocks look like that, and the leader's next read then looks stale.
     */
    @Nullable
    TraceLocation earlyCommit() {
        return earlyCommit;
    }

    /** The first stale answer; null if there is none. */
    @Nullable
    Violation stale() {
        return stale;
    }

    /** Describes the first answer that could not be checked, and why; null if all were checked. */
    @Nullable
    String unchecked() {
        return unchecked;
    }
}
