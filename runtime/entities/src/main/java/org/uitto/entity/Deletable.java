package org.uitto.entity;

import org.uitto.replicated.FinalStateAware;

/**
 * Implemented by the behavior of an entity that can delete itself. The entity is deleted by an event that leads to a
 * {@linkplain #isDeleted deleted state}. A later command finds a new entity with the empty state. It also serves a
 * {@code DurableStateBehavior}, which has no effect that deletes.
 */
public interface Deletable<State> extends FinalStateAware<State> {
    /** Returns whether an entity in {@code state} is deleted. Must be a pure function, like an event handler. */
    @Override
    boolean isDeleted(State state);
}
