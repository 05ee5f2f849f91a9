package dev.checkedraft.existing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.existing.Deeds.Sent;
import dev.checkedraft.existing.Deeds.Written;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.trace.StateFields;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Reads answers of protocol version 3 as ADAPTERS.md describes them, and rejects others with the location of the error.
 */
class AnswerParserTest {
    private static final String STATE = "\"state\":{\"currentTerm\":1,\"role\":\"Follower\",\"commitIndex\":0}";

    private static final String WHOLE = """
        {"did":[{},{"write": {"own":[1.5,"\\u00e9 }"]} ,"is":{"currentTerm":1,"votedFor":null,"log":{"from":1,"entries":[{"term":1,"value":"x"}]}}},\
        {"sync":true},{"to":"n2","send":"a \\"word\\"","is":{"type":"Heartbeat","term":1,"leaderCommit":0}},{"send":-7,"to":"n3","is":null},\
        {"apply":{"index":1,"value":"x"}}],"state":{"currentTerm":1,"votedFor":"n2","role":"Follower","commitIndex":1,"matchIndex":{"n1":9,"n2":0}}}\
        """;

    private static List<Deed> read(String line) throws ProtocolException {
        Deeds did = new Deeds();
        new AnswerParser("n1", List.of("n1", "n2", "n3")).read(line, did);
        return did.take();
    }

    /** Messages and records of the implementation keep every character. */
    @Test
    void keepsNativeTextUnchanged() throws ProtocolException {
        List<Deed> did = read(WHOLE);
        assertEquals(5, did.size());
        Written written = (Written) did.get(0);
        assertEquals("{\"own\":[1.5,\"\\u00e9 }\"]}", written.record);
        assertEquals(1L, written.term);
        assertEquals("a \\\"word\\\"", unquoted((Sent) did.get(2)));
        assertEquals(
                Map.of("type", "Heartbeat", "term", 1L, "from", "n1", "to", "n2", "leaderCommit", 0L),
                Descriptions.fields(((Sent) did.get(2)).description).map());
        assertEquals("-7", ((Sent) did.get(3)).message);
        assertEquals(null, ((Sent) did.get(3)).description);
    }

    @Test
    void readsFilesThatAreSyncedSeparately() throws ProtocolException {
        List<Deed> did = read("""
            {"did":[{"write":1,"file":"wal"},{"sync":"wal"},{"sync":true}],\
            "state":{"currentTerm":1,"role":"Follower","commitIndex":0}}""");
        assertEquals("wal", ((Written) did.get(0)).file);
        assertEquals(List.of(new Deeds.Synced("wal"), new Deeds.Synced(null)), did.subList(1, 3));
    }

