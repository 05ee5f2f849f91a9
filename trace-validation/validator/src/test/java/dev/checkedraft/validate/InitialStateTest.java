package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Voters;
import dev.checkedraft.explain.Explanation;
import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.Membership;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks traces that start in the middle of a run, and the initial states in their headers. */
class InitialStateTest {
    private static final int SERVERS = 3;

    /** The last states of a random run of the core. */
    private static Map<String, Map<String, Object>> end(long seed) {
        Map<String, Map<String, Object>> states = new LinkedHashMap<>();
        for (TraceEvent event : TestRuns.events(seed, SERVERS, 300)) {
            Map<String, Object> state = states.computeIfAbsent(event.node(), node -> new HashMap<>());
            event.state().forEach((field, value) -> {
                if (value instanceof LogChange change) {
                    List<Entry> log = new ArrayList<>(log(state).subList(0, (int) change.from() - 1));
                    log.addAll(change.entries());
                    state.put(field, new LogChange(1, log));
                } else if (Set.of("currentTerm", "votedFor", "commitIndex").contains(field)) {
                    state.put(field, value);
                }
            });
        }
        return states;
    }

    private static List<Entry> log(Map<String, Object> state) {
        return state.get("log") instanceof LogChange change ? change.entries() : List.of();
    }

    private static long number(Map<String, Object> state, String field) {
        return state.get(field) instanceof Long number ? number : 0;
    }

    private static Verdict begins(Map<String, Map<String, Object>> initial) {
        TraceHeader header = new TraceHeader(
                TraceHeader.ANY_RAFT, TestRuns.header(SERVERS).servers(), Set.of(), Map.of(), Set.of(), null, initial);
        TraceValidator validator = TraceValidator.open(header, ValidatorOptions.DEFAULT.anyRaft(), "trace");
        String first = initial.keySet().iterator().next();
        long term = number(initial.getOrDefault(first, Map.of()), "currentTerm") + 1;
        Map<String, Object> stands = Map.of("currentTerm", term, "votedFor", Optional.of(first), "role", "Candidate");
        validator.feed(new TraceEvent(TraceAction.START_ELECTION, first, null, null, null, stands, Set.of()));
        return validator.verdict();
    }

    /** A trace may start in the last states of another run, but not if two servers have committed different entries. */
    @Test
    void rejectsDifferentCommittedEntries() {
        int planted = 0;
        for (int seed = 1; planted < 200; seed++) {
            Map<String, Map<String, Object>> states = end(seed % 400);
            assertInstanceOf(Verdict.Accepted.class, begins(states), "seed " + seed);
            Random random = new Random(seed);
            List<String> knowing = states.keySet().stream()
                    .filter(server -> number(states.get(server), "commitIndex") > 0)
                    .toList();
            if (knowing.size() < 2) {
                continue;
            }
            planted++;
            Map<String, Object> wrong = states.get(knowing.get(random.nextInt(knowing.size())));
            long both = knowing.stream()
                    .mapToLong(server -> number(states.get(server), "commitIndex"))
                    .min()
                    .orElseThrow();
            int index = random.nextInt((int) both);
            List<Entry> log = new ArrayList<>(log(wrong));
            log.set(index, new Entry(log.get(index).term(), "another"));
            wrong.put("log", new LogChange(1, log));
            Verdict.Unsafe unsafe = assertInstanceOf(Verdict.Unsafe.class, begins(states), "seed " + seed);
            assertTrue(unsafe.what().contains("at index " + (index + 1) + ": "), unsafe.what());
        }
    }

    private static final String LEADS = "{'format':'checked-raft-trace','version':2,'servers':['a','b','c'],'initial':{"
            + "'a':{'currentTerm':3,'votedFor':'a',ROLE'commitIndex':8,'log':{'length':9,'lastTerm':3}},"
            + "'b':{'currentTerm':3,'votedFor':'a','commitIndex':8,'log':{'length':9,'lastTerm':3}},"
            + "'c':{'currentTerm':3,'commitIndex':7,'log':{'length':8,'lastTerm':2}}}}";

