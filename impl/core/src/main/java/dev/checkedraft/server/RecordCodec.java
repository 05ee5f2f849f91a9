package dev.checkedraft.server;

import dev.checkedraft.core.HardState;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Snapshot;
import java.util.Set;

/** The bytes of a {@link SavedRecord}. */
final class RecordCodec {
    /** Version 1 of records. A change needs a new number here, and a reader for this one. */
    private static final int FORMAT = 65;

    private RecordCodec() {}

    static byte[] encode(SavedRecord record) {
        SavedRecord.Base base = record.base();
        Encoder out = new Encoder(FORMAT).number(record.number()).flag(base != null);
        if (base != null) {
            out.text(base.id())
                    .text(base.clusterName())
                    .names(base.firstVoters())
                    .snapshot(base.snapshot());
            out.names(base.target());
            String name = base.snapshotName();
            if (name != null) {
                out.text(name);
            }
        }
        String votedFor = record.hardState().votedFor();
        out.number(record.hardState().currentTerm()).flag(votedFor != null);
        if (votedFor != null) {
            out.text(votedFor);
        }
        out.number(record.promise());
        return out.number(record.log().from()).entries(record.log().entries()).finish();
    }

    static SavedRecord decode(byte[] bytes) {
        Decoder in = new Decoder(bytes, FORMAT);
        SavedRecord record = new SavedRecord(
                in.number(),
                in.flag() ? base(in) : null,
                new HardState(in.number(), in.flag() ? in.text() : null),
                in.number(),
                new LogChange(in.number(), in.entries()));
        in.finish();
        return record;
    }

    private static SavedRecord.Base base(Decoder in) {
        String id = in.text();
        String clusterName = in.text();
        Set<String> firstVoters = Names.voters(in.names());
        Snapshot snapshot = in.snapshot();
        Set<String> target = Names.voters(in.names());
        return new SavedRecord.Base(
                id, clusterName, firstVoters, snapshot, target, snapshot.index() == 0 ? null : in.text());
    }
}
