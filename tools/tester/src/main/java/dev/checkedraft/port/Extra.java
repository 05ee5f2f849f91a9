package dev.checkedraft.port;

import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** An optional feature of a port, beyond elections, replication and restarts. */
public enum Extra {
    /** Membership changes, as in {@code spec/RaftMembership.tla}. */
    MEMBERS("members"),
    /** PreVote: before it starts an election, a node asks the others whether they would vote for it. */
    PRE_VOTE("prevote"),
    /** CheckQuorum: a leader that hears from no quorum steps down. */
    CHECK_QUORUM("checkquorum"),
    /** A leader transfers leadership to a given node. */
    TRANSFER("transfer"),
    /** ReadIndex: a leader serves linearizable reads without appending them to the log. */
    READS("reads"),
    /** Log compaction and snapshot transfer. */
    SNAPSHOTS("snapshots");

    /** The names of all features, in order. */
    public static final List<String> NAMES =
            Stream.of(values()).map(Extra::label).toList();

    private final String label;

    Extra(String label) {
        this.label = label;
    }

    /** The name in the protocol and on the command line. */
    public String label() {
        return label;
    }

    /**
     * Returns the features with these names.
     *
     * @throws IllegalArgumentException if one is unknown
     */
    public static Set<Extra> named(Collection<String> names) {
        Set<Extra> extras = EnumSet.noneOf(Extra.class);
        for (String name : names) {
            int ordinal = NAMES.indexOf(name);
            if (ordinal < 0) {
                throw new IllegalArgumentException(
                        "expected one or more of " + String.join(", ", NAMES) + ", not \"" + name + "\"");
            }
            extras.add(values()[ordinal]);
        }
        return extras;
    }

    /** The names of these features, in order. */
    public static List<String> names(Set<Extra> extras) {
        return Stream.of(values()).filter(extras::contains).map(Extra::label).toList();
    }
}
