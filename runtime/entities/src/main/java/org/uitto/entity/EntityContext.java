package org.uitto.entity;

import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.internal.actor.EntityActor;
import org.uitto.platform.Platform;

/**
 * Identifies the entity for which a behavior is created.
 *
 * @param <Command> the entity's command type
 */
public final class EntityContext<Command> {
    private final EntityTypeKey<Command> typeKey;
    private final EntityActor<Command> actor;

    EntityContext(EntityTypeKey<Command> typeKey, EntityActor<Command> actor) {
        this.typeKey = typeKey;
        this.actor = actor;
    }

    /** Returns the entity type. */
    public EntityTypeKey<Command> getEntityTypeKey() {
        return typeKey;
    }

    /** Returns the entity id. */
    public String getEntityId() {
        return actor.entityId();
    }

    /** Returns the actor system of the node. */
    public ActorSystem<?> getSystem() {
        return actor.system();
    }

    /** Returns the node's wall-clock time in milliseconds since 1970, which a simulation controls. An event handler must not use it. */
    public long currentTimeMillis() {
        return Platform.of(actor.system()).currentTimeMillis();
    }

    /** The Scala name of {@link #getEntityTypeKey}. */
    public EntityTypeKey<Command> entityTypeKey() {
        return typeKey;
    }

    /** The Scala name of {@link #getEntityId}. */
    public String entityId() {
        return actor.entityId();
    }

    /** Returns the recipient of the entity's {@link ClusterSharding.Passivate}. */
    public ActorRef<ClusterSharding.ShardCommand> getShard() {
        return actor.self().narrow();
    }

    /** The Scala name of {@link #getShard}. */
    public ActorRef<ClusterSharding.ShardCommand> shard() {
        return getShard();
    }
}
