package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Words;
import dev.checkedraft.server.Save;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The records of one server. The Java code reads them, whichever server has written them. */
final class Disk {
    /** @param bytes as a word */
    private record Written(String bytes, long lastIndex) {}

    private final List<Written> records = new ArrayList<>();
    private final Set<Written> free = new HashSet<>();
    private final Dice dice;

    /** A free record is deleted at one of so many writes, on average. */
    private final int writesPerDeletion;

    Disk(Dice dice) {
        this.dice = dice;
        writesPerDeletion = dice.oneOf(1, 1, 4, Integer.MAX_VALUE);
    }

    boolean isEmpty() {
        return records.isEmpty();
    }

    List<String> records() {
        return records.stream().map(Written::bytes).toList();
    }

    /**
     * Appends a record, and deletes free records: at once, late and in any order, or never.
     *
     * @throws IllegalArgumentException if it cannot be decoded
     */
    void write(String record, boolean replacesEarlier) {
        Save save = Save.decode(Words.bytes(record));
        records.stream()
                .filter(earlier -> replacesEarlier || earlier.lastIndex() < save.firstIndex())
                .forEach(free::add);
        records.removeIf(earlier -> free.contains(earlier) && dice.oneIn(writesPerDeletion));
        records.add(new Written(record, save.lastIndex()));
    }

    /** @throws IllegalArgumentException if the records have no whole state */
    Save state() {
        return Save.sum(records().stream().map(Words::bytes).toList());
    }
}
