package org.uitto.entity;

import org.uitto.kryo.KryoSerializable;

/** Activates an entity without giving it a command. */
public record StartEntity() implements KryoSerializable {
    /** Returns the message for the reference that {@link ClusterSharding#init} returns. */
    public static <Command> ShardingEnvelope<Command> create(Class<Command> commands, String entityId) {
        return apply(entityId);
    }

    /** The Scala form of {@link #create}. */
    @SuppressWarnings("unchecked") // It never reaches the command handler.
    public static <Command> ShardingEnvelope<Command> apply(String entityId) {
        return new ShardingEnvelope<>(entityId, (Command) new StartEntity());
    }
}
