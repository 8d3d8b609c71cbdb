package org.uitto.tools.operations;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.backup.BackupStatus;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityMoves;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.Sequence;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.settings.NodeConfig;
import org.uitto.tools.commandline.ActorSystems;

/** The findings of the console's overview, for a real node. */
@Tag("thorough")
class ConsoleMonitorTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String FINDING = "\"kind\":\"backup-location\",\"severity\":\"problem\"";

    private static void point(Path mount, Path target) throws IOException {
        Files.move(
                Files.createSymbolicLink(mount.resolveSibling("next"), target), mount, StandardCopyOption.ATOMIC_MOVE);
    }

    @Test
    void anUnmountedBackupLocationIsAProblem(@TempDir Path folder) throws IOException {
        Path share = Files.createDirectory(folder.resolve("share"));
        Path mount = Files.createSymbolicLink(folder.resolve("mount"), share);
        ActorSystem<Void> node = start(
                folder,
                Map.of("uitto.backup.location", mount.resolve("shop").toString(), "uitto.backup.interval", "300 ms"));
        try {
            ClusterSharding.get(node).init(Sequence.entity());
            Raft raft = Raft.get(node);
            waitAtMost(TIMEOUT)
                    .until(() -> raft.operations()
                            .backups()
                            .status(TIMEOUT)
                            .toCompletableFuture()
                            .join()
                            .flatMap(BackupStatus::lastPoint)
                            .isPresent());
            ConsoleMonitor monitor = new ConsoleMonitor(raft, TIMEOUT);

            point(mount, Files.createDirectory(folder.resolve("local")));

            String status =
                    waitAtMost(TIMEOUT).until(() -> monitor.status().toString(), json -> json.contains(FINDING));
            assertTrue(status.contains("On node a: Wrong backup location: " + mount.resolve("shop")), status);
        } finally {
            ActorSystems.stop(node);
        }
    }

    private static ActorSystem<Void> start(Path folder, Map<String, String> settings) {
        return ActorSystem.create(
                Behaviors.empty(),
                "uitto",
                NodeConfig.complete(ConfigFactory.load(ConfigFactory.parseMap(Map.of(
                                "uitto.node",
                                "a",
                                "uitto.members.a",
                                "127.0.0.1:" + PortAllocator.next(),
                                "uitto.data-directory",
                                folder.resolve("data").toString()))
                        .withFallback(ConfigFactory.parseMap(settings))
                        .withFallback(ConfigFactory.parseResources("uitto.conf")))));
    }

    @Test
    void thePartThatATypeHasLeftIsShownAsFormer(@TempDir Path folder) {
        ActorSystem<Void> node = start(folder, Map.of());
        try {
            ClusterSharding.get(node).init(Sequence.entity());
            String type = Sequence.TYPE_NAME;
            EntityMoves.of(node)
                    .toOwnGroup(EntityTypeKey.create(Object.class, type), TIMEOUT)
                    .toCompletableFuture()
                    .join();

            String status = new ConsoleMonitor(Raft.get(node), TIMEOUT).status().toString();

            assertTrue(status.contains("\"name\":\"" + type + "\",\"is_former\":true"), status);
            assertTrue(status.contains("\"type\":\"" + type + "\",\"is_former\":false"), status);
        } finally {
            ActorSystems.stop(node);
        }
    }
}
