package dev.checkedraft.host.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Finds damage in SQLite's write-ahead log, whose format is that of https://sqlite.org/walformat.html. SQLite takes
 * everything from the first wrong frame on for a transaction that a crash has interrupted. But each transaction is synced
 * before the next begins, so a crash can only damage the last one.
 */
final class WriteAheadLog {
    private static final int HEADER = 32;
    private static final int FRAME_HEADER = 24;

    private static final int SECTOR = 512;
    private static final int CHECKSUM = 24;

    /** The position of the byte in a database file that is 2 in WAL mode. */
    private static final int WRITE_VERSION = 18;

    /** The first four bytes of a log whose checksums read it as little-endian integers. */
    private static final int LITTLE_ENDIAN = 0x377f0682;

    /** The length of a page, unless the header has another. */
    private static final int PAGE = 4096;

    private static final int MAX_PAGE = 1 << 16;

    private final FileChannel file;
    private final ByteBuffer header;
    private final boolean hasHeader;

    /** The byte order in which checksums read the log. */
    private final ByteOrder order;

    private WriteAheadLog(FileChannel file) throws IOException {
        this.file = file;
        header = DiskFiles.read(file, 0, HEADER);
        ByteOrder stated = header.getInt(0) == LITTLE_ENDIAN ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN;
        int page = header.getInt(8);
        hasHeader = add(0, header.slice(0, CHECKSUM).order(stated)) == header.getLong(CHECKSUM)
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
        return !Files.exists(log) || Files.size(log) < HEADER;
    }

    /** Whether a database was in WAL mode when this file was last written, so that its log is a part of it. */
    static boolean isUsedBy(Path database) throws IOException {
        ByteBuffer version = DiskFiles.read(database, WRITE_VERSION, 1);
        return version.hasRemaining() && version.get() == 2;
    }

    /**
     * Returns the position of a wrong frame, or of a wrong header, that intact transactions follow; -1 if there is none.
     * Reads one frame at a time, since the log may be larger than the heap.
     */
    static long damage(Path log) throws IOException {
        if (isEmpty(log)) {
            return -1;
        }
        try (FileChannel file = FileChannel.open(log)) {
            return new WriteAheadLog(file).damage();
        }
    }

    private long damage() throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(FRAME_HEADER + (hasHeader ? header.getInt(8) : PAGE));
        long wrong = hasHeader ? -1 : 0;
        // Whether the transaction of the wrong frame has ended before the current frame.
        boolean hasEnded = !hasHeader;
        long salts = header.getLong(16);
        long checksumBefore = header.getLong(CHECKSUM);
        for (long at = HEADER; read(frame, at); at += frame.capacity()) {
            salts = !hasHeader && at == HEADER ? frame.getLong(8) : salts;
            boolean isCommit = frame.getInt(4) != 0;
            boolean isIntact = isIntact(frame, salts, checksumBefore);
            // Intact frames without a commit may remain from a longer transaction that was given up earlier.
            if (isIntact && isCommit && hasEnded) {
                return wrong;
            }
            wrong = wrong < 0 && !isIntact ? at : wrong;
            // A sector that a power failure has kept from the disk still has an old frame, perhaps a commit.
            boolean isCurrent = frame.getLong(8) == salts && (isIntact || (at + 8) % SECTOR != 0);
            hasEnded |= wrong >= 0 && isCommit && isCurrent;
            checksumBefore = frame.getLong(16);
        }
        return -1;
    }

    /** Reads a frame; returns false if the log ends before the frame does. */
    private boolean read(ByteBuffer frame, long at) throws IOException {
        frame.clear();
        while (frame.hasRemaining() && file.read(frame, at + frame.position()) > 0) {}
        return !frame.hasRemaining();
    }

    /**
     * Whether a frame has a page, the log's salts, and the right checksum, which continues that of the frame before. Frames
     * with other salts remain from before the log was last started from its beginning.
     */
    private boolean isIntact(ByteBuffer frame, long salts, long checksumBefore) {
        if (frame.getInt(0) == 0 || frame.getLong(8) != salts) {
            return false;
        }
        long checksum = add(checksumBefore, frame.slice(0, 8).order(order));
        ByteBuffer page = frame.slice(FRAME_HEADER, frame.capacity() - FRAME_HEADER);
        return add(checksum, page.order(order)) == frame.getLong(16);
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
