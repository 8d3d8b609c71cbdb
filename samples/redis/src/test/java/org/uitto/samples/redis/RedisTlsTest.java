package org.uitto.samples.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.internal.testing.ClientCertificates;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.SslOptions;
import redis.clients.jedis.exceptions.JedisConnectionException;

/** Client authentication with mutual TLS. */
@Timeout(120)
@Tag("thorough")
class RedisTlsTest {
    private static final char[] PASSWORD = "secret".toCharArray();

    @Test
    void acceptsOnlyClientsWithACertificate(@TempDir Path folder) throws Exception {
        ClientCertificates certificates = ClientCertificates.make(folder);
        var tls = ConfigFactory.parseMap(certificates.settings("uitto-redis"));
        String large = "x".repeat(200_000);
        try (EmbeddedRedis redis = EmbeddedRedis.start(
                tls.withFallback(EmbeddedRedis.single(folder.resolve("data"))), EmbeddedRedis.LOOPBACK, 0)) {
            SslOptions.Builder options = SslOptions.builder()
                    .trustStoreType("PKCS12")
                    .truststore(folder.resolve("trust.p12").toFile(), PASSWORD);
            assertThrows(JedisConnectionException.class, () -> {
                try (Jedis unauthenticated = client(redis, options.build())) {
                    unauthenticated.get("large");
                }
            });
            options.keyStoreType("PKCS12").keystore(folder.resolve("client.p12").toFile(), PASSWORD);
            try (Jedis client = client(redis, options.build())) {
                client.set("large", large);
                assertEquals(large, client.get("large"));
            }
        }
    }

    private static Jedis client(EmbeddedRedis redis, SslOptions options) {
        return new Jedis(
                new HostAndPort(redis.uri().getHost(), redis.uri().getPort()),
                DefaultJedisClientConfig.builder()
                        .sslOptions(options)
                        .timeoutMillis(60_000)
                        .build());
    }
}
