package org.uitto.replicated;

import java.util.List;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.internal.BehaviorImpl;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.replicated.internal.behavior.SpawnedBehavior;

/**
 * A replicated state machine, written like Pekko's {@code EventSourcedBehavior} and kept consistent across nodes by
 * Raft. The leader handles commands; the resulting events are replicated and applied by every node in the same order.
 *
 * <p>Handlers run speculatively: they see the state after earlier events that are still being replicated, and their
 * results are discarded if leadership is lost. They get a private copy of a state that is not immutable, so an event
 * handler may change it in place; see docs/guide/behaviors.md for the limits. Command handlers, effects and signal
 * handlers run on one thread at a time.
 *
 * <p>It is a Pekko {@link Behavior}, so that a factory method can return it as one, but it is started with
 * {@code Raft.start} or {@code ClusterSharding.init} and not spawned. Code that is ported from Pekko extends
 * {@link EventSourcedBehavior}.
 *
 * @param <Command> the command type; its classes must be known to Pekko Serialization, and each may have at most one
 *     {@code ActorRef} to reply to
 * @param <Event> the type of the replicated events; its classes must be known to Pekko Serialization
 * @param <State> the state type; preferably immutable, so that it needs no copy
 */
public abstract class ReplicatedBehavior<Command, Event, State> extends BehaviorImpl.DeferredBehavior<Command> {
    private final EffectFactory<Event, State> effects = new EffectFactory<>();

    /** The names of the features of Pekko that it was given, and that have no effect. */
    List<String> ignored = List.of();

    /** Returns the state before the first event. */
    protected abstract State emptyState();

    /** Returns the command handler. Called once. */
    protected abstract CommandHandler<Command, Event, State> commandHandler();

    /** Returns the event handler. Called once. */
    protected abstract EventHandler<State, Event> eventHandler();

    /**
     * Returns the handler for {@linkplain ReplicaSignal replica signals}. Called once. The default ignores all signals.
     */
    protected SignalHandler<State> signalHandler() {
        return newSignalHandlerBuilder().build();
    }

    /**
     * Returns the timers that are active in {@code state}; the replicated counterpart of {@code Behaviors.withTimers}.
     * The default is none. A timer runs on the leader for as long as this method returns it, and continues on the next
     * leader. Events therefore start and cancel timers by changing the state.
     *
     * <p>Called on the leader after every state change. If the state holds thousands of deadlines, return only the
     * earliest.
     */
    protected Timers<Command> timers(State state) {
        return Timers.none();
    }

    /** Returns the factory for the effects of a command handler. */
    @SuppressWarnings("MethodName") // The same name as in EventSourcedBehavior.
    public EffectFactory<Event, State> Effect() {
        return effects;
    }

    /** Returns a new, empty command handler builder. */
    protected CommandHandlerBuilder<Command, Event, State> newCommandHandlerBuilder() {
        return new CommandHandlerBuilder<>();
    }

    /** Returns a new, empty event handler builder. */
    protected EventHandlerBuilder<State, Event> newEventHandlerBuilder() {
        return new EventHandlerBuilder<>();
    }

    /** Returns a new, empty signal handler builder. */
    protected SignalHandler.Builder<State> newSignalHandlerBuilder() {
        return new SignalHandler.Builder<>();
    }

    /**
     * Called by Pekko when this behavior is started in an actor context. Not for users.
     *
     * @hidden
     */
    @InternalApi
    @Override
    public final Behavior<Command> apply(TypedActorContext<Command> context) {
        if (context instanceof Inside.BehaviorCollector collector) {
            collector.collect(this);
            return Behaviors.ignore();
        }
        return SpawnedBehavior.of(this, context);
    }
}
