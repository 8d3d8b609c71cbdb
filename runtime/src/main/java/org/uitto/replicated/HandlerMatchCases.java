package org.uitto.replicated;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * The ordered cases of a command or event handler. The first case that matches both the input and the state handles the
 * input. Not thread-safe.
 */
final class HandlerMatchCases<State, Input, Result> {
    /** A handler and the predicates that select it. */
    record Case<State, Input, Result>(
            Predicate<? super State> state, Predicate<? super Input> input, BiFunction<State, Input, Result> handler) {}

    private final String kind;
    private final List<Case<State, Input, Result>> all;

    /** Creates an empty list; {@code kind} names the input in the error for a missing case. */
    HandlerMatchCases(String kind) {
        this(kind, new ArrayList<>());
    }

    private HandlerMatchCases(String kind, List<Case<State, Input, Result>> all) {
        this.kind = kind;
        this.all = all;
    }

    /** Returns an immutable copy. */
    HandlerMatchCases<State, Input, Result> copy() {
        return new HandlerMatchCases<>(kind, List.copyOf(all));
    }

    void add(Case<State, Input, Result> newCase) {
        all.add(newCase);
    }

    Result handle(State state, Input input) {
        for (Case<State, Input, Result> candidate : all) {
            if (candidate.input().test(input) && candidate.state().test(state)) {
                return candidate.handler().apply(state, input);
            }
        }
        throw new IllegalArgumentException("No " + kind + " handler for "
                + input.getClass().getName() + " in "
                + (state == null
                        ? "a state that is null"
                        : "state " + state.getClass().getName()));
    }
}
