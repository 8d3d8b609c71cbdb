package org.uitto.rocksdb.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.pekko.ConfigurationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfLevel;
import org.uitto.store.internal.KeyValueStore;
import org.uitto.store.internal.LocalStoreFiles;
import org.uitto.store.internal.StoreException;
import org.uitto.store.internal.StoreException.Kind;
import org.uitto.store.internal.StoreFile;
import org.uitto.store.internal.StoreProvider;
import org.uitto.store.internal.StoreSettings;
import org.uitto.store.internal.StoreView;
import org.uitto.store.internal.Stores;

class RocksStoreTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final int MEMORY_BYTES = 16 << 20;

    @TempDir
    Path folder;

    private StoreSettings settings;
    private StoreProvider provider;
    private KeyValueStore store;

    @BeforeEach
    void start() {
        settings = new StoreSettings(folder, MEMORY_BYTES, 0);
        provider = Stores.load(getClass().getClassLoader(), settings);
        store = provider.create("g");
    }

    @AfterEach
    void stop() {
        provider.close();
    }

    @Test
    void viewsAreStableAndOrdered() {
        fill(3, "old");
        StoreView before = store.view();
        store.write(batch -> {
            batch.delete(key(0));
            batch.put(key(1), new byte[0]);
        });

        assertEquals(List.of("old0;", "old1;", "old2;"), values(before));
        assertEquals(List.of("", "old2;"), values(store.view()));
        assertArrayEquals(
                new byte[][] {bytes("old2;"), null, {}},
                store.view().getAll(List.of(key(2), key(0), key(1))).toArray());
    }

    @Test
    void aScanStepsOverDeletedKeysOnlyOnce() {
        fill(10_000, "a");
        store.checkpoint("g/1");
        store.write(batch -> IntStream.range(0, 10_000).filter(i -> i != 5_000).forEach(i -> batch.delete(key(i))));
        assertEquals(List.of("a5000;"), values(store.view()));
        store.write(batch -> batch.put(key(10_000), bytes("new")));

        long skippedCount = ((RocksStore) store).run("read", db -> {
            db.setPerfLevel(PerfLevel.ENABLE_COUNT);
            db.getPerfContext().reset();
            assertEquals(List.of("a5000;", "new"), values(store.view()));
            store.view().scanDescending(key(0), key(20_000), (_, _) -> true);
            return db.getPerfContext().getInternalDeleteSkippedCount();
        });

        assertTrue(skippedCount > 0 && skippedCount < 1_000, "" + skippedCount);
    }

    @Test
    void scansMatchASortedSetWhileRunsOfKeysAreAddedAndDeleted() {
        Random random = new Random(1);
        TreeSet<Integer> present = new TreeSet<>();
        for (int round = 0; round < 120; round++) {
            StoreView earlier = store.view();
            TreeSet<Integer> before = new TreeSet<>(present);
            int first = 50 * random.nextInt(40);
            boolean isDeletion = random.nextBoolean();
            store.write(batch -> IntStream.range(first, first + (isDeletion ? 600 : 1))
                    .forEach(i -> {
                        if (isDeletion) {
                            batch.delete(key(i));
                            present.remove(i);
                        } else {
                            batch.put(key(i), bytes("" + i));
                            present.add(i);
                        }
                    }));

            assertRandomScans(present, store.view(), random);
            assertRandomScans(before, earlier, random);
        }
    }

    private static void assertRandomScans(NavigableSet<Integer> expected, StoreView view, Random random) {
        for (int i = 0; i < 4; i++) {
            int from = 50 * random.nextInt(30);
            int until = from + 50 * random.nextInt(30);
            List<Integer> found = new ArrayList<>();
            BiPredicate<byte[], byte[]> visitor =
                    (_, value) -> found.add(Integer.valueOf(new String(value, ISO_8859_1)));
            if (random.nextBoolean()) {
                view.scan(key(from), key(until), visitor);
            } else {
                view.scanDescending(key(from), key(until), visitor);
                Collections.reverse(found);
            }
            assertEquals(List.copyOf(expected.subSet(from, until)), found);
        }
    }

    @Test
    void onlyCheckpointsSurviveARestartAndTheyShareTheirTables() throws IOException {
        fill(2, "a");
        List<StoreFile> first = store.checkpoint("g/1");
        fill(1, "b");
        List<StoreFile> second = store.checkpoint("g/2");
        fill(3, "lost");
        stop();
        start();

        assertTrue(Files.isSameFile(file("g/1", first.getFirst()), file("g/2", first.getFirst())));
        for (StoreFile file : second) {
            CRC32C checksum = new CRC32C();
            checksum.update(Files.readAllBytes(file("g/2", file)));
            assertEquals((int) checksum.getValue(), file.crc32c(), file.name());
        }
        assertEquals(
                List.of("a0;", "a1;"), values(provider.open("g", "g/1", first).view()));
        KeyValueStore reopened = provider.open("g", "g/2", second);
        provider.files().delete("g");
        assertEquals(List.of("b0;", "a1;"), values(reopened.view()));
    }

    @Test
    void aMissingTruncatedOrOverwrittenFileFailsTheOpening() throws IOException {
        fill(10, "a");
        List<StoreFile> files = store.checkpoint("g/1");

        assertFails(Kind.CORRUPT, () -> provider.open("g", "g/1", List.of()));
        for (StoreFile file : files) {
            Path path = file("g/1", file);
            byte[] intact = Files.readAllBytes(path);
            Files.delete(path);
            assertFails(Kind.CORRUPT, () -> provider.open("g", "g/1", files));
            for (byte[] corrupt : List.of(Arrays.copyOf(intact, intact.length - 1), new byte[intact.length])) {
                Files.write(path, corrupt);
                assertFails(Kind.CORRUPT, () -> provider.open("g", "g/1", files));
            }
            Files.write(path, intact);
        }
        assertEquals(10, values(provider.open("g", "g/1", files).view()).size());
    }

    @Test
    void aCorruptBlockFailsEveryKindOfReadAndTheNextOpening() throws IOException {
        fill(5000, "value");
        List<StoreFile> files = store.checkpoint("g/1");
        Path table = file("g/1", files.getFirst());
        Files.writeString(table, Files.readString(table, ISO_8859_1).replace("value2500;", "VALUE2500;"), ISO_8859_1);
        StoreView view = provider.open("g", "g/1", files).view();

        assertFails(Kind.CORRUPT, () -> view.get(key(2500)));
        assertFails(Kind.CORRUPT, () -> view.getAll(List.of(key(1), key(2500))));
        assertFails(Kind.CORRUPT, () -> values(view));
        assertFails(Kind.CORRUPT, () -> provider.open("g", "g/1", files));
    }

    @Test
    void aPurgeLeavesNeitherKeyNorValueInAnyFile() throws IOException {
        fill(1000, "first");
        StoreView old = store.view();
        store.checkpoint("g/1");
        fill(1000, "second");
        store.checkpoint("g/1");
        store.write(batch -> {
            batch.delete(key(0));
            batch.put(key(500), bytes("erased"));
        });
        store.checkpoint("g/1");
        StoreView current = store.view();
        List<String> erased = List.of("key1000000", "first0;", "second0;", "first500;", "second500;");
        assertEquals(erased, foundInFiles(erased));

        store.purge(List.of(key(500), key(0)));
        List<StoreFile> files = store.checkpoint("g/1");

        waitAtMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> assertEquals(List.of(), foundInFiles(erased)));
        assertFails(Kind.CLOSED, () -> old.get(key(0)));
        assertEquals(999, values(current).size());
        assertEquals(values(current), values(provider.open("g", "g/1", files).view()));
    }

    @Test
    void writesContinueDuringAPurgeOfAllKeys() throws IOException {
        fill(1000, "first");
        store.write(batch -> batch.put(new byte[] {KeyValueStore.SHARED, 1}, bytes("shared;")));
        store.checkpoint("g/1");
        fill(1000, "second");
        store.write(batch -> batch.delete(new byte[] {KeyValueStore.SHARED, 1}));
        List<String> erased = List.of("first0;", "first999;", "shared;");
        assertEquals(erased, foundInFiles(erased));

        Runnable rest = store.startPurge(List.of(key(500), new byte[0]));
        fill(1000, "third");
        StoreView during = store.view();
        CompletableFuture<Void> purge = CompletableFuture.runAsync(rest);
        do {
            fill(1000, "last");
        } while (!purge.isDone());
        purge.join();
        store.checkpoint("g/1");

        waitAtMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> assertEquals(List.of(), foundInFiles(erased)));
        assertEquals("third0;", values(during).getFirst());
        assertEquals("last999;", values(store.view()).get(999));
    }

    /** The MANIFEST has the first and last key of each table. With these long keys, a purge adds little to its size. */
    @Test
    void aPurgeLeavesNoKeyInALargeManifest() throws IOException {
        String padding = "x".repeat(5_000);
        store.write(batch -> batch.put(bytes("a" + padding), bytes("kept")));
        store.purge(List.of(bytes("a")));
        store.write(batch -> batch.put(bytes("secret"), bytes("value")));
        store.checkpoint("g/1");
        store.write(batch -> batch.delete(bytes("secret")));

        store.purge(List.of(bytes("secret")));
        store.checkpoint("g/1");

        waitAtMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertEquals(List.of(), foundInFiles(List.of("secret"))));
    }

    @Test
    void aPurgeCoversTheKeysWithAPrefix() throws IOException {
        store.write(batch -> List.of("a", "z").forEach(key -> batch.put(bytes(key), bytes("kept"))));
        fill(1, "secret");
        store.checkpoint("g/1");
        store.write(batch -> batch.delete(key(0)));
        List<String> erased = List.of("secret0;");
        assertEquals(erased, foundInFiles(erased));

        store.purge(List.of(bytes("key")));
        store.checkpoint("g/1");

        waitAtMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> assertEquals(List.of(), foundInFiles(erased)));
    }

    @Test
    void clippedDataIsPurgedEvenAfterARestart() {
        fill(1000, "value");
        store.clip(key(400), key(402));
        List<StoreFile> files = store.checkpoint("g/1");
        stop();
        start();
        store = provider.open("g", "g/1", files);
        assertEquals(List.of("value400;", "value401;"), values(store.view()));

        store.purge(List.of());
        store.checkpoint("g/1");

        waitAtMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertEquals(
                        List.of("value400;"),
                        foundInFiles(List.of("value399;", "value400;", "value402;", "value999;"))));
    }

    @Test
    void aReadInProgressOutlivesTheCloseAndLaterCallsFail() {
        fill(1000, "a");
        StoreView view = store.view();
        List<byte[]> seen = new ArrayList<>();

        view.scan(key(0), key(1000), (_, value) -> {
            view.close();
            store.close();
            return seen.add(value);
        });
        provider.close();

        assertEquals(1000, seen.size());
        assertFails(Kind.CLOSED, () -> view.get(key(0)));
        assertFails(Kind.CLOSED, store::view);
        assertFails(Kind.CLOSED, () -> fill(1, "b"));
        assertFails(Kind.CLOSED, () -> provider.create("g"));
        assertEquals(List.of(), new LocalStoreFiles(folder).list("working-copies"));
    }

    @Test
    @Tag("thorough")
    void allStoresShareOneMemoryBudget() {
        for (int group = 0; group < 3; group++) {
            store = provider.create("g" + group);
            fill(100_000, "x".repeat(200));
            store.checkpoint("g/" + group);
            assertEquals(100_000, values(store.view()).size());
        }

        waitAtMost(TIMEOUT).until(() -> provider.usage().orElseThrow().usedBytes() > 3L * MEMORY_BYTES);
        assertTrue(
                provider.usage().orElseThrow().memoryBytes() <= MEMORY_BYTES,
                provider.usage().toString());
    }

    @Test
    void aDirectoryInUseAndAMissingModuleAreExplained() {
        String inUse = assertThrows(ConfigurationException.class, this::start).toString();
        String missing = assertThrows(
                        ConfigurationException.class, () -> Stores.load(ClassLoader.getPlatformClassLoader(), settings))
                .toString();

        assertTrue(inUse.contains("uitto.store.directory"), inUse);
        assertTrue(missing.contains("org.uitto:uitto-rocksdb"), missing);
    }

    @Test
    void aFullDiskAtStartUpIsNotBlamedOnTheClassPath() {
        String full = StoreDirectory.describeLoadFailure("/data", new IOException("No space left on device"));
        String missing = StoreDirectory.describeLoadFailure("/data", new UnsatisfiedLinkError());

        assertTrue(full.contains("/data") && full.contains("Free up space") && !full.contains("class path"), full);
        assertTrue(missing.contains("class path"), missing);
    }

    @Test
    void fileNamesStayWithinTheirFolder() {
        assertFails(Kind.CORRUPT, () -> provider.files().append("g/1", "../2/CURRENT", new byte[1]));
    }

    private void fill(int count, String prefix) {
        store.write(batch -> IntStream.range(0, count).forEach(i -> batch.put(key(i), bytes(prefix + i + ";"))));
    }

    private Path file(String checkpoint, StoreFile file) {
        return settings.checkpoints().resolve(checkpoint + "/" + file.name());
    }

    private List<String> foundInFiles(List<String> texts) throws IOException {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path : paths.filter(Files::isRegularFile).toList()) {
                all.append(Files.readString(path, ISO_8859_1));
            }
        }
        return texts.stream().filter(text -> all.indexOf(text) >= 0).toList();
    }

    private static List<String> values(StoreView view) {
        List<String> values = new ArrayList<>();
        view.scan(new byte[0], new byte[] {-1}, (_, value) -> values.add(new String(value, ISO_8859_1)));
        return values;
    }

    private static void assertFails(Kind kind, Executable call) {
        StoreException failure = assertThrows(StoreException.class, call);
        assertEquals(kind, failure.kind(), failure.getMessage());
    }

    private static byte[] key(int number) {
        return bytes("key" + (1_000_000 + number));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }
}
