package dev.checkedraft.existing;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.MessageKind;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.port.PortText;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceAction;
import java.util.ArrayList;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Records what a {@link RaftServer} does, in order. A simulated crash may happen after each of these actions.
 *
 * <p>Messages and disk records are the server's own objects, and are given back to it unchanged. Beside each one, the
 * server describes its meaning in terms of the trace format.
 */
public final class Deeds {
    /** An action of the server. */
    sealed interface Deed {}

    /** The writes so far are durable: those to one file, or all if it is null. */
    record Synced(@Nullable String file) implements Deed {}

    /** A step has ended, and the next one begins. */
    record Stepped(StateFields state) implements Deed {}

    /** The log has changed in memory. A later record writes the change. */
    record Changed(LogChange log) implements Deed {}

    /** The following actions are effects of a message that arrived earlier. */
    record Handles(Object message) implements Deed {}

    /** The state machine applied an entry. */
    record Applied(long index, String value) implements Deed {}

    /** The state machine went past an index without getting an entry, or a snapshot that has it. */
    record Skipped(long index) implements Deed {}

    /** An event of a read, and the index of an answer that has one. */
    record Told(TraceAction event, String read, @Nullable Long index) implements Deed {}

    /** The server has stopped by itself. */
    record Ended() implements Deed {}

    /** A message. */
    static final class Sent implements Deed {
        final Object message;
        final String to;

        /** The message in terms of the spec; null if the spec has no such message. */
        final @Nullable ReportedMessage is;

        /** What reports print of it; empty if the adapter has no words of its own. */
        String text = "";

        /** For the response to a call, the term of its request, until {@link Calls} has used it; otherwise 0. */
        long requestTerm = 0;

        /** Whether to notify the sender once the message has arrived or was lost, and whether that was done. */
        final boolean notifiesSender;

        boolean isSenderNotified = false;

        /** Only if the sender reports no state: see {@link GuessedState}. */
        @Nullable
        MessageKind guessedKind = null;

        long senderTerm = 0;

        Sent(Object message, String to, @Nullable MessageFields is, boolean notifiesSender) {
            this.message = message;
            this.to = to;
            this.is = is == null ? null : ReportedMessage.of(is.map());
            this.notifiesSender = notifiesSender;
        }

        /** Whether one may arrive in place of the other. Each message whose sender waits for it is unique. */
        @Override
        public boolean equals(@Nullable Object other) {
            return other == this
                    || (other instanceof Sent sent
                            && !notifiesSender
                            && !sent.notifiesSender
                            && message.equals(sent.message));
        }

        @Override
        public int hashCode() {
            return message.hashCode();
        }

        /** For example, {@code RequestVote (term 2, lastLogIndex 0, lastLogTerm 0)}. */
        @Override
        public String toString() {
            if (is != null) {
                var fields = Descriptions.fields(is).map();
                return PortText.type(fields) + " " + PortText.fields(fields) + PortText.remark(text);
            }
            return (guessedKind == null ? "a message outside the spec, " : "") + PortText.own(message, text);
        }
    }

    /**
     * A record written to disk. Its methods describe what the record changes in terms of Raft. Call none for a record
     * that changes nothing there.
     */
    public static final class Written implements Deed {
        final Object record;

        /** What reports print of it; empty if the adapter has no words of its own. */
        String text = "";

        @Nullable
        String file = null;

        @Nullable
        Long term = null;

        @Nullable
        String vote = null;

        @Nullable
        LogChange log = null;

        long snapshotIndex = 0;
        long snapshotTerm = 0;
        long commitIndex = 0;

        Written(Object record) {
            this.record = record;
        }

        /** The record is in a file that the server syncs separately, with {@link Deeds#synced(String)}. */
        public Written file(String name) {
            file = name;
            return this;
        }

        /** The record sets the current term, and the vote in it; null for no vote. */
        public Written term(long currentTerm, @Nullable String votedFor) {
            term = currentTerm;
            vote = votedFor;
            return this;
        }

        /** The record replaces the log from this index on by these entries. */
        public Written log(long from, List<Entry> entries) {
            log = new LogChange(from, entries);
            return this;
        }

        /**
         * The record replaces the log up to this index by a snapshot, whose last entry has this term. Later entries
         * stay.
         */
        public Written snapshot(long index, long itsTerm) {
            snapshotIndex = index;
            snapshotTerm = itsTerm;
            return this;
        }

        /** The record stores the commit index, with which the server then restarts. */
        public Written commitIndex(long index) {
            commitIndex = index;
            return this;
        }

