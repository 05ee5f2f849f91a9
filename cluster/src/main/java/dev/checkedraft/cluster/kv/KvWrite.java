package dev.checkedraft.cluster.kv;

import dev.checkedraft.port.JsonFields;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.text.JsonWriter;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A client's write, as one JSON object.
 *
 * @param op the operation
 * @param session the client's session, 0 for none: then a command that is sent twice is applied twice
 * @param seq the command's number in its session, 1 for the first
 * @param key the key; empty for the command that opens a session
 * @param expect the value that a compare-and-set expects; null if the key must have none
 * @param value the new value; null to delete the key
 */
public record KvWrite(
        Op op,
        long session,
        long seq,
        String key,
        @Nullable String expect,
        @Nullable String value) {
    /** The maximum length of a command's JSON, in bytes. */
    public static final int MAX_BYTES = 4096;

    /** The longest key, in characters. */
    public static final int MAX_KEY = 256;

    private static final List<String> FIELDS = List.of("op", "session", "seq", "key", "expect", "value");

    /** The operations. */
    public enum Op {
        SESSION("session"),
        PUT("put"),
        DELETE("delete"),
        CAS("cas");

        private final String label;

        Op(String label) {
            this.label = label;
        }

        /** The name in JSON. */
        public String label() {
            return label;
        }

        private static Op named(String label) {
            for (Op op : values()) {
                if (op.label.equals(label)) {
                    return op;
                }
            }
            throw new IllegalArgumentException("op: expected session, put, delete or cas");
        }
    }

    public KvWrite {
        if (op == Op.SESSION ? !key.isEmpty() || session != 0 : key.isEmpty() || key.length() > MAX_KEY) {
            throw new IllegalArgumentException(
                    op == Op.SESSION
                            ? "op session: expected no other field"
                            : "key: expected 1 to " + MAX_KEY + " characters, found " + key.length());
        }
        if ((session == 0) != (seq == 0)) {
            throw new IllegalArgumentException("session and seq: expected both, each 1 or more, or neither");
        }
        if (op == Op.PUT && value == null) {
            throw new IllegalArgumentException("value: expected a string");
        }
        if ((op != Op.CAS && expect != null) || ((op == Op.SESSION || op == Op.DELETE) && value != null)) {
            throw new IllegalArgumentException(
                    "op " + op.label() + ": expected no " + (op == Op.PUT || expect != null ? "expect" : "value"));
        }
        // Skip encoding a short command: in JSON, a character takes at most 6 bytes, and the rest under 150.
        boolean isShort = 6 * (key.length() + length(expect) + length(value)) + 150 <= MAX_BYTES;
        if (!isShort
                && encoded(op, session, seq, key, expect, value).getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
            throw new IllegalArgumentException("value: expected a command of at most " + MAX_BYTES + " bytes of JSON");
        }
    }

    private static int length(@Nullable String text) {
        return text == null ? 0 : text.length();
    }

    /** The command that opens a session. */
    public static KvWrite openSession() {
        return new KvWrite(Op.SESSION, 0, 0, "", null, null);
    }

    /**
     * Reads a command.
     *
     * @throws IllegalArgumentException if the JSON is not a valid command
     */
    public static KvWrite parse(byte[] json) {
        try {
            JsonFields command = JsonFields.read(json, "command").only(FIELDS);
            String key = command.textOrNull("key");
            return new KvWrite(
                    Op.named(command.string("op")),
                    command.numberOrZero("session"),
                    command.numberOrZero("seq"),
                    key == null ? "" : key,
                    command.textOrNull("expect"),
                    command.textOrNull("value"));
        } catch (ProtocolException e) {
            throw new IllegalArgumentException(String.valueOf(e.getMessage()), e);
        }
    }

    /** The command as JSON. */
    public String encoded() {
        return encoded(op, session, seq, key, expect, value);
    }

    private static String encoded(
            Op op, long session, long seq, String key, @Nullable String expect, @Nullable String value) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("op", op.label());
        if (session != 0) {
            fields.put("session", session);
            fields.put("seq", seq);
        }
        if (!key.isEmpty()) {
            fields.put("key", key);
        }
        if (expect != null) {
            fields.put("expect", expect);
        }
        if (value != null) {
            fields.put("value", value);
        }
        return JsonWriter.text(fields);
    }
}
