package dev.checkedraft.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.explain.Explanation;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.validate.TraceValidator;
import dev.checkedraft.words.CaseFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** A trace that a test writes step by step, with single quotes in place of double ones. */
public final class TraceText {
    private final String text;

    private TraceText(String text) {
        this.text = text;
    }

    /** A trace whose header has these keys after its format. */
    public static TraceText of(String header) {
        return new TraceText("{'format':'checked-raft-trace'," + header + "}\n");
    }

    /** A trace of the folder {@code reported}, each of which follows a public report about another Raft. */
    public static TraceText reported(String name) throws IOException {
        try (InputStream in = TraceText.class.getResourceAsStream("/reported/" + name + ".ndjson")) {
            return new TraceText(new String(in.readAllBytes(), StandardCharsets.UTF_8).replace('"', '\''));
        }
    }

    public TraceText with(String find, String replacement) {
        String changed = text.replace(find, replacement);
        assertNotEquals(text, changed, find);
        return new TraceText(changed);
    }

    /** Adds an event, with the keys after its name and node. These may be empty. */
    public TraceText event(String event, String node, String fields) {
        return new TraceText(
                text + "{'event':'%s','node':'%s'%s}\n".formatted(event, node, fields.isEmpty() ? "" : "," + fields));
    }

    /** A server wins a term with the votes of these others, and then has a log of this length. */
    public TraceText elects(String leader, int term, int length, String... voters) {
        TraceText trace = event("Ignore", leader, "'state':{'currentTerm':%d}".formatted(term - 1))
                .event("StartElection", leader, "'state':{'currentTerm':%d,'role':'Candidate'}".formatted(term));
        for (int k = 0; k < voters.length; k++) {
            String state = k < voters.length - 1
                    ? "'role':'Candidate'"
                    : "'role':'Leader','log':{'length':%d}".formatted(length);
            trace = trace.event(
                            "HandleRequestVote",
                            voters[k],
                            "'msg':{'term':%d},'sent':{'voteGranted':true}".formatted(term))
                    .event(
                            "HandleRequestVoteResponse",
                            leader,
                            "'msg':{'term':%d,'from':'%s'},'state':{%s}".formatted(term, voters[k], state));
        }
        return trace;
    }

    /** A follower stores the first entries of the leader, which has this commit index after the response. */
    public TraceText replicates(String leader, int term, String follower, int length, int commit) {
        String request = "'msg':{'term':%d,'to':'%s','prevLogIndex':0,'entries':{'length':%d},'leaderCommit':0}"
                .formatted(term, follower, length);
        String response = "'term':%d,'success':true,'matchIndex':%d".formatted(term, length);
        return event("SendAppendEntries", leader, request)
                .event("HandleAppendEntries", follower, request + ",'sent':{" + response + "}")
                .event(
                        "HandleAppendEntriesResponse",
                        leader,
                        "'msg':{'from':'%s',%s},'state':{'commitIndex':%d}".formatted(follower, response, commit));
    }

    public TraceReader open() throws IOException {
        byte[] bytes = text.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        return TraceReader.open(new ByteArrayInputStream(bytes), "t", TraceLimits.DEFAULT);
    }

    private Verdict verdict() throws IOException {
        try (TraceReader reader = open()) {
            return TraceValidator.validate(reader, ValidatorOptions.DEFAULT.anyRaft());
        }
    }

    public void assertAccepted() throws IOException {
        Verdict verdict = verdict();
        assertInstanceOf(Verdict.Accepted.class, verdict, () -> explained(verdict));
    }

    /** Asserts that the last line is refused, for a reason that contains this text. */
    public void assertRefusedAtEnd(String reason) throws IOException {
        assertRefusedAt((int) text.lines().count(), reason);
    }

    /** Asserts that the last line is refused, with the hints that this case has in a file of {@code words}. */
    public void assertHints(String file, String title) throws IOException {
        Divergence divergence =
                assertInstanceOf(Verdict.Diverged.class, verdict()).divergence();
        assertEquals(text.lines().count(), divergence.where().line());
        CaseFile.named(file)
                .assertCase(
                        title,
                        text,
                        String.join("\n", Explanation.of(divergence).causes()));
    }

    public void assertRefusedAt(int line, String reason) throws IOException {
        String explanation = explained(verdict());
        assertTrue(explanation.startsWith("t:" + line + ": ") && explanation.contains(reason), explanation);
    }

    private static String explained(Verdict verdict) {
        return verdict instanceof Verdict.Diverged diverged
                ? Explanation.of(diverged.divergence()).text(false)
                : verdict instanceof Verdict.Unsafe unsafe ? unsafe.headline() : verdict.toString();
    }
}
