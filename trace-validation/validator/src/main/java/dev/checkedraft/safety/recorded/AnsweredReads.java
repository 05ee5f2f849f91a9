package dev.checkedraft.safety.recorded;

import dev.checkedraft.replay.safety.ReportedCommits;
import dev.checkedraft.safety.recorded.RuleVerdict.Violation;
import dev.checkedraft.safety.rules.Checked;
import dev.checkedraft.safety.rules.Checked.Subject;
import dev.checkedraft.safety.rules.Rule;
import dev.checkedraft.safety.rules.UncheckedReasons;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Finds stale reads by the lines of a trace alone, whatever steps its servers take. */
final class AnsweredReads {
    /**
     * @param mayLead whether its server may have led when it arrived
     * @param isDeposed whether it then lacked a commit that a server had reported in a later term than its own
     */
    private record Read(
            long committed, boolean mayLackCommits, boolean mayLead, boolean isDeposed, SourceLine source) {}

    private final ReportedCommits commits;
    /** The reads without an answer, by server and name. */
    private final Map<String, Map<String, Read>> pending = new HashMap<>();

    /** The term of the server that was the first to show the highest commit index. */
    private long committedIn;

    final Checked checked = new Checked();
    private @Nullable Violation stale;
    private @Nullable String unchecked;

    AnsweredReads(TraceHeader header) {
        commits = new ReportedCommits(header);
    }

    /**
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
        }
        if (event.action() == TraceAction.RESTART) {
            own.clear();
        }
    }

    /** Takes the read that arrived at the server which answers, or else any of its name. */
    private @Nullable Read answered(Map<String, Read> own, String name) {
        Read read = own.remove(name);
        for (Map<String, Read> others : pending.values()) {
            read = read == null ? others.remove(name) : read;
        }
        return read;
    }

    private void answer(TraceEvent event, @Nullable Read read, Read now, boolean isOrdered) {
        String why = read == null || !isOrdered
                ? null
                : commits.staleness(event, read.mayLead || now.mayLead, read.committed);
        if (read != null && why != null && stale == null) {
            List<RuleVerdict.Line> start =
                    read.source.equals(now.source) ? List.of() : List.of(read.source.says("the read arrives"));
            stale = new Violation(Rule.READ, now.source.says(why), start);
        }
        String whyNot = Checked.FULLY;
        if (!isOrdered) {
            whyNot = UncheckedReasons.MERGED;
        } else if (read == null) {
            whyNot = UncheckedReasons.NO_ARRIVAL;
        } else if (why == null && !commits.shows(event)) {
            whyNot = UncheckedReasons.NO_READ_INDEX;
        } else if (why == null && read.mayLackCommits) {
            whyNot = UncheckedReasons.UNKNOWN_COMMIT_INDEX;
        } else if (why == null && read.isDeposed && commits.of(event.node()) < read.committed) {
            whyNot = UncheckedReasons.DEPOSED_LEADER;
        }
        checked.count(Subject.READS, 1, whyNot);

        if (unchecked == null && !whyNot.equals(Checked.FULLY)) {
            unchecked = "reads such as the one at " + now.source.where() + ", because " + whyNot;
        }
    }

    /** The first stale answer; null if there is none. */
    @Nullable
    Violation stale() {
        return stale;
    }

    /** The first answer that could not be checked; null if there is none. */
    @Nullable
    String unchecked() {
        return unchecked;
    }
}
