package org.uitto.replicated.internal.behavior;

import java.util.List;
import java.util.function.UnaryOperator;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.effect.Decider;
import org.uitto.replicated.internal.effect.Decision;

/** A single actor as {@code Rehearsal} runs it: through a {@link HandlerRunner}, but without a log. Not thread-safe. */
public final class RehearsedBehavior<Command, Event, State> extends ReplicatedBehavior<Command, Event, State>
        implements Decider<Command, Event, State> {
    private final HandlerRunner<Command, Event, State> runner;

    public RehearsedBehavior(ReplicatedBehavior<Command, Event, State> behavior, MutableStateCopier copier) {
        this.runner = HandlerRunner.ofActor(behavior, copier, true);
    }

    @Override
    public Decision<Event, State> decide(State state, Command command, UnaryOperator<Object> readBack) {
        Decision<AppliedEvent<State>, State> own = runner.handle(new Life<>(state, 0), command, "", readBack);
        return own.withEvents(
                own.events().stream()
                        .flatMap(applied -> runner.eventsOf(applied.event()).stream())
                        .toList(),
                own.state());
    }

    @Override
    protected State emptyState() {
        return runner.emptyState();
    }

    @Override
    protected CommandHandler<Command, Event, State> commandHandler() {
        throw new UnsupportedOperationException("Commands are handled by decide");
    }

    @Override
    protected EventHandler<State, Event> eventHandler() {
        return (state, event) -> runner.applyAll(state, List.of(event));
    }

    @Override
    protected Timers<Command> timers(State state) {
        return runner.timers(state);
    }
}
