package org.uitto.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.javadsl.ProjectionManagement;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.projection.jdbc.JdbcSession;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.LoopbackCluster;

/** Manages projections from systems that run another instance of the same name, or none. */
@Timeout(180)
class ProjectionManagementTest {
    private record Session(Connection connection) implements JdbcSession {
        static Session open() {
            try {
                Connection connection = DriverManager.getConnection("jdbc:h2:mem:management;DB_CLOSE_DELAY=-1");
                connection.setAutoCommit(false);
                return new Session(connection);
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public <R> R withConnection(org.apache.pekko.japi.function.Function<Connection, R> work) throws Exception {
            return work.apply(connection);
        }

        @Override
        public void commit() throws SQLException {
            connection.commit();
        }

        @Override
        public void rollback() throws SQLException {
            connection.rollback();
        }

        @Override
        public void close() throws SQLException {
            connection.close();
        }
    }

    private static final class NoEvents extends SourceProvider<Long, Long> {
        @Override
        public CompletionStage<Source<Long, NotUsed>> source(Supplier<CompletionStage<Optional<Long>>> offset) {
            return CompletableFuture.completedFuture(Source.never());
        }

        @Override
        public Long extractOffset(Long event) {
            return event;
        }

        @Override
        public long extractCreationTime(Long event) {
            return 0;
        }
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    /** Runs a projection on {@code system} only. */
    private static ProjectionId run(ActorSystem<?> system, String key) {
        ProjectionId id = ProjectionId.of("view", key);
        ShardedDaemonProcess.get(system)
                .init(
                        key,
                        1,
                        _ -> ProjectionBehavior.create(JdbcProjection.exactlyOnce(
                                id,
                                new NoEvents(),
                                Session::open,
                                () -> JdbcHandler.fromFunction((_, _) -> {}),
                                system)),
                        ProjectionBehavior.stopMessage());
        return id;
    }

    @Test
    void everyOperationReachesAProjectionOnAnotherSystem() {
        try (LoopbackCluster cluster = new LoopbackCluster(ConfigFactory.parseString("""
                uitto.log.journal = "pekko.persistence.journal.inmem"
                pekko.projection.management.operation-timeout = 60 s
                pekko.projection.jdbc { dialect = h2-dialect, blocking-jdbc-dispatcher.thread-pool-executor.fixed-pool-size = 2 }
                """), "a")) {
            join(JdbcProjection.createTablesIfNotExists(Session::open, cluster.startNode("a")));
            ProjectionId onMember = run(cluster.system("a"), "first");
            ProjectionId onClient = run(cluster.startClient("x"), "second");
            ShardedDaemonProcess.get(cluster.startClient("idle"));
            ProjectionManagement member = ProjectionManagement.get(cluster.system("a"));
            ProjectionManagement client = ProjectionManagement.get(cluster.system("x"));
            ProjectionManagement idle = ProjectionManagement.get(cluster.system("idle"));

            join(member.updateOffset(onClient, 7L));
            join(client.pause(onMember));

            assertEquals(Optional.of(7L), join(idle.getOffset(onClient)));
            assertEquals(Optional.empty(), join(idle.getOffset(onMember)));
            assertEquals(List.of(true, false), List.of(join(idle.isPaused(onMember)), join(idle.isPaused(onClient))));

            join(idle.clearOffset(onClient));
            join(idle.resume(onMember));

            assertEquals(Optional.empty(), join(member.getOffset(onClient)));
            assertEquals(false, join(client.isPaused(onMember)));
        }
    }
}
