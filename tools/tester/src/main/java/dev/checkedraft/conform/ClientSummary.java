package dev.checkedraft.conform;

import dev.checkedraft.drive.Count;
import dev.checkedraft.drive.RunCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Says what the clients of a test got: committed proposals, replies to writes, and read results. */
record ClientSummary(RunCounts counts) {
    /** Whether values were proposed outside the progress checks, and the runs show that none of them was committed. */
    boolean hasCommittedNothing() {
        return counts.has(Count.PROPOSALS) && !counts.has(Count.COMMITTED_PROPOSALS) && areCommitsVisible();
    }

    /** False if the servers have committed something, but never showed a proposed value. */
    private boolean areCommitsVisible() {
        return counts.has(Count.VERBATIM_RUNS) || !(counts.has(Count.APPLIED_VALUES) || counts.has(Count.RECOVERIES));
    }

    /** The report lines. A replay passes {@code false}, and says nothing about the kinds of request that it does not make. */
    List<String> lines(boolean isGenerated) {
        List<String> lines = new ArrayList<>();
        long replies = counts.get(Count.ACKNOWLEDGED_WRITES) + counts.get(Count.REJECTED_WRITES);
        if (isGenerated || counts.has(Count.PROPOSALS) || replies > 0) {
            lines.add(
                    areCommitsVisible()
                            ? "committed: " + share(Count.COMMITTED_PROPOSALS, counts.get(Count.PROPOSALS), "proposals")
                            : "not checked: how many proposals were committed, because no server reports a value as it was proposed");
            addReplies(lines, replies);
        }
        if (counts.isExisting() && (isGenerated || counts.has(Count.ANSWERED_READS))) {
            addReadResults(lines);
        }
        return lines;
    }

    private void addReplies(List<String> lines, long replies) {
        if (!counts.isExisting()) {
            lines.add(
                    "not checked: replies to clients and the contents that reads return, which only an adapter can report");
        } else if (replies == 0) {
            lines.add("not checked: replies to clients, because the adapter reported none");
        } else {
            lines.add(String.format(
                    Locale.ROOT,
                    "checked: %s (%,d committed, %,d rejected)",
                    share(Count.CHECKED_REPLIES, replies, "replies to clients"),
                    counts.get(Count.ACKNOWLEDGED_WRITES),
                    counts.get(Count.REJECTED_WRITES)));
            addRest(
                    lines,
                    replies - counts.get(Count.CHECKED_REPLIES),
                    "replies to clients, because the run ended first, a value repeats, or values are not applied verbatim");
        }
    }

    private void addReadResults(List<String> lines) {
        long answers = counts.get(Count.ANSWERED_READS);
        long results = counts.get(Count.READ_RESULTS);
        if (results == 0) {
            lines.add("not checked: read results, because "
                    + (answers == 0 ? "no read was answered" : "no answer reports the \"contents\" that it returned"));
            return;
        }
        lines.add("checked: " + share(Count.CHECKED_READ_RESULTS, answers, "read results"));
        addRest(lines, answers - results, "read results, because their answers report no \"contents\"");
        addRest(
                lines,
                results - counts.get(Count.CHECKED_READ_RESULTS),
                "read results, because they may reflect an index whose contents, or whose time of commit, are unknown");
    }

    private String share(Count part, long all, String things) {
        return String.format(Locale.ROOT, "%,d of %,d %s", counts.get(part), all, things);
    }

    private static void addRest(List<String> lines, long count, String whatAndWhy) {
        if (count > 0) {
            lines.add(String.format(Locale.ROOT, "not checked: %,d of the %s", count, whatAndWhy));
        }
    }
}
