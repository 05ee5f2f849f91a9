package dev.checkedraft.validate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.explain.Judge;
import dev.checkedraft.explain.Judgement;
import dev.checkedraft.replay.Choice;
import dev.checkedraft.replay.Evidence;
import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.replay.TraceStyle;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.replay.Verdict.Undecided.Cause;
import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.safety.rules.Rule;
import dev.checkedraft.trace.ReportedEvent;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceFormatException;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceInput;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceLocation;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.trace.TraceSource;
import dev.checkedraft.trace.TraceWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks traces whose events do not identify their messages. */
class WitnessSearchTest {
    private static final ValidatorOptions OPTIONS = ValidatorOptions.DEFAULT.anyRaft();
    private static final TraceHeader HEADER = TraceStyle.NO_MESSAGES.header(TestRuns.header(3));

    private static final String UNCONFIRMED_READ = """
        {'event':'StartRead','node':'n2','value':'r'}
        {'event':'AnswerRead','node':'n2','value':'r'}
        """;

    /** A run of three servers without messages, in a new list. */
    private static List<TraceEvent> run() {
        return new ArrayList<>(TraceStyle.NO_MESSAGES.events(TestRuns.events(1, 3, 600)));
    }

    private static byte[] text(TraceHeader header, List<TraceEvent> events, String rest) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (TraceWriter writer = new TraceWriter(bytes, header)) {
            events.forEach(writer::accept);
        }
        bytes.writeBytes(rest.getBytes(UTF_8));
        return bytes.toByteArray();
    }

    private static TraceReader reader(TraceHeader header, List<TraceEvent> events, String name, String rest)
            throws IOException {
        return TraceReader.open(new ByteArrayInputStream(text(header, events, rest)), name, TraceLimits.DEFAULT);
    }

    private static Verdict validate(TraceHeader header, List<TraceEvent> events) throws IOException {
        return TraceValidator.validate(reader(header, events, "t", ""), OPTIONS);
    }

    private static Verdict merge(TraceHeader header, List<TraceEvent> events) throws IOException {
        return merge(header, events, "", OPTIONS);
    }

    /** @param rest the text after the events of the second server */
    private static Verdict merge(TraceHeader header, List<TraceEvent> events, String rest, ValidatorOptions options)
            throws IOException {
        List<TraceReader> readers = new ArrayList<>();
        for (List<TraceEvent> trace : TraceStyle.byServer(header, events)) {
            readers.add(reader(header, trace, header.servers().get(readers.size()), readers.size() == 1 ? rest : ""));
        }
        return Merger.validate(readers, options);
    }

    private static Judgement judge(List<TraceEvent> events, boolean goesOn) {
        return new Judge(OPTIONS, Acceptance.NOTHING, goesOn).ofEvents("t", HEADER, events);
    }

    private static void assertAcceptedWithoutChoices(List<TraceEvent> events, Verdict verdict, String what) {
        assertInstanceOf(Verdict.Accepted.class, verdict, () -> what + ": " + verdict);
        assertEquals(events.size(), verdict.evidence().events(), what);
        assertEquals(Map.of(), verdict.evidence().choices(), what);
    }

    /** Lets a follower commit far more than any leader has, at or after an index. Returns the index of the changed event. */
    private static int overcommit(List<TraceEvent> events, int from) {
        int index = from;
        while (events.get(index).action() != TraceAction.HANDLE_APPEND_ENTRIES) {
            index++;
        }
        Map<String, Object> state = new HashMap<>(events.get(index).state());
        state.put("commitIndex", 999L);
        events.set(index, new ReportedEvent(events.get(index)).with(null, state));
        return index;
    }

    /** A trace with a wrong last event. The witness search takes over before that, but an exhaustive replay reaches it. */
    private static List<TraceEvent> shortWrongTrace() {
        String log = """
            {'from':1,'entries':[{'term':1,'value':''},{'term':1,'value':'x'},{'term':1,'value':'y'},{'term':1,'value':'z'}]}\
            """;
        List<TraceEvent> events = AnyRaftTest.events("""
            {'event':'StartElection','node':'n1','state':{'currentTerm':1,'votedFor':'n1','role':'Candidate'}}
            {'event':'HandleRequestVote','node':'n2','state':{'currentTerm':1,'votedFor':'n1'}}
            {'event':'HandleRequestVoteResponse','node':'n1','state':{'role':'Leader','log':{'from':1,'entries':[{'term':1,'value':''}]}}}
            {'event':'Propose','node':'n1','value':'x','state':{'log':{'from':2,'entries':[{'term':1,'value':'x'}]}}}
            {'event':'Propose','node':'n1','value':'y','state':{'log':{'from':3,'entries':[{'term':1,'value':'y'}]}}}
            {'event':'Propose','node':'n1','value':'z','state':{'log':{'from':4,'entries':[{'term':1,'value':'z'}]}}}
            {'event':'HandleAppendEntries','node':'n2','state':{'log':%1$s}}
            {'event':'HandleAppendEntries','node':'n3','state':{'currentTerm':1,'log':%1$s}}
            {'event':'HandleAppendEntries','node':'n2'}
            {'event':'HandleAppendEntries','node':'n2'}
            {'event':'HandleAppendEntries','node':'n3'}
            {'event':'HandleAppendEntries','node':'n3'}
            {'event':'Propose','node':'n2','value':'w'}
            """.formatted(log));
        TraceValidator validator = TraceValidator.open(HEADER, OPTIONS, "t");
        for (int k = 0; k < events.size(); k++) {
            validator.add(events.get(k), new TraceLocation("t", k + 2));
        }
        assertEquals(events.size(), validator.waiting());
        return events;
    }

    private static void assertAccepts(TraceStyle style, long seed, int servers, int count) throws IOException {
        TraceHeader header = style.header(TestRuns.header(servers));
        List<TraceEvent> events = style.events(TestRuns.events(seed, servers, count));
        String what = servers + " servers, seed " + seed;
        assertAcceptedWithoutChoices(events, validate(header, events), what);
        assertAcceptedWithoutChoices(events, merge(header, events), what + ", merged");
    }

    @ParameterizedTest
    @EnumSource
    void acceptsCorrectTraces(TraceStyle style) throws IOException {
        for (int servers : new int[] {3, 5, 7}) {
            assertAccepts(style, servers, servers, 1000);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"TYPE_AND_SENDER", "NO_MESSAGES"})
    @Tag("long") // more events than the search can read ahead or undo
    void acceptsLongTraces(TraceStyle style) throws IOException {
        assertAccepts(style, 1, 3, 36_000);
    }

    /** {@code feed} must answer at once, so the search cannot read ahead, and has to go back instead. */
    @ParameterizedTest
    @EnumSource(names = {"TYPE_AND_SENDER", "NO_MESSAGES", "ROLES"})
    void acceptsEventsOneAtATime(TraceStyle style) {
        List<TraceEvent> events = style.events(TestRuns.events(2, 5, 1000));
        Verdict verdict = Validations.validate(style.header(TestRuns.header(5)), events, OPTIONS);
        assertAcceptedWithoutChoices(events, verdict, style.name());
    }

    @ParameterizedTest
    @EnumSource(names = {"TYPE_AND_SENDER", "NO_MESSAGES", "ROLES"})
    void witnessIsBehaviorOfRaft(TraceStyle style) {
        for (int servers : new int[] {3, 5}) {
            TraceHeader header = style.header(TestRuns.header(servers));
            List<TraceEvent> events = style.events(TestRuns.events(servers, servers, 1000));
            for (List<List<TraceEvent>> traces : List.of(List.of(events), TraceStyle.byServer(header, events))) {
                List<TraceEvent> witness = Witnesses.of(header, traces);
                Verdict verdict = Validations.validate(Witnesses.header(header), witness);
                assertInstanceOf(Verdict.Accepted.class, verdict, verdict::toString);
                assertEquals(witness.size(), verdict.evidence().safe());
            }
        }
    }

    /** n2 handles one request after it has all three entries, so it can acknowledge index 1 or 2, but not both. */
    @Test
    void oneEventSendsOnlyOneReply() {
        String start = """
            {'event':'StartElection','node':'n1','state':{'currentTerm':1,'votedFor':'n1','role':'Candidate'}}
            {'event':'HandleRequestVote','node':'n2','state':{'currentTerm':1,'votedFor':'n1'}}
            {'event':'HandleRequestVoteResponse','node':'n1','state':{'role':'Leader','log':{'length':1}}}
            {'event':'Propose','node':'n1','value':'x','state':{'log':{'length':2}}}
            {'event':'Propose','node':'n1','value':'y','state':{'log':{'length':3}}}
            {'event':'HandleAppendEntries','node':'n2','state':{'log':{'length':3}}}
            {'event':'HandleAppendEntries','node':'n2'}
            """;
        String commit = "{'event':'HandleAppendEntriesResponse','node':'n1','state':{'commitIndex':%d}}\n";
        for (int index = 1; index <= 2; index++) {
            List<TraceEvent> events = AnyRaftTest.events(start + commit.formatted(index));
            assertEquals(
                    events.size() + 2, Witnesses.of(HEADER, List.of(events)).size());
        }
        List<TraceEvent> both = AnyRaftTest.events(start + commit.formatted(1) + commit.formatted(2));
        assertThrows(AssertionError.class, () -> Witnesses.of(HEADER, List.of(both)));
    }

    @Test
    void namesLineAndFieldOfWrongEvent() throws IOException {
        List<TraceEvent> events = run();
        int wrong = overcommit(events, 300);
        Verdict.Undecided verdict = assertInstanceOf(Verdict.Undecided.class, validate(HEADER, events));
        assertEquals(Cause.NO_WITNESS, verdict.cause());
        assertEquals(new TraceLocation("t", wrong + 2), verdict.where());
        assertTrue(verdict.limit().contains("commitIndex") && verdict.limit().contains("msg"), verdict.limit());

        String node = events.get(wrong).node();
        long line = 2
                + events.stream()
                        .limit(wrong)
                        .filter(event -> event.node().equals(node))
                        .count();
        Verdict.Undecided merged = assertInstanceOf(Verdict.Undecided.class, merge(HEADER, events));
        assertTrue((merged.where() + " " + merged.limit()).contains(node + ":" + line), merged::toString);
    }

    @Test
    void divergesIfExhaustiveReplayReachesWrongEvent() throws IOException {
        List<TraceEvent> events = shortWrongTrace();
        Verdict.Diverged verdict = assertInstanceOf(Verdict.Diverged.class, validate(HEADER, events));
        assertEquals(events.size() + 1, verdict.divergence().where().line());
        Judgement whole = judge(events, true);
        assertEquals(
                verdict.divergence().where(),
                assertInstanceOf(Verdict.Diverged.class, whole.verdict())
                        .divergence()
                        .where());
    }

    @Test
    void gradesTraceWithoutWitness() {
        List<TraceEvent> events = run();
        events.addAll(AnyRaftTest.events("""
            {'event':'Restart','node':'n1','state':{'role':'Follower','commitIndex':0}}
            {'event':'Restart','node':'n2','state':{'role':'Follower','commitIndex':0}}
            {'event':'StartElection','node':'n1','state':{'currentTerm':99,'votedFor':'n1','role':'Leader'}}
            {'event':'StartElection','node':'n2','state':{'currentTerm':99,'votedFor':'n2','role':'Leader'}}
            """));
        Judgement judgement = judge(events, false);
        assertEquals(
                Cause.NO_WITNESS,
                assertInstanceOf(Verdict.Undecided.class, judgement.verdict()).cause());
        assertEquals(Acceptance.Outcome.FAILED, judgement.outcome());
        assertFalse(judgement.violations().isEmpty());
    }

    /** Raft.tla forgets the commit index in a restart. */
    @Test
    void marksChoiceAsAssumed() throws IOException {
        List<TraceEvent> events = run();
        events.addAll(
                AnyRaftTest.events("{'event':'Restart','node':'n1','state':{'role':'Follower','commitIndex':1}}"));
        Verdict verdict = assertInstanceOf(Verdict.Accepted.class, validate(HEADER, events));
        Map.Entry<String, Choice> choice =
                verdict.evidence().choices().entrySet().iterator().next();
        assertEquals(1, verdict.evidence().choices().size());
        assertTrue(choice.getKey().startsWith(Evidence.ASSUMED), choice.getKey());
        assertEquals(new Choice(1, new TraceLocation("t", events.size() + 1)), choice.getValue());
    }

    /** The search goes back over the start of the read, to explain the restart. It must not start the read twice. */
    @Test
    void checksEachReadOnce() throws IOException {
        List<TraceEvent> events = run();
        String reader = HEADER.servers().stream()
                .filter(server -> events.stream()
                        .noneMatch(event -> event.action() == TraceAction.RESTART
                                && event.node().equals(server)))
                .findFirst()
                .orElseThrow();
        events.addAll(AnyRaftTest.events("""
            {'event':'StartRead','node':'%s','value':'r'}
            {'event':'Restart','node':'%s','state':{'role':'Follower','commitIndex':1}}
            """.formatted(reader, reader.equals("n1") ? "n2" : "n1")));
        assertInstanceOf(Verdict.Accepted.class, validate(HEADER, events));
    }

    @Test
    void findsStaleRead() throws IOException {
        List<TraceEvent> events = run();
        events.addAll(AnyRaftTest.events("""
            {'event':'Restart','node':'n2','state':{'role':'Follower','commitIndex':0}}
            {'event':'StartRead','node':'n2','value':'r'}
            {'event':'Restart','node':'n1','state':{'role':'Follower','commitIndex':1}}
            {'event':'AnswerRead','node':'n2','value':'r'}
            """));
        Judgement judgement = judge(events, false);
        assertEquals(Acceptance.Outcome.FAILED, judgement.outcome());
        assertEquals(Rule.READ, judgement.violations().get(0).rule());
    }

    /** n2 may have won term 2, and may then return a read index that it has not committed. The search guesses that it lost. */
    @Test
    void doesNotCallReadStaleOnAGuess() {
        TraceHeader header = new TraceHeader(
                HEADER.servers(),
                Set.of("currentTerm", "commitIndex"),
                Map.of(),
                Set.of("SendAppendEntries", "ConfirmRead"));
        List<TraceEvent> events = AnyRaftTest.events("""
            {'event':'StartElection','node':'n1','state':{'currentTerm':1}}
            {'event':'HandleRequestVote','node':'n2','state':{'currentTerm':1}}
            {'event':'HandleRequestVoteResponse','node':'n1'}
            {'event':'Propose','node':'n1','value':'x'}
            {'event':'Propose','node':'n1','value':'y'}
            {'event':'Propose','node':'n1','value':'z'}
            {'event':'HandleAppendEntries','node':'n2'}
            {'event':'HandleAppendEntries','node':'n3','state':{'currentTerm':1}}
            {'event':'HandleAppendEntries','node':'n2'}
            {'event':'HandleAppendEntries','node':'n2'}
            {'event':'HandleAppendEntries','node':'n3'}
            {'event':'HandleAppendEntries','node':'n3'}
            {'event':'HandleAppendEntriesResponse','node':'n1','state':{'commitIndex':4}}
            {'event':'StartElection','node':'n2','state':{'currentTerm':2}}
            {'event':'StartElection','node':'n3','state':{'currentTerm':2}}
            {'event':'HandleRequestVote','node':'n1','state':{'currentTerm':2}}
            {'event':'HandleRequestVote','node':'n1'}
            {'event':'HandleRequestVote','node':'n3'}
            {'event':'HandleRequestVoteResponse','node':'n2'}
            {'event':'StartRead','node':'n2','value':'r'}
            {'event':'AnswerRead','node':'n2','value':'r','index':5}
            """);
        ValidatorOptions few = new ValidatorOptions(100, OPTIONS.messages(), OPTIONS.bytes(), false);
        Judgement judgement = new Judge(few, Acceptance.NOTHING, false).ofEvents("t", header, events);
        assertNotEquals(Acceptance.Outcome.FAILED, judgement.outcome(), judgement.verdict()::toString);
    }

    /** n1 wins an election whose events identify their messages, and fills its log to this length. */
    private static List<TraceEvent> leaderWithLog(int length) {
        String election = """
            {'event':'StartElection','node':'n1','state':{'currentTerm':1,'votedFor':'n1','role':'Candidate'}}
            {'event':'HandleRequestVote','node':'n2','msg':{'term':1,'from':'n1','lastLogIndex':0,'lastLogTerm':0},'state':{'currentTerm':1,'votedFor':'n1'}}
            {'event':'HandleRequestVoteResponse','node':'n1','msg':{'term':1,'from':'n2','voteGranted':true},'state':{'role':'Leader','log':{'from':1,'entries':[{'term':1,'value':''}]}}}
            """;
        List<TraceEvent> events = new ArrayList<>(AnyRaftTest.events(election));
        for (int index = 2; index <= length; index++) {
            events.addAll(AnyRaftTest.events("""
            {'event':'Propose','node':'n1','value':'x','state':{'log':{'from':%d,'entries':[{'term':1,'value':'x'}]}}}
            """.formatted(index)));
        }
        return events;
    }

    /** n2 gets the leader's entries one by one, from requests that are not reported. The events have only one order. */
    private static List<TraceEvent> replicationToOneFollower(int length) {
        List<TraceEvent> events = leaderWithLog(length);
        String append = """
            {'event':'HandleAppendEntries','node':'n2','state':{'log':{'from':%d,'entries':[{'term':1,'value':'%s'}]}}}
            """;
        events.addAll(AnyRaftTest.events(append.formatted(1, "")));
        for (int index = 2; index <= length; index++) {
            events.addAll(AnyRaftTest.events(append.formatted(index, "x")));
            events.addAll(AnyRaftTest.events("{'event':'HandleAppendEntries','node':'n2'}"));
        }
        return events;
    }

    @Test
    void mergeSeeksWitnessWhileOrderIsCertain() throws IOException {
        for (int length : new int[] {20, 60}) {
            List<TraceEvent> events = replicationToOneFollower(length);
            assertAcceptedWithoutChoices(events, merge(HEADER, events), length + " entries");
        }
    }

    /** The exhaustive search cannot reach the read, and the witness search cannot check it. */
    @Test
    void mergeDoesNotAcceptReadOfWitness() throws IOException {
        for (String read : List.of(UNCONFIRMED_READ, "{'event':'LeaseRead','node':'n2','value':'r'}")) {
            List<TraceEvent> events = replicationToOneFollower(20);
            events.addAll(AnyRaftTest.events(read));
            ValidatorOptions few = new ValidatorOptions(100, OPTIONS.messages(), OPTIONS.bytes(), false);
            Verdict.Undecided verdict = assertInstanceOf(Verdict.Undecided.class, merge(HEADER, events, "", few));
            assertEquals(Cause.UNCHECKED_READ, verdict.cause());
            assertEquals(events.size(), verdict.evidence().events());
        }
    }

    /** Without confirmations, the rules cannot reject an answer in merged traces, so the witness hides nothing. */
    @Test
    void mergeAcceptsReadOfWitnessIfConfirmationsAreOmitted() throws IOException {
        List<TraceEvent> events = replicationToOneFollower(20);
        events.addAll(AnyRaftTest.events(UNCONFIRMED_READ.replace("n2", "n1")));
        ValidatorOptions few = new ValidatorOptions(100, OPTIONS.messages(), OPTIONS.bytes(), false);
        Set<String> omits = Set.of("SendAppendEntries", "ConfirmRead");
        TraceHeader header = new TraceHeader(HEADER.servers(), HEADER.observes(), HEADER.about(), omits);
        Verdict verdict = merge(header, events, "", few);
        assertAcceptedWithoutChoices(events, verdict, "with a read");
        assertEquals(new Evidence.Share(0, 1), verdict.evidence().shares().get("reads"));
    }

    /** The witness search starts before the read is known. It can give way only as long as it can undo all events. */
    @Test
    void mergeDoesNotAcceptWrongReadFarAhead() throws IOException {
        assertInstanceOf(Verdict.Diverged.class, merge(HEADER, wrongReadAfter(2_100)));
        Verdict.Undecided verdict = assertInstanceOf(Verdict.Undecided.class, merge(HEADER, wrongReadAfter(23_000)));
        assertTrue(verdict.limit().contains("this read"), verdict.limit());
    }

    private static List<TraceEvent> wrongReadAfter(int restarts) {
        List<TraceEvent> events = replicationToOneFollower(5);
        List<TraceEvent> restart = AnyRaftTest.events("{'event':'Restart','node':'n2','state':{'role':'Follower'}}");
        for (int k = 0; k < restarts; k++) {
            events.addAll(restart);
        }
        events.addAll(AnyRaftTest.events(UNCONFIRMED_READ));
        return events;
    }

    /** Many states explain the requests, but the events have only one order. A follower cannot answer a read on its own. */
    @Test
    void mergeChecksReadsWhileOrderIsCertain() throws IOException {
        List<TraceEvent> events = leaderWithLog(8);
        events.addAll(AnyRaftTest.events("""
            {'event':'HandleAppendEntries','node':'n2','state':{'log':{'from':1,'entries':[{'term':1,'value':''},{'term':1,'value':'x'},{'term':1,'value':'x'},{'term':1,'value':'x'}]}}}
            {'event':'HandleAppendEntries','node':'n2'}
            {'event':'HandleAppendEntries','node':'n2'}
            {'event':'HandleAppendEntries','node':'n2'}
            """));
        events.addAll(AnyRaftTest.events(UNCONFIRMED_READ));
        Verdict.Diverged verdict = assertInstanceOf(Verdict.Diverged.class, merge(HEADER, events));
        assertEquals(TraceAction.ANSWER_READ, verdict.divergence().event().action());
    }

    /** The reader waits after the wrong event, so no later event makes the search replay it. */
    @Test
    void followedTraceStopsAtWrongEvent() throws IOException {
        AtomicBoolean isStopped = new AtomicBoolean();
        byte[] text = text(HEADER, shortWrongTrace(), "");
        TraceSource source = new TraceSource("t") {
            @Override
            public InputStream open() {
                return new ByteArrayInputStream(text) {
                    @Override
                    public synchronized int read(byte[] into, int offset, int length) {
                        if (available() == 0) {
                            pause();
                        }
                        return super.read(into, offset, length);
                    }
                };
            }

            @Override
            public boolean isRereadable() {
                return false;
            }

            @Override
            public boolean isFollowed() {
                return true;
            }

            @Override
            public void stop() {
                isStopped.set(true);
            }
        };
        try (TraceInput input = TraceInput.open(source)) {
            Verdict verdict = SingleRun.validate(input.trace(), source, OPTIONS, (event, where) -> {});
            assertInstanceOf(Verdict.Diverged.class, verdict);
        }
        assertTrue(isStopped.get());
    }

    /** Only heartbeats are omitted, so a request with an entry needs a send event. */
    @Test
    void unloggedHeartbeatHasNoEntries() {
        TraceHeader header = new TraceHeader(HEADER.servers(), HEADER.observes(), Map.of(), Set.of("Heartbeat"));
        List<TraceEvent> events = AnyRaftTest.events("""
            {'event':'StartElection','node':'n1','state':{'currentTerm':1,'votedFor':'n1','role':'Candidate'}}
            {'event':'HandleRequestVote','node':'n2','state':{'currentTerm':1,'votedFor':'n1'}}
            {'event':'HandleRequestVoteResponse','node':'n1','state':{'role':'Leader','log':{'length':1}}}
            {'event':'HandleAppendEntries','node':'n2','msg':{'term':1,'from':'n1','prevLogIndex':0,'entries':{'length':1}},'state':{'log':{'length':1}}}
            """);
        assertInstanceOf(Verdict.Diverged.class, Validations.validate(header, events));
    }

    @Test
    void wrongEventTakesPrecedenceOverLaterMalformedLine() throws IOException {
        List<TraceEvent> events = run();
        assertThrows(
                TraceFormatException.class, () -> TraceValidator.validate(reader(HEADER, events, "t", "{"), OPTIONS));
        assertInstanceOf(
                Verdict.Diverged.class, TraceValidator.validate(reader(HEADER, shortWrongTrace(), "t", "{"), OPTIONS));
        assertThrows(TraceFormatException.class, () -> merge(HEADER, events, "{", OPTIONS));
        assertInstanceOf(Verdict.Diverged.class, merge(HEADER, shortWrongTrace(), "{", OPTIONS));
    }

    @Test
    void heartbeatNeedNotNameItsReceiver() {
        List<TraceEvent> events = AnyRaftTest.events("""
            {'event':'StartElection','node':'n1','state':{'currentTerm':1,'votedFor':'n1','role':'Candidate'}}
            {'event':'HandleRequestVote','node':'n2','state':{'currentTerm':1,'votedFor':'n1'}}
            {'event':'HandleRequestVoteResponse','node':'n1','state':{'role':'Leader','log':{'length':1}}}
            {'event':'SendHeartbeat','node':'n1','msg':{'from':'n1'}}
            {'event':'HandleHeartbeat','node':'n3','msg':{'from':'n1'},'state':{'currentTerm':1}}
            """);
        assertInstanceOf(Verdict.Accepted.class, Validations.validate(HEADER, events, OPTIONS));
    }
}
