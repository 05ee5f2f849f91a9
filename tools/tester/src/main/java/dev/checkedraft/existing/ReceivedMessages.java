package dev.checkedraft.existing;

import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.drive.RunAborted;
import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.existing.Deeds.Handles;
import dev.checkedraft.existing.Deeds.Sent;
import dev.checkedraft.port.PortJson;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.port.ShortText;
import dev.checkedraft.trace.ReportedMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Remembers the messages delivered to a server since its last start. A server may queue a message, and later report
 * with a {@link Handles} effect that it now handles that message.
 */
final class ReceivedMessages {
    private final List<Sent> received = new ArrayList<>();

    void add(Sent message) {
        received.add(message);
    }

    /** The description of the queued message that the server now handles; null if the adapter gave none. */
    @Nullable
    ReportedMessage descriptionOf(Handles handles) {
        Sent sent = lookUp(handles);
        if (sent == null) {
            throw RunAborted.misbehaved("handles a message that it has not received since it started: "
                    + ShortText.of(String.valueOf(handles.message())));
        }
        return sent.description;
    }

    /** Maps each {@code Handles} effect to the message that it refers to. */
    Map<Deed, Sent> handledIn(List<Deed> effects) {
        Map<Deed, Sent> handled = new HashMap<>();
        for (Deed effect : effects) {
            Sent sent = effect instanceof Handles handles ? lookUp(handles) : null;
            if (sent != null) {
                handled.put(effect, sent);
            }
        }
        return handled;
    }

    private @Nullable Sent lookUp(Handles handles) {
        for (Sent sent : received.reversed()) {
            if (matches(sent, handles.message())) {
                return sent;
            }
        }
        return null;
    }

    /** Whether {@code handled} is the sent message. JSON is compared by value, since an adapter may reformat it. */
    @SuppressWarnings("ReferenceEquality") // the same object needs no comparison
    private static boolean matches(Sent sent, Object handled) {
        Object message = sent.message instanceof ExistingNode.Slice slice ? slice.message() : sent.message;
        if (!(handled instanceof String text)) {
            return message == handled || message.equals(handled);
        }
        try {
            String json =
                    message instanceof AppendEntries slice ? PortJson.write(slice.fields()) : String.valueOf(message);
            return text.equals(message) || Objects.equals(PortJson.read(text), PortJson.read(json));
        } catch (ProtocolException e) {
            return false;
        }
    }

    void clear() {
        received.clear();
    }
}
