package dev.checkedraft.existing;

import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.drive.RunAborted;
import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.existing.Deeds.Handles;
import dev.checkedraft.existing.Deeds.Sent;
import dev.checkedraft.port.JsonFields;
import dev.checkedraft.port.PortJson;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.trace.ReportedMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The messages that have arrived at a server since its last start, which it may handle later. */
final class ReceivedMessages {
    private final List<Sent> received = new ArrayList<>();

    void add(Sent message) {
        received.add(message);
    }

    /** The earlier message that a server handles now, in terms of the spec; null if the spec has no such message. */
    @Nullable
    ReportedMessage find(Handles handles) {
        Sent sent = meant(handles);
        if (sent == null) {
            throw RunAborted.misbehaved("handles a message that it has not received since it started: "
                    + JsonFields.shorten(String.valueOf(handles.message())));
        }
        return sent.is;
    }

    /** For each action that names an earlier message, that message. */
    Map<Deed, Sent> handledIn(List<Deed> deeds) {
        Map<Deed, Sent> handled = new HashMap<>();
        for (Deed deed : deeds) {
            Sent sent = deed instanceof Handles handles ? meant(handles) : null;
            if (sent != null) {
                handled.put(deed, sent);
            }
        }
        return handled;
    }

    private @Nullable Sent meant(Handles handles) {
        for (int k = received.size() - 1; k >= 0; k--) {
            if (isMeant(received.get(k), handles.message())) {
                return received.get(k);
            }
        }
        return null;
    }

    /** Whether a server means this message by what it received. Processes may write the same JSON in another way. */
    private static boolean isMeant(Sent sent, Object received) {
        Object message = sent.message instanceof ExistingNode.Slice slice ? slice.message() : sent.message;
        if (!(received instanceof String text)) {
            return message == received || message.equals(received);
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
