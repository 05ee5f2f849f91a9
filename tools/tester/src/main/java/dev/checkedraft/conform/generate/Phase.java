package dev.checkedraft.conform.generate;

import dev.checkedraft.sim.search.Rng;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One phase of a {@link Scenario}: a server is elected, receives client requests and replicates them. It contacts its
 * peers one at a time, until the implementation itself reports that it has won or committed. This exposes a quorum that
 * is too small. A phase names no terms, indexes or messages, so it applies in any state.
 *
 * @param servers the leader, then its peers in contact order: the first is "nearest" and the last "farthest"
 * @param replication how far replication proceeds
 * @param catchUp what the remaining followers receive afterwards
 */
record Phase(
        List<Integer> servers,
        Election election,
        List<Request> requests,
        Replication replication,
        CatchUp catchUp,
        List<Fault> faults) {
    Phase(List<Integer> servers, Election election, List<Request> requests, Replication replication, CatchUp catchUp) {
        this(servers, election, requests, replication, catchUp, List.of());
    }

    /** How the first server of the phase becomes leader. */
    enum Election {
        /** The server resumes its last campaign or stays leader. If that fails, it starts a new election. */
        RESUMED,
        /** The server starts an election, unless it already leads in the highest term. */
        NEW,
        /** The farthest server also campaigns in the same term. Voters learn the term before they vote. */
        CONTESTED,
        /** The vote requests are delivered but the responses are held back, so the phase has no leader. */
        RESPONSES_HELD,
        /** The server is the target of a leadership transfer, if the implementation supports that. */
        TRANSFERRED,
        /** The voters crash while handling the vote request. The farthest server then campaigns in the same term. */
        INTERRUPTED;

        /** Whether the next server in the list campaigns if the first does not win. */
        boolean needsWinner() {
            return this != RESPONSES_HELD && this != INTERRUPTED;
        }
    }

    /** A client request in a phase. A membership change keeps or adds the servers that the leader contacts first. */
    enum Request {
        VALUE,
        /** The client waits until the leader has committed its log, and has left joint consensus. */
        COMMIT,
        ADD_NEAREST,
        REMOVE_FARTHEST,
        REMOVE_LEADER,
        /** The leader and the nearest servers become the voters, in one change. */
        REPLACE_VOTERS
    }

    /** How far the leader replicates its log in a phase. */
    enum Replication {
        NOTHING,
        /** The largest possible minority receives all entries. */
        MINORITY,
        /** Messages arrive until the leader has committed some entries, if possible not all. */
        PARTIAL_COMMIT,
        /** Messages arrive until the leader has committed its whole log. No follower learns of the commit. */
        FULL_COMMIT,
        /** The followers in the quorum also learn the commit index. */
        ANNOUNCED_COMMIT
    }

    /** What the followers that the replication did not reach receive at the end of a phase. */
    enum CatchUp {
        NOTHING,
        /** The remaining followers receive the leader's requests, but their responses are held back. */
        RESPONSES_HELD,
        /** Like RESPONSES_HELD, but the responses arrive at the end of the phase, then the leader's newer messages. */
        DELAYED,
        /** The farthest server catches up, but crashes during most inputs. */
        INTERRUPTED,
        /** The leader compacts its log, and then the farthest server catches up. */
        SNAPSHOT,
        /** The remaining followers catch up, and all servers learn what is committed. */
        EVERYTHING
    }

    /** A fault that a correct implementation tolerates on any number of servers. */
    record Fault(Kind kind, Trigger after, Target target) {
        /**
         * The kinds of fault. {@link PhaseGenerator} draws only CRASH_WITHIN to DUPLICATE_EXCHANGE; later kinds must be scripted.
         */
        enum Kind {
            /** A server crashes between the writes and sends of one of its next inputs, and restarts. */
            CRASH_WITHIN,
            COMPACT,
            RESTART,
            /** Held-back messages on the servers' links are delivered. */
            LATE_MESSAGES,
            /** Earlier messages are delivered again. */
            DUPLICATE_MESSAGES,
            /** One earlier message is delivered again, then all resulting messages. Its response looks fresh. */
            DUPLICATE_EXCHANGE,
            /** One request of each type from the leader's earlier phases is delivered, as is its response. */
            STALE_REQUESTS,
            /** A leadership transfer times out. Its request arrives later, while the target is campaigning. */
            LATE_TRANSFER,
            /** A client reads from a server that can reach only peers without a newer term. */
            ISOLATED_READ
        }

        /** The stage of a phase after which a fault is injected. */
        enum Trigger {
            TIMEOUT,
            ELECTION,
            REQUEST,
            REPLICATION,
            CATCH_UP
        }

        enum Target {
            LEADER,
            QUORUM,
            FARTHEST,
            FOLLOWERS,
            ALL
        }
    }

    int leader() {
        return servers.get(0);
    }

    int farthest() {
        return servers.getLast();
    }

    List<Integer> followers() {
        return servers.subList(1, servers.size());
    }

    Phase withLeader(int other) {
        return new Phase(withFirst(other, servers), election, requests, replication, catchUp, faults);
    }

    Phase with(Fault fault) {
        return new Phase(
                servers,
                election,
                requests,
                replication,
                catchUp,
                Stream.concat(faults.stream(), Stream.of(fault)).toList());
    }

    /** A fault-free phase in which a server commits one value with the smallest possible quorum. */
    static Phase commitOneValue(List<Integer> servers, Election election) {
        return new Phase(servers, election, List.of(Request.VALUE), Replication.FULL_COMMIT, CatchUp.NOTHING);
    }

    static List<Integer> allServers(int nodes) {
        return IntStream.rangeClosed(1, nodes).boxed().toList();
    }

    /** The servers with one of them moved to the front. */
    static List<Integer> withFirst(int first, List<Integer> servers) {
        List<Integer> all = new ArrayList<>(servers);
        all.sort(Comparator.comparing(node -> node != first));
        return all;
    }

    static List<Integer> reverseFollowers(List<Integer> servers) {
        List<Integer> reversed = new ArrayList<>(servers);
        Collections.reverse(reversed.subList(1, servers.size()));
        return reversed;
    }

    static <T> List<T> shuffled(Rng rng, Collection<T> all) {
        List<T> list = new ArrayList<>(all);
        for (int k = list.size() - 1; k > 0; k--) {
            Collections.swap(list, k, rng.below(k + 1));
        }
        return list;
    }
}
