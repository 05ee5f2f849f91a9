package dev.checkedraft.host.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Inspects SQLite's write-ahead log (https://sqlite.org/walformat.html) for its length and for damage. SQLite treats
 * everything from the first invalid frame on as a transaction that a crash has interrupted, and silently drops it. But
 * each transaction is synced before the next begins, so a crash can only damage the last one. An intact transaction
 * after an invalid frame therefore proves real damage.
 */
final class WriteAheadLog {
    private static final int HEADER = 32;
    private static final int FRAME_HEADER = 24;

    /** The combined length of the two copies of the header in the WAL index (the -shm file). */
    private static final int INDEX_HEADERS = 96;

    /**
     * How far a frame's salt may be ahead of the header's and still count as related. A new WAL may start with a random
     * salt.
     */
    private static final int MAX_MISSED_RESETS = 1 << 20;

    private static final int SECTOR = 512;

    // Offsets in the WAL header. The two 32-bit salts are usually read as one long, and so is the checksum.
    private static final int MAGIC_AT = 0;
    private static final int PAGE_SIZE_AT = 8;
    private static final int SALTS_AT = 16;
    private static final int CHECKSUM_AT = 24;

    // Offsets in a frame header. The commit field is the database's size in a commit frame, and 0 in any other.
    private static final int FRAME_PAGE_NUMBER_AT = 0;
    private static final int FRAME_COMMIT_AT = 4;
    private static final int FRAME_SALTS_AT = 8;
    private static final int FRAME_CHECKSUM_AT = 16;

    /** The offset in a database file of the byte that is 2 in WAL mode. */
    private static final int WRITE_VERSION = 18;

    /** The magic number of a WAL whose checksums are computed on little-endian words. */
    private static final int LITTLE_ENDIAN = 0x377f0682;

    /** The page size to assume if the header is damaged. */
    private static final int PAGE = 4096;

    private static final int MAX_PAGE = 1 << 16;

    private final FileChannel file;
    private final ByteBuffer header;
    private final boolean hasHeader;

    /** The byte order of the words on which checksums are computed. */
    private final ByteOrder order;

    private WriteAheadLog(FileChannel file) throws IOException {
        this.file = file;
        header = DiskFiles.read(file, 0, HEADER);
        ByteOrder stated = header.getInt(MAGIC_AT) == LITTLE_ENDIAN ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN;
        int page = header.getInt(PAGE_SIZE_AT);
        hasHeader = add(0, header.slice(0, CHECKSUM_AT).order(stated)) == header.getLong(CHECKSUM_AT)
                && Integer.bitCount(page) == 1
                && page >= Long.BYTES
                && page <= MAX_PAGE;
        order = hasHeader ? stated : ByteOrder.nativeOrder();
    }

    /** The log of a database. */
    static Path of(Path database) {
        return database.resolveSibling(database.getFileName() + "-wal");
    }

    /** Whether a log is missing, or too short to contain anything. */
    static boolean isEmpty(Path log) throws IOException {
        try {
            return !Files.exists(log) || Files.size(log) < HEADER;
        } catch (NoSuchFileException e) {
            return true; // The node has just closed the database, and deleted the WAL.
        }
    }

    /** Whether a database file was last written in WAL mode, so that its WAL may hold some of its data. */
    static boolean isUsedBy(Path database) throws IOException {
        ByteBuffer version = DiskFiles.read(database, WRITE_VERSION, 1);
        return version.hasRemaining() && version.get() == 2;
    }

    /**
     * Whether a WAL has at least this many current frames. The file's size does not tell, since SQLite reuses the file.
     */
    static boolean hasFrames(FileChannel log, int frames) throws IOException {
        ByteBuffer header = DiskFiles.read(log, 0, HEADER);
        if (header.remaining() < HEADER) {
            return false;
        }
        ByteBuffer last = DiskFiles.read(
                log, HEADER + (frames - 1L) * (FRAME_HEADER + header.getInt(PAGE_SIZE_AT)), FRAME_HEADER);
        return last.remaining() == FRAME_HEADER && last.getLong(FRAME_SALTS_AT) == header.getLong(SALTS_AT);
    }

    /**
     * Makes SQLite rebuild the log's index at its next read, as it does after a writer has died while updating it. The index
     * records which frames are valid and which are checkpointed, and a failed fsync makes both wrong. It survives a
     * restart if another program has the database open. The caller must hold the {@link BackupLock}.
     */
    static void invalidateIndex(Path database) throws IOException {
        Path index = database.resolveSibling(database.getFileName() + "-shm");
        try (FileChannel file = FileChannel.open(index, StandardOpenOption.WRITE)) {
            DiskFiles.write(file, ByteBuffer.allocate(INDEX_HEADERS), 0);
        } catch (NoSuchFileException e) {
            // SQLite builds a new one.
        }
    }

