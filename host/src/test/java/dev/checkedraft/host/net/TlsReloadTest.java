package dev.checkedraft.host.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.Hosts;
import dev.checkedraft.host.RaftHost;
import dev.checkedraft.host.table.Assignments;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Certificate files that are replaced while a node runs. */
class TlsReloadTest {
    @TempDir
    Path directory;

    private final List<String> log = new CopyOnWriteArrayList<>();

    /** Each case replaces some files by those of another identity, and keeps their modification times. */
    @ParameterizedTest
    @CsvSource({
        "a.key, own/ca.pem, PKCS 8",
        "a.key, own/a.key, a.key does not work with a.pem",
        "a.pem, own/a.pem, a.key does not work with a.pem",
        "ca.pem, foreign/ca.pem, a.pem is not valid under ca.pem",
        "a.pem a.key, foreign/a.pem foreign/a.key, a.pem is not valid under ca.pem",
        "a.pem a.key, own/b.pem own/b.key, common name b"
    })
    void keepsTheWorkingIdentityAndLogsOnce(String files, String sources, String problem) throws Exception {
        TestAuthority authority = new TestAuthority();
        authority.issue(directory, "a");
        authority.issue(directory.resolve("own"), "a");
        authority.issue(directory.resolve("own"), "b");
        new TestAuthority().issue(directory.resolve("foreign"), "a");
        Tls tls = new Tls(directory, "a", log::add);
        SSLContext working = tls.context();
        Iterator<String> source = List.of(sources.split(" ")).iterator();
        for (String name : List.of(files.split(" "))) {
            Path file = directory.resolve(name);
            FileTime modified = Files.getLastModifiedTime(file);
            Files.setLastModifiedTime(
                    Files.write(file, Files.readAllBytes(directory.resolve(source.next()))), modified);
        }
        tls.reload();
        assertSame(working, tls.context());
        assertEquals(1, log.size(), log::toString);
        assertTrue(log.get(0).contains(problem), log::toString);

        authority.issue(directory, "a");
        assertNotEquals(working, tls.context());
    }

    @ParameterizedTest
    @CsvSource({"a.pem, a.key does not work with a.pem", "b.pem, common name b"})
    void checksKeyAndNameIfPeersHaveAnotherAuthority(String certificate, String problem) throws Exception {
        TestAuthority own = new TestAuthority();
        TestAuthority ofPeers = new TestAuthority();
        own.issue(directory, "a");
        own.issue(directory, "b");
        ofPeers.writeOwnCertificate(directory);
        Tls tls = new Tls(directory, "a", log::add);
        SSLContext working = tls.context();
        Files.write(directory.resolve("a.pem"), Files.readAllBytes(directory.resolve(certificate)));
        Files.write(directory.resolve("a.key"), Files.readAllBytes(directory.resolve("b.key")));
        assertSame(working, tls.context());
        assertTrue(log.get(0).contains(problem), log::toString);

        own.issue(directory, "a");
        ofPeers.writeOwnCertificate(directory);
        assertNotEquals(working, tls.context());
    }

    @Test
    @Tag("real-time") // waits for the supervisor's next check
    void nodeReportsABadFileWithoutANewConnection() throws Exception {
        new TestAuthority().issue(directory, "a");
        RaftHost host = RaftHost.builder("a", Map.of("a", "127.0.0.1:" + Hosts.freePort()), directory.resolve("data"))
                .tls(directory)
                .log(log::add)
                .start(new Assignments());
        try (host) {
            Files.delete(directory.resolve("a.key"));
            Hosts.await(() -> log.toString().contains("cannot reload " + directory.resolve("a.key")));
        }
    }
}
