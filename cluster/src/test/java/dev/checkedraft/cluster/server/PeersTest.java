package dev.checkedraft.cluster.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.cluster.FreePorts;
import dev.checkedraft.host.replica.Input;
import dev.checkedraft.host.replica.Metrics;
import dev.checkedraft.core.Message;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the connections between nodes. */
@Tag("real-time") // sockets
class PeersTest {
    private final EventLoopGroup io = new NioEventLoopGroup(1);

    private final AtomicLong clock = new AtomicLong();

    private Peers peers(String id, List<Member> members) {
        return peers(id, members, InetAddress::getByName);
    }

    private Peers peers(String id, List<Member> members, NameLookup.HostResolver names) {
        Metrics metrics = new Metrics();
        ConnectionGuard guard = new ConnectionGuard(1, 1, () -> 0, metrics, line -> {});
        Node.Options options = TestNodes.options(id, "c", members, Path.of("none"), 0, null);
        return new Peers(options, io, guard, metrics, clock::get, new NameLookup(names));
    }

    @AfterEach
    void stop() {
        io.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    /**
     * Followers first send each other messages once a leader has failed: if those were lost, the election would fail.
     */
    @Test
    void deliversFirstMessage() throws IOException, InterruptedException {
        List<Member> members = FreePorts.members(2);
        Input.PeerMessage vote = new Input.RaftMessage(new Message.RequestVoteResponse(1, "n1", "n2", true), 7);
        BlockingQueue<Input> inputs = new LinkedBlockingQueue<>();
        peers("n2", members).listen(members.get(1), inputs::add).sync();
        Peers sender = peers("n1", members);
        io.submit(() -> sender.send(vote)).sync();
        assertEquals(vote, inputs.poll(30, TimeUnit.SECONDS));
    }

    private static Input.PeerMessage vote(long term) {
        return new Input.RaftMessage(new Message.RequestVote(term, "n1", "n2", 0, 0), 0);
    }

    private static byte[] next(Socket connection) throws IOException {
        connection.setSoTimeout(30_000);
        DataInputStream in = new DataInputStream(connection.getInputStream());
        return in.readNBytes(in.readInt());
    }

    /** After packets were lost for a while, a connection looks intact, but carries nothing for as long again. */
    @Test
    void replacesConnectionToSilentPeer() throws Exception {
        List<Member> members = FreePorts.members(2);
        try (ServerSocket peer = new ServerSocket(members.get(1).peerPort(), 5, InetAddress.getLoopbackAddress())) {
            peer.setSoTimeout(30_000);
            Peers sender = peers("n1", members);
            io.submit(() -> sender.send(vote(1))).sync();
            try (Socket first = peer.accept()) {
                assertEquals(vote(1), WireFrame.parse(next(first)).message());
                clock.addAndGet(Peers.SILENCE_NANOS);
                io.submit(() -> sender.send(vote(2))).sync();
                assertEquals(vote(2), WireFrame.parse(next(first)).message());
                clock.incrementAndGet();
                io.submit(() -> sender.send(vote(3))).sync();
                assertEquals(-1, first.getInputStream().read());
                try (Socket second = peer.accept()) {
                    assertEquals(vote(3), WireFrame.parse(next(second)).message());
                }
            }
        }
    }

    /** The peer's messages arrive all the time, but do not show whether it receives any. */
    @Test
    void replacesConnectionIfPeerReconnects() throws Exception {
        List<Member> members = FreePorts.members(2);
        BlockingQueue<Input> inputs = new LinkedBlockingQueue<>();
        Input.PeerMessage question = new Input.RaftMessage(new Message.RequestVote(1, "n2", "n1", 0, 0), 0);
        try (ServerSocket peer = new ServerSocket(members.get(1).peerPort(), 5, InetAddress.getLoopbackAddress())) {
            peer.setSoTimeout(30_000);
            Peers node = peers("n1", members);
            node.listen(members.get(0), inputs::add).sync();
            io.submit(() -> node.send(vote(1))).sync();
            try (Socket first = peer.accept()) {
                assertEquals(vote(1), WireFrame.parse(next(first)).message());
                for (int count = 1; count <= 2; count++) {
                    // From now on, the node's messages are lost, although it hears the peer on this connection.
                    try (Socket connection = new Socket(
                            InetAddress.getLoopbackAddress(), members.get(0).peerPort())) {
                        clock.addAndGet(Peers.SILENCE_NANOS);
                        write(connection, question);
                        assertEquals(question, inputs.poll(30, TimeUnit.SECONDS));
                    }
                }
                io.submit(() -> node.send(vote(2))).sync();
                assertEquals(-1, first.getInputStream().read());
                try (Socket second = peer.accept()) {
                    assertEquals(vote(2), WireFrame.parse(next(second)).message());
                }
            }
        }
    }

    private static void write(Socket connection, Input.PeerMessage message) throws IOException {
        byte[] frame = new WireFrame("c", true, message).encoded();
        DataOutputStream out = new DataOutputStream(connection.getOutputStream());
        out.writeInt(frame.length);
        out.write(frame);
        out.flush();
    }

    /** Otherwise, heartbeats and clients would wait for a name server, too. */
    @Test
    void resolvesNamesWithoutBlocking() throws Exception {
        List<Member> members = new ArrayList<>(FreePorts.members(2));
        Member named = members.get(1);
        BlockingQueue<Input> inputs = new LinkedBlockingQueue<>();
        peers("n2", members).listen(named, inputs::add).sync();
        members.set(1, new Member("n2", "peer.example", named.peerPort(), named.httpPort()));
        CountDownLatch answer = new CountDownLatch(1);
        Peers sender = peers("n1", members, host -> {
            try {
                assertTrue(answer.await(60, TimeUnit.SECONDS));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return InetAddress.getLoopbackAddress();
        });
        io.submit(() -> sender.send(vote(1))).sync();
        assertTrue(io.submit(() -> {}).await(30, TimeUnit.SECONDS));
        answer.countDown();
        assertEquals(vote(1), inputs.poll(30, TimeUnit.SECONDS));
    }
}
