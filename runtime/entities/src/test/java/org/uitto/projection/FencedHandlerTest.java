package org.uitto.projection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.internal.testing.Waiting;

/** Runs two instances of one JDBC projection, of which the first pauses after it has read its offset. */
@Tag("thorough")
class FencedHandlerTest {
    private static final ProjectionId ID = ProjectionId.of("numbers", "all");

    private final ActorTestKit kit = ActorTestKit.create(ConfigFactory.parseString("""
            pekko.projection.jdbc { dialect = h2-dialect, blocking-jdbc-dispatcher.thread-pool-executor.fixed-pool-size = 2 }
            pekko.projection.restart-backoff { min-backoff = 10 ms, max-backoff = 10 ms }
            """));
    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";LOCK_TIMEOUT=60000";

    /** Also keeps the database open. */
    private final H2Session reader = H2Session.open(url);

    /** Emits the numbers from the stored offset to 3, once it is {@code resumed}. */
    private static final class Numbers extends SourceProvider<Integer, Integer> {
        final CompletableFuture<Void> resumed = new CompletableFuture<>();
        final AtomicInteger startCount = new AtomicInteger();

        @Override
        public CompletionStage<Source<Integer, NotUsed>> source(Supplier<CompletionStage<Optional<Integer>>> offset) {
            return offset.get().thenCompose(stored -> {
                startCount.incrementAndGet();
                return resumed.thenApply(
                        _ -> Source.range(1, 3).drop(stored.orElse(0)).concat(Source.never()));
            });
        }

        @Override
        public Integer extractOffset(Integer number) {
            return number;
        }

        @Override
        public long extractCreationTime(Integer number) {
            return 0;
        }
    }

    private static final class Inserter extends JdbcHandler<Integer, H2Session> {
        @Override
        public void process(H2Session session, Integer number) throws Exception {
            try (Statement statement = session.connection().createStatement()) {
                statement.execute("INSERT INTO numbers VALUES (" + number + ")");
            }
        }
    }

    @AfterEach
    void stop() throws Exception {
        kit.shutdownTestKit();
        reader.close();
    }

    private H2Session session() {
        return H2Session.open(url);
    }

    private Numbers startInstance(boolean isFenced) {
        Numbers numbers = new Numbers();
        Supplier<JdbcHandler<Integer, H2Session>> handlers =
                () -> isFenced ? new FencedHandler<>(ID, this::session, new Inserter()) : new Inserter();
        kit.spawn(ProjectionBehavior.create(
                JdbcProjection.exactlyOnce(ID, numbers, this::session, handlers, kit.system())));
        Waiting.await().until(() -> numbers.startCount.get() == 1);
        return numbers;
    }

    private List<Integer> rows() throws Exception {
        List<Integer> numbers = new ArrayList<>();
        try (Statement statement = reader.connection().createStatement();
                ResultSet rows = statement.executeQuery("SELECT n FROM numbers ORDER BY n")) {
            while (rows.next()) {
                numbers.add(rows.getInt(1));
            }
        }
        return numbers;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyAFenceKeepsAPausedInstanceFromApplyingEventsAgain(boolean isFenced) throws Exception {
        JdbcProjection.createTablesIfNotExists(this::session, kit.system())
                .toCompletableFuture()
                .get();
        try (Statement statement = reader.connection().createStatement()) {
            statement.execute("CREATE TABLE numbers (n INT)");
        }
        Numbers paused = startInstance(isFenced);
        startInstance(isFenced).resumed.complete(null);
        Waiting.await().until(() -> rows().size() == 3);

        paused.resumed.complete(null);
        Waiting.await().until(() -> paused.startCount.get() == 2 || rows().size() == 6);

        assertEquals(isFenced ? List.of(1, 2, 3) : List.of(1, 1, 2, 2, 3, 3), rows());
    }
}
