package org.uitto.internal.hosting;

import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.internal.settings.EventSettings.Scope;
import org.uitto.log.GroupId;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.replicated.KeepEvents;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.machine.StateMachineDefinition;
import org.uitto.replicated.state.DurableStateBehavior;

/** Selects the groups that retain their events, from {@link KeepEvents} and {@code uitto.events.keep}. Thread-safe. */
final class RetentionChoice {
    private static final Logger LOG = LoggerFactory.getLogger(RetentionChoice.class);

    private final Scope scope;
    private final Set<Class<?>> reported = ConcurrentHashMap.newKeySet();

    RetentionChoice(Scope scope) {
        this.scope = scope;
    }

    /** Returns whether {@code group} retains its events. Logs once for each class of single actors that loses them by default. */
    boolean retains(GroupId group, ReplicatedBehavior<?, ?, ?> behavior) {
        StateMachineDefinition<?, ?, ?> definition = StateMachineDefinition.of(behavior);
        Class<?> type = definition.behaviorClass();
        KeepEvents choice = type.getAnnotation(KeepEvents.class);
        if (choice != null) {
            return choice.value();
        } else if (scope != Scope.AUTO) {
            return scope == Scope.ALL;
        } else if (DurableStateBehavior.class.isAssignableFrom(type)) {
            return hasTag(type);
        } else if (definition.hostsEntities() || EventSourcedBehavior.class.isAssignableFrom(type)) {
            return true;
        }
        // A single actor cannot be rebuilt, and is often only its state.
        if (!type.getPackageName().equals("org.uitto.lease") && reported.add(type)) {
            LOG.info(
                    "Snapshots will discard the events of the single actor {} (group {}), so that later projections cannot"
                            + " read them. To keep them, annotate the class with @KeepEvents. To accept this, use"
                            + " @KeepEvents(false) or set uitto.events.keep = log.",
                    type.getName(),
                    group);
        }
        return false;
    }

    private static boolean hasTag(Class<?> type) {
        return Arrays.stream(type.getMethods())
                .anyMatch(method ->
                        method.getName().equals("tag") && method.getDeclaringClass() != DurableStateBehavior.class);
    }
}
