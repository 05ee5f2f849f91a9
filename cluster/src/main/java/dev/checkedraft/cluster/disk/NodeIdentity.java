package dev.checkedraft.cluster.disk;

import java.util.List;

/**
 * Identifies the node that a data directory belongs to.
 *
 * @param cluster the cluster's name
 * @param node the node's name
 * @param members the names of the initial voters. With others, majorities need not overlap, so acknowledged writes
 *     could be lost
 */
public record NodeIdentity(String cluster, String node, List<String> members) {
    public NodeIdentity {
        members = members.stream().sorted().toList();
    }
}
