package org.uitto.replicated.internal.machine;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.ReplicatedBehavior;

/**
 * Describes a {@link StateMachine} to the node before its replica starts.
 *
 * @param factory creates the state machine of one start of a replica
 * @param behaviorClass that of the application's behavior
 * @param inheritedState starts to load the snapshot at index 0 from another group; null if the log starts from the empty state. If that
 *     does not complete on this node, the replica fetches a later snapshot from a peer
 */
public record StateMachineDefinition<Command, Event, State>(
        Function<StateMachineContext, StateMachine<Command, Event, State>> factory,
        EntityAddressing addressing,
        Class<?> behaviorClass,
        boolean hasViews,
        @Nullable Supplier<CompletionStage<InheritedState>> inheritedState) {
    /** A behavior that stands for another state machine than a single actor. */
    public interface Provider<Command, Event, State> {
        StateMachineDefinition<Command, Event, State> definition();
    }

    /** Returns the definition that {@code behavior} stands for. That of an application is a single actor. */
    @SuppressWarnings("unchecked") // A behavior is a provider with its own type arguments.
    public static <Command, Event, State> StateMachineDefinition<Command, Event, State> of(
            ReplicatedBehavior<Command, Event, State> behavior) {
        return behavior instanceof Provider
                ? ((Provider<Command, Event, State>) behavior).definition()
                : new StateMachineDefinition<>(
                        context -> new ActorStateMachine<>(behavior, context),
                        EntityAddressing.NONE,
                        behavior.getClass(),
                        false,
                        null);
    }

    public StateMachine<Command, Event, State> create(StateMachineContext context) {
        return factory.apply(context);
    }

    public StateMachineDefinition<Command, Event, State> withFactory(
            Function<StateMachineContext, StateMachine<Command, Event, State>> other) {
        return new StateMachineDefinition<>(other, addressing, behaviorClass, hasViews, inheritedState);
    }

    public boolean hostsEntities() {
        return !addressing.equals(EntityAddressing.NONE);
    }

    public boolean inheritsState() {
        return inheritedState != null;
    }
}
