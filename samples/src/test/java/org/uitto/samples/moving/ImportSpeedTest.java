package org.uitto.samples.moving;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.importing.EntityImport;
import org.uitto.entity.importing.ImportOutcome;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.samples.LongTimeoutClient;
import org.uitto.samples.accounts.Account;
import org.uitto.tools.commandline.ActorSystems;

/** Measures the import of many small accounts into three nodes, and a second run that finds nothing new. */
@Tag("long")
@Timeout(1_800)
class ImportSpeedTest {
    private static final int ACCOUNTS = Integer.getInteger("uitto.import.accounts", 5_000);

    /** Withdrawals are stored in the current format and need no translation. */
    private static final List<Long> PAYMENTS = List.of(-1L, -2L, -3L);

    @TempDir
    private Path folder = Path.of("");

    @Test
    void importsManySmallAccounts() throws Exception {
        try (FormerBank former = new FormerBank(folder);
                LocalCluster cluster = LocalCluster.create(SampleActor.ACCOUNTS)) {
            cluster.startAll();
            ActorSystem<Void> client = LongTimeoutClient.of(cluster, FormerBank.journal(folder));
            try {
                former.pay("account-0", PAYMENTS).toCompletableFuture().get(2, TimeUnit.MINUTES);
                copyFirstAccount();
                EntityImport accounts = EntityImport.of(client, Account.KEY, "jdbc-read-journal");

                assertEquals(
                        new ImportOutcome(ACCOUNTS, 3L * ACCOUNTS, 0, Map.of(), List.of()), timed("all", accounts));
                assertEquals(new ImportOutcome(ACCOUNTS, 0, 0, Map.of(), List.of()), timed("nothing new", accounts));

                assertEquals(
                        ACCOUNTS,
                        ClusterSharding.get(client)
                                .count(Account.KEY, Duration.ofMinutes(1))
                                .toCompletableFuture()
                                .join());
            } finally {
                ActorSystems.stop(client);
            }
        }
    }

    /** Copies the rows in SQL: running an actor per account would be slow. */
    private void copyFirstAccount() throws SQLException {
        try (Connection connection =
                        DriverManager.getConnection("jdbc:h2:file:retry:" + folder.resolve("former"), "uitto", "");
                Statement statement = connection.createStatement()) {
            String same =
                    "\"sequence_number\", \"writer\", \"write_timestamp\", \"adapter_manifest\", \"event_payload\","
                            + " \"event_ser_id\", \"event_ser_manifest\"";
            int copied = statement.executeUpdate("INSERT INTO \"event_journal\" (\"persistence_id\", " + same
                    + ") SELECT 'Account|account-' || x, " + same + " FROM \"event_journal\", SYSTEM_RANGE(1, "
                    + (ACCOUNTS - 1) + ")");
            assertEquals(PAYMENTS.size() * (ACCOUNTS - 1), copied);
        }
    }

    private static ImportOutcome timed(String what, EntityImport accounts) throws Exception {
        long startNanos = System.nanoTime();
        ImportOutcome outcome = accounts.run().toCompletableFuture().get(25, TimeUnit.MINUTES);
        System.out.println("Import, " + what + ": " + outcome + " in "
                + Duration.ofNanos(System.nanoTime() - startNanos).toMillis() + " ms");
        return outcome;
    }
}
