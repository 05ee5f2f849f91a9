package dev.checkedraft.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.Message.RequestVoteResponse;
import dev.checkedraft.core.MessageKind;
import dev.checkedraft.core.Voters;
import dev.checkedraft.kv.Command;
import dev.checkedraft.kv.RequestJson;
import dev.checkedraft.options.PreVoting;
import dev.checkedraft.options.PreVoting.PreVote;
import dev.checkedraft.options.PreVoting.PreVoteResponse;
import dev.checkedraft.options.Transfer.TimeoutNow;
import dev.checkedraft.replica.AppendSize;
import dev.checkedraft.replica.Input;
import dev.checkedraft.snapshot.SnapshotMessage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A message between nodes: four bytes with the length, then one JSON object. It contains the Raft message in the same
 * form as a trace.
 *
 * @param traced whether the sender's trace reports the message
 * @param message the message, as the receiver's input
 */
record WireFrame(String cluster, boolean traced, Input.PeerMessage message) {
    /** The longest frame, in bytes. */
    static final int MAX_BYTES = 1 << 20;

    private static final int VERSION = 1;

    private static final List<String> FIELDS = List.of("version", "cluster", "traced", "round", "lease", "msg");

    byte[] encoded() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("version", VERSION);
        fields.put("cluster", cluster);
        fields.put("traced", traced);
        fields.put("round", message instanceof Input.RaftMessage raft ? raft.round() : 0);
        if (message instanceof Input.RaftMessage raft && raft.lease() > 0) {
            fields.put("lease", raft.lease());
        }
        fields.put("msg", msg());
        return RequestJson.bytes(fields);
    }

    private Map<String, Object> msg() {
        if (message instanceof Input.SnapshotTransfer transfer) {
            return transfer.message().fields();
        }
        if (message instanceof Input.PreVoteMessage preVote) {
            Map<String, Object> msg = vote(preVote.message()).fields();
            msg.put("type", preVote.type());
            return msg;
        }
        if (message instanceof Input.LeadershipTransfer transfer) {
            return Map.of(
                    "type",
                    transfer.type(),
                    "term",
                    transfer.message().term(),
                    "from",
                    transfer.from(),
                    "to",
                    transfer.to());
        }
        Message raft = ((Input.RaftMessage) message).message();
        Map<String, Object> msg = raft.fields();
        if (raft instanceof Message.AppendEntries append) {
            // List the fields explicitly: the JSON mapper would take a further method of Entry for a field.
            msg.put("entries", append.entries().stream().map(WireFrame::fields).toList());
        }
        return msg;
    }

    private static Map<String, Object> fields(Entry entry) {
        Voters voters = entry.voters();
        return voters == null
                ? Map.of("term", entry.term(), "value", entry.value())
                : Map.of("term", entry.term(), "voters", voters.sets());
    }

    /** Converts a PreVote message to the vote message that has the same fields. */
    private static Message vote(PreVoting.Message message) {
        return message instanceof PreVote m
                ? new RequestVote(m.term(), m.from(), m.to(), m.lastLogIndex(), m.lastLogTerm())
                : new RequestVoteResponse(
                        ((PreVoteResponse) message).term(),
                        message.from(),
                        message.to(),
                        ((PreVoteResponse) message).voteGranted());
    }

    private static PreVoting.Message preVote(Message vote) {
        if (vote instanceof RequestVote m) {
            return new PreVote(m.term(), m.from(), m.to(), m.lastLogIndex(), m.lastLogTerm());
        }
        RequestVoteResponse m = (RequestVoteResponse) vote;
        return new PreVoteResponse(m.term(), m.from(), m.to(), m.voteGranted());
    }

    /**
     * Parses a frame.
     *
     * @throws RefusedException if it is invalid or of another version
     */
    static WireFrame parse(byte[] json) throws RefusedException {
        try {
            JsonNode frame = RequestJson.object(json, FIELDS);
            if (RequestJson.number(frame, "version") != VERSION) {
                throw new RefusedException("version", "expected version " + VERSION);
            }
            return new WireFrame(
                    RequestJson.string(frame, "cluster"),
                    RequestJson.flag(frame, "traced"),
                    message(
                            frame.get("msg"),
                            RequestJson.number(frame, "round"),
                            RequestJson.numberOrZero(frame, "lease")));
        } catch (IllegalArgumentException e) {
            throw new RefusedException("frame", e.getMessage() + "; does the other node run another version of raft?");
        }
    }

    private static Input.PeerMessage message(@Nullable JsonNode json, long round, long lease) {
        if (!(json instanceof ObjectNode object)) {
            throw new IllegalArgumentException("msg: expected a JSON object");
        }
        String type = RequestJson.string(json, "type");
        SnapshotMessage aboutSnapshot = SnapshotMessage.parse(json);
        if (aboutSnapshot != null) {
            return new Input.SnapshotTransfer(aboutSnapshot);
        }
        if (type.equals("TimeoutNow")) {
            JsonNode m = RequestJson.object(json, List.of("type", "term", "from", "to"));
            return new Input.LeadershipTransfer(new TimeoutNow(
                    RequestJson.number(m, "term"), RequestJson.string(m, "from"), RequestJson.string(m, "to")));
        }
        if (type.startsWith("PreVote")) {
            return new Input.PreVoteMessage(
                    preVote(message(object.put("type", type.replace("PreVote", "RequestVote")))));
        }
        return new Input.RaftMessage(message(json), round, lease);
    }

    private static Message message(JsonNode json) {
        MessageKind kind = MessageKind.named(RequestJson.string(json, "type"));
        if (kind == null) {
            throw new IllegalArgumentException("type: expected a type of message");
        }
        JsonNode m = RequestJson.object(json, kind.fields());
        Map<String, Object> fields = new LinkedHashMap<>();
        for (String name : kind.fields()) {
            fields.put(
                    name,
                    switch (MessageKind.FieldType.of(name)) {
                        case TYPE, SERVER -> RequestJson.string(m, name);
                        case FLAG -> RequestJson.flag(m, name);
                        case ENTRIES -> entries(m.get(name));
                        case NUMBER -> RequestJson.number(m, name);
                    });
        }
        return Message.of(kind, fields);
    }

    private static List<Entry> entries(@Nullable JsonNode json) {
        if (json == null || !json.isArray() || json.size() > AppendSize.MAX_ENTRIES) {
            throw new IllegalArgumentException("entries: expected a list of at most " + AppendSize.MAX_ENTRIES);
        }
        List<Entry> entries = new ArrayList<>();
        for (JsonNode entry : json) {
            JsonNode fields = RequestJson.object(entry, List.of("term", entry.has("voters") ? "voters" : "value"));
            long term = RequestJson.number(fields, "term");
            Entry read = fields.has("voters")
                    ? Entry.of(term, new Voters(RequestJson.texts(fields, "voters", 2)))
                    : new Entry(term, RequestJson.string(fields, "value"));
            if (!read.isNoOp()) {
                // Refuse a command that no node could apply, before it gets into the log.
                Command.parse(read.value().getBytes(StandardCharsets.UTF_8));
            }
            entries.add(read);
        }
        return entries;
    }

    /** Thrown if a frame is refused. The reason is one word, for metrics; the message is one line. */
    static final class RefusedException extends Exception {
        private static final long serialVersionUID = 1;

        private final String reason;

        RefusedException(String reason, String problem) {
            super(problem);
            this.reason = reason;
        }

        String reason() {
            return reason;
        }
    }
}
