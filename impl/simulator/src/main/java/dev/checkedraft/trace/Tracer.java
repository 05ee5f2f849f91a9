package dev.checkedraft.trace;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.InstallSnapshot;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.NamedFields;
import dev.checkedraft.core.RaftState;
import dev.checkedraft.core.Ready;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Writes the trace of one server of this core: an event for each input, then one for each AppendEntries that it sends.
 * Call it after the {@link Ready} has been persisted and before its messages are sent. Then the trace never contains a
 * step that a crash undoes, and always contains the messages that other servers respond to.
 */
public final class Tracer {
    /** All fields except the log, whose change each step reports itself. */
    private static final Set<StateField> STATE = EnumSet.complementOf(EnumSet.of(StateField.LOG));

    private final String node;
    private final List<String> peers;
    private final TraceSink sink;

    /**
     * The state as of the last event, without the log, as a reader of the trace knows it. Missing fields are unknown.
     */
    private final Map<StateField, Object> last = new EnumMap<>(StateField.class);

    /** The read that the server confirmed last, so that repeated confirmations are traced once. */
    private String confirmed = "";

    /** Traces a server that has never run. */
    public Tracer(String node, List<String> peers, TraceSink sink) {
        this(node, peers, 0, sink);
    }

    /** Traces a server that starts in the given term, without a vote. */
    public Tracer(String node, List<String> peers, long term, TraceSink sink) {
        this(node, peers, sink, true);
        last.put(StateField.CURRENT_TERM, term);
    }

    private Tracer(String node, List<String> peers, TraceSink sink, boolean isNew) {
        this.node = node;
        this.peers = List.copyOf(peers);
        this.sink = sink;
        if (isNew) {
            STATE.forEach(field -> last.put(field, field.initial(peers)));
        }
    }

    /**
     * Continues the trace of a server that ran before. Its first event, the restart, contains the whole state except
     * the log.
     */
    public static Tracer goOn(String node, List<String> peers, TraceSink sink) {
        return new Tracer(node, peers, sink, false);
    }

    /** Traces an input that the node handled. */
    public void handled(RaftState after, @Nullable Message message, @Nullable String value, Ready ready) {
        Action action = ready.action();
        if (action != null) {
            Map<String, Object> msg = message == null ? null : message.fields();
            emit(
                    action,
                    msg,
                    Fork.EXISTS ? new SentMessages(action, ready.messages()) : sentBy(ready),
                    value,
                    voters(action, ready.log()),
                    changes(after, ready.log()));
        }
        for (Message sent : ready.messages()) {
            if (!SentMessages.isPartOf(action, sent)) {
                emit(Action.SEND_APPEND_ENTRIES, sent.fields(), null, null, null, Map.of());
            }
        }
    }

    /**
     * Traces the installation of a leader's snapshot, as an AppendEntries with all entries up to the snapshot's index.
     * Only their number and last term are written.
     */
    public void installed(RaftState after, InstallSnapshot message, Ready ready) {
        Map<String, Object> changes = changes(after, null);
        Snapshot snapshot = ready.snapshot();
        if (snapshot != null) {
            changes.put(StateField.LOG.label(), new LogSize(snapshot.index(), snapshot.term()));
        }
        emit(Action.HANDLE_APPEND_ENTRIES, fields(message), sentBy(ready), null, null, changes);
    }

    /** Traces a snapshot that the node sends. Call this before sending the first part. */
    public void sends(InstallSnapshot message) {
        emit(Action.SEND_APPEND_ENTRIES, fields(message), null, null, null, Map.of());
    }

    private static Map<String, Object> fields(InstallSnapshot message) {
        Snapshot snapshot = message.snapshot();
        LogSize entries = new LogSize(snapshot.index(), snapshot.term());
        return NamedFields.wholeLog(message.term(), message.from(), message.to(), entries, message.leaderCommit());
    }

    /** Traces a restart from the durable state. */
    public void restarted(RaftState after) {
        emit(Action.RESTART, null, null, null, null, changes(after, null));
    }

    /** Traces a start with an empty disk, named {@code start}. It must be the first event after {@link #goOn}. */
    void lostDisk(RaftState after, String start) {
        sink.accept(new TraceEvent(
                TraceAction.LOSE_DISK, node, null, null, start, changes(after, new LogChange(1, List.of()))));
    }

    /** Traces that this leader has recorded a rejoin barrier for the named start of a server with an empty disk. */
    void handledRejoin(String start) {
        sink.accept(new TraceEvent(TraceAction.HANDLE_REJOIN, node, null, null, start, Map.of()));
    }

    /**
     * The trace name of a leader's read round, whose reads are traced as one read. It is unique because a term has one leader.
     */
    public static String roundName(String leader, long term, long round) {
        return leader + "." + term + "." + round;
    }

    /** Traces a step of a client's read, which has a unique name. */
    public void read(TraceAction action, String name) {
        if (action == TraceAction.CONFIRM_READ) {
            if (name.equals(confirmed)) {
                return;
            }
            confirmed = name;
        }
        sink.accept(new TraceEvent(action, node, null, null, name, Map.of()));
    }

    private void emit(
            Action action,
            @Nullable Map<String, Object> msg,
            @Nullable Map<String, Object> sent,
            @Nullable String value,
            @Nullable Voters voters,
            Map<String, Object> state) {
        sink.accept(new TraceEvent(TraceAction.of(action), node, msg, sent, value, voters, state, Set.of()));
    }

    /** The configuration that the action appended; null if it is another action. */
    private static @Nullable Voters voters(Action action, @Nullable LogChange log) {
        return action != Action.CHANGE_VOTERS || log == null
                ? null
                : log.entries().get(log.entries().size() - 1).voters();
    }

    private Map<String, Object> changes(RaftState after, @Nullable LogChange log) {
        Map<String, Object> changes = new LinkedHashMap<>();
        for (StateField field : STATE) {
            Object now = field.of(after, peers);
            Object was = last.put(field, now);
            if (!now.equals(was)) {
                changes.put(field.label(), was instanceof Map<?, ?> then ? changed((Map<?, ?>) now, then) : now);
            }
        }
        if (log != null) {
            changes.put(StateField.LOG.label(), log);
        }
        return changes;
    }

    private static Map<Object, Object> changed(Map<?, ?> now, Map<?, ?> then) {
        Map<Object, Object> changed = new LinkedHashMap<>();
        now.forEach((peer, index) -> {
            if (peer != null && index != null && !index.equals(then.get(peer))) {
                changed.put(peer, index);
            }
        });
        return changed;
    }

    /** The fields shared by all messages that this action sends, not counting AppendEntries. */
    private static @Nullable Map<String, Object> sentBy(Ready ready) {
        for (Message message : ready.messages()) {
            if (!(message instanceof AppendEntries)) {
                return NamedFields.keepCommon(message.fields());
            }
        }
        return null;
    }
}
