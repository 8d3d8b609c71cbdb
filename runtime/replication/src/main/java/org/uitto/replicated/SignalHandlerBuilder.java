package org.uitto.replicated;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.persistence.typed.RecoveryCompleted$;

/**
 * Builds a {@link SignalHandler} for {@linkplain ReplicaSignal replica signals} and Pekko's signals. Of the latter, a single
 * actor receives {@code RecoveryCompleted}, and an entity also {@code PostStop}, {@code Terminated} and {@code ChildFailed}. As in Pekko, the
 * last matching case handles a signal.
 */
public final class SignalHandlerBuilder<State> extends SignalHandler.Builder<State> {
    private static final List<Signal> RECOVERY_SIGNALS =
            List.of(RecoveryCompleted$.MODULE$, org.apache.pekko.persistence.typed.state.RecoveryCompleted$.MODULE$);

    private SignalHandlerBuilder() {}

    /** Returns a new, empty builder. */
    public static <State> SignalHandlerBuilder<State> builder() {
        return new SignalHandlerBuilder<>();
    }

    @Override
    public <S extends Signal> SignalHandlerBuilder<State> onSignal(Class<S> signal, BiConsumer<State, S> handler) {
        for (Signal recovered : RECOVERY_SIGNALS) {
            if (signal.isInstance(recovered)) {
                add(ReplicaSignal.RecoveryCompleted.class, (state, _) -> handler.accept(state, signal.cast(recovered)));
                Stream.of(PostStop.class, Terminated.class)
                        .filter(signal::isAssignableFrom)
                        .forEach(type -> add(type, (state, received) -> handler.accept(state, signal.cast(received))));
                return this;
            }
        }
        super.onSignal(signal, handler);
        return this;
    }

    @Override
    void add(Class<?> signal, BiConsumer<State, Signal> handler) {
        addFirst(signal, handler);
    }

    /** Runs {@code handler} for each signal that equals {@code signal}, such as {@code RecoveryCompleted.instance()}. */
    public <S extends Signal> SignalHandlerBuilder<State> onSignal(S signal, Consumer<State> handler) {
        return onSignal(signal.getClass(), (state, received) -> {
            if (signal.equals(received)) {
                handler.accept(state);
            }
        });
    }
}
