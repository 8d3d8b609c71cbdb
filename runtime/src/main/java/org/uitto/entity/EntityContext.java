package org.uitto.entity;

/**
 * Identifies the entity for which a behavior is created.
 *
 * @param <Command> the entity's command type
 */
public final class EntityContext<Command> {
    private final EntityTypeKey<Command> typeKey;
    private final String entityId;

    EntityContext(EntityTypeKey<Command> typeKey, String entityId) {
        this.typeKey = typeKey;
        this.entityId = entityId;
    }

    /** Returns the entity type. */
    public EntityTypeKey<Command> getEntityTypeKey() {
        return typeKey;
    }

    /** Returns the entity id. */
    public String getEntityId() {
        return entityId;
    }

    /** The Scala name of {@link #getEntityTypeKey}. */
    public EntityTypeKey<Command> entityTypeKey() {
        return typeKey;
    }

    /** The Scala name of {@link #getEntityId}. */
    public String entityId() {
        return entityId;
    }
}
