package jgroups;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.checkedraft.core.Entry;
import dev.checkedraft.emit.MessageFields;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.protocols.raft.AppendEntriesRequest;
import org.jgroups.protocols.raft.AppendEntriesResponse;
import org.jgroups.protocols.raft.AppendResult;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.jgroups.protocols.raft.RaftHeader;
import org.jgroups.raft.util.Utils;

/** Converts entries and messages of jgroups-raft to the trace format. */
final class JGroupsTraceFields {
    private JGroupsTraceFields() {}

    static String name(Address server) {
        return Utils.extractRaftId(server);
    }

    static String text(byte[] bytes, int offset, int length) {
        return new String(bytes, offset, length, UTF_8);
    }

    static List<Entry> entries(LogEntries entries) {
        List<Entry> converted = new ArrayList<>();
        for (LogEntry entry : entries) {
            converted.add(new Entry(entry.term(), text(entry.command(), entry.offset(), entry.length())));
        }
        return converted;
    }

    /** A message of the protocol that replicates the log. */
    static MessageFields fields(Message message, RaftHeader header, String from, String to) {
        long term = header.currTerm();
        if (header instanceof AppendEntriesResponse) {
            AppendResult result = (AppendResult) field(header, "result");
            return MessageFields.appendEntriesResponse(term, from, to, result.success(), result.index());
        } else if (!(header instanceof AppendEntriesRequest)) {
            throw new IllegalArgumentException("unknown message " + header);
        }
        long commit = (long) field(header, "leader_commit");
        LogEntries entries = ((ObjectMessage) message).getObject();
        return entries == null
                ? MessageFields.heartbeat(term, from, to, commit)
                : MessageFields.appendEntries(
                        term,
                        from,
                        to,
                        (long) field(header, "prev_log_index"),
                        (long) field(header, "prev_log_term"),
                        entries(entries),
                        commit);
    }

    private static Object field(Object header, String name) {
        try {
            Field field = header.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(header);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
