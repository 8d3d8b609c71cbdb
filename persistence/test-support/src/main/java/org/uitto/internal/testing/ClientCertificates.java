package org.uitto.internal.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A folder with the certificates of a server, a client and their CA. */
public record ClientCertificates(Path folder) {
    private static final String MAKE = """
            new="-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
            openssl req -x509 $new -keyout ca.key -out ca.crt -subj /CN=authority -days 2
            echo subjectAltName=IP:127.0.0.1 > names
            for name in server client; do
                openssl req $new -keyout $name.key -out $name.csr -subj /CN=$name
                openssl x509 -req -in $name.csr -CA ca.crt -CAkey ca.key -CAcreateserial -extfile names -out $name.crt -days 2
            done
            openssl pkcs12 -export -in client.crt -inkey client.key -out client.p12 -passout pass:secret
            keytool -importcert -noprompt -file ca.crt -keystore trust.p12 -storepass secret
            """;

    /** Generates the certificates in {@code folder}. */
    public static ClientCertificates make(Path folder) throws IOException, InterruptedException {
        Programs.assumeOpenSsl();
        Programs.assumeInstalled("keytool");
        Process openssl = new ProcessBuilder("sh", "-ec", MAKE)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(openssl.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, openssl.waitFor(), output);
        return new ClientCertificates(folder);
    }

    /**
     * Returns the node settings that require a client certificate.
     *
     * @param root the configuration path of the service
     */
    public Map<String, String> settings(String root) {
        return Map.of(
                root + ".tls.cert-file", folder.resolve("server.crt").toString(),
                root + ".tls.key-file", folder.resolve("server.key").toString(),
                root + ".tls.trusted-ca-file", folder.resolve("ca.crt").toString());
    }

    /** Returns the TLS context of a client with a certificate. */
    public SSLContext ofClient() throws GeneralSecurityException, IOException {
        return context("client.p12");
    }

    /** Returns the TLS context of a client without a certificate. */
    public SSLContext withoutCertificate() throws GeneralSecurityException, IOException {
        return context("trust.p12");
    }

    private SSLContext context(String own) throws GeneralSecurityException, IOException {
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store(own), "secret".toCharArray());
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store("trust.p12"));
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    private KeyStore store(String file) throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try (InputStream bytes = Files.newInputStream(folder.resolve(file))) {
            store.load(bytes, "secret".toCharArray());
        }
        return store;
    }
}
