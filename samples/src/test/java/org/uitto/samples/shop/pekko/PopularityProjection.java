package org.uitto.samples.shop.pekko;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.ShardedDaemonProcessSettings;
import org.apache.pekko.cluster.sharding.typed.javadsl.ShardedDaemonProcess;
import org.apache.pekko.persistence.jdbc.query.javadsl.JdbcReadJournal;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.projection.Projection;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.EventEnvelope;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;
import org.uitto.samples.shop.Transaction;

/** Runs one projection per cart tag, each on one node of the cluster. Every event is applied exactly once. */
public final class PopularityProjection {
    private static final String READ_JOURNAL = JdbcReadJournal.Identifier();

    private PopularityProjection() {}

    /**
     * Starts the projections. Call it on every node.
     *
     * @param handlers creates the handler of a tag
     */
    public static void init(ActorSystem<?> system, DataSource database, Function<String, PopularityHandler> handlers) {
        ShardedDaemonProcess.get(system)
                .init(
                        ProjectionBehavior.Command.class,
                        "popularity",
                        Cart.TAGS.size(),
                        index -> ProjectionBehavior.create(create(system, database, handlers, Cart.TAGS.get(index))),
                        ShardedDaemonProcessSettings.create(system),
                        Optional.of(ProjectionBehavior.stopMessage()));
    }

    private static Projection<EventEnvelope<Cart.Event>> create(
            ActorSystem<?> system, DataSource database, Function<String, PopularityHandler> handlers, String tag) {
        SourceProvider<Offset, EventEnvelope<Cart.Event>> events =
                EventSourcedProvider.eventsByTag(system, READ_JOURNAL, tag);
        ProjectionId id = ProjectionId.of("popularity", tag);
        Supplier<Transaction> sessions = () -> new Transaction(database);
        Supplier<JdbcHandler<List<EventEnvelope<Cart.Event>>, Transaction>> handler = () -> handlers.apply(tag);
        return JdbcProjection.groupedWithin(id, events, sessions, handler, system)
                .withGroup(500, Duration.ofMillis(10));
    }
}
