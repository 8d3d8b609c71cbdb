package org.uitto.laboratory.bank;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.backup.BackupStatus;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntitySplitting;
import org.uitto.entity.EntityTypeKey;
import org.uitto.internal.testing.OneNode;
import org.uitto.internal.testing.Waiting;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.samples.accounts.Account;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.server.LoopbackPorts;

/** A node with the disk store starts from a restore point that has snapshot files and a split. */
@Tag("thorough")
class DiskStoreRestoreTest {
    private static final int ACCOUNTS = 50;

    @TempDir
    private Path folder = Path.of("");

    private ActorSystem<Void> start(String data, int port, String setting) {
        ActorSystem<Void> node = ActorSystem.create(
                Behaviors.empty(),
                "bank",
                ConfigFactory.parseString("""
                        uitto.entities { store = disk, shared-log = none }
                        uitto.backup { %s = "%s", interval = 200 ms }
                        """.formatted(setting, folder.resolve("backups")))
                        .withFallback(OneNode.patientSettings(folder.resolve(data), port)));
        ClusterSharding.get(node).init(Entity.of(Account.KEY, context -> new Account(context.getEntityId())));
        return node;
    }

    private static void awaitPoint(Operations operations) {
        Instant now = Instant.now();
        Waiting.waitAtMost(Run.TIMEOUT)
                .until(() -> Run.join(operations.backups().status(Duration.ofSeconds(3)))
                        .flatMap(BackupStatus::lastPoint)
                        .filter(now::isBefore)
                        .isPresent());
    }

    @Test
    void restoresEveryAccountAndKeepsLaterWritesThroughARestart() throws Exception {
        long total = 0;
        ActorSystem<Void> original = start("original", LoopbackPorts.one(), "location");
        try {
            Operations operations = Raft.get(original).operations();
            total += new AccountLoad(original, ACCOUNTS).open();
            awaitPoint(operations);
            Run.join(EntitySplitting.of(original).split(Account.KEY, EntityTypeKey.SLICES / 2, Run.TIMEOUT));
            awaitPoint(operations);
            total += new AccountLoad(original, ACCOUNTS).open();
            awaitPoint(operations);
        } finally {
            ActorSystems.stop(original);
        }

        int port = LoopbackPorts.one();
        for (String start : List.of("the restore", "a restart")) {
            ActorSystem<Void> restored = start("restored", port, "restore-from");
            try {
                assertEquals(total, new AccountLoad(restored, ACCOUNTS).total(), start);
                total += new AccountLoad(restored, ACCOUNTS).open();
            } finally {
                ActorSystems.stop(restored);
            }
        }
    }
}
