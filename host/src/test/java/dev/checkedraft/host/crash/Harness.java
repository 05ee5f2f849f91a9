package dev.checkedraft.host.crash;

import dev.checkedraft.host.disk.DataDirectory;
import dev.checkedraft.host.disk.SqliteStore;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.disk.SyncPolicy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** The settings and counters of one test, which has a JVM to itself. */
public final class Harness {
    /** Whether this is the nightly run, which tries every case of which the short run takes a sample. */
    static final boolean IS_LONG = Boolean.getBoolean("raft.long");

    static final Random RANDOM = new Random(Long.getLong("raft.seed"));
    static final Path WORK = Path.of("").toAbsolutePath();
    static final Map<String, Integer> COUNTS = new TreeMap<>();

    private Harness() {}

    static void count(String what) {
        COUNTS.merge(what, 1, Integer::sum);
    }

    static <T> T any(List<T> choices) {
        return choices.get(RANDOM.nextInt(choices.size()));
    }

    /** All cases in the long run, and at most so many in the short one. */
    static <T> List<T> sample(List<T> cases, int inShortRun) {
        return atMost(cases, IS_LONG ? cases.size() : inShortRun);
    }

    static <T> List<T> atMost(List<T> cases, int count) {
        List<T> shuffled = new ArrayList<>(cases);
        Collections.shuffle(shuffled, RANDOM);
        return shuffled.subList(0, Math.min(count, shuffled.size()));
    }

    /** A store with all real fsyncs, whose WAL is so short that a few transactions cause a WAL checkpoint. */
    public static Store openWithShortWal(DataDirectory directory) throws StoreException {
        return SqliteStore.open(directory, new SyncPolicy(true, SqliteStore.Fsync.REAL, () -> 30));
    }
}
