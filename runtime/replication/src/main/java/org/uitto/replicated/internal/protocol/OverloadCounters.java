package org.uitto.replicated.internal.protocol;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Counts, per group, the commands that the proxies and leaders of an actor system have rejected because of overload.
 * Thread-safe.
 */
public final class OverloadCounters implements Extension {
    private static final Id ID = new Id();

    private final Map<String, LongAdder> counts = new ConcurrentHashMap<>();

    private OverloadCounters() {}

    /** Returns an action that increments the count of {@code group}. */
    public static Runnable of(ActorContext<?> context, String group) {
        return of(context.getSystem(), group);
    }

    /** Returns an action that increments the count of {@code group}. */
    public static Runnable of(ActorSystem<?> system, String group) {
        return ID.apply(system).counts.computeIfAbsent(group, _ -> new LongAdder())::increment;
    }

    /** Returns the counts of {@code system} by group name. */
    public static Map<String, Long> in(ActorSystem<?> system) {
        Map<String, Long> counts = new TreeMap<>();
        ID.apply(system).counts.forEach((group, count) -> counts.put(group, count.sum()));
        return counts;
    }

    private static final class Id extends ExtensionId<OverloadCounters> {
        @Override
        public OverloadCounters createExtension(ActorSystem<?> system) {
            return new OverloadCounters();
        }
    }
}
