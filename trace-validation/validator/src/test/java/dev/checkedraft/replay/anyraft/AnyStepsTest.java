package dev.checkedraft.replay.anyraft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.replay.tlc.Agreement;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/** Compares {@link AnySteps} and the compiled actions of AnyRaft.tla with TLC. */
class AnyStepsTest {
    /** AnyRaft.tla is not tried for events that Raft.tla explains, so this must hold. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void anyRaftAllowsEveryStepOfRaft(int servers) {
        TraceHeader header = TestRuns.header(servers);
        SpecEvaluator spec = SpecEvaluator.of(header.servers());
        Agreement agreement = new Agreement(spec.cluster(), header.observes());
        TLCState state = Variables.unbind(spec.initial().copy());
        for (TraceEvent event : TestRuns.events(servers, servers, 400)) {
            EventValues values = new EventValues(event, spec.cluster());
            PackedMessage handled = values.handled;
            RecordValue message = handled == null ? null : spec.cluster().message(handled);
            StepQuery query = new StepQuery(
                    spec, agreement, values, state, message, (after, of) -> sent(spec.cluster(), after, of));
            List<AnyStep> steps = new AnySteps(query, false).find();
            assertFalse(steps.isEmpty(), () -> "no step of AnyRaft.tla: " + event);
            state = steps.get(0).after();
        }
    }

    private static List<PackedMessage> sent(TlcValues cluster, TLCState after, RecordValue handled) {
        List<PackedMessage> sent = new ArrayList<>();
        SetEnumValue all = Variables.messages(after);
        for (int k = 0; k < all.elems.size(); k++) {
            if (handled == null || !all.elems.elementAt(k).equals(handled)) {
                sent.add(cluster.packet((RecordValue) all.elems.elementAt(k)));
            }
        }
        return sent;
    }

    /** The compiled actions of AnyRaft.tla lead to the states that TLC computes, for random arguments. */
    @Test
    void compiledActionsAgreeWithTlc() {
        Walk walk = new Walk();
        for (int seed = 0; seed < 160; seed++) {
            walk.walk(new Random(seed), 150);
        }
        assertEquals(
                "Acknowledge, AdvanceCommitIndex, Flush, ForgetMatch, HandleAppendEntries, HandleAppendEntriesResponse,"
                        + " HandleHeartbeat, HandleRequestVote, HandleRequestVoteResponse, Lead, Propose, RaiseTerm,"
                        + " RemoveConflict, Restart, Resume, SendAppendEntries, SendHeartbeat, SendSnapshot,"
                        + " StartElection, StepDown",
                String.join(", ", walk.taken.keySet()));
        assertTrue(walk.taken.values().stream().allMatch(count -> count >= 5), walk.taken::toString);
        assertTrue(walk.refused > 500 && walk.flushed > 100, walk.refused + " and " + walk.flushed);
    }

    /** Takes random actions with random arguments, with both evaluators. */
    private static final class Walk {
        private final SpecEvaluator spec = SpecEvaluator.of(TestRuns.header(3).servers());
        private final Map<String, Integer> taken = new TreeMap<>();
        private int refused;
        private int flushed;
        private TLCState state;
        private Random random;

        void walk(Random source, int steps) {
            random = source;
            state = Variables.unbind(spec.initial().copy());
            List<RecordValue> messages = new ArrayList<>();
            for (int k = 0; k < steps; k++) {
                step(messages);
            }
        }

        private void step(List<RecordValue> messages) {
            Value i = anyServerOrLeader();
            int last = LogValue.length(Variables.log(state, i)) + 1;
            compareFlush(i, last);
            switch (random.nextInt(messages.isEmpty() ? 10 : 26)) {
                case 0 -> {
                    if (random.nextInt(4) == 0 || messages.isEmpty()) {
                        take(messages, "StartElection", null, i, flag(), flag(), flag(), upTo(last));
                        take(messages, "Resume", null, i, upTo(1));
                    }
                }
                case 1 -> {
                    if (random.nextInt(8) == 0) {
                        take(messages, "StepDown", null, i);
                        if (random.nextInt(4) == 0) {
                            take(messages, "RaiseTerm", null, other(), upTo(3));
                        }
                    }
                    take(messages, "ForgetMatch", null, i, other(), upTo(last));
                    take(messages, "Acknowledge", null, other(), other(), upTo(last));
                }
                case 2, 3, 4 -> take(messages, "Propose", null, i, new StringValue("v"), flag(), upTo(last));
                case 5 -> {
                    int previous = random.nextInt(last);
                    int count = random.nextInt(last - previous);
                    take(messages, "SendAppendEntries", null, i, other(), number(previous), number(count), upTo(1));
                }
                case 6 -> take(messages, "SendSnapshot", null, i, other(), upTo(last - 1));
                case 7 -> take(messages, "SendHeartbeat", null, i, other(), upTo(last));
                case 8 -> {
                    take(messages, "Flush", null, i, upTo(last - 1), upTo(last));
                    take(messages, "AdvanceCommitIndex", null, i, upTo(last));
                }
                case 9 -> {
                    if (random.nextInt(6) == 0) {
                        Value entries = Variables.log(state, i);
                        Value some = LogValue.subSeq(entries, number(1), upTo(last - 1));
                        Value term =
                                number(((IntValue) Variables.valueAt(state, "currentTerm", i)).val + random.nextInt(2));
                        take(messages, "Restart", null, i, term, some, upTo(1));
                    }
                }
                default ->
                    handle(messages, messages.get(messages.size() - 1 - random.nextInt(Math.min(12, messages.size()))));
            }
        }

