package org.uitto.samples.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.laboratory.cluster.ClientCertificates;

/** Client authentication with mutual TLS. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // Set before the first test.
class ClientTlsTest {
    private static final ByteSequence KEY = ByteSequence.from("colour", UTF_8);

    private Path folder;
    private ClientCertificates certificates;
    private EmbeddedEtcd etcd;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException, InterruptedException {
        folder = temporary;
        certificates = ClientCertificates.make(folder);
        var tls = ConfigFactory.parseMap(certificates.settings("uitto-etcd"));
        etcd = EmbeddedEtcd.start(
                tls.withFallback(EmbeddedEtcd.single(folder.resolve("data"))), EmbeddedEtcd.LOOPBACK, 0);
    }

    @AfterAll
    void stop() {
        etcd.close();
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
        Process openssl = new ProcessBuilder("sh", "-ec", """
                openssl genrsa -traditional -out new.key 2048
                openssl req -new -key new.key -subj /CN=renewed |
                    openssl x509 -req -CA ca.crt -CAkey ca.key -extfile names -out new.crt -days 2
                mv new.key server.key
                mv new.crt server.crt
                """)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(openssl.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, openssl.waitFor(), output);

        while (!members(certificates.ofClient())
                .sslSession()
                .orElseThrow()
                .getPeerPrincipal()
                .getName()
                .equals("CN=renewed")) {
            Thread.sleep(100);
        }
    }

    private HttpResponse<String> members(SSLContext context) throws IOException, InterruptedException {
        HttpClient http = HttpClient.newBuilder().sslContext(context).build();
        return http.send(
                HttpRequest.newBuilder(URI.create(etcd.endpoint() + "/v3/cluster/member/list"))
                        .POST(HttpRequest.BodyPublishers.ofString("{}"))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
