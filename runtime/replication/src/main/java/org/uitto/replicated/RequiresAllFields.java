package org.uitto.replicated;

/**
 * Marks a command that replaces the whole state of an entity, so that an older release cannot drop the fields that it does not know. Such a leader
 * normally skips them. It rejects this command instead:
 *
 * <ul>
 *   <li>if the caller has sent a value in an unknown field;
 *   <li>if the caller's release has removed a field that the leader's class has, and does not list in {@code @Removed};
 *   <li>if a class in the command has a lower {@link org.uitto.kryo.SchemaVersion} than the leader's, or than data that the leader knows of; or
 *   <li>if the command would change an existing entity or a single actor, and the leader has skipped any stored value of its group, or would
 *       itself write such a lower version.
 * </ul>
 *
 * <p>The last rule applies to every command of a {@code DurableStateBehavior}, also without this interface. A field that the leader declares as {@link org.uitto.kryo.Removed} is not unknown.
 * Kryo must serialize the command, because other serializers send no schema. It is rejected otherwise.
 * A stashed command or a durable message to which one of the first two rules applies waits for a leader with another release.
 */
public interface RequiresAllFields {
    /** Returns true to omit the second rule, because the command overwrites nothing, or its handler checks what it overwrites. */
    default boolean mayLackRemovedFields() {
        return false;
    }

    /** Returns false to omit the third rule, because the command only creates an entity. */
    default boolean overwritesValues() {
        return true;
    }
}
