package org.uitto.samples.balances;

import java.util.concurrent.CompletionStage;
import javax.sql.DataSource;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;
import org.uitto.projection.EventProvider;
import org.uitto.samples.accounts.Account;

/** A read-side table of all account balances, for queries that span accounts. */
public final class BalanceView {
    private final ActorSystem<?> system;
    private final DataSource database;

    /**
     * Creates a view that is stored in {@code database}.
     *
     * @param system a node, or any other actor system that can reach the accounts
     */
    public BalanceView(ActorSystem<?> system, DataSource database) {
        this.system = system;
        this.database = database;
    }

    /** Creates the balances table and Pekko's offset tables, unless they exist. */
    public CompletionStage<Done> createTables() {
        try (Transaction transaction = new Transaction(database)) {
            transaction.withConnection(Balances::createTable);
            transaction.commit();
        } catch (Exception e) {
            throw new IllegalStateException("Cannot create the balances table", e);
        }
        return JdbcProjection.createTablesIfNotExists(() -> new Transaction(database), system)
                .thenApplyAsync(done -> done, system.executionContext());
    }

    /** Returns a projection that keeps the balances of a slice range up to date. */
    public Behavior<ProjectionBehavior.Command> projection(int minSlice, int maxSlice) {
        return ProjectionBehavior.create(JdbcProjection.exactlyOnce(
                ProjectionId.of("balances", minSlice + "-" + maxSlice),
                EventProvider.eventsBySlices(system, Account.KEY, minSlice, maxSlice),
                () -> new Transaction(database),
                Balances::new,
                system));
    }
}
