package dev.checkedraft.trace;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.NamedFields;
import dev.checkedraft.core.Voters;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * One line of a trace: one action of one server. A field that is absent from a map was not observed or, if the header
 * lists it under {@code observes}, did not change. See {@code docs/FORMAT.md}.
 *
 * <p>Values in the maps: terms, indexes and counts are {@link Long}; names and roles {@link String}; flags {@link
 * Boolean}; {@code voters} a {@link Voters}; {@code entries} a {@code List<Entry>} or a {@link LogSize}; {@code
 * votesGranted} and {@code votesRefused} a {@code List<String>} without duplicates; {@code matchIndex} in {@code state}
 * a {@code Map<String, Long>}; {@code log} a {@link LogChange} or a {@link LogSize}; {@code votedFor} an {@code
 * Optional<String>}. An event copies the collections that it is given.
 *
 * @param action what the server did
 * @param node the server
 * @param msg the fields of the message handled, or of the AppendEntries sent; null if there is none or it was not
 *     observed
 * @param sent the fields that all messages sent by this action share; null if not observed
 * @param value the proposed value, or the ID of a read or a lost disk; null if not observed, and in all other actions
 * @param voters the configuration that the leader appended; null in all actions but {@code ChangeVoters}
 * @param state the fields of the server's state after the action
 * @param unknown the fields that the header lists under {@code observes} but that were not observed here
 * @param index the last index that the answer to a read includes; null if not observed, and in all other actions
 */
public record TraceEvent(
        TraceAction action,
        String node,
        @Nullable Map<String, Object> msg,
        @Nullable Map<String, Object> sent,
        @Nullable String value,
        @Nullable Voters voters,
        Map<String, Object> state,
        Set<String> unknown,
        @Nullable Long index) {

    public TraceEvent {
        msg = FieldCopies.unlessImmutable(msg);
        sent = FieldCopies.unlessImmutable(sent);
        state = FieldCopies.unlessImmutable(state);
        unknown = unknown.isEmpty() ? Set.of() : Collections.unmodifiableSet(new LinkedHashSet<>(unknown));
    }

    /** An event without an index. */
    public TraceEvent(
            TraceAction action,
            String node,
            @Nullable Map<String, Object> msg,
            @Nullable Map<String, Object> sent,
            @Nullable String value,
            @Nullable Voters voters,
            Map<String, Object> state,
            Set<String> unknown) {
        this(action, node, msg, sent, value, voters, state, unknown, null);
    }

    /** An event other than {@code ChangeVoters}. */
    public TraceEvent(
            TraceAction action,
            String node,
            @Nullable Map<String, Object> msg,
            @Nullable Map<String, Object> sent,
            @Nullable String value,
            Map<String, Object> state,
            Set<String> unknown) {
        this(action, node, msg, sent, value, null, state, unknown);
    }

    /** An event in which every field that the header lists under {@code observes} was observed. */
    public TraceEvent(
            TraceAction action,
            String node,
            @Nullable Map<String, Object> msg,
            @Nullable Map<String, Object> sent,
            @Nullable String value,
            Map<String, Object> state) {
        this(action, node, msg, sent, value, state, Set.of());
    }

    /** An event for an action of {@code Raft.tla} in which every field under {@code observes} was observed. */
    public TraceEvent(
            Action action,
            String node,
            @Nullable Map<String, Object> msg,
            @Nullable Map<String, Object> sent,
            @Nullable String value,
            Map<String, Object> state) {
        this(TraceAction.of(action), node, msg, sent, value, state, Set.of());
    }

    /** The largest term, index or count: the sum of any two still fits TLC's integers. */
    public static final int MAX_NUMBER = (1 << 30) - 1;

    /**
     * The last index of the log that is on disk. Absent from traces in which the whole log always is.
     */
    public static final String STORED = "stored";

    /**
     * The field with the configuration that is in force on the server. Optional, because it follows from the log, and
     * absent before {@link TraceHeader#MEMBERS}.
     */
    public static final String VOTERS = "voters";

    /** The names of all other state fields, in the order in which they are written. */
    public static final List<String> STATE_FIELDS = StateField.NAMES;

    /** An event without a message or a value. */
    public static TraceEvent of(Action action, String node, StateFields state) {
        return new TraceEvent(action, node, null, null, null, state.map());
    }

    /** This event with the message that was handled, or the AppendEntries that was sent. */
    public TraceEvent withMessage(Message message) {
        return new TraceEvent(action, node, message.fields(), sent, value, voters, state, unknown, index);
    }

    /** This event with one of the messages that the action sent: a RequestVote or a response. */
    public TraceEvent withSent(Message message) {
        Map<String, Object> common = NamedFields.keepCommon(message.fields());
        return new TraceEvent(action, node, msg, common, value, voters, state, unknown, index);
    }

    /** This event with the configuration that was appended. */
    public TraceEvent withVoters(Voters appended) {
        return new TraceEvent(action, node, msg, sent, value, appended, state, unknown, index);
    }

    /** This answer to a read with the last index that it includes. */
    public TraceEvent withIndex(long included) {
        return new TraceEvent(action, node, msg, sent, value, voters, state, unknown, included);
    }

    /** This event with the proposed value. */
    public TraceEvent withValue(String proposed) {
        return new TraceEvent(action, node, msg, sent, proposed, voters, state, unknown, index);
    }
}
