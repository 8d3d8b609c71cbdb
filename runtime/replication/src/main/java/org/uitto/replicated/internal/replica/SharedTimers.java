package org.uitto.replicated.internal.replica;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.machine.Parts;
import org.uitto.replicated.internal.part.InPart;

/**
 * Runs the timers of each part of a shared log separately, so that a commit costs nothing for the parts that it does
 * not change. Not thread-safe.
 */
final class SharedTimers<State> implements ReplicaTimers<Object, State> {
    private final Parts<State> parts;
    private final Function<Function<Object, Timers<Object>>, RunningTimers<Object, Object>> factory;
    private final Map<String, RunningTimers<Object, Object>> byPart = new LinkedHashMap<>();
    private ReplicaSignal.@Nullable LeadershipGained gained;
    private @Nullable State lastState;

    /** @param factory creates the timers of one part from the function that declares them */
    SharedTimers(
            Parts<State> parts, Function<Function<Object, Timers<Object>>, RunningTimers<Object, Object>> factory) {
        this.parts = parts;
        this.factory = factory;
    }

    @Override
    public void onSignal(State state, ReplicaSignal signal) {
        if (signal instanceof ReplicaSignal.LeadershipLost) {
            byPart.values().forEach(timers -> timers.onSignal(state, signal));
            byPart.clear();
            gained = null;
            lastState = null;
        } else if (signal instanceof ReplicaSignal.LeadershipGained own) {
            gained = own;
        }
        refresh(state);
    }

    @Override
    public void refresh(State state) {
        ReplicaSignal leading = gained;
        if (leading != null) {
            parts.forEachChanged(
                    lastState,
                    state,
                    (part, own) -> byPart.computeIfAbsent(part, _ -> factory.apply(of -> parts.timersOf(part, of)))
                            .onSignal(own, leading));
            lastState = state;
        }
    }

    private static String partOf(Object key) {
        return ((InPart) key).part();
    }

    @Override
    public void postpone(Object key) {
        Optional.ofNullable(byPart.get(partOf(key))).ifPresent(timers -> timers.postpone(key));
    }

    @Override
    public Optional<Object> fire(Object key, State speculative) {
        return Optional.ofNullable(byPart.get(partOf(key)))
                .flatMap(timers -> timers.fire(key, parts.stateOf(speculative, partOf(key))));
    }

    @Override
    public Predicate<State> declares(Object key) {
        Predicate<Object> ofPart =
                Objects.requireNonNull(byPart.get(partOf(key))).declares(key);
        return state -> ofPart.test(parts.stateOf(state, partOf(key)));
    }
}
