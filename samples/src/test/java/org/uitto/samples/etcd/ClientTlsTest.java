package org.uitto.samples.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.uitto.internal.testing.Waiting.await;

import com.typesafe.config.ConfigFactory;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.internal.testing.ClientCertificates;
import org.uitto.internal.testing.DebianEtcd;
import org.uitto.internal.testing.Etcdctl;
import org.uitto.tools.server.LoopbackPorts;

/** Client authentication with mutual TLS. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // Set before the first test.
@Tag("thorough")
class ClientTlsTest {
    private static final ByteSequence KEY = ByteSequence.from("colour", UTF_8);
    private static final Pattern EXPIRY = Pattern.compile(
            "uitto_service_certificate_end_seconds\\{cluster=\"[^\"]*\",node=\"default\",service=\"etcd\"} (\\S+)");

    private final String web = "127.0.0.1:" + LoopbackPorts.one();
    private Path folder;
    private ClientCertificates certificates;
    private EmbeddedEtcd etcd;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException, InterruptedException {
        folder = temporary;
        certificates = ClientCertificates.make(folder);
        var tls = ConfigFactory.parseString("uitto-etcd.auth { client-cert-auth = on, bcrypt-cost = 4 }")
                .withFallback(ConfigFactory.parseMap(Map.of("uitto-web.addresses.default", web)))
                .withFallback(ConfigFactory.parseMap(certificates.settings("uitto-etcd")));
        etcd = EmbeddedEtcd.start(
                tls.withFallback(EmbeddedEtcd.single(folder.resolve("data"))), EmbeddedEtcd.LOOPBACK, 0);
    }

    @AfterAll
    void stop() {
        if (etcd != null) { // Null if the tests are skipped.
            etcd.close();
        }
    }

    private ClientBuilder client() {
        return Client.builder().endpoints(etcd.endpoint());
    }

    @Test
    void acceptsAClientWithACertificate() throws Exception {
        assertTrue(etcd.endpoint().toString().startsWith("https://127.0.0.1:"), etcd.endpoint()::toString);
        try (Client client = client().sslContext(
                        tls -> tls.trustManager(folder.resolve("ca.crt").toFile())
                                .keyManager(
                                        folder.resolve("client.crt").toFile(),
                                        folder.resolve("client.key").toFile()))
                .build()) {
            client.getKVClient().put(KEY, ByteSequence.from("blue", UTF_8)).get();
            assertEquals(1, client.getKVClient().get(KEY).get().getCount());
        }
    }

    @Test
    void theCommonNameOfACertificateIsItsUser() throws Exception {
        assumeTrue(DebianEtcd.has("etcdctl"), "Needs the program of Debian's package etcd-client");
        Etcdctl etcdctl = new Etcdctl(etcd.endpoint().toString(), folder);
        String tls = "--cacert=$FOLDER/ca.crt --cert=$FOLDER/client.crt --key=$FOLDER/client.key ";
        for (String command : List.of(
                "user add root:top",
                "user add client --no-password",
                "role add own",
                "role grant-permission own readwrite own",
                "user grant-role client own",
                "auth enable")) {
            etcdctl.run(tls + command);
        }
        try {
            assertEquals("OK\nexit code 0", etcdctl.run(tls + "put own 1"));
            assertEquals("Error: etcdserver: permission denied\nexit code 1", etcdctl.run(tls + "get other"));
            assertEquals(
                    200,
                    post(certificates.ofClient(), "kv/range", "{\"key\":\"b3du\"}")
                            .statusCode());
            assertEquals(
                    403,
                    post(certificates.ofClient(), "kv/range", "{\"key\":\"b3RoZXI=\"}")
                            .statusCode());
        } finally {
            assertEquals("Authentication Disabled\nexit code 0", etcdctl.run(tls + "--user=root:top auth disable"));
        }
    }

    @Test
    void rejectsAClientWithoutACertificate() {
        assertThrows(IOException.class, () -> members(certificates.withoutCertificate()));
    }

    @Test
    void servesJsonOverTls() throws Exception {
        HttpResponse<String> response = members(certificates.ofClient());
        assertEquals(HttpClient.Version.HTTP_1_1, response.version());
        assertTrue(response.body().contains("\"clientURLs\":[\"" + etcd.endpoint() + "\"]"), response::body);
    }

    @Test
    void presentsARenewedCertificateWithAPkcs1KeyWithoutARestart() throws Exception {
        assertEquals(expiryOfServerCertificate(), expiryMetric());
        Process openssl = new ProcessBuilder("sh", "-ec", """
                openssl genrsa -traditional -out new.key 2048
                openssl req -new -key new.key -subj /CN=renewed |
                    openssl x509 -req -CA ca.crt -CAkey ca.key -extfile names -out new.crt -days 3
                mv new.key server.key
                mv new.crt server.crt
                """)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(openssl.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, openssl.waitFor(), output);

        await().pollInterval(Duration.ofMillis(100))
                .until(() -> members(certificates.ofClient())
                        .sslSession()
                        .orElseThrow()
                        .getPeerPrincipal()
                        .getName()
                        .equals("CN=renewed"));

        assertEquals(expiryOfServerCertificate(), expiryMetric());
    }

    private long expiryOfServerCertificate() throws IOException, CertificateException {
        try (InputStream file = Files.newInputStream(folder.resolve("server.crt"))) {
            var certificate =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(file);
            return certificate.getNotAfter().toInstant().getEpochSecond();
        }
    }

    private long expiryMetric() throws IOException, InterruptedException {
        HttpRequest scrape =
                HttpRequest.newBuilder(URI.create("http://" + web + "/metrics")).build();
        // The node may be ready before its web server listens.
        String metrics = await().pollInterval(Duration.ofMillis(50))
                .ignoreException(ConnectException.class)
                .until(
                        () -> HttpClient.newHttpClient()
                                .send(scrape, HttpResponse.BodyHandlers.ofString())
                                .body(),
                        _ -> true);
        Matcher sample = EXPIRY.matcher(metrics);
        assertTrue(sample.find(), metrics);
        return (long) Double.parseDouble(sample.group(1));
    }

    private HttpResponse<String> members(SSLContext context) throws IOException, InterruptedException {
        return post(context, "cluster/member/list", "{}");
    }

    private HttpResponse<String> post(SSLContext context, String path, String body)
            throws IOException, InterruptedException {
        HttpClient http = HttpClient.newBuilder().sslContext(context).build();
        return http.send(
                HttpRequest.newBuilder(URI.create(etcd.endpoint() + "/v3/" + path))
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
