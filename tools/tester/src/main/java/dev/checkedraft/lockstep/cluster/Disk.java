package dev.checkedraft.lockstep.cluster;

import dev.checkedraft.lockstep.protocol.Tokens;
import dev.checkedraft.server.Save;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** One server's simulated disk. It decodes records with the Java code, even if a port wrote them. */
public final class Disk {
    private record Written(String hex, long lastIndex) {}

    private final List<Written> records = new ArrayList<>();
    private final Set<Written> obsolete = new HashSet<>();
    private final SeededRandom random;

    /** The average number of writes until an obsolete record is deleted. */
    private final int writesPerDeletion;

    public Disk(SeededRandom random) {
        this.random = random;
        writesPerDeletion = random.oneOf(1, 1, 4, Integer.MAX_VALUE);
    }

    boolean isEmpty() {
        return records.isEmpty();
    }

    public List<String> records() {
        return records.stream().map(Written::hex).toList();
    }

    /**
     * Appends a record, and deletes some of the records that are now obsolete. Depending on the disk's random setting,
     * they are deleted at once, late and out of order, or never.
     *
     * @throws IllegalArgumentException if the record cannot be decoded
     */
    public void write(String record) {
        Save save = Save.decode(Tokens.bytes(record));
        records.stream()
                .filter(earlier -> earlier.lastIndex() < save.firstIndex())
                .forEach(obsolete::add);
        records.removeIf(earlier -> obsolete.contains(earlier) && random.oneIn(writesPerDeletion));
        records.add(new Written(record, save.lastIndex()));
    }

    /** Merges the records. Throws an {@link IllegalArgumentException} if they do not form a complete state. */
    public Save state() {
        return Save.sum(records().stream().map(Tokens::bytes).toList());
    }
}
