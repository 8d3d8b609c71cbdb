package org.uitto.replicated.state;

import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.uitto.replicated.CommandHandlerBuilder.ForState;
import org.uitto.replicated.Effect;
import org.uitto.replicated.StateAndMessageFunction;

/**
 * Builds the cases of a {@link CommandHandler} for a subset of the states.
 *
 * @param <S> the type of these states
 */
public final class CommandHandlerBuilderByState<Command, S extends State, State>
        extends ForState<Command, State, S, State> {
    CommandHandlerBuilderByState(ForState<Command, State, S, State> cases) {
        super(cases);
    }

    @Override
    public <C extends Command> CommandHandlerBuilderByState<Command, S, State> onCommand(
            Class<C> type, BiFunction<S, C, Effect<State, State>> handler) {
        super.onCommand(type, handler);
        return this;
    }

    @Override
    public <C extends Command> CommandHandlerBuilderByState<Command, S, State> onCommand(
            Class<C> type, Function<C, Effect<State, State>> handler) {
        super.onCommand(type, handler);
        return this;
    }

    @Override
    public <C extends Command> CommandHandlerBuilderByState<Command, S, State> onCommand(
            Class<C> type, Supplier<Effect<State, State>> handler) {
        super.onCommand(type, handler);
        return this;
    }

    @Override
    public CommandHandlerBuilderByState<Command, S, State> onCommand(
            Predicate<Command> predicate, BiFunction<S, Command, Effect<State, State>> handler) {
        super.onCommand(predicate, handler);
        return this;
    }

    @Override
    public CommandHandlerBuilderByState<Command, S, State> onCommand(
            Predicate<Command> predicate, Function<Command, Effect<State, State>> handler) {
        super.onCommand(predicate, handler);
        return this;
    }

    @Override
    public CommandHandlerBuilder<Command, State> onAnyCommand(BiFunction<S, Command, Effect<State, State>> handler) {
        CommandHandlerBuilder<Command, State> all = new CommandHandlerBuilder<>();
        all.forAnyState().onCommand(_ -> true, (BiFunction<State, Command, Effect<State, State>>)
                super.onAnyCommand(handler)::apply);
        return all;
    }

    @Override
    public CommandHandlerBuilder<Command, State> onAnyCommand(Function<Command, Effect<State, State>> handler) {
        return onAnyCommand((_, command) -> handler.apply(command));
    }

    @Override
    public CommandHandlerBuilder<Command, State> onAnyCommand(Supplier<Effect<State, State>> handler) {
        return onAnyCommand((_, _) -> handler.get());
    }

    @Override
    public <C extends Command> CommandHandlerBuilderByState<Command, S, State> onCommand(
            Class<C> type, StateAndMessageFunction<S, C, Effect<State, State>> handler) {
        super.onCommand(type, handler);
        return this;
    }

    @Override
    public CommandHandlerBuilderByState<Command, S, State> onCommand(
            Predicate<Command> predicate, StateAndMessageFunction<S, Command, Effect<State, State>> handler) {
        super.onCommand(predicate, handler);
        return this;
    }

    @Override
    public CommandHandlerBuilder<Command, State> onAnyCommand(
            StateAndMessageFunction<S, Command, Effect<State, State>> handler) {
        return onAnyCommand((BiFunction<S, Command, Effect<State, State>>) handler);
    }

    @Override
    public <T extends State> CommandHandlerBuilderByState<Command, T, State> orElse(
            ForState<Command, State, T, State> other) {
        return new CommandHandlerBuilderByState<>(super.orElse(other));
    }

    @Override
    public CommandHandler<Command, State> build() {
        return CommandHandlerBuilder.durable(super.build());
    }
}
