package org.uitto.replicated;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.replicated.HandlerMatchCases.Case;

/**
 * Builds a {@link CommandHandler} from cases, which are tried in the order in which they were added. The builder is
 * itself a handler, so {@code build()} is optional after {@code onAnyCommand}.
 */
public class CommandHandlerBuilder<Command, Event, State> implements CommandHandler<Command, Event, State> {
    private final HandlerMatchCases<State, Command, Effect<Event, State>> cases;

    CommandHandlerBuilder() {
        this(false);
    }

    /**
     * Creates a builder that matches cases either as described here or {@linkplain #builder() as Pekko does}. Not for users.
     *
     * @hidden
     */
    @InternalApi
    protected CommandHandlerBuilder(boolean matchesAsPekko) {
        this.cases = new HandlerMatchCases<>("command", matchesAsPekko);
    }

    /**
     * Returns a new, empty builder that matches as Pekko's does: cases are tried in the order of their {@code forState} calls, and a null
     * state is of every type.
     */
    public static <Command, Event, State> CommandHandlerBuilder<Command, Event, State> builder() {
        return new CommandHandlerBuilder<>(true);
    }

    /** Cases for every state. */
    public ForState<Command, Event, State, State> forAnyState() {
        return new ForState<>(this, _ -> true);
    }

    /** Cases for the states that {@code predicate} accepts. */
    public ForState<Command, Event, State, State> forState(Predicate<State> predicate) {
        return new ForState<>(this, predicate);
    }

    /** Cases for the states of {@code type} that {@code predicate} accepts. */
    public <S extends State> ForState<Command, Event, S, State> forState(Class<S> type, Predicate<S> predicate) {
        return new ForState<>(this, state -> cases.isOfType(state, type) && predicate.test(type.cast(state)));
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
        return new ForState<>(this, state -> cases.isOfType(state, type));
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
    public static non-sealed class ForState<Command, Event, S extends State, State>
            implements CommandHandlerBuilderByState<Command, Event, S, State> {
        private final int section;
        private final CommandHandlerBuilder<Command, Event, State> builder;
        private final Predicate<? super State> state;
        private final List<Case<State, Command, Effect<Event, State>>> own = new ArrayList<>();

        /**
         * Creates a builder that continues {@code other}. Not for users.
         *
         * @hidden
         */
        @InternalApi
        protected ForState(ForState<Command, Event, S, State> other) {
            this.builder = other.builder;
            this.state = other.state;
            this.section = other.section;
            own.addAll(other.own);
        }

        ForState(CommandHandlerBuilder<Command, Event, State> builder, Predicate<? super State> state) {
            this.builder = builder;
            this.state = state;
            this.section = builder.cases.nextSection();
        }

        @Override
        public <C extends Command> ForState<Command, Event, S, State> onCommand(
                Class<C> type, BiFunction<S, C, Effect<Event, State>> handler) {
            return on(type::isInstance, (s, command) -> handler.apply(s, type.cast(command)));
        }

        @Override
        public <C extends Command> ForState<Command, Event, S, State> onCommand(
                Class<C> type, Function<C, Effect<Event, State>> handler) {
            return onCommand(type, (_, command) -> handler.apply(command));
        }

        @Override
        public <C extends Command> ForState<Command, Event, S, State> onCommand(
                Class<C> type, Supplier<Effect<Event, State>> handler) {
            return onCommand(type, (_, _) -> handler.get());
        }

        @Override
        public ForState<Command, Event, S, State> onCommand(
                Predicate<Command> predicate, BiFunction<S, Command, Effect<Event, State>> handler) {
            return on(predicate, handler);
        }

        @Override
        public ForState<Command, Event, S, State> onCommand(
                Predicate<Command> predicate, Function<Command, Effect<Event, State>> handler) {
            return on(predicate, (_, command) -> handler.apply(command));
        }

        @Override
        public CommandHandlerBuilder<Command, Event, State> onAnyCommand(
                BiFunction<S, Command, Effect<Event, State>> handler) {
            return on(_ -> true, handler).builder;
        }

        @Override
        public CommandHandlerBuilder<Command, Event, State> onAnyCommand(
                Function<Command, Effect<Event, State>> handler) {
            return onAnyCommand((_, command) -> handler.apply(command));
        }

        @Override
        public CommandHandlerBuilder<Command, Event, State> onAnyCommand(Supplier<Effect<Event, State>> handler) {
            return onAnyCommand((_, _) -> handler.get());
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

        @Override
        public CommandHandler<Command, Event, State> build() {
            return builder.build();
        }

        @Override
        public <T extends State> ForState<Command, Event, T, State> orElse(
                CommandHandlerBuilderByState<Command, Event, T, State> other) {
            return orElse((ForState<Command, Event, T, State>) other);
        }

        /** Like the overload for a {@code BiFunction}; see {@link StateAndMessageFunction}. */
        public <C extends Command> ForState<Command, Event, S, State> onCommand(
                Class<C> type, StateAndMessageFunction<S, C, Effect<Event, State>> handler) {
            return onCommand(type, (BiFunction<S, C, Effect<Event, State>>) handler);
        }

        /** Like the overload for a {@code BiFunction}; see {@link StateAndMessageFunction}. */
        public ForState<Command, Event, S, State> onCommand(
                Predicate<Command> predicate, StateAndMessageFunction<S, Command, Effect<Event, State>> handler) {
            return on(predicate, handler);
        }

        /** Like the overload for a {@code BiFunction}; see {@link StateAndMessageFunction}. */
        public CommandHandlerBuilder<Command, Event, State> onAnyCommand(
                StateAndMessageFunction<S, Command, Effect<Event, State>> handler) {
            return on(_ -> true, handler).builder;
        }

        @SuppressWarnings("unchecked") // The state predicate accepts only instances of S.
        private ForState<Command, Event, S, State> on(
                Predicate<? super Command> command, BiFunction<S, Command, Effect<Event, State>> handler) {
            add(new Case<>(state, command, (BiFunction<State, Command, Effect<Event, State>>) handler));
            return this;
        }

        private void add(Case<State, Command, Effect<Event, State>> newCase) {
            own.add(newCase);
            builder.cases.add(section, newCase);
        }
    }
}
