package org.uitto.replicated.internal.machine;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.Inside;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.MutableStateCopier;
import org.uitto.replicated.internal.effect.Decision;

/** Wraps a replicated behavior and intercepts every call that a replica makes of its handlers. For tests. */
public final class InterceptedBehavior<Command, Event, State> extends ReplicatedBehavior<Command, Event, State>
        implements StateMachineDefinition.Provider<Command, Event, State> {
    private final ReplicatedBehavior<Command, Event, State> behavior;
    private final Interceptor<Command, Event, State> interceptor;

    /** Wraps {@code behavior}; {@code interceptor} makes each call of its handlers. */
    public InterceptedBehavior(
            ReplicatedBehavior<Command, Event, State> behavior, Interceptor<Command, Event, State> interceptor) {
        this.behavior = behavior;
        this.interceptor = interceptor;
    }

    /** Calls the state machine for each command, and may inspect its arguments and its decision. */
    public interface Interceptor<Command, Event, State> {
        /** Calls {@code handler}, which decides {@code command}. */
        Decision<Event, State> command(State state, Command command, Supplier<Decision<Event, State>> handler);

        /** Returns the listener for changes that handlers make to a state; null for none. */
        default MutableStateCopier.@Nullable Listener changes() {
            return null;
        }
    }

    /** Intercepts each event too. The leader applies its events a second time for that. */
    public interface EventInterceptor<Command, Event, State> extends Interceptor<Command, Event, State> {
        @Override
        default Decision<Event, State> command(State state, Command command, Supplier<Decision<Event, State>> handler) {
            return handler.get();
        }

        /** Calls {@code handler} with {@code event}. */
        State event(State state, Event event, EventHandler<State, Event> handler);
    }

    @Override
    public StateMachineDefinition<Command, Event, State> definition() {
        StateMachineDefinition<Command, Event, State> own = StateMachineDefinition.of(behavior);
        return own.withFactory(context -> new Intercepted(own.create(context.reportingTo(interceptor.changes()))));
    }

    @Override
    protected State emptyState() {
        return Inside.emptyState(behavior);
    }

    @Override
    protected CommandHandler<Command, Event, State> commandHandler() {
        return Inside.commandHandler(behavior);
    }

    @Override
    protected EventHandler<State, Event> eventHandler() {
        return Inside.eventHandler(behavior);
    }

    /** Halts the replica where an entity would fail alone, so that the test reports it. */
    private final class Intercepted implements StateMachine<Command, Event, State> {
        private final StateMachine<Command, Event, State> machine;

        Intercepted(StateMachine<Command, Event, State> machine) {
            this.machine = machine;
        }

        @Override
        public Decision<Event, State> handle(State state, Command command) {
            Decision<Event, State> decision = interceptor.command(state, command, () -> machine.handle(state, command));
            return interceptor instanceof EventInterceptor ? withInterceptedEvents(state, decision) : decision;
        }

        /** Keeps the state of the decision, unless the interceptor changes an event or its result. */
        @SuppressWarnings({"ReferenceEquality", "unchecked"
        }) // An interceptor that only observes passes on the identical objects.
        private Decision<Event, State> withInterceptedEvents(State before, Decision<Event, State> decision) {
            State state = before;
            boolean isChanged = false;
            for (Event event : decision.events()) {
                if (event instanceof RowsChanged rows) { // Followers apply it in the layer above.
                    state = (State) rows.applyToState(state);
                    continue;
                }
                Set<State> results = Collections.newSetFromMap(new IdentityHashMap<>());
                state = intercept(state, event, (given, applied) -> {
                    State after = applyOne(given, applied);
                    if (applied == event) {
                        results.add(after);
                    }
                    return after;
                });
                isChanged |= !results.contains(state);
            }
            return isChanged ? decision.withEvents(decision.events(), state) : decision;
        }

        private State intercept(State state, Event event, EventHandler<State, Event> handler) {
            return interceptor instanceof EventInterceptor<Command, Event, State> events
                    ? events.event(state, event, handler)
                    : handler.apply(state, event);
        }

        private State applyOne(State state, Event event) {
            return requireNoFailure(machine.apply(state, List.of(event)));
        }

        private State requireNoFailure(State state) {
            if (state != null && machine.checksum(state).isEmpty()) {
                throw new IllegalStateException(
                        failures(state).named().getFirst().text());
            }
            return state;
        }

        @Override
        public Decision<Event, State> read(State state, Command command) {
            return interceptor.command(state, command, () -> machine.read(state, command));
        }

        @Override
        public State apply(State state, List<Event> events) {
            State after = state;
            for (Event event : events) {
                after = intercept(after, event, this::applyOne);
            }
            return after;
        }

        @Override
        public State restore(Object snapshot) {
            return requireNoFailure(machine.restore(snapshot));
        }

        @Override
        public State emptyState() {
            return machine.emptyState();
        }

        @Override
        public Optional<Checksum> checksum(State state) {
            return machine.checksum(state);
        }

        @Override
        public void onNotice(State state, ReplicaNotice notice) {
            machine.onNotice(state, notice);
        }

        @Override
        public TimerSchedule<Command> timers(State state) {
            return machine.timers(state);
        }

        @Override
        public FailedEntities failures(State state) {
            return machine.failures(state);
        }

        @Override
        public Constraints constraints(State state) {
            return machine.constraints(state);
        }

        @Override
        public @Nullable StateStore<State> store() {
            return machine.store();
        }

        @Override
        public boolean isAllowedInDispute(State state, Object command, boolean isRead) {
            return machine.isAllowedInDispute(state, command, isRead);
        }

        @Override
        public @Nullable Command prerequisite(State state, Command command) {
            return machine.prerequisite(state, command);
        }
    }
}
