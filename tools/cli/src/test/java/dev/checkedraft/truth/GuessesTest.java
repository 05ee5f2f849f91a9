package dev.checkedraft.truth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.cli.CommandRun;
import dev.checkedraft.truth.WaysIn.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a guess accuses no trace, and that a limit or a guess hides no finding that the lines prove. */
class GuessesTest {
    private static final Path FOLDER = Path.of("../tools/cli/src/test/resources/guesses");

    /** Server a leads term 2. Nothing shows whether b's two entries of term 1 are in a's log. */
    private static final String SHORT_LOGS = """
            {'format':'checked-raft-trace','version':2,'servers':['a','b','c'],'observes':['currentTerm','votedFor','role','commitIndex','log'],'omits':['SendAppendEntries'],'initial':{'a':{'currentTerm':2,'votedFor':'a','role':'Leader','log':{'length':4,'lastTerm':2},'matchIndex':{'b':0,'c':0}},'b':{'currentTerm':2,'log':{'length':2,'lastTerm':1}},'c':{'currentTerm':2,'votedFor':'a'}}}
            """;

    /** Server a has led term 1 and restarted, so its requests in flight may have any entries. */
    private static final String FORMER_LEADER = """
            {'format':'checked-raft-trace','version':2,'servers':['a','b','c'],'observes':['currentTerm','votedFor','role','commitIndex','log'],'initial':{'a':{'currentTerm':1,'votedFor':'a','role':'Follower','log':{'length':1,'lastTerm':1}},'b':{'currentTerm':1,'votedFor':'a'},'c':{'currentTerm':1}}}
            """;

    @TempDir
    private Path temporary;

    private static String text(String name) throws IOException {
        return Files.readString(FOLDER.resolve(name + ".ndjson"));
    }

    private Result validate(String trace, String... options) throws IOException {
        Path file = Files.writeString(temporary.resolve("t"), trace.replace('\'', '"'));
        return WaysIn.validateWithOnly(List.of(file.toString()), List.of(options));
    }

