package org.uitto.laboratory.bench;

import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.google.common.io.Closer;
import com.google.common.io.MoreFiles;
import com.google.common.math.Quantiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.uitto.samples.journals.PostgresqlServer;

/**
 * The wallets in plain SQL: a primary and two standbys, of which one must have flushed each commit. The client is {@code pgbench},
 * which takes less CPU time than a Java application would.
 */
final class ReplicatedPostgresql implements ServiceBenchmark.Service {
    private static final int MAX_CONNECTIONS = 64;
    private static final int FIXED_RATE_CONNECTIONS = 16;
    private static final Pattern THROUGHPUT = Pattern.compile("tps = ([\\d.]+)");

    private static final String SCHEMA = """
            CREATE TABLE wallet AS SELECT id, 0::bigint cents, 0::bigint seq FROM generate_series(1, %s) id;
            ALTER TABLE wallet ADD PRIMARY KEY (id);
            CREATE TABLE event (id int, seq bigint, cents bigint);
            ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (*)';
            SELECT pg_reload_conf();
            """.formatted(ServiceLoad.WALLETS);

    private static final String DEPOSIT = """
            \\set id random(1, %s)
            WITH changed AS (UPDATE wallet SET cents = cents + 1, seq = seq + 1 WHERE id = :id RETURNING id, seq)
            INSERT INTO event SELECT id, seq, 1 FROM changed;
            """.formatted(ServiceLoad.WALLETS);

    private final Closer servers = Closer.create();
    private final PostgresqlServer primary;

    ReplicatedPostgresql() throws IOException, InterruptedException {
        primary = PostgresqlServer.start(
                PostgresqlServer.programs()
                        .orElseThrow(
                                () -> new IllegalStateException(
                                        "PostgreSQL is not in /usr/lib/postgresql. Install the package postgresql, or pass --no-postgresql.")));
        servers.register(primary::close);
        servers.register(primary.startStandby()::close);
        servers.register(primary.startStandby()::close);
        sql(SCHEMA);
        waitAtMost(Duration.ofMinutes(1))
                .until(() -> sql("SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'")
                        .lines()
                        .anyMatch("2"::equals));
    }

    private String sql(String statements) throws IOException, InterruptedException {
        return primary.administer("psql --no-psqlrc --no-align --tuples-only --set=ON_ERROR_STOP=1", statements);
    }

    @Override
    public String name() {
        return "PostgreSQL";
    }

    @Override
    public ServiceLoad.Turn run(ServiceLoad load, int seconds) throws IOException, InterruptedException {
        String clients = load.isFixedRate()
                ? FIXED_RATE_CONNECTIONS + " --rate=" + load.amount()
                : Integer.toString(Math.min(load.amount(), MAX_CONNECTIONS));
        Path logs = Files.createTempDirectory("uitto-pgbench-");
        try {
            String output = primary.administer(
                    "pgbench --no-vacuum --protocol=prepared --file=- --log --log-prefix='%s' --time=%s --client=%s"
                            .formatted(logs.resolve("log"), seconds, clients),
                    DEPOSIT);
            Matcher throughput = THROUGHPUT.matcher(output);
            if (!throughput.find()) {
                throw new IOException("pgbench has printed no throughput:\n" + output);
            }
            double[] millis = Files.readAllLines(MoreFiles.listFiles(logs).get(0)).stream()
                    .mapToDouble(line -> Long.parseLong(line.split(" ", -1)[2]) / 1e3)
                    .toArray();
            return new ServiceLoad.Turn(
                    Double.parseDouble(throughput.group(1)),
                    Quantiles.median().compute(millis),
                    Quantiles.percentiles().index(99).compute(millis));
        } finally {
            MoreFiles.deleteRecursively(logs);
        }
    }

    @Override
    public void close() throws IOException {
        servers.close();
    }
}
