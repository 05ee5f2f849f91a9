package dev.checkedraft.validate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.replay.Replay;
import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks traces of other implementations that omit fields. AnyRaft.tla either gives a verdict, or the message names the
 * missing fields.
 */
class OmittedFieldsTest {
    private static final int EVENTS = 1_500;

    private static TraceHeader header(int servers, Set<String> unreported, Set<String> omits) {
        TraceHeader one = TestRuns.header(servers);
        Set<String> observes = new TreeSet<>(one.observes());
        observes.removeAll(unreported);
        return new TraceHeader(TraceHeader.ANY_RAFT, one.servers(), observes, Map.of(), omits, null, Map.of());
    }

    private static Verdict validate(TraceHeader header, List<TraceEvent> events) {
        TraceValidator validator = TraceValidator.open(header, ValidatorOptions.DEFAULT.anyRaft(), "trace");
        for (TraceEvent event : events) {
            if (!validator.feed(event)) {
                break;
            }
        }
        return validator.verdict();
    }

    /** The events with logs and entries given by their number, and without proposed values. */
    private static List<TraceEvent> counted(List<TraceEvent> events) {
        List<TraceEvent> counted = new ArrayList<>();
        for (TraceEvent event : events) {
            Map<String, Object> state = new LinkedHashMap<>(event.state());
            state.computeIfPresent("log", (k, log) -> {
                LogChange change = (LogChange) log;
                return new LogSize(change.from() - 1 + change.entries().size(), LogSize.UNKNOWN);
            });
            Map<String, Object> msg = event.msg() == null ? null : new LinkedHashMap<>(event.msg());
            if (msg != null) {
                msg.computeIfPresent(
                        "entries", (k, entries) -> new LogSize(((List<?>) entries).size(), LogSize.UNKNOWN));
            }
            counted.add(new TraceEvent(event.action(), event.node(), msg, event.sent(), null, state));
        }
        return counted;
    }

    private static List<TraceEvent> without(List<TraceEvent> events, Set<String> fields) {
        return changed(events, state -> {
            Map<String, Object> left = new LinkedHashMap<>(state);
            left.keySet().removeAll(fields);
            return left;
        });
    }

    private static List<TraceEvent> changed(List<TraceEvent> events, UnaryOperator<Map<String, Object>> change) {
        return events.stream()
                .map(event -> new TraceEvent(
                        event.action(),
                        event.node(),
                        event.msg() == null ? null : change.apply(event.msg()),
                        event.sent() == null ? null : change.apply(event.sent()),
                        event.value(),
                        change.apply(event.state())))
                .toList();
    }