    private static final String SENDS = """
        {'event':'SendAppendEntries','node':'a','msg':{'to':'c','prevLogIndex':8,'prevLogTerm':2,'entries':{'length':1,'lastTerm':3},'leaderCommit':8}}
        {'event':'HandleAppendEntries','node':'c','msg':{'from':'a','prevLogIndex':8,'prevLogTerm':2},'sent':{'success':true,'matchIndex':9},'state':{'commitIndex':8,'log':{'length':9,'lastTerm':3}}}
        {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'c','success':true,'matchIndex':9},'state':{'commitIndex':9}}
        """;

    /**
     * Nearly all logs in bug reports start like this. The entry before the sent ones is of an older term than the last
     * one.
     */
    @ParameterizedTest
    @ValueSource(strings = {"", "'role':'Leader',", "'role':'Leader','matchIndex':{'b':9},"})
    void acceptsTraceThatStartsWithLeader(String role) throws IOException {
        assertInstanceOf(Verdict.Accepted.class, AnyRaftTest.validate(LEADS.replace("ROLE", role), SENDS, false));
    }

    /** Messages may contain entries that the header gives only by number. Their values are unknown and not compared. */
    @Test
    void acceptsFullEntriesAfterHeaderWithLengths() throws IOException {
        String full = SENDS.replace("'entries':{'length':1,'lastTerm':3}", "'entries':[{'term':3,'value':'x'}]");
        String sameEntry = "{'event':'Ignore','node':'b','state':{'log':{'from':8,'entries':[{'term':2,'value':'w'},"
                + "{'term':3,'value':'x'}]}}}\n";
        String header = LEADS.replace("ROLE", "'role':'Leader',");
        assertInstanceOf(Verdict.Accepted.class, AnyRaftTest.validate(header, full + sameEntry, false));
        String otherEntry = sameEntry.replace("'term':2", "'term':4");
        assertInstanceOf(Verdict.Diverged.class, AnyRaftTest.validate(header, full + otherEntry, false));
    }

    @Test
    void followerInHeaderDoesNotLead() throws IOException {
        Verdict verdict = AnyRaftTest.validate(LEADS.replace("ROLE", "'role':'Follower',"), SENDS, false);
        assertEquals(
                2,
                assertInstanceOf(Verdict.Diverged.class, verdict)
                        .divergence()
                        .where()
                        .line());
    }

    /** With the log of one server only, the reported reason is that the other logs are missing. */
    @Test
    void namesServerWithoutEvents() throws IOException {
        String lines = """
            {'event':'StartElection','node':'b','state':{'currentTerm':4,'votedFor':'b','role':'Candidate'}}
            {'event':'HandleRequestVoteResponse','node':'b','msg':{'from':'c','term':4,'voteGranted':true},'state':{'role':'Leader'}}
            """;
        Verdict verdict = AnyRaftTest.validate(LEADS.replace("ROLE", ""), lines, false);
        Verdict.Diverged diverged = assertInstanceOf(Verdict.Diverged.class, verdict);
        assertTrue(
                Explanation.of(diverged.divergence()).causes().stream()
                        .anyMatch(cause -> cause.startsWith("the trace has no earlier event of c.")),
                () -> Explanation.of(diverged.divergence()).causes().toString());
    }

    /** Traces of one run must have the same voters. */
    @Test
    void doesNotMergeTracesWithDifferentVoters() {
        List<String> servers = List.of("a", "b", "c");
        TraceHeader three = members(servers, Voters.of(servers));
        TraceHeader two = members(servers, Voters.of(servers.subList(0, 2)));
        Merger.checkSame(three, members(servers, Voters.of(servers)), "b.ndjson");
        assertThrows(IllegalArgumentException.class, () -> Merger.checkSame(three, two, "b.ndjson"));
    }

    private static TraceHeader members(List<String> servers, Voters voters) {
        return new TraceHeader(
                TraceHeader.MEMBERS,
                servers,
                Set.of(),
                Map.of(),
                Set.of(),
                null,
                Map.of(),
                new Membership(voters, true));
    }
}
