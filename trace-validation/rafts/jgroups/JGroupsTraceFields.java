package jgroups;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.emit.MessageFields;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.protocols.raft.AppendEntriesRequest;
import org.jgroups.protocols.raft.AppendEntriesResponse;
import org.jgroups.protocols.raft.AppendResult;
import org.jgroups.protocols.raft.InstallSnapshotRequest;
import org.jgroups.protocols.raft.InternalCommand;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.jgroups.protocols.raft.PersistentState;
import org.jgroups.protocols.raft.RaftHeader;
import org.jgroups.raft.util.Utils;
import org.jgroups.util.ByteArrayDataInputStream;
import org.jgroups.util.Streamable;

/** Converts entries and messages of jgroups-raft to the trace format. */
final class JGroupsTraceFields {
    private JGroupsTraceFields() {}

    static String name(Address server) {
        return Utils.extractRaftId(server);
    }

    /** The entry that stands for a snapshot has no bytes. */
    static String text(byte @Nullable [] bytes, int offset, int length) {
        return bytes == null ? Entry.NO_OP : new String(bytes, offset, length, UTF_8);
    }

    /** @param members those before the entry; they are changed to those after it */
    static Entry entry(LogEntry entry, Set<String> members) {
        if (!entry.internal()) {
            return new Entry(entry.term(), text(entry.command(), entry.offset(), entry.length()));
        }
        InternalCommand change =
                read(new InternalCommand(), ByteBuffer.wrap(entry.command(), entry.offset(), entry.length()));
        String server = (String) field(change, "name");
        if (change.type() == InternalCommand.Type.addServer) {
            members.add(server);
        } else {
            members.remove(server);
        }
        return Entry.of(entry.term(), Voters.of(members));
    }

    static List<String> members(ByteBuffer snapshot) {
        return read(new PersistentState(), snapshot).getMembers();
    }

    private static <T extends Streamable> T read(T empty, ByteBuffer bytes) {
        try {
            empty.readFrom(new ByteArrayDataInputStream(bytes));
            return empty;
        } catch (IOException | ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    /** A message of the protocol that replicates the log. */
    static MessageFields fields(Message message, RaftHeader header, JGroupsDisk log, String from, String to) {
        long term = header.currTerm();
        if (header instanceof AppendEntriesResponse) {
            AppendResult result = (AppendResult) field(header, "result");
            return MessageFields.appendEntriesResponse(term, from, to, result.success(), result.index());
        } else if (header instanceof InstallSnapshotRequest) {
            long index = (long) field(header, "last_included_index");
            return MessageFields.snapshot(term, from, to, index, (long) field(header, "last_included_term"));
        } else if (!(header instanceof AppendEntriesRequest)) {
            throw new IllegalArgumentException("unknown message " + header);
        }
        long commit = (long) field(header, "leader_commit");
        long previous = (long) field(header, "prev_log_index");
        LogEntries entries = ((ObjectMessage) message).getObject();
        return entries == null
                ? MessageFields.heartbeat(term, from, to, commit)
                : MessageFields.appendEntries(
                        term,
                        from,
                        to,
                        previous,
                        (long) field(header, "prev_log_term"),
                        log.entries(previous, entries),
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
