package org.uitto.tools.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import org.uitto.internal.testing.Programs;
import org.uitto.tools.commandline.SettingsRefused;

@Timeout(120)
@SuppressWarnings("NullAway.Init") // Set by JUnit.
class ServerTlsTest {
    private static final String EC_KEY = "openssl ecparam -name prime256v1 -genkey -out key";
    private static final String CERTIFY = "openssl req -x509 -key key -out crt -subj /CN=first -days 100";

    @TempDir
    private Path folder;

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({
        "openssl genrsa -traditional -out key 2048",
        "openssl genrsa -out key 2048",
        EC_KEY,
        "openssl ecparam -name secp521r1 -genkey -noout -out key",
        "openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-384 -out key",
        "openssl genpkey -algorithm ed25519 -out key"
    })
    void readsEachKeyFormatFromAFileThatAlsoHoldsTheCertificate(String generate) throws Exception {
        run(generate, CERTIFY, "cat key >> crt", "cp crt key");

        assertEquals("CN=first", load().context().getSubjectX500Principal().getName());
    }

    @ParameterizedTest
    @CsvSource({
        "rm crt, tls.cert-file: there is no file",
        "cp key crt, contains no certificate in PEM format",
        "sed -i 3d crt, contains a corrupt certificate",
        "cp crt key, contains no private key",
        EC_KEY + ", is not the private key of the certificate CN=first",
        "openssl genrsa -traditional -out key 1024, is not the private key of the certificate CN=first",
        "openssl ec -in key -aes128 -passout pass:secret -out new; mv new key, is encrypted",
        "openssl pkey -in key -aes128 -passout pass:secret -out new; mv new key, is encrypted"
    })
    void explainsAnUnusableFile(String damage, String expected) throws Exception {
        run(EC_KEY, CERTIFY, damage);

        String message =
                String.valueOf(assertThrows(SettingsRefused.class, this::load).getMessage());

        assertTrue(message.contains(expected), message);
    }

    @Test
    void keepsTheOldKeysUntilBothFilesAreRenewedAndWarnsOfExpiry() throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger(ServerTls.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
        try {
            run(EC_KEY, CERTIFY);
            ServerTls<X509Certificate> tls = load();
            run(EC_KEY);
            X509Certificate before = tls.context();
            assertEquals("CN=first", before.getSubjectX500Principal().getName());

            run("openssl req -x509 -key key -out new -subj /CN=second -days 3", "mv new crt");
            await().until(() -> !tls.context().equals(before));

            assertEquals("CN=second", tls.context().getSubjectX500Principal().getName());
            assertSame(tls.context(), tls.context());
            List<String> lines =
                    log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
            assertEquals(2, lines.size(), lines::toString);
            assertTrue(lines.get(0).contains("the previous keys stay in use"), lines::toString);
            assertTrue(lines.get(1).contains("(tls.cert-file) expires in "), lines::toString);
        } finally {
            logger.detachAppender(log);
        }
    }

    private ServerTls<X509Certificate> load() {
        Map<String, String> settings = Map.of(
                "tls.cert-file", folder.resolve("crt").toString(),
                "tls.key-file", folder.resolve("key").toString(),
                "tls.trusted-ca-file", "");
        return ServerTls.of(ConfigFactory.parseMap(settings), "tls", (_, chain, _) -> chain.getFirst())
                .orElseThrow();
    }

    private void run(String... commands) throws Exception {
        Programs.assumeOpenSsl();
        Process shell = new ProcessBuilder("sh", "-ec", String.join("\n", commands))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, shell.waitFor(), output);
    }
}
