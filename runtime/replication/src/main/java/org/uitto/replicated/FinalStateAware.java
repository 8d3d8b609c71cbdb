package org.uitto.replicated;

/** The supertype by which the engine knows {@code org.uitto.entity.Deletable}. Implement that interface instead. */
public interface FinalStateAware<State> {
    /** Returns whether an entity in {@code state} is deleted. */
    boolean isDeleted(State state);

    /** Returns whether an event that makes the state null deletes the entity. {@link #isDeleted} never receives null. The default is false. */
    default boolean isDeletedWhenNull() {
        return false;
    }
}
