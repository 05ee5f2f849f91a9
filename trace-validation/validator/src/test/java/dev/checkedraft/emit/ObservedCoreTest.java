package dev.checkedraft.emit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.MessageKind;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.validate.TraceValidator;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Checks that traces of this project's core are accepted if its state is observed only now and then, as for a
 * multi-threaded Raft.
 */
class ObservedCoreTest {
    private static final List<String> SERVERS = List.of("a", "b", "c");
    private static final TraceHeader HEADER = new TraceHeader(
            TraceHeader.ANY_RAFT,
            SERVERS,
            Set.of("currentTerm", "votedFor", "role", "commitIndex", "matchIndex", "log"),
            Map.of(),
            Set.of(),
            null,
            Map.of());
    private static final int OBSERVATIONS = 900;

    private static final class Run {
        private final List<TraceEvent> emitted = new ArrayList<>();
        private final List<Message> network = new ArrayList<>();
        private final Random random;
        private int proposals = 0;

        private Run(long seed) {
            random = new Random(seed);
        }

        private final class Server {
            private final String name;
            private final Emitter emitter;
            private RaftNode node;

            Server(String name) {
                this.name = name;
                emitter = new Emitter(name, HEADER, emitted::add);
                node = RaftNode.restart(Config.of(name, SERVERS, 1), DurableState.INITIAL);
            }

            /**
             * Does what its threads would do between two observations: handle at most one message, and act by itself.
             */
            void run() {
                List<Message> sent = new ArrayList<>();
                Message message = take();
                // An acknowledgement may be omitted, since the leader's matchIndex implies it.
                if (message == null
                        || (message.kind() == MessageKind.APPEND_ENTRIES_RESPONSE
                                && message.term() == node.currentTerm()
                                && random.nextBoolean())) {
                    emitter.begin();
                } else {
                    emitter.begin(MessageFields.of(message));
                }
                act(sent);
                if (message != null) {
                    sent.addAll(node.step(message).messages());
                }
                act(sent);
                emitter.log(node.log());
                sent.forEach(each -> emitter.send(MessageFields.of(each), () -> network.add(each)));
                emitter.observed(state());
            }

            private void act(List<Message> sent) {
                for (int k = random.nextInt(3); k > 0; k--) {
                    Ready ready;
                    if (random.nextInt(60) == 0 && !node.isLeader()) {
                        ready = node.startElection();
                    } else if (node.isLeader()) {
                        ready = random.nextBoolean() ? node.propose("v" + ++proposals) : node.sendHeartbeats();
                    } else {
                        ready = node.tick();
                    }
                    sent.addAll(ready.messages());
                }
            }

            private @Nullable Message take() {
                List<Message> inbox =
                        network.stream().filter(each -> each.to().equals(name)).toList();
                Message message = inbox.isEmpty() ? null : inbox.get(random.nextInt(inbox.size()));
                network.remove(message);
                return message;
            }

            void restart() {
                emitter.observed(state());
                node = RaftNode.restart(node.config(), node.durableState());
                emitter.flushed();
                emitter.restarted(state());
            }

            private StateFields state() {
                Map<String, Long> matches = new LinkedHashMap<>();
                SERVERS.forEach(peer -> matches.put(peer, peer.equals(name) ? 0 : node.matchIndex(peer)));
                return new StateFields()
                        .currentTerm(node.currentTerm())
                        .votedFor(node.votedFor())
                        .role(node.role())
                        .commitIndex(node.commitIndex())
                        .matchIndex(matches);
            }
        }

        void run() {
            List<Server> servers = SERVERS.stream().map(Server::new).toList();
            for (int k = 0; k < OBSERVATIONS; k++) {
                Server server = servers.get(random.nextInt(servers.size()));
                if (random.nextInt(60) == 0) {
                    server.restart();
                } else {
                    server.run();
                }
            }
        }
    }

    @Test
    void occasionalObservationsAreAccepted() {
        Set<TraceAction> actions = EnumSet.noneOf(TraceAction.class);
        long committed = 0;
        for (long seed = 1; seed <= 15; seed++) {
            Run run = new Run(seed);
            run.run();
            TraceValidator validator = TraceValidator.open(HEADER, ValidatorOptions.DEFAULT.anyRaft(), "seed " + seed);
            for (TraceEvent event : run.emitted) {
                actions.add(event.action());
                if (event.state().get("commitIndex") instanceof Long index) {
                    committed = Math.max(committed, index);
                }
                if (!validator.feed(event)) {
                    break;
                }
            }
            Verdict verdict = validator.verdict();
            assertInstanceOf(
                    Verdict.Accepted.class,
                    verdict,
                    () -> verdict instanceof Verdict.Diverged diverged
                            ? String.valueOf(diverged.divergence())
                            : verdict.toString());
        }
        assertTrue(committed > 20, committed + " " + actions);
        assertTrue(actions.containsAll(List.of(TraceAction.of(Action.PROPOSE), TraceAction.ADVANCE_COMMIT_INDEX)));
    }

    /** The node won with other votes, so the late vote of an earlier term must not be reported as the reason. */
    @Test
    void voteOfEarlierTermDoesNotElect() {
        List<TraceEvent> events = new ArrayList<>();
        Emitter emitter = new Emitter("a", HEADER, events::add);
        StateFields state = new StateFields()
                .currentTerm(2)
                .votedFor("a")
                .role("Candidate")
                .commitIndex(0)
                .matchIndex(Map.of());
        emitter.observed(state);
        events.clear();

        emitter.begin(MessageFields.requestVoteResponse(1, "b", "a", true));
        emitter.observed(state.role("Leader"));

        assertEquals(
                List.of(TraceAction.LEAD, TraceAction.of(Action.HANDLE_REQUEST_VOTE_RESPONSE)),
                events.stream().map(TraceEvent::action).toList());
    }
}
