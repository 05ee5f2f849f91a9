package dev.checkedraft.trace;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.MessageKind;
import java.util.Arrays;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The actions that an event can report. The actions of {@code spec/Raft.tla}, which the core has too, come first. The
 * rest cover other Raft implementations ({@code spec/AnyRaft.tla}), membership changes ({@code spec/RaftMembership.tla}),
 * reads ({@code spec/Reads.tla}) and lost disks ({@code spec/Rejoin.tla}).
 */
public enum TraceAction {
    START_ELECTION(Action.START_ELECTION),
    HANDLE_REQUEST_VOTE(Action.HANDLE_REQUEST_VOTE),
    HANDLE_REQUEST_VOTE_RESPONSE(Action.HANDLE_REQUEST_VOTE_RESPONSE),
    PROPOSE(Action.PROPOSE),
    SEND_APPEND_ENTRIES(Action.SEND_APPEND_ENTRIES),
    HANDLE_APPEND_ENTRIES(Action.HANDLE_APPEND_ENTRIES),
    HANDLE_APPEND_ENTRIES_RESPONSE(Action.HANDLE_APPEND_ENTRIES_RESPONSE),
    RESTART(Action.RESTART),
    /** The leader appended a configuration: an action of {@code spec/RaftMembership.tla}. */
    CHANGE_VOTERS("ChangeVoters", null, null),
    /** A candidate or leader becomes a follower without a change of term. */
    STEP_DOWN("StepDown", null, null),
    /** A candidate becomes leader in a separate step, because its own vote completed the quorum. */
    LEAD("Lead", null, null),
    /** A leader advances its commit index in a separate step. */
    ADVANCE_COMMIT_INDEX("AdvanceCommitIndex", null, null),
    /** Part of the log has reached the disk. */
    FLUSH("Flush", null, null),
    /** The leader sent a heartbeat without a log position. */
    SEND_HEARTBEAT("SendHeartbeat", TraceMessage.HEARTBEAT, null),
    /** A heartbeat without a log position arrived. */
    HANDLE_HEARTBEAT("HandleHeartbeat", TraceMessage.HEARTBEAT, TraceMessage.APPEND_ENTRIES_RESPONSE),
    /** A message was ignored or, without a message, the server's state was merely observed. */
    IGNORE("Ignore", null, null),
    /** A client's read arrived at a server: an action of {@code spec/Reads.tla}. */
    START_READ("StartRead", null, null),
    /** A server confirmed, after the read arrived, that it had seen no newer term than the leader's. */
    CONFIRM_READ("ConfirmRead", null, null),
    /** The leader answered the read. */
    ANSWER_READ("AnswerRead", null, null),
    /** A leader with a lease answered a read at once. */
    LEASE_READ("LeaseRead", null, null),
    /** A server started with an empty disk: an action of {@code spec/Rejoin.tla}. */
    LOSE_DISK("LoseDisk", null, null),
    /** A leader learned that a server started with an empty disk, and recorded its own next log index as the rejoin barrier. */
    HANDLE_REJOIN("HandleRejoin", null, null);

    /** The actions of {@code Raft.tla}. */
    public static final List<TraceAction> OF_RAFT =
            Arrays.stream(values()).filter(action -> action.raft != null).toList();

    private final String label;
    private final @Nullable Action raft;
    /** The kind of message in the event's {@code msg} field, whether handled or sent: see {@link #told}. */
    private final @Nullable TraceMessage inMsg;

    private final @Nullable TraceMessage sends;

    TraceAction(Action raft) {
        this.raft = raft;
        label = raft.label();
        MessageKind sent = raft.sends();
        MessageKind handled = raft.handles();
        boolean isSend = raft == Action.SEND_APPEND_ENTRIES;
        MessageKind reported = isSend ? sent : handled;
        inMsg = reported == null ? null : TraceMessage.of(reported);
        sends = sent == null || isSend ? null : TraceMessage.of(sent);
    }

    TraceAction(String label, @Nullable TraceMessage inMsg, @Nullable TraceMessage sends) {
        raft = null;
        this.label = label;
        this.inMsg = inMsg;
        this.sends = sends;
    }

    /** The action's name, such as {@code StepDown}. */
    public String label() {
        return label;
    }

    /** The action of {@code Raft.tla} with this name; null if there is none. */
    public @Nullable Action raft() {
        return raft;
    }

    /** Whether this is the given action of {@code Raft.tla}. */
    public boolean is(Action action) {
        return raft == action;
    }

    /**
     * Whether this is a step of a client's read, which the event's {@code value} names. Reads change no server's state.
     */
    public boolean isRead() {
        return this == START_READ || this == CONFIRM_READ || answersRead();
    }

    /** Whether this is the answer to a read. */
    public boolean answersRead() {
        return this == ANSWER_READ || this == LEASE_READ;
    }

    /** Whether only {@code spec/Rejoin.tla} has this action. The event's {@code value} names a start with an empty disk. */
    public boolean isOfRejoin() {
        return this == LOSE_DISK || this == HANDLE_REJOIN;
    }

    /** Whether {@code msg} is a message that the server sent, not one that it handled. */
    public boolean isSend() {
        return this == SEND_APPEND_ENTRIES || this == SEND_HEARTBEAT;
    }

    /**
     * The kind of message in the event's {@code msg} field: the message that the server handled or, for a
     * {@linkplain #isSend send action}, the message that it sent. Null if there is none or, for {@code Ignore}, if any
     * kind is allowed.
     */
    public @Nullable TraceMessage told() {
        return inMsg;
    }

    /**
     * The kind of message in the event's {@code sent} field; null if there is none. Also null for a
     * {@linkplain #isSend send action}, whose event has the sent message in {@code msg} instead.
     */
    public @Nullable TraceMessage sends() {
        return sends;
    }

    /** The trace action for an action of the core. */
    public static TraceAction of(Action action) {
        return valueOf(action.name());
    }
}
