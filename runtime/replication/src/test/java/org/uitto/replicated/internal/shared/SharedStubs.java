package org.uitto.replicated.internal.shared;

import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.store.internal.Stores;

/** The surroundings of a shared log's state machine that runs without a replica. */
final class SharedStubs {
    private SharedStubs() {}

    /** Returns a context that discards the tasks for the replica. */
    static StateMachineContext context(ActorSystem<?> system) {
        StateMachineContext alone = StateMachineContext.standalone(system, () -> 0);
        var storage = new StateStore.Setup(
                "shared-main",
                Stores.get(system),
                _ -> {},
                _ -> {},
                () -> {},
                () -> {},
                () -> true,
                _ -> {},
                Optional::empty);
        return new StateMachineContext(
                system,
                alone.clock(),
                alone.checks(),
                alone.protocolVersion(),
                () -> false,
                () -> true,
                () -> true,
                () -> {},
                () -> false,
                null,
                storage);
    }

    /** Implements an interface with a function of the method's name and its arguments. */
    static <T> T stub(Class<T> type, BiFunction<String, Object[], @Nullable Object> calls) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (_, method, arguments) -> calls.apply(method.getName(), arguments)));
    }
}
