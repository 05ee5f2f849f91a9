package dev.checkedraft.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.checkedraft.cluster.KvClient.KvResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the client against a server that replies with something other than a node's JSON. */
class KvClientTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final HttpClient http = KvClient.http();
    private HttpServer server;
    private String url;

    @BeforeEach
    void start() throws IOException {
        int port = FreePorts.members(1).get(0).httpPort();
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.start();
        url = "http://127.0.0.1:" + port;
    }

    @AfterEach
    void stop() {
        http.close();
        server.stop(0);
    }

    private void replyWith(String body) {
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            }
        });
    }

    @Test
    void truncatedReplyIsNoAnswer() throws InterruptedException {
        replyWith("{\"value\":\"a");
        assertNull(KvClient.getFrom(http, url, TIMEOUT));
    }

    @Test
    @Tag("real-time")
    void truncatedRepliesAreRetriedUntilTheDeadline() {
        replyWith("{\"value\":\"a");
        KvClient client = new KvClient(http, List.of(url), Duration.ofSeconds(2));
        IOException error = assertThrows(KvClient.NoAnswerException.class, () -> client.get("a"));
        assertTrue(String.valueOf(error.getMessage()).contains("expected JSON"), error::toString);
    }

    @Test
    void ignoresMistypedFieldsAndTrailingText() throws IOException, InterruptedException {
        replyWith("{\"changed\":{},\"value\":1,\"error\":{}} ok");
        KvResponse answer = new KvClient(http, List.of(url), TIMEOUT).get("a");
        assertFalse(answer.changed());
        assertNull(answer.value());
        assertEquals("", ClientCommand.refusal(answer).getMessage());
    }
}
