package dev.checkedraft.core;

import java.util.List;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A step of a server. Each constant is an action of {@code spec/Raft.tla}, a method of {@link Raft} and a trace event, all named
 * {@link #label()}. For {@link #CHANGE_VOTERS}, they are in {@code spec/RaftMembership.tla} and {@link Reconfiguration}.
 */
public enum Action {
    /** The election timeout elapsed (section 5.2). */
    START_ELECTION("StartElection", null, MessageKind.REQUEST_VOTE),
    /** A RequestVote arrived (sections 5.2, 5.4.1). */
    HANDLE_REQUEST_VOTE("HandleRequestVote", MessageKind.REQUEST_VOTE, MessageKind.REQUEST_VOTE_RESPONSE),
    /** A response to a RequestVote arrived (section 5.2). */
    HANDLE_REQUEST_VOTE_RESPONSE("HandleRequestVoteResponse", MessageKind.REQUEST_VOTE_RESPONSE, null),
    /** A client proposed a value to the leader (section 5.3). */
    PROPOSE("Propose", null, null),
    /** The leader sent a slice of its log or a heartbeat (sections 5.2, 5.3). */
    SEND_APPEND_ENTRIES("SendAppendEntries", null, MessageKind.APPEND_ENTRIES),
    /** An AppendEntries arrived (section 5.3). */
    HANDLE_APPEND_ENTRIES("HandleAppendEntries", MessageKind.APPEND_ENTRIES, MessageKind.APPEND_ENTRIES_RESPONSE),
    /** A response to an AppendEntries arrived (section 5.3). */
    HANDLE_APPEND_ENTRIES_RESPONSE("HandleAppendEntriesResponse", MessageKind.APPEND_ENTRIES_RESPONSE, null),
    /** The server crashed and restarted from its durable state. */
    RESTART("Restart", null, null),
    /** The leader appended a configuration (section 6). */
    CHANGE_VOTERS("ChangeVoters", null, null);

    /** The actions of {@code spec/Raft.tla}, in which the voters never change. */
    public static final List<Action> OF_RAFT =
            Stream.of(values()).filter(action -> action != CHANGE_VOTERS).toList();

    private final String label;
    private final @Nullable MessageKind handles;
    private final @Nullable MessageKind sends;

    Action(String label, @Nullable MessageKind handles, @Nullable MessageKind sends) {
        this.label = label;
        this.handles = handles;
        this.sends = sends;
    }

    /** The action's name in the spec and in traces, such as {@code HandleRequestVote}. */
    public String label() {
        return label;
    }

    /** The kind of message that this action handles; null if none. */
    public @Nullable MessageKind handles() {
        return handles;
    }

    /**
     * The kind of message that the spec's action sends; null if none. The core may also send AppendEntries in the same
     * step; each of them is a {@code SendAppendEntries} of its own.
     */
    public @Nullable MessageKind sends() {
        return sends;
    }
}
