package dev.checkedraft.cluster.server;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.cluster.CertsCommand;
import dev.checkedraft.cluster.FreePorts;
import dev.checkedraft.cluster.KvClient;
import dev.checkedraft.host.net.Tls;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a cluster with TLS: it works, and refuses peers and clients without the right certificate. */
@Tag("real-time") // nodes with their threads and sockets
class TlsTest {
    private static final long HIGH_TERM = 1_000_000;

    @TempDir
    static Path directory;

    private static final List<Node> NODES = new ArrayList<>();
    private static final List<String> LOG = new CopyOnWriteArrayList<>();
    private static List<Member> members = List.of();

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        members = FreePorts.members(2);
        CertsCommand.make(directory.resolve("tls"), members);
        CertsCommand.make(directory.resolve("foreign"), members);
        for (Member member : members) {
            Tls tls = certificate(member.id());
            NODES.add(TestNodes.start(
                    TestNodes.options(member.id(), "c", members, directory.resolve(member.id()), 0, tls), LOG::add));
        }
    }

    @AfterAll
    static void stop() throws IOException {
        for (Node node : NODES) {
            node.close();
        }
    }

    /** Safari requires this of every server. */
    @Test
    void createsServerCertificateForAtMost825Days() throws Exception {
        try (InputStream pem = Files.newInputStream(directory.resolve("tls/n1.pem"))) {
            X509Certificate shown =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);
            String serverAuth = "1.3.6.1.5.5.7.3.1";
            assertTrue(shown.getExtendedKeyUsage().contains(serverAuth), shown::toString);
            Duration valid = Duration.between(
                    shown.getNotBefore().toInstant(), shown.getNotAfter().toInstant());
            assertTrue(valid.compareTo(Duration.ofDays(825)) <= 0, valid::toString);
        }
    }

    /** Java's key stores treat such names as equal. */
    @Test
    void refusesNamesThatDifferOnlyInCase() {
        Path folder = directory.resolve("names");
        for (String other : List.of("N1", "n1", "CA", "Client")) {
            List<Member> same = List.of(new Member("n1", "localhost", 1, 2), new Member(other, "localhost", 3, 4));
            IllegalArgumentException refused =
                    assertThrows(IllegalArgumentException.class, () -> CertsCommand.make(folder, same));
            assertTrue(String.valueOf(refused.getMessage()).startsWith(other + ": "), refused.getMessage());
        }
        assertFalse(Files.exists(folder));
    }

    private static Tls certificate(String name) {
        return new Tls(directory.resolve("tls"), name);
    }

    /** Returns a context that trusts the cluster, but has a certificate of another authority or none. */
    private static SSLContext foreignContext(boolean hasCertificate) throws SSLException {
        SslContextBuilder builder = SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(directory.resolve("tls/ca.pem").toFile());
        if (hasCertificate) {
            builder.keyManager(
                    directory.resolve("foreign/client.pem").toFile(),
                    directory.resolve("foreign/client.key").toFile());
        }
        return ((JdkSslContext) builder.build()).context();
    }

    private static String url(Member member) {
        return member.url().replace("http:", "https:");
    }

    private static void assertServes() throws IOException, InterruptedException {
        HttpClient http = KvClient.http(certificate(Tls.CLIENT));
        List<String> urls = members.stream().map(TlsTest::url).toList();
        KvClient client = new KvClient(http, urls, Duration.ofSeconds(60));
        client.put("a", "1");
        assertEquals("1", client.get("a").value());
        assertTrue(NODES.get(0).status().server().term() < HIGH_TERM);
    }

    private static long refused(String reason) throws IOException, InterruptedException {
        HttpRequest metrics = HttpRequest.newBuilder(URI.create(url(members.get(0)) + "/metrics"))
                .build();
        return KvClient.http(certificate(Tls.CLIENT))
                .send(metrics, HttpResponse.BodyHandlers.ofString())
                .body()
                .lines()
                .filter(line -> line.startsWith("raft_refused_total{reason=\"" + reason + "\"} "))
                .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)))
                .sum();
    }

    /** Sends n1 a vote request, and waits until n1 has closed the connection. */
    private static void assertRefused(SSLContext context, String from) throws IOException {
        byte[] frame = TestNodes.requestForVote("c", from, "n1", HIGH_TERM);
        try (Socket socket = context.getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), members.get(0).peerPort())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(frame);
            assertEquals(-1, socket.getInputStream().read());
        } catch (SSLException e) {
            assertTrue(String.valueOf(e.getMessage()).contains("certificate"), e::toString);
        } catch (java.net.SocketException e) {
            assertTrue(String.valueOf(e.getMessage()).matches(".*([Rr]eset|[Bb]roken pipe).*"), e::toString);
        }
    }

    private static List<String> certificateProblems() {
        return LOG.stream()
                .filter(line -> line.contains("expected TLS with a certificate of this cluster"))
                .toList();
    }

    @Test
    void refusesPeerWithoutValidCertificate() throws IOException, InterruptedException {
        long before = refused("certificate");
        assertRefused(foreignContext(false), "n2");
        assertRefused(foreignContext(true), "n2");
        List<String> logged = certificateProblems();
        assertTrue(logged.size() >= 2, LOG::toString);
        // Each problem is logged once.
        assertRefused(foreignContext(false), "n2");
        assertRefused(foreignContext(true), "n2");
        assertEquals(before + 4, refused("certificate"));
        assertEquals(logged, certificateProblems());
        assertServes();
    }

    @Test
    void refusesPeerWithCertificateOfOtherName() throws IOException, InterruptedException {
        long before = refused("sender");
        assertRefused(certificate(Tls.CLIENT).context(), "n2");
        assertRefused(certificate("n1").context(), "n2");
        assertEquals(before + 2, refused("sender"));
        assertServes();
    }

    @Test
    void refusesClientWithoutCertificate() throws IOException, InterruptedException {
        HttpClient none =
                HttpClient.newBuilder().sslContext(foreignContext(false)).build();
        URI secure = URI.create(url(members.get(0)) + "/status");
        assertThrows(
                IOException.class,
                () -> none.send(HttpRequest.newBuilder(secure).build(), HttpResponse.BodyHandlers.ofString()));
        URI plain = URI.create(members.get(0).url() + "/status");
        HttpResponse<String> response =
                none.send(HttpRequest.newBuilder(plain).build(), HttpResponse.BodyHandlers.ofString());
        assertEquals("{\"error\":\"expected https\"}\n", response.body());
        assertServes();
    }

    /** The first request of a write opens a session. If that is refused, the client has to report why. */
    @Test
    void reportsRefusalToWriterWithoutTls() throws IOException, InterruptedException {
        KvClient plain = new KvClient(KvClient.http(), List.of(members.get(0).url()), Duration.ofSeconds(60));
        KvClient.KvResponse answer = plain.put("a", "2");
        assertEquals(400, answer.status());
        assertEquals("expected https", answer.body().path("error").asString());
    }

    /** Certificates expire. If all nodes had to restart for new ones, the cluster would have no quorum meanwhile. */
    @Test
    void reloadsCertificates() throws IOException, InterruptedException {
        Path renewed = directory.resolve("renewed");
        Files.createDirectory(renewed);
        for (String from : List.of("tls", "foreign")) {
            for (String file : List.of("ca.pem", "n1.pem", "n1.key", "client.pem", "client.key")) {
                Files.copy(directory.resolve(from).resolve(file), renewed.resolve(file), REPLACE_EXISTING);
                Files.setLastModifiedTime(renewed.resolve(file), FileTime.fromMillis(from.length()));
            }
            if (from.equals("tls")) {
                Member self = FreePorts.members(1).get(0);
                Tls tls = new Tls(renewed, "n1");
                NODES.add(TestNodes.start(TestNodes.options("n1", "c", List.of(self), renewed, 0, tls), LOG::add));
                members = List.of(members.get(0), members.get(1), self);
            }
            HttpRequest status = HttpRequest.newBuilder(URI.create(url(members.get(2)) + "/status"))
                    .build();
            for (String other : List.of("tls", "foreign")) {
                HttpClient client = KvClient.http(new Tls(directory.resolve(other), Tls.CLIENT));
                if (other.equals(from)) {
                    assertEquals(
                            200,
                            client.send(status, HttpResponse.BodyHandlers.ofString())
                                    .statusCode());
                } else {
                    assertThrows(IOException.class, () -> client.send(status, HttpResponse.BodyHandlers.ofString()));
                }
            }
        }
        members = members.subList(0, 2);
    }

    /** One node's page sends requests to the others, for which the browser must use its certificate, too. */
    @Test
    void servesPageThatMayQueryOtherNodes() throws IOException, InterruptedException {
        HttpClient http = KvClient.http(certificate(Tls.CLIENT));
        String page = url(members.get(0));
        HttpRequest root = HttpRequest.newBuilder(URI.create(page + "/")).build();
        assertTrue(http.send(root, HttpResponse.BodyHandlers.ofString()).body().startsWith("<!doctype html>"));
        HttpRequest status = HttpRequest.newBuilder(URI.create(url(members.get(1)) + "/status"))
                .header("Origin", page)
                .build();
        HttpResponse<String> response = http.send(status, HttpResponse.BodyHandlers.ofString());
        assertTrue(response.body().contains("\"nodes\":{\"n1\":\"" + page + "\""), response::body);
        assertEquals(Optional.of(page), response.headers().firstValue("Access-Control-Allow-Origin"));
        assertEquals(Optional.of("true"), response.headers().firstValue("Access-Control-Allow-Credentials"));
    }

    /**
     * The node at a peer's address must have that peer's name. With certificates, a node may listen on all addresses.
     */
    @Test
    void sendsNothingToPeerWithOtherName() throws IOException, InterruptedException {
        Member impostor = members.get(0);
        Member own = FreePorts.members(1).get(0);
        List<Member> wrong = List.of(
                new Member("n2", "0.0.0.0", own.peerPort(), own.httpPort()),
                new Member("n3", impostor.host(), impostor.peerPort(), impostor.httpPort()));
        List<String> log = new CopyOnWriteArrayList<>();
        Tls tls = certificate("n2");
        Node node =
                TestNodes.start(TestNodes.options("n2", "c", wrong, directory.resolve("elsewhere"), 0, tls), log::add);
        for (int k = 0; log.stream().noneMatch(line -> line.contains("found that of n1")) && k < 600; k++) {
            Thread.sleep(50);
        }
        node.close();
        assertTrue(log.stream().anyMatch(line -> line.contains("expected the certificate of n3")), log::toString);
    }
}
