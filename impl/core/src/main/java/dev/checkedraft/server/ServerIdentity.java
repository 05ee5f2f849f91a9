package dev.checkedraft.server;

import java.util.Set;

/** Identifies a server and its cluster. It never changes, and is persisted with the server's state. */
record ServerIdentity(String id, String clusterName, Set<String> firstVoters) {
    /** Rejects stored state that belongs to a different server or cluster. */
    void check(ServerIdentity stored) {
        if (!stored.clusterName.equals(clusterName)) {
            throw new IllegalArgumentException("it was saved in the cluster \"" + stored.clusterName + "\", not \""
                    + clusterName + "\": keep a cluster's name, and give each its own records");
        }
        if (!stored.id.equals(id)) {
            throw new IllegalArgumentException("it was saved by " + stored.id + ": give each server its own records");
        }
        if (!stored.firstVoters.equals(firstVoters)) {
            throw new IllegalArgumentException("its cluster began with the voters " + stored.firstVoters + ", not "
                    + firstVoters + ": always give those, and add servers with changeVoters");
        }
    }

    /**
     * A checksum of the cluster name and initial voters, used to reject packets from a differently configured cluster.
     */
    int cluster() {
        byte[] names = new Encoder(0).text(clusterName).names(firstVoters).finish();
        return Encoder.checksum(names, names.length - Integer.BYTES);
    }
}
