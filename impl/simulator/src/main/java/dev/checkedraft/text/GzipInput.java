package dev.checkedraft.text;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.util.zip.CRC32;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import java.util.zip.ZipException;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Decompresses gzip data of one or more members, and passes on plain text that follows them. {@code cat old.gz new}
 * produces such a file, and so does a program that appends to a log after it was compressed. The JDK's GZIPInputStream
 * would silently drop that text.
 */
final class GzipInput extends InputStream {
    private static final int CHUNK = 1 << 13;
    private static final int DEFLATED = 8;

    // Flags for the optional fields of a member's header (RFC 1952).
    private static final int CHECKSUM = 2;
    private static final int EXTRA = 4;
    private static final int NAME = 8;
    private static final int COMMENT = 16;

    private final PushbackInputStream in;
    /** The gzip member (one compressed stream) that is being read; null after the last member. */
    private @Nullable Member member;

    GzipInput(InputStream packed) throws IOException {
        in = new PushbackInputStream(packed, CHUNK);
        try {
            member = new Member(in);
        } catch (EOFException | ZipException e) {
            throw unreadable(e);
        }
    }

    private static TextException unreadable(IOException e) {
        return new TextException(
                e instanceof EOFException
                        ? "the gzip data is truncated: gzip -dc FILE | sed '$d' prints its complete lines"
                        : "the gzip data is corrupt: " + e.getMessage());
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] buffer, int from, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        try {
            for (Member current = member; current != null; current = member) {
                int count = current.read(buffer, from, length);
                if (count >= 0) {
                    return count;
                }
                current.end();
                member = isMemberNext() ? new Member(in) : null;
            }
        } catch (EOFException | ZipException e) {
            throw unreadable(e);
        }
        return in.read(buffer, from, length);
    }

    /** Whether another gzip member follows. Skips zero bytes, which tapes and power failures leave at a file's end. */
    private boolean isMemberNext() throws IOException {
        int first = in.read();
        while (first == 0) {
            first = in.read();
        }
        if (first < 0) {
            return false;
        }
        int second = first == 0x1F ? in.read() : -1;
        if (second >= 0) {
            in.unread(second);
        }
        in.unread(first);
        return first == 0x1F && (second < 0 || second == 0x8B);
    }

    @Override
    public void close() throws IOException {
        Member last = member;
        if (last != null) {
            last.inflater().end();
        }
        in.close();
    }

    /** One member: a header, the compressed data, and its checksum and length. */
    private static final class Member extends InflaterInputStream {
        private final PushbackInputStream all;
        private final CRC32 sum = new CRC32();

        Member(PushbackInputStream all) throws IOException {
            super(all, new Inflater(true), CHUNK);
            this.all = all;
            skipHeader();
        }

        Inflater inflater() {
            return inf;
        }

        private void skipHeader() throws IOException {
            readNumber(2); // magic number
            if (readByte() != DEFLATED) {
                throw new ZipException("unknown compression method");
            }
            int flags = readByte();
            all.skipNBytes(6); // modification time, extra flags and operating system
            if ((flags & EXTRA) != 0) {
                all.skipNBytes(readNumber(2));
            }
            for (int text = NAME; text <= COMMENT; text *= 2) {
                while ((flags & text) != 0 && readByte() != 0) {
                    // Skips a zero-terminated string.
                }
            }
            if ((flags & CHECKSUM) != 0) {
                readNumber(2);
            }
        }

        @Override
        public int read(byte[] buffer, int from, int length) throws IOException {
            int count = super.read(buffer, from, length);
            if (count > 0) {
                sum.update(buffer, from, count);
            }
            return count;
        }

        /** Pushes back the bytes read beyond this member, and verifies its checksum and length. */
        void end() throws IOException {
            int left = inf.getRemaining();
            all.unread(buf, len - left, left);
            long length = inf.getBytesWritten();
            inf.end();
            if (readNumber(4) != sum.getValue() || readNumber(4) != (length & 0xFFFFFFFFL)) {
                throw new ZipException("wrong checksum or length");
            }
        }

        /** Reads a little-endian number of this many bytes. */
        private long readNumber(int bytes) throws IOException {
            long number = 0;
            for (int k = 0; k < bytes; k++) {
                number |= (long) readByte() << (8 * k);
            }
            return number;
        }

        private int readByte() throws IOException {
            int read = all.read();
            if (read < 0) {
                throw new EOFException();
            }
            return read;
        }
    }
}