    private static void assertAccepted(TraceHeader header, List<TraceEvent> events) {
        Verdict verdict = validate(header, events);
        assertInstanceOf(Verdict.Accepted.class, verdict, verdict::toString);
        assertEquals(Map.of(), verdict.evidence().choices(), "this project's core makes no choice");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void acceptsCountsOfEntries(int servers) {
        List<TraceEvent> events = counted(TestRuns.events(1, servers, EVENTS));
        assertAccepted(header(servers, Set.of(), Set.of()), events);
        Set<String> commit = Set.of("commitIndex", "leaderCommit");
        assertAccepted(header(servers, commit, Set.of()), without(events, commit));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void acceptsTraceWithoutCommitIndexes(int servers) {
        Set<String> commit = Set.of("commitIndex", "leaderCommit");
        assertAccepted(header(servers, commit, Set.of()), without(TestRuns.events(2, servers, EVENTS), commit));
    }

    @Test
    void acceptsTraceWithoutSends() {
        List<TraceEvent> events = counted(TestRuns.events(3, 3, EVENTS)).stream()
                .filter(event -> !event.action().is(Action.SEND_APPEND_ENTRIES))
                .toList();
        Set<String> omits = Set.of("SendAppendEntries");
        assertAccepted(header(3, Set.of(), omits), events);
        assertAccepted(header(3, Set.of(), omits), without(events, Set.of("leaderCommit")));
    }

    @Test
    void rejectsWrongCount() {
        List<TraceEvent> events = counted(TestRuns.events(4, 3, EVENTS));
        int rejected = 0;
        for (int at = 0; at < events.size(); at += 1 + at / 8) {
            TraceEvent event = events.get(at);
            Map<String, Object> state = new HashMap<>(event.state());
            if (state.computeIfPresent("log", (k, log) -> new LogSize(((LogSize) log).length() + 1, LogSize.UNKNOWN))
                    != null) {
                List<TraceEvent> changed = new ArrayList<>(events.subList(0, at));
                changed.add(new TraceEvent(event.action(), event.node(), event.msg(), event.sent(), null, state));
                Verdict verdict = validate(header(3, Set.of(), Set.of()), changed);
                Verdict.Diverged diverged =
                        assertInstanceOf(Verdict.Diverged.class, verdict, () -> event + " " + verdict);
                assertEquals(changed.size() + 1, diverged.divergence().where().line());
                rejected++;
            }
        }
        assertTrue(rejected >= 3, "only " + rejected);
    }

    /** All steps are tried only if the likeliest fail, for example if a vote was not reported. */
    @Test
    void triesAllStepsIfLikeliestFail() {
        List<TraceEvent> events = TestRuns.events(5, 3, 300);
        Set<String> votes = Set.of("votedFor", "voteGranted");
        assertAccepted(header(3, votes, Set.of()), without(events, Set.of("votedFor")));
        Verdict verdict = validate(header(3, votes, Set.of()), AnyRaftTest.events("""
            {'event':'StartElection','node':'n1','state':{'currentTerm':1,'role':'Candidate','votesGranted':['n1']}}
            {'event':'HandleRequestVote','node':'n2','msg':{'from':'n1'},'state':{'currentTerm':1}}
            {'event':'HandleRequestVoteResponse','node':'n1','msg':{'from':'n2','voteGranted':false},'state':{'votesRefused':['n2']}}
            """));
        assertInstanceOf(Verdict.Accepted.class, verdict, verdict::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"prevLogIndex", "entries", "to"})
    @Tag("long") // it runs into a limit
    void namesMissingFieldsIfTooManySendsMatch(String field) {
        List<TraceEvent> events = without(TestRuns.events(6, 3, EVENTS), Set.of(field));
        Verdict.Undecided verdict =
                assertInstanceOf(Verdict.Undecided.class, validate(header(3, Set.of(), Set.of()), events));
        String expected = field + (field.equals("entries") ? " (or their count)" : "") + " of SendAppendEntries";
        assertTrue(verdict.limit().endsWith("; to decide, the trace must report " + expected), verdict.limit());
    }

    /** A follower with a slow disk acknowledges later, and does not say which of many requests it responds to. */
    @Test
    void checksSafetyAfterAcknowledgementsWithoutRequest() {
        @SuppressWarnings("InlineFormatString") // too long to read inline
        String proposal = """
            {'event':'Propose','node':'n1','state':{'log':{'length':%d}}}
            {'event':'SendAppendEntries','node':'n1','msg':{'to':'n2','prevLogIndex':%<d,'entries':[],'leaderCommit':0}}
            {'event':'SendAppendEntries','node':'n1','msg':{'to':'n2','prevLogIndex':0,'entries':{'length':%<d},'leaderCommit':0}}
            """;
        StringBuilder trace = new StringBuilder("""
            {'event':'StartElection','node':'n1','state':{'currentTerm':1,'votedFor':'n1','role':'Candidate','votesGranted':['n1']}}
            {'event':'HandleRequestVote','node':'n2','msg':{'from':'n1'},'sent':{'voteGranted':true},'state':{'currentTerm':1,'votedFor':'n1'}}
            {'event':'HandleRequestVoteResponse','node':'n1','msg':{'from':'n2'},'state':{'role':'Leader','votesGranted':[],'log':{'length':1}}}
            {'event':'SendAppendEntries','node':'n1','msg':{'to':'n2','prevLogIndex':0,'entries':{'length':1},'leaderCommit':0}}
            {'event':'HandleAppendEntries','node':'n2','msg':{'from':'n1'},'sent':{'success':true,'matchIndex':0},'state':{'log':{'length':1}}}
            """);
        for (int length = 2; length < Replay.LIKELY; length++) {
            trace.append(proposal.formatted(length));
        }
        trace.append("""
            {'event':'SendAppendEntries','node':'n1','msg':{'to':'n2','prevLogIndex':1,'entries':[],'leaderCommit':0}}
            {'event':'HandleAppendEntries','node':'n2','sent':{'success':true,'matchIndex':1}}
            """);
        List<TraceEvent> events = AnyRaftTest.events(trace.toString());
        Verdict verdict = validate(header(3, Set.of(), Set.of()), events);
        assertInstanceOf(Verdict.Accepted.class, verdict, verdict::toString);
        assertEquals(events.size(), verdict.evidence().safe());
    }

    /** A leader may commit later than it could. Only its later commit indexes show this. */
    @Test
    void acceptsOccasionalCommitIndexes() {
        TraceHeader header = header(3, Set.of("commitIndex"), Set.of());
        List<TraceEvent> events = AnyRaftTest.events("""
            {'event':'StartElection','node':'n1','state':{'currentTerm':1,'votedFor':'n1','role':'Candidate','votesGranted':['n1']}}
            {'event':'HandleRequestVote','node':'n2','msg':{'from':'n1'},'sent':{'voteGranted':true},'state':{'currentTerm':1,'votedFor':'n1'}}
            {'event':'HandleRequestVoteResponse','node':'n1','msg':{'from':'n2'},'state':{'role':'Leader','votesGranted':[],'log':{'length':1}}}
            {'event':'SendAppendEntries','node':'n1','msg':{'to':'n2','prevLogIndex':0,'entries':{'length':1}}}
            {'event':'HandleAppendEntries','node':'n2','msg':{'from':'n1'},'sent':{'success':true,'matchIndex':1},'state':{'log':{'length':1}}}
            {'event':'HandleAppendEntriesResponse','node':'n1','msg':{'from':'n2'},'state':{'matchIndex':{'n2':1}}}
            {'event':'Ignore','node':'n1','state':{'commitIndex':0}}
            """);
        Verdict verdict = validate(header, events);
        assertInstanceOf(Verdict.Accepted.class, verdict, verdict::toString);
        List<TraceEvent> back = new ArrayList<>(events);
        back.addAll(AnyRaftTest.events("""
            {'event':'AdvanceCommitIndex','node':'n1','state':{'commitIndex':1}}
            {'event':'Propose','node':'n1','state':{'log':{'length':2}}}
            {'event':'Ignore','node':'n1','state':{'commitIndex':0}}
            """));
        Verdict.Diverged diverged = assertInstanceOf(Verdict.Diverged.class, validate(header, back));
        assertEquals(back.size() + 1, diverged.divergence().where().line());
    }

    /** The message names all missing fields at once, including those that only matter after the verdict. */
    @Test
    void namesAllMissingFields() throws IOException {
        StringBuilder trace = new StringBuilder("""
            {'format':'checked-raft-trace','version':2,'servers':['a','b','c']}
            {'event':'StartElection','node':'a','state':{'currentTerm':1,'role':'Candidate'}}
            """);
        for (int k = 0; k < 12; k++) {
            trace.append("{'event':'HandleRequestVote','node':'b'}\n{'event':'StartElection','node':'a'}\n");
        }
        trace.append("{'event':'HandleAppendEntries','node':'b','sent':{'success':true}}\n");
        String limit;
        try (TraceReader reader = TraceReader.open(
                new ByteArrayInputStream(trace.toString().replace('\'', '"').getBytes(UTF_8)),
                "trace",
                TraceLimits.DEFAULT)) {
            Verdict verdict = TraceValidator.validate(reader, new ValidatorOptions(2, 1000).anyRaft());
            limit = verdict instanceof Verdict.Undecided open ? open.limit() : verdict.toString();
        }
        assertEquals(
                "more than 2 spec states are consistent with the trace so far (--frontier); to decide,"
                        + " the trace must report currentTerm, sent.voteGranted of HandleRequestVote; currentTerm,"
                        + " sent.matchIndex, log of HandleAppendEntries",
                limit);
    }
}
