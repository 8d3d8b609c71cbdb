package org.uitto.entity.internal.actor;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** The stashed commands of one activation, in the order of Pekko Persistence. Not thread-safe. */
public final class Stash<T> {
    private static final String CAPACITY = "pekko.persistence.typed.stash-capacity";

    private final Deque<T> items = new ArrayDeque<>(1);

    /** The number of items that the latest {@link #unstashAll} still has to release. */
    private int releasedCount;

    /** Throws if the stash has reached {@code capacity}, or else the configured one. */
    public void requireRoom(Optional<Integer> capacity, ActorSystem<?> system) {
        if (items.size() >= capacity.orElseGet(() -> system.settings().config().getInt(CAPACITY))) {
            throw new IllegalStateException("The entity's stash is full with " + items.size()
                    + " commands. Retry later, or raise stashCapacity() or " + CAPACITY + ".");
        }
    }

    public void add(T item) {
        items.add(item);
    }

    /** Releases the items that it has now. */
    public void unstashAll() {
        releasedCount = items.size();
    }

    /** Removes and returns the next released item; null if there is none. */
    public @Nullable T poll() {
        if (releasedCount == 0) {
            return null;
        }
        releasedCount--;
        return items.remove();
    }

    public Collection<T> items() {
        return items;
    }
}
