package dev.checkedraft.server;

/**
 * What a leader demands before a server that has lost its disk may take part again ({@code spec/Cluster.tla}).
 *
 * @param start the name of that server's start. What an earlier start was told does not count
 * @param barrier the index of the leader's next entry when it heard of this start. The lost disk has neither
 *     acknowledged that entry, nor voted for a log that has it. So once it is committed, no old vote can elect a leader
 * @param promisesEnd the time after which the leader relies on no promise of the lost disk
 */
record Admission(String start, long barrier, long promisesEnd) {
    static Admission begin(String server, String start, GuardedNode core) {
        core.tellBarrier(server, start);
        long promisesEnd = core.endOfPromises();
        return new Admission(start, core.lastIndex() + 1, promisesEnd);
    }

    boolean isGranted(GuardedNode core) {
        return barrier <= core.commitIndex() && core.hasPassed(promisesEnd);
    }
}
