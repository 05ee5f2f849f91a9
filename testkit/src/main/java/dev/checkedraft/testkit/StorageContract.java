package dev.checkedraft.testkit;

import dev.checkedraft.server.LogEntry;
import dev.checkedraft.server.Save;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import net.jqwik.api.Arbitrary;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The contract test for the storage of a {@code RaftServer}: after any sequence of Saves, a store must load the state
 * that they produce together ({@link Save#sum}). It cannot find a missing fsync or a torn write, because every write
 * completes.
 *
 * <p>A workload is one line of steps, separated by semicolons. The steps drive three real servers, and the store gets
 * the Saves of one: server {@code a}, the only initial voter of the cluster {@code workload}. Commands are arbitrary
 * bytes. Snapshot names have up to about 4,200 characters, which varies the header's size, and no snapshots exist. If
 * your store also manages snapshot files, test it without that part.
 *
 * <ul>
 *   <li>{@code start INDEX TERM} comes first. The log begins after a snapshot at that index, unless it is 0.
 *   <li>{@code append COUNT BYTES} commits a batch of commands of that length.
 *   <li>{@code trickle COUNT BYTES} commits commands one Save at a time, each a byte shorter than the one before.
 *   <li>{@code truncate COUNT BYTES} appends commands that the next leader discards. With an even COUNT, they begin in
 *       the middle of a Save.
 *   <li>{@code overwrite COUNT BYTES LOST} replaces LOST uncommitted commands by COUNT of another leader. LOST is 1 if
 *       omitted.
 *   <li>{@code install LOST MISSED} installs a snapshot, after that many uncommitted and missed commands. With an odd
 *       MISSED, its Save also has an entry.
 *   <li>{@code replace COUNT} stores that many entries in an empty log, and then overwrites them from the first. Unless
 *       the workload has just started, it installs a snapshot to empty the log.
 *   <li>{@code compact KEPT} takes a snapshot that many entries before the end of the log.
 *   <li>{@code elect} changes the leader, and {@code vote} persists a new term and the vote in it separately.
 *   <li>{@code voters} removes a voter and adds it again.
 *   <li>{@code restart DELAY COUNT} waits for DELAY Saves, and then reopens the store COUNT times, one Save apart. If
 *       the workload ends before that, short commands supply the remaining Saves.
 * </ul>
 *
 * <p>A step stops proposing after 2 MiB. Later versions will run a saved workload, but its Saves may differ.
 */
public final class StorageContract {
    /** Writes a Save to the store under test. */
    @FunctionalInterface
    public interface Writer {
        void write(Save save) throws Exception;
    }

    private StorageContract() {}

    /** Workloads such as {@code "start 0 0; append 2 300; compact 1"}. Keep a shrunk one as a regression test. */
    public static Arbitrary<String> workloads() {
        return Workloads.any();
    }

    /**
     * Runs a workload on an empty store, which the caller creates and closes. The store is reopened only for a
     * {@code restart} and at the end, because reopening repairs its in-memory state.
     *
     * @param reopen closes the store, opens it as a new process would, and returns its state from {@link Save#sum} or
     *     {@link Save#of}. Later writes must go to the reopened store
     * @throws AssertionError if that state is not the sum of the Saves, or if the store throws
     * @throws IllegalArgumentException if the workload is malformed
     */
    public static void check(String workload, Writer writer, Callable<Save> reopen) {
        SaveWorkload run = SaveWorkload.run(WorkloadStep.parseAll(workload));
        NavigableMap<Long, LogEntry> log = new TreeMap<>();
        int written = 0;
        for (Save save : run.saves()) {
            log.tailMap(save.from()).clear();
            save.entries().forEach(entry -> log.put(entry.index(), entry));
            log.headMap(save.firstIndex()).clear();
            written++;
            String difference = null;
            Throwable thrown = null;
            try {
                writer.write(save);
                for (int left = run.restartsAfter(written); left > 0 && difference == null; left--) {
                    difference = difference(Save.of(save.header(), log.values()), reopen.call());
                }
            } catch (Exception | AssertionError | OutOfMemoryError e) {
                // A corrupt length can exhaust memory, and jqwik would then abort without shrinking.
                difference = "the store threw " + e + noteOnName(save.snapshot(), e);
                thrown = e;
            }
            if (difference != null) {
                throw new AssertionError(
                        difference + "\nlast write: " + save + "\nworkload: \"" + workload + "\"", thrown);
            }
        }
    }

    private static String noteOnName(@Nullable String snapshot, Throwable thrown) {
        return snapshot == null || !thrown.toString().contains(snapshot)
                ? ""
                : "\nIf it used the snapshot's name as a file name, this is not a bug: test it without"
                        + " snapshot files.";
    }

    private static @Nullable String difference(Save expected, @Nullable Save loaded) {
        if (loaded == null) {
            return "the store loaded nothing";
        }
        List<LogEntry> wanted = expected.entries();
        List<LogEntry> found = loaded.entries();
        for (int k = 0; k < Math.min(wanted.size(), found.size()); k++) {
            String difference = difference(wanted.get(k), found.get(k));
            if (difference != null) {
                return difference;
            }
        }
        if (found.size() < wanted.size()) {
            return "the store lost entry " + wanted.get(found.size());
        } else if (found.size() > wanted.size()) {
            return "the store loaded the deleted entry " + found.get(wanted.size());
        }
        return Arrays.equals(expected.header(), loaded.header())
                ? null
                : "expected the header of " + expected + "; loaded that of " + loaded;
    }

    private static @Nullable String difference(LogEntry expected, LogEntry loaded) {
        int offset = Arrays.mismatch(expected.bytes(), loaded.bytes());
        boolean isSame = offset < 0
                && expected.index() == loaded.index()
                && expected.term() == loaded.term()
                && expected.isCommand() == loaded.isCommand();
        return isSame
                ? null
                : "expected entry " + expected + "; loaded " + loaded
                        + (offset < 0 ? "" : "; they differ at byte " + offset);
    }
}