        private void handle(List<RecordValue> messages, RecordValue m) {
            Value i = Variables.field(m, "to");
            int last = LogValue.length(Variables.log(state, i)) + 1;
            switch (((StringValue) Variables.field(m, "type")).val.toString()) {
                case "RequestVote" -> take(messages, "HandleRequestVote", m, i, m, flag(), flag());
                case "RequestVoteResponse" -> {
                    Value next = new StringValue(
                            List.of("Leader", "Leader", "Candidate", "Follower").get(random.nextInt(4)));
                    take(messages, "HandleRequestVoteResponse", m, i, m, next, flag(), flag(), upTo(last));
                    take(messages, "Lead", null, i, flag(), flag(), upTo(1));
                }
                case "AppendEntries" -> {
                    Value j = anyServerOrLeader();
                    int length = LogValue.length(Variables.log(state, j));
                    if (random.nextInt(8) == 0) {
                        RecordValue other = contradicting(m, length);
                        take(
                                messages,
                                "RemoveConflict",
                                other,
                                j,
                                other,
                                number(length),
                                upTo(length),
                                flag(),
                                upTo(1));
                    }
                    take(
                            messages,
                            "HandleAppendEntries",
                            m,
                            i,
                            m,
                            flag(),
                            flag(),
                            flag(),
                            upTo(last),
                            flag(),
                            upTo(last));
                }
                case "Heartbeat" -> take(messages, "HandleHeartbeat", m, i, m, flag(), upTo(last), flag(), upTo(last));
                default -> {
                    take(messages, "HandleAppendEntriesResponse", m, i, m, upTo(last), upTo(last), BoolValue.ValTrue);
                    take(
                            messages,
                            "HandleAppendEntriesResponse",
                            m,
                            i,
                            m,
                            Variables.field(m, "matchIndex"),
                            upTo(last),
                            random.nextInt(20) > 0 ? BoolValue.ValTrue : BoolValue.ValFalse);
                }
            }
        }

        /** A message of a later leader with an entry at this index that conflicts with every log. */
        private static RecordValue contradicting(RecordValue m, int index) {
            Value[] fields = m.values.clone();
            for (int k = 0; k < fields.length; k++) {
                if (m.names[k].equals("prevLogTerm")) {
                    fields[k] = number(99);
                } else if (m.names[k].equals("prevLogIndex")) {
                    fields[k] = number(index);
                } else if (m.names[k].equals("term")) {
                    fields[k] = number(((IntValue) fields[k]).val + 1);
                }
            }
            return new RecordValue(m.names, fields, true);
        }

        private void take(List<RecordValue> messages, String action, RecordValue message, Value... arguments) {
            Value handled = message == null ? SetEnumValue.EmptySet : new SetEnumValue(new Value[] {message}, true);
            TLCState before = Variables.bind(state, Variables.NO_EVENT, handled);
            List<TLCState> expected = spec.tool()
                    .successors(spec.definition("AnyRaft!" + action), before, CostModel.DO_NOT_RECORD, arguments);
            TLCState actual = spec.anyRaftStep(action, state, message, arguments);
            Supplier<String> what = () -> action + List.of(arguments) + " in " + state;
            assertEquals(expected.isEmpty(), actual == null, what);
            if (actual == null) {
                refused++;
                return;
            }
            for (TLCState each : expected) {
                each.bind(UniqueString.uniqueStringOf("event"), Variables.NO_EVENT);
                assertEquals(each, actual, what);
            }
            taken.merge(action, 1, Integer::sum);
            SetEnumValue all = Variables.messages(actual);
            for (int k = 0; k < all.elems.size(); k++) {
                messages.add((RecordValue) all.elems.elementAt(k));
            }
            state = Variables.unbind(actual);
        }

        /** Compares the definition of Flush in {@link DiskVariables#flushed} with that of the spec. */
        @SuppressWarnings("ReferenceEquality") // a step that changes nothing returns its state
        private void compareFlush(Value i, int last) {
            int index = random.nextInt(last);
            TLCState shortcut = DiskVariables.flushed(spec, state, i, index);
            TLCState after = spec.anyRaftStep(
                    "Flush", state, null, i, number(index), Variables.valueAt(state, "commitIndex", i));
            if (shortcut != null && shortcut != state) {
                assertEquals(after, shortcut);
                flushed++;
            } else if (shortcut == null) {
                assertEquals(null, after);
            }
        }

        /** Usually a leader, if there is one; otherwise any server. */
        private Value anyServerOrLeader() {
            for (int k = 0; k < 3 && random.nextInt(8) > 0; k++) {
                Value server = spec.cluster().name(k);
                if (Variables.valueAt(state, "role", server).equals(Variables.LEADER)) {
                    return server;
                }
            }
            return other();
        }

        private Value other() {
            return spec.cluster().name(random.nextInt(3));
        }

        private static Value number(int number) {
            return IntValue.gen(number);
        }

        private Value upTo(int most) {
            return number(random.nextInt(most + 1));
        }

        private Value flag() {
            return random.nextInt(4) > 0 ? BoolValue.ValTrue : BoolValue.ValFalse;
        }
    }
}
