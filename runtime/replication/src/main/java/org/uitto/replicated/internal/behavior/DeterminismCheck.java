package org.uitto.replicated.internal.behavior;

import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.FieldModel;
import org.uitto.kryo.internal.ValueDiff;
import org.uitto.kryo.internal.ValueSize;
import org.uitto.platform.Platform;
import org.uitto.replicated.internal.copy.PersistentNodes;

/**
 * Rejects a command whose event handler uses the clock or a random value. The leader applies the first events of each class twice, some
 * milliseconds apart, and compares the results. One check serves a replicated actor, or all entities of a type in a group. Not thread-safe.
 *
 * <p>The wait uses the real clock also in a simulation, because that is what such a handler reads. A class that has passed in this process is
 * checked without the wait from then on. The number of calls of a handler thus depends only on its group, and a simulation rarely waits.
 */
public final class DeterminismCheck {
    /** Checks nothing. */
    public static final DeterminismCheck NONE = new DeterminismCheck(0);

    private static final int CHECKS_PER_CLASS = 4;
    private static final long WAIT_MILLIS = 2;

    /** Exceeds the resolution of a coarse clock, and ends the wait if the clock is stopped or set back. */
    private static final int MAX_WAIT_MILLIS = 20;

    /** The size from which a persistent collection is compared node by node. */
    private static final int MIN_LARGE_SIZE = 1_000;

    /** The passed checks with a wait in this process, by the classes of the behavior and of the event. */
    private static final ClassValue<Map<Class<?>, Integer>> WAIT_COUNTS = new ClassValue<>() {
        @Override
        protected Map<Class<?>, Integer> computeValue(Class<?> behavior) {
            return new ConcurrentHashMap<>();
        }
    };

    private final int checksPerClass;
    private final IdentityHashMap<Class<?>, Integer> passCounts = new IdentityHashMap<>(4);

    private DeterminismCheck(int checksPerClass) {
        this.checksPerClass = checksPerClass;
    }

    /**
     * Returns the check of a state machine.
     *
     * @param changes is set only by the test kit that checks every event itself, which gets {@link #NONE}
     */
    public static DeterminismCheck of(MutableStateCopier.@Nullable Listener changes) {
        return changes == null ? new DeterminismCheck(CHECKS_PER_CLASS) : NONE;
    }

    boolean isDue(Class<?> event) {
        Integer count = passCounts.get(event);
        return (count == null ? 0 : count) < checksPerClass;
    }

    /** Lets the clock advance between the two applications of an event. */
    void awaitLaterTime(Class<?> behavior, Class<?> event) {
        if (WAIT_COUNTS.get(behavior).getOrDefault(event, 0) >= checksPerClass) {
            return;
        }
        Platform jvm = Platform.jvm();
        long endMillis = jvm.currentTimeMillis() + WAIT_MILLIS;
        for (int i = 0; i < MAX_WAIT_MILLIS && jvm.currentTimeMillis() < endMillis; i++) {
            jvm.sleep(Duration.ofMillis(1));
        }
    }

    /**
     * Compares the states after the two applications of an event.
     *
     * @param stored selects the fields that count
     * @throws IllegalStateException if they differ
     */
    void requireSame(
            Class<?> behavior,
            Class<?> event,
            @Nullable Object first,
            @Nullable Object second,
            ValueDiff.Rules stored) {
        ValueDiff.find(first, second, skippingSharedNodes(stored)).ifPresent(difference -> {
            throw new IllegalStateException("The event handler of " + behavior.getName()
                    + " is not deterministic: applied twice to the same state, " + event.getName()
                    + " gives different results at " + difference.path()
                    + ". Every replica and every restart applies the event again, so the state would change; nothing was"
                    + " persisted. Get the time or a random value in the command handler, and put it into the event. Declare"
                    + " the field transient if it is a cache.");
        });
        passCounts.merge(event, 1, Integer::sum);
        WAIT_COUNTS.get(behavior).merge(event, 1, (count, _) -> Math.min(count + 1, checksPerClass));
    }

    private static ValueDiff.Rules skippingSharedNodes(ValueDiff.Rules stored) {
        return new ValueDiff.Rules() {
            @Override
            public boolean compares(FieldModel field, Object first, Object second) {
                return stored.compares(field, first, second);
            }

            @Override
            public boolean accepts(Object first, Object second) {
                return PersistentNodes.isNode(first)
                        && ValueSize.estimate(first, MIN_LARGE_SIZE) > MIN_LARGE_SIZE
                        && PersistentNodes.match(
                                first,
                                second,
                                (one, other) -> ValueDiff.find(one, other, this).isEmpty());
            }
        };
    }
}
