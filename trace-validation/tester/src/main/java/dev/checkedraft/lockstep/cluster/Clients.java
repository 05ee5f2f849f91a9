package dev.checkedraft.lockstep.cluster;

import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Tokens;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Simulates clients and checks linearizability: all state machines apply the same commands, and no request takes effect
 * before an index that a client had already observed when it was submitted.
 */
final class Clients {
    private record Key(String server, int incarnation, long number) {}

    /** @param seen the highest index that a client knew of when the request was made */
    private record Request(Line input, long seen) {}

    private final Map<Key, Request> pending = new HashMap<>();
    private final Map<Long, ChecksumMachine> machines = new HashMap<>();
    private final NavigableMap<Long, String> commands = new TreeMap<>();
    private final Set<String> applied = new HashSet<>();
    private final Set<String> rejected = new HashSet<>();
    private final Map<String, Integer> done = new HashMap<>();
    private long seen = 0;
    private int values = 0;

    /** The number of completed requests of this type. */
    int done(String input) {
        return done.getOrDefault(input, 0);
    }

    /** The index of the last applied command at or before this index; the index itself if there is none. */
    long lastCommandUpTo(long index) {
        Long last = commands.floorKey(index);
        return last == null ? index : last;
    }

    /** Proposes a unique command. */
    void write(Host host, int padding) {
        request(host, "propose " + HexFormat.of().toHexDigits((short) ++values) + "ff".repeat(padding));
    }

    void request(Host host, String input) {
        Key key = new Key(
                host.id, host.incarnation(), Tokens.number(host.call(input).field("request")));
        Request before = pending.put(key, new Request(Line.of(input), seen));
        Violation.unless(before == null, host.id, "assigns the same ID to two requests");
    }

    void applied(Host host, ChecksumMachine machine, String command) {
        ChecksumMachine first = machines.putIfAbsent(machine.index(), machine);
        Violation.unless(
                first == null || first.equals(machine), host.id, "applies different commands than another server");
        if (first == null) {
            commands.put(machine.index(), command);
            Violation.unless(applied.add(command) || command.equals(Tokens.EMPTY), host.id, "applies a write twice");
            Violation.unless(!rejected.contains(command), host.id, "applies a write that was rejected");
        }
    }

    /** @param answer as in an Output: request, outcome, index or reason, and leader */
    void answered(Host host, List<String> answer) {
        Request request = pending.remove(new Key(host.id, host.incarnation(), Tokens.number(answer.get(0))));
        if (request == null) {
            throw new Violation(host.id + " answers request " + answer.get(0) + ", which is not pending");
        }
        Line input = request.input();
        if (answer.get(1).equals("DONE")) {
            done.merge(input.head(), 1, Integer::sum);
            checkDone(host, request, Tokens.number(answer.get(2)));
        } else if (answer.get(1).equals("REFUSED") && input.head().equals("propose")) {
            String command = input.argument(0);
            if (!command.equals(Tokens.EMPTY)) {
                rejected.add(command);
                Violation.unless(!applied.contains(command), host.id, "rejects a write that was applied");
            }
        }
    }

    private void checkDone(Host host, Request request, long index) {
        Line input = request.input();
        Violation.unless(index <= host.machine().index(), host.id, "answers a request before its index is applied");
        if (input.head().equals("propose")) {
            Violation.unless(
                    input.argument(0).equals(commands.get(index)), host.id, "acknowledges a write that is lost");
            Violation.unless(index > request.seen(), host.id, "orders a write before one that had already completed");
            seen = Math.max(seen, index);
        } else if (!input.head().equals("transferLeadership")) {
            Violation.unless(index >= request.seen(), host.id, "answers " + input.head() + " from a stale state");
            seen = input.head().equals("readIndex") ? Math.max(seen, index) : seen;
        }
    }
}
