package org.uitto.replicated;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.uitto.replicated.HandlerMatchCases.Case;

/**
 * Builds a {@link CommandHandler} from cases, which are tried in the order in which they were added. The builder is
 * itself a handler, so {@code build()} is optional after {@code onAnyCommand}.
 */
public final class CommandHandlerBuilder<Command, Event, State> implements CommandHandler<Command, Event, State> {
    private final HandlerMatchCases<State, Command, Effect<Event, State>> cases = new HandlerMatchCases<>("command");

    CommandHandlerBuilder() {}

    /** Cases for every state. */
    public ForState<Command, Event, State, State> forAnyState() {
        return new ForState<>(this, state -> true);
    }

    /** Cases for the states that {@code predicate} accepts. */
    public ForState<Command, Event, State, State> forState(Predicate<State> predicate) {
        return new ForState<>(this, predicate);
    }

    /** Cases for the states of {@code type} that {@code predicate} accepts. */
    public <S extends State> ForState<Command, Event, S, State> forState(Class<S> type, Predicate<S> predicate) {
        return new ForState<>(this, state -> type.isInstance(state) && predicate.test(type.cast(state)));
    }

    /** Cases for a null state, which the empty state may be. */
    public ForState<Command, Event, State, State> forNullState() {
        return new ForState<>(this, Objects::isNull);
    }

    /** Cases for every non-null state. */
    public ForState<Command, Event, State, State> forNonNullState() {
        return new ForState<>(this, Objects::nonNull);
    }

    /** Cases for states of {@code type}. */
    public <S extends State> ForState<Command, Event, S, State> forStateType(Class<S> type) {
        return new ForState<>(this, type::isInstance);
    }

    /**
     * Builds a handler from the cases added so far. A command that matches no case is rejected with a message that
     * names its class.
     */
    public CommandHandler<Command, Event, State> build() {
        return cases.copy()::handle;
    }

    @Override
    public Effect<Event, State> apply(State state, Command command) {
        return cases.handle(state, command);
    }

    /**
     * Builds the cases for a subset of the states.
     *
     * @param <S> the type of these states
     */
    public static final class ForState<Command, Event, S extends State, State> {
        private final CommandHandlerBuilder<Command, Event, State> builder;
        private final Predicate<? super State> state;
        private final List<Case<State, Command, Effect<Event, State>>> own = new ArrayList<>();

        ForState(CommandHandlerBuilder<Command, Event, State> builder, Predicate<? super State> state) {
            this.builder = builder;
            this.state = state;
        }

        /** Handles commands of {@code type}. */
        public <C extends Command> ForState<Command, Event, S, State> onCommand(
                Class<C> type, BiFunction<S, C, Effect<Event, State>> handler) {
            return on(type::isInstance, (s, command) -> handler.apply(s, type.cast(command)));
        }

        /** Handles commands of {@code type} with a handler that does not need the state. */
        public <C extends Command> ForState<Command, Event, S, State> onCommand(
                Class<C> type, Function<C, Effect<Event, State>> handler) {
            return onCommand(type, (s, command) -> handler.apply(command));
        }

        /** Handles commands of {@code type} with a handler that needs neither the state nor the command. */
        public <C extends Command> ForState<Command, Event, S, State> onCommand(
                Class<C> type, Supplier<Effect<Event, State>> handler) {
            return onCommand(type, (s, command) -> handler.get());
        }

        /** Handles the commands that {@code predicate} accepts. */
        public ForState<Command, Event, S, State> onCommand(
                Predicate<Command> predicate, BiFunction<S, Command, Effect<Event, State>> handler) {
            return on(predicate, handler);
        }

        /** Handles the commands that {@code predicate} accepts with a handler that does not need the state. */
        public ForState<Command, Event, S, State> onCommand(
                Predicate<Command> predicate, Function<Command, Effect<Event, State>> handler) {
            return on(predicate, (s, command) -> handler.apply(command));
        }

        /** Handles every command that no earlier case matches. */
        public CommandHandlerBuilder<Command, Event, State> onAnyCommand(
                BiFunction<S, Command, Effect<Event, State>> handler) {
            return on(command -> true, handler).builder;
        }

        /** Handles every command that no earlier case matches, with a handler that does not need the state. */
        public CommandHandlerBuilder<Command, Event, State> onAnyCommand(
                Function<Command, Effect<Event, State>> handler) {
            return onAnyCommand((s, command) -> handler.apply(command));
        }

        /**
         * Handles every command that no earlier case matches, with a handler that needs neither the state nor the
         * command.
         */
        public CommandHandlerBuilder<Command, Event, State> onAnyCommand(Supplier<Effect<Event, State>> handler) {
            return onAnyCommand((s, command) -> handler.get());
        }

        /**
         * Returns a builder with the cases of this one followed by those of {@code other}. Cases added to the result
         * apply to the states of {@code other}.
         */
        public <T extends State> ForState<Command, Event, T, State> orElse(ForState<Command, Event, T, State> other) {
            ForState<Command, Event, T, State> both = new ForState<>(new CommandHandlerBuilder<>(), other.state);
            own.forEach(both::add);
            other.own.forEach(both::add);
            return both;
        }

        /** Builds a handler from all cases added so far. */
        public CommandHandler<Command, Event, State> build() {
            return builder.build();
        }

        @SuppressWarnings("unchecked") // The state predicate accepts only instances of S.
        private ForState<Command, Event, S, State> on(
                Predicate<? super Command> command, BiFunction<S, Command, Effect<Event, State>> handler) {
            add(new Case<>(state, command, (BiFunction<State, Command, Effect<Event, State>>) handler));
            return this;
        }

        private void add(Case<State, Command, Effect<Event, State>> newCase) {
            own.add(newCase);
            builder.cases.add(newCase);
        }
    }
}
