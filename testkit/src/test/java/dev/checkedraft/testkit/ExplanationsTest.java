package dev.checkedraft.testkit;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.testkit.ExampleRun.Edit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The report of a bug in an example points at that bug, and at no other. */
class ExplanationsTest {
    /** Precedes the decisions of an example's saved schedule. */
    private static final String CHECK = "nodes 3\nmax-entries 1\ncheck-progress 600";

    @TempDir
    Path scratch;

    private String report(String test, Edit... edits) throws IOException, ClassNotFoundException {
        ExampleRun run = ExampleRun.of(test, List.of(edits), 1, scratch);
        assertTrue(run.hasFailed());
        return run.message();
    }

    private String reportOfPort(String text, String replacement) throws IOException, ClassNotFoundException {
        return report(
                "TinyRaftTest#rejectsCandidateWithStaleLog",
                new Edit("TinyRaft", text, replacement),
                new Edit("TinyRaftTest", "nodes 2\n                require all", CHECK));
    }

    /** The report for a server that handles a {@code message} only under a condition, and as another message. */
    private String reportOfAdapter(String condition, String handled) throws IOException, ClassNotFoundException {
        String step = "if (" + condition + ") report(node.step((Message) (" + handled + ")));";
        return report(
                "EmbeddedRaftTest#keepsItsVoteAcrossARestart",
                new Edit("EmbeddedRaft", "report(node.step((Message) message));", step),
                new Edit("EmbeddedRaftTest", "nodes 3\n                require 2", CHECK));
    }

    @Test
    void requestsWithoutEntriesAreNotBlamedOnTheIndexes() throws IOException, ClassNotFoundException {
        String report = reportOfPort("prev + config.maxEntries()", "prev");
        assertTrue(report.contains("requests without entries, although it lags"), report);
    }

    @Test
    void leaderThatCountsNoCopyIsNotComparedWithItself() throws IOException, ClassNotFoundException {
        String report = reportOfAdapter("!(message instanceof AppendEntriesResponse m) || !m.success()", "message");
        assertTrue(report.contains("whole log, so check how it counts a quorum"), report);
        assertFalse(report.matches("(?s).*(n\\d) leads with a log of [^,]*, but \\1 has.*"), report);
    }

    @Test
    void stallAfterADeviationGetsNoGuess() throws IOException, ClassNotFoundException {
        String report = reportOfAdapter(
                "true",
                "message instanceof AppendEntries m ? new AppendEntries(m.term(), m.from(), m.to(), 0, 0, List.of(), 0) : message");
        assertTrue(report.contains("stalls") && report.contains("deviation, "), report);
        assertFalse(report.contains("\n  likely: "), report);
    }

    @Test
    void commitWithoutAQuorumDoesNotQuoteTheRuleForAppending() throws IOException, ClassNotFoundException {
        String report =
                reportOfPort("append(new Entry(term, value));", "append(new Entry(term, value)); commit = log.size();");
        assertTrue(report.contains("Propose: commitIndex"), report);
        assertFalse(report.contains("appends a client's value"), report);
    }
}
