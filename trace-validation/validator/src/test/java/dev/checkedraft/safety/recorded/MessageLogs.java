package dev.checkedraft.safety.recorded;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.checkedraft.text.JsonWriter;
import dev.checkedraft.trace.MessageLogReader;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceInput;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceMessage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Reduces traces to logs of messages, and checks such logs. */
public final class MessageLogs {
    private MessageLogs() {}

    /** The message that an event sends, with the fields that the event reports; null if it sends none. */
    public static @Nullable Map<String, Object> sentBy(TraceEvent event) {
        boolean isSend = event.action().isSend();
        TraceMessage kind = isSend ? event.action().told() : event.action().sends();
        Map<String, Object> fields = isSend ? event.msg() : event.sent();
        if (kind == null || fields == null) {
            return null;
        }
        Map<String, Object> known = new LinkedHashMap<>(fields);
        known.put("type", kind.label());
        known.put("from", event.node());
        if (event.msg() != null && event.msg().get("from") != null) {
            known.putIfAbsent("to", event.msg().get("from"));
        }
        Map<String, Object> message = new LinkedHashMap<>();
        kind.fields().stream().filter(known::containsKey).forEach(field -> message.put(field, known.get(field)));
        return message;
    }

    static List<Map<String, Object>> sentBy(List<TraceEvent> events) {
        return events.stream()
                .map(MessageLogs::sentBy)
                .filter(message -> message != null)
                .toList();
    }

    static List<List<Map<String, Object>>> byServer(List<Map<String, Object>> messages) {
        return new ArrayList<>(messages.stream()
                .collect(Collectors.groupingBy(
                        message -> String.valueOf(message.get("from")), TreeMap::new, Collectors.toList()))
                .values());
    }

    /** Mixes the lists, and keeps the order within each. */
    static <T> List<T> shuffled(List<List<T>> lists, Random random) {
        List<Deque<T>> left = new ArrayList<>();
        lists.stream().filter(list -> !list.isEmpty()).forEach(list -> left.add(new ArrayDeque<>(list)));
        List<T> all = new ArrayList<>();
        int burst = 1 << random.nextInt(12);
        while (!left.isEmpty()) {
            Deque<T> next = left.get(random.nextInt(left.size()));
            for (int k = random.nextInt(burst); k >= 0 && !next.isEmpty(); k--) {
                all.add(next.remove());
            }
            left.removeIf(Deque::isEmpty);
        }
        return all;
    }

    /** The first line of a log, with some further keys. */
    public static String header(List<String> servers, Map<String, Object> keys) {
        Map<String, Object> header = new LinkedHashMap<>();
        header.put("format", "checked-raft-messages");
        header.put("version", 1);
        header.put("servers", servers);
        header.putAll(keys);
        return JsonWriter.text(header);
    }

    public static String text(List<String> servers, Map<String, Object> keys, List<Map<String, Object>> messages) {
        return header(servers, keys) + "\n"
                + messages.stream().map(JsonWriter::text).collect(Collectors.joining("\n"));
    }

    public static RuleVerdict check(String log) throws IOException {
        return check(log.getBytes(UTF_8));
    }

    static RuleVerdict check(byte[] log) throws IOException {
        return check(log, 1 << 22);
    }

    static RuleVerdict check(byte[] log, long heap) throws IOException {
        try (TraceInput input = new TraceInput(new ByteArrayInputStream(log), "m", TraceLimits.DEFAULT)) {
            MessageLogReader reader = input.messages();
            MessageLogRules rules = new MessageLogRules(reader.header(), heap);
            for (ReportedMessage message = reader.next(); message != null; message = reader.next()) {
                rules.add(message, reader.where(), reader.time());
            }
            return rules.verdict(true);
        }
    }
}
