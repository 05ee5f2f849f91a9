package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Field;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.Tokens;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Builds and edits packets without a sending server. Packets and names are encoded as protocol tokens. */
final class ForgedPackets {
    private static final int PACKET_FORMAT = 1;

    private ForgedPackets() {}

    static String withSender(String packet, String sender) {
        return withField(packet, "from", encodeName(sender));
    }

    static String withNumber(String packet, String name, long number) {
        return withField(packet, name, Formats.varint(number));
    }

    private static String withField(String packet, String name, byte[] value) {
        byte[] bytes = Tokens.bytes(packet);
        Field field = Formats.read(bytes).part(name);
        return Tokens.hex(Formats.splice(bytes, field.from(), field.to(), value));
    }

    /** A response that accepts or rejects a request, as a correct peer might; null if the packet is not a request. */
    static @Nullable String responseTo(Field request, boolean accepts) {
        long flag = accepts ? 1 : 0;
        return switch (request.name()) {
            case "PreVote", "Vote" -> response(request, request.name() + "Response", flag);
            case "NamedVote" ->
                response(
                        request,
                        "NamedVoteResponse",
                        flag,
                        request.number("lastLogIndex"),
                        request.number("lastLogTerm"));
            case "Append" -> {
                long matchIndex = accepts ? lastIndex(request) : request.number("prevLogIndex") / 2;
                yield response(request, "AppendResponse", flag, matchIndex, request.number("attempt"));
            }
            case "Install", "UseSnapshot" ->
                accepts
                        ? response(request, "AppendResponse", flag, lastIndex(request), /* attempt */ 0)
                        : response(request, "HasSnapshot", lastIndex(request));
            case "Confirm" -> {
                long promise = accepts ? request.number("promise") : 0;
                yield response(request, "ConfirmResponse", request.number("round"), request.number("stamp"), promise);
            }
            default -> null;
        };
    }

    /** The last log index that a packet covers; -1 if it is not about the log. */
    static long lastIndex(Field packet) {
        return switch (packet.name()) {
            case "Append" ->
                packet.number("prevLogIndex") + packet.part("entries").parts().size();
            case "Install", "UseSnapshot" -> packet.part("snapshot").number("index");
            default -> -1;
        };
    }

    /** A packet of this kind from the request's recipient to its sender, in the request's term. */
    static String response(Field request, String kind, long... numbers) {
        return packet(
                request.number("cluster"),
                request.number("term"),
                request.tokenOf("to"),
                request.tokenOf("from"),
                kind,
                numbers);
    }

    static String packet(long cluster, long term, String from, String to, String kind, long... numbers) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(PACKET_FORMAT);
        out.writeBytes(Formats.varint(cluster));
        out.writeBytes(Formats.varint(term));
        out.writeBytes(encodeName(from));
        out.writeBytes(encodeName(to));
        out.writeBytes(Formats.varint(Formats.packetKind(kind)));
        for (long number : numbers) {
            out.writeBytes(Formats.varint(number));
        }
        return withChecksum(out);
    }

    /** Appends the checksum and returns the bytes in hex. */
    static String withChecksum(ByteArrayOutputStream out) {
        return Tokens.hex(Formats.splice(new byte[Integer.BYTES], 0, 0, out.toByteArray()));
    }

    static byte[] encodeName(String token) {
        byte[] text = Tokens.name(token).getBytes(StandardCharsets.UTF_8);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(Formats.varint(text.length));
        out.writeBytes(text);
        return out.toByteArray();
    }
}
