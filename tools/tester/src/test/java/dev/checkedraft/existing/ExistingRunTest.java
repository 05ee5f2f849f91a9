package dev.checkedraft.existing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.ConformReport.Verdict;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.port.Failure;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ExistingRunTest {
    private static final List<Entry> LOG = List.of(new Entry(1, "a"), new Entry(1, "b"), new Entry(1, "c"));
    private static final StateFields STATE =
            StateFields.initial().currentTerm(1).commitIndex(LOG.size());

    /** Always a follower, with a log that was committed before the run. */
    private static final class Follower implements RaftServer {
        private final BiConsumer<Object, Deeds> does;
        private String name = "";
        private Deeds did = new Deeds();

        /** @param does handles a message, or the server's name for a tick */
        Follower(BiConsumer<Object, Deeds> does) {
            this.does = does;
        }

        @Override
        public void start(Config config, List<String> with, List<?> disk, Deeds effects) {
            name = config.id();
            did = effects;
        }

        @Override
        public List<Entry> firstLog() {
            return LOG;
        }

        @Override
        public void tick() {
            does.accept(name, did);
        }

        @Override
        public void receive(Object message) {
            does.accept(message, did);
        }

        @Override
        public void arrived(Object message) {
            does.accept("arrived", did);
        }

        @Override
        public void propose(String value) {}

        @Override
        public StateFields state() {
            return STATE;
        }
    }

    private static ConformReport run(BiConsumer<Object, Deeds> does) {
        return run("tick n1\ntick n2\ndeliver n1 n2 RequestVote 1\n", does);
    }

    private static ConformReport run(String decisions, BiConsumer<Object, Deeds> does) {
        Schedule schedule = Schedule.parse("nodes 2\n" + decisions);
        return Conformance.redrive(() -> new Follower(does), ConformOptions.DEFAULT, schedule);
    }

    private static void fails(String how, BiConsumer<Object, Deeds> does) {
        ConformReport report = run(does);
        assertEquals(Verdict.DOES_NOT_CONFORM, report.verdict(), report.text());
        assertTrue(report.text().contains(how), report.text());
    }

    /** The state after the whole input is the same as before it, so only the check of each step finds the error. */
    @Test
    void checksIntermediateState() {
        run("tick n1\n", (input, did) -> did.stepped(STATE)).mustConform();
        fails(
                "n1 AdvanceCommitIndex",
                (input, did) -> did.stepped(STATE.without("commitIndex").commitIndex(4)));
    }

    /** The ticks of a timeout that has no visible effect still advance the server's clock. */
    @Test
    void scheduleKeepsInputsWithoutEffect() {
        ConformReport report = run("timeout n1\ntick n2\n", (input, did) -> {});
        assertEquals(2, report.mustConform().schedule().size());
    }

    /** Both servers have the same fixed election timeout. */
    @Test
    void clocksDriftIfVotesStaySplit() {
        Supplier<RaftServer> servers = () -> new SlowServer(0, true) {
            @Override
            public void start(Config config, List<String> with, List<?> disk, Deeds did) {
                super.start(new Config(config.id(), config.servers(), 10, 10, 3, 16, 0), with, disk, did);
            }
        };
        Conformance.redrive(servers, ConformOptions.DEFAULT, Schedule.parse("nodes 2\nrecover 600\n"))
                .mustConform();
    }

    /** Each message is answered by two, so that the run would soon need all memory. */
    @Test
    void reportsMessagesThatMultiply() {
        ConformReport report = run("recover 600\n", (input, did) -> {
            String other = input.equals("n1") ? "n2" : "n1";
            did.sent(other, other);
            did.sent(other, other);
        });
        assertEquals(Verdict.DOES_NOT_CONFORM, report.verdict(), report.text());
        assertTrue(report.text().contains("message storm after"), report.text());
    }

    /** Each tick starts an endless exchange, as if a leader immediately retried every rejected request. */
    @Test
    void stallWithEndlessExchangesEndsBeforeItFillsTheMemory() {
        int[] inputs = {0};
        ConformReport report = run("recover 200\n", (input, did) -> {
            inputs[0]++;
            String other = input.equals("n1") ? "n2" : "n1";
            did.sent(other, other);
        });
        assertEquals(Grade.STALLS, report.grade(), report::text);
        assertTrue(inputs[0] < 70_000, inputs[0] + " inputs");
    }

    /** The flood is noticed within a round, which would otherwise end with a million messages. */
    @Test
    void stopsDeliveringMessagesThatMultiplyFast() {
        int[] inputs = {0};
        ConformReport report = run("recover 600\n", (input, did) -> {
            inputs[0]++;
            String other = input.equals("n1") ? "n2" : "n1";
            for (int k = 0; k < 100; k++) {
                did.sent(other, other);
            }
        });
        assertTrue(report.text().contains("message storm after"), report.text());
        assertTrue(inputs[0] < 2_000, inputs[0] + " inputs");
    }

    /** A leader may send the same snapshot again, and then waits for the result of that transfer. */
    @Test
    void notifiesSenderOfEachEqualMessage() {
        List<Object> inputs = new ArrayList<>();
        run("recover 3\n", (input, did) -> {
            inputs.add(input);
            if (input.equals("n1")) {
                did.add(new Deeds.Sent("snapshot", "n2", null, true));
            }
        });
        assertEquals(3, Collections.frequency(inputs, "snapshot"));
        assertEquals(3, Collections.frequency(inputs, "arrived"));
    }

    /** The end of this slice does not fit into an int. */
    @Test
    void skipsSliceFarBeyondTheLog() {
        Schedule schedule = Schedule.parse("""
            nodes 2
            timeout n1
            deliver n1 n2 RequestVote 1
            deliver n2 n1 RequestVoteResponse 1
            send n1 n2 2147483647 1 0
            """);
        ConformReport report = Conformance.redrive(() -> new SlowServer(0, true), ConformOptions.DEFAULT, schedule);
        assertEquals(3, report.mustConform().schedule().size());
    }

    @Test
    void serverThatStopsGetsNoInputUntilItRestarts() {
        List<Object> inputs = new ArrayList<>();
        run("recover 3\n", (input, did) -> {
            inputs.add(input);
            if (input.equals("n1")) {
                did.ended();
            }
        });
        assertEquals(List.of("n1", "n2", "n2", "n2"), inputs);
    }

    @Test
    void explainsWhyThereIsNoLeader() {
        ConformReport report = run("recover 30\n", (input, did) -> {});
        assertTrue(report.details().get(0).startsWith("likely: no node started an election"), report::toString);
    }

    /** Runs with membership changes do not trace matchIndex in other steps. */
    @Test
    void leaderCountsEntryThatRefusalNames() {
        Schedule schedule = Schedule.parse("""
            nodes 5
            voters 5
            timeout n1
            deliver n1 n2 RequestVote 1
            deliver n2 n1 RequestVoteResponse 1
            deliver n1 n3 RequestVote 1
            deliver n3 n1 RequestVoteResponse 1
            deliver n1 n2 AppendEntries 1
            deliver n2 n1 AppendEntriesResponse 1
            deliver n1 n3 AppendEntries 1
            deliver n3 n1 AppendEntriesResponse 1
            """);
        ConformReport report = Conformance.redrive(RefusingServer::new, ConformOptions.DEFAULT, schedule);
        List<TraceEvent> events = report.mustConform().events();
        assertTrue(events.stream()
                .anyMatch(event -> Long.valueOf(1).equals(event.state().get("commitIndex"))));
    }

    /** The leader reports no state between its commit, a message with the new commit index, and its step down. */
    @Test
    void leaderCommitsSendsAndStepsDownInOneAnswer() {
        Schedule schedule = Schedule.parse("""
            nodes 3
            timeout n1
            deliver n1 n2 RequestVote 1
            deliver n2 n1 RequestVoteResponse 1
            deliver n1 n2 AppendEntries 1
            deliver n2 n1 AppendEntriesResponse 1
            """);
        ConformReport report = Conformance.redrive(ResigningServer::new, ConformOptions.DEFAULT, schedule);
        List<TraceEvent> events = report.mustConform().events();
        assertEquals(TraceAction.STEP_DOWN, events.get(events.size() - 1).action());
    }

    /** The server reports no state between its RequestVotes and its step down. */
    @Test
    void candidateStartsElectionAndStepsDownInOneAnswer() {
        Supplier<RaftServer> servers = () -> new SlowServer(0, true) {
            @Override
            public StateFields state() {
                return super.state().role("Follower");
            }
        };
        ConformReport report =
                Conformance.redrive(servers, ConformOptions.DEFAULT, Schedule.parse("nodes 3\ntimeout n1\n"));
        assertEquals(
                List.of(TraceAction.START_ELECTION, TraceAction.STEP_DOWN),
                report.mustConform().events().stream().map(TraceEvent::action).toList());
    }

    @Test
    void leaderLowersMatchIndexAtRefusal() {
        Schedule schedule = Schedule.parse("""
            nodes 2
            timeout n1
            deliver n1 n2 RequestVote 1
            deliver n2 n1 RequestVoteResponse 1
            deliver n1 n2 AppendEntries 1
            deliver n2 n1 AppendEntriesResponse 1
            tick n2
            deliver n2 n1 AppendEntriesResponse 2
            """);
        ConformReport report = Conformance.redrive(ForgettingServer::new, ConformOptions.DEFAULT, schedule);
        List<TraceEvent> events = report.mustConform().events();
        assertEquals(Map.of("n2", 0L), events.get(events.size() - 1).state().get("matchIndex"));
    }

    /** The core. A follower sends a rejection at each tick, and its leader then reports that it matches nothing. */
    private static final class ForgettingServer extends SlowServer {
        private Deeds effects = new Deeds();
        private boolean wasRefused = false;

        ForgettingServer() {
            super(0, true);
        }

        @Override
        public void start(Config config, List<String> with, List<?> disk, Deeds did) {
            super.start(config, with, disk, did);
            effects = did;
        }

        @Override
        public void tick() {
            effects.sent("refusal", MessageFields.appendEntriesResponse(1, "n2", "n1", false, 0));
        }

        @Override
        public void receive(Object message) {
            if (message.equals("refusal")) {
                wasRefused = true;
            } else {
                super.receive(message);
            }
        }

        @Override
        public StateFields state() {
            return wasRefused ? super.state().matchIndex(Map.of("n2", 0L)) : super.state();
        }
    }

    /** The core, which sends its first commit index at once, and is a follower from then on. */
    private static final class ResigningServer extends SlowServer {
        private Deeds effects = new Deeds();

        ResigningServer() {
            super(0, true);
        }

        @Override
        public void start(Config config, List<String> with, List<?> disk, Deeds did) {
            super.start(config, with, disk, did);
            effects = did;
        }

        @Override
        public void receive(Object message) {
            super.receive(message);
            if (message instanceof AppendEntriesResponse) {
                effects.sent("commit", MessageFields.appendEntries(1, "n1", "n2", 1, 1, List.of(), 1));
            }
        }

        @Override
        public StateFields state() {
            StateFields state = super.state();
            boolean hasCommitted = Long.valueOf(1).equals(state.map().get("commitIndex"));
            return hasCommitted ? state.without("matchIndex").role("Follower") : state;
        }
    }

    /** The core, with each acknowledgement described as a rejection that names the last entry. */
    private static final class RefusingServer extends SlowServer {
        RefusingServer() {
            super(0, true);
        }

        @Override
        public List<String> abilities() {
            return List.of("members");
        }

        @Override
        MessageFields describe(Message message) {
            return message instanceof AppendEntriesResponse m
                    ? MessageFields.appendEntriesResponse(m.term(), m.from(), m.to(), false, m.matchIndex())
                    : super.describe(message);
        }
    }

    /** A server's own snapshot has no more than it has applied; one from another server may. */
    @Test
    void onlyReceivedSnapshotsReplaceAppliedValues() {
        run((input, did) -> {
                    if (input.equals("n1")) {
                        did.applied(1, "a");
                        did.applied(2, "b");
                        did.sent("snapshot", "n2");
                    } else if (input.equals("n2")) {
                        did.applied(1, "a");
                    } else {
                        did.wrote(input).snapshot(2, 1);
                        did.applied(3, "c");
                    }
                })
                .mustConform();
        fails("n2 applied c at index 3, but skipped b at index 2", (input, did) -> {
            did.applied(1, "a");
            if (input.equals("n1")) {
                did.applied(2, "b");
            } else {
                did.wrote("snapshot").snapshot(2, 1);
                did.applied(3, "c");
            }
        });
    }

    @Test
    void messageToAnUnknownServerIsAnAdapterError() {
        for (String recipient : List.of("2", "n4")) {
            ConformReport report = Scripts.run("nodes 3\ntick n1\n", () -> new ScriptedServer() {
                @Override
                public void tick() {
                    did.sent("ping", recipient);
                }
            });
            assertEquals(Failure.Kind.MALFORMED, report.kind(), report.text());
            assertTrue(report.text().contains('"' + recipient + '"'), report.text());
        }
    }
}
