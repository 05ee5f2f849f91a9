package dev.checkedraft.delivery;

import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.RandomDistribution;
import net.jqwik.api.Tuple;

/**
 * A way in which a trace reaches the disk while it is followed. The validation is stopped after the last step, so the trace
 * is usually cut off, sometimes in the middle of a line.
 */
public record Delivery(Layout layout, List<Step> steps) {
    public enum Layout {
        /** One file, which logrotate may rename or truncate. */
        LOG,
        /** Numbered parts, in a directory with other traces. */
        PARTS,
        /** Numbered parts in a node's own directory. The node may restart. */
        NODE
    }

    public enum Kind {
        WRITE_LINES,
        /** Writes bytes without regard to the ends of lines. */
        WRITE_BYTES,
        /** Renames the log, or starts the next part. After a rename, the server still writes to the renamed file. */
        ROTATE,
        /** logrotate's renamecopy: the log moves to a temporary name, is copied to its rotated name, and is deleted. */
        RENAME_COPY,
        /** logrotate's compress and shred: the log is renamed, compressed, overwritten and deleted. */
        SHRED,
        /** The server writes a byte order mark, if its file is empty and a line begins. */
        MARK,
        /** The server reopens its log. */
        REOPEN,
        /** logrotate empties the log, or the node restarts and cuts off a torn line. */
        TRUNCATE,
        /** An unrelated file appears under a similar name. */
        NEIGHBOR,
        /** The validator looks at the file's name, but is too busy to read. */
        POLL,
        /** The validator reads all that is written. */
        READ
    }

    /**
     * One thing that the server, logrotate or the validator does.
     *
     * @param amount the number of lines or bytes, or which variety of the step to take
     */
    public record Step(Kind kind, int amount) {}

    public static Arbitrary<Delivery> any() {
        Arbitrary<Kind> kinds = Arbitraries.frequency(
                Tuple.of(14, Kind.WRITE_LINES),
                Tuple.of(3, Kind.WRITE_BYTES),
                Tuple.of(6, Kind.ROTATE),
                Tuple.of(2, Kind.RENAME_COPY),
                Tuple.of(1, Kind.SHRED),
                Tuple.of(4, Kind.MARK),
                Tuple.of(5, Kind.REOPEN),
                Tuple.of(2, Kind.TRUNCATE),
                Tuple.of(2, Kind.NEIGHBOR),
                Tuple.of(3, Kind.POLL),
                Tuple.of(10, Kind.READ));
        Arbitrary<Step> steps = Combinators.combine(
                        kinds, Arbitraries.integers().between(1, 12))
                .as(Step::new);
        Arbitrary<Layout> layouts = Arbitraries.of(Layout.LOG, Layout.LOG, Layout.PARTS, Layout.NODE);
        return Combinators.combine(
                        layouts,
                        steps.list().ofMinSize(3).ofMaxSize(40).withSizeDistribution(RandomDistribution.uniform()))
                .as(Delivery::new)
                .withoutEdgeCases();
    }
}