    private static void assertResult(int exit, String part, Result result) {
        assertEquals(exit, result.exit(), result::toString);
        assertTrue(result.json().toString().contains(part), result::toString);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "mid-run",
                "short-log-of-one-entry",
                "short-log-received",
                "mixed-styles",
                "lower-initial-match",
                "leader-flushes-first",
                "heartbeat-without-sent",
                "late-response-amid-guesses"
            })
    void acceptsCorrectTrace(String name) throws IOException {
        assertResult(0, "accepted", validate(text(name)));
    }

    @ParameterizedTest
    @CsvSource({
        "unacknowledged-entry-lost, give its matchIndex",
        "acknowledged-guessed-terms, list its entries",
        "sent-guessed-term, list its entries",
        "received-guessed-term, list its entries",
        "some-earlier-votes, give its role and votesGranted",
        "late-response-of-earlier-term, start the trace earlier",
        "forgotten-vote, report all fields of msg",
        "guessed-entries-in-flight, report all fields of msg"
    })
    void correctTraceThatContradictsAGuessIsUndecided(String name, String advice) throws IOException {
        assertResult(3, advice, validate(text(name)));
    }

    @Test
    void strictCommitBelowGuessedMatchIsUndecided() throws IOException {
        assertResult(3, "give its matchIndex", validate(text("strict-commit-below-guess"), "--strict"));
    }

    @ParameterizedTest
    @CsvSource({
        "vote-before-its-request, 1",
        "unsent-commit-index, 1",
        "stale-read-before-early-commit, 1",
        "two-terms-for-one-entry, 3"
    })
    void guessLetsNoWrongTracePass(String name, int exit) throws IOException {
        assertEquals(exit, validate(text(name)).exit());
    }

    @Test
    void messageInFlightCannotAcknowledgeWhatNoFollowerHas() throws IOException {
        String trace =
                text("mid-run").replace("\"log\":{\"length\":1,\"lastTerm\":1}},\"c\"", "\"commitIndex\":0},\"c\"");
        assertNotEquals(0, validate(trace).exit());
    }

    @Test
    void requestInFlightBringsEntriesOfItsSender() throws IOException {
        String append = "{'event':'HandleAppendEntries','node':'b','state':{'log':{'length':%d,'lastTerm':1}}}\n";
        assertResult(0, "accepted", validate(FORMER_LEADER + append.formatted(1)));
        // The sender may have lost the second entry, which no guess invents.
        assertResult(3, "a message from before the trace", validate(FORMER_LEADER + append.formatted(2)));
    }

    @Test
    void guessDoesNotHideUnrelatedDivergence() throws IOException {
        String trace = FORMER_LEADER + """
                {'event':'HandleAppendEntries','node':'b'}
                {'event':'Propose','node':'c','value':'x','state':{'log':{'length':1,'lastTerm':1}}}
                """;
        assertResult(1, "\"line\":3", validate(trace));
    }

    /** The replay guesses that a's first two entries are b's. If they are of term 2, a may commit them. */
    @Test
    void mismatchWithGuessedTermIsUndecided() throws IOException {
        String trace = SHORT_LOGS + """
                {'event':'HandleAppendEntries','node':'c','msg':{'term':2,'from':'a','prevLogIndex':0,'entries':{'length':2},'leaderCommit':0},'sent':{'success':true,'matchIndex':2},'state':{'log':{'length':2}}}
                {'event':'HandleAppendEntriesResponse','node':'a','msg':{'term':2,'from':'c','success':true,'matchIndex':2},'state':{'commitIndex':2}}
                """;
        assertResult(3, "the terms in a short initial log", validate(trace));
    }

    @Test
    void guessedTermDoesNotExcuseAnotherField() throws IOException {
        String trace = SHORT_LOGS + """
                {'event':'HandleAppendEntries','node':'b','msg':{'term':2,'from':'a','prevLogIndex':0,'prevLogTerm':0,'entries':{'length':4,'lastTerm':2},'leaderCommit':0},'sent':{'success':true,'matchIndex':4},'state':{'votedFor':'c','log':{'length':4,'lastTerm':2}}}
                """;
        assertResult(1, "HandleAppendEntries: votedFor", validate(trace));
    }

    @Test
    void receivedEntryGetsOnlyOneTerm() throws IOException {
        String trace = text("short-log-received") + """
                {'event':'SendAppendEntries','node':'b','msg':{'term':3,'to':'c','prevLogIndex':1,'prevLogTerm':2,'entries':[],'leaderCommit':0}}
                """;
        assertNotEquals(0, validate(trace).exit());
    }

    /** Server a may have had one more vote before the trace, and the trace does not show when it wins. */
    @Test
    void candidateMayWinByVotesFromBeforeTheTrace() throws IOException {
        String trace = """
                {'format':'checked-raft-trace','version':2,'servers':['a','b','c','d','e'],'initial':{'a':{'currentTerm':1,'votedFor':'a'},'b':{'currentTerm':1,'votedFor':'a'},'c':{'currentTerm':1,'votedFor':'a'}}}
                {'event':'HandleRequestVoteResponse','node':'a','msg':{'term':1,'from':'b','voteGranted':true}}
                {'event':'Propose','node':'a','value':'x'}
                """;
        assertResult(3, "votes of a candidate", validate(trace));
    }

    @Test
    void followersMistakeIsNotBlamedOnOmittedSends() throws IOException {
        assertResult(1, "votedFor: spec null, trace a", validate(text("omitted-sends")));
    }

    @Test
    void limitHidesNoViolation() throws IOException {
        String trace = text("wrong-value-after-limit");
        for (String options : List.of("--frontier=50", "--frontier=50 --go-on")) {
            Result result = validate(trace, options.split(" "));
            assertResult(1, "\"line\":102", result);
            assertTrue(result.isUnsafe(), result::toString);
        }
        CommandRun piped = CommandRun.withInput(trace, "validate", "--frontier=50", "-");
        assertEquals(1, piped.exit(), piped::toString);
        assertTrue(piped.out().startsWith("standard input:102: unsafe"), piped::toString);

        // A deviation is nothing that the rules can see.
        String deviating = trace.lines().limit(101).collect(Collectors.joining("\n", "", "\n"))
                + "{\"event\":\"Restart\",\"node\":\"n1\",\"state\":{\"commitIndex\":99}}\n";
        assertResult(3, "--frontier", validate(deviating, "--frontier=50"));
        assertEquals(
                3,
                CommandRun.withInput(deviating, "validate", "--frontier=50", "-")
                        .exit());
    }

    @Test
    void knownEventExcusesNoAcknowledgementBeyondItsRequest() throws IOException {
        String trace = text("false-acknowledgement");
        String known = "--known=HandleAppendEntries: votedFor";
        assertResult(1, "never sent", validate(trace, known));
        assertEquals(
                0,
                validate(trace.replace("\"matchIndex\":2", "\"matchIndex\":1"), known)
                        .exit());
    }

    @ParameterizedTest
    @ValueSource(strings = {"skewed-lease-read", "skewed-lease-read-mid-run"})
    void linesOutOfOrderProveNoStaleRead(String name) throws IOException {
        Result result = validate(text(name));
        assertResult(1, "unless lines are out of order", result);
        assertFalse(result.isUnsafe(), result::toString);
    }

    @Test
    void logOfStateChangesNeedsItsHeader() throws IOException {
        String trace = text("changes-only");
        assertEquals(1, validate(trace).exit());
        assertNotEquals(
                1,
                validate(trace.replace("\"version\":1", "\"version\":1,\"complete\":false"))
                        .exit());
    }
}
