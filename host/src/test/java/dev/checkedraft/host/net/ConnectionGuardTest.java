package dev.checkedraft.host.net;

import static java.security.cert.CertPathValidatorException.BasicReason.EXPIRED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.replica.Metrics;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.io.InputStream;
import java.security.cert.CertPath;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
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
        assertTrue(log.get(1).contains("expected fewer requests before the first is answered"), log::toString);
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
}
