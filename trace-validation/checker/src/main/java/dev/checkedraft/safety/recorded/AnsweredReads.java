package dev.checkedraft.safety.recorded;

import dev.checkedraft.replay.safety.ReportedCommits;
import dev.checkedraft.safety.recorded.RuleVerdict.Violation;
import dev.checkedraft.safety.rules.Checked;
import dev.checkedraft.safety.rules.Checked.Subject;
import dev.checkedraft.safety.rules.Rule;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Finds stale reads by the lines of a trace alone, whatever steps its servers take. */
final class AnsweredReads {
    /** @param mayLead whether its server may have led when it arrived */
    private record Read(long committed, boolean mayLackCommits, boolean mayLead, Source source) {}

    private final ReportedCommits commits;
    /** The reads without an answer, by server and name. */
    private final Map<String, Map<String, Read>> pending = new HashMap<>();

    final Checked checked = new Checked();
    private @Nullable Violation stale;
    private @Nullable String unchecked;

    AnsweredReads(TraceHeader header) {
        commits = new ReportedCommits(header);
    }

    /**
     * @param mayLead whether the event's server may be a leader
     * @param isOrdered whether the trace shows the order of events at different servers
     */
    void add(TraceEvent event, boolean mayLead, boolean isOrdered, Source source) {
        Map<String, Read> own = pending.computeIfAbsent(event.node(), first -> new HashMap<>());
        String name = String.valueOf(event.value());
        Read now = new Read(commits.committed(), commits.mayLackCommits(), mayLead, source);
        switch (event.action()) {
            case START_READ -> own.put(name, now);
            case ANSWER_READ -> answer(event, answered(own, name), now, isOrdered);
            case LEASE_READ -> answer(event, new Read(now.committed, now.mayLackCommits, true, source), now, isOrdered);
            case CONFIRM_READ -> {}
            default -> commits.add(event);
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
            whyNot = "merged traces do not show what was committed when they arrived";
        } else if (read == null) {
            whyNot = "the trace lacks their arrival";
        } else if (why == null && !commits.shows(event)) {
            whyNot = "the trace lacks their index, and their server's commitIndex";
        } else if (why == null && read.mayLackCommits) {
            whyNot = "the trace lacks the commitIndex of some server when they arrived";
        }
        checked.count(Subject.READS, 1, whyNot);

        if (unchecked == null && !whyNot.equals(Checked.FULLY)) {
            unchecked = "the answers to reads such as at " + now.source.where() + ", because " + whyNot;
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