    @Test
    void readsThatServerStopped() throws ProtocolException {
        assertEquals(List.of(new Deeds.Ended()), read("{\"did\":[{\"stop\":false},{\"stop\":true}]," + STATE + "}"));
        refused("{\"did\":[{\"stop\":1}]," + STATE + "}", "did[0].stop must be");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # agrees, carried term, request's term, server's term before and after, term that counts
            true,  0, 3, 2, 3, 3
            true,  2, 3, 2, 3, 3
            true,  3, 3, 3, 4, 3
            true,  5, 3, 5, 5, 5
            false, 2, 3, 2, 3, 3
            false, 0, 3, 5, 5, 5
            false, 3, 3, 5, 5, 5
            false, 2, 3, 2, 2, 2
            false, 3, 3, 3, 4, 3
            """)
    void responseToCallBelongsToItsRequest(
            boolean agrees, long carried, long request, long before, long after, long counts) throws ProtocolException {
        String state = "\"state\":{\"currentTerm\":%d,\"role\":\"Follower\",\"commitIndex\":0}";
        for (String rest : List.of(
                "\"type\":\"RequestVoteResponse\",\"voteGranted\":",
                "\"type\":\"AppendEntriesResponse\",\"matchIndex\":7,\"success\":")) {
            String send = "\"send\":1,\"to\":\"n2\",\"is\":{\"term\":%d," + rest + agrees + "}";
            String call = "{" + send.formatted(carried) + ",\"requestTerm\":" + request + "}";
            List<Deed> did = read("{\"did\":[{%s},%s,{%s},{%s}],%s}"
                    .formatted(
                            state.formatted(before),
                            call,
                            state.formatted(after),
                            send.formatted(counts),
                            state.formatted(9)));
            RpcResponses.correctTerms(did, 0, new StateFields());
            assertEquals(
                    Descriptions.fields(((Sent) did.get(3)).description).map(),
                    Descriptions.fields(((Sent) did.get(1)).description).map());
        }
    }

    @Test
    void onlyResponseHasRequestTerm() {
        refused(
                sends("1,\"requestTerm\":1", 1),
                "did[0] has requestTerm, so its \"is\" field must describe a response");
    }

    private static String unquoted(Sent sent) {
        String text = String.valueOf(sent.message);
        return text.substring(1, text.length() - 1);
    }

    private static void refused(String line, String why) {
        ProtocolException e = assertThrows(ProtocolException.class, () -> read(line), line);
        assertTrue(e.getMessage().contains(why), e::getMessage);
    }

    @Test
    void stateIsOptionalUntilItWasReported() throws ProtocolException {
        AnswerParser answers = new AnswerParser("n1", List.of("n1"));
        answers.read("{\"did\":[],\"state\":null}", new Deeds());
        answers.read("{\"state\":{\"role\":\"Leader\"}}", new Deeds());
        assertEquals(Map.of("role", "Leader"), answers.state().map());
        for (String less : List.of("{\"did\":[]}", "{\"state\":{}}")) {
            assertThrows(ProtocolException.class, () -> answers.read(less, new Deeds()), less);
        }
    }

    @Test
    void reportsLocationOfError() {

        refused("[]", "an answer must be a JSON object");
        refused("{\"done\":[]," + STATE + "}", "unknown field done");
        refused(
                "{\"did\":[{\"sned\":1}]," + STATE + "}",
                "did[0] must have one of the fields write, sync, send, apply, skip, cleaned, reply, read, state");
        refused("{\"did\":[{\"send\":1,\"to\":\"n4\"}]," + STATE + "}", "did[0].to must be one of n1, n2, n3");
        refused(
                "{\"did\":[{\"send\":1,\"to\":\"n2\",\"is\":{\"type\":\"PreVote\",\"term\":1}}]," + STATE + "}",
                "for other messages, omit");
        refused(
                "{\"did\":[{\"write\":1,\"is\":{\"votedFor\":\"n1\"}}]," + STATE + "}",
                "did[0].is has no field currentTerm");
        refused(
                "{\"state\":{\"currentTerm\":1.5,\"role\":\"Follower\",\"commitIndex\":0}}",
                "currentTerm must be an integer");
        refused("{" + STATE + "} x", "not JSON");
        refused("{\"did\":[{\"reply\":{\"outcome\":\"committed\"}}]}", "did[0].reply has no field id");
        refused(
                "{\"did\":[{\"reply\":{\"id\":\"p1\",\"outcome\":\"unknown\"}}]}",
                "did[0].reply.outcome must be one of committed, rejected");
        refused(
                "{\"did\":[{\"read\":{\"event\":\"StartRead\",\"value\":\"r1\",\"contents\":\"\"}}]}",
                "did[0].read has contents, so its event must be AnswerRead or LeaseRead");
    }

    /** The parser reports no location for a violated limit. */
    @Test
    void rejectsMessageThatIsNestedTooDeeply() throws ProtocolException {
        assertEquals(1, read(sends("[".repeat(197) + "]".repeat(197), 1)).size());
        refused(sends("[".repeat(198) + "]".repeat(198), 1), "exceeds a limit: a nesting depth of 200");
    }

    private static String sends(String message, int count) {
        String send = "{\"send\":" + message + ",\"to\":\"n2\"}";
        return "{\"did\":[" + String.join(",", Collections.nCopies(count, send)) + "]," + STATE + "}";
    }

    @Test
    void rejectsMessagesWithoutEnd() throws ProtocolException {
        assertEquals(2_000, read(sends("1", 2_000)).size());
        refused(sends("1", 2_001), "too many messages");
    }

    @Test
    void rejectsSnapshotsBeyondAnyLog() {
        for (String index : List.of("400001", "1000000000", "4294967297")) {
            String write = "{\"write\":1,\"is\":{\"snapshot\":{\"index\":" + index + ",\"term\":1}}}";
            refused(
                    "{\"did\":[" + write + "]," + STATE + "}",
                    "did[0].is.snapshot.index must be an integer from 1 to 400000");
            String description =
                    "{\"type\":\"AppendEntries\",\"term\":1,\"entries\":{\"length\":" + index + ",\"lastTerm\":1}}";
            refused(
                    sends("1,\"is\":" + description, 1),
                    "did[0].is.entries.length must be an integer from 1 to 400000");
        }
    }

    /** Any line is either read or rejected with a ProtocolException. */
    @Test
    void readsOrRejectsAnyLine() {
        Random random = new Random(7);
        int refused = 0;
        for (int k = 0; k < 5_000; k++) {
            StringBuilder line = new StringBuilder(WHOLE);
            for (int edits = 1 + random.nextInt(3); edits > 0; edits--) {
                int at = random.nextInt(line.length());
                switch (random.nextInt(3)) {
                    case 0 -> line.deleteCharAt(at);
                    case 1 -> line.insert(at, "{}[]\",:0-1ntf".charAt(random.nextInt(13)));
                    default -> line.setLength(Math.max(1, at));
                }
            }
            try {
                read(line.toString());
            } catch (ProtocolException e) {
                refused++;
            }
        }
        assertTrue(refused > 2_500, "refused " + refused);
    }
}
