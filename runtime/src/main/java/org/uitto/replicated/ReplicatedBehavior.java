package org.uitto.replicated;

/**
 * An actor that lives on several nodes at once: the shape of Pekko's {@code EventSourcedBehavior}, kept in agreement by
 * Raft. Commands are handled by the leader; the events they yield are replicated, and applied by every node in the same
 * order.
 *
 * <p>Handlers run ahead on what the state will be while earlier events are still being replicated, and their results are dropped if
 * leadership is lost. They get a private copy of a state that is not immutable, so an event handler may change it in place; see
 * docs/guide/behaviors.md for the limits. Command handlers, effects and signal handlers run on one thread at a time.
 *
 * @param <Command> what the actor is told; its classes must be known to Pekko Serialization, and to name one {@code
 *     ActorRef} to reply to, if any
 * @param <Event> what is replicated; its classes must be known to Pekko Serialization
 * @param <State> preferably an immutable value, which needs no copy
 */
public abstract class ReplicatedBehavior<Command, Event, State> {
    private final EffectFactory<Event, State> effects = new EffectFactory<>();

    /** The state before the first event. */
    protected abstract State emptyState();

    /** How commands are handled; asked for once. */
    protected abstract CommandHandler<Command, Event, State> commandHandler();

    /** How events are applied; asked for once. */
    protected abstract EventHandler<State, Event> eventHandler();

    /** What to do when something happens to the replica; asked for once. Nothing, unless overridden. */
    protected SignalHandler<State> signalHandler() {
        return newSignalHandlerBuilder().build();
    }

    /**
     * Which commands are to come by themselves while the actor is in {@code state}: what {@code Behaviors.withTimers} is for
     * elsewhere. None, unless overridden. A timer runs on the leader for as long as the state asks for it, and again on the next
     * leader. It is set by an event that changes the state, and cancelled by another.
     *
     * <p>Asked for on the leader whenever the state has changed: of thousands of deadlines name the earliest only.
     */
    protected Timers<Command> timers(State state) {
        return Timers.none();
    }

    /** What a command handler can return. */
    @SuppressWarnings("MethodName") // The name that EventSourcedBehavior has taught its users.
    protected final EffectFactory<Event, State> Effect() {
        return effects;
    }

    /** A new, empty builder. */
    protected final CommandHandlerBuilder<Command, Event, State> newCommandHandlerBuilder() {
        return new CommandHandlerBuilder<>();
    }

    /** A new, empty builder. */
    protected final EventHandlerBuilder<State, Event> newEventHandlerBuilder() {
        return new EventHandlerBuilder<>();
    }

    /** A new, empty builder. */
    protected final SignalHandler.Builder<State> newSignalHandlerBuilder() {
        return new SignalHandler.Builder<>();
    }
}
