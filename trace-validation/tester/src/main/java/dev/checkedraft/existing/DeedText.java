package dev.checkedraft.existing;

import dev.checkedraft.existing.Deeds.Applied;
import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.existing.Deeds.Sent;
import dev.checkedraft.existing.Deeds.Told;
import dev.checkedraft.existing.Deeds.Written;
import dev.checkedraft.port.JsonFields;
import dev.checkedraft.port.PortText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes the actions of a server in words. */
final class DeedText {
    private DeedText() {}

    /**
     * @param earlier the messages that the server handles later than they arrived, by the action that names each
     * @param completed the number of actions before the server crashes, if it has more
     */
    static List<String> of(List<Deed> deeds, Map<Deed, Sent> earlier, int completed) {
        int end = Math.min(completed, deeds.size());
        List<String> lines = new ArrayList<>();
        // For messages sent one after another: those that went to several servers are described once.
        Map<String, List<String>> receivers = new LinkedHashMap<>();
        for (Deed deed : deeds.subList(0, end)) {
            Sent handled = deed instanceof Deeds.Handles ? earlier.get(deed) : null;
            String text = handled == null ? text(deed) : "handles " + handled + sender(handled);
            if (deed instanceof Sent sent) {
                receivers.computeIfAbsent(text, same -> new ArrayList<>()).add(sent.to);
            } else if (!text.isEmpty()) {
                addSent(lines, receivers);
                lines.add(text);
            }
        }
        addSent(lines, receivers);
        if (end < deeds.size()) {
            String next = text(deeds.get(end));
            lines.add("crashes" + (next.isEmpty() ? "" : " before it " + next));
        }
        return lines;
    }

    private static String sender(Sent sent) {
        return sent.is == null ? "" : " from " + sent.is.from();
    }

    private static void addSent(List<String> lines, Map<String, List<String>> receivers) {
        receivers.forEach((text, to) -> lines.add(text + " to " + String.join(", ", to)));
        receivers.clear();
    }

    private static String text(Deed deed) {
        if (deed instanceof Written written) {
            String changes = String.join(", ", written.changes());
            return "writes "
                    + (changes.isEmpty()
                            ? PortText.own(written.record, written.text)
                            : changes + PortText.remark(written.text));
        } else if (deed instanceof Deeds.Changed changed) {
            return "has in-memory log " + PortText.value(changed.log());
        } else if (deed instanceof Sent sent) {
            return "sends " + sent;
        } else if (deed instanceof Applied applied) {
            String value = applied.value().isEmpty() ? "a no-op" : JsonFields.shorten(applied.value());
            return "applies " + value + " at index " + applied.index();
        } else if (deed instanceof Deeds.Skipped skipped) {
            return "skips index " + skipped.index();
        } else if (deed instanceof Told read) {
            String index = read.index() == null ? "" : " with index " + read.index();
            return read.event().label() + " " + JsonFields.shorten(read.read()) + index;
        } else if (deed instanceof Deeds.Handles handles) {
            return "handles " + PortText.own(handles.message(), "");
        } else if (deed instanceof Deeds.Synced synced) {
            String file = synced.file();
            return file == null ? "syncs" : "syncs " + JsonFields.shorten(file);
        }
        return deed instanceof Deeds.Ended ? "shuts itself down" : "";
    }
}
