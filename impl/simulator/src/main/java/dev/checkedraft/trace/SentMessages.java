package dev.checkedraft.trace;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.MessageKind;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The {@code sent} field of an event in a {@link Fork}, whose actions may send any messages. The trace lists all the messages, so
 * that validation can compare them with the spec. As a map, this object holds the fields that the messages share.
 */
final class SentMessages extends AbstractMap<String, Object> {
    final List<Map<String, Object>> all = new ArrayList<>();

    SentMessages(Action action, List<Message> messages) {
        for (Message message : messages) {
            if (message.kind() == MessageKind.REQUEST_VOTE_RESPONSE
                    && !(message instanceof Message.RequestVoteResponse)) {
                throw new IllegalStateException("MessageKind.of has no case for " + message);
            } else if (isPartOf(action, message)) {
                all.add(message.fields());
            }
        }
    }

    /** Whether a message belongs to the action's own event, rather than to a separate SendAppendEntries event after it. */
    static boolean isPartOf(@Nullable Action action, Message message) {
        return !(message instanceof Message.AppendEntries)
                || (action != null
                        && action.sends() == MessageKind.APPEND_ENTRIES
                        && Fork.NEW_ACTIONS.contains(action));
    }

    @Override
    @SuppressWarnings("keyfor") // the checker does not see that these are the keys
    public Set<Map.Entry<String, Object>> entrySet() {
        Map<String, Object> shared = new LinkedHashMap<>(all.isEmpty() ? Map.of() : all.get(0));
        all.forEach(fields -> shared.entrySet().retainAll(fields.entrySet()));
        return shared.entrySet();
    }
}
