package dev.checkedraft.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.validate.TraceValidator;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Checks the first line of the explanation for more than forty mistakes, each planted in a valid trace, {@link #RUN}.
 * divergences.txt lists them. Lines are numbered from 1, the header.
 */
class PlantedDivergencesTest {
    /** Two elections, entries replicated and committed, a conflict truncated, restarts, and late messages. */
    private static final List<String> RUN = """
        {"format":"checked-raft-trace","version":1,"servers":["n1","n2","n3"],"observes":["currentTerm","votedFor","role","commitIndex","votesGranted","votesRefused","matchIndex","log"]}
        {"event":"StartElection","node":"n1","sent":{"term":1,"lastLogIndex":0,"lastLogTerm":0},"state":{"currentTerm":1,"votedFor":"n1","role":"Candidate","votesGranted":["n1"]}}
        {"event":"HandleRequestVote","node":"n2","msg":{"type":"RequestVote","term":1,"from":"n1","to":"n2","lastLogIndex":0,"lastLogTerm":0},"sent":{"term":1,"voteGranted":true},"state":{"currentTerm":1,"votedFor":"n1"}}
        {"event":"HandleRequestVoteResponse","node":"n1","msg":{"type":"RequestVoteResponse","term":1,"from":"n2","to":"n1","voteGranted":true},"state":{"role":"Leader","votesGranted":[],"log":{"from":1,"entries":[{"term":1,"value":""}]}}}
        {"event":"SendAppendEntries","node":"n1","msg":{"type":"AppendEntries","term":1,"from":"n1","to":"n2","prevLogIndex":0,"prevLogTerm":0,"entries":[{"term":1,"value":""}],"leaderCommit":0}}
        {"event":"HandleAppendEntries","node":"n2","msg":{"type":"AppendEntries","term":1,"from":"n1","to":"n2","prevLogIndex":0,"prevLogTerm":0,"entries":[{"term":1,"value":""}],"leaderCommit":0},"sent":{"term":1,"success":true,"matchIndex":1},"state":{"log":{"from":1,"entries":[{"term":1,"value":""}]}}}
        {"event":"HandleAppendEntriesResponse","node":"n1","msg":{"type":"AppendEntriesResponse","term":1,"from":"n2","to":"n1","success":true,"matchIndex":1},"state":{"commitIndex":1,"matchIndex":{"n2":1}}}
        {"event":"Propose","node":"n1","value":"x","state":{"log":{"from":2,"entries":[{"term":1,"value":"x"}]}}}
        {"event":"Restart","node":"n2"}
        {"event":"StartElection","node":"n2","sent":{"term":2,"lastLogIndex":1,"lastLogTerm":1},"state":{"currentTerm":2,"votedFor":"n2","role":"Candidate","votesGranted":["n2"]}}
        {"event":"HandleRequestVote","node":"n3","msg":{"type":"RequestVote","term":2,"from":"n2","to":"n3","lastLogIndex":1,"lastLogTerm":1},"sent":{"term":2,"voteGranted":true},"state":{"currentTerm":2,"votedFor":"n2"}}
        {"event":"HandleRequestVote","node":"n3","msg":{"type":"RequestVote","term":1,"from":"n1","to":"n3","lastLogIndex":0,"lastLogTerm":0},"sent":{"term":2,"voteGranted":false}}
        {"event":"HandleRequestVoteResponse","node":"n2","msg":{"type":"RequestVoteResponse","term":2,"from":"n3","to":"n2","voteGranted":true},"state":{"role":"Leader","votesGranted":[],"log":{"from":2,"entries":[{"term":2,"value":""}]}}}
        {"event":"SendAppendEntries","node":"n2","msg":{"type":"AppendEntries","term":2,"from":"n2","to":"n1","prevLogIndex":1,"prevLogTerm":1,"entries":[{"term":2,"value":""}],"leaderCommit":0}}
        {"event":"HandleAppendEntries","node":"n1","msg":{"type":"AppendEntries","term":2,"from":"n2","to":"n1","prevLogIndex":1,"prevLogTerm":1,"entries":[{"term":2,"value":""}],"leaderCommit":0},"sent":{"term":2,"success":true,"matchIndex":2},"state":{"currentTerm":2,"votedFor":null,"role":"Follower","matchIndex":{"n2":0},"log":{"from":2,"entries":[{"term":2,"value":""}]}}}
        {"event":"HandleAppendEntriesResponse","node":"n2","msg":{"type":"AppendEntriesResponse","term":2,"from":"n1","to":"n2","success":true,"matchIndex":2},"state":{"commitIndex":2,"matchIndex":{"n1":2}}}
        {"event":"SendAppendEntries","node":"n2","msg":{"type":"AppendEntries","term":2,"from":"n2","to":"n3","prevLogIndex":1,"prevLogTerm":1,"entries":[],"leaderCommit":1}}
        {"event":"HandleAppendEntries","node":"n3","msg":{"type":"AppendEntries","term":2,"from":"n2","to":"n3","prevLogIndex":1,"prevLogTerm":1,"entries":[],"leaderCommit":1},"sent":{"term":2,"success":false,"matchIndex":1}}
        {"event":"HandleAppendEntriesResponse","node":"n2","msg":{"type":"AppendEntriesResponse","term":2,"from":"n3","to":"n2","success":false,"matchIndex":1}}
        {"event":"SendAppendEntries","node":"n2","msg":{"type":"AppendEntries","term":2,"from":"n2","to":"n1","prevLogIndex":2,"prevLogTerm":2,"entries":[],"leaderCommit":2}}
        {"event":"HandleAppendEntries","node":"n1","msg":{"type":"AppendEntries","term":2,"from":"n2","to":"n1","prevLogIndex":2,"prevLogTerm":2,"entries":[],"leaderCommit":2},"sent":{"term":2,"success":true,"matchIndex":2},"state":{"commitIndex":2}}
        {"event":"HandleAppendEntries","node":"n1","msg":{"type":"AppendEntries","term":2,"from":"n2","to":"n1","prevLogIndex":1,"prevLogTerm":1,"entries":[{"term":2,"value":""}],"leaderCommit":0},"sent":{"term":2,"success":true,"matchIndex":2}}
        {"event":"Propose","node":"n2","value":"y","state":{"log":{"from":3,"entries":[{"term":2,"value":"y"}]}}}
        {"event":"Restart","node":"n1","state":{"commitIndex":0}}
        {"event":"HandleAppendEntries","node":"n2","msg":{"type":"AppendEntries","term":1,"from":"n1","to":"n2","prevLogIndex":0,"prevLogTerm":0,"entries":[{"term":1,"value":""}],"leaderCommit":0},"sent":{"term":2,"success":false,"matchIndex":0}}
        {"event":"StartElection","node":"n3","sent":{"term":3,"lastLogIndex":0,"lastLogTerm":0},"state":{"currentTerm":3,"votedFor":"n3","role":"Candidate","votesGranted":["n3"]}}
        {"event":"HandleRequestVote","node":"n1","msg":{"type":"RequestVote","term":3,"from":"n3","to":"n1","lastLogIndex":0,"lastLogTerm":0},"sent":{"term":3,"voteGranted":false},"state":{"currentTerm":3}}
        {"event":"HandleRequestVoteResponse","node":"n3","msg":{"type":"RequestVoteResponse","term":3,"from":"n1","to":"n3","voteGranted":false},"state":{"votesRefused":["n1"]}}
        {"event":"HandleRequestVote","node":"n2","msg":{"type":"RequestVote","term":3,"from":"n3","to":"n2","lastLogIndex":0,"lastLogTerm":0},"sent":{"term":3,"voteGranted":false},"state":{"currentTerm":3,"votedFor":null,"role":"Follower","matchIndex":{"n1":0}}}
        {"event":"HandleRequestVoteResponse","node":"n3","msg":{"type":"RequestVoteResponse","term":3,"from":"n2","to":"n3","voteGranted":false},"state":{"role":"Follower","votesGranted":[],"votesRefused":[]}}
        """.lines().toList();

    /**
     * A mistake in the trace.
     *
     * @param name a description of the mistake
     * @param line the line that is changed
     * @param from the text replaced in that line; empty to remove the line
     * @param to the replacement
     */
    private record Planted(String name, int line, String from, String to) {
        /** The lines of the trace with this mistake. */
        List<String> lines() {
            List<String> lines = new ArrayList<>(RUN);
            String changed = lines.get(line - 1);
            if (from.isEmpty()) {
                lines.remove(line - 1);
            } else {
                assertTrue(changed.contains(from), name + ": " + changed);
                lines.set(line - 1, changed.replace(from, to));
            }
            return lines;
        }
    }

    private static final List<Planted> TABLE = List.of(
            new Planted("election without a new term", 2, "\"currentTerm\":1", "\"currentTerm\":0"),
            new Planted("candidate does not vote for itself", 2, "\"votedFor\":\"n1\"", "\"votedFor\":null"),
            new Planted("candidate does not count its own vote", 2, "\"votesGranted\":[\"n1\"]", "\"votesGranted\":[]"),
            new Planted("request with a wrong last index", 10, "\"lastLogIndex\":1", "\"lastLogIndex\":2"),
            new Planted("request with a wrong last term", 10, "\"lastLogTerm\":1", "\"lastLogTerm\":0"),
            new Planted("vote not recorded", 3, ",\"votedFor\":\"n1\"", ""),
            new Planted("vote for another server than the candidate", 3, "\"votedFor\":\"n1\"", "\"votedFor\":\"n3\""),
            new Planted("vote refused that should be granted", 3, "\"voteGranted\":true", "\"voteGranted\":false"),
            new Planted("vote for a stale term", 12, "\"voteGranted\":false", "\"voteGranted\":true"),
            new Planted("response with the old term", 12, "\"sent\":{\"term\":2", "\"sent\":{\"term\":1"),
            new Planted(
                    "vote for a shorter log",
                    27,
                    "\"voteGranted\":false},\"state\":{\"currentTerm\":3}",
                    "\"voteGranted\":true},\"state\":{\"currentTerm\":3,\"votedFor\":\"n3\"}"),
            new Planted("vote of an older term kept", 29, "\"votedFor\":null,", ""),
            new Planted(
                    "newer term does not end leadership", 29, ",\"role\":\"Follower\",\"matchIndex\":{\"n1\":0}", ""),
            new Planted(
                    "leader without a majority",
                    28,
                    "\"state\":{\"votesRefused\":[\"n1\"]}",
                    "\"state\":{\"role\":\"Leader\",\"votesGranted\":[],\"log\":{\"from\":1,\"entries\":[{\"term\":3,\"value\":\"\"}]}}"),
            new Planted(
                    "majority of refusals ignored",
                    30,
                    "\"state\":{\"role\":\"Follower\",\"votesGranted\":[],\"votesRefused\":[]}",
                    "\"state\":{\"votesRefused\":[\"n1\",\"n2\"]}"),
            new Planted("vote that was never cast", 4, "\"from\":\"n2\"", "\"from\":\"n3\""),
            new Planted("no no-op entry", 4, ",\"log\":{\"from\":1,\"entries\":[{\"term\":1,\"value\":\"\"}]}", ""),
            new Planted("no-op of an old term", 13, "\"entries\":[{\"term\":2", "\"entries\":[{\"term\":1"),
            new Planted(
                    "leader drops its uncommitted entries",
                    13,
                    "\"from\":2,\"entries\":[{\"term\":2",
                    "\"from\":1,\"entries\":[{\"term\":2"),
            new Planted("follower sends entries", 5, "\"from\":\"n1\",\"to\":\"n2\"", "\"from\":\"n3\",\"to\":\"n2\""),
            new Planted("entry that is not in the leader's log", 14, "\"value\":\"\"", "\"value\":\"z\""),
            new Planted("wrong previous term", 14, "\"prevLogTerm\":1", "\"prevLogTerm\":2"),
            new Planted("commit index ahead of the leader's", 17, "\"leaderCommit\":1", "\"leaderCommit\":3"),
            new Planted(
                    "slice beyond the log",
                    20,
                    "\"prevLogIndex\":2,\"prevLogTerm\":2",
                    "\"prevLogIndex\":5,\"prevLogTerm\":2"),
            new Planted(
                    "entries not appended",
                    6,
                    ",\"state\":{\"log\":{\"from\":1,\"entries\":[{\"term\":1,\"value\":\"\"}]}}",
                    ""),
            new Planted(
                    "conflict not removed",
                    15,
                    "\"log\":{\"from\":2,\"entries\":[{\"term\":2,\"value\":\"\"}]}",
                    "\"log\":{\"from\":3,\"entries\":[{\"term\":2,\"value\":\"\"}]}"),
            new Planted(
                    "wrong value stored",
                    15,
                    "\"log\":{\"from\":2,\"entries\":[{\"term\":2,\"value\":\"\"}]}",
                    "\"log\":{\"from\":2,\"entries\":[{\"term\":2,\"value\":\"x\"}]}"),
            new Planted(
                    "consistency check skipped",
                    18,
                    "\"success\":false,\"matchIndex\":1}",
                    "\"success\":true,\"matchIndex\":1},\"state\":{\"commitIndex\":1}"),
            new Planted(
                    "commit on refusal", 18, "\"matchIndex\":1}", "\"matchIndex\":1},\"state\":{\"commitIndex\":1}"),
            new Planted(
                    "truncates on a late AppendEntries",
                    22,
                    "\"matchIndex\":2}",
                    "\"matchIndex\":2},\"state\":{\"log\":{\"from\":2,\"entries\":[]}}"),
            new Planted(
                    "commit not bounded by the message",
                    15,
                    "\"votedFor\":null,",
                    "\"votedFor\":null,\"commitIndex\":2,"),
            new Planted(
                    "commit index goes back",
                    22,
                    "\"matchIndex\":2}",
                    "\"matchIndex\":2},\"state\":{\"commitIndex\":1}"),
            new Planted(
                    "stale AppendEntries accepted",
                    25,
                    "\"success\":false,\"matchIndex\":0",
                    "\"success\":true,\"matchIndex\":1"),
            new Planted("commits without a majority", 8, "\"state\":{\"log\"", "\"state\":{\"commitIndex\":2,\"log\""),
            new Planted(
                    "refusal counted as a match",
                    19,
                    "\"matchIndex\":1}}",
                    "\"matchIndex\":1},\"state\":{\"matchIndex\":{\"n3\":1}}}"),
            new Planted(
                    "acknowledgement not counted",
                    16,
                    "\"commitIndex\":2,\"matchIndex\":{\"n1\":2}",
                    "\"votesGranted\":[]"),
            new Planted(
                    "vote lost at a restart", 9, "\"node\":\"n2\"}", "\"node\":\"n2\",\"state\":{\"votedFor\":null}}"),
            new Planted("term lost at a restart", 24, "\"commitIndex\":0", "\"commitIndex\":0,\"currentTerm\":0"),
            new Planted(
                    "log lost at a restart",
                    24,
                    "\"commitIndex\":0",
                    "\"commitIndex\":0,\"log\":{\"from\":1,\"entries\":[]}"),
            new Planted("proposal taken by a follower", 8, "\"node\":\"n1\"", "\"node\":\"n3\""),
            new Planted("event missing: the vote", 3, "", ""),
            new Planted("event missing: the send", 5, "", ""),
            new Planted("event missing: an election", 10, "", ""),
            new Planted("events of a server out of order", 4, "", ""));

    /** The trace with each mistake, by its name. */
    static Map<String, String> traces() {
        Map<String, String> traces = new LinkedHashMap<>();
        TABLE.forEach(planted -> traces.put(planted.name, String.join("\n", planted.lines())));
        return traces;
    }

    private static Verdict validate(List<String> lines) throws IOException {
        byte[] bytes = String.join("\n", lines).getBytes(StandardCharsets.UTF_8);
        try (TraceReader reader = TraceReader.open(new ByteArrayInputStream(bytes), "t.ndjson", TraceLimits.DEFAULT)) {
            return TraceValidator.validate(reader, ValidatorOptions.DEFAULT);
        }
    }

    @Test
    void acceptsUnchangedRun() throws IOException {
        Verdict verdict = validate(RUN);
        assertInstanceOf(
                Verdict.Accepted.class,
                verdict,
                () -> verdict instanceof Verdict.Diverged d
                        ? Explanation.of(d.divergence()).toString()
                        : "");
    }

    /** {@code -Draft.rewrite=true} rewrites the page. Check the differences before you commit them. */
    @Test
    void reportsEveryMistakeAsRecorded() throws IOException {
        StringBuilder table = new StringBuilder("""
            # Divergences, and how they are reported

            Each row plants one mistake in a valid trace, that of `PlantedDivergencesTest` (three servers, two elections,
            entries replicated and committed, a conflict, restarts, late messages). The columns are the mistake, the line of the
            trace that has it, and the first line that `./raft validate` prints. If that names a later line, the trace up to there
            is also possible without a mistake.

            The test compares this file in every build; `-Draft.rewrite=true` rewrites it.

            | | mistake | in line | first line printed |
            | --- | --- | --- | --- |
            """);
        int row = 0;
        for (Planted planted : TABLE) {
            Verdict.Diverged diverged =
                    assertInstanceOf(Verdict.Diverged.class, validate(planted.lines()), planted.name);
            Explanation explanation = Explanation.of(diverged.divergence());
            assertTrue(explanation.text(false).lines().count() <= Explanation.LINES, explanation::toString);
            table.append("| ")
                    .append(++row)
                    .append(" | ")
                    .append(planted.name)
                    .append(" | ")
                    .append(planted.line)
                    .append(" | `")
                    .append(explanation.headline().replace("|", "\\|"))
                    .append("` |\n");
        }
        Path file = Path.of("validator/src/test/resources/divergences.txt");
        if (Boolean.getBoolean("raft.rewrite")) {
            Files.writeString(file, table);
        }
        assertEquals(Files.readString(file), table.toString());
    }
}
