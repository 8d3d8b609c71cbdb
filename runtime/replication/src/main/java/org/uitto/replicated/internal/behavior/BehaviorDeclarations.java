package org.uitto.replicated.internal.behavior;

import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SignalHandler;
import org.uitto.replicated.Timers;

/**
 * The facts that the class of a behavior reveals about all its instances.
 *
 * @param logsStates whether each event replaces the whole state, so that the application has no event handler
 * @param changedConstant the constant empty state that a handler has tried to change, in any group of this process
 */
record BehaviorDeclarations(
        DeclaredType event,
        DeclaredType state,
        boolean hasTimers,
        boolean hasSignalHandler,
        boolean logsStates,
        AtomicReference<Object> changedConstant) {
    private static final ClassValue<BehaviorDeclarations> DECLARATIONS = new ClassValue<>() {
        @Override
        protected BehaviorDeclarations computeValue(Class<?> behavior) {
            boolean hasTimers = false;
            boolean hasSignalHandler = false;
            Type[] arguments = DeclaredType.argumentsOf(behavior, ReplicatedBehavior.class);
            for (Class<?> type = behavior; type != ReplicatedBehavior.class; type = type.getSuperclass()) {
                hasTimers |= declares(type, "timers", Timers.class);
                hasSignalHandler |= declares(type, "signalHandler", SignalHandler.class);
            }
            return new BehaviorDeclarations(
                    DeclaredType.of(arguments[1]),
                    DeclaredType.of(arguments[2]),
                    hasTimers,
                    hasSignalHandler,
                    HandlerRunner.logsStates(behavior),
                    new AtomicReference<>());
        }

        private boolean declares(Class<?> type, String name, Class<?> returned) {
            return Arrays.stream(type.getDeclaredMethods())
                    .anyMatch(method -> method.getName().equals(name) && method.getReturnType() == returned);
        }
    };

    static BehaviorDeclarations of(ReplicatedBehavior<?, ?, ?> behavior) {
        return DECLARATIONS.get(behavior.getClass());
    }
}
