package dev.checkedraft.server;

import static dev.checkedraft.server.Setup.SERVER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.server.Answer.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * Checks that each request gets one answer, and that its outcome is true.
 *
 * <ul>
 *   <li><b>A write</b> is DONE if its command is in the same Output. If it is REFUSED, no log ever has it.
 *   <li><b>A read</b> is DONE if a quorum has shown that the server led after its arrival, and its index covers all that
 *       was applied before. It is never UNKNOWN, since it has no effect.
 *   <li><b>A change</b> is DONE if exactly its voters were committed at some time after its arrival. If it is REFUSED, no
 *       entry begins it. None begins from other voters than it expects.
 *   <li><b>A transfer</b> is DONE if the successor has since been heard as a leader. If it is REFUSED, no TimeoutNow leaves
 *       for it. One to the server itself is a read.
 * </ul>
 *
 * <p>UNKNOWN, like a crash, allows the effect at most once, at any time.
 */
final class RequestDuties {
    sealed interface Request {}

    record Write(String value) implements Request {}

    record Read() implements Request {}

    /** @param expected null for any voters */
    record Change(Set<String> expected, Set<String> target) implements Request {}

    record Transfer(String successor) implements Request {}

    /** A request, with the state of the cluster at its arrival. */
    private record Arrival(Request request, long step, long time, long applied, long otherLeaderTerm, long drift) {}

    private final History history;
    private final Map<Long, Arrival> open = new HashMap<>();
    /** The requests that may take effect, or have: all that are not refused. */
    private final List<Arrival> allowed = new ArrayList<>();

    RequestDuties(History history) {
        this.history = history;
    }

    void arrived(long number, Request request, long drift) {
        long otherLeaderTerm = history.otherLeaders.isEmpty() ? 0 : history.otherLeaders.lastKey();
        Arrival arrival = new Arrival(request, ++history.step, history.now, history.applied, otherLeaderTerm, drift);
        assertNull(open.put(number, arrival), "two open requests have one number");
        allowed.add(arrival);
    }

    void crashed() {
        open.clear();
    }

    boolean isAnyOpen() {
        return !open.isEmpty();
    }

    /** Returns the request that is answered. */
    Request check(Answer answer, Output output) {
        Arrival arrival = open.remove(answer.request());
        assertNotNull(arrival, "it answers a request that is not open");
        assertEquals(answer.outcome() == Outcome.DONE, answer.reason() == null, "only what is done has no reason");
        switch (answer.outcome()) {
            case DONE -> checkDone(arrival, answer.index(), output);
            case REFUSED -> allowed.remove(arrival);
            case UNKNOWN -> assertFalse(arrival.request() instanceof Read, "a read has an unknown outcome");
        }
        return arrival.request();
    }

    private void checkDone(Arrival arrival, long index, Output output) {
        assertTrue(index <= output.appliedIndex(), "a request is done before the state machine has its index");
        Request request = arrival.request();
        if (request instanceof Write write) {
            assertTrue(
                    output.commands().stream()
                            .anyMatch(c -> c.index() == index
                                    && Command.valueOf(c.bytes()).equals(write.value())),
                    "a write is done without its command");
        } else if (request instanceof Change change) {
            checkDone(arrival, change, index);
        } else if (request instanceof Transfer transfer && !transfer.successor().equals(SERVER)) {
            assertTrue(
                    history.otherLeaders
                            .tailMap(arrival.otherLeaderTerm(), false)
                            .containsValue(transfer.successor()),
                    "a transfer is done, but the successor has not led");
        } else {
            assertTrue(index >= arrival.applied(), "a read lacks what was applied before it");
            assertTrue(isConfirmed(arrival), "a read is done without a quorum's confirmation or promises");
        }
    }

    private void checkDone(Arrival arrival, Change change, long index) {
        Voters target = Voters.of(change.target());
        assertTrue(
                LongStream.rangeClosed(arrival.applied(), index)
                        .anyMatch(k -> history.committed.votersAt(k).equals(target)),
                "a change is done before its voters are committed");
        boolean isAppended = history.appended.stream()
                .anyMatch(entry -> entry.step() >= arrival.step()
                        && target.equals(entry.log().at(entry.log().size()).voters()));
        assertTrue(isAppended || isConfirmed(arrival), "a change is done, but a later leader may have undone it");
    }

    /** Whether a quorum was still in one of the server's terms after this arrival. */
    private boolean isConfirmed(Arrival arrival) {
        return history.leaderLogs.keySet().stream()
                .filter(term -> term > arrival.otherLeaderTerm() && history.hasServerLed(term))
                .anyMatch(term -> isConfirmed(arrival, term));
    }

    private boolean isConfirmed(Arrival arrival, long term) {
        boolean isReleased = history.timeoutNows.entrySet().stream()
                .anyMatch(sent -> sent.getKey().term() == term && sent.getValue() < arrival.step());
        Set<String> servers = new HashSet<>(Set.of(SERVER));
        for (History.Confirmed response : history.confirmed) {
            History.Asked asked = response.asked();
            boolean isBound = !isReleased && asked.time() + response.promise() - arrival.drift() > arrival.time();
            if (asked.confirm().term() == term && (asked.step() > arrival.step() || isBound)) {
                servers.add(asked.confirm().to());
            }
        }
        // The voters may have changed while the request was open. A leader leaves joint consensus before it saves that.
        FullLog log = history.leaderLogs.get(term);
        return LongStream.rangeClosed(arrival.applied(), log.size())
                .anyMatch(k -> log.votersAt(k).isQuorum(servers)
                        || (k <= history.committed.size()
                                && Voters.of(log.targetAt(k)).isQuorum(servers)));
    }

    /** Checks that each entry and TimeoutNow which the server has ever made has a request that is not refused. */
    void checkEffects() {
        Set<String> values = new HashSet<>();
        for (History.Appended appended : history.appended) {
            Entry entry = appended.log().at(appended.log().size());
            if (entry.voters() != null) {
                checkVoters(appended);
            } else if (!entry.isNoOp()) {
                assertTrue(values.add(entry.value()), "it appends a write twice");
                assertTrue(isAllowed(appended.step(), new Write(entry.value())), "it appends a write that it refuses");
            }
        }
        history.timeoutNows.forEach((m, step) -> {
            boolean isLeaving = !history.leaderLogs.get(m.term()).voters().include(SERVER);
            assertTrue(isLeaving || isAllowed(step, new Transfer(m.to())), "it begins a transfer that it refuses");
        });
    }

    private void checkVoters(History.Appended appended) {
        FullLog log = appended.log();
        Voters before = log.votersAt(log.size() - 1);
        Set<String> source = log.targetAt(log.size() - 1);
        Set<String> target = log.targetAt(log.size());
        if (before.sets().size() == 2) {
            assertEquals(Voters.of(source), log.voters(), "the voters after joint consensus");
        } else if (!before.equals(log.voters())) {
            assertTrue(
                    isAllowed(appended.step(), new Change(null, target))
                            || isAllowed(appended.step(), new Change(source, target)),
                    "it begins a change that it refuses, or that expects other voters");
        }
    }

    private boolean isAllowed(long step, Request request) {
        return allowed.stream()
                .anyMatch(arrival -> arrival.step() <= step && arrival.request().equals(request));
    }
}
