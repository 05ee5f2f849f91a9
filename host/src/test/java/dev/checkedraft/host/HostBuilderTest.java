package dev.checkedraft.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.disk.NodeIdentity;
import dev.checkedraft.host.disk.TraceOptions;
import dev.checkedraft.host.net.HostOptions;
import dev.checkedraft.host.net.TestAuthority;
import dev.checkedraft.host.replica.NodeSettings;
import dev.checkedraft.host.snapshot.MemoryLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Each setting is checked, and reaches the node. No test here opens a socket. */
class HostBuilderTest {
    private static final Map<String, String> MEMBERS =
            Map.of("a", "127.0.0.1:1", "b", "[::1]:65535", "c", "localhost:3");

    /** Reserved for documentation. */
    private static final String NOT_LOOPBACK = "192.0.2.1:7";

    @TempDir
    Path data;

    private HostBuilder builder() {
        return RaftHost.builder("b", MEMBERS, data);
    }

    private static List<Boolean> flags(HostBuilder builder) {
        NodeSettings node = builder.options().node();
        return List.of(node.hasLeases(), node.isNewCluster(), node.repairs());
    }

    private static void assertRejected(String problem, Executable use) {
        String message = assertThrows(IllegalArgumentException.class, use).getMessage();
        assertTrue(message.contains(problem), message);
    }

    @Test
    void hasTheDocumentedDefaults() {
        HostOptions options = builder().options();
        assertEquals(
                new NodeIdentity("raft", "b", List.of("a", "b", "c")),
                options.node().owner());
        assertEquals(
                Duration.ofSeconds(5),
                NodeSettings.TICK.multipliedBy(options.node().timeoutTicks()));
        assertEquals(
                MemoryLimits.of(Runtime.getRuntime().maxMemory()),
                options.node().limits());
        assertEquals("/[0:0:0:0:0:0:0:1]:65535", options.listenOn().toString());
        assertTrue(options.members().get("c").isUnresolved(), "a name is resolved for each connection");
        assertNull(options.trace());
    }

    @Test
    void eachFlagSetsOnlyItself() {
        assertEquals(List.of(false, false, false), flags(builder()));
        assertEquals(List.of(true, false, false), flags(builder().leases()));
        assertEquals(List.of(false, true, false), flags(builder().assumeNoNodeHasRun()));
        assertEquals(List.of(false, false, true), flags(builder().repairRows()));
    }

    @Test
    void passesItsSettingsOn() {
        HostOptions options = builder()
                .clusterName("jobs")
                .firstVoters(List.of("c", "a", "c"))
                .listenOn("127.0.0.1:9")
                .requestTimeout(Duration.ofMillis(1500))
                .memory(256 << 20)
                .trace(1000)
                .options();
        assertEquals(
                new NodeIdentity("jobs", "b", List.of("a", "c")), options.node().owner());
        assertEquals(List.of("a", "b", "c"), options.node().nodes());
        assertEquals(9, options.listenOn().getPort());
        assertEquals(30, options.node().timeoutTicks());
        assertEquals(80 << 20, options.node().limits().rowBytes());
        assertEquals(new TraceOptions(64 << 20, 1000, true), options.trace());
        assertEquals(
                Integer.MAX_VALUE,
                builder()
                        .requestTimeout(Duration.ofDays(10_000))
                        .options()
                        .node()
                        .timeoutTicks());
        assertEquals(0, builder().memory(8 << 20).options().node().limits().rowBytes());
    }

    @Test
    void eachStartGetsANewNumber() {
        HostBuilder builder = builder();
        assertEquals(
                40,
                Stream.generate(() -> builder.options().node().start())
                        .limit(40)
                        .filter(start -> start >= 0)
                        .distinct()
                        .count());
    }

    @Test
    void otherAddressesThanLoopbackNeedTls() throws Exception {
        new TestAuthority().issue(data, "a");
        for (HostBuilder builder : List.of(
                RaftHost.builder("a", MEMBERS, data).listenOn(NOT_LOOPBACK),
                RaftHost.builder("a", MEMBERS, data).listenOn("0.0.0.0:1"),
                RaftHost.builder("a", Map.of("a", "127.0.0.1:1", "b", NOT_LOOPBACK), data))) {
            assertRejected("expected a loopback address", builder::options);
            assertNotNull(builder.tls(data).options().tls());
        }
    }

    @Test
    void rejectsValuesOutOfRange() {
        for (String name : List.of("", ".", "..", "a,b", "a;b", "a/b", "a b", "x".repeat(65))) {
            assertRejected("expected a name", () -> RaftHost.builder(name, Map.of(name, "127.0.0.1:1"), data));
            assertRejected("expected a name", () -> builder().firstVoters(List.of(name)));
            assertRejected("expected a name", () -> RaftHost.restore(data, data, List.of(name), new Tally()));
        }
        builder().firstVoters(List.of("x".repeat(64), "A_.-9"));
        for (String address : List.of("127.0.0.1", "127.0.0.1:0", "127.0.0.1:65536", "::1:5", "localhost:1/")) {
            assertRejected("expected HOST:PORT", () -> builder().listenOn(address));
        }
        assertRejected("expected one of the nodes", () -> RaftHost.builder("d", MEMBERS, data));
        assertRejected("at least one initial voter", () -> builder().firstVoters(List.of()));
        assertRejected("requestTimeout", () -> builder().requestTimeout(Duration.ofMillis(999)));
        assertRejected("memory", () -> builder().memory((8 << 20) - 1));
        assertRejected("trace", () -> builder().trace(0));
        assertRejected("ca.pem: expected a readable file", builder().tls(data)::options);
    }
}
