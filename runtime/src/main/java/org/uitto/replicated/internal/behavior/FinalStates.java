package org.uitto.replicated.internal.behavior;

/** The part of {@code org.uitto.entity.Deletable} that a {@link HandlerRunner} needs. */
public interface FinalStates<State> {
    boolean isDeleted(State state);
}
