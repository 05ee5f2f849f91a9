package dev.checkedraft.lockstep.protocol;

import dev.checkedraft.server.LogEntry;
import dev.checkedraft.server.Packet;
import dev.checkedraft.server.Save;
import java.util.List;

/** Answers the inputs that only read and write bytes, and need no server. */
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
        return whole(Ownership.decode(bytes, Save::decode));
    }

    static Reply sum(String records) {
        return whole(Save.sum(records(records)));
    }

    private static List<byte[]> records(String list) {
        return Words.items(list).stream().map(Words::bytes).toList();
    }

    static Reply toTable(String record) {
        Save save = Save.decode(Words.bytes(record));
        return new Reply().bytes("header", save.header()).list("rows", save.entries(), CodecCalls::ofRow);
    }

    static Reply fromTable(String header, String rows) {
        return whole(Save.of(
                Words.bytes(header),
                Words.items(rows).stream().map(CodecCalls::row).toList()));
    }

    private static Reply whole(Save save) {
        return new Reply()
                .bytes("bytes", save.encode())
                .field("firstIndex", save.firstIndex())
                .field("from", save.from())
                .field("lastIndex", save.lastIndex())
                .field("lastTerm", save.lastTerm())
                .field("snapshotIndex", save.snapshotIndex())
                .name("snapshot", save.snapshot());
    }

    private static String ofRow(LogEntry row) {
        return row.index() + ":" + row.term() + ":" + (row.isCommand() ? 1 : 0) + ":" + Ownership.consume(row.bytes());
    }

    private static LogEntry row(String word) {
        List<String> parts = Words.parts(word, 4);
        return Ownership.decode(
                parts.get(3),
                bytes -> LogEntry.of(
                        Words.number(parts.get(0)),
                        Words.number(parts.get(1)),
                        Words.number(parts.get(2)) != 0,
                        bytes));
    }
}
