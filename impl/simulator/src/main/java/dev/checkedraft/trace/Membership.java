package dev.checkedraft.trace;

import dev.checkedraft.core.Voters;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * The part of a trace header that describes how the cluster's voters change.
 *
 * @param voters the initial configuration
 * @param onAppend whether a configuration takes effect when a server appends it, rather than when the server knows it to be
 *     committed
 * @param quorums the quorum sizes of a set of voters, by the number of voters; majorities for the other numbers
 */
public record Membership(Voters voters, boolean onAppend, Map<Integer, Quorums> quorums) {
    public Membership {
        quorums = Collections.unmodifiableSortedMap(new TreeMap<>(quorums));
    }

    /** Creates a membership with majority quorums for every number of voters. */
    public Membership(Voters voters, boolean onAppend) {
        this(voters, onAppend, Map.of());
    }

    /** The value of the header's {@code votersTakeEffect}. */
    static String effect(boolean onAppend) {
        return onAppend ? "appended" : "committed";
    }

    /** The quorum sizes of a set with this number of voters. */
    public Quorums quorums(int size) {
        return quorums.getOrDefault(size, Quorums.majorities(size));
    }

    /**
     * Whether some servers are a quorum of a configuration.
     *
     * @param size {@link Quorums#election} or {@link Quorums#commit}
     */
    public boolean isQuorum(Voters config, ToIntFunction<Quorums> size, Predicate<String> servers) {
        return config.sets().stream()
                .allMatch(set -> set.stream().filter(servers).count() >= size.applyAsInt(quorums(set.size())));
    }
}
