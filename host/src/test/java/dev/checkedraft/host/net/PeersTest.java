package dev.checkedraft.host.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.Hosts;
import dev.checkedraft.host.disk.NodeIdentity;
import dev.checkedraft.host.message.ClusterStamp;
import dev.checkedraft.host.message.Envelope;
import dev.checkedraft.host.message.PeerMessage;
import dev.checkedraft.host.message.PeerMessage.Forward;
import dev.checkedraft.host.message.PeerMessage.Reply;
import dev.checkedraft.host.message.PeerMessage.StateRequest;
import dev.checkedraft.host.replica.Input;
import dev.checkedraft.host.replica.Metrics;
import dev.checkedraft.host.replica.NodeSettings;
import dev.checkedraft.host.snapshot.MemoryLimits;
import dev.checkedraft.host.table.RequestId;
import dev.checkedraft.host.table.Result;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the connections between nodes. */
class PeersTest {
    private static final ClusterStamp STAMP = new ClusterStamp(1, 0, 1);
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final EventLoopGroup io = EventLoops.named("test");

    private final Metrics metrics = new Metrics();
    private final AtomicLong clock = new AtomicLong(-1L << 50);

    /** Where n2 listens, unless a test says otherwise. */
    private final ServerSocket peer = new ServerSocket(0, 5, LOOPBACK);

    private final BlockingQueue<Input> inputs = new LinkedBlockingQueue<>();

    private final List<String> log = new CopyOnWriteArrayList<>();
    private final Semaphore drained = new Semaphore(0);

    PeersTest() throws IOException {
        peer.setSoTimeout(30_000);
    }

    private Peers peers(String id, int otherPort) {
        return peers(id, new InetSocketAddress(LOOPBACK, otherPort), InetAddress::getAllByName);
    }

    /** The connections of n1 or n2, which reaches the other at this address. */
    private Peers peers(String id, InetSocketAddress other, NameLookup.HostResolver names) {
        ConnectionGuard guard = new ConnectionGuard(1, 1, () -> 0, metrics, line -> {});
        List<String> ids = List.of("n1", "n2");
        NodeSettings node = new NodeSettings(
                new NodeIdentity("c", id, ids), ids, 1, 100, MemoryLimits.of(1 << 30), false, true, false);
        Map<String, InetSocketAddress> members = Map.of(id.equals("n1") ? "n2" : "n1", other);
        HostOptions options = new HostOptions(node, members, other, Path.of("none"), null, null, log::add);
        return new Peers(options, io, guard, metrics, clock::get, new NameLookup(names));
    }

    /** Returns the port. */
    private int listen(Peers node) throws InterruptedException {
        Channel port = node.listen(new InetSocketAddress(LOOPBACK, 0), inputs::add, STAMP::equals, drained::release)
                .sync()
                .channel();
        return ((InetSocketAddress) port.localAddress()).getPort();
    }

