package org.uitto.entity;

import java.beans.ConstructorProperties;
import java.beans.Transient;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.ActorRefProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.actor.typed.internal.InternalRecipientRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.serialization.Serialization;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.entity.internal.routing.EntityTypeRouter;
import org.uitto.replicated.AskableRef;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.EntityType;
import org.uitto.replicated.IdempotentRef;
import org.uitto.replicated.Immutable;
import org.uitto.replicated.internal.part.TransactionScope;

/**
 * A reference to an entity. The entity need not exist: one without events is in its empty state. References to the same
 * entity are equal. It is a {@link RecipientRef}, and so a target for {@code ActorContext.ask} and {@code AskPattern}. Commands, events, replies and states can contain it, with Kryo or Jackson. Immutable and thread-safe.
 *
 * @param <Command> the entity's command type
 */
@Immutable
public final class EntityRef<Command>
        implements AskableRef<Command>, InternalRecipientRef<Command>, EntityType.Ref<Command> {
    private final EntityTypeKey<Command> typeKey;
    private final String entityId;
    private final transient ActorSystem<?> system;

    /** Looked up on first use, because a node that only forwards or stores this reference needs no proxy. */
    private transient volatile @Nullable EntityTypeRouter router;

    EntityRef(ActorSystem<?> system, EntityTypeKey<Command> typeKey, String entityId) {
        ShardingEnvelope.checkId(entityId);
        this.system = system;
        this.typeKey = typeKey;
        this.entityId = entityId;
    }

    /** Called by Jackson, which understands the annotations of {@code java.beans}. */
    @ConstructorProperties({"typeKey", "entityId"})
    @SuppressWarnings("UnusedMethod")
    private EntityRef(EntityTypeKey<Command> typeKey, String entityId) {
        this(Adapter.toTyped(Serialization.getCurrentTransportInformation().system()), typeKey, entityId);
    }

    private EntityTypeRouter groups() {
        return ClusterSharding.get(system).groupsOf(typeKey);
    }

    private ActorRef<EntityCommand<Command>> host() {
        TransactionScope.requireOutside(this);
        EntityTypeRouter known = router;
        if (known == null) {
            known = groups();
            router = known;
        }
        return known.host(); // A later init may add a gate.
    }

    /** The Scala name of {@link #getEntityId}. */
    @Override
    public String entityId() {
        return entityId;
    }

    /** The Scala name of {@link #getTypeKey}. */
    @Override
    public EntityTypeKey<Command> typeKey() {
        return typeKey;
    }

    /** Returns the entity id. */
    public String getEntityId() {
        return entityId;
    }

    /** Returns the entity type. */
    public EntityTypeKey<Command> getTypeKey() {
        return typeKey;
    }

    /**
     * Sends a command, which takes effect at most once. It is retried until the group has completed no command of this process for
     * {@code uitto.proxy.give-up-after}, and then becomes a dead letter in this actor system. Its {@code replyTo} then gets nothing.
     */
    @Override
    public void tell(Command command) {
        host().tell(new ShardingEnvelope<>(entityId, command));
    }

    @Override
    public <Reply> CompletionStage<Reply> ask(Function<ActorRef<Reply>, Command> command, Duration timeout) {
        return AskPattern.ask(
                host(),
                replyTo -> new ShardingEnvelope<>(entityId, command.apply(replyTo)),
                timeout,
                system.scheduler());
    }

    @Override
    public <Reply> CompletionStage<Reply> askWithStatus(
            Function<ActorRef<StatusReply<Reply>>, Command> command, Duration timeout) {
        return AskPattern.askWithStatus(
                host(),
                replyTo -> new ShardingEnvelope<>(entityId, command.apply(replyTo)),
                timeout,
                system.scheduler());
    }

    /** Returns a reference whose command takes effect once, however often it is sent with this key of 1 to 255 characters. */
    public IdempotentRef<Command> withIdempotencyKey(String key) {
        return new IdempotentRef<>(system, this, key);
    }

    /** Runs a read-only command on any replica at the given consistency level; see {@link Raft#read}. */
    public <Reply> CompletionStage<Reply> read(
            Consistency consistency, Function<ActorRef<Reply>, Command> command, Duration timeout) {
        return groups().read(
                        entityId,
                        consistency,
                        replyTo -> new ShardingEnvelope<>(entityId, command.apply(replyTo)),
                        timeout);
    }

    /**
     * Deletes the entity. A later command finds a new entity with the empty state. Its events stay readable; {@link EntityErasure} removes them too.
     *
     * @return whether the entity existed
     */
    public CompletionStage<Boolean> delete(Duration timeout) {
        return CompletionStageConverter.of(
                system,
                AskPattern.ask(
                        host(), replyTo -> new EntityCommand.Delete<>(entityId, replyTo), timeout, system.scheduler()));
    }

    /**
     * Returns the provider of the references for asks. Not for users.
     *
     * @hidden
     */
    @InternalApi
    @Override
    public ActorRefProvider provider() {
        return ((ExtendedActorSystem) system.classicSystem()).provider();
    }

    /**
     * Returns false, because an entity never terminates. Not for users.
     *
     * @hidden
     */
    @InternalApi
    @Override
    @Transient
    public boolean isTerminated() {
        return false;
    }

    /**
     * Returns the prefix of the names of the references for asks. Not for users.
     *
     * @hidden
     */
    @InternalApi
    @Override
    public String refPrefix() {
        return typeKey.name();
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public boolean equals(Object other) {
        return other instanceof EntityRef<?> ref
                && ref.system == system
                && ref.typeKey.equals(typeKey)
                && ref.entityId.equals(entityId);
    }

    @Override
    public int hashCode() {
        return Objects.hash(typeKey, entityId);
    }

    @Override
    public String toString() {
        return "EntityRef(" + typeKey.name() + ", " + entityId + ")";
    }
}
