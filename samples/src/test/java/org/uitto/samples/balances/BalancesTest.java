package org.uitto.samples.balances;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.samples.accounts.Account;
import org.uitto.samples.journals.PostgresqlServer;

class BalancesTest {
    @Test
    void deduplicatesEventsOfCommandsThatPersistSeveral() throws Exception {
        Optional<Path> programs = PostgresqlServer.programs();
        assumeTrue(programs.isPresent(), "PostgreSQL is not installed. On Debian: apt-get install postgresql");
        try (PostgresqlServer server = PostgresqlServer.start(programs.get())) {
            server.createDatabase("balances");
            String url = "jdbc:postgresql://" + server.address() + "/balances?user=uitto&password=of-this-test";
            try (HikariDataSource database = ProjectingProcess.connect(url);
                    Transaction transaction = new Transaction(database)) {
                transaction.withConnection(Balances::createTable);
                Balances balances = new Balances();
                for (String offset : List.of("7", "9.1", "9.2", "9", "9.1", "9.2", "9", "7", "10.1", "10")) {
                    balances.process(
                            transaction,
                            new EventEnvelope<>(EventOffset.parse(offset), 0, new Happened("a", new Account.Paid(1))));
                }
                transaction.commit();
            }
            try (Connection connection = server.connect("balances");
                    Statement statement = connection.createStatement();
                    ResultSet row = statement.executeQuery("SELECT balance, events FROM balances")) {
                assertTrue(row.next());
                assertEquals(6, row.getLong(1));
                assertEquals(6, row.getLong(2));
            }
        }
    }
}
