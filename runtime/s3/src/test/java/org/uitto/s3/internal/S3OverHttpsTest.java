package org.uitto.s3.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.backup.internal.ObjectStore;

/** Behavior of Amazon S3 and of compatible servers that the real server of {@link S3StoreTest} does not show. */
@Tag("thorough")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class S3OverHttpsTest {
    private static final String PASSWORD = "test-password";
    private static final String KEYS = "access-key-id = dummy, secret-access-key = dummy";
    private static final String SHORT_TIMEOUT = KEYS + ", timeout = 2 s";
    private static final int TWO_PARTS = (8 << 20) + 1;

    @TempDir
    private static Path folder = Path.of("");

    private final Properties before = (Properties) System.getProperties().clone();
    private final ScriptedBucket bucket;

    S3OverHttpsTest() throws IOException, GeneralSecurityException {
        Path store = folder.resolve("keys.p12");
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray()), PASSWORD.toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        bucket = new ScriptedBucket(tls);
        System.setProperty("javax.net.ssl.trustStore", store.toString());
        System.setProperty("javax.net.ssl.trustStorePassword", PASSWORD);
        System.setProperty("aws.disableEc2Metadata", "true");
        System.setProperty("aws.endpointUrlSts", bucket.endpoint());
        System.setProperty("aws.region", "us-east-1");
    }

    @BeforeAll
    static void createCertificate() throws IOException, InterruptedException {
        ProcessBuilder keytool = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        String options = "-genkeypair -keyalg EC -dname CN=test -ext san=ip:127.0.0.1 -keystore keys.p12 -storepass ";
        keytool.command().addAll(List.of((options + PASSWORD).split(" ")));
        assertEquals(0, keytool.directory(folder.toFile()).start().waitFor());
    }

    @AfterEach
    void close() {
        bucket.close();
        System.setProperties(before);
    }

    private byte[] upload(int bytes, String settings) throws IOException {
        byte[] content = new byte[bytes];
        new Random(bytes).nextBytes(content);
        String all = "uitto.backup.s3 { endpoint = \"" + bucket.endpoint() + "\", " + settings + " }";
        try (ObjectStore store = ObjectStore.open("s3://backups", ConfigFactory.load(ConfigFactory.parseString(all)))) {
            store.create("one", Files.write(folder.resolve("content"), content));
        }
        return content;
    }

    private void assertUploads(int bytes, String settings) throws IOException {
        assertArrayEquals(upload(bytes, settings), bucket.object);
    }

    private void fail(String failing, int times, String error) {
        bucket.script = (operation, _) -> operation.equals(failing) && bucket.count(failing) <= times ? error : "";
    }

    @ParameterizedTest
    @CsvSource({"100, 501 NotImplemented", "100, 400 InvalidArgument", TWO_PARTS + ", 501 NotImplemented"})
    void storesAnObjectOnceWithoutConditionalWrites(int bytes, String error) throws IOException {
        bucket.script = (_, request) -> request.getRequestHeaders().containsKey("If-None-Match") ? error : "";

        byte[] first = upload(bytes, KEYS);
        upload(101, KEYS);

        assertArrayEquals(first, bucket.object);
    }

    @ParameterizedTest
    @CsvSource({"100, put, 0", TWO_PARTS + ", complete, 2"})
    void startsAgainAfterAConflict(int bytes, String operation, int multipartUploads) throws IOException {
        fail(operation, 1, "409 ConditionalRequestConflict");

        assertUploads(bytes, KEYS);

        assertEquals(multipartUploads, bucket.count("start"));
    }

    @Test
    void repeatsOnlyThePartThatHasFailed() throws IOException {
        fail("part 2", 5, "500 InternalError");

        assertUploads(TWO_PARTS, KEYS);

        assertEquals(1, bucket.count("part 1"));
    }

    @Test
    void abortsAnUploadThatIsRefused() {
        fail("part 2", 1, "403 AccessDenied");

        IOException failure = assertThrows(IOException.class, () -> upload(TWO_PARTS, KEYS));

        assertTrue(String.valueOf(failure.getMessage()).contains("403 AccessDenied"), failure.getMessage());
        assertEquals(List.of("start", "part 1", "part 2", "abort"), bucket.operations);
    }

    @Test
    void waitsLongerThanTheTimeoutForTheCompletion() throws IOException {
        CountDownLatch secondAttempt = new CountDownLatch(2);
        bucket.script = (operation, _) -> {
            if (!operation.equals("complete")) {
                return "";
            }
            secondAttempt.countDown();
            return secondAttempt.await(4, TimeUnit.SECONDS) ? "403 RepeatedTooEarly" : "";
        };

        assertUploads(TWO_PARTS, SHORT_TIMEOUT);
    }

    @Test
    void acceptsACompletionWhoseResponseWasLost() throws IOException {
        bucket.script = (operation, _) -> {
            if (!operation.equals("complete")) {
                return "";
            }
            bucket.assembleParts();
            return bucket.count("complete") == 1 ? "504 GatewayTimeout" : "404 NoSuchUpload";
        };

        assertUploads(TWO_PARTS, KEYS);
    }

    @Test
    void repeatsAnUploadThatTheServerStopsReading() throws IOException {
        bucket.script = (_, _) -> {
            if (bucket.operations.size() == 1) {
                new CountDownLatch(1).await(); // Until the bucket is closed.
            }
            return "";
        };

        assertUploads(8 << 20, SHORT_TIMEOUT);
    }

    @Test
    void assumesTheRoleOfAServiceAccount() throws IOException {
        assumeTrue(System.getenv("AWS_ACCESS_KEY_ID") == null, "AWS_ACCESS_KEY_ID would take precedence over the role");
        System.setProperty("aws.roleArn", "arn:aws:iam::000000000000:role/test");
        System.setProperty(
                "aws.webIdentityTokenFile",
                Files.writeString(folder.resolve("token"), "dummy").toString());
        bucket.script = (operation, request) -> operation.equals("assume role")
                        || "role-token".equals(request.getRequestHeaders().getFirst("X-Amz-Security-Token"))
                ? ""
                : "403 AccessDenied";

        assertUploads(100, "");

        assertEquals(List.of("assume role", "put"), bucket.operations);
    }

    @Test
    void onlyAnEmptyListOfUploadsIsNoFailure() throws IOException {
        bucket.object = new byte[1];
        String all = "uitto.backup.s3 { endpoint = \"" + bucket.endpoint() + "\", " + KEYS + " }";
        try (ObjectStore store = ObjectStore.open("s3://backups", ConfigFactory.load(ConfigFactory.parseString(all)))) {
            fail("get", 1, "404 NoSuchUpload");
            store.deleteIncomplete(Instant.EPOCH);

            fail("get", 2, "404 NoSuchBucket");
            assertThrows(IOException.class, () -> store.deleteIncomplete(Instant.EPOCH));
        }
    }

    @Test
    void namesItsEndpointWithoutARequest() throws IOException {
        Config config =
                ConfigFactory.load(ConfigFactory.parseString("uitto.backup.s3 { region = eu-north-1, " + KEYS + " }"));
        try (ObjectStore store = ObjectStore.open("s3://backups", config)) {
            assertEquals(Optional.of("https://s3.eu-north-1.amazonaws.com"), store.endpoint());
        }
        System.setProperty("aws.endpointUrlS3", bucket.endpoint());
        try (ObjectStore store = ObjectStore.open("s3://backups", config)) {
            assertEquals(Optional.of(bucket.endpoint()), store.endpoint());
        }
        assertEquals(List.of(), bucket.operations);
    }
}
