package dev.checkedraft.snapshot;

import static dev.checkedraft.kv.RequestJson.number;
import static dev.checkedraft.kv.RequestJson.string;

import com.fasterxml.jackson.databind.JsonNode;
import dev.checkedraft.core.InstallSnapshot;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import dev.checkedraft.kv.RequestJson;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The messages between leader and follower about snapshots. */
public sealed interface SnapshotMessage {
    /** The maximum number of rows in a part. */
    int MAX_ROWS = 1024;

    String from();

    String to();

    /** The message type in frames: the name of its record. */
    default String type() {
        return getClass().getSimpleName();
    }

    /** A row of the state machine. */
    record StateRow(String name, String value) {}

    /**
     * A part of a snapshot.
     *
     * @param snapshot the snapshot that is sent
     * @param start the {@link StateRequest} that it answers; 0 if it answers none
     * @param first the number of rows in the previous parts
     * @param isLast whether this is the last part
     */
    record SnapshotPart(InstallSnapshot snapshot, long start, int first, List<StateRow> rows, boolean isLast)
            implements SnapshotMessage {
        public SnapshotPart {
            rows = List.copyOf(rows);
        }

        @Override
        public String from() {
            return snapshot.from();
        }

        @Override
        public String to() {
            return snapshot.to();
        }
    }

    /**
     * A follower's acknowledgement of a part.
     *
     * @param term the leader's term, as in the parts
     * @param index the snapshot's index
     * @param next the number of rows that the follower has, where the next part starts
     */
    record SnapshotTaken(String from, String to, long term, long index, int next) implements SnapshotMessage {}

    /**
     * A digest of a follower's state machine.
     *
     * @param term the leader's term
     * @param index the index of the last applied entry
     */
    record StateDigest(String from, String to, long term, long index, long digest) implements SnapshotMessage {}

    /**
     * Asks for the cluster's state, because the sender's disk is empty.
     *
     * @param start a number that identifies this start of the sender, above 0
     */
    record StateRequest(String from, String to, long start) implements SnapshotMessage {}

    /** Answers a {@link StateRequest}: the sender's disk is empty, too. */
    record NoState(String from, String to, long start) implements SnapshotMessage {}

    /** The fields of the message as a JSON object. */
    default Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("type", type());
        fields.put("from", from());
        fields.put("to", to());
        if (this instanceof SnapshotPart part) {
            fields.put("term", part.snapshot.term());
            fields.put("index", part.snapshot.snapshot().index());
            fields.put("lastTerm", part.snapshot.snapshot().term());
            fields.put("voters", part.snapshot.snapshot().voters().sets());
            fields.put("leaderCommit", part.snapshot.leaderCommit());
            if (part.start != 0) {
                fields.put("start", part.start);
            }
            fields.put("first", part.first);
            fields.put(
                    "rows",
                    part.rows.stream().map(row -> List.of(row.name, row.value)).toList());
            fields.put("isLast", part.isLast);
        } else if (this instanceof SnapshotTaken taken) {
            fields.put("term", taken.term);
            fields.put("index", taken.index);
            fields.put("next", taken.next);
        } else if (this instanceof StateDigest digest) {
            fields.put("term", digest.term);
            fields.put("index", digest.index);
            fields.put("digest", Long.toHexString(digest.digest));
        } else if (this instanceof StateRequest request) {
            fields.put("start", request.start);
        } else {
            fields.put("start", ((NoState) this).start);
        }
        return fields;
    }

    /**
     * Parses a message. Returns null if its type is not that of a snapshot message.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    static @Nullable SnapshotMessage parse(JsonNode json) {
        String from = string(json, "from");
        String to = string(json, "to");
        SnapshotMessage message = switch (string(json, "type")) {
            case "SnapshotPart" -> part(json, from, to);
            case "SnapshotTaken" ->
                new SnapshotTaken(from, to, number(json, "term"), number(json, "index"), count(json, "next"));
            case "StateDigest" ->
                new StateDigest(
                        from,
                        to,
                        number(json, "term"),
                        number(json, "index"),
                        Long.parseUnsignedLong(string(json, "digest"), 16));
            case "StateRequest" -> new StateRequest(from, to, number(json, "start"));
            case "NoState" -> new NoState(from, to, number(json, "start"));
            default -> null;
        };
        if (message != null) {
            // Refuses any other field.
            RequestJson.object(json, List.copyOf(message.fields().keySet()));
        }
        return message;
    }

    private static SnapshotPart part(JsonNode json, String from, String to) {
        Voters voters = new Voters(RequestJson.texts(json, "voters", 2));
        Snapshot snapshot = new Snapshot(number(json, "index"), number(json, "lastTerm"), voters);
        return new SnapshotPart(
                new InstallSnapshot(number(json, "term"), from, to, snapshot, number(json, "leaderCommit")),
                RequestJson.numberOrZero(json, "start"),
                count(json, "first"),
                RequestJson.texts(json, "rows", MAX_ROWS).stream()
                        .map(SnapshotMessage::row)
                        .toList(),
                RequestJson.flag(json, "isLast"));
    }

    private static int count(JsonNode json, String field) {
        return (int) Math.min(number(json, field), Integer.MAX_VALUE);
    }

    private static StateRow row(List<String> texts) {
        if (texts.size() != 2) {
            throw new IllegalArgumentException("rows: expected a name and a value in each");
        }
        return new StateRow(texts.get(0), texts.get(1));
    }
}
