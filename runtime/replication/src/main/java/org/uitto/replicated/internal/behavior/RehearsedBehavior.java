package org.uitto.replicated.internal.behavior;

import java.util.function.UnaryOperator;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.FinalStateAware;
import org.uitto.replicated.PersistentBehavior;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.codec.NumberedEvent;
import org.uitto.replicated.internal.effect.Decider;
import org.uitto.replicated.internal.effect.Decision;

/** A behavior as {@code Rehearsal} runs it: through a {@link HandlerRunner}, but without a log. Not thread-safe. */
public final class RehearsedBehavior<Command, Event, State> extends DecidingBehavior<Command, Event, State> {
    private final HandlerRunner<Command, Event, State> runner;

    private RehearsedBehavior(HandlerRunner<Command, Event, State> runner) {
        this.runner = runner;
    }

    /**
     * Wraps {@code behavior}, unless it is a {@link Decider} already, like a host of entities. It runs as an entity if it can delete
     * itself or was written for Pekko.
     */
    public static <Command, Event, State> ReplicatedBehavior<Command, Event, State> of(
            ReplicatedBehavior<Command, Event, State> behavior, MutableStateCopier copier) {
        boolean isEntity = behavior instanceof FinalStateAware || behavior instanceof PersistentBehavior;
        return behavior instanceof Decider
                ? behavior
                : new RehearsedBehavior<>(new HandlerRunner<>(behavior, copier, isEntity, true));
    }

    /** Like {@link #of}, for a behavior that is known to run as a single actor, which is never deleted. */
    public static <Command, Event, State> ReplicatedBehavior<Command, Event, State> ofActor(
            ReplicatedBehavior<Command, Event, State> behavior) {
        return behavior instanceof Decider
                ? behavior
                : new RehearsedBehavior<>(HandlerRunner.ofActor(behavior, MutableStateCopier.exact(null), true));
    }

    @Override
    public Decision<Event, State> decide(State state, Command command, UnaryOperator<Object> readBack) {
        Decision<NumberedEvent, State> own = runner.handle(
                runner.lifeFrom(state), command, "", readBack, AppliedEvent::event, DeterminismCheck.NONE);
        return own.withEvents(
                own.events().stream()
                        .flatMap(stored -> runner.eventsOf(stored).stream())
                        .toList(),
                own.state());
    }

    @Override
    protected State emptyState() {
        return runner.emptyState();
    }

    @Override
    protected EventHandler<State, Event> eventHandler() {
        return (state, event) -> runner.apply(runner.lifeFrom(state), runner.toStored(event, 1, ""))
                .state();
    }

    @Override
    protected Timers<Command> timers(State state) {
        return runner.timers(state);
    }
}
