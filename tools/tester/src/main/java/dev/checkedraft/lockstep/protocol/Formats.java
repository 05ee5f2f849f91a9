package dev.checkedraft.lockstep.protocol;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;

/**
 * Parses a packet or record into named {@link Field}s, following the tables in {@code impl/core/FORMATS.md}. It shares
 * no code with the server, and parses as far as it can, so that reports can show malformed bytes.
 */
public final class Formats {
    /** A named field list, such as {@code index, voters: voters}. A field without a type is a number. */
    record Layout(String name, String fields) {}

    /** The name of the pseudo-field that holds the parse error of malformed bytes. */
    public static final String CORRUPTION = "damage";

    /** The top-level layouts by format byte. Only earlier versions wrote format 65. */
    static final Map<Long, Layout> FORMATS = Map.of(
            1L, new Layout("packet", "cluster, term, from: name, to: name, kind"),
            65L,
                    new Layout(
                            "record of start",
                            "number, base: optional base, currentTerm, votedFor: optional name, promise, from, entries: entries"),
            66L,
                    new Layout(
                            "record",
                            "number, owner: owner, hasRejoined: flag, prefix: prefix, snapshot: storedSnapshot, currentTerm, votedFor: optional name, promise, lastIndex, entries: entries"),
            67L,
                    new Layout(
                            "header",
                            "number, owner: owner, hasRejoined: flag, prefix: prefix, snapshot: storedSnapshot, currentTerm, votedFor: optional name, promise, lastIndex"),
            68L, new Layout("row of voters", "voters: voters"));

    static final List<Layout> PACKET_KINDS = List.of(
            new Layout("Vote", "lastLogIndex, lastLogTerm, released: flag"),
            new Layout("VoteResponse", "voteGranted: flag"),
            new Layout("Append", "prevLogIndex, prevLogTerm, entries: entries, leaderCommit, attempt, acknowledged"),
            new Layout("AppendResponse", "success: flag, matchIndex, attempt"),
            new Layout("Install", "snapshot: snapshot, leaderCommit, target: names, name: name"),
            new Layout("PreVote", "lastLogIndex, lastLogTerm"),
            new Layout("PreVoteResponse", "voteGranted: flag"),
            new Layout("TimeoutNow", ""),
            new Layout("Confirm", "round, stamp, promise"),
            new Layout("ConfirmResponse", "round, stamp, promise"),
            new Layout("NamedVote", "lastLogIndex, lastLogTerm, released: flag"),
            new Layout("NamedVoteResponse", "voteGranted: flag, request: lastEntry"),
            new Layout("Rejoin", "start: name, barrier"),
            new Layout("Admit", "start: name, barrier"),
            new Layout("HasSnapshot", "index"),
            new Layout("UseSnapshot", "snapshot: snapshot, leaderCommit"));

    static final List<Layout> ENTRY_KINDS = List.of(
            new Layout("no-op", ""), new Layout("command", "command: bytes"), new Layout("voters", "voters: voters"));

    static final Map<String, String> GROUPS = Map.of(
            "entry", "term, kind",
            "lastEntry", "index, term",
            "snapshot", "index, term, voters: voters",
            "prefix", "snapshot: snapshot, target: names",
            "storedSnapshot", "index, lastCommand, name: optional name",
            "owner", "id: name, clusterName: text, firstVoters: names",
            "base", "owner: owner, prefix: prefix");

    /** The item type of each list type. */
    static final Map<String, String> LISTS = Map.of("names", "name", "voters", "names", "entries", "entry");

    private static final String OPTIONAL = "optional ";

    private record Declaration(String name, String type) {}

    /** The parsed form of each layout's field list, cached by its text. */
    private static final Map<String, List<Declaration>> DECLARATIONS = new ConcurrentHashMap<>();

    private final ByteBuffer in;

    /** The parse error; empty if there is none. */
    private String corruption = "";

    private Formats(byte[] bytes) {
        in = ByteBuffer.wrap(bytes, 0, Math.max(0, bytes.length - Integer.BYTES)); // without the checksum
    }

    /** Parses arbitrary bytes. The result is named after the record format or packet kind. */
    public static Field read(byte[] bytes) {
        Formats reader = new Formats(bytes);
        List<Field> parts = new ArrayList<>();
        String name = reader.readAll(parts);
        if (reader.corruption.isEmpty() && reader.in.hasRemaining()) {
            reader.corruption = "bytes after the last field";
        }
        if (reader.corruption.isEmpty() && !Arrays.equals(bytes, withChecksum(bytes))) {
            reader.corruption = "a wrong checksum";
        }
        if (!reader.corruption.isEmpty()) {
            parts.add(new Field(CORRUPTION, "text", reader.corruption, List.of(), reader.in.position(), bytes.length));
        }
        return new Field(name, "", "", parts, 0, bytes.length);
    }

