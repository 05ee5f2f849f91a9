package dev.checkedraft.existing;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.existing.Deeds.Written;
import dev.checkedraft.trace.ReportedMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A server's simulated disk. It tracks the written records, which of them are durable, and the log they form. */
final class SimulatedDisk {
    private final List<Written> records = new ArrayList<>();
    private final Set<Written> durable = new HashSet<>();

    /** The records that are not durable, oldest first. */
    private final List<Written> unsynced = new ArrayList<>();

    /** The log before the server wrote anything. */
    private List<Entry> initialLog = List.of();
    /** The current log. Entries known only from a snapshot are placeholders: no-ops with the snapshot's last term. */
    private final List<Entry> log = new ArrayList<>();

    private int snapshotEnd = 0;

    /** For each snapshot of the server's own log, the entries that it covered. They are restored after a crash. */
    private final Map<Written, List<Entry>> snapshotEntries = new HashMap<>();

    void setInitialLog(List<Entry> entries) {
        initialLog = List.copyOf(entries);
        log.addAll(initialLog);
    }

    /** The log including unsynced writes and in-memory changes. */
    List<Entry> log() {
        return log;
    }

    /** Whether the log has the last entry that an AppendEntries covers. True if the message covers no entries. */
    boolean hasEntries(ReportedMessage message) {
        long last = message.lastIndex();
        return last == 0 || (last <= log.size() && log.get((int) last - 1).term() == message.lastTerm());
    }

    /** The last index of the log prefix that is known only from a snapshot; 0 if there is none. */
    int snapshotEnd() {
        return snapshotEnd;
    }

    /** All records as the server wrote them, oldest first. */
    List<Object> records() {
        return records.stream().map(written -> written.record).toList();
    }

    /** Whether a write or in-memory change would keep the log contiguous. True for all other effects. */
    boolean leavesNoGap(Deeds.Deed effect) {
        if (effect instanceof Written written) {
            return written.log == null || written.log.from() <= Math.max(log.size(), written.snapshotIndex) + 1;
        }
        return !(effect instanceof Deeds.Changed changed) || changed.log().from() <= log.size() + 1;
    }

    /** Whether a write would change the term or vote. A description may repeat the values of an earlier write. */
    boolean changesTermOrVote(Written record) {
        if (record.term == null) {
            return false;
        }
        for (Written earlier : records.reversed()) {
            if (earlier.term != null) {
                return !Objects.equals(earlier.term, record.term) || !Objects.equals(earlier.vote, record.vote);
            }
        }
        return true;
    }

    /** Whether a write would change the log. A snapshot of the log does not, nor do entries that the log ends with. */
    boolean changesLog(Written record) {
        if (record.snapshotIndex > 0 && !isSnapshotOfLog(record)) {
            return true;
        }
        LogChange change = record.log;
        return change != null
                && (change.from() - 1 + change.entries().size() != log.size()
                        || !change.entries().equals(log.subList((int) change.from() - 1, log.size())));
    }

    /** Applies a write, an fsync or an in-memory log change. Ignores other effects. */
    void apply(Deeds.Deed effect) {
        switch (effect) {
            case Written written -> write(written);
            case Deeds.Changed changed -> applyToLog(changed.log());
            case Deeds.Synced synced -> sync(synced.file());
            default -> {}
        }
    }

    private void write(Written record) {
        if (isSnapshotOfLog(record)) {
            snapshotEntries.put(record, List.copyOf(log.subList(0, (int) record.snapshotIndex)));
        }
        records.add(record);
        unsynced.add(record);
        applyToLog(record);
    }

    /** Whether a record is a snapshot whose last index and term match an entry in the current log. */
    private boolean isSnapshotOfLog(Written record) {
        int index = (int) record.snapshotIndex;
        return index > 0 && index <= log.size() && log.get(index - 1).term() == record.snapshotTerm;
    }

    private void applyToLog(Written record) {
        int snapshotIndex = (int) record.snapshotIndex;
        if (snapshotIndex > 0 && !isSnapshotOfLog(record)) {
            List<Entry> knownEntries = snapshotEntries.get(record);
            log.subList(0, Math.min(snapshotIndex, log.size())).clear();
            Entry placeholder = new Entry(record.snapshotTerm, Entry.NO_OP);
            log.addAll(0, knownEntries == null ? Collections.nCopies(snapshotIndex, placeholder) : knownEntries);
            snapshotEnd = snapshotIndex;
        }
        LogChange change = record.log;
        if (change != null) {
            applyToLog(change);
        }
    }

    private void applyToLog(LogChange change) {
        log.subList((int) Math.min(change.from() - 1, log.size()), log.size()).clear();
        log.addAll(change.entries());
    }

    /** Makes the records of one file durable, or those of all files if it is null. */
    private void sync(@Nullable String file) {
        makeDurable(unsynced.stream()
                .filter(record -> file == null || file.equals(record.file))
                .toList());
    }

    /** Makes the oldest unsynced records durable, as an operating system may do at any time. */
    void syncOldest(int count) {
        makeDurable(unsynced.subList(0, Math.min(count, unsynced.size())));
    }

    private void makeDurable(List<Written> batch) {
        durable.addAll(batch);
        unsynced.removeIf(durable::contains);
    }

    boolean isDurable(Written record) {
        return durable.contains(record);
    }

    int unsyncedCount() {
        return unsynced.size();
    }

    boolean isSynced() {
        return unsynced.isEmpty();
    }

    /** Loses all records that are not durable. Returns the length of the log prefix that survives. */
    int crash() {
        List<Entry> before = List.copyOf(log);
        records.retainAll(durable);
        unsynced.clear();
        log.clear();
        log.addAll(initialLog);
        snapshotEnd = 0;
        records.forEach(this::applyToLog);
        int surviving = Math.min(before.size(), log.size());
        while (surviving > 0
                && before.get(surviving - 1).term() != log.get(surviving - 1).term()) {
            surviving--;
        }
        return surviving;
    }
}
