package dev.checkedraft.host.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TlsNameTest {
    @ParameterizedTest
    @ValueSource(strings = {"n1", "n1,CN=Computers,DC=corp"})
    void nodeIsNamedByTheMostSpecificCommonName(String subject, @TempDir Path directory)
            throws IOException, GeneralSecurityException {
        new TestAuthority().issue(directory, subject);
        try (InputStream pem = Files.newInputStream(directory.resolve(subject + ".pem"))) {
            Certificate certificate = CertificateFactory.getInstance("X.509").generateCertificate(pem);
            assertEquals("n1", Tls.name((X509Certificate) certificate));
        }
    }
}
