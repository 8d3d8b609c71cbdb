package org.uitto.replicated.state;

import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Builds the cases of a {@link CommandHandlerWithReply} for a subset of the states.
 *
 * @param <S> the type of these states
 */
public final class CommandHandlerWithReplyBuilderByState<Command, S extends State, State> {
    private final org.uitto.replicated.CommandHandlerBuilder.ForState<Command, State, S, State> cases;

    CommandHandlerWithReplyBuilderByState(
            org.uitto.replicated.CommandHandlerBuilder.ForState<Command, State, S, State> cases) {
        this.cases = cases;
    }

    /** Handles commands of {@code type}. */
    public <C extends Command> CommandHandlerWithReplyBuilderByState<Command, S, State> onCommand(
            Class<C> type, BiFunction<S, C, ReplyEffect<State>> handler) {
        cases.onCommand(type, (state, command) -> handler.apply(state, command));
        return this;
    }

    /** Handles commands of {@code type}, with a handler that does not need the state. */
    public <C extends Command> CommandHandlerWithReplyBuilderByState<Command, S, State> onCommand(
            Class<C> type, Function<C, ReplyEffect<State>> handler) {
        cases.onCommand(type, (_, command) -> handler.apply(command));
        return this;
    }

    /** Handles commands of {@code type}, with a handler that needs neither the state nor the command. */
    public <C extends Command> CommandHandlerWithReplyBuilderByState<Command, S, State> onCommand(
            Class<C> type, Supplier<ReplyEffect<State>> handler) {
        cases.onCommand(type, (_, _) -> handler.get());
        return this;
    }

    /** Handles the commands that {@code predicate} accepts. */
    public CommandHandlerWithReplyBuilderByState<Command, S, State> onCommand(
            Predicate<Command> predicate, BiFunction<S, Command, ReplyEffect<State>> handler) {
        cases.onCommand(predicate, (state, command) -> handler.apply(state, command));
        return this;
    }

    /** Handles the commands that {@code predicate} accepts, with a handler that does not need the state. */
    public CommandHandlerWithReplyBuilderByState<Command, S, State> onCommand(
            Predicate<Command> predicate, Function<Command, ReplyEffect<State>> handler) {
        cases.onCommand(predicate, (_, command) -> handler.apply(command));
        return this;
    }

    /** Handles every command that no earlier case matches. */
    public CommandHandlerWithReply<Command, State> onAnyCommand(BiFunction<S, Command, ReplyEffect<State>> handler) {
        return CommandHandlerWithReplyBuilder.withReply(
                cases.onAnyCommand((state, command) -> handler.apply(state, command)));
    }

    /** Handles every command that no earlier case matches, with a handler that does not need the state. */
    public CommandHandlerWithReply<Command, State> onAnyCommand(Function<Command, ReplyEffect<State>> handler) {
        return CommandHandlerWithReplyBuilder.withReply(cases.onAnyCommand((_, command) -> handler.apply(command)));
    }

    /** Handles every command that no earlier case matches, with a handler that needs neither the state nor the command. */
    public CommandHandlerWithReply<Command, State> onAnyCommand(Supplier<ReplyEffect<State>> handler) {
        return CommandHandlerWithReplyBuilder.withReply(cases.onAnyCommand((_, _) -> handler.get()));
    }

    /** Returns a builder with the cases of this one followed by those of {@code other}. */
    public <T extends State> CommandHandlerWithReplyBuilderByState<Command, T, State> orElse(
            CommandHandlerWithReplyBuilderByState<Command, T, State> other) {
        return new CommandHandlerWithReplyBuilderByState<>(cases.orElse(other.cases));
    }

    /** Builds a handler from all cases added so far. */
    public CommandHandlerWithReply<Command, State> build() {
        return CommandHandlerWithReplyBuilder.withReply(cases.build());
    }
}
