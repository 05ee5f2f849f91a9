package dev.checkedraft.embedded;

import static dev.checkedraft.embedded.Lab.names;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.server.Packet;
import dev.checkedraft.server.RaftServer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** The bytes of packets and records. */
class CodecTest {
    private static final Path GOLDEN = Path.of("src", "test", "resources", "server-formats-1.txt");

    /** A packet of each kind, and the records of a server with a snapshot, a vote, a promise and each kind of entry. */
    private record Samples(Map<String, byte[]> packets, List<byte[]> records) {}

    private static Samples samples() {
        Lab lab = new Lab("abc", 10);
        lab.await("a", lab.propose("a", "x"));
        lab.host("a").compact();
        names("de").forEach(lab::add);
        lab.propose("a", "");
        lab.await("a", lab.server("a").changeVoters(names("ade")));
        lab.await("a", lab.server("a").transferLeadership("d"));
        Map<String, byte[]> packets = new TreeMap<>();
        for (Packet packet : lab.sent) {
            assertEquals(packet, Packet.decode(packet.encode()));
            packets.merge(kind(packet), packet.encode(), (one, other) -> one.length >= other.length ? one : other);
        }
        assertEquals(10, packets.size());
        return new Samples(packets, lab.host("a").records);
    }

    private static String kind(Packet packet) {
        return packet.toString().split(" ", -1)[0];
    }

    /** The file is never rewritten: a later format gets a new one. */
    @Test
    void bytesOfFirstVersionStayReadable() throws IOException {
        List<byte[]> records = new ArrayList<>();
        for (String line : Files.readAllLines(GOLDEN)) {
            String[] words = line.split(" ", -1);
            byte[] bytes = HexFormat.of().parseHex(words[1]);
            if (words[0].equals("record")) {
                records.add(bytes);
            } else {
                assertEquals(words[0], kind(Packet.decode(bytes)));
                assertArrayEquals(bytes, Packet.decode(bytes).encode());
            }
        }
        assertEquals(
                "a: FOLLOWER in term 2, leader null, voters [a, d, e], log after 2 up to 6, committed 2",
                start(records).status().toString());
    }

    private static RaftServer start(List<byte[]> records) {
        return RaftServer.builder("a", names("abc"))
                .leases(() -> 0, Duration.ZERO, Duration.ZERO)
                .start(records, 0);
    }

    @Test
    void anyDamageIsNoticed() {
        for (byte[] bytes : samples().packets().values()) {
            for (int bit = 0; bit < 8 * bytes.length; bit++) {
                byte[] flipped = bytes.clone();
                flipped[bit / 8] ^= (byte) (1 << bit % 8);
                byte[] cut = Arrays.copyOf(bytes, bit / 8);
                assertThrows(IllegalArgumentException.class, () -> Packet.decode(flipped));
                assertThrows(IllegalArgumentException.class, () -> Packet.decode(cut));
            }
        }
    }

    @Test
    void laterVersionIsNamedAsSuch() {
        byte[] bytes = samples().packets().get("Vote");
        bytes[0] = 2;
        String message = assertThrows(IllegalArgumentException.class, () -> Packet.decode(withChecksum(bytes)))
                .getMessage();
        assertTrue(message.contains("expected format 1, found 2"), message);
    }

    /** With a right checksum, so that the decoder is reached. */
    @Test
    void mutatedPacketsAreReadOrRefused() {
        List<byte[]> packets = List.copyOf(samples().packets().values());
        int read = 0;
        for (int seed = 0; seed < 20_000; seed++) {
            byte[] bytes = mutated(packets.get(seed % packets.size()), new Random(seed));
            Packet packet;
            try {
                packet = Packet.decode(bytes);
            } catch (IllegalArgumentException refused) {
                continue;
            } catch (RuntimeException | OutOfMemoryError e) {
                throw new AssertionError("seed " + seed, e);
            }
            read++;
            assertEquals(packet, Packet.decode(packet.encode()), "seed " + seed);
        }
        assertTrue(read > 1_000 && read < 19_000, "read: " + read);
    }

    @Test
    void mutatedRecordsAreReadOrRefused() {
        List<byte[]> saved = samples().records();
        int read = 0;
        for (int seed = 0; seed < 10_000; seed++) {
            List<byte[]> records = new ArrayList<>(saved);
            int which = seed % records.size();
            records.set(which, mutated(records.get(which), new Random(seed)));
            try {
                RaftServer server = start(records);
                server.campaign();
                server.takeOutput().record();
                server.status();
                read++;
            } catch (IllegalArgumentException refused) {
                assertNotNull(refused.getMessage());
            } catch (RuntimeException | OutOfMemoryError e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        assertTrue(read > 100 && read < 9_000, "read: " + read);
    }

    private static byte[] mutated(byte[] original, Random random) {
        random.nextInt();
        int at = 1 + random.nextInt(original.length - 5);
        byte[] inserted = new byte[random.nextInt(4) == 0 ? random.nextInt(12) : 1];
        for (int k = 0; k < inserted.length; k++) {
            inserted[k] =
                    (byte) (random.nextBoolean() ? random.nextInt(4) : random.nextBoolean() ? -1 : random.nextInt());
        }
        int after = Math.min(at + random.nextInt(3), original.length - 4);
        ByteBuffer bytes = ByteBuffer.allocate(at + inserted.length + original.length - after);
        return withChecksum(bytes.put(original, 0, at)
                .put(inserted)
                .put(original, after, original.length - after)
                .array());
    }

    private static byte[] withChecksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, bytes.length - 4);
        return ByteBuffer.wrap(bytes)
                .putInt(bytes.length - 4, (int) crc.getValue())
                .array();
    }
}
