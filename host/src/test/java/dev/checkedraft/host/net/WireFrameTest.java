package dev.checkedraft.host.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.SplitMix64;
import dev.checkedraft.core.Voters;
import dev.checkedraft.host.message.ClusterStamp;
import dev.checkedraft.host.message.Envelope;
import dev.checkedraft.host.message.PeerMessage;
import dev.checkedraft.host.message.PeerMessage.Forward;
import dev.checkedraft.host.message.PeerMessage.HasState;
import dev.checkedraft.host.message.PeerMessage.NoState;
import dev.checkedraft.host.message.PeerMessage.Outvoted;
import dev.checkedraft.host.message.PeerMessage.RaftPacket;
import dev.checkedraft.host.message.PeerMessage.Reply;
import dev.checkedraft.host.message.PeerMessage.SnapshotPart;
import dev.checkedraft.host.message.PeerMessage.SnapshotProbe;
import dev.checkedraft.host.message.PeerMessage.SnapshotTaken;
import dev.checkedraft.host.message.PeerMessage.StateDigest;
import dev.checkedraft.host.message.PeerMessage.StateRequest;
import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.host.service.Table;
import dev.checkedraft.host.table.Proposal;
import dev.checkedraft.host.table.RequestId;
import dev.checkedraft.host.table.Result;
import dev.checkedraft.server.Output;
import dev.checkedraft.server.Packet;
import dev.checkedraft.server.RaftServer;
import dev.checkedraft.server.ServerBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class WireFrameTest {
    private static final RequestId ID = new RequestId(5, 6);
    private static final Packet VOTE;
    private static final Packet SNAPSHOT;

    static {
        // a leads with the vote of b, and has a snapshot that b lacks.
        ServerBuilder builder = RaftServer.builder("a", List.of("a", "b"));
        Snapshot snapshot = new Snapshot(5, 1, Voters.of(List.of("a", "b")));
        RaftServer a = builder.open(builder.create(new DurableState(new HardState(1, null), snapshot, List.of())), 5);

        ServerBuilder other = RaftServer.builder("b", List.of("a", "b"));
        RaftServer b = other.open(other.create(), 0);
        List<Packet> sent = new ArrayList<>();
        for (int tick = 0; tick < 100; tick++) {
            a.tick();
            pass(a, b, sent);
            pass(b, a, sent);
        }
        VOTE = sent.get(0);
        SNAPSHOT = sent.stream()
                .filter(packet -> packet.snapshot() != null)
                .findFirst()
                .orElseThrow();
    }

    private static void pass(RaftServer from, RaftServer to, List<Packet> sent) {
        Output output = from.takeOutput();
        if (output.save() != null) {
            from.saved(output.save());
        }
        if (output.wantsSnapshot()) {
            from.offerSnapshot(output.appliedIndex(), "rows");
        }
        sent.addAll(output.packets());
        output.packets().stream().filter(packet -> packet.snapshot() == null).forEach(to::receive);
    }

    private static final List<PeerMessage> MESSAGES = List.of(
            new RaftPacket(VOTE),
            new Forward(
                    "a",
                    "b",
                    1,
                    ID,
                    2,
                    900,
                    true,
                    Proposal.write(3, 4, "é € 😀 \0").entry(ID, 35)),
            new Forward("a", "b", 1, ID, 2, 900, false, ""),
            new Reply("a", "b", 1, ID, Result.done("€")),
            new Reply("a", "b", 1, ID, Result.failed(Reason.FULL, "why")),
            new SnapshotPart("a", "b", 1, 5, SNAPSHOT, 3, List.of(Map.entry("k", "€"), Map.entry("", "")), false),
            new SnapshotPart("a", "b", -1, 5, null, 0, List.of(), true),
            new SnapshotTaken("a", "b", 1, 2, 3),
            new SnapshotProbe("a", "b", 1, 2),
            new HasState("a", "b", 1, true),
            new StateDigest("a", "b", 1, Long.MIN_VALUE),
            new PeerMessage.DigestRequest("a", "b", 1, 2),
            new Outvoted("a", "b", 1, -1),
            new StateRequest("a", "b", -7),
            new NoState("a", "b", 1, 2));

    /** A frame without its length. */
    private static byte[] bytes(PeerMessage message) {
        ByteBuf frame =
                new WireFrame("c", new Envelope(new ClusterStamp(7, 8, 9), true, message)).writeTo(Unpooled.buffer());
        assertEquals(frame.readableBytes() - Integer.BYTES, frame.readInt());
        return ByteBufUtil.getBytes(frame);
    }

    /** Puts the right checksum at the end, so that the parser reads what precedes it. */
    private static byte[] sealed(byte[] frame) {
        int end = frame.length - Integer.BYTES;
        CRC32C sum = new CRC32C();
        sum.update(frame, 0, end);
        return ByteBuffer.wrap(frame).putInt(end, (int) sum.getValue()).array();
    }

    private static WireFrame parse(byte[] frame) throws WireFrame.RefusedException {
        return WireFrame.parse(Unpooled.wrappedBuffer(frame));
    }

    private static void assertRefused(byte[] frame, String problem) {
        Exception e = assertThrows(WireFrame.RefusedException.class, () -> parse(frame));
        assertTrue(e.getMessage().contains(problem), e::getMessage);
    }

    @Test
    void readsEachKindOfMessageBack() throws WireFrame.RefusedException {
        for (PeerMessage message : MESSAGES) {
            assertEquals(
                    new WireFrame("c", new Envelope(new ClusterStamp(7, 8, 9), true, message)), parse(bytes(message)));
        }
        assertEquals(
                Set.of(PeerMessage.class.getPermittedSubclasses()),
                MESSAGES.stream().map(Object::getClass).collect(Collectors.toSet()));
    }

    /** Other nodes of this version send and expect these bytes. */
    @Test
    void keepsFormatOfFrame() {
        String fields = "03 01 00000001 63 0000000000000007 0000000000000008 0000000000000009"
                + " 08 00000001 61 00000001 62 0000000000000001 0000000000000002 00000000";
        assertArrayEquals(sealed(HexFormat.of().parseHex(fields.replace(" ", ""))), bytes(new NoState("a", "b", 1, 2)));
    }

    @Test
    void noticesEachChangedBitAndEachEarlyEnd() {
        for (PeerMessage message : MESSAGES) {
            byte[] whole = bytes(message);
            for (int bit = 0; bit < 8 * whole.length; bit++) {
                byte[] changed = whole.clone();
                changed[bit / 8] ^= (byte) (1 << bit % 8);
                assertRefused(changed, bit < 8 ? "run the same version" : "damaged");
            }
            for (int length = 0; length < whole.length; length++) {
                byte[] shorter = Arrays.copyOf(whole, length);
                assertRefused(length < Integer.BYTES ? shorter : sealed(shorter), "expected");
            }
            assertRefused(sealed(Arrays.copyOf(whole, whole.length + 1)), "expected the end of the frame");
        }
    }

    @Test
    void refusesMessagesThatNoNodeSends() {
        assertRefused(bytes(new RaftPacket(SNAPSHOT)), "to arrive in a snapshot chunk");
        assertRefused(bytes(new SnapshotPart("a", "b", 1, 5, VOTE, 0, List.of(), true)), "sender and recipient");
        assertRefused(bytes(new SnapshotPart("c", "b", 1, 5, SNAPSHOT, 0, List.of(), true)), "sender and recipient");
        assertRefused(bytes(new SnapshotPart("a", "c", 1, 5, SNAPSHOT, 0, List.of(), true)), "sender and recipient");
        assertRefused(bytes(new SnapshotTaken("a", "b", 1, 0, -1)), "not below 0");
        Map<String, String> entries = Map.of(
                "@5.6.z drop",
                "write, session, open or expire",
                "@5.7.z write x",
                "the same request ID",
                "{\"op\":\"session\"}",
                "the same request ID",
                "@5.6.z write " + "x".repeat(Table.MAX_LENGTH + 1),
                "a shorter command");
        entries.forEach(
                (entry, problem) -> assertRefused(bytes(new Forward("a", "b", 1, ID, 2, 900, true, entry)), problem));
    }

    @Test
    void mutatedFramesAreReadOrRefused() throws WireFrame.RefusedException {
        List<byte[]> frames = MESSAGES.stream().map(WireFrameTest::bytes).toList();
        int refused = 0;
        for (int seed = 0; seed < 4_000; seed++) {
            Random random = new Random(SplitMix64.mix(seed));
            byte[] frame = frames.get(random.nextInt(frames.size())).clone();
            for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
                int[] values = {0, 1, 0x7f, 0xff, random.nextInt(10), random.nextInt(256)};
                frame[random.nextInt(frame.length)] = (byte) values[random.nextInt(values.length)];
            }
            WireFrame read;
            try {
                read = parse(sealed(frame));
            } catch (WireFrame.RefusedException e) {
                refused++;
                continue;
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
            if (read != null) {
                PeerMessage message = read.envelope().message();
                assertEquals(message, parse(bytes(message)).envelope().message(), "seed " + seed);
            }
        }
        assertTrue(refused > 1_000 && refused < 3_600, refused + " refused");
    }

    @Test
    void skipsKindsAndToleratesReasonsOfLaterReleases() throws WireFrame.RefusedException {
        byte[] frame = bytes(new Reply("a", "b", 1, ID, Result.failed(Reason.FULL, "why")));
        frame[new String(frame, StandardCharsets.ISO_8859_1).indexOf("FULL")] = 'D';
        assertEquals(
                new Reply("a", "b", 1, ID, Result.failed(Reason.UNKNOWN, "why")),
                parse(sealed(frame)).envelope().message());
        int kindAt = 2 + Integer.BYTES + "c".length() + 3 * Long.BYTES;
        for (int kind : List.of(12, 127, 255)) {
            frame[kindAt] = (byte) kind;
            assertNull(parse(sealed(frame)));
        }
    }

    @Test
    void carriesTheLongestCommandEveryReasonAndTheUntracedFlag() {
        String longest = "€".repeat(Table.MAX_LENGTH);
        List<PeerMessage> messages = new ArrayList<>(List.of(new HasState("a", "b", Long.MAX_VALUE, false)));
        for (Proposal proposal :
                List.of(Proposal.write(longest), Proposal.write(3, 4, longest), Proposal.expireSessions(0))) {
            messages.add(
                    new Forward("a", "b", 1L << 40, ID, 1L << 41, Integer.MAX_VALUE, true, proposal.entry(ID, 35)));
        }
        for (Reason reason : Reason.values()) {
            messages.add(new Reply("a", "b", 1, ID, Result.failed(reason, "")));
        }
        messages.forEach(message -> Frames.checkedLength(new Envelope(new ClusterStamp(-7, 0, 0), false, message)));
    }
}
