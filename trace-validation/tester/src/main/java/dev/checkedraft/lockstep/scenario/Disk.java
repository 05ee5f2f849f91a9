package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Words;
import dev.checkedraft.server.Save;
import java.util.ArrayList;
import java.util.List;

/** The records of one server. The Java code reads them, whichever server has written them. */
final class Disk {
    /** @param bytes as a word */
    private record Written(String bytes, long lastIndex) {}

    private final List<Written> records = new ArrayList<>();

    boolean isEmpty() {
        return records.isEmpty();
    }

    List<String> records() {
        return records.stream().map(Written::bytes).toList();
    }

    /**
     * Appends a record, and deletes all that it frees.
     *
     * @throws IllegalArgumentException if it cannot be decoded
     */
    void write(String record, boolean replacesEarlier) {
        Save save = Save.decode(Words.bytes(record));
        records.removeIf(earlier -> replacesEarlier || earlier.lastIndex() < save.firstIndex());
        records.add(new Written(record, save.lastIndex()));
    }

    /** @throws IllegalArgumentException if the records have no whole state */
    Save state() {
        return Save.sum(records().stream().map(Words::bytes).toList());
    }
}