    /**
     * Returns the offset of an invalid frame or header that is followed by an intact transaction; -1 if there is none.
     * Reads one frame at a time, since the WAL may be larger than the heap.
     */
    static long damage(Path log) throws IOException {
        if (isEmpty(log)) {
            return -1;
        }
        try (FileChannel file = FileChannel.open(log)) {
            return new WriteAheadLog(file).damage();
        } catch (NoSuchFileException e) {
            return -1; // The node has just closed the database, and deleted the WAL.
        }
    }

    private long damage() throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(FRAME_HEADER + (hasHeader ? header.getInt(PAGE_SIZE_AT) : PAGE));
        long firstInvalid = hasHeader ? -1 : 0;
        // Whether the transaction of the first invalid frame has ended before the current frame.
        boolean isPastInvalidTransaction = !hasHeader;
        long salts = header.getLong(SALTS_AT);
        long checksumBefore = header.getLong(CHECKSUM_AT);
        for (long at = HEADER; read(frame, at); at += frame.capacity()) {
            if (hasHeader && isNewerThanHeader(frame, checksumBefore)) {
                return 0;
            }
            // Without a valid header, trust each frame's own salts. The first frame shares a sector with the header, so
            // it cannot stand in for the header.
            if (!hasHeader) {
                salts = frame.getLong(FRAME_SALTS_AT);
            }
            boolean isCommit = frame.getInt(FRAME_COMMIT_AT) != 0;
            boolean isIntact = isIntact(frame, salts, checksumBefore);
            // Intact frames without a commit may be left over from a longer transaction that was aborted earlier.
            if (isIntact && isCommit && isPastInvalidTransaction) {
                return firstInvalid;
            }
            if (firstInvalid < 0 && !isIntact) {
                firstInvalid = at;
            }
            // A sector that a power failure kept from reaching the disk still has an old frame, perhaps a commit frame.
            boolean isCurrent =
                    frame.getLong(FRAME_SALTS_AT) == salts && (isIntact || hasCommitAndSaltsInOneSector(at));
            if (firstInvalid >= 0 && isCommit && isCurrent) {
                isPastInvalidTransaction = true;
            }
            checksumBefore = frame.getLong(FRAME_CHECKSUM_AT);
        }
        return -1;
    }

    /**
     * Whether the frame at an offset has its commit field and its salts in the same sector. If not, a torn write can
     * leave an old commit field next to current salts.
     */
    private static boolean hasCommitAndSaltsInOneSector(long at) {
        return (at + FRAME_SALTS_AT) % SECTOR != 0;
    }

    /**
     * Whether a frame shows that the header is stale. To reuse the log, SQLite increments the first salt, and fsyncs the
     * header before it writes a frame. A running node may just have done that, so the header is read again.
     */
    private boolean isNewerThanHeader(ByteBuffer frame, long checksumBefore) throws IOException {
        int resets = frame.getInt(FRAME_SALTS_AT) - header.getInt(SALTS_AT);
        return resets > 0
                && resets <= MAX_MISSED_RESETS
                && isIntact(frame, frame.getLong(FRAME_SALTS_AT), checksumBefore)
                && DiskFiles.read(file, 0, HEADER).equals(header);
    }

    /** Reads the frame at an offset. Returns false if the file ends before the frame does. */
    private boolean read(ByteBuffer frame, long at) throws IOException {
        frame.clear();
        while (frame.hasRemaining() && file.read(frame, at + frame.position()) > 0) {}
        return !frame.hasRemaining();
    }

    /**
     * Whether a frame has a page number, the WAL's current salts, and the right cumulative checksum. Frames with other
     * salts are left over from before the WAL was last reset.
     */
    private boolean isIntact(ByteBuffer frame, long salts, long checksumBefore) {
        if (frame.getInt(FRAME_PAGE_NUMBER_AT) == 0 || frame.getLong(FRAME_SALTS_AT) != salts) {
            return false;
        }
        long checksum = add(checksumBefore, frame.slice(0, FRAME_SALTS_AT).order(order));
        ByteBuffer page = frame.slice(FRAME_HEADER, frame.capacity() - FRAME_HEADER);
        return add(checksum, page.order(order)) == frame.getLong(FRAME_CHECKSUM_AT);
    }

    /** Continues a checksum, which consists of two 32-bit numbers. */
    private static long add(long checksum, ByteBuffer words) {
        int first = (int) (checksum >> 32);
        int second = (int) checksum;
        while (words.hasRemaining()) {
            first += words.getInt() + second;
            second += words.getInt() + first;
        }
        return ((long) first << 32) | Integer.toUnsignedLong(second);
    }
}
