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
        return with(packet, "from", name(sender));
    }

    static String withTerm(String packet, long term) {
        return with(packet, "term", Formats.encoded(term));
    }

    static String withAttempt(String response, long attempt) {
        return with(response, "attempt", Formats.encoded(attempt));
    }

    private static String with(String packet, String name, byte[] value) {
        byte[] bytes = Tokens.bytes(packet);
        Field field = Formats.read(bytes).part(name);
        return Tokens.hex(Formats.replaced(bytes, field.from(), field.to(), value));
    }

    /** A plausible response to a request; null if the packet is not a request. */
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
                long previous = request.number("prevLogIndex");
                long match =
                        accepts ? previous + request.part("entries").parts().size() : previous / 2;
                yield response(request, "AppendResponse", flag, match, request.number("attempt"));
            }
            case "Install", "UseSnapshot" -> {
                long index = request.part("snapshot").number("index");
                yield accepts
                        ? response(request, "AppendResponse", flag, index, 0)
                        : response(request, "HasSnapshot", index);
            }
            case "Confirm" -> {
                long promise = accepts ? request.number("promise") : 0;
                yield response(request, "ConfirmResponse", request.number("round"), request.number("stamp"), promise);
            }
            default -> null;
        };
    }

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
        out.writeBytes(Formats.encoded(cluster));
        out.writeBytes(Formats.encoded(term));
        out.writeBytes(name(from));
        out.writeBytes(name(to));
        out.writeBytes(Formats.encoded(Formats.packetKind(kind)));
        for (long number : numbers) {
            out.writeBytes(Formats.encoded(number));
        }
        return withChecksum(out);
    }

    /** Appends the checksum and returns the bytes in hex. */
    static String withChecksum(ByteArrayOutputStream out) {
        return Tokens.hex(Formats.replaced(new byte[Integer.BYTES], 0, 0, out.toByteArray()));
    }

    static byte[] name(String token) {
        byte[] text = Tokens.name(token).getBytes(StandardCharsets.UTF_8);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(Formats.encoded(text.length));
        out.writeBytes(text);
        return out.toByteArray();
    }
}
