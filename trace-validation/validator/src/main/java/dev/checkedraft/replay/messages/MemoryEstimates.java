package dev.checkedraft.replay.messages;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.trace.TraceEvent;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;

/** Estimates memory use in bytes. The estimates are upper bounds, measured on a JVM with compressed pointers. */
public final class MemoryEstimates {
    /** One entry in a spec log, including its copy in the safety check and its interned text. */
    public static final int ENTRY = 300;

    /** A log's reference to an entry that it shares with another log. */
    public static final int ENTRY_REFERENCE = 16;

    /** One spec state without its logs, including the values that its step changed and its node in a set of states. */
    public static final int STATE = 1500;

    /** A log that shares its entries, and most of its tree nodes, with another log. */
    public static final int SHARED_LOG = 5000;

    /** A message in a set. */
    public static final int SET_MEMBER = 60;

    /** One message and the location where it was sent, across all tables of the {@link MessageStore}. */
    private static final int MESSAGE = 150;

    /** One parsed event, including its maps and its conversion to TLC values. */
    private static final int EVENT = 2500;

    /** One log entry listed in an event, without its value. */
    private static final int REPORTED_ENTRY = 250;

    private MemoryEstimates() {}

    /** The size of a string's characters: one byte each, or two each if any character is beyond Latin-1. */
    public static long of(String text) {
        for (int k = 0; k < text.length(); k++) {
            if (text.charAt(k) > 0xff) {
                return 2L * text.length();
            }
        }
        return text.length();
    }

    public static long of(PackedMessage message) {
        Value entries = message.entries;
        long references = entries == null ? 0 : 4L * LogValue.length(entries);
        return MESSAGE + (entries instanceof LogValue ? Math.min(references, SHARED_LOG) : references);
    }

    public static long of(TraceEvent event) {
        String value = event.value();
        return EVENT + (value == null ? 0 : of(value)) + entries(event.msg()) + entries(event.state());
    }

    private static long entries(@Nullable Map<String, Object> fields) {
        if (fields == null) {
            return 0;
        }
        if (fields.get("log") instanceof LogChange change) {
            return entries(change.entries());
        }
        return fields.get("entries") instanceof List<?> list ? entries(list) : 0;
    }

    private static long entries(List<?> entries) {
        long bytes = 0;
        for (Object each : entries) {
            bytes += each instanceof Entry entry ? REPORTED_ENTRY + of(entry.value()) : 0;
        }
        return bytes;
    }

    /** The size of the {@code count} log entries that an event has created, including their values. */
    public static long ofCreatedEntries(TraceEvent event, int count) {
        String value = event.value();
        return (long) ENTRY * count + (value == null ? 0 : of(value)) + entries(event.state());
    }
}
