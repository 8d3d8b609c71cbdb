package org.uitto.laboratory.bench;

import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.google.common.io.Closer;
import com.google.common.io.MoreFiles;
import com.google.common.math.Quantiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.uitto.samples.journals.PostgresqlServer;

/**
 * A primary and two standbys, of which one must have flushed each commit. The client is {@code pgbench},
 * which takes less CPU time than a Java application would.
 */
final class ReplicatedPostgresql implements Closeable {
    static final int MAX_CONNECTIONS = 64;
    static final String DEFAULT_DATABASE = "postgres";

    private static final Pattern THROUGHPUT = Pattern.compile("tps = ([\\d.]+)");

    private final Closer servers = Closer.create();
    private final PostgresqlServer primary;

    /** Starts the servers, with further lines for their {@code postgresql.conf}. */
    ReplicatedPostgresql(String... settings) throws IOException, InterruptedException {
        primary = PostgresqlServer.start(
                PostgresqlServer.programs()
                        .orElseThrow(
                                () -> new IllegalStateException(
                                        "PostgreSQL is not in /usr/lib/postgresql. Install the package postgresql, or pass --no-postgresql.")),
                settings);
        servers.register(primary::close);
        servers.register(primary.startStandby()::close);
        servers.register(primary.startStandby()::close);
        sql(DEFAULT_DATABASE, "ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (*)';\nSELECT pg_reload_conf();");
        waitAtMost(Duration.ofMinutes(1))
                .until(() -> sql(
                                DEFAULT_DATABASE,
                                "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'")
                        .lines()
                        .anyMatch("2"::equals));
    }

    String sql(String database, String statements) throws IOException, InterruptedException {
        return primary.administer(
                "psql --no-psqlrc --no-align --tuples-only --set=ON_ERROR_STOP=1 " + database, statements);
    }

    /** Runs a shell command in which PostgreSQL's programs connect to the primary. */
    void administer(String command) throws IOException, InterruptedException {
        primary.administer(command, "");
    }

    /** Runs {@code pgbench} with {@code script} as its input, and fails if a transaction does. */
    Turn pgbench(String arguments, String script, int seconds) throws IOException, InterruptedException {
        Path logs = Files.createTempDirectory("uitto-pgbench-");
        try {
            String output = primary.administer(
                    "pgbench --protocol=prepared --log --log-prefix='%s' --time=%s %s"
                            .formatted(logs.resolve("log"), seconds, arguments),
                    script);
            Matcher throughput = THROUGHPUT.matcher(output);
            if (!throughput.find()) {
                throw new IOException("pgbench has printed no throughput:\n" + output);
            }
            double[] millis = Files.readAllLines(MoreFiles.listFiles(logs).getFirst()).stream()
                    .mapToDouble(line -> Long.parseLong(line.split(" ", -1)[2]) / 1e3)
                    .toArray();
            return new Turn(
                    Double.parseDouble(throughput.group(1)),
                    Quantiles.median().compute(millis),
                    Quantiles.percentiles().index(99).compute(millis),
                    0);
        } finally {
            MoreFiles.deleteRecursively(logs);
        }
    }

    @Override
    public void close() throws IOException {
        servers.close();
    }
}
