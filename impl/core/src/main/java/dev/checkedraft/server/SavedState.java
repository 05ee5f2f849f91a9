package dev.checkedraft.server;

import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * What a server's records add up to.
 *
 * @param records the number of the last record; 0 for a new server
 * @param promise the longest promise that may be open, in nanoseconds
 */
record SavedState(long records, SavedRecord.Base base, DurableState durable, long promise) {
    /** Reads the records, and checks that they are whole and those of this server. */
    static SavedState read(String id, String clusterName, Set<String> firstVoters, Iterable<byte[]> records) {
        // The last record with the whole state, and those after it. The caller may not have deleted all earlier ones.
        List<SavedRecord> needed = new ArrayList<>();
        long position = 0;
        for (byte[] bytes : records) {
            position++;
            try {
                SavedRecord record = RecordCodec.decode(bytes);
                if (!needed.isEmpty() && record.number() <= last(needed).number()) {
                    throw new IllegalArgumentException(
                            "it was saved as number " + record.number() + ", but follows number "
                                    + last(needed).number() + ": give each record once, in their order");
                }
                SavedRecord.Base base = record.base();
                if (base != null) {
                    checkOwner(id, clusterName, firstVoters, base);
                    needed.clear();
                }
                needed.add(record);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        id + " cannot start from record " + position + " of those given: " + e.getMessage(), e);
            }
        }
        if (needed.isEmpty()) {
            Snapshot none = new Snapshot(0, 0, Voters.of(firstVoters));
            return new SavedState(
                    0,
                    new SavedRecord.Base(id, clusterName, firstVoters, none, firstVoters, null),
                    DurableState.INITIAL,
                    0);
        }
        return sum(id, needed);
    }

    private static SavedState sum(String id, List<SavedRecord> records) {
        SavedRecord.Base base = records.get(0).base();
        long expected = records.get(0).number();
        if (base == null) {
            throw missing(id, expected);
        }
        List<Entry> log = new ArrayList<>();
        for (SavedRecord record : records) {
            long kept = record.log().from() - 1 - base.snapshot().index();
            if (record.number() != expected++ || kept < 0 || kept > log.size()) {
                throw missing(id, record.number());
            }
            log.subList((int) kept, log.size()).clear();
            log.addAll(record.log().entries());
        }
        SavedRecord last = last(records);
        Snapshot snapshot = base.snapshot().index() == 0 ? null : base.snapshot();
        return new SavedState(last.number(), base, new DurableState(last.hardState(), snapshot, log), last.promise());
    }

    private static SavedRecord last(List<SavedRecord> records) {
        return records.get(records.size() - 1);
    }

    private static IllegalArgumentException missing(String id, long before) {
        return new IllegalArgumentException(id + " lacks a record before the one that it saved as number " + before
                + ": delete records only after one that replaces them is durable");
    }

    private static void checkOwner(String id, String clusterName, Set<String> firstVoters, SavedRecord.Base base) {
        if (!base.clusterName().equals(clusterName)) {
            throw new IllegalArgumentException("it was saved in the cluster \"" + base.clusterName() + "\", not \""
                    + clusterName + "\": keep a cluster's name, and give each its own records");
        }
        if (!base.id().equals(id)) {
            throw new IllegalArgumentException("it was saved by " + base.id() + ": give each server its own records");
        }
        if (!base.firstVoters().equals(firstVoters)) {
            throw new IllegalArgumentException("its cluster began with the voters " + base.firstVoters() + ", not "
                    + firstVoters + ": always give those, and add servers with changeVoters");
        }
    }
}
