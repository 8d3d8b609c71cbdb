package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.backup.BackupChain;
import org.uitto.backup.Backups;
import org.uitto.backup.Restore;
import org.uitto.reach.internal.PortAllocator;

/** Version 0.6 knows no shared logs, and must not start their types empty. */
@Tag("thorough")
@Timeout(300)
class SharedLogDowngradeTest {
    private static final String PAID = "WithFee[net=100, fee=3]";

    private final String sixth = ReleasedJar.pathOfSixth();
    private final int port = PortAllocator.next();

    @TempDir
    private Path folder = Path.of("");

    private String settings(String data) {
        return PaymentNode.settings(port)
                + """
            uitto { node = a, members.a = "127.0.0.1:%s", data-directory = %s }
            """.formatted(
                        port, ConfigUtil.quoteString(folder.resolve(data).toString()));
    }

    private static void run(String settings, Consumer<ActorSystem<?>> task) {
        ActorSystem<Void> system = PaymentNode.start(settings);
        try {
            task.accept(system);
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }

    @Test
    void itHaltsOnTheDataOfANodeAndOnARestoredBackup() throws Exception {
        Path backup = folder.resolve("backup");
        run(settings("original") + "uitto.entities.shared-log = main", system -> {
            assertEquals(PAID, PaymentNode.pay(system, 100));
            Raft.get(system)
                    .operations()
                    .backups()
                    .make(new Backups.Wanted(List.of(), backup, Optional.empty(), PaymentNode.TIMEOUT))
                    .toCompletableFuture()
                    .join();
        });
        Restore.to(ConfigFactory.load(ConfigFactory.parseString(settings("restored"))), BackupChain.endingWith(backup));

        for (String data : List.of("original", "restored")) {
            for (int round = 0; round < 2; round++) { // The second follows a start of this release without the setting.
                try (ReleasedProcess old = new ReleasedProcess(folder, sixth, PaymentNode.class, settings(data))) {
                    old.awaitOutput("uitto/entities-Payment/a in journal uitto.journal cannot be recovered");
                    old.stop();
                }
                run(settings(data), system -> assertEquals(PAID, PaymentNode.pay(system, 0)));
            }
        }
    }
}
