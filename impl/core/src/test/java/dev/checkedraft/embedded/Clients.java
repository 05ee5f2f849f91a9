package dev.checkedraft.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.server.Answer;
import dev.checkedraft.server.Command;
import dev.checkedraft.server.RaftServer;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Makes requests, and checks that their answers are linearizable. Each write has its own value, so the log is the only
 * order that can explain them. It remains to check that this order respects real time: no request takes effect before
 * an index that a client had seen when the request was made.
 */
final class Clients implements Host.Listener {
    enum Kind {
        WRITE,
        READ,
        CHANGE,
        TRANSFER
    }

    private record Key(RaftServer server, long number) {}

    /** @param seen the highest index of a write or change that a client knew of when the request was made */
    private record Request(Kind kind, Host host, Object argument, long seen, long tick) {}

    private final Map<Key, Request> open = new HashMap<>();
    private final Map<Long, Host.Machine> history = new HashMap<>();
    private final Map<String, Long> indexes = new HashMap<>();
    private final Set<String> refused = new HashSet<>();
    private final Map<Kind, Long> done = new EnumMap<>(Kind.class);
    private long unknown = 0;
    private long seen = 0;
    private long values = 0;

    long done(Kind kind) {
        return done.getOrDefault(kind, 0L);
    }

    long unknown() {
        return unknown;
    }

    long write(Host host, int padding) {
        String value = "v" + ++values + ".".repeat(padding);
        return add(Kind.WRITE, host, value, host.probe.write(value, () -> host.server.propose(Host.bytes(value))));
    }

    long read(Host host) {
        return add(Kind.READ, host, "", host.probe.read(host.server::readIndex));
    }

    long change(Host host, Set<String> voters) {
        return add(Kind.CHANGE, host, voters, host.probe.change(voters, () -> host.server.changeVoters(voters)));
    }

    long transfer(Host host, String successor) {
        return add(Kind.TRANSFER, host, successor, host.server.transferLeadership(successor));
    }

    private long add(Kind kind, Host host, Object argument, long number) {
        Request before = open.put(new Key(host.server, number), new Request(kind, host, argument, seen, host.ticks));
        assertEquals(null, before, "two requests have the same number");
        return number;
    }

    @Override
    public void applied(Host host, Command command) {
        String value = host.machine.last();
        Host.Machine first = history.computeIfAbsent(command.index(), index -> host.machine);
        assertEquals(first, host.machine, "two state machines differ");
        assertEquals(
                command.index(), indexes.computeIfAbsent(value, key -> command.index()), "a write is applied twice");
        assertFalse(refused.contains(value), "a write that was refused is applied");
    }

    @Override
    public void answered(Host host, Answer answer) {
        Request request = open.remove(new Key(host.server, answer.request()));
        assertNotNull(request, () -> "a second answer: " + answer);
        unknown += answer.outcome() == Answer.Outcome.UNKNOWN ? 1 : 0;
        if (answer.outcome() == Answer.Outcome.DONE) {
            done.merge(request.kind(), 1L, Long::sum);
            checkDone(host, request, answer);
        } else if (answer.outcome() == Answer.Outcome.REFUSED && request.kind() == Kind.WRITE) {
            refused.add((String) request.argument());
            assertFalse(indexes.containsKey(request.argument()), "a write that was applied is refused");
        } else if (request.kind() == Kind.READ) {
            assertEquals(Answer.Outcome.REFUSED, answer.outcome(), "a read has no effect");
        }
    }

    private void checkDone(Host host, Request request, Answer answer) {
        switch (request.kind()) {
            case WRITE -> {
                assertEquals(answer.index(), indexes.get(request.argument()), "a write that is done is lost");
                assertTrue(answer.index() > request.seen(), "a write comes before one that had ended");
                seen = Math.max(seen, answer.index());
            }
            case READ -> {
                assertTrue(
                        answer.index() >= request.seen(),
                        () -> "stale read at " + host.id + ": " + answer + ", after a client saw " + request.seen());
                seen = Math.max(seen, indexes.getOrDefault(host.machine.last(), 0L));
            }
            case CHANGE -> {
                assertTrue(answer.index() >= request.seen(), () -> "a change is done at a deposed leader: " + answer);
                seen = Math.max(seen, answer.index());
            }
            case TRANSFER -> assertEquals(request.argument(), answer.leader());
        }
    }

    /** Checks that each request to a running server is answered within so many of its ticks. */
    void checkAnswered(long ticks) {
        open.entrySet()
                .removeIf(request ->
                        request.getValue().host().server != request.getKey().server());
        open.values()
                .forEach(request ->
                        assertTrue(request.host().ticks - request.tick() <= ticks, () -> "no answer to " + request));
    }
}