        /** The changes in words, by the fields of the trace format. */
        List<String> changes() {
            List<String> changes = new ArrayList<>();
            if (term != null) {
                changes.add("currentTerm " + term + ", votedFor " + PortText.value(vote == null ? "nobody" : vote));
            }
            if (snapshotIndex > 0) {
                changes.add("a snapshot up to index " + snapshotIndex + " of term " + snapshotTerm);
            }
            if (log != null) {
                changes.add("log " + PortText.value(log));
            }
            if (commitIndex > 0) {
                changes.add("commitIndex " + commitIndex);
            }
            return changes;
        }
    }

    private List<Deed> deeds = new ArrayList<>();

    /** The server wrote a record. A crash may lose it until {@link #synced()} is called. */
    public Written wrote(Object record) {
        Written written = new Written(record);
        deeds.add(written);
        return written;
    }

    /** All records written so far are durable. */
    public void synced() {
        deeds.add(new Synced(null));
    }

    /** The records written so far to this {@link Written#file} are durable. A crash may still lose the others. */
    public void synced(String file) {
        deeds.add(new Synced(file));
    }

    /**
     * The server sent a message.
     *
     * @param is the message in terms of the trace format
     */
    public void sent(Object message, MessageFields is) {
        deeds.add(new Sent(message, String.valueOf(is.map().get("to")), is, false));
    }

    /** The server sent a message that is not part of the spec, such as a PreVote. */
    public void sent(Object message, String to) {
        deeds.add(new Sent(message, to, null, false));
    }

    /**
     * The server sent a message, such as a snapshot, and is to be notified by {@link RaftServer#arrived} or {@link
     * RaftServer#lost}.
     */
    public void sentAndAsks(Object message, MessageFields is) {
        deeds.add(new Sent(message, String.valueOf(is.map().get("to")), is, true));
    }

    /** The state machine applied the value of an entry. */
    public void applied(long index, String value) {
        deeds.add(new Applied(index, value));
    }

    /**
     * Reports an event of a client's read; FORMAT.md describes these events. Report {@code CONFIRM_READ} before
     * the message that carries the confirmation. Otherwise a crash between the two hides it, and a correct read fails the
     * test.
     *
     * @param event {@code START_READ}, {@code CONFIRM_READ}, {@code ANSWER_READ} or {@code LEASE_READ}
     * @param read the name that was given to {@link RaftServer#read}
     */
    public void read(TraceAction event, String read) {
        if (!event.isRead()) {
            throw new IllegalArgumentException(
                    event.label() + " is not a read event: use START_READ, CONFIRM_READ, ANSWER_READ or LEASE_READ");
        }
        deeds.add(new Told(event, read, null));
    }

    /**
     * Reports the answer to a read with its index, such as the one up to which a leader tells a follower to wait.
     *
     * @param event {@code ANSWER_READ} or {@code LEASE_READ}
     */
    public void read(TraceAction event, String read, long index) {
        if (!event.answersRead()) {
            throw new IllegalArgumentException(event.label() + " has no index: only AnswerRead and LeaseRead do");
        }
        deeds.add(new Told(event, read, index));
    }

    /**
     * Ends a step of the spec. Needed only between steps, if one input leads to several.
     *
     * @param state has {@code log} if the step changed the log in memory, and a later step writes that change
     */
    public void stepped(StateFields state) {
        LogChange change = ReportedState.of(state).log();
        if (change != null) {
            deeds.add(new Changed(change));
        }
        deeds.add(new Stepped(state.without("log")));
    }

    /**
     * The following actions are effects of this message, which arrived with an earlier input: the server has waited for
     * its disk, for example. Ends the step before; call {@link #stepped} first if that changed the state.
     *
     * @param message the message as it was received
     */
    public void handles(Object message) {
        deeds.add(new Handles(message));
    }

    /** The server has stopped by itself, as some do once they are removed. It is down until it is started again. */
    public void ended() {
        deeds.add(new Ended());
    }

    void add(Deed deed) {
        deeds.add(deed);
    }

    /** The state after the first of several steps; {@code last} if there was only one. */
    StateFields firstState(StateFields last) {
        return deeds.stream()
                .filter(Stepped.class::isInstance)
                .map(deed -> ((Stepped) deed).state)
                .findFirst()
                .orElse(last);
    }

    /** All actions since the last {@link #take}. */
    List<Deed> recorded() {
        return deeds;
    }

    /** Returns and removes all actions so far. */
    List<Deed> take() {
        List<Deed> taken = deeds;
        deeds = new ArrayList<>();
        return taken;
    }
}
