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
 * Builds an {@link EventHandler} from cases, which are tried in the order in which they were added. The builder is
 * itself a handler, so {@code build()} is optional after {@code onAnyEvent}.
 */
public final class EventHandlerBuilder<State, Event> implements EventHandler<State, Event> {
    private final HandlerMatchCases<State, Event, State> cases;

    EventHandlerBuilder() {
        this(false);
    }

    /** Creates a builder that matches cases either as described here or {@linkplain #builder() as Pekko does}. */
    private EventHandlerBuilder(boolean matchesAsPekko) {
        this.cases = new HandlerMatchCases<>("event", matchesAsPekko);
    }

    /**
     * Returns a new, empty builder that matches as Pekko's does: cases are tried in the order of their {@code forState} calls, and a null
     * state is of every type.
     */
    public static <State, Event> EventHandlerBuilder<State, Event> builder() {
        return new EventHandlerBuilder<>(true);
    }

    /** Cases for every state. */
    public ForState<State, State, Event> forAnyState() {
        return new ForState<>(this, _ -> true);
    }

    /** Cases for the states that {@code predicate} accepts. */
    public ForState<State, State, Event> forState(Predicate<State> predicate) {
        return new ForState<>(this, predicate);
    }

    /** Cases for the states of {@code type} that {@code predicate} accepts. */
    public <S extends State> ForState<S, State, Event> forState(Class<S> type, Predicate<S> predicate) {
        return new ForState<>(this, state -> cases.isOfType(state, type) && predicate.test(type.cast(state)));
    }

    /** Cases for a null state, which the empty state may be. */
    public ForState<State, State, Event> forNullState() {
        return new ForState<>(this, Objects::isNull);
    }

    /** Cases for every non-null state. */
    public ForState<State, State, Event> forNonNullState() {
        return new ForState<>(this, Objects::nonNull);
    }

    /** Cases for states of {@code type}. */
    public <S extends State> ForState<S, State, Event> forStateType(Class<S> type) {
        return new ForState<>(this, state -> cases.isOfType(state, type));
    }

    /** Builds a handler from the cases added so far. An event that matches no case is an error. */
    public EventHandler<State, Event> build() {
        return cases.copy()::handle;
    }

    @Override
    public State apply(State state, Event event) {
        return cases.handle(state, event);
    }

    /**
     * Builds the cases for a subset of the states.
     *
     * @param <S> the type of these states
     */
    public static final class ForState<S extends State, State, Event>
            implements EventHandlerBuilderByState<S, State, Event> {
        private final int section;
        private final EventHandlerBuilder<State, Event> builder;
        private final Predicate<? super State> state;
        private final List<Case<State, Event, State>> own = new ArrayList<>();

        ForState(EventHandlerBuilder<State, Event> builder, Predicate<? super State> state) {
            this.builder = builder;
            this.state = state;
            this.section = builder.cases.nextSection();
        }

        @Override
        public <E extends Event> ForState<S, State, Event> onEvent(Class<E> type, BiFunction<S, E, State> handler) {
            return on(type::isInstance, (s, event) -> handler.apply(s, type.cast(event)));
        }

        @Override
        public <E extends Event> ForState<S, State, Event> onEvent(Class<E> type, Function<E, State> handler) {
            return onEvent(type, (_, event) -> handler.apply(event));
        }

        @Override
        public <E extends Event> ForState<S, State, Event> onEvent(Class<E> type, Supplier<State> handler) {
            return onEvent(type, (_, _) -> handler.get());
        }

        @Override
        public EventHandlerBuilder<State, Event> onAnyEvent(BiFunction<S, Event, State> handler) {
            return on(_ -> true, handler).builder;
        }

        @Override
        public EventHandlerBuilder<State, Event> onAnyEvent(Function<Event, State> handler) {
            return onAnyEvent((_, event) -> handler.apply(event));
        }

        /**
         * Returns a builder with the cases of this one followed by those of {@code other}. Cases added to the result
         * apply to the states of {@code other}.
         */
        public <T extends State> ForState<T, State, Event> orElse(ForState<T, State, Event> other) {
            ForState<T, State, Event> both = new ForState<>(new EventHandlerBuilder<>(), other.state);
            own.forEach(both::add);
            other.own.forEach(both::add);
            return both;
        }

        @Override
        public EventHandler<State, Event> build() {
            return builder.build();
        }

        @Override
        public <T extends State> ForState<T, State, Event> orElse(EventHandlerBuilderByState<T, State, Event> other) {
            return orElse((ForState<T, State, Event>) other);
        }

        /** Like the overload for a {@code BiFunction}; see {@link StateAndMessageFunction}. */
        public <E extends Event> ForState<S, State, Event> onEvent(
                Class<E> type, StateAndMessageFunction<S, E, State> handler) {
            return onEvent(type, (BiFunction<S, E, State>) handler);
        }

        /** Like the overload for a {@code BiFunction}; see {@link StateAndMessageFunction}. */
        public EventHandlerBuilder<State, Event> onAnyEvent(StateAndMessageFunction<S, Event, State> handler) {
            return on(_ -> true, handler).builder;
        }

        @SuppressWarnings("unchecked") // The state predicate accepts only instances of S.
        private ForState<S, State, Event> on(Predicate<? super Event> event, BiFunction<S, Event, State> handler) {
            add(new Case<>(state, event, (BiFunction<State, Event, State>) handler));
            return this;
        }

        private void add(Case<State, Event, State> newCase) {
            own.add(newCase);
            builder.cases.add(section, newCase);
        }
    }
}
