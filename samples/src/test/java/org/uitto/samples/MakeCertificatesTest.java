package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.samples.Certificates.Outcome;

/**
 * {@code config/make-certificates} leaves a consistent set of files whatever the folder held before, or fails with the
 * reason.
 */
@Timeout(120)
class MakeCertificatesTest {
    @TempDir
    private Path temporary = Path.of("");

    private Path folder() {
        return temporary.resolve("tls");
    }

    private void make(Object... arguments) throws IOException, InterruptedException {
        Outcome outcome = Certificates.make(Certificates.PASSWORD, arguments);
        assertEquals(0, outcome.exitCode(), outcome.output());
    }

    private Map<String, String> files() throws IOException {
        Map<String, String> contents = new TreeMap<>();
        if (Files.isDirectory(folder())) {
            try (Stream<Path> files = Files.list(folder())) {
                for (Path file : files.toList()) {
                    contents.put(file.getFileName().toString(), HexFormat.of().formatHex(Files.readAllBytes(file)));
                }
            }
        }
        return contents;
    }

    private Certificate certificate(String store, String alias) throws IOException, GeneralSecurityException {
        KeyStore opened = KeyStore.getInstance(folder().resolve(store).toFile(), Certificates.PASSWORD.toCharArray());
        return opened.getCertificate(alias);
    }

    private void assertSignedByCa(String... names) throws IOException, GeneralSecurityException {
        Certificate authority = certificate("trust.p12", "ca");
        for (String name : names) {
            certificate(name + ".p12", "node").verify(authority.getPublicKey());
        }
    }

    @Test
    void anInvalidPasswordCreatesNoFiles() throws Exception {
        for (String password : List.of("", "abc", "pässwörd")) {
            Outcome outcome = Certificates.make(password, folder(), "a");

            assertEquals(1, outcome.exitCode(), outcome.output());
            assertTrue(outcome.output().contains("UITTO_TLS_PASSWORD"), outcome.output());
            assertFalse(Files.exists(folder()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ca", "CA", "trust", "a/b", "a b", "-a", ""})
    void rejectsReservedAndInvalidNames(String name) throws Exception {
        Outcome outcome = Certificates.make(Certificates.PASSWORD, folder(), "a", name);

        assertEquals(1, outcome.exitCode(), outcome.output());
        assertFalse(Files.exists(folder()));
    }

    @Tag("thorough")
    @Test
    void recreatesMissingFiles() throws Exception {
        make(folder(), "a");
        for (String lost : List.of("trust.p12", "ca.crt")) {
            Files.delete(folder().resolve(lost));

            make(folder(), "a");

            assertSignedByCa("a");
        }
    }

    @Tag("thorough")
    @Test
    void rejectsAWrongPasswordOrAMissingCaKey() throws Exception {
        make(folder());
        assertRefused("another-one", "trust.p12 cannot be opened with the password");
        Files.delete(folder().resolve("ca.key"));
        assertRefused(Certificates.PASSWORD, "not the CA's key, ca.key");
    }

    @Tag("thorough")
    @Test
    void refusesToSignWithAnUntrustedCa() throws Exception {
        make(folder());
        Path other = temporary.resolve("other");
        make(other);
        for (String file : List.of("trust.p12", "ca.crt")) {
            Files.copy(other.resolve(file), folder().resolve(file), StandardCopyOption.REPLACE_EXISTING);
            assertRefused(Certificates.PASSWORD, "do not belong to the same CA");
        }

        Files.copy(other.resolve("ca.key"), folder().resolve("ca.key"), StandardCopyOption.REPLACE_EXISTING);
        make(folder(), "a");
        assertSignedByCa("a");
    }

    private void assertRefused(String password, String reason) throws IOException, InterruptedException {
        Map<String, String> before = files();

        Outcome outcome = Certificates.make(password, folder(), "a");

        assertEquals(1, outcome.exitCode(), outcome.output());
        assertTrue(outcome.output().contains(reason), outcome.output());
        assertEquals(before, files());
    }

    @Tag("thorough")
    @Test
    void renewsOnlyNamedCertificatesAndListsExpiry() throws Exception {
        make("--days", "20", folder(), "a", "b");
        Certificate first = certificate("a.p12", "node");
        Certificate other = certificate("b.p12", "node");

        make("--renew", folder(), "a");
        Outcome listed = Certificates.make(Certificates.PASSWORD, folder(), "a", "b");

        assertNotEquals(first, certificate("a.p12", "node"));
        assertEquals(other, certificate("b.p12", "node"));
        assertSignedByCa("a", "b");
        assertTrue(listed.output().contains("a.p12, for a: exists, expires"), listed.output());
        assertTrue(listed.output().contains("b.p12, for b: exists, due for --renew, expires"), listed.output());
    }
}
