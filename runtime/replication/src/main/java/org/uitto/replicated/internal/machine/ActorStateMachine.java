package org.uitto.replicated.internal.machine;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.replicated.LineageAware;
import org.uitto.replicated.MemoryLimitAware;
import org.uitto.replicated.PersistentBehavior;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.AppliedEvent;
import org.uitto.replicated.internal.behavior.DeterminismCheck;
import org.uitto.replicated.internal.behavior.HandlerRunner;
import org.uitto.replicated.internal.behavior.Life;
import org.uitto.replicated.internal.behavior.MutableStateCopier;
import org.uitto.replicated.internal.codec.EventAndStateRoundTripCheck;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.memory.GrowthCheck;

/** The state machine of a single replicated actor. */
final class ActorStateMachine<Command, Event, State> implements StateMachine<Command, Event, State> {

    private final ActorSystem<?> system;
    private final MutableStateCopier guard;
    private final ReplicatedBehavior<Command, Event, State> behavior;
    private final HandlerRunner<Command, Event, State> runner;
    private final EventAndStateRoundTripCheck roundTrips;
    private final DeterminismCheck determinism;
    private final GrowthCheck growth;
    private final CodeChecksum code;

    ActorStateMachine(ReplicatedBehavior<Command, Event, State> own, StateMachineContext context) {
        if (own instanceof MemoryLimitAware aware) {
            aware.useMemoryLimit(context.isMemoryFull());
        }
        this.system = context.system();

        this.guard = MutableStateCopier.exact(system);
        guard.reportTo(context.changes());
        this.behavior = own;
        this.runner = HandlerRunner.ofActor(own, guard, false);

        State emptyState = runner.emptyState();
        this.roundTrips = new EventAndStateRoundTripCheck(system, false, context.checks(), context.protocolVersion());
        this.determinism = DeterminismCheck.of(context.changes());
        this.growth = new GrowthCheck(own, system);
        this.code = new CodeChecksum(
                emptyState == null ? List.of(own.getClass()) : List.of(own.getClass(), emptyState.getClass()));
    }

    @Override
    public State emptyState() {
        return runner.emptyState();
    }

    @Override
    public Decision<Event, State> handle(State state, Command command) {
        Decision<Event, State> decision = read(state, command).withMaxPendingCount(guard.maxCopyCount());
        if (decision.has(Step.Control.STASH) || decision.has(Step.Control.UNSTASH_ALL)) {
            throw new IllegalStateException(
                    "A single replicated actor has no stash. Start it with ClusterSharding.init, as an entity with a fixed id.");
        }
        List<Event> events = decision.events();
        State after = decision.state();
        if (!events.isEmpty()) {

            roundTrips.require(events, after);
            decision = decision.withGrowth(() -> growth.growth(state, events, after));
        }
        return behavior instanceof PersistentBehavior && Decisions.actsAfterCommit(decision, command)
                ? decision.withBarrier(() -> {})
                : decision;
    }

    @Override
    public Decision<Event, State> read(State state, Command command) {
        return runner.handle(new Life<>(state, 0), command, "", roundTrips::asStored, this::eventOf, determinism);
    }

    @SuppressWarnings("unchecked") // Without adapters, the stored form of an event is the event.
    private Event eventOf(AppliedEvent<State> applied) {
        Object event = applied.event().event();
        if (applied.state() == null) { // A null state could be written to a snapshot, but not read back.
            throw new IllegalStateException("The event handler returned null for "
                    + event.getClass().getName() + "; the state after an event must not be null");
        }
        return (Event) event;
    }

    @Override
    public State apply(State state, List<Event> events) {
        return runner.applyAll(state, events);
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
    public void onNotice(State state, ReplicaNotice notice) {
        if (notice instanceof ReplicaNotice.Signaled signaled) {
            runner.signal(state, signaled.signal());
        } else if (notice instanceof ReplicaNotice.LineageChanged changed && behavior instanceof LineageAware aware) {
            aware.onLineage(changed.lineage());
        }
    }

    @Override
    public TimerSchedule<Command> timers(State state) {
        return new TimerSchedule<>(runner.timers(state), Collections::emptyIterator);
    }
}
