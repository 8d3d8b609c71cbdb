package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.uitto.InvalidSettings;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.backup.internal.BackupSettings;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.kryo.KryoSerializable;

/** Nodes without data, which have only {@code uitto.conf} and their addresses. */
@Tag("acceptance")
class NewClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    record Order(String item) implements KryoSerializable {}

    private static final EntityTypeKey<RecordCommand<Order>> ORDER = RecordBehavior.typeKey("Order");
    private static final EntityTypeKey<RecordCommand<Order>> LARGE = RecordBehavior.typeKey("Large");

    private final NavigableMap<String, Integer> ports = new TreeMap<>();
    private final List<ActorSystem<Void>> systems = new ArrayList<>();

    @TempDir
    private Path folder = Path.of("");

    @AfterEach
    void stopAll() {
        systems.forEach(ActorSystem::terminate);
        systems.forEach(
                system -> system.getWhenTerminated().toCompletableFuture().join());
        systems.clear();
    }

    private void members(String... nodes) {
        Stream.of(nodes).forEach(node -> ports.put(node, LoopbackCluster.nextFreePort()));
    }

    private ActorSystem<Void> start(String node, Path data, String settings) {
        StringBuilder text = new StringBuilder("""
                include required(classpath("uitto.conf"))
                uitto { node = %s, data-directory = %s, journal.segment-size = 1 MiB }
                %s
                """.formatted(node, ConfigUtil.quoteString(data.toString()), settings));
        ports.forEach((member, port) -> text.append("uitto.members.%s = \"127.0.0.1:%s\"\n".formatted(member, port)));
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(), "uitto", ConfigFactory.load(ConfigFactory.parseString(text.toString())));
        systems.add(system);
        ClusterSharding.get(system).init(Entity.of(ORDER, context -> new RecordBehavior<Order>(context) {}));
        return system;
    }

    private static List<String> obstaclesOf(ActorSystem<?> node) {
        return Raft.get(node)
                .operations()
                .readiness(Duration.ofSeconds(2))
                .toCompletableFuture()
                .join()
                .reasons();
    }

    private static BlockingRecords<Order> ordersOnceReady(ActorSystem<?> node) {
        waitAtMost(TIMEOUT).untilAsserted(() -> assertEquals(List.of(), obstaclesOf(node)));
        return Records.of(node, ORDER).blocking();
    }

    private static String setting(String path, Path location) {
        return path + " = " + ConfigUtil.quoteString(location.toString()) + "\n";
    }

    @Test
    void aRelativeDirectoryMustExist() throws IOException {
        members("a");
        Path data = folder.toRealPath().resolve("data");
        Path relative = Path.of("").toRealPath().relativize(data);

        String message = String.valueOf(assertThrows(InvalidSettings.class, () -> start("a", relative, ""))
                .getMessage());
        stopAll();

        assertTrue(
                message.startsWith("uitto.data-directory") && message.matches("(?s).*mkdir -p '?\\Q" + data + "\\E'?"),
                message);
        assertFalse(Files.exists(data));

        Files.createDirectory(data);
        assertTrue(ordersOnceReady(start("a", relative, "")).create("1", new Order("tea")));
    }

    @Tag("thorough")
    @Test
    void threeNewNodesPlaceTheirTypesWithoutAWarning() {
        members("a", "b", "c");
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.list = new CopyOnWriteArrayList<>();
        logged.start();
        root.addAppender(logged);
        try {
            for (String node : ports.keySet()) {
                ActorSystem<Void> system =
                        start(node, folder.resolve(node), setting(BackupSettings.LOCATION, folder.resolve("backups")));
                ClusterSharding.get(system)
                        .init(Entity.of(LARGE, context -> new RecordBehavior<Order>(context) {})
                                .withGroups(2));
                waitAtMost(TIMEOUT)
                        .until(() -> Raft.get(system).groups().toString().contains("shared-main"));
            }
            for (ActorSystem<Void> node : systems) {
                BlockingRecords<Order> orders = ordersOnceReady(node);

                assertEquals(
                        "shared-main",
                        Raft.get(node).proxies().aliases().logOf(ORDER.group()).orElse("nowhere"));
                assertTrue(orders.create(Raft.get(node).node().toString(), new Order("tea")));
                waitAtMost(TIMEOUT)
                        .until(() -> Raft.get(node).groups().toString().contains("entities2-Large"));
            }
        } finally {
            root.detachAppender(logged);
        }

        assertEquals(
                List.of(),
                logged.list.stream()
                        .filter(event -> event.getLevel().isGreaterOrEqual(Level.WARN))
                        .map(ILoggingEvent::getFormattedMessage)
                        .toList());
    }

    @Tag("thorough")
    @Test
    void nodesWithoutDataDoNotBootstrapBesideRestorePoints() {
        members("a", "b", "c");
        Path backups = folder.resolve("backups");
        String location = setting(BackupSettings.LOCATION, backups) + "uitto.backup.interval = 500 ms\n";
        startAll("first", location);
        ordersOnceReady(systems.getFirst()).create("1", new Order("tea"));
        awaitLaterPoints(backups);

        ActorSystem<Void> replaced = systems.removeFirst();
        replaced.terminate();
        replaced.getWhenTerminated().toCompletableFuture().join();
        assertEquals(
                1,
                ordersOnceReady(start("c", folder.resolve("replaced"), location))
                        .all()
                        .size());
        stopAll();

        startAll("second", location + "uitto.cluster = other");
        for (ActorSystem<Void> node : systems) {
            waitAtMost(TIMEOUT).until(() -> obstaclesOf(node).toString().contains("has restore points"));
        }
        waitAtMost(TIMEOUT)
                .during(Duration.ofSeconds(5))
                .until(() -> obstaclesOf(systems.getFirst()).toString().contains("knows no leader"));
        stopAll();

        startAll(
                "second",
                setting(BackupSettings.RESTORE_FROM, backups) + setting(BackupSettings.LOCATION, folder.resolve("new"))
                        + "uitto.cluster = other");
        assertEquals(1, ordersOnceReady(systems.getLast()).all().size());
    }

    /** The first node is started last, because a restore blocks until the others have replied. */
    private void startAll(String volumes, String settings) {
        ports.descendingKeySet()
                .forEach(node -> start(node, folder.resolve(volumes).resolve(node), settings));
    }

    /** The second point from now on was started after this call. */
    private void awaitLaterPoints(Path backups) {
        long count = pointCount(backups);
        waitAtMost(TIMEOUT).until(() -> pointCount(backups) >= count + 2);
    }

    private static long pointCount(Path backups) {
        String[] names = backups.toFile().list();
        return names == null
                ? 0
                : Stream.of(names)
                        .filter(BackupSettings.POINT.asMatchPredicate())
                        .count();
    }
}
