package example;

import dev.checkedraft.server.LogEntry;
import dev.checkedraft.server.Save;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Stores entries in a log file, for which a buffer stands in. A restart rebuilds the in-memory list of offsets. An entry
 * that does not fit into the current chunk begins at the next one.
 */
public final class FileStore {
    private static final int CHUNK = 4096;
    private static final int ENTRY_HEADER = 21;

    // Durable.
    private ByteBuffer file = ByteBuffer.allocate(CHUNK);
    private final NavigableSet<Integer> starts = new TreeSet<>();
    private byte[] header;
    private long firstIndex;

    // Volatile.
    private final List<Integer> offsets = new ArrayList<>();
    private long base;
    private long next;

    public void write(Save save) {
        header = save.header();
        firstIndex = save.firstIndex();
        if (save.from() <= base || save.from() > next) {
            truncate(0);
            offsets.clear();
            base = save.from();
        } else if (save.from() < next) {
            int kept = (int) (save.from() - base);
            truncate(offsets.get(kept));
            offsets.subList(kept, offsets.size()).clear();
        }
        next = save.from() + save.entries().size();
        for (LogEntry entry : save.entries()) {
            byte[] bytes = entry.bytes();
            int size = ENTRY_HEADER + bytes.length;
            int end = file.position();
            int room = CHUNK - end % CHUNK;
            int start = size <= room ? end : end + room;
            if (start + size > file.capacity()) {
                file = ByteBuffer.allocate(2 * (start + size)).put(file.flip());
            }
            starts.add(start);
            offsets.add(start);
            file.position(start).putLong(entry.index()).putLong(entry.term()).put((byte) (entry.isCommand() ? 1 : 0));
            file.putInt(bytes.length).put(bytes);
        }
    }

    private void truncate(int offset) {
        starts.tailSet(offset).clear();
        file.position(offset);
    }

    public Save reopen() {
        offsets.clear();
        offsets.addAll(starts);
        List<LogEntry> rows = new ArrayList<>();
        for (int offset : offsets) {
            ByteBuffer in = file.duplicate().position(offset);
            long index = in.getLong();
            long term = in.getLong();
            boolean isCommand = in.get() == 1;
            byte[] bytes = new byte[in.getInt()];
            in.get(bytes);
            if (index >= firstIndex) {
                rows.add(LogEntry.of(index, term, isCommand, bytes));
            }
        }
        return Save.of(header, rows);
    }
}
