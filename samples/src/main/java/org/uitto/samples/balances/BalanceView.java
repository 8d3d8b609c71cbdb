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

/** A table with the balances of all accounts, for questions that no account can answer. */
public final class BalanceView {
    private final ActorSystem<?> system;
    private final DataSource database;

    /**
     * One that is in {@code database}.
     *
     * @param system a node, or any other system that reaches the accounts
     */
    public BalanceView(ActorSystem<?> system, DataSource database) {
        this.system = system;
        this.database = database;
    }

    /** Makes the tables that are missing: that of the balances, and Pekko's, for offsets. */
    public CompletionStage<Done> createTables() {
        try (Transaction transaction = new Transaction(database)) {
            transaction.withConnection(Balances::createTable);
            transaction.commit();
        } catch (Exception e) {
            throw new IllegalStateException("The table of the balances can't be made", e);
        }
        return JdbcProjection.createTablesIfNotExists(() -> new Transaction(database), system)
                .thenApplyAsync(done -> done, system.executionContext());
    }

    /** Keeps the balances of some accounts up to date, as long as it runs. */
    public Behavior<ProjectionBehavior.Command> projection(int minSlice, int maxSlice) {
        return ProjectionBehavior.create(JdbcProjection.exactlyOnce(
                ProjectionId.of("balances", minSlice + "-" + maxSlice),
                EventProvider.eventsBySlices(system, Account.KEY, minSlice, maxSlice),
                () -> new Transaction(database),
                Balances::new,
                system));
    }
}
