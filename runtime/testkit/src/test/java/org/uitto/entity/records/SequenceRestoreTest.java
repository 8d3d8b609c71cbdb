package org.uitto.entity.records;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.entity.records.Sequence.SKIPPED_BY_RESTORE;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.backup.BackupChain;
import org.uitto.backup.Backups;
import org.uitto.backup.Restore;
import org.uitto.entity.ClusterSharding;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.settings.NodeConfig;

/** The groups that a backup copies after a sequence may have the numbers that it has given out since. */
@Tag("thorough")
class SequenceRestoreTest {
    @TempDir
    private Path folder = Path.of("");

    private Config node(String name) {
        return NodeConfig.complete(ConfigFactory.load(ConfigFactory.parseMap(Map.of(
                        "uitto.node",
                        "a",
                        "uitto.members.a",
                        "127.0.0.1:" + PortAllocator.next(),
                        "uitto.data-directory",
                        folder.resolve(name).toString(),
                        "uitto.proxy.give-up-after",
                        "60 s"))
                .withFallback(ConfigFactory.parseResources("uitto.conf"))));
    }

    private static void run(Config node, Consumer<ActorSystem<?>> script) {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "uitto", node);
        try {
            ClusterSharding.get(system).init(Sequence.entity());
            script.accept(system);
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }

    private static long nextBlockOf(ActorSystem<?> system, String name) {
        return Sequence.of(system, name).nextBlocking();
    }

    private void backUp(ActorSystem<?> system, String name) {
        Raft.get(system)
                .operations()
                .backups()
                .make(new Backups.Wanted(
                        List.of(), folder.resolve(name + ".uitto"), Optional.empty(), Duration.ofSeconds(60)))
                .toCompletableFuture()
                .join();
    }

    private Config restore(String name) throws IOException {
        Config node = node(name);
        Restore.to(node, BackupChain.endingWith(folder.resolve(name + ".uitto")));
        return node;
    }

    @Test
    void eachRestoreSkipsTheNumbersThatMayHaveBeenGivenOut() throws IOException {
        run(node("original"), system -> {
            assertEquals(1, nextBlockOf(system, "users"));
            backUp(system, "first");
            assertEquals(101, nextBlockOf(system, "users"));
            assertEquals(1, nextBlockOf(system, "orders"));
        });

        run(restore("first"), system -> {
            assertEquals(SKIPPED_BY_RESTORE + 1, nextBlockOf(system, "orders"));
            backUp(system, "second");
            assertEquals(SKIPPED_BY_RESTORE + 101, nextBlockOf(system, "users"));
            assertEquals(SKIPPED_BY_RESTORE + 201, nextBlockOf(system, "users"));
        });

        Config second = restore("second");
        run(second, system -> {
            assertEquals(2 * SKIPPED_BY_RESTORE + 101, nextBlockOf(system, "users"));
            assertEquals(2 * SKIPPED_BY_RESTORE + 101, nextBlockOf(system, "orders"));
        });
        run(second, system -> assertEquals(2 * SKIPPED_BY_RESTORE + 201, nextBlockOf(system, "users")));
    }
}
