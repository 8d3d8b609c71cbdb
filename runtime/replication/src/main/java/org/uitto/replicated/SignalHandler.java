package org.uitto.replicated;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.Signal;

/** Handles the {@linkplain ReplicaSignal signals} of a replica. */
public final class SignalHandler<State> {
    private record Case<State>(Class<?> signal, BiConsumer<State, Signal> handler) {}

    private final List<Case<State>> cases;

    private final BiPredicate<State, Signal> condition;

    private SignalHandler(List<Case<State>> cases) {
        this(cases, (_, _) -> true);
    }

    private SignalHandler(List<Case<State>> cases, BiPredicate<State, Signal> condition) {
        this.condition = condition;
        this.cases = List.copyOf(cases);
    }

    /** Returns a handler that ignores all signals. */
    public static <State> SignalHandler<State> empty() {
        return new SignalHandler<>(List.of());
    }

    /** Returns a handler that passes the state through {@code mapping} before each case. */
    SignalHandler<State> withState(UnaryOperator<State> mapping) {
        return new SignalHandler<>(
                cases.stream()
                        .map(each -> new Case<State>(
                                each.signal(), (state, signal) -> each.handler().accept(mapping.apply(state), signal)))
                        .toList(),
                condition);
    }

    SignalHandler<State> onlyIf(BiPredicate<State, Signal> isHandled) {
        return new SignalHandler<>(cases, isHandled);
    }

    /** Returns whether a case has matched. */
    boolean handle(State state, Signal signal) {
        for (Case<State> candidate : cases) {
            if (candidate.signal().isInstance(signal) && condition.test(state, signal)) {
                candidate.handler().accept(state, signal);
                return true;
            }
        }
        return false;
    }

    /** Returns the signal types that have a case. */
    List<Class<?>> signals() {
        return cases.stream().<Class<?>>map(Case::signal).toList();
    }

    /** Builds a signal handler from cases. The first matching case handles a signal. */
    public static class Builder<State> {
        private final List<Case<State>> cases = new ArrayList<>();

        Builder() {}

        /** Runs {@code handler} with the committed state for each signal of the given type. */
        public <S extends Signal> Builder<State> onSignal(Class<S> signal, BiConsumer<State, S> handler) {
            add(signal, (state, received) -> handler.accept(state, signal.cast(received)));
            return this;
        }

        void add(Class<?> signal, BiConsumer<State, Signal> handler) {
            cases.add(new Case<>(signal, handler));
        }

        final void addFirst(Class<?> signal, BiConsumer<State, Signal> handler) {
            cases.add(0, new Case<>(signal, handler));
        }

        /** Builds a handler from the cases added so far. Other signals are ignored. */
        public SignalHandler<State> build() {
            return new SignalHandler<>(cases);
        }
    }
}
