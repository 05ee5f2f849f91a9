package dev.checkedraft.trace;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.MessageKind;
import java.util.EnumSet;
import java.util.List;

/** Lists the actions and message kinds that a fork of the Java core has added. See {@code docs/VARIANTS.md}. */
public final class Fork {
    /** The actions that the shipped spec lacks. */
    public static final List<Action> NEW_ACTIONS = List.copyOf(EnumSet.complementOf(EnumSet.of(
            Action.START_ELECTION,
            Action.HANDLE_REQUEST_VOTE,
            Action.HANDLE_REQUEST_VOTE_RESPONSE,
            Action.PROPOSE,
            Action.SEND_APPEND_ENTRIES,
            Action.HANDLE_APPEND_ENTRIES,
            Action.HANDLE_APPEND_ENTRIES_RESPONSE,
            Action.RESTART,
            Action.CHANGE_VOTERS)));

    /** The message kinds that the shipped spec lacks. */
    public static final List<MessageKind> NEW_MESSAGES = List.copyOf(EnumSet.complementOf(EnumSet.of(
            MessageKind.REQUEST_VOTE,
            MessageKind.REQUEST_VOTE_RESPONSE,
            MessageKind.APPEND_ENTRIES,
            MessageKind.APPEND_ENTRIES_RESPONSE)));

    public static final boolean EXISTS = !NEW_ACTIONS.isEmpty();

    private Fork() {}
}
