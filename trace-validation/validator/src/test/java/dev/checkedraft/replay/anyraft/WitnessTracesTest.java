package dev.checkedraft.replay.anyraft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.replay.TraceText;
import dev.checkedraft.trace.TraceFormatException;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.trace.TraceWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Checks traces of clusters with witnesses, which vote but store no values. */
class WitnessTracesTest {
    private static final String GETS = "108b-dragonboat-witness-gets-no-data.ok";
    private static final String STORES = "108c-dragonboat-witness-stores-no-data.ok";

    @Test
    void onlyWitnessesMayLackValues() throws IOException {
        TraceText.reported(GETS).assertAccepted();
        TraceText.reported(GETS).with("['w']", "['b']").assertRefusedAt(12, "\"witnesses\"");
        TraceText.reported(STORES).assertAccepted();
        TraceText.reported(STORES).with("['w']", "['b']").assertRefusedAt(7, "\"witnesses\"");
    }

    @Test
    void termsOfAWitnessAreStillChecked() throws IOException {
        TraceText.reported(STORES)
                .with("{'term':1,'value':''},{'term':1,'value':''}", "{'term':1,'value':''},{'term':2,'value':''}")
                .assertRefusedAt(7, "log");
    }

    @Test
    void witnessThatLeadsMustNotSendEntriesWithoutValues() throws IOException {
        TraceText.reported("108-braft-witness-sends-no-data.bad")
                .with("'version':2,", "'version':2,'witnesses':['w'],")
                .assertRefusedAt(18, "msg.entries");
    }

    @Test
    void witnessMayBeginWithEntries() throws IOException {
        String state = "{'currentTerm':1,'log':{'from':1,'entries':[{'term':1,'value':'%s'}]}}";
        TraceText.of("'version':2,'servers':['a','b','w'],'witnesses':['w'],'initial':{'a':%s,'w':%s}"
                        .formatted(state.formatted("x"), state.formatted("")))
                .elects("a", 2, 2, "w")
                .replicates("a", 2, "w", 2, 2)
                .assertAccepted();
    }

    @Test
    void witnessesAloneMustNotBeACommitQuorum() {
        for (String header : new String[] {
            "'version':2,'servers':['a','v','w'],'witnesses':['v','w']",
            "'version':2,'servers':['a','w'],'quorums':{'election':2,'commit':1},'witnesses':['w']",
            "'version':3,'servers':['a','b','w'],'voters':[['w']],'votersTakeEffect':'appended','witnesses':['w']"
        }) {
            String error = assertThrows(
                            TraceFormatException.class,
                            () -> TraceText.of(header).open())
                    .getMessage();
            assertTrue(error.contains("they form a commit quorum"), error);
        }
    }

    @Test
    void writerKeepsWitnesses() throws IOException {
        try (TraceReader reader = TraceText.reported(STORES).open()) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            new TraceWriter(out, reader.header()).close();
            try (TraceReader again =
                    TraceReader.open(new ByteArrayInputStream(out.toByteArray()), "t", TraceLimits.DEFAULT)) {
                assertEquals(reader.header(), again.header());
            }
        }
    }
}
