package org.uitto.replicated;

/**
 * Marks a command that replaces the whole state of an entity, so that an older release cannot drop the fields that it does not know. Such a leader
 * normally skips them. It rejects this command instead:
 *
 * <ul>
 *   <li>if the caller has sent a value in an unknown field; or
 *   <li>if the command would change an existing entity, and the leader has skipped a stored value of any entity in its group.
 * </ul>
 *
 * <p>The second rule applies to every command of a {@code DurableStateBehavior}, also without this interface. A field that the leader declares as {@link org.uitto.kryo.Removed} is not unknown.
 */
public interface RequiresAllFields {}
