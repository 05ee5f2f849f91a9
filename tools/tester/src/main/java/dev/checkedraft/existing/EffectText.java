package dev.checkedraft.existing;

import dev.checkedraft.existing.Deeds.Applied;
import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.existing.Deeds.Sent;
import dev.checkedraft.existing.Deeds.Told;
import dev.checkedraft.existing.Deeds.Written;
import dev.checkedraft.port.PortText;
import dev.checkedraft.port.ShortText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Formats a server's effects, such as writes, sends and applied entries, for reports. */
final class EffectText {
    private EffectText() {}

    /**
     * Describes the effects, one per line. If a crash interrupts them, the last line says where.
     *
     * @param deferred the queued message that each {@code Handles} effect refers to
     * @param completed the number of effects that complete before a crash
     */
    static List<String> describe(List<Deed> effects, Map<Deed, Sent> deferred, int completed) {
        int end = Math.min(completed, effects.size());
        List<String> lines = new ArrayList<>();
        // Consecutive sends of the same message are merged into one line.
        Map<String, List<String>> receivers = new LinkedHashMap<>();
        for (Deed effect : effects.subList(0, end)) {
            Sent handled = effect instanceof Deeds.Handles ? deferred.get(effect) : null;
            String text = handled == null ? text(effect) : "handles " + handled + senderSuffix(handled);
            if (effect instanceof Sent sent) {
                receivers.computeIfAbsent(text, same -> new ArrayList<>()).add(sent.to);
            } else if (!text.isEmpty()) {
                flushSends(lines, receivers);
                lines.add(text);
            }
        }
        flushSends(lines, receivers);
        if (end < effects.size()) {
            String firstSkipped = text(effects.get(end));
            lines.add("crashes" + (firstSkipped.isEmpty() ? "" : " before it " + firstSkipped));
        }
        return lines;
    }

    private static String senderSuffix(Sent sent) {
        return sent.description == null ? "" : " from " + sent.description.from();
    }

    private static void flushSends(List<String> lines, Map<String, List<String>> receivers) {
        receivers.forEach((text, to) -> lines.add(text + " to " + String.join(", ", to)));
        receivers.clear();
    }

    private static String text(Deed effect) {
        return switch (effect) {
            case Written written -> {
                String changes = String.join(", ", written.changes());
                yield "writes "
                        + (changes.isEmpty()
                                ? PortText.nativeText(written.record, written.text)
                                : changes + PortText.remark(written.text));
            }
            case Deeds.Changed changed -> "has in-memory log " + PortText.value(changed.log());
            case Sent sent -> "sends " + sent;
            case Applied applied -> {
                String value = applied.value().isEmpty() ? "a no-op" : ShortText.of(applied.value());
                yield "applies " + value + " at index " + applied.index();
            }
            case Deeds.Skipped skipped -> "skips index " + skipped.index();
            case Told read -> {
                String index = read.index() == null ? "" : " with index " + read.index();
                yield read.event().label() + " " + ShortText.of(read.read()) + index;
            }
            case Deeds.Handles handles -> "handles " + PortText.nativeText(handles.message(), "");
            case Deeds.Synced synced -> {
                String file = synced.file();
                yield file == null ? "syncs" : "syncs " + ShortText.of(file);
            }
            default -> effect instanceof Deeds.Ended ? "shuts itself down" : "";
        };
    }
}
