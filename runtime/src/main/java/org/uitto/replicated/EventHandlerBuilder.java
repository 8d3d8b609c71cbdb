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
    private final HandlerMatchCases<State, Event, State> cases = new HandlerMatchCases<>("event");

    EventHandlerBuilder() {}

    /** Cases for every state. */
    public ForState<State, State, Event> forAnyState() {
        return new ForState<>(this, state -> true);
    }

    /** Cases for the states that {@code predicate} accepts. */
    public ForState<State, State, Event> forState(Predicate<State> predicate) {
        return new ForState<>(this, predicate);
    }

    /** Cases for the states of {@code type} that {@code predicate} accepts. */
    public <S extends State> ForState<S, State, Event> forState(Class<S> type, Predicate<S> predicate) {
        return new ForState<>(this, state -> type.isInstance(state) && predicate.test(type.cast(state)));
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
        return new ForState<>(this, type::isInstance);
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
    public static final class ForState<S extends State, State, Event> {
        private final EventHandlerBuilder<State, Event> builder;
        private final Predicate<? super State> state;
        private final List<Case<State, Event, State>> own = new ArrayList<>();

        ForState(EventHandlerBuilder<State, Event> builder, Predicate<? super State> state) {
            this.builder = builder;
            this.state = state;
        }

        /** Applies events of {@code type}. */
        public <E extends Event> ForState<S, State, Event> onEvent(Class<E> type, BiFunction<S, E, State> handler) {
            return on(type::isInstance, (s, event) -> handler.apply(s, type.cast(event)));
        }

        /** Applies events of {@code type} with a handler that does not need the state. */
        public <E extends Event> ForState<S, State, Event> onEvent(Class<E> type, Function<E, State> handler) {
            return onEvent(type, (s, event) -> handler.apply(event));
        }

        /** Applies events of {@code type} with a handler that needs neither the state nor the event. */
        public <E extends Event> ForState<S, State, Event> onEvent(Class<E> type, Supplier<State> handler) {
            return onEvent(type, (s, event) -> handler.get());
        }

        /** Applies every event that no earlier case matches. */
        public EventHandlerBuilder<State, Event> onAnyEvent(BiFunction<S, Event, State> handler) {
            return on(event -> true, handler).builder;
        }

        /** Applies every event that no earlier case matches, with a handler that does not need the state. */
        public EventHandlerBuilder<State, Event> onAnyEvent(Function<Event, State> handler) {
            return onAnyEvent((s, event) -> handler.apply(event));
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

        /** Builds a handler from all cases added so far. */
        public EventHandler<State, Event> build() {
            return builder.build();
        }

        @SuppressWarnings("unchecked") // The state predicate accepts only instances of S.
        private ForState<S, State, Event> on(Predicate<? super Event> event, BiFunction<S, Event, State> handler) {
            add(new Case<>(state, event, (BiFunction<State, Event, State>) handler));
            return this;
        }

        private void add(Case<State, Event, State> newCase) {
            own.add(newCase);
            builder.cases.add(newCase);
        }
    }
}
