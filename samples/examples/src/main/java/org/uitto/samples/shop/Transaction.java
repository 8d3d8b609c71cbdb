package org.uitto.samples.shop;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.projection.jdbc.JdbcSession;

/** A database transaction that covers both the changes to the view and the offset of their events. */
public final class Transaction implements JdbcSession, AutoCloseable {
    private final Connection connection;

    /** Starts a transaction on a connection of {@code database}. */
    public Transaction(DataSource database) {
        try {
            connection = database.getConnection();
            connection.setAutoCommit(false);
        } catch (SQLException e) {
            throw new IllegalStateException("Cannot connect to the shop's database", e);
        }
    }

    @Override
    public <Result> Result withConnection(Function<Connection, Result> work) throws Exception {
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
