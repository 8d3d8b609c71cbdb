package org.uitto.replicated;

import java.util.List;

/**
 * Implemented by the {@link ReplicatedBehavior} of an entity that must react to a restore or a recovery of its group, for example because it hands out
 * numbers that must not repeat. A single actor implements {@link LineageAware} instead. A factory that parses its ids needs
 * {@code Entity.withExampleId}.
 */
public interface RestoreAware {
    /**
     * Receives the ids of the group's latest 100 restores and recoveries, oldest first, before each command. Those from before a move
     * of the type precede them. A type that has any cannot be split. The command handler may use them, and
     * persist an event about them. The event handler must not.
     *
     * <p>Two restores of one backup have different ids, but do not know each other. A number that must not repeat therefore cannot be
     * computed from their count: continue at {@code EntityContext.currentTimeMillis}, as a {@code Sequence} does.
     */
    void onRestores(List<Integer> ids);
}
