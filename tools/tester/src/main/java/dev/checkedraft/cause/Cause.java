package dev.checkedraft.cause;

import dev.checkedraft.drive.RunHistory;
import dev.checkedraft.drive.RunHistory.NodeEvent;
import dev.checkedraft.drive.RunResult;
import dev.checkedraft.drive.check.ContentsCheck;
import dev.checkedraft.port.Failure;
import dev.checkedraft.safety.rules.Rule;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The root cause of data loss, a stale read or a safety rule violation: the step in which a server made the mistake.
 * Earlier deviations are often harmless, and later ones are consequences.
 *
 * @param text a sentence that begins with the server's name
 * @param rule what the server must do instead
 * @param visibleAt the step in which the mistake first shows in the server's state
 */
public record Cause(int node, int step, String text, String rule, int visibleAt) {
    /** Runs with more events are not analyzed, because the analysis takes quadratic time. */
    public static final int MAX_EVENTS = 20_000;

    private record Suspect(MistakeKind kind, SuspectStep suspect) {}

    /** Whether the run up to a finding is too long to analyze. */
    public static boolean isTooLong(RunResult run, Failure finding) {
        return run.history().upTo(finding.step()).size() > MAX_EVENTS;
    }

    /**
     * Runs all analyzers over the history, and selects the suspect step that explains a finding.
     *
     * @param loss the lost value; null for other findings
     * @return null if the servers report too little, or no known mistake explains the finding
     */
    public static @Nullable Cause find(RunResult run, Failure finding, @Nullable Loss loss) {
        RunHistory.FalseAnswer answer = run.history().falseAnswer(finding.name());
        if (answer != null && answer.problem().text().equals(finding.text())) {
            return AnswerAnalyzer.cause(answer);
        } else if (isTooLong(run, finding)) {
            return null;
        }
        int step = finding.step();
        List<NodeEvent> nodeEvents = run.history().upTo(step);
        boolean knowsLogs = nodeEvents.stream().anyMatch(nodeEvent -> nodeEvent.step() > 0 && nodeEvent.log() != null);
        EventIndex history = new EventIndex(run.setup(), knowsLogs);
        List<Suspect> suspects = new ArrayList<>();
        SuspectStep.Sink sink = (kind, suspect) -> suspects.add(new Suspect(kind, suspect));
        ElectionAnalyzer elections = new ElectionAnalyzer(history, sink);
        LogAnalyzer logs = new LogAnalyzer(history, sink);
        CommitAnalyzer commits = new CommitAnalyzer(history, sink);
        MembershipAnalyzer members = new MembershipAnalyzer(history, sink);
        SkipAnalyzer skips = new SkipAnalyzer(history, sink);
        ContentsAnalyzer contents = new ContentsAnalyzer();
        for (NodeEvent nodeEvent : nodeEvents) {
            Event event = history.add(nodeEvent);
            elections.analyze(event);
            if (knowsLogs) {
                logs.analyze(event);
                commits.analyze(event);
                members.analyze(event);
            }
            skips.analyze(event);
            contents.analyze(event);
        }
        Optional<SuspectStep> cause;
        if (finding.isStaleRead()) {
            cause = Optional.ofNullable(
                    ReadAnalyzer.find(history, finding.blame().server()));
        } else if (finding.name().equals(ContentsCheck.DIFFERENT_CONTENTS)) {
            cause = contents.cause();
        } else if (loss == null) {
            cause = forRuleViolation(suspects, finding, history);
        } else {
            cause = suspects.stream()
                    .map(Suspect::suspect)
                    .filter(suspect -> suspect.endangers().test(loss.value().index()))
                    .findFirst();
        }
        return cause.map(suspect -> new Cause(
                        suspect.event().node,
                        suspect.event().step(),
                        suspect.event().name + " " + suspect.text(),
                        suspect.rule(),
                        suspect.visibleAt().step()))
                .orElse(null);
    }

    /**
     * Selects the suspect step that explains a rule violation: the earliest relevant mistake for the commit rule, and the latest
     * for the other rules, which fail as soon as the mistake shows. Only the commit and leader rules can fail through another
     * server's mistake.
     */
    private static Optional<SuspectStep> forRuleViolation(List<Suspect> suspects, Failure finding, EventIndex history) {
        Rule rule = finding.blame().brokenRule();
        Stream<SuspectStep> relevant = suspects.stream()
                .filter(candidate -> rule != null && candidate.kind.canBreak(rule))
                .map(Suspect::suspect);
        if (rule == Rule.COMMIT || rule == Rule.LEADER) {
            long end = history.longestLog() + 1;
            relevant = relevant.filter(suspect -> LongStream.rangeClosed(1, end).anyMatch(suspect.endangers()));
        } else {
            relevant = relevant.filter(
                    suspect -> suspect.event().name.equals(finding.blame().server()));
        }
        return rule == Rule.COMMIT ? relevant.findFirst() : relevant.reduce((earlier, later) -> later);
    }
}
