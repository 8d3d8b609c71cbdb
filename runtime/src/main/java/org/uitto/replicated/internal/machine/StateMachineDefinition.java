package org.uitto.replicated.internal.machine;

import org.uitto.replicated.ReplicatedBehavior;

/** Creates a {@link StateMachine}, and describes it to the node before its replica starts. */
public interface StateMachineDefinition<Command, Event, State> {
    /** Returns the definition that {@code behavior} stands for. That of an application is a single actor. */
    @SuppressWarnings("unchecked") // A behavior is a definition with its own type arguments.
    static <Command, Event, State> StateMachineDefinition<Command, Event, State> of(
            ReplicatedBehavior<Command, Event, State> behavior) {
        return behavior instanceof StateMachineDefinition
                ? (StateMachineDefinition<Command, Event, State>) behavior
                : new ActorStateMachine.Definition<>(behavior);
    }

    /** Creates the state machine of one start of a replica. */
    StateMachine<Command, Event, State> create(StateMachineContext context);

    /** Returns the class of the application's behavior. */
    Class<?> behaviorClass();

    default boolean hostsEntities() {
        return false;
    }

    /** Returns whether the state machine {@linkplain StateMachine#load loads} a state from another group. */
    default boolean inheritsState() {
        return false;
    }

    default RowHost rowHost() {
        return RowHost.ACTOR;
    }
}
