package dev.checkedraft.host.net;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The TLS contexts made from one version of a node's or client's three files. */
record TlsIdentity(String name, SslContext accepting, JdkSslContext connecting) {
    /** The number of steps of the in-memory test handshake: far more than it needs. */
    private static final int MAX_HANDSHAKE_STEPS = 50;

    private static final int BUFFER_BYTES = 1 << 17;

    /**
     * Reads the files of a node or client.
     *
     * @throws IllegalArgumentException if a file is missing or cannot be parsed
     */
    static TlsIdentity read(Path directory, String name) {
        File authority = file(directory, "ca.pem");
        return read(directory, name, builder -> builder.trustManager(authority));
    }

    private static TlsIdentity read(Path directory, String name, UnaryOperator<SslContextBuilder> trust) {
        File certificate = file(directory, name + ".pem");
        File key = file(directory, name + ".key");
        try {
            SslContextBuilder server =
                    SslContextBuilder.forServer(certificate, key).clientAuth(ClientAuth.REQUIRE);
            SslContextBuilder client = SslContextBuilder.forClient().keyManager(certificate, key);
            return new TlsIdentity(name, build(trust.apply(server)), (JdkSslContext) build(trust.apply(client)));
        } catch (IllegalArgumentException | IOException e) {
            throw new IllegalArgumentException(directory + ": expected certificates in ca.pem and " + name
                    + ".pem, and a key in " + name + ".key (RSA or EC, in PKCS 8): " + e.getMessage());
        }
    }

    private static SslContext build(SslContextBuilder builder) throws SSLException {
        return builder.sslProvider(SslProvider.JDK).protocols("TLSv1.3").build();
    }

    private static File file(Path directory, String name) {
        Path file = directory.resolve(name);
        if (!Files.isReadable(file)) {
            throw new IllegalArgumentException(
                    file + ": expected a readable file; raft certs creates test certificates");
        }
        return file.toFile();
    }

    /**
     * Turns off Netty 4.2's default host name verification. A peer is identified by its certificate's common name
     * instead.
     */
    static void skipHostNameCheck(SSLEngine client) {
        SSLParameters parameters = client.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("");
        client.setSSLParameters(parameters);
    }

    /**
     * Why any peer would reject these files, whichever authority it trusts, such as a wrong key or name; otherwise
     * null.
     */
    static @Nullable String problemUnderAnyAuthority(Path directory, String name) {
        // These contexts only shake hands with each other, in memory.
        return read(directory, name, builder -> builder.trustManager(InsecureTrustManagerFactory.INSTANCE))
                .problem();
    }

    /** Why a peer with the same {@code ca.pem} would reject this identity; null if it would not. */
    @Nullable
    String problem() {
        SSLEngine client = connecting.newEngine(ByteBufAllocator.DEFAULT);
        SSLEngine server = accepting.newEngine(ByteBufAllocator.DEFAULT);
        skipHostNameCheck(client);
        ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer ignored = ByteBuffer.allocate(BUFFER_BYTES);
        try {
            for (int step = 0; step < MAX_HANDSHAKE_STEPS; step++) {
                advance(client, toClient, toServer, ignored);
                advance(server, toServer, toClient, ignored);
            }
            String shown = Tls.peer(server);
            return shown.equals(name) ? null : name + ".pem has the common name " + shown + " instead of " + name;
        } catch (SSLException | RuntimeException e) { // the JDK throws either for a key that it cannot use
            return e instanceof SSLException rejected && e.getCause() instanceof CertificateException
                    ? name + ".pem is not valid under ca.pem: " + Tls.problem(rejected)
                    : name + ".key does not work with " + name + ".pem: " + e.getMessage();
        }
    }

    private static void advance(SSLEngine engine, ByteBuffer in, ByteBuffer out, ByteBuffer plain) throws SSLException {
        engine.unwrap(in.flip(), plain);
        in.compact();
        for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
            task.run();
        }
        engine.wrap(ByteBuffer.allocate(0), out);
    }
}
