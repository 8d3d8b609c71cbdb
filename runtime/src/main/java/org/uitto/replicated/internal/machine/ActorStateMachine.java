package org.uitto.replicated.internal.machine;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.log.Lineage;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Inside;
import org.uitto.replicated.MemoryLimitAware;
import org.uitto.replicated.PersistentBehavior;
import org.uitto.replicated.ProtocolVersionAware;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SignalHandler;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.behavior.DefensiveCopyBehavior;
import org.uitto.replicated.internal.behavior.MutableStateCopier;
import org.uitto.replicated.internal.codec.EventAndStateRoundTripCheck;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;
import org.uitto.replicated.internal.memory.GrowthCheck;

/** The state machine of a single replicated actor. */
final class ActorStateMachine<Command, Event, State>
        implements StateMachine<Command, Event, State>, Lifecycle<Command, State>, StateInspector<State> {
    record Definition<Command, Event, State>(ReplicatedBehavior<Command, Event, State> behavior)
            implements StateMachineDefinition<Command, Event, State> {
        @Override
        public StateMachine<Command, Event, State> create(StateMachineContext context) {
            return new ActorStateMachine<>(behavior, context);
        }

        @Override
        public Class<?> behaviorClass() {
            return behavior.getClass();
        }
    }

    private final ActorSystem<?> system;
    private final MutableStateCopier guard;
    private final DefensiveCopyBehavior<Command, Event, State> behavior;
    private final State emptyState;
    private final EventHandler<State, Event> eventHandler;
    private final SignalHandler<State> signalHandler;
    private final CommandHandler<Command, Event, State> commandHandler;
    private final EventAndStateRoundTripCheck roundTrips;
    private final GrowthCheck growth;
    private final CodeChecksum code;
    private final boolean isWrittenForPekko;

    private ActorStateMachine(ReplicatedBehavior<Command, Event, State> own, StateMachineContext context) {
        if (own instanceof ProtocolVersionAware aware) {
            aware.useProtocolVersion(context.protocolVersion());
        }
        if (own instanceof MemoryLimitAware aware) {
            aware.useMemoryLimit(context.isMemoryFull());
        }
        this.system = context.system();
        this.isWrittenForPekko = own instanceof PersistentBehavior;
        this.guard = context.changes() == null ? MutableStateCopier.sampling(system) : MutableStateCopier.exact(system);
        guard.reportTo(context.changes());
        this.behavior = DefensiveCopyBehavior.of(own, guard);
        this.emptyState = Inside.emptyState(behavior);
        this.eventHandler = Inside.eventHandler(behavior);
        this.signalHandler = Inside.signalHandler(behavior);
        this.commandHandler = Inside.commandHandler(behavior);
        this.roundTrips = new EventAndStateRoundTripCheck(system, false, context.clock());
        this.growth = new GrowthCheck(own, system);
        this.code = new CodeChecksum(
                emptyState == null ? List.of(own.getClass()) : List.of(own.getClass(), emptyState.getClass()));
    }

    @Override
    public State emptyState() {
        return emptyState;
    }

    @Override
    public Optional<CompletionStage<?>> load() {
        return Optional.empty();
    }

    @Override
    public Effect<Event, State> handle(State state, Command command) {
        Effect<Event, State> effect = read(state, command);
        for (PostCommitSideEffect<State> step : Inside.steps(effect)) {
            if (step instanceof PostCommitSideEffect.Stash || step instanceof PostCommitSideEffect.UnstashAll) {
                throw new IllegalStateException(
                        "A single replicated actor has no stash. Start it with ClusterSharding.init, as an entity with a fixed id.");
            }
        }
        return isWrittenForPekko && Barriers.actsAfterCommit(effect, command)
                ? Barriers.add(effect, after -> {})
                : effect;
    }

    @Override
    public Effect<Event, State> read(State state, Command command) {
        return commandHandler.apply(state, command);
    }

    @Override
    public State speculate(State state, Event event) {
        return eventHandler.apply(state, roundTrips.asStored(event));
    }

    @Override
    public State apply(State state, List<Event> events) {
        return behavior.applyAll(state, events);
    }

    @Override
    public Optional<Object> snapshot(State state) {
        return Optional.of(state);
    }

    @Override
    @SuppressWarnings("unchecked") // A snapshot stores the state itself.
    public State restore(Object snapshot) {
        return (State) snapshot;
    }

    @Override
    public Optional<Checksum> checksum(State state) {
        return Optional.of(code.of(system, state));
    }

    @Override
    public Lifecycle<Command, State> lifecycle() {
        return this;
    }

    @Override
    public StateInspector<State> inspector() {
        return this;
    }

    @Override
    public EntityAddressing addressing() {
        return EntityAddressing.NONE;
    }

    @Override
    public void signal(State state, ReplicaSignal signal) {
        Inside.signal(signalHandler, state, signal);
    }

    @Override
    public Timers<Command> timers(State state) {
        return Inside.timers(behavior, state);
    }

    @Override
    public void onLineage(Lineage lineage) {
        behavior.onLineage(lineage);
    }

    @Override
    public void requireRoundTrip(List<?> events, State after) {
        roundTrips.require(events, after);
    }

    @Override
    public int growth(State before, List<?> events, State after) throws CodecException {
        return growth.growth(before, events, after);
    }

    @Override
    public boolean isMemoryExhaustedBy(int count) {
        return guard.isMemoryExhaustedBy(count);
    }
}
