package dev.checkedraft.trace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Reconfiguration;
import dev.checkedraft.core.Voters;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Version 3 of the format, for clusters whose voters change. */
class MembersTraceTest {
    private static final String HEADER =
            "{\"format\":\"checked-raft-trace\",\"version\":3,\"servers\":[\"a\",\"b\",\"c\"],\"observes\":[],"
                    + "\"voters\":[[\"a\",\"b\"]],\"votersTakeEffect\":\"appended\",\"about\":{}}";

    private static final Voters JOINT = new Voters(List.of(List.of("a", "b"), List.of("b", "c")));

    private static TraceReader open(String text) throws IOException {
        return TraceReader.open(
                new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)), "t", TraceLimits.DEFAULT);
    }

    private static String write(TraceHeader header, List<TraceEvent> events) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (TraceWriter writer = new TraceWriter(out, header)) {
            events.forEach(writer::accept);
        }
        return out.toString(StandardCharsets.UTF_8);
    }

    private static TraceHeader header(Membership membership) {
        return new TraceHeader(
                TraceHeader.MEMBERS, List.of("a", "b", "c"), Set.of(), Map.of(), Set.of(), null, Map.of(), membership);
    }

    @Test
    void readsWhatWriterWrites() throws IOException {
        TraceHeader header = header(new Membership(Voters.of(List.of("c", "a")), false, Map.of(3, new Quorums(3, 1))));
        TraceEvent event = new TraceEvent(
                TraceAction.CHANGE_VOTERS,
                "a",
                null,
                null,
                null,
                JOINT,
                Map.of("voters", JOINT, "log", new LogChange(2, List.of(Entry.of(3, JOINT), new Entry(3, "x")))),
                Set.of());
        try (TraceReader reader = open(write(header, List.of(event)))) {
            assertEquals(header, reader.header());
            assertEquals(event, reader.next());
        }
    }

    /** A trace of the core. */
    @Test
    void tracesChangeOfVotersAsOneEvent() {
        List<TraceEvent> events = new ArrayList<>();
        RaftNode node = RaftNode.restart(
                new Config("a", List.of("a", "b", "c"), 10, 20, 3, 16, 1, Voters.of(List.of("a"))),
                DurableState.INITIAL);
        Tracer tracer = new Tracer("a", List.of("b", "c"), events::add);
        tracer.handled(node, null, null, node.startElection());
        events.clear();
        tracer.handled(node, null, null, Reconfiguration.changeVoters(node, Voters.of(List.of("a", "b"))));

        assertEquals(
                HEADER + "\n{\"event\":\"ChangeVoters\",\"node\":\"a\",\"voters\":[[\"a\",\"b\"]],\"state\":{\"log\":"
                        + "{\"from\":2,\"entries\":[{\"term\":1,\"voters\":[[\"a\",\"b\"]]}]}}}\n",
                write(header(new Membership(Voters.of(List.of("a", "b")), true)), events.subList(0, 1)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"event":"ChangeVoters","node":"a"}                                  | expected "voters" in ChangeVoters
            {"event":"Propose","node":"a","voters":[["a"]]}                      | expected no "voters" in Propose
            {"event":"ChangeVoters","node":"a","voters":[]}                      | expected one set of voters or two, found none
            {"event":"ChangeVoters","node":"a","voters":[[]]}                    | none of them empty
            {"event":"ChangeVoters","node":"a","voters":[["a"],["b"],["c"]]}     | expected one set of voters or two
            {"event":"ChangeVoters","node":"a","voters":["a"]}                   | expected an array of server names
            {"event":"ChangeVoters","node":"a","voters":[["a","a"]]}             | server "a" appears twice
            {"event":"ChangeVoters","node":"a","voters":[["d"]]}                 | expected one of the servers a, b, c
            {"event":"Restart","node":"a","state":{"log":{"from":1,"entries":[{"term":1,"value":"","voters":[["a"]]}]}}} | or with "term" and "voters"
            {"event":"Restart","node":"a","state":{"log":{"from":1,"entries":[{"term":1,"voters":[["a"]],"voters":[["a"]]}]}}} | key "voters" appears twice
            """)
    void reportsInvalidEventsInOneLineWithPosition(String line, String expected) throws IOException {
        try (TraceReader reader = open(HEADER + "\n" + line)) {
            TraceFormatException error = assertThrows(TraceFormatException.class, reader::next);
            assertTrue(String.valueOf(error.getMessage()).startsWith("t:2:"), error::getMessage);
            assertTrue(String.valueOf(error.getMessage()).contains(expected.strip()), error::getMessage);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            "version":2                              | expected "version":3 in a header with "voters"
            "version":4                              | expected version 1 to 3, found 4
            "version":3,"quorums":{"election":2}     | unknown key "election", expected one of the numbers of voters
            "version":3,"quorums":{"4":{"election":2,"commit":3}} | quorums that always intersect among 4 servers, found 2 and 3
            """)
    void reportsInvalidHeaders(String version, String expected) {
        TraceFormatException error =
                assertThrows(TraceFormatException.class, () -> open(HEADER.replace("\"version\":3", version)));
        assertTrue(String.valueOf(error.getMessage()).contains(expected.strip()), error::getMessage);
    }

    @Test
    void requiresVotersTakeEffect() {
        String silent = HEADER.replace("\"votersTakeEffect\":\"appended\",", "");
        TraceFormatException error = assertThrows(TraceFormatException.class, () -> open(silent));
        assertTrue(
                String.valueOf(error.getMessage()).contains("expected a header with \"votersTakeEffect\""),
                error::getMessage);
        String wrong = HEADER.replace("\"appended\"", "\"sent\"");
        error = assertThrows(TraceFormatException.class, () -> open(wrong));
        assertTrue(
                String.valueOf(error.getMessage()).contains("expected \"appended\" or \"committed\", found \"sent\""),
                error::getMessage);
    }

    @Test
    void allServersVoteByDefault() throws IOException {
        try (TraceReader reader = open(HEADER.replace("\"voters\":[[\"a\",\"b\"]],", ""))) {
            assertEquals(
                    new Membership(Voters.of(List.of("a", "b", "c")), true),
                    reader.header().membership());
        }
    }
}
