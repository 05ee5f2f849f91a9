package dev.checkedraft.port;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.MessageKind;
import dev.checkedraft.core.NamedFields;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.ReportedMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A Raft message in the port protocol, as a map of fields. It may belong to an optional feature.
 *
 * <p>The spec has no InstallSnapshot, so a snapshot is traced as an AppendEntries with all entries up to its index.
 *
 * @param fields in the format of {@link Answer} and trace events
 */
public record PortMessage(Map<String, Object> fields) {
    /** A placeholder for an absent message, or one whose fields the adapter does not report. */
    public static final PortMessage NONE = new PortMessage(Map.of());

    public static List<PortMessage> all(List<Map<String, Object>> messages) {
        List<PortMessage> all = new ArrayList<>(messages.size());
        for (Map<String, Object> message : messages) {
            all.add(new PortMessage(message));
        }
        return all;
    }

    public boolean isNone() {
        return fields.isEmpty();
    }

    public String type() {
        return String.valueOf(fields.get("type"));
    }

    public boolean is(OptionMessages kind) {
        return kind.label().equals(fields.get("type"));
    }

    public String from() {
        return String.valueOf(fields.get("from"));
    }

    public String to() {
        return String.valueOf(fields.get("to"));
    }

    public long term() {
        return number("term");
    }

    /** The number in a field; -1 if the message has no such field. */
    public long number(String field) {
        return fields.get(field) instanceof Long number ? number : -1;
    }

    public boolean grantsVote() {
        return Boolean.TRUE.equals(fields.get("voteGranted"));
    }

    /** The snapshot in an InstallSnapshot; null for other messages. */
    public @Nullable Snapshot snapshot() {
        return fields.get("snapshot") instanceof Snapshot snapshot ? snapshot : null;
    }

    /** This message without its type, sender and recipient. */
    public PortMessage contents() {
        Map<String, Object> contents = new LinkedHashMap<>(fields);
        contents.keySet().removeAll(List.of("type", "from", "to"));
        return new PortMessage(contents);
    }

    /** The contents as text, such as {@code (term 2, voteGranted true)}. */
    public String text() {
        return PortText.fields(fields);
    }

    /** The message's type in the spec. Throws for {@link OptionMessages}, which the spec omits. */
    public MessageKind kind() {
        MessageKind kind = snapshot() != null ? MessageKind.APPEND_ENTRIES : MessageKind.named(type());
        if (kind == null) {
            throw new IllegalArgumentException("unknown message type " + type());
        }
        return kind;
    }

    /** The message in the form that the safety rules check; null if the spec has no such message. */
    public @Nullable ReportedMessage reported() {
        Snapshot snapshot = snapshot();
        return ReportedMessage.of(
                snapshot == null
                        ? fields
                        : NamedFields.wholeLog(
                                term(),
                                from(),
                                to(),
                                new LogSize(snapshot.index(), snapshot.term()),
                                snapshot.index()));
    }

    /**
     * The fields of the message in a trace event.
     *
     * @param committed the committed entries, for an InstallSnapshot at least up to its index
     */
    public Map<String, Object> traceFields(List<Entry> committed) {
        Snapshot snapshot = snapshot();
        return snapshot == null
                ? fields
                : NamedFields.wholeLog(
                        term(),
                        from(),
                        to(),
                        List.copyOf(committed.subList(0, (int) snapshot.index())),
                        number("leaderCommit"));
    }
}
