package org.uitto.replicated.internal.behavior;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.uitto.log.Lineage;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Inside;
import org.uitto.replicated.LineageAware;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SignalHandler;
import org.uitto.replicated.Timers;
import org.uitto.role.internal.AgreedProtocolVersion;

/** Wraps a replicated behavior and intercepts every call of its handlers. For tests. */
public final class InterceptedBehavior<Command, Event, State> extends ReplicatedBehavior<Command, Event, State>
        implements NestedBehaviorHost, LineageAware {
    private final ReplicatedBehavior<Command, Event, State> behavior;
    private final Interceptor<Command, Event, State> interceptor;

    /** Wraps {@code behavior}; {@code interceptor} makes each call of its handlers. */
    public InterceptedBehavior(
            ReplicatedBehavior<Command, Event, State> behavior, Interceptor<Command, Event, State> interceptor) {
        this.behavior = behavior;
        this.interceptor = interceptor;
    }

    /** Calls the handlers, and may inspect their arguments and results. */
    public interface Interceptor<Command, Event, State> {
        /** Calls {@code handler} with {@code command}. */
        Effect<Event, State> command(State state, Command command, CommandHandler<Command, Event, State> handler);

        /** Calls {@code handler} with {@code event}. */
        default State event(State state, Event event, EventHandler<State, Event> handler) {
            return handler.apply(state, event);
        }
    }

    @Override
    public List<Class<?>> hostedClasses() {
        return behavior instanceof NestedBehaviorHost host ? host.hostedClasses() : List.of();
    }

    @Override
    public Object unwrapEvent(Object event) {
        return behavior instanceof NestedBehaviorHost host ? host.unwrapEvent(event) : event;
    }

    @Override
    public @Nullable String addresseeOf(Object command) {
        return behavior instanceof NestedBehaviorHost host ? host.addresseeOf(command) : null;
    }

    @Override
    public void useClock(LongSupplier clock) {
        if (behavior instanceof NestedBehaviorHost host) {
            host.useClock(clock);
        }
    }

    @Override
    public Iterator<?> timerCorrections(Object state) {
        return behavior instanceof NestedBehaviorHost host ? host.timerCorrections(state) : Collections.emptyIterator();
    }

    @Override
    public boolean inheritsState() {
        return behavior instanceof NestedBehaviorHost host && host.inheritsState();
    }

    @Override
    public CompletionStage<?> inheritedState() {
        return ((NestedBehaviorHost) behavior).inheritedState();
    }

    @Override
    public void passOn(Object state) {
        if (behavior instanceof NestedBehaviorHost host) {
            host.passOn(state);
        }
    }

    @Override
    public Optional<Failures> failures() {
        return behavior instanceof NestedBehaviorHost host ? host.failures() : Optional.empty();
    }

    @Override
    public void onLineage(Lineage lineage) {
        if (behavior instanceof LineageAware aware) {
            aware.onLineage(lineage);
        }
    }

    @Override
    public boolean needsThirdVersion() {
        return behavior instanceof NestedBehaviorHost host && host.needsThirdVersion();
    }

    @Override
    public void useVersion(AgreedProtocolVersion version) {
        if (behavior instanceof NestedBehaviorHost host) {
            host.useVersion(version);
        }
    }

    @Override
    protected State emptyState() {
        return Inside.emptyState(behavior);
    }

    @Override
    protected CommandHandler<Command, Event, State> commandHandler() {
        CommandHandler<Command, Event, State> handler = Inside.commandHandler(behavior);
        return (state, command) -> interceptor.command(state, command, handler);
    }

    @Override
    protected EventHandler<State, Event> eventHandler() {
        EventHandler<State, Event> handler = Inside.eventHandler(behavior);
        return (state, event) -> interceptor.event(state, event, handler);
    }

    @Override
    protected Timers<Command> timers(State state) {
        return Inside.timers(behavior, state);
    }

    @Override
    protected SignalHandler<State> signalHandler() {
        return Inside.signalHandler(behavior);
    }
}
