package dev.checkedraft.conform;

import dev.checkedraft.sim.search.Rng;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A part of a {@link Story}: one server is elected, gets requests of clients, and replicates them. It reaches the other
 * servers one by one, from near to far, until the Raft itself says that it leads, or has committed. So a quorum that is
 * too small is used without being guessed. A scene names no terms, indexes or messages, and fits any state of any Raft.
 *
 * @param servers the leader, then the others from near to far
 * @param near how far the leader gets with the near servers
 * @param far what the remaining servers get after that
 */
record Scene(List<Integer> servers, Election election, List<Request> requests, Near near, Far far, List<Fault> faults) {
    Scene(List<Integer> servers, Election election, List<Request> requests, Near near, Far far) {
        this(servers, election, requests, near, far, List.of());
    }

    enum Election {
        /** The server goes on with its last election, or goes on leading. If that fails, it starts a new one. */
        RESUMED,
        /** It starts an election, unless it leads in the highest term. */
        NEW,
        /**
         * The farthest server is a candidate in the same term, and asks for votes second. The voters learn of that term
         * before they vote.
         */
        CONTESTED,
        /** Its requests arrive, but the responses wait, and the scene has no leader. */
        UNHEARD,
        /** A leader transfers its leadership to it, if the Raft can do that. */
        TRANSFERRED,
        /**
         * The farthest server is a candidate in the same term. The voters crash within the first request, and the rival
         * then asks them.
         */
        INTERRUPTED;

        /** Whether the next server stands if the first does not win. */
        boolean needsWinner() {
            return this != UNHEARD && this != INTERRUPTED;
        }
    }

    /** What clients ask for. Changes of voters move these towards the leader. */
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

    enum Near {
        NOTHING,
        /** As many servers get all entries as are no majority. */
        MINORITY,
        /** Messages arrive until the leader has committed some entries, if possible not all. */
        PARTIAL_COMMIT,
        /** Messages arrive until the leader has committed its log, so that no other server knows of that. */
        LAST_COMMIT,
        /** The servers that were needed also learn what is committed. */
        ANNOUNCED_COMMIT
    }

    enum Far {
        NOTHING,
        /** The requests arrive, but the responses wait. */
        UNHEARD,
        /** The same, but at the end of the scene, the responses arrive, and then what the leader has sent meanwhile. */
        DELAYED,
        /** The farthest server catches up, but crashes within most inputs. */
        INTERRUPTED,
        /** The leader compacts its log, and then the farthest server catches up. */
        SNAPSHOT,
        /** They catch up, and all servers learn what is committed. */
        EVERYTHING
    }

    /** Something that does no harm to a correct Raft, however many servers it hits. */
    record Fault(Kind kind, Moment after, Target target) {
        enum Kind {
            /** A server crashes between the writes and sends of one of its next inputs, and restarts. */
            CRASH_WITHIN,
            COMPACT,
            RESTART,
            /** Messages arrive that were held back on the servers' links. */
            LATE_MESSAGES,
            /** Earlier messages arrive again. */
            REPEATED_MESSAGES,
            /** One does, and so does all that follows from it. It may do no harm itself, but its response looks new. */
            REPEATED_EXCHANGE,
            /** A request of each kind arrives that the leader has sent in earlier scenes, and so does its response. */
            OLD_REQUESTS,
            /**
             * The leader is asked to transfer its leadership to a server, and gives up. Its request arrives only when that
             * server has timed out, and waits for the responses of the others.
             */
            LATE_TRANSFER,
            /** A client reads at a server, which reaches only those that know of no later term than its own. */
            ISOLATED_READ
        }

        /** The parts of a scene. */
        enum Moment {
            TIMEOUT,
            ELECTION,
            REQUEST,
            NEAR,
            FAR
        }

        enum Target {
            LEADER,
            NEAR,
            FARTHEST,
            FOLLOWERS,
            ALL
        }
    }

    int leader() {
        return servers.get(0);
    }

    int farthest() {
        return servers.get(servers.size() - 1);
    }

    List<Integer> followers() {
        return servers.subList(1, servers.size());
    }

    Scene withLeader(int other) {
        return new Scene(withFirst(other, servers), election, requests, near, far, faults);
    }

    Scene with(Fault fault) {
        return new Scene(
                servers,
                election,
                requests,
                near,
                far,
                Stream.concat(faults.stream(), Stream.of(fault)).toList());
    }

    /** A scene without faults, in which a server commits a value with as few others as it can. */
    static Scene plain(List<Integer> servers, Election election) {
        return new Scene(servers, election, List.of(Request.VALUE), Near.LAST_COMMIT, Far.NOTHING);
    }

    static List<Integer> withFirst(int first, List<Integer> servers) {
        List<Integer> all = new ArrayList<>(servers);
        all.sort(Comparator.comparing(node -> node != first));
        return all;
    }

    static <T> T any(Rng rng, List<T> all) {
        return all.get(rng.below(all.size()));
    }

    static <T> List<T> shuffled(Rng rng, Collection<T> all) {
        List<T> list = new ArrayList<>(all);
        for (int k = list.size() - 1; k > 0; k--) {
            Collections.swap(list, k, rng.below(k + 1));
        }
        return list;
    }
}