    /** Parses bytes that are given as a protocol token. */
    public static Field readHex(String token) {
        return read(Tokens.bytes(token));
    }

    private String readAll(List<Field> parts) {
        Layout format = in.hasRemaining() ? FORMATS.get((long) in.get()) : null;
        if (format == null) {
            corruption = "no known format";
            return "bytes";
        }
        readFields(format.fields(), parts);
        return format.name().equals("packet") ? readKind(PACKET_KINDS, parts) : format.name();
    }

    /** Reads the fields of the kind whose number was read last, and returns its name. */
    private String readKind(List<Layout> kinds, List<Field> parts) {
        long kind = corruption.isEmpty() ? Tokens.number(parts.getLast().token()) : -1;
        if (kind < 0 || kind >= kinds.size()) {
            corruption = corruption.isEmpty() ? "no known kind" : corruption;
            return "packet";
        }
        readFields(kinds.get((int) kind).fields(), parts);
        return kinds.get((int) kind).name();
    }

    private void readFields(String fields, List<Field> parts) {
        for (Declaration field : DECLARATIONS.computeIfAbsent(fields, Formats::declarations)) {
            readValue(field.name, field.type, parts);
        }
    }

    private static List<Declaration> declarations(String fields) {
        return Arrays.stream(fields.split(", ", -1))
                .filter(field -> !field.isEmpty())
                .map(field -> field.split(": ", 2))
                .map(tokens -> new Declaration(tokens[0], tokens.length == 1 ? "number" : tokens[1]))
                .toList();
    }

    private void readValue(String name, String type, List<Field> parts) {
        int from = in.position();
        List<Field> inner = new ArrayList<>();
        try {
            if (corruption.isEmpty()) {
                String token = readTokenOrParts(type, inner);
                parts.add(new Field(name, type, token, inner, from, in.position()));
            }
        } catch (BufferUnderflowException e) {
            corruption = "too few bytes";
        }
    }

    /** Reads a scalar and returns its token, or adds the children of a list or group to {@code parts}. */
    private String readTokenOrParts(String type, List<Field> parts) {
        String itemType = LISTS.get(type);
        String groupFields = GROUPS.get(type);
        if (itemType != null || type.startsWith(OPTIONAL)) {
            for (long left = readVarint(); left != 0 && corruption.isEmpty(); left--) {
                readValue("", itemType != null ? itemType : type.substring(OPTIONAL.length()), parts);
            }
            return "";
        } else if (groupFields != null) {
            readGroup(type, groupFields, parts);
            return "";
        }
        return switch (type) {
            case "bytes" -> Tokens.hex(readBytes());
            case "text", "name" -> Tokens.escaped(readBytes());
            default -> Long.toUnsignedString(readVarint());
        };
    }

    private void readGroup(String type, String fields, List<Field> parts) {
        readFields(fields, parts);
        if (type.equals("entry")) {
            readKind(ENTRY_KINDS, parts);
        } else if (type.equals("base") && corruption.isEmpty()) {
            // A base ends with the snapshot's name, unless the index in its prefix is 0.
            Field snapshot = parts.get(1).parts().get(0);
            readFields(snapshot.tokenOf("index").equals("0") ? "" : "name: name", parts);
        }
    }

    private byte[] readBytes() {
        long length = readVarint();
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[(int) length];
        in.get(bytes);
        return bytes;
    }

    private long readVarint() {
        long number = 0;
        for (int shift = 0; shift < 63; shift += 7) {
            byte next = in.get();
            number |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return number;
            }
        }
        corruption = "a number of more than nine bytes";
        return 0;
    }

    /** The number of the packet kind with this name. */
    public static int packetKind(String name) {
        return PACKET_KINDS.stream().map(Layout::name).toList().indexOf(name);
    }

    public static byte[] varint(long number) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        long rest = number;
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            out.write((int) rest | 0x80);
        }
        out.write((int) rest);
        return out.toByteArray();
    }

    /** Returns a copy with a byte range replaced and the checksum recomputed. */
    public static byte[] splice(byte[] bytes, int from, int to, byte[] replacement) {
        return withChecksum(ByteBuffer.allocate(bytes.length - (to - from) + replacement.length)
                .put(bytes, 0, from)
                .put(replacement)
                .put(bytes, to, bytes.length - to)
                .array());
    }

    private static byte[] withChecksum(byte[] bytes) {
        int length = bytes.length - Integer.BYTES;
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return ByteBuffer.wrap(bytes.clone())
                .putInt(length, (int) crc.getValue())
                .array();
    }
}
