package dev.checkedraft.cluster.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WireFrameTest {
    private static final String APPEND = "'prevLogIndex':0,'prevLogTerm':0,'entries':[%s],'leaderCommit':0";

    private static String frame(String type, String fields) {
        return ("{'version':1,'cluster':'c','traced':true,'round':0,'msg':{'type':'" + type
                        + "','term':2,'from':'a','to':'b'" + (fields.isEmpty() ? "" : ",") + fields + "}}")
                .replace('\'', '"');
    }

    private static void assertRefused(String frame, String problem) {
        Exception e = assertThrows(WireFrame.RefusedException.class, () -> WireFrame.parse(frame.getBytes(UTF_8)));
        assertTrue(e.getMessage().contains(problem), e::getMessage);
    }

    /** Nodes of other versions send and expect these texts. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "TimeoutNow ",
                "PreVote 'lastLogIndex':3,'lastLogTerm':1",
                "PreVoteResponse 'voteGranted':true",
                "RequestVote 'lastLogIndex':3,'lastLogTerm':1",
                "RequestVoteResponse 'voteGranted':false",
                "AppendEntries 'prevLogIndex':0,'prevLogTerm':0,'entries':[{'term':1,'value':''},"
                        + "{'term':2,'voters':[['a']]},{'term':2,'value':'{\\'op\\':\\'session\\'}'}],'leaderCommit':1",
                "AppendEntriesResponse 'success':true,'matchIndex':3"
            })
    void keepsFormatOfMessages(String message) throws WireFrame.RefusedException {
        String frame = frame(message.split(" ", 2)[0], message.split(" ", 2)[1]);
        assertEquals(frame, new String(WireFrame.parse(frame.getBytes(UTF_8)).encoded(), UTF_8));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        PreVote         | 'lastLogIndex':3,'lastLogTerm':0 | lastLogIndex 3 cannot go with lastLogTerm 0
        PreVote         | 'lastLogIndex':3                 | frame.msg has no field lastLogTerm
        PreVoteResponse | 'voteGranted':1                  | frame.msg.voteGranted must be true or false, not 1
        TimeoutNow      | 'success':true                   | unknown field frame.msg.success
        Confirm         | 'round':1                        | nodes send no messages of type Confirm
        """)
    void refusesInvalidMessages(String type, String fields, String problem) {
        assertRefused(frame(type, fields), problem);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        1    | {}      | command has no field op
        1    | \\ud800 | frame.msg.entries[0].value must be text
        1025 | ``      | at most 1024 entries
        """)
    void refusesEntriesThatNoLeaderSends(int count, String value, String problem) {
        String entries = (",{'term':1,'value':'" + value + "'}").repeat(count).substring(1);
        assertRefused(frame("AppendEntries", APPEND.formatted(entries)), problem);
    }
}
