package dev.checkedraft.replay.safety;

import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.safety.Property;
import dev.checkedraft.safety.SafetyViolation;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/**
 * The entries with which the long logs of a majority begin, up to the first in whose place a server has committed
 * another one. {@link dev.checkedraft.safety.SafetyChecker} stores only
 * the entries after them. Servers that lack some of them are checked here.
 */
final class CommonStart {
    /** Shorter logs, added up, are stored as a whole. */
    private static final long MOST_STORED = 10_000;

    private final Value entries;

    /** The number of entries. */
    final int length;

    /** How many of them are known to be committed. */
    private int committed = 0;

    /** The servers that lack some of them. */
    private final Set<Value> behind = new HashSet<>();

    /** The number of entries that the logs have in this state after the common ones. */
    final long others;

    CommonStart(TlcValues cluster, TLCState state) {
        long stored = 0;
        for (Value server : cluster.names()) {
            stored += LogValue.length(Variables.log(state, server));
        }
        entries = stored <= MOST_STORED ? TupleValue.EmptyTuple : committable(cluster, state);
        length = LogValue.length(entries);
        long after = 0;
        for (Value server : cluster.names()) {
            record(server, state);
            if (!behind.contains(server)) {
                after += LogValue.length(Variables.log(state, server)) - length;
            }
        }
        others = after;
    }

    private static Value committable(TlcValues cluster, TLCState state) {
        Value longest = longestOfMajority(cluster, state);
        int length = LogValue.length(longest);
        for (Value server : cluster.names()) {
            int same = LogValue.commonPrefix(Variables.log(state, server), longest);
            length = same < Variables.commitIndex(state, server) ? Math.min(length, same) : length;
        }
        return LogValue.prefix(longest, length);
    }

    private static Value longestOfMajority(TlcValues cluster, TLCState state) {
        int servers = cluster.servers().size();
        Value longest = TupleValue.EmptyTuple;
        for (int k = 0; k < servers; k++) {
            Value log = Variables.log(state, cluster.name(k));
            int[] shared = new int[servers];
            for (int other = 0; other < servers; other++) {
                shared[other] = LogValue.commonPrefix(log, Variables.log(state, cluster.name(other)));
            }
            Arrays.sort(shared);
            int ofMajority = shared[(servers - 1) / 2];
            if (ofMajority > LogValue.length(longest)) {
                longest = LogValue.prefix(log, ofMajority);
            }
        }
        return longest;
    }

    /** Whether a server lacks some of these entries in a state. */
    boolean isBehind(Value server, TLCState state) {
        return length > 0 && same(server, state) < length;
    }

    /** Records the log and the commit index of a server. */
    void record(Value server, TLCState state) {
        if (isBehind(server, state)) {
            behind.add(server);
        } else {
            behind.remove(server);
            committed = Math.max(committed, Math.min(length, Variables.commitIndex(state, server)));
        }
    }

    private int same(Value server, TLCState state) {
        return LogValue.commonPrefix(Variables.log(state, server), entries);
    }

    /** Whether a server has committed other entries in place of these, none of which was committed there. */
    boolean isReplaced(Value server, TLCState state) {
        if (!behind.contains(server)) {
            return false;
        }
        int same = same(server, state);
        return committed <= same && same < Variables.commitIndex(state, server);
    }

    /** A violation by a server that lacks some of these entries; null if there is none. */
    @Nullable
    SafetyViolation check(Value server, TLCState state) {
        if (behind.isEmpty()) {
            return null;
        }
        if (behind.contains(server)) {
            String name = Variables.text(server);
            int same = same(server, state);
            if (same < committed && Variables.leads(state, server)) {
                return violation(
                        Property.LEADER_COMPLETENESS,
                        name + " is leader of term " + Variables.term(state, server) + " and lacks the entry at index "
                                + (same + 1) + ", which is committed");
            }
            int commit = Variables.commitIndex(state, server);
            if (same < Math.min(commit, committed)) {
                return violation(
                        Property.STATE_MACHINE_SAFETY,
                        name + " has commit index " + commit + ", but its log differs from the committed log at index "
                                + (same + 1));
            }
            Value log = Variables.log(state, server);
            int last = Math.min(LogValue.length(log), length);
            if (last > same
                    && Entries.get(log, last).term()
                            == Entries.get(entries, last).term()) {
                return violation(
                        Property.LOG_MATCHING,
                        name + " and others hold an entry of term "
                                + Entries.get(log, last).term() + " at index " + last
                                + ", but their logs differ at or before it");
            }
        }
        for (Value other : behind) {
            SafetyViolation wrong = checkMatch(server, other, state);
            wrong = wrong == null ? checkMatch(other, server, state) : wrong;
            if (wrong != null) {
                return wrong;
            }
        }
        return null;
    }

    private @Nullable SafetyViolation checkMatch(Value leader, Value follower, TLCState state) {
        if (leader.equals(follower)
                || !Variables.leads(state, leader)
                || Variables.term(state, leader) != Variables.term(state, follower)) {
            return null;
        }
        int match = Variables.matchIndex(state, leader, follower);
        return match > length
                        || match <= LogValue.commonPrefix(Variables.log(state, leader), Variables.log(state, follower))
                ? null
                : violation(
                        Property.MATCH_INDEX_IS_TRUE,
                        Variables.text(leader) + " has matchIndex " + match + " for " + Variables.text(follower)
                                + ", but their logs differ at or before that index");
    }

    private static SafetyViolation violation(Property property, String what) {
        return new SafetyViolation(property, 0, what, null);
    }
}
