package dev.checkedraft.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.networknt.schema.Error;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.trace.StateField;
import dev.checkedraft.trace.TraceWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks traces against trace.schema.json. */
class TraceSchemaTest {
    private static Schema schema() throws IOException {
        return schema("trace.schema.json");
    }

    private static Schema schema(String name) throws IOException {
        try (InputStream in = SpecEvaluator.class.getResourceAsStream("/dev/checkedraft/replay/tla/" + name)) {
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                    .getSchema(text);
        }
    }

    @Test
    void acceptsEveryLineOfATrace() throws IOException {
        Schema schema = schema();
        for (int servers : new int[] {1, 3, 5}) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            try (TraceWriter writer = new TraceWriter(out, TestRuns.header(servers))) {
                TestRuns.events(servers, servers, 400).forEach(writer::accept);
            }
            for (String line : out.toString(StandardCharsets.UTF_8).lines().toList()) {
                List<Error> errors = schema.validate(line, InputFormat.JSON);
                assertEquals(List.of(), errors, line);
            }
        }
    }

    @Test
    void rejectsWhatTheReaderRejects() throws IOException {
        Schema schema = schema();
        for (String line : List.of(
                "{}",
                "{\"event\":\"Reboot\",\"node\":\"n1\"}",
                "{\"event\":\"Restart\"}",
                "{\"event\":\"Restart\",\"node\":\"n1\",\"host\":5}",
                "{\"event\":\"Restart\",\"node\":\"n1\",\"msg\":{}}",
                "{\"event\":\"Propose\",\"node\":\"n1\"}",
                "{\"event\":\"Restart\",\"node\":\"n1\",\"value\":\"x\"}",
                "{\"event\":\"AnswerRead\",\"node\":\"n1\"}",
                "{\"event\":\"StartRead\",\"node\":\"n1\",\"value\":\"r\",\"index\":1}",
                "{\"event\":\"AnswerRead\",\"node\":\"n1\",\"value\":\"r\",\"state\":{\"commitIndex\":1}}",
                "{\"event\":\"Restart\",\"node\":\"n1\",\"state\":{\"role\":\"Boss\"}}",
                "{\"event\":\"Restart\",\"node\":\"n1\",\"state\":{\"currentTerm\":-1}}",
                "{\"event\":\"HandleRequestVote\",\"node\":\"n1\",\"msg\":{\"success\":true}}",
                "{\"format\":\"checked-raft-trace\",\"version\":1,\"servers\":[]}")) {
            assertFalse(schema.validate(line, InputFormat.JSON).isEmpty(), line);
        }
    }

    /** The schemas list every state field as one that a trace can observe or read late. */
    @Test
    void schemasListEveryField() throws IOException {
        for (String name : List.of("trace.schema.json", "any-raft.schema.json")) {
            for (String field : StateField.NAMES) {
                String header = "{'format':'checked-raft-trace','version':%d,'servers':['a'],'observes':['%s']}"
                        .formatted(name.startsWith("any") ? 2 : 1, field);
                assertEquals(List.of(), schema(name).validate(header.replace('\'', '"'), InputFormat.JSON), header);
            }
        }
    }

    /**
     * Checks the schema of version 2, for other implementations, with the lines that AnyRaftTraceTest accepts and
     * rejects.
     */
    @Test
    void schemaOfVersionTwoAgreesWithReader() throws IOException {
        Schema schema = schema("any-raft.schema.json");
        for (String line : List.of(
                "{'format':'checked-raft-trace','version':2,'servers':['a','b'],'quorums':{'election':2,'commit':1},"
                        + "'observes':['log','stored'],'initial':{'a':{'currentTerm':1,'log':{'length':2,'lastTerm':1}}}}",
                "{'event':'StepDown','node':'a','state':{'role':'Follower','log':{'length':2},'stored':1},'unknown':['log']}",
                "{'event':'Propose','node':'a','state':{'log':{'from':1,'entries':[{'term':1,'value':''}]}}}",
                "{'event':'HandleAppendEntries','node':'a','msg':{'entries':{'length':2,'lastTerm':1}},'sent':{'success':true}}",
                "{'event':'HandleHeartbeat','node':'a','msg':{'type':'Heartbeat','leaderCommit':1},'sent':{'matchIndex':0}}",
                "{'event':'Ignore','node':'a','msg':{'type':'RequestVote','term':1}}",
                "{'event':'Ignore','node':'a'}",
                "{'event':'AnswerRead','node':'a','value':'r','index':3}",
                "{'format':'checked-raft-trace','version':2,'servers':['a','b','w'],'witnesses':['w']}",
                "{'format':'checked-raft-trace','version':2,'servers':['a'],'observes':['role'],'late':['commitIndex']}",
                "{'format':'checked-raft-trace','version':3,'servers':['a','b'],'voters':[['a']],"
                        + "'votersTakeEffect':'appended','quorums':{'2':{'election':2,'commit':1}}}",
                "{'event':'ChangeVoters','node':'a','voters':[['a'],['a','b']],"
                        + "'state':{'voters':[['a']],'log':{'from':1,'entries':[{'term':1,'voters':[['a']]}]}}}")) {
            assertEquals(List.of(), schema.validate(line.replace('\'', '"'), InputFormat.JSON), line);
        }
        for (String line : List.of(
                "{'format':'checked-raft-trace','version':1,'servers':['a']}",
                "{'format':'checked-raft-trace','version':2,'servers':['a'],'initial':{'a':{'role':'Leader'}}}",
                "{'format':'checked-raft-trace','version':3,'servers':['a'],'votersTakeEffect':'soon'}",
                "{'event':'ChangeVoters','node':'a','voters':[]}",
                "{'event':'StepDown','node':'a','msg':{}}",
                "{'event':'StepDown','node':'a','value':'x'}",
                "{'event':'StepDown','node':'a','state':{'log':{'lastTerm':1}}}",
                "{'event':'StepDown','node':'a','unknown':['everything']}",
                "{'event':'SendHeartbeat','node':'a','msg':{'prevLogIndex':1}}",
                "{'event':'Ignore','node':'a','msg':{'term':1}}",
                "{'event':'Ignore','node':'a','msg':{'type':'Heartbeat','success':true}}")) {
            assertFalse(
                    schema.validate(line.replace('\'', '"'), InputFormat.JSON).isEmpty(), line);
        }
    }
}
