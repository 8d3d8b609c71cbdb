package org.uitto.samples.balances;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.samples.accounts.Account;

/** Applies account events to a table with one row per account. */
final class Balances extends JdbcHandler<EventEnvelope<EntityEvent>, Transaction> {
    static final String TABLE = """
            CREATE TABLE IF NOT EXISTS balances (
              account VARCHAR(1000) PRIMARY KEY, balance BIGINT NOT NULL, events BIGINT NOT NULL,
              log_index BIGINT NOT NULL, log_part INT NOT NULL)""";

    /**
     * Each row stores the offset of its last event, so nothing is counted twice if two processes briefly run the same
     * projection.
     */
    private static final String ADD = """
            INSERT INTO balances VALUES (?, ?, 1, ?, ?)
            ON CONFLICT (account) DO UPDATE SET
              balance = balances.balance + excluded.balance, events = balances.events + 1,
              log_index = excluded.log_index, log_part = excluded.log_part
            WHERE (balances.log_index, balances.log_part) < (excluded.log_index, excluded.log_part)""";

    static boolean createTable(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return statement.execute(TABLE);
        }
    }

    @Override
    public void process(Transaction transaction, EventEnvelope<EntityEvent> envelope) throws Exception {
        if (envelope.event() instanceof Happened happened) { // Accounts are never deleted.
            long change = change((Account.Event) happened.event());
            transaction.withConnection(connection -> {
                try (PreparedStatement add = connection.prepareStatement(ADD)) {
                    add.setString(1, happened.entityId());
                    add.setLong(2, change);
                    EventOffset offset = envelope.offset();
                    add.setLong(3, offset.index());
                    add.setInt(
                            4,
                            offset.part() == 0
                                    ? Integer.MAX_VALUE
                                    : offset.part()); // The last event of a command has part 0.
                    return add.executeUpdate();
                }
            });
        }
    }

    /** Returns the amount by which an event changes the balance. */
    static long change(Account.Event event) {
        return switch (event) {
            case Account.Paid paid -> paid.amount();
            case Account.Sent sent -> -sent.transfer().amount();
            case Account.Received received -> received.transfer().amount();
            case Account.Settled _ -> 0;
        };
    }
}
