package dev.checkedraft.port;

import dev.checkedraft.core.NamedFields;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The message types of optional features. The specs omit them, since no safety argument depends on them. */
public enum OptionMessages {
    /** Asks whether the recipient would vote for the sender. */
    PRE_VOTE(Extra.PRE_VOTE, "PreVote", "lastLogIndex", "lastLogTerm"),
    /** Answers a PreVote. */
    PRE_VOTE_RESPONSE(Extra.PRE_VOTE, "PreVoteResponse", "voteGranted"),
    /** Asks the recipient to start an election at once. */
    TIMEOUT_NOW(Extra.TRANSFER, "TimeoutNow"),
    /** A ReadIndex request: asks the recipient to confirm that the leader's term is still the newest. */
    CONFIRM(Extra.READS, "Confirm", "round"),
    /** Confirms the leader's term. A node in a newer term does not respond. */
    CONFIRM_RESPONSE(Extra.READS, "ConfirmResponse", "round");

    private static final Map<Object, OptionMessages> BY_LABEL =
            Stream.of(values()).collect(Collectors.toMap(OptionMessages::label, type -> type));

    private final Extra extra;
    private final String label;

    @SuppressWarnings("ImmutableEnumChecker") // the list is Stream.toList's, which is unmodifiable
    private final List<String> fields;

    OptionMessages(Extra extra, String label, String... fields) {
        this.extra = extra;
        this.label = label;
        this.fields = NamedFields.names(fields);
    }

    /** The feature that uses this message. */
    public Extra extra() {
        return extra;
    }

    /** The name in the field {@code type}. */
    public String label() {
        return label;
    }

    /** The names of the fields, in order. */
    List<String> fields() {
        return fields;
    }

    /** The message type with this name; null if there is none. */
    public static @Nullable OptionMessages named(@Nullable Object label) {
        return label == null ? null : BY_LABEL.get(label);
    }
}
