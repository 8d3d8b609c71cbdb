package org.uitto.projection;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.jdbc.JdbcSession;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;

/**
 * Wraps the handler of a {@code JdbcProjection}, so that an instance that was paused beyond its lease cannot apply an event a second time.
 * Pekko's offset store does not detect that. Needs {@code pekko-projection-jdbc}.
 *
 * <p>Each start writes a new token to the projection's row in the table {@code uitto_projection_fence}, before Pekko reads the offset. Each
 * transaction locks that row, and fails if it has another token. A transaction of an earlier start therefore commits before the offset is
 * read, or never. The table is created if it is missing.
 *
 * <p>Create one in each call of the projection's handler factory. Use it with {@code exactlyOnce} or {@code groupedWithin}, and with a
 * recovery strategy that does not skip events: Pekko stores the offset of a skipped event without the handler.
 */
public final class FencedHandler<Envelope, Session extends JdbcSession> extends JdbcHandler<Envelope, Session> {
    private static final String CREATE = """
            CREATE TABLE uitto_projection_fence (
              projection_name VARCHAR(255) NOT NULL, projection_key VARCHAR(255) NOT NULL, token VARCHAR(36) NOT NULL,
              PRIMARY KEY (projection_name, projection_key))""";
    private static final String INSERT =
            "INSERT INTO uitto_projection_fence (token, projection_name, projection_key) VALUES (?, ?, ?)";
    private static final String REPLACE =
            "UPDATE uitto_projection_fence SET token = ? WHERE projection_name = ? AND projection_key = ?";
    private static final String LOCK = "UPDATE uitto_projection_fence SET token = token"
            + " WHERE token = ? AND projection_name = ? AND projection_key = ?";

    private final ProjectionId id;
    private final Supplier<? extends JdbcSession> sessions;
    private final JdbcHandler<Envelope, Session> handler;
    private volatile String token = "";

    /**
     * Wraps {@code handler}.
     *
     * @param id that of the projection
     * @param sessions the projection's factory of sessions
     */
    public FencedHandler(
            ProjectionId id, Supplier<? extends JdbcSession> sessions, JdbcHandler<Envelope, Session> handler) {
        this.id = Objects.requireNonNull(id, "id");
        this.sessions = Objects.requireNonNull(sessions, "sessions");
        this.handler = Objects.requireNonNull(handler, "handler");
    }

    /** Waits for the open transaction of an earlier start, excludes its later ones, and starts the wrapped handler. */
    @Override
    public void start() {
        token = UUID.randomUUID().toString();
        Function<Connection, Integer> takeOver =
                connection -> update(connection, REPLACE) == 1 ? 1 : update(connection, INSERT);
        try {
            inTransaction(takeOver);
        } catch (Exception first) {
            createTable(first);
            try {
                inTransaction(takeOver);
            } catch (Exception e) {
                e.addSuppressed(first);
                throw new IllegalStateException(
                        "Projection " + id.id()
                                + " cannot write to the table uitto_projection_fence. If it may not create tables, run: "
                                + CREATE,
                        e);
            }
        }
        handler.start();
    }

    /** Not every database has {@code IF NOT EXISTS}, and another projection may create the table at the same time. */
    private void createTable(Exception reason) {
        try {
            inTransaction(connection -> {
                try (Statement statement = connection.createStatement()) {
                    return statement.executeUpdate(CREATE);
                }
            });
        } catch (Exception e) {
            reason.addSuppressed(e);
        }
    }

    /** Calls the wrapped handler, or throws an {@link IllegalStateException} if the projection has started elsewhere. */
    @Override
    public void process(Session session, Envelope envelope) throws Exception {
        if (session.<Integer>withConnection(connection -> update(connection, LOCK)) == 0) {
            throw new IllegalStateException("Projection " + id.id()
                    + " has started again since this instance read its offset, probably after a pause beyond its lease. This"
                    + " transaction is rolled back, so that no event is applied twice.");
        }
        handler.process(session, envelope);
    }

    /** Stops the wrapped handler. */
    @Override
    public void stop() {
        handler.stop();
    }

    private void inTransaction(Function<Connection, Integer> work) throws Exception {
        JdbcSession session = sessions.get();
        try (AutoCloseable _ = session::close) {
            try {
                session.withConnection(work);
            } catch (Exception e) {
                session.rollback();
                throw e;
            }
            session.commit();
        }
    }

    private int update(Connection connection, String sql) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setString(1, token);
            statement.setString(2, id.name());
            statement.setString(3, id.key());
            return statement.executeUpdate();
        }
    }
}
