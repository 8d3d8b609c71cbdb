package org.uitto.replicated.internal.protocol;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** How many commands the proxies and leaders of an actor system have refused for overload, for each group. Thread-safe. */
public final class Overloads implements Extension {
    private static final Id ID = new Id();

    private final Map<String, LongAdder> counts = new ConcurrentHashMap<>();

    private Overloads() {}

    /** Counts one more of {@code group} each time it is run. */
    public static Runnable of(ActorContext<?> context, String group) {
        return of(context.getSystem(), group);
    }

    /** Counts one more of {@code group} each time it is run. */
    public static Runnable of(ActorSystem<?> system, String group) {
        return ID.apply(system).counts.computeIfAbsent(group, added -> new LongAdder())::increment;
    }

    /** The counts of {@code system}, by the names of the groups. */
    public static Map<String, Long> in(ActorSystem<?> system) {
        Map<String, Long> counts = new TreeMap<>();
        ID.apply(system).counts.forEach((group, count) -> counts.put(group, count.sum()));
        return counts;
    }

    private static final class Id extends ExtensionId<Overloads> {
        @Override
        public Overloads createExtension(ActorSystem<?> system) {
            return new Overloads();
        }
    }
}
