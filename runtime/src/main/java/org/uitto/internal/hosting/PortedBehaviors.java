package org.uitto.internal.hosting;

import java.util.Arrays;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.machine.StateMachineDefinition;
import org.uitto.replicated.state.DurableStateBehavior;

/** Selects the groups that retain all events with {@code uitto.events.keep = auto}. */
final class PortedBehaviors {
    private PortedBehaviors() {}

    /** Returns whether {@code behavior}, or one that it hosts, was written for a journal whose queries start at the first event. */
    static boolean expectsAllEvents(ReplicatedBehavior<?, ?, ?> behavior) {
        Class<?> type = StateMachineDefinition.of(behavior).behaviorClass();
        return EventSourcedBehavior.class.isAssignableFrom(type)
                || (DurableStateBehavior.class.isAssignableFrom(type)
                        && Arrays.stream(type.getMethods())
                                .anyMatch(method -> method.getName().equals("tag")
                                        && method.getDeclaringClass() != DurableStateBehavior.class));
    }
}
