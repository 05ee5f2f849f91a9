package dev.checkedraft.server;

/**
 * The conditions under which a leader allows a server to rejoin after disk loss. See {@code spec/Cluster.tla}.
 *
 * @param rejoinId the UUID of the rejoining process. An admission is not valid for any other process of that server
 * @param barrier the leader's next log index when it first saw this ID. That entry postdates the disk loss, so no lost
 *     acknowledgement or vote covers it. Once the entry commits, no forgotten vote can elect a leader
 * @param promiseExpiry the time after which the leader's lease no longer depends on promises made before the disk loss
 */
record Admission(String rejoinId, long barrier, long promiseExpiry) {
    static Admission begin(String server, String rejoinId, GuardedNode core) {
        core.notifyBarrier(server, rejoinId);
        long promiseExpiry = core.promiseExpiry();
        return new Admission(rejoinId, core.lastIndex() + 1, promiseExpiry);
    }

    boolean isGranted(GuardedNode core) {
        return barrier <= core.durableCommitIndex() && core.hasPassed(promiseExpiry);
    }
}
