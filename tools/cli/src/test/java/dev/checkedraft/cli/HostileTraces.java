package dev.checkedraft.cli;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Generates traces that exhaust the memory of a validator without limits. Each is a stream of lines, which takes little
 * memory.
 */
final class HostileTraces {
    static final String PARTIAL = "{\"format\":\"checked-raft-trace\",\"version\":1,"
            + "\"servers\":[\"n1\",\"n2\",\"n3\"],\"observes\":[],\"omits\":[\"SendAppendEntries\"]}";

    static final List<String> ELECTION = List.of(
            "{\"event\":\"StartElection\",\"node\":\"n1\"}",
            "{\"event\":\"HandleRequestVote\",\"node\":\"n2\"}",
            "{\"event\":\"HandleRequestVoteResponse\",\"node\":\"n1\",\"msg\":{\"voteGranted\":true}}");

    private static final String APPEND_N2 = "{\"event\":\"HandleAppendEntries\",\"node\":\"n2\"}";
    private static final String APPEND_N3 = "{\"event\":\"HandleAppendEntries\",\"node\":\"n3\"}";

    private HostileTraces() {}

    static String propose(String value) {
        return "{\"event\":\"Propose\",\"node\":\"n1\",\"value\":\"" + value + "\"}";
    }

    private static Stream<String> trace(Stream<String> events) {
        return Stream.concat(Stream.concat(Stream.of(PARTIAL), ELECTION.stream()), events);
    }

    private static Stream<String> repeated(int times, IntFunction<String> line) {
        return IntStream.range(0, times).mapToObj(line);
    }

    /** Followers may have received any part of a log, because the trace omits the sent messages. */
    static Stream<String> manyCandidates(int entries, int more) {
        Stream<String> followers =
                Stream.concat(Stream.of(APPEND_N2, APPEND_N3), Collections.nCopies(more, APPEND_N2).stream());
        return trace(Stream.concat(repeated(entries, k -> propose("v")), followers));
    }

    /** Ends {@link #manyCandidates} with a term that none of them has, so that the validator has to try them all. */
    static Stream<String> withoutWitness(int entries) {
        String last = "{\"event\":\"HandleAppendEntries\",\"node\":\"n2\",\"state\":{\"currentTerm\":7}}";
        return Stream.concat(manyCandidates(entries, 1), Stream.of(last));
    }

    /** Proposes different values of the given length. */
    static Stream<String> hugeValues(int proposals, int length) {
        return trace(repeated(proposals, k -> propose("x".repeat(length) + k)));
    }

    /**
     * Lines of a megabyte, each an AppendEntries with many entries that no server sent. The first line decides the
     * verdict.
     */
    static Stream<String> longSlices(int lines, int entries) {
        String all = String.join(",", Collections.nCopies(entries, "{\"term\":1,\"value\":\"\"}"));
        String line = "{\"event\":\"HandleAppendEntries\",\"node\":\"n2\",\"msg\":{\"from\":\"n1\",\"entries\":[" + all
                + "]}}";
        return trace(repeated(lines, k -> line));
    }

    /** A leader with a log of the given length sends messages whose fields the trace omits. */
    static Stream<String> openSends(int entries, int sends) {
        return trace(Stream.concat(
                repeated(entries, k -> propose("v" + k)),
                repeated(sends, k -> "{\"event\":\"SendAppendEntries\",\"node\":\"n1\"}")));
    }

    /** Events that many states of the spec explain, which differ in their messages. */
    static Stream<String> wideFrontier(int rounds) {
        List<String> events = new ArrayList<>();
        for (int k = 0; k < rounds; k++) {
            events.add(propose("v" + k));
            events.add(k % 2 == 0 ? APPEND_N2 : APPEND_N3);
            events.add("{\"event\":\"HandleAppendEntriesResponse\",\"node\":\"n1\"}");
        }
        return trace(events.stream());
    }

    /**
     * Events that many states explain, then events that rule none of them out. A merge may have to backtrack to each
     * event.
     */
    static Stream<String> backtracking(int rounds, int events) {
        Stream<String> requests = repeated(
                events, k -> "{\"event\":\"HandleRequestVote\",\"node\":\"" + (k % 2 == 0 ? "n2" : "n3") + "\"}");
        return Stream.concat(wideFrontier(rounds), requests);
    }

    /** Long logs of which the trace reports only the length, then an event with a shorter log. */
    static Stream<String> declaredLog() {
        String log = "{\"currentTerm\":1,\"log\":{\"length\":5000000,\"lastTerm\":1}}";
        return Stream.of(
                "{\"format\":\"checked-raft-trace\",\"version\":2,\"servers\":[\"n1\",\"n2\"],\"initial\":{\"n1\":"
                        + log + ",\"n2\":" + log + "}}",
                "{\"event\":\"StartElection\",\"node\":\"n1\"}",
                "{\"event\":\"HandleRequestVote\",\"node\":\"n2\"}",
                "{\"event\":\"HandleRequestVoteResponse\",\"node\":\"n1\",\"msg\":{\"voteGranted\":true}}",
                "{\"event\":\"Propose\",\"node\":\"n1\",\"value\":\"x\",\"state\":{\"log\":{\"from\":7,\"entries\":[]}}}");
    }

    /** A long log of short values. */
    static Stream<String> longLog(int entries) {
        return trace(repeated(entries, k -> propose("value-" + k)));
    }
}
