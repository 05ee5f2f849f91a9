package dev.checkedraft.lean.core;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.Guard;
import dev.checkedraft.core.Voters;
import dev.checkedraft.kernel.Body;
import dev.checkedraft.kernel.Node;
import dev.checkedraft.kernel.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Random arguments for the kernel's methods. They are often just out of range. */
final class RandomArguments {
    static final List<String> SERVERS = List.of("a", "b", "c", "d");
    static final List<String> VOTERS = SERVERS.subList(0, 3);
    static final List<String> SNAPSHOTS = List.of("p", "q", "r", "s", "t");

    private final Random random;
    private final List<Body> delivered = new ArrayList<>();

    RandomArguments(Random random) {
        this.random = random;
    }

    static Config config(String id, List<String> servers) {
        return new Config(id, servers, 3, 7, 2, 1, 0, Voters.of(VOTERS));
    }

    void remember(Body packet) {
        delivered.add(packet);
    }

    /** Returns null for a type of packet that has not been delivered yet. */
    Object ofType(Class<?> type, Node node) {
        if (Body.class.isAssignableFrom(type)) {
            List<Body> packets = delivered.stream().filter(type::isInstance).toList();
            return packets.isEmpty() ? null : of(packets);
        }
        return switch (type.getSimpleName()) {
            case "long" -> of(List.of(1L, node.term(), node.durableCommitIndex(), node.lastIndex())) + 1 - below(4);
            case "boolean" -> oneIn(2);
            case "String" -> of(oneIn(2) ? SERVERS : SNAPSHOTS);
            case "List" -> SERVERS.subList(below(2), 2 + below(3));
            case "Voters" -> voters();
            case "Config" -> config(oneIn(4) ? of(VOTERS) : node.id(), SERVERS);
            case "Reason" -> reason();
            default -> throw new AssertionError("add a generator for " + type);
        };
    }

    Voters voters() {
        return Voters.of(SERVERS.subList(below(2), 3));
    }

    Reason reason() {
        return of(List.of(Reason.values()));
    }

    Body hint(long term, String from, String to) {
        return switch (below(3)) {
            case 0 -> new Body.PreVote(term, from, to, 0, 0);
            case 1 -> new Body.PreVoteResponse(term, from, to, oneIn(2));
            default -> new Body.HasSnapshot(term, from, to, 1);
        };
    }

    /** Occasionally changes a promise so that it ends around the largest long. */
    Body.ConfirmResponse distort(Body.ConfirmResponse response) {
        Guard.ConfirmResponse m = response.message();
        return new Body.ConfirmResponse(new Guard.ConfirmResponse(
                m.term(), m.from(), m.to(), m.round(), m.stamp(), orExtreme(m.promise(), 10)));
    }

    /** Returns a value, or once in {@code n} calls one that is negative or about to overflow. */
    long orExtreme(long value, int n) {
        return oneIn(n) ? of(List.of(-1L, Long.MAX_VALUE - below(20), Long.MAX_VALUE)) : value;
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    boolean oneIn(int n) {
        return below(n) == 0;
    }

    <T> T of(List<T> items) {
        return items.get(below(items.size()));
    }
}
