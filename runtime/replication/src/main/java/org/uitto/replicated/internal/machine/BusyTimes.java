package org.uitto.replicated.internal.machine;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Sums, for each group, the time that its replica on this node has spent on its messages. A replica handles one
 * message at a time, so a group is at its limit when this time grows by one second per second. Thread-safe.
 */
public final class BusyTimes implements Extension {
    private static final ExtensionId<BusyTimes> ID = new ExtensionId<>() {
        @Override
        public BusyTimes createExtension(ActorSystem<?> system) {
            return new BusyTimes();
        }
    };

    private final Map<String, LongAdder> byGroup = new ConcurrentHashMap<>();

    private BusyTimes() {}

    public static BusyTimes of(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** Returns the sum of a group in nanoseconds, which continues when its replica restarts. */
    public LongAdder nanosOf(String group) {
        return byGroup.computeIfAbsent(group, _ -> new LongAdder());
    }
}
