package ratis;

import dev.checkedraft.explain.Finding;
import dev.checkedraft.threads.ThreadedReport;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceLocation;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes the bugs of Ratis 3.3.0 that FOUND.md lists, by what the trace shows of their causes. Another
 * divergence of the same name is a failure.
 *
 * <p>An empty message commits a conflicting first entry. A follower may commit only up to the last entry that a message
 * covers. If the message has no entries and no previous entry, Ratis treats the first log entry as covered ({@code
 * ServerImplUtils.effectiveCommitIndex}). A former leader then commits a first entry that no other server received.
 * That entry is always a configuration, so no write is lost. {@code raft validate} rejects the last line of {@code
 * first-entry.ndjson}.
 *
 * <p>An election races with request handling. It increments the term in memory and then persists it with the self-vote
 * ({@code LeaderElection.askForVotes}). Its {@code synchronized (server)} block locks a wrapper, not the object that
 * the request handlers lock. As a result, some traces contain a response that is inconsistent with the term that the
 * adapter read. No harmful effect is known.
 */
final class RatisBugs {
    private static final Pattern LOG = Pattern.compile(
            "log: spec (\\d+) entries, the last of term (\\d+), trace (\\d+) entries, the last of term (\\d+)");

    private final ThreadedReport report;
    private final List<TraceEvent> events;

    private RatisBugs(ThreadedReport report) {
        this.report = report;
        this.events = report.events();
    }

    /** The failures of a run that are none of the known bugs, and cannot follow from one. */
    static List<String> unknownFailures(ThreadedReport report) {
        RatisBugs bugs = new RatisBugs(report);
        // In a run with a known bug, what clients saw and what the rules find may follow from it.
        boolean hasKnownBug = report.findings().stream().anyMatch(finding -> bugs.isKnown(finding.name()));
        return report.failures(bugs::isKnown).stream()
                .filter(failure -> !hasKnownBug
                        || report.findings().stream().map(Finding::headline).anyMatch(failure::equals))
                .filter(failure -> !bugs.isReadOfDeposedLeader(failure))
                .toList();
    }

    /** Whether the first new divergence of this name has the cause of a known bug. */
    private boolean isKnown(String name) {
        return report.findings().stream()
                .anyMatch(finding -> finding.name().equals(name) && finding.after() == null && hasKnownCause(finding));
    }

    private boolean hasKnownCause(Finding finding) {
        int at = (int) TraceLocation.parse(finding.first()).line() - 2; // the first line is the header
        TraceEvent event = events.get(at);
        return switch (finding.name()) {
            case "HandleAppendEntries: commitIndex" -> commitsFirstEntry(event, finding.headline());
            case "HandleAppendEntries: log" -> keepsConflictAfterSnapshot(finding.headline());
            case "HandleAppendEntries: sent.term" -> racesWithOwnElection(at);
            default -> event.action() == TraceAction.HANDLE_REQUEST_VOTE && racesWithOwnElection(at);
        };
    }

    /** A message that covers no entry makes the follower commit exactly its first one. */
    private static boolean commitsFirstEntry(TraceEvent event, String headline) {
        Map<String, Object> message = event.msg();
        boolean coversNothing =
                message.get("prevLogIndex").equals(0L) && message.get("entries").equals(List.of());
        return coversNothing && headline.endsWith("commitIndex: spec 0, trace 1");
    }

    /** The log goes on after the snapshot, with entries of an older term. */
    private static boolean keepsConflictAfterSnapshot(String headline) {
        Matcher log = LOG.matcher(headline);
        return log.find() && number(log, 3) > number(log, 1) && number(log, 4) < number(log, 2);
    }

    /**
     * The server answers a request while another thread starts its election. Either that election is its neighbouring
     * event, or the answer already has the election's term, which no event has reported so far.
     */
    private boolean racesWithOwnElection(int at) {
        TraceEvent answer = events.get(at);
        List<TraceEvent> before = ofNode(events.subList(0, at), answer.node());
        List<TraceEvent> after = ofNode(events.subList(at + 1, events.size()), answer.node());
        boolean hasJustStarted = !before.isEmpty() && isElection(before.get(before.size() - 1));
        boolean startsNext = !after.isEmpty() && isElection(after.get(0));
        long knownTerm = Math.max(lastTerm(before), (Long) answer.msg().get("term"));
        return hasJustStarted || startsNext || answer.sent().get("term").equals(knownTerm + 1);
    }

    /** A stale read by a server that is not the only one that has led. */
    private boolean isReadOfDeposedLeader(String failure) {
        return failure.contains(" answered a read with the values up to index ")
                && events.stream()
                        .anyMatch(event ->
                                "Leader".equals(event.state().get("role")) && !failure.startsWith(event.node() + " "));
    }

    private static boolean isElection(TraceEvent event) {
        return event.action() == TraceAction.START_ELECTION;
    }

    private static List<TraceEvent> ofNode(List<TraceEvent> events, String node) {
        return events.stream().filter(event -> event.node().equals(node)).toList();
    }

    private static long lastTerm(List<TraceEvent> events) {
        long term = 0;
        for (TraceEvent event : events) {
            term = (Long) event.state().getOrDefault("currentTerm", term);
        }
        return term;
    }

    private static long number(Matcher matcher, int group) {
        return Long.parseLong(matcher.group(group));
    }
}
