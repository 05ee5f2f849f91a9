package dev.checkedraft.lockstep.protocol;

import dev.checkedraft.server.LogEntry;
import dev.checkedraft.server.Packet;
import dev.checkedraft.server.Save;
import java.util.List;

/**
 * Handles the stateless calls of the lockstep protocol, which encode and decode packets and records without a server.
 * Each method is named after its input in LOCKSTEP.md. A record is an encoded {@link Save}.
 */
final class CodecCalls {
    private CodecCalls() {}

    static Reply packet(String bytes) {
        Packet packet = Ownership.decode(bytes, Packet::decode);
        return new Reply()
                .bytes("bytes", packet.encode())
                .name("from", packet.from())
                .name("to", packet.to())
                .name("snapshot", packet.snapshot());
    }

    static Reply record(String bytes) {
        return describe(Ownership.decode(bytes, Save::decode));
    }

    /** Merges a server's records, given as a list token, into its complete durable state. */
    static Reply sum(String records) {
        List<byte[]> encoded = Tokens.items(records).stream().map(Tokens::bytes).toList();
        return describe(Save.sum(encoded));
    }

    static Reply toTable(String record) {
        Save save = Save.decode(Tokens.bytes(record));
        return new Reply().bytes("header", save.header()).list("rows", save.entries(), CodecCalls::formatRow);
    }

    static Reply fromTable(String header, String rows) {
        return describe(Save.of(
                Tokens.bytes(header),
                Tokens.items(rows).stream().map(CodecCalls::parseRow).toList()));
    }

    private static Reply describe(Save save) {
        return new Reply()
                .bytes("bytes", save.encode())
                .field("firstIndex", save.firstIndex())
                .field("from", save.from())
                .field("lastIndex", save.lastIndex())
                .field("lastTerm", save.lastTerm())
                .field("snapshotIndex", save.snapshotIndex())
                .name("snapshot", save.snapshot());
    }

    private static String formatRow(LogEntry row) {
        return row.index() + ":" + row.term() + ":" + (row.isCommand() ? 1 : 0) + ":" + Ownership.consume(row.bytes());
    }

    /** Parses {@code INDEX:TERM:IS-COMMAND:BYTES}. */
    private static LogEntry parseRow(String token) {
        List<String> parts = Tokens.parts(token, 4);
        return Ownership.decode(
                parts.get(3),
                bytes -> LogEntry.of(
                        Tokens.number(parts.get(0)),
                        Tokens.number(parts.get(1)),
                        Tokens.number(parts.get(2)) != 0,
                        bytes));
    }
}
