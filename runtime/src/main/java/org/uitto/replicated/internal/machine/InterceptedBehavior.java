package org.uitto.replicated.internal.machine;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Inside;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.MutableStateCopier;

/** Wraps a replicated behavior and intercepts every call that a replica makes of its handlers. For tests. */
public final class InterceptedBehavior<Command, Event, State> extends ReplicatedBehavior<Command, Event, State>
        implements StateMachineDefinition<Command, Event, State> {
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

        /** Returns the listener for changes that handlers make to a state; null for none. */
        default MutableStateCopier.@Nullable Listener changes() {
            return null;
        }
    }

    @Override
    public StateMachine<Command, Event, State> create(StateMachineContext context) {
        return new Intercepted(StateMachineDefinition.of(behavior).create(context.reportingTo(interceptor.changes())));
    }

    @Override
    public Class<?> behaviorClass() {
        return StateMachineDefinition.of(behavior).behaviorClass();
    }

    @Override
    public boolean hostsEntities() {
        return StateMachineDefinition.of(behavior).hostsEntities();
    }

    @Override
    public boolean inheritsState() {
        return StateMachineDefinition.of(behavior).inheritsState();
    }

    @Override
    public RowHost rowHost() {
        return StateMachineDefinition.of(behavior).rowHost();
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
        public Effect<Event, State> handle(State state, Command command) {
            return interceptor.command(state, command, machine::handle);
        }

        @Override
        public Effect<Event, State> read(State state, Command command) {
            return interceptor.command(state, command, machine::read);
        }

        @Override
        public State speculate(State state, Event event) {
            return interceptor.event(state, event, machine::speculate);
        }

        @Override
        public State apply(State state, List<Event> events) {
            State after = state;
            for (Event event : events) {
                after = speculate(after, event);
            }
            return after;
        }

        @Override
        public State restore(Object snapshot) {
            State state = machine.restore(snapshot);
            if (machine.checksum(state).isEmpty()) {
                throw new IllegalStateException(
                        inspector().failures(state).named().get(0).text());
            }
            return state;
        }

        @Override
        public State emptyState() {
            return machine.emptyState();
        }

        @Override
        public Optional<CompletionStage<?>> load() {
            return machine.load();
        }

        @Override
        public Optional<Object> snapshot(State state) {
            return machine.snapshot(state);
        }

        @Override
        public Optional<Checksum> checksum(State state) {
            return machine.checksum(state);
        }

        @Override
        public Lifecycle<Command, State> lifecycle() {
            return machine.lifecycle();
        }

        @Override
        public StateInspector<State> inspector() {
            return machine.inspector();
        }

        @Override
        public EntityAddressing addressing() {
            return machine.addressing();
        }

        @Override
        public @Nullable StateStore<State> store() {
            return machine.store();
        }

        @Override
        public boolean isRepair(Object command) {
            return machine.isRepair(command);
        }

        @Override
        public boolean isAllowedInDispute(State state, Object command) {
            return machine.isAllowedInDispute(state, command);
        }

        @Override
        public @Nullable Command prerequisite(State state, Command command) {
            return machine.prerequisite(state, command);
        }
    }
}
