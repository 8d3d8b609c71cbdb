package org.uitto.replicated.internal.behavior;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.uitto.log.Lineage;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Inside;
import org.uitto.replicated.LineageAware;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SignalHandler;
import org.uitto.replicated.Timers;
import org.uitto.role.internal.AgreedVersion;

/** A replicated behavior with someone between it and whoever calls its handlers: for tests that look at each call. */
public final class WatchedBehavior<Command, Event, State> extends ReplicatedBehavior<Command, Event, State>
        implements HostingBehavior, LineageAware {
    private final ReplicatedBehavior<Command, Event, State> behavior;
    private final Watch<Command, Event, State> watch;

    /** {@code behavior}, each call of its handlers made by {@code watch}. */
    public WatchedBehavior(ReplicatedBehavior<Command, Event, State> behavior, Watch<Command, Event, State> watch) {
        this.behavior = behavior;
        this.watch = watch;
    }

    /** Makes the calls, and may look before and after. */
    public interface Watch<Command, Event, State> {
        /** Has {@code handler} handle {@code command}. */
        Effect<Event, State> command(State state, Command command, CommandHandler<Command, Event, State> handler);

        /** Has {@code handler} apply {@code event}. */
        State event(State state, Event event, EventHandler<State, Event> handler);
    }

    @Override
    public List<Class<?>> hostedClasses() {
        return behavior instanceof HostingBehavior host ? host.hostedClasses() : List.of();
    }

    @Override
    public void useClock(LongSupplier replicasClock) {
        if (behavior instanceof HostingBehavior host) {
            host.useClock(replicasClock);
        }
    }

    @Override
    public Iterator<?> timerCorrections(Object state) {
        return behavior instanceof HostingBehavior host ? host.timerCorrections(state) : Collections.emptyIterator();
    }

    @Override
    public Optional<Failures> failures() {
        return behavior instanceof HostingBehavior host ? host.failures() : Optional.empty();
    }

    @Override
    public void onLineage(Lineage lineage) {
        if (behavior instanceof LineageAware aware) {
            aware.onLineage(lineage);
        }
    }

    @Override
    public void useVersion(AgreedVersion version) {
        if (behavior instanceof HostingBehavior host) {
            host.useVersion(version);
        }
    }

    @Override
    public void prefetch(Object state, List<?> coming) {
        if (behavior instanceof HostingBehavior host) {
            host.prefetch(state, coming);
        }
    }

    @Override
    protected State emptyState() {
        return Inside.emptyState(behavior);
    }

    @Override
    protected CommandHandler<Command, Event, State> commandHandler() {
        CommandHandler<Command, Event, State> handler = Inside.commandHandler(behavior);
        return (state, command) -> watch.command(state, command, handler);
    }

    @Override
    protected EventHandler<State, Event> eventHandler() {
        EventHandler<State, Event> handler = Inside.eventHandler(behavior);
        return (state, event) -> watch.event(state, event, handler);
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
