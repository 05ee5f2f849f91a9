package dev.checkedraft.host.net;

import static java.security.cert.CertPathValidatorException.BasicReason.EXPIRED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.replica.Metrics;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.security.cert.CertPath;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

class ConnectionGuardTest {
    /** A broken connection is not logged. Any other exception is an internal error, which must be. */
    @Test
    void logsInternalErrorOnceAndCountsIt() {
        List<String> log = new ArrayList<>();
        Metrics metrics = new Metrics();
        ConnectionGuard guard = new ConnectionGuard(1, 1, () -> 0, metrics, log::add);
        EmbeddedChannel channel = new EmbeddedChannel();
        guard.failed(channel, new IOException("Connection reset by peer"));
        // As when a request takes too long, and the guard closes its connection.
        guard.failed(channel, new PrematureChannelClosureException("Channel closed while still aggregating message"));
        assertEquals(List.of(), log);
        guard.failed(channel, new IllegalStateException("unforeseen"));
        guard.failed(channel, new DecoderException(new IllegalStateException("again")));
        assertEquals(2, metrics.refusals("fault"));
        assertEquals(1, log.size());
        assertTrue(log.get(0).contains("java.lang.IllegalStateException: unforeseen"), log::toString);
        guard.failed(channel, new DecoderException(new IllegalStateException("maxPipelineDepth exceeded: 128")));
        assertEquals(1, metrics.refusals("requests"));
        assertTrue(log.get(1).contains("too many pipelined requests"), log::toString);
    }

    private static SslHandshakeCompletionEvent expired(String owner) throws IOException, CertificateException {
        CertificateFactory certificates = CertificateFactory.getInstance("X.509");
        try (InputStream pem = ConnectionGuardTest.class.getResourceAsStream(owner + ".pem")) {
            CertPath path = certificates.generateCertPath(List.of(certificates.generateCertificate(pem)));
            return new SslHandshakeCompletionEvent(new SSLException(
                    "failed", new CertPathValidatorException("validity check failed", null, path, 0, EXPIRED)));
        }
    }

    /** Each expired certificate is logged once, whoever else was refused before. */
    @Test
    void reportsOwnersOfExpiredCertificates() throws IOException, CertificateException {
        List<String> log = new ArrayList<>();
        Metrics metrics = new Metrics();
        ConnectionGuard guard = new ConnectionGuard(1, 1, () -> 0, metrics, log::add);
        EmbeddedChannel channel = new EmbeddedChannel();
        for (int day = 0; day < 2; day++) {
            guard.handshake(channel, new SslHandshakeCompletionEvent(new SSLHandshakeException("no certificate")));
            for (String owner : List.of("client", "n1", "n2")) {
                guard.handshake(channel, expired(owner));
            }
        }
        assertEquals(4, log.size(), log::toString);
        assertTrue(log.get(0).contains("no certificate"), log::toString);
        assertTrue(log.get(1).contains("the certificate of client has expired on 20"), log::toString);
        assertTrue(log.get(3).contains("the certificate of n2 has expired on 20"), log::toString);
        assertEquals(8, metrics.refusals("certificate"));
    }

    /** The messages are those that the JDK gave when a node and OpenSSL refused an expired certificate. */
    @Test
    void saysThatOwnCertificateIsRefused() {
        for (String message : List.of(
                "Received fatal alert: certificate_unknown",
                "Insufficient buffer remaining for AEAD cipher fragment (2). Needs to be more than tag size (16)")) {
            String problem = Tls.problem(new SSLHandshakeException(message));
            assertTrue(problem.startsWith("the other side refuses this node's certificate"), problem);
        }
        String other = "Received fatal alert: protocol_version";
        assertEquals(other, Tls.problem(new SSLHandshakeException(other)));
    }

    @Test
    void closesTheConnectionThatHasBeenIdleLongest() {
        ConnectionGuard guard = new ConnectionGuard(2, 1, () -> 0, new Metrics(), line -> {});
        List<EmbeddedChannel> channels =
                Stream.generate(EmbeddedChannel::new).limit(4).toList();
        guard.markIdle(channels.get(0));
        guard.markActive(channels.get(0));
        List.of(1, 2, 1, 3).forEach(k -> guard.markIdle(channels.get(k)));
        assertEquals(
                List.of(true, true, false, true),
                channels.stream().map(Channel::isOpen).toList());
    }

    @Test
    void closesConnectionsThatHaveExpiredOrAreAbandoned() throws Exception {
        AtomicLong clock = new AtomicLong();
        ConnectionGuard guard = new ConnectionGuard(9, 5, clock::get, new Metrics(), line -> {});
        EventLoopGroup io = EventLoops.named("test");
        BlockingQueue<Channel> accepted = new LinkedBlockingQueue<>();
        try (Socket old = new Socket();
                Socket young = new Socket()) {
            Channel port = guard.listen(io, "127.0.0.1", 0, pipeline -> accepted.add(pipeline.channel()))
                    .sync()
                    .channel();
            Channel last = null;
            for (Socket socket : List.of(old, young)) {
                socket.setSoTimeout(30_000);
                socket.connect(port.localAddress());
                last = accepted.take();
                io.submit(() -> clock.addAndGet(3_000_000_000L)).sync();
            }
            assertEquals(-1, old.getInputStream().read());
            assertTrue(io.submit(last::isOpen).get());
            guard.closeAbandoned();
            assertFalse(port.isOpen() || last.isOpen());
        } finally {
            io.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }
}
