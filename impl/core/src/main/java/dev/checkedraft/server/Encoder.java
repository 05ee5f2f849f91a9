package dev.checkedraft.server;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Writes the values of packets and records: a byte for the format, then the values, then their CRC-32C. A number takes
 * seven bits in each byte, the lowest first; a list or text begins with its length. {@link Decoder} reads them.
 */
final class Encoder {
    static final int NO_OP = 0;
    static final int COMMAND = 1;
    static final int VOTERS = 2;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    /** @param format says whether a packet or a record follows, and its version */
    Encoder(int format) {
        out.write(format);
    }

    Encoder number(long number) {
        long rest = number;
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            out.write((int) (rest & 0x7F) | 0x80);
        }
        out.write((int) rest);
        return this;
    }

    Encoder flag(boolean flag) {
        return number(flag ? 1 : 0);
    }

    Encoder bytes(byte[] bytes) {
        number(bytes.length);
        out.writeBytes(bytes);
        return this;
    }

    Encoder text(String text) {
        return bytes(text.getBytes(StandardCharsets.UTF_8));
    }

    Encoder names(Collection<String> names) {
        number(names.size());
        names.forEach(this::text);
        return this;
    }

    Encoder voters(Voters voters) {
        number(voters.sets().size());
        voters.sets().forEach(this::names);
        return this;
    }

    Encoder snapshot(Snapshot snapshot) {
        return number(snapshot.index()).number(snapshot.term()).voters(snapshot.voters());
    }

    Encoder entries(List<Entry> entries) {
        number(entries.size());
        for (Entry entry : entries) {
            number(entry.term());
            Voters voters = entry.voters();
            if (voters != null) {
                number(VOTERS).voters(voters);
            } else if (entry.isNoOp()) {
                number(NO_OP);
            } else {
                number(COMMAND).bytes(Command.bytesOf(entry.value()));
            }
        }
        return this;
    }

    byte[] finish() {
        out.writeBytes(new byte[Integer.BYTES]);
        byte[] bytes = out.toByteArray();
        int length = bytes.length - Integer.BYTES;
        ByteBuffer.wrap(bytes).putInt(length, checksum(bytes, length));
        return bytes;
    }

    static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
