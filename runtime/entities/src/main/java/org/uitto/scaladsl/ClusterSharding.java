package org.uitto.scaladsl;

import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.util.Timeout;
import org.uitto.entity.ClusterSharding.ShardCommand;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import scala.Option;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;
import scala.jdk.javaapi.OptionConverters;

/** The entry point to entities for Scala. Thread-safe. */
public final class ClusterSharding {
    private final org.uitto.entity.ClusterSharding delegate;

    private ClusterSharding(org.uitto.entity.ClusterSharding delegate) {
        this.delegate = delegate;
    }

    /** Returns the entry point of {@code system}. */
    public static ClusterSharding apply(ActorSystem<?> system) {
        return new ClusterSharding(org.uitto.entity.ClusterSharding.get(system));
    }

    /** Starts hosting an entity type on this node; see {@link org.uitto.entity.ClusterSharding#init}. */
    public <Command, E> ActorRef<E> init(org.uitto.entity.Entity<Command, E> entity) {
        return delegate.init(entity);
    }

    /**
     * Returns a reference to an entity. It is not declared as an {@link org.uitto.entity.EntityRef}, whose Java methods would hide
     * those of Pekko's {@code AskPattern}, which take an implicit timeout and return a {@code Future}.
     */
    public <Command> RecipientRef<Command> entityRefFor(EntityTypeKey<Command> typeKey, String entityId) {
        return delegate.entityRefFor(typeKey, entityId);
    }

    /** Returns the query for all rows of a view; see {@link Views}. */
    public <Value> Views.Query<Value> query(View<?, Value> view) {
        return new Views.Query<>(delegate.query(view));
    }

    /** Returns the id of the entity that has a key; see {@link Uniques} and {@link org.uitto.entity.ClusterSharding#lookup}. */
    public Future<Option<String>> lookup(Unique<?> constraint, Key key, Timeout timeout) {
        return FutureConverters.asScala(delegate.lookup(
                        constraint, key, Duration.ofNanos(timeout.duration().toNanos())))
                .map(OptionConverters::toScala, ExecutionContext.parasitic$.MODULE$);
    }

    /** Returns the Java API, which also counts, lists, reads and deletes entities. */
    public org.uitto.entity.ClusterSharding asJava() {
        return delegate;
    }

    /** Creates the request for {@code EntityContext.shard} to passivate an entity. */
    @SuppressWarnings("MethodName") // The name of Pekko's case class.
    public static ShardCommand Passivate(ActorRef<?> entity) {
        return new org.uitto.entity.ClusterSharding.Passivate<>(entity);
    }
}