    @AfterEach
    void stop() throws IOException {
        peer.close();
        io.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    /**
     * Followers first send each other messages once a leader has failed: if those were lost, the election would fail.
     */
    @Test
    void deliversFirstMessage() throws InterruptedException {
        Peers sender = peers("n1", listen(peers("n2", peer.getLocalPort())));
        io.submit(() -> sender.send(stamped(message(1)))).sync();
        assertEquals(new Input.Received(stamped(message(1))), inputs.poll(30, TimeUnit.SECONDS));
    }

    /** These wait for the end of the sender's turn, but a new connection is ready only after that. */
    @Test
    void deliversFirstMessageIfItIsRequest() throws InterruptedException {
        Peers sender = peers("n1", listen(peers("n2", peer.getLocalPort())));
        Forward read = new Forward("n1", "n2", 1, new RequestId(1, 1), 1, 900, false, "question");
        io.submit(() -> {
                    sender.send(stamped(read));
                    sender.flush();
                })
                .sync();
        assertEquals(new Input.Received(stamped(read)), inputs.poll(30, TimeUnit.SECONDS));
    }

    private static Envelope stamped(PeerMessage message) {
        return new Envelope(STAMP, true, message);
    }

    private static PeerMessage message(long number) {
        return new StateRequest("n1", "n2", number);
    }

    private static PeerMessage next(Socket connection) throws IOException, WireFrame.RefusedException {
        connection.setSoTimeout(30_000);
        DataInputStream in = new DataInputStream(connection.getInputStream());
        return WireFrame.parse(Unpooled.wrappedBuffer(in.readNBytes(in.readInt())))
                .envelope()
                .message();
    }

    /** After packets were lost for a while, a connection looks intact, but carries nothing for as long again. */
    @Test
    void replacesConnectionToSilentPeer() throws Exception {
        Peers sender = peers("n1", peer.getLocalPort());
        io.submit(() -> sender.send(stamped(message(1)))).sync();
        try (Socket first = peer.accept()) {
            assertEquals(message(1), next(first));
            clock.addAndGet(Peers.SILENCE_NANOS);
            io.submit(() -> sender.send(stamped(message(2)))).sync();
            assertEquals(message(2), next(first));
            clock.incrementAndGet();
            io.submit(() -> sender.send(stamped(message(3)))).sync();
            assertEquals(-1, first.getInputStream().read());
            try (Socket second = peer.accept()) {
                assertEquals(message(3), next(second));
            }
        }
    }

    /** The peer's messages arrive all the time, but do not show whether it receives any. */
    @Test
    void replacesConnectionIfPeerReconnects() throws Exception {
        PeerMessage question = new StateRequest("n2", "n1", 1);
        Peers node = peers("n1", peer.getLocalPort());
        int port = listen(node);
        io.submit(() -> node.send(stamped(message(1)))).sync();
        try (Socket first = peer.accept()) {
            assertEquals(message(1), next(first));
            for (int count = 1; count <= 2; count++) {
                // From now on, the node's messages are lost, although it hears the peer on this connection.
                try (Socket connection = new Socket(LOOPBACK, port)) {
                    clock.addAndGet(Peers.SILENCE_NANOS);
                    write(connection, question);
                    assertEquals(new Input.Received(stamped(question)), inputs.poll(30, TimeUnit.SECONDS));
                }
            }
            io.submit(() -> node.send(stamped(message(2)))).sync();
            assertEquals(-1, first.getInputStream().read());
            try (Socket second = peer.accept()) {
                assertEquals(message(2), next(second));
            }
        }
    }

    private static void write(Socket connection, PeerMessage message) throws IOException {
        connection
                .getOutputStream()
                .write(ByteBufUtil.getBytes(new WireFrame("c", stamped(message)).writeTo(Unpooled.buffer())));
    }

    /** Otherwise, heartbeats and clients would wait for a name server, too. */
    @Test
    void resolvesNamesWithoutBlocking() throws Exception {
        InetSocketAddress named =
                InetSocketAddress.createUnresolved("peer.example", listen(peers("n2", peer.getLocalPort())));
        CountDownLatch answer = new CountDownLatch(1);
        Peers sender = peers("n1", named, host -> {
            try {
                assertTrue(answer.await(60, TimeUnit.SECONDS));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return new InetAddress[] {LOOPBACK};
        });
        io.submit(() -> sender.send(stamped(message(1)))).sync();
        assertTrue(io.submit(() -> {}).await(30, TimeUnit.SECONDS));
        answer.countDown();
        assertEquals(new Input.Received(stamped(message(1))), inputs.poll(30, TimeUnit.SECONDS));
    }

    private static byte[] frame(String cluster, ClusterStamp stamp, String from, String to) {
        Envelope envelope = new Envelope(stamp, true, new StateRequest(from, to, 1));
        return ByteBufUtil.getBytes(new WireFrame(cluster, envelope).writeTo(Unpooled.buffer()));
    }

    @Test
    void rejectsOtherClusterNameSenderAndReceiver() throws Exception {
        int port = listen(peers("n2", peer.getLocalPort()));
        for (byte[] frame :
                List.of(frame("d", STAMP, "n1", "n2"), frame("c", STAMP, "n3", "n2"), frame("c", STAMP, "n1", "n3"))) {
            try (Socket connection = new Socket(LOOPBACK, port)) {
                connection.setSoTimeout(30_000);
                connection.getOutputStream().write(frame);
                assertEquals(-1, connection.getInputStream().read());
            }
        }
        assertNull(inputs.poll());
    }

    @Test
    void connectionSurvivesUnknownKindAndNamesakeFromOtherCluster() throws Exception {
        int port = listen(peers("n2", peer.getLocalPort()));
        byte[] unknown = frame("c", STAMP, "n1", "n2");
        unknown[2 * Integer.BYTES + 2 + "c".length() + 3 * Long.BYTES] = 100;
        CRC32C sum = new CRC32C();
        sum.update(unknown, Integer.BYTES, unknown.length - 2 * Integer.BYTES);
        ByteBuffer.wrap(unknown).putInt(unknown.length - Integer.BYTES, (int) sum.getValue());
        try (Socket own = new Socket(LOOPBACK, port)) {
            own.getOutputStream().write(unknown);
            write(own, message(1));
            assertEquals(new Input.Received(stamped(message(1))), inputs.poll(30, TimeUnit.SECONDS));
            try (Socket stranger = new Socket(LOOPBACK, port)) {
                stranger.getOutputStream().write(frame("c", new ClusterStamp(1, 0, 2), "n1", "n2"));
                assertNotNull(inputs.poll(30, TimeUnit.SECONDS));
            }
            write(own, message(2));
            assertEquals(new Input.Received(stamped(message(2))), inputs.poll(30, TimeUnit.SECONDS));
        }
    }

    @Test
    void peerThatDoesNotReadGetsABoundedQueueAndEachCongestionEnds() throws Exception {
        Peers sender = peers("n1", peer.getLocalPort());
        listen(sender);
        Envelope large = stamped(new Reply("n1", "n2", 1, new RequestId(1, 1), Result.done("x".repeat(60_000))));
        assertFalse(sender.isCongested("n2") || sender.isCongested("unknown"));
        send(sender, 1);
        try (Socket connection = peer.accept()) {
            assertEquals(message(1), next(connection));
            for (int round = 0; round < 2; round++) {
                assertFalse(io.submit(() -> sender.isCongested("n2")).get());
                assertTrue(io.submit(() -> {
                            Collections.nCopies(20, large).forEach(sender::send);
                            return sender.isCongested("n2");
                        })
                        .get());
                for (int k = 0; k < 20; k++) {
                    assertEquals(large.message(), next(connection));
                }
                assertTrue(drained.tryAcquire(30, TimeUnit.SECONDS));
            }
            assertEquals(0, metrics.dropped.sum());
            io.submit(() -> Collections.nCopies(1000, large).forEach(sender::send))
                    .sync();
            assertTrue(io.submit(() -> sender.isCongested("n2")).get());
            assertTrue(metrics.dropped.sum() > 0);
        }
    }

    private void send(Peers sender, long number) {
        io.submit(() -> sender.send(stamped(message(number)))).syncUninterruptibly();
    }

    /** The peer's second connection comes so early that it is only the answer to this node's. */
    @Test
    void keepsConnectionToPeerThatAnswers() throws Exception {
        Peers node = peers("n1", peer.getLocalPort());
        int port = listen(node);
        send(node, 0);
        try (Socket outbound = peer.accept();
                Socket old = new Socket(LOOPBACK, port)) {
            assertEquals(message(0), next(outbound));
            answer(old);
            try (Socket inbound = new Socket(LOOPBACK, port)) {
                for (int number = 1; number <= 3; number++) {
                    answer(inbound);
                    clock.addAndGet(2 * Peers.SILENCE_NANOS);
                    send(node, number);
                    assertEquals(message(number), next(outbound));
                }
            }
            old.setSoTimeout(30_000);
            assertEquals(-1, old.getInputStream().read());
        }
    }

    private void answer(Socket connection) throws IOException, InterruptedException {
        write(connection, new StateRequest("n2", "n1", 1));
        assertNotNull(inputs.poll(30, TimeUnit.SECONDS));
    }

    @Test
    void reconnectsAfterAFailedLookupAndAfterThePeerHasClosed() throws Exception {
        AtomicInteger lookups = new AtomicInteger();
        Peers sender = peers("n1", InetSocketAddress.createUnresolved("peer.example", peer.getLocalPort()), host -> {
            if (lookups.incrementAndGet() == 1) {
                throw new UnknownHostException(host);
            }
            return new InetAddress[] {LOOPBACK};
        });
        send(sender, 1);
        for (int attempt : List.of(2, 3)) {
            clock.addAndGet(NodeSettings.TICK.toNanos());
            Hosts.await(() -> {
                send(sender, 1);
                return lookups.get() == attempt;
            });
            try (Socket connection = peer.accept()) {
                assertEquals(message(1), next(connection));
            }
        }
    }

    @Test
    void onlyTheLastMessageWaitsForTheConnection() throws Exception {
        Peers sender = peers("n1", peer.getLocalPort());
        io.submit(() -> Stream.of(message(1), message(2), new StateRequest("n1", "unknown", 3))
                        .map(PeersTest::stamped)
                        .forEach(sender::send))
                .sync();
        try (Socket connection = peer.accept()) {
            assertEquals(message(2), next(connection));
        }
        assertEquals(1, metrics.dropped.sum());
    }

    @Test
    void takesTheLongestFrameAndNoLongerOne() throws Exception {
        Function<String, PeerMessage> reply = text -> new Reply("n1", "n2", 1, new RequestId(1, 1), Result.done(text));
        PeerMessage longest = reply.apply(
                "x".repeat(WireFrame.MAX_BYTES + Integer.BYTES - Frames.checkedLength(stamped(reply.apply("")))));
        try (Socket connection = new Socket(LOOPBACK, listen(peers("n2", peer.getLocalPort())))) {
            connection.setSoTimeout(30_000);
            write(connection, longest);
            assertNotNull(inputs.poll(30, TimeUnit.SECONDS));
            new DataOutputStream(connection.getOutputStream()).writeInt(WireFrame.MAX_BYTES + 1);
            assertEquals(-1, connection.getInputStream().read());
        }
        assertEquals(1, metrics.refusals("size"));
    }

    @Test
    void triesEachAddressOfANameAndLogsWhyOneFails() throws Exception {
        InetAddress unused = InetAddress.getByAddress(new byte[] {127, 0, 0, 2});
        InetSocketAddress named =
                InetSocketAddress.createUnresolved("peer.example", listen(peers("n2", peer.getLocalPort())));
        Peers sender = peers(
                "n1", named, host -> log.isEmpty() ? new InetAddress[] {unused} : new InetAddress[] {unused, LOOPBACK});
        Hosts.await(() -> {
            clock.addAndGet(TimeUnit.SECONDS.toNanos(1));
            send(sender, 1);
            return !inputs.isEmpty();
        });
        assertEquals(1, log.size(), log::toString);
        assertTrue(log.get(0).startsWith("cannot connect to n2 at 127.0.0.2:" + named.getPort()), log::toString);
    }
}
