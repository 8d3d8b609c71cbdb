package org.uitto.samples.etcd;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.internal.testing.DebianEtcd;

/** Patroni manages PostgreSQL with this service as it does with etcd. */
@Tag("long")
@Timeout(600)
class PatroniTest {
    private static final Path POSTGRESQL = Path.of("/usr/lib/postgresql/15/bin");

    /** The lifetime of the primary's lease: {@code ttl} in Patroni's settings. */
    private static final Duration LEASE = Duration.ofSeconds(30);

    @Test
    void keepsThePrimaryAcrossAFailoverAndReplacesADeadOne(@TempDir Path folder) throws Exception {
        assumeTrue(
                DebianEtcd.has("patroni") && Files.isExecutable(POSTGRESQL.resolve("postgres")),
                "Needs Debian's packages patroni and postgresql-15");
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        try (EtcdProcesses nodes = EtcdProcesses.start();
                Patroni one = new Patroni("one", folder, POSTGRESQL, nodes.endpoints())) {
            awaitPrimary(one);
            try (Patroni two = new Patroni("two", folder, POSTGRESQL, nodes.endpoints())) {
                await(two, () -> two.hasRole("replica"));
                execute(one, "create table sold (name text)");

                nodes.kill(nodes.leader());
                long killedNanos = System.nanoTime();
                for (int i = 0;
                        System.nanoTime() - killedNanos < LEASE.plusSeconds(2).toNanos();
                        i++) {
                    try {
                        execute(one, "insert into sold values ('" + i + "')");
                    } catch (SQLException e) {
                        throw new AssertionError(one.output(), e);
                    }
                    assertTrue(one.hasRole("primary"), one.output());
                    TimeUnit.MILLISECONDS.sleep(200);
                }
                assertFalse(one.output().contains("demot"), one.output());

                one.kill();
                awaitPrimary(two);
                execute(two, "insert into sold values ('last')");
            }
        }
    }

    /**
     * Patroni reports a primary as soon as it holds the lock, but the server accepts writes only after its promotion.
     */
    private static void awaitPrimary(Patroni node) throws Exception {
        await(node, () -> node.hasRole("primary") && acceptsWrites(node));
    }

    private static void await(Patroni node, Callable<Boolean> condition) {
        waitAtMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(100))
                .untilAsserted(() -> assertTrue(condition.call(), node.output()));
    }

    private static boolean acceptsWrites(Patroni node) {
        try (Connection connection = DriverManager.getConnection(node.url());
                ResultSet answer = connection.createStatement().executeQuery("select not pg_is_in_recovery()")) {
            return answer.next() && answer.getBoolean(1);
        } catch (SQLException _) {
            return false; // The server is still starting.
        }
    }

    private static void execute(Patroni node, String statement) throws SQLException {
        try (Connection connection = DriverManager.getConnection(node.url())) {
            connection.createStatement().execute(statement);
        }
    }
}
