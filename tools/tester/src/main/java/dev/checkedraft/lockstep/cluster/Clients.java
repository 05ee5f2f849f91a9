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
 * before an index that some client had already observed when the request was submitted.
 */
final class Clients {
    private record RequestId(String server, int incarnation, long number) {}

    /**
     * A pending client request.
     *
     * @param observedIndex the highest index that a client knew of when the request was made
     */
    private record Request(Line input, long observedIndex) {}

    private final Map<RequestId, Request> pending = new HashMap<>();
    private final Map<Long, ChecksumMachine> statesByIndex = new HashMap<>();
    private final NavigableMap<Long, String> commandsByIndex = new TreeMap<>();
    private final Set<String> applied = new HashSet<>();
    private final Set<String> rejected = new HashSet<>();
    private final Map<String, Integer> completedByCall = new HashMap<>();
    private long observedIndex = 0;
    private int writeCount = 0;

    /** The number of successful requests of this type, such as {@code propose}. */
    int completedCount(String call) {
        return completedByCall.getOrDefault(call, 0);
    }

    /** The index of the last applied command at or before this index; the index itself if there is none. */
    long lastCommandUpTo(long index) {
        Long last = commandsByIndex.floorKey(index);
        return last == null ? index : last;
    }

    /** Proposes a unique command: a two-byte counter and this many bytes of padding. */
    void write(Host host, int padding) {
        request(host, "propose " + HexFormat.of().toHexDigits((short) ++writeCount) + "ff".repeat(padding));
    }

    void request(Host host, String input) {
        RequestId id = new RequestId(
                host.id, host.incarnation(), Tokens.number(host.call(input).field("request")));
        Request duplicate = pending.put(id, new Request(Line.of(input), observedIndex));
        Violation.unless(duplicate == null, host.id, "assigns the same ID to two requests");
    }

    void onApply(Host host, ChecksumMachine machine, String command) {
        ChecksumMachine first = statesByIndex.putIfAbsent(machine.index(), machine);
        Violation.unless(
                first == null || first.equals(machine), host.id, "applies different commands than another server");
        if (first == null) {
            commandsByIndex.put(machine.index(), command);
            Violation.unless(applied.add(command) || command.equals(Tokens.EMPTY), host.id, "applies a write twice");
            Violation.unless(!rejected.contains(command), host.id, "applies a write that was rejected");
        }
    }

    /**
     * Checks a server's answer to a client request.
     *
     * @param answer the four parts of an answer in an Output: request ID, outcome, index or reason, and leader
     */
    void onAnswer(Host host, List<String> answer) {
        Request request = pending.remove(new RequestId(host.id, host.incarnation(), Tokens.number(answer.get(0))));
        if (request == null) {
            throw new Violation(host.id + " answers request " + answer.get(0) + ", which is not pending");
        }
        Line input = request.input();
        if (answer.get(1).equals("DONE")) {
            completedByCall.merge(input.head(), 1, Integer::sum);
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
                    input.argument(0).equals(commandsByIndex.get(index)), host.id, "acknowledges a write that is lost");
            Violation.unless(
                    index > request.observedIndex, host.id, "orders a write before one that had already completed");
            observedIndex = Math.max(observedIndex, index);
        } else if (!input.head().equals("transferLeadership")) {
            Violation.unless(
                    index >= request.observedIndex, host.id, "answers " + input.head() + " from a stale state");
            observedIndex = input.head().equals("readIndex") ? Math.max(observedIndex, index) : observedIndex;
        }
    }
}
