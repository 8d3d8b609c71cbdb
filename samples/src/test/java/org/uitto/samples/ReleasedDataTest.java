package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.Raft;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.samples.kv.KeyedStore;
import org.uitto.tools.commandline.ActorSystems;

/**
 * The data of three nodes of release 0.1 (commit f7334c7) opens completely with their original settings: a snapshot of
 * a counter and one of a keyed store, each followed by log entries. The nodes run at different addresses from those
 * that wrote the data. The last release writes such data during the test.
 */
@Timeout(300)
class ReleasedDataTest {
    private static final String ARCHIVE = "release/version-0.1-f7334c7.zip";
    private static final String TIMEOUT_SECONDS = "120";

    @Test
    @Tag("thorough")
    void opensDataStoredByVersion01() throws Exception {
        try (LocalCluster cluster =
                LocalCluster.create(List.of(SampleActor.COUNTER, SampleActor.KV), LocalCluster.Options.NONE)) {
            unpack(cluster);
            verifyJournals(cluster);

            cluster.startAll();

            assertEquals("21930\n", out(cluster, 0, "counter", "get"));
            String keys = out(cluster, 0, "kv", "list");
            assertEquals(expectedKeys(), keys.lines().toList());
            assertEquals("3c6c7174d1e7e86c891d2e22ca72dfaf973ed6d5408302a4edc94cc87326cae2", sha256(keys));
            assertEquals("value 150 \n", out(cluster, 0, "kv", "get", "k-150"));
            assertEquals("", out(cluster, 1, "kv", "get", "k-007"));
            checkValues(cluster);
            assertTrue(run(cluster, "status", "--json").out().contains("\"agreed_version\":8"));
            cluster.nodes().forEach(cluster::stopAndWait);
            verifyJournals(cluster);
        }
    }

    @Tag("thorough")
    @Test
    void opensDataStoredByTheLastRelease() throws Exception {
        LocalCluster.Options oneNode = new LocalCluster.Options(
                        "uitto.snapshot { after-log-bytes = 8 KiB, retained-log-bytes = 1 KiB }",
                        LocalCluster.Options.QUICK_START)
                .at(() -> List.of("a"));
        try (LocalCluster cluster = LocalCluster.create(List.of(SampleActor.COUNTER, SampleActor.KV), oneNode)) {
            cluster.runFrom("a", ReleasedJar.path(ReleasedJar.LAST));
            cluster.startAll();
            assertEquals("7\n", out(cluster, 0, "counter", "add", "7"));
            putValues(cluster);
            waitAtMost(Duration.ofMinutes(2))
                    .timeoutMessage(cluster::lastOutput)
                    .until(() -> run(cluster, "status", "--json").out().matches("(?s).*\"snapshot_index\":[1-9].*"));
            cluster.stopAndWait("a");
            verifyJournals(cluster);

            cluster.runFrom("a", LocalCluster.OWN_CLASS_PATH);
            cluster.startAll();

            assertEquals("8\n", out(cluster, 0, "counter", "add", "1"));
            checkValues(cluster);
        }
    }

    /** Replaces the cluster's data and settings with the archived ones, adjusting only ports and folders. */
    private static void unpack(LocalCluster cluster) throws IOException {
        Path folder = cluster.clientConfig().resolveSibling("");
        try (InputStream archive =
                        Objects.requireNonNull(ReleasedDataTest.class.getResourceAsStream(ARCHIVE), ARCHIVE);
                ZipInputStream files = new ZipInputStream(archive)) {
            for (ZipEntry file = files.getNextEntry(); file != null; file = files.getNextEntry()) {
                String name = file.getName().replaceFirst("^config/", "");
                Path target = folder.resolve(name);
                Files.createDirectories(target.resolveSibling(""));
                byte[] content = files.readAllBytes();
                Files.write(target, name.endsWith(".conf") ? moved(content, cluster) : content);
            }
        }
    }

    private static byte[] moved(byte[] settings, LocalCluster cluster) {
        String text = new String(settings, StandardCharsets.UTF_8);
        int port = 7451;
        int page = 7461;
        for (String node : cluster.nodes()) {
            text = text.replaceAll("\\b" + port++ + "\\b", afterColon(cluster.contact(node)))
                    .replaceAll("\\b" + page++ + "\\b", afterColon(cluster.pages(node)))
                    .replace("\"data/" + node, "\"" + cluster.dataOf(node));
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String afterColon(String address) {
        return address.substring(address.lastIndexOf(':') + 1);
    }

    private static void verifyJournals(LocalCluster cluster) {
        for (String node : cluster.nodes()) {
            CommandRun verified =
                    CommandRun.of("journal", "verify", cluster.journalOf(node).toString());
            assertEquals(0, verified.exitCode(), verified.err());
            assertTrue(verified.lastLine().startsWith("Intact: "), verified.out());
        }
    }

    private static CommandRun run(LocalCluster cluster, String... command) {
        return CommandRun.of(Stream.concat(
                        Stream.of(command),
                        Stream.of("--config", cluster.clientConfig().toString(), "--timeout", TIMEOUT_SECONDS))
                .toArray(String[]::new));
    }

    private static String out(LocalCluster cluster, int exitCode, String... command) {
        CommandRun run = run(cluster, command);
        assertEquals(exitCode, run.exitCode(), () -> run.err() + cluster.lastOutput());
        return run.out();
    }

    private static List<String> expectedKeys() {
        return Stream.concat(numbers("k", 150).filter(key -> !key.equals("k-007")), numbers("later", 60))
                .toList();
    }

    private static Stream<String> numbers(String name, int count) {
        return IntStream.rangeClosed(1, count).mapToObj(number -> "%s-%03d".formatted(name, number));
    }

    private static void putValues(LocalCluster cluster) throws Exception {
        ActorSystem<Void> client = LongTimeoutClient.of(cluster);
        try {
            ActorRef<KeyedStore.Command> store = Raft.get(client).ref(KeyedStore.Command.class, KeyedStore.NAME);
            for (String key : expectedKeys()) {
                AskPattern.<KeyedStore.Command, Object>ask(
                                store,
                                replyTo -> new KeyedStore.Put(key, expectedValue(key), replyTo.narrow()),
                                Duration.ofMinutes(1),
                                client.scheduler())
                        .toCompletableFuture()
                        .get(1, TimeUnit.MINUTES);
            }
        } finally {
            ActorSystems.stop(client);
        }
    }

    /** Checks every value, not only those that a command has printed. */
    private static void checkValues(LocalCluster cluster) throws Exception {
        ActorSystem<Void> client = LongTimeoutClient.of(cluster);
        try {
            ActorRef<KeyedStore.Command> store = Raft.get(client).ref(KeyedStore.Command.class, KeyedStore.NAME);
            for (String key : expectedKeys()) {
                KeyedStore.Found found = AskPattern.<KeyedStore.Command, KeyedStore.Found>ask(
                                store,
                                replyTo -> new KeyedStore.Get(key, replyTo),
                                Duration.ofMinutes(1),
                                client.scheduler())
                        .toCompletableFuture()
                        .get(1, TimeUnit.MINUTES);
                assertEquals(expectedValue(key), found.value().orElse("none"), key);
            }
        } finally {
            ActorSystems.stop(client);
        }
    }

    private static String expectedValue(String key) {
        int number = Integer.parseInt(key.substring(key.indexOf('-') + 1));
        return "value " + number + " " + "x".repeat(number % 50) + (key.equals("k-008") ? " and more" : "");
    }

    private static String sha256(String text) throws NoSuchAlgorithmException {
        return HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
    }
}
