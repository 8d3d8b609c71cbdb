package org.uitto.s3.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.backup.internal.ObjectStore;
import org.uitto.internal.testing.FaultProxy;
import org.uitto.internal.testing.FaultProxy.Fault;
import org.uitto.internal.testing.SeaweedFs;
import org.uitto.reach.internal.PortAllocator;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** Runs against a real server, through a proxy that injects faults. */
@Tag("thorough")
@Tag("acceptance")
class S3StoreTest {
    @TempDir
    private static Path folder = Path.of("");

    private static @Nullable SeaweedFs server;

    private final FaultProxy proxy =
            new FaultProxy(Objects.requireNonNull(server).port());
    private final String prefix = UUID.randomUUID() + "/with space";
    private final ObjectStore store = open(proxy.port(), "");

    S3StoreTest() throws IOException {}

    @BeforeAll
    static void start() throws IOException {
        server = new SeaweedFs(folder.resolve("server"), PortAllocator::next);
    }

    @AfterAll
    static void stop() {
        Optional.ofNullable(server).ifPresent(SeaweedFs::close);
    }

    @AfterEach
    void close() throws IOException {
        store.close();
        proxy.close();
    }

    private ObjectStore open(int port, String settings) {
        return ObjectStore.open(
                SeaweedFs.BUCKET + "/" + prefix + "/",
                ConfigFactory.parseString(SeaweedFs.settings(port) + settings).withFallback(ConfigFactory.load()));
    }

    private static Path file(int bytes) throws IOException {
        byte[] content = new byte[bytes];
        new Random(bytes).nextBytes(content);
        return Files.write(folder.resolve("file-" + bytes), content);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 17 << 20})
    void storesAnObjectOnce(int bytes) throws IOException {
        store.create("one", file(bytes));
        store.create("one", file(bytes + 1));

        assertEquals(Map.of("one", (long) bytes), store.list(""));
        assertArrayEquals(Files.readAllBytes(file(bytes)), store.read("one", 0, bytes + 5));
        assertEquals(10, store.read("one", bytes - 10, 20).length);
        assertEquals(0, store.read("one", bytes, 20).length);
        store.delete("one");
        store.delete("one");
        assertThrows(NoSuchFileException.class, () -> store.read("one", 0, 1));
    }

    @Test
    void listsAllPagesButNoNestedLocation() throws Exception {
        Path content = file(1);
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try (ObjectStore direct = open(Objects.requireNonNull(server).port(), "")) {
            for (Future<Boolean> done : threads.invokeAll(IntStream.range(10_000, 15_000)
                    .<Callable<Boolean>>mapToObj(number -> () -> {
                        direct.create(number + "-x", content);
                        return true;
                    })
                    .toList())) {
                assertTrue(done.get());
            }
        } finally {
            threads.shutdown();
        }
        store.create("nested/one", content);

        assertEquals(5_000, store.list("").size());
        assertEquals(2_500, store.list("12500-").size());
    }

    @ParameterizedTest
    @EnumSource(names = {"DOWN", "THROTTLE", "LOSE_RESPONSE", "CUT_RESPONSE"})
    void retriesAfterATransientFault(Fault fault) throws IOException {
        proxy.inject(fault, 1);
        store.create("one", file(100_000));
        proxy.inject(fault, 1);

        assertArrayEquals(Files.readAllBytes(file(100_000)), store.read("one", 0, 200_000));
    }

    @ParameterizedTest
    @EnumSource(names = {"DOWN", "HANG", "THROTTLE", "REFUSE"})
    @Timeout(60)
    void reportsALastingFaultWithoutCredentials(Fault fault) throws IOException {
        proxy.inject(fault);
        try (ObjectStore impatient = open(proxy.port(), "uitto.backup.s3.timeout = 200 ms")) {
            String message = String.valueOf(assertThrows(IOException.class, () -> impatient.create("one", file(100)))
                    .getMessage());

            assertTrue(message.startsWith("Cannot write s3://backups/" + prefix + "/one: "), message);
            assertFalse(message.contains(SeaweedFs.KEY) || message.contains(SeaweedFs.SECRET), message);
        }
    }

    /** The socket's timeout does not apply to a blocked write. */
    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void anUploadThatIsNotReadTimesOut() throws IOException {
        proxy.inject(Fault.STALL);
        try (ObjectStore impatient = open(proxy.port(), "uitto.backup.s3.timeout = 200 ms")) {
            assertThrows(IOException.class, () -> impatient.create("one", file(8 << 20)));
        }
    }

    @Test
    void abortsOnlyItsOwnIncompleteUploads() throws IOException {
        try (S3Client client = S3Client.builder()
                .endpointOverride(URI.create("http://127.0.0.1:" + proxy.port()))
                .region(Region.US_EAST_1)
                .credentialsProvider(() -> AwsBasicCredentials.create(SeaweedFs.KEY, SeaweedFs.SECRET))
                .forcePathStyle(true)
                .build()) {
            for (String name : List.of("/1.uitto", "/other", "/nested/1.uitto")) {
                client.createMultipartUpload(
                        request -> request.bucket("backups").key(prefix + name));
            }

            store.deleteIncomplete(Instant.now().plusSeconds(60));

            assertEquals(
                    Set.of(prefix + "/other", prefix + "/nested/1.uitto"),
                    client
                            .listMultipartUploads(
                                    request -> request.bucket("backups").prefix(prefix))
                            .uploads()
                            .stream()
                            .map(upload -> upload.key())
                            .collect(Collectors.toSet()));
        }
    }

    @Test
    void refusesCredentialsInTheEndpointWithoutRepeatingThem() {
        String endpoint = "uitto.backup.s3.endpoint = \"http://user:hidden@127.0.0.1:" + proxy.port() + "\"";

        String message = String.valueOf(assertThrows(IllegalArgumentException.class, () -> open(proxy.port(), endpoint))
                .getMessage());

        assertTrue(message.contains("without credentials") && !message.contains("hidden"), message);
    }
}
