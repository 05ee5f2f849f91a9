package dev.checkedraft.existing;

import dev.checkedraft.existing.Deeds.Applied;
import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.existing.Deeds.Sent;
import dev.checkedraft.existing.Deeds.Told;
import dev.checkedraft.existing.Deeds.Written;
import dev.checkedraft.port.PortText;
import dev.checkedraft.port.ShortText;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Formats a server's effects, such as writes, sends and applied entries, for reports. */
final class EffectText {
    private EffectText() {}

    /**
     * Describes the effects, one per line. If a crash interrupts them, the last line says where.
     *
     * @param deferred the queued message that each {@code Handles} effect refers to
     * @param completed the effects and replies that take place before a crash
     * @param values gives the value of a proposal, by its ID
     */
    static List<String> describe(
            List<Deed> effects, Output completed, Map<Deed, Sent> deferred, UnaryOperator<String> values) {
        int end = completed.effects().size();
        Deque<Deeds.Reply> replies = new ArrayDeque<>(completed.replies());
        List<String> lines = new ArrayList<>();
        // Consecutive sends of the same message are merged into one line.
        Map<String, List<String>> receivers = new LinkedHashMap<>();
        for (int k = 0; k <= end; k++) {
            while (!replies.isEmpty() && replies.element().position() == k) {
                Deeds.Reply reply = replies.remove();
                flushSends(lines, receivers);
                lines.add("replies that " + ShortText.of(values.apply(reply.proposal())) + " (" + reply.proposal()
                        + ") is " + (reply.isCommitted() ? "committed" : "rejected"));
            }
            if (k == end) {
                break;
            }
            Deed effect = effects.get(k);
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
            case Deeds.Cleaned cleaned -> "passes over the cleaned index " + cleaned.index();
            case Deeds.SentToSelf own -> "sends " + own.sent() + " to itself";
            case Told read -> {
                String contents = read.contents();
                String index = read.index() == null ? "" : " with index " + read.index();
                yield read.event().label() + " " + ShortText.of(read.read()) + index
                        + (contents == null ? "" : ", returning \"" + ShortText.of(contents) + "\"");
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
