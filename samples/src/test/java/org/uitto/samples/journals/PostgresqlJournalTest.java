package org.uitto.samples.journals;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The Raft log in PostgreSQL, with one database per node. The nodes share a server to keep the test cheap. */
@Tag("thorough")
final class PostgresqlJournalTest extends OtherJournalTest {
    private static @Nullable PostgresqlServer started;

    private final String prefix = UUID.randomUUID() + "-";

    @BeforeAll
    static void startServer() throws IOException, InterruptedException {
        Optional<Path> programs = PostgresqlServer.programs();
        assumeTrue(
                programs.isPresent(),
                "PostgreSQL is not installed: there are no initdb and postgres in /usr/lib/postgresql/*/bin. On Debian:"
                        + " apt-get install postgresql");
        started = PostgresqlServer.start(programs.get());
    }

    @AfterAll
    static void stopServer() throws IOException {
        if (started != null) {
            started.close();
        }
    }

    private static PostgresqlServer server() {
        return Objects.requireNonNull(started);
    }

    @Test
    void refusesAServerWithoutFsync() throws IOException, InterruptedException {
        try (PostgresqlServer unsafe =
                PostgresqlServer.start(PostgresqlServer.programs().orElseThrow(), "fsync = off")) {
            unsafe.createDatabase("example-a");
            Config settings = ConfigFactory.load(
                    ConfigFactory.parseString("""
                    %s
                    uitto { cluster = example, node = a }
                    uitto-postgresql.server = "%s"
                    """.formatted(include("journal-postgresql.conf"), unsafe.address())));

            Throwable failure = assertThrows(
                    CompletionException.class, () -> DeletingWriter.run(ActorSystem.create("unsafe", settings)));

            String causes = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                    .toList()
                    .toString();
            assertTrue(causes.contains("has fsync = off") && causes.contains("Set fsync = on"), causes);
        }
    }

    @Override
    List<String> lines(String node, Path data) throws IOException, InterruptedException {
        server().createDatabase(prefix + node);
        return List.of(
                include("journal-postgresql.conf"),
                "uitto-postgresql.server = \"" + server().address() + "\"",
                "uitto-postgresql.database = \"" + prefix + node + "\"");
    }

    @Override
    Connection connect(String node, Path data) throws SQLException {
        return server().connect(prefix + node);
    }
}
