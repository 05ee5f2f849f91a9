package dev.checkedraft.host.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.Hosts;
import dev.checkedraft.host.disk.NodeIdentity;
import dev.checkedraft.host.message.ClusterStamp;
import dev.checkedraft.host.message.Envelope;
import dev.checkedraft.host.message.PeerMessage.StateRequest;
import dev.checkedraft.host.replica.Input;
import dev.checkedraft.host.replica.Metrics;
import dev.checkedraft.host.replica.NodeSettings;
import dev.checkedraft.host.snapshot.MemoryLimits;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoopGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Mutual TLS between a sender, n1, and a receiver, n2. */
class PeersTlsTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    @TempDir
    Path directory;

    private final EventLoopGroup io = EventLoops.named("test");
    private final AtomicLong clock = new AtomicLong();
    private final List<Input> received = new CopyOnWriteArrayList<>();
    private final List<String> log = new CopyOnWriteArrayList<>();
    private final TestAuthority authority = new TestAuthority();
    private InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private Peers sender;

    PeersTlsTest() throws GeneralSecurityException {}

    @AfterEach
    void stop() {
        io.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private Tls tls(String name, TestAuthority issuer) throws Exception {
        issuer.issue(directory.resolve(name), name);
        authority.writeOwnCertificate(directory.resolve(name));
        return new Tls(directory.resolve(name), name);
    }

    private Peers peers(String id, Tls tls) {
        NodeSettings node = new NodeSettings(
                new NodeIdentity("c", id, IDS), IDS, 1, 100, MemoryLimits.of(1 << 30), false, true, false);
        HostOptions options = new HostOptions(
                node, Map.of("n1", address, "n2", address, "n3", address), address, directory, null, tls, log::add);
        ConnectionGuard guard = new ConnectionGuard(10, 1, () -> 0, new Metrics(), line -> log.add(id + " " + line));
        return new Peers(options, io, guard, new Metrics(), clock::get, new NameLookup(InetAddress::getAllByName));
    }

    private void start(Tls ofSender, Tls ofReceiver) throws InterruptedException {
        address = (InetSocketAddress) peers("n2", ofReceiver)
                .listen(address, received::add, stamp -> true, () -> {})
                .sync()
                .channel()
                .localAddress();
        sender = peers("n1", ofSender);
    }

    /** Keeps sending, as a node does, until a message arrives or a log line matches. */
    private void sendUntilDeliveredOr(Predicate<String> isRefusal) {
        Envelope message = new Envelope(new ClusterStamp(1, 0, 1), false, new StateRequest("n1", "n2", 1));
        Hosts.await(() -> {
            clock.addAndGet(NodeSettings.TICK.toNanos());
            io.submit(() -> sender.send(message)).syncUninterruptibly();
            return !received.isEmpty() || log.stream().anyMatch(isRefusal);
        });
    }

    private void assertRefused(String by, String problem) {
        sendUntilDeliveredOr(line -> line.startsWith(by) && line.contains(problem));
        assertEquals(List.of(), received);
    }

    @ParameterizedTest
    @CsvSource({"n1, n2", "n2, n1"})
    void foreignCertificateIsRefusedUntilItsFilesAreReplaced(String foreign, String refusing) throws Exception {
        Map<String, Tls> tls = Map.of(foreign, tls(foreign, new TestAuthority()), refusing, tls(refusing, authority));
        start(tls.get("n1"), tls.get("n2"));
        assertRefused(refusing, "a certificate of this cluster");
        io.submit(() -> {
                    authority.issue(directory.resolve(foreign), foreign);
                    return Files.setLastModifiedTime(
                            directory.resolve(foreign).resolve("ca.pem"), FileTime.fromMillis(0));
                })
                .sync();
        sendUntilDeliveredOr(line -> false);
    }

    @Test
    void nodeSendsOnlyInItsOwnName() throws Exception {
        start(tls("n3", authority), tls("n2", authority));
        assertRefused("n2", "expected a message from n3");
    }

    @Test
    void nothingIsSentToAnotherNodeAtThePeersAddress() throws Exception {
        start(tls("n1", authority), tls("n3", authority));
        assertRefused("n1", "expected the certificate of n2, found that of n3");
    }

    @Test
    void senderNeedsTls13AndACertificate() throws Exception {
        Tls tls = tls("n2", authority);
        SSLEngine accepting = tls.accept(ByteBufAllocator.DEFAULT).engine();
        assertTrue(accepting.getNeedClientAuth());
        assertEquals(List.of("TLSv1.3"), List.of(accepting.getEnabledProtocols()));
        start(null, tls);
        assertRefused("n2", "found no TLS");
    }

    @Test
    void eachFileIsReloadedOnceItIsComplete() throws Exception {
        Tls tls = tls("n1", authority);
        for (String name : List.of("ca.pem", "n1.pem", "n1.key")) {
            Path file = tls.directory().resolve(name);
            String whole = Files.readString(file);
            SSLContext before = tls.context();
            assertSame(before, tls.context());
            Files.delete(file);
            assertSame(before, tls.context());
            Files.setLastModifiedTime(Files.createFile(file), FileTime.fromMillis(0));
            assertSame(before, tls.context());
            Files.setLastModifiedTime(Files.writeString(file, whole), FileTime.fromMillis(0));
            assertNotEquals(before, tls.context(), name);
        }
    }
}
