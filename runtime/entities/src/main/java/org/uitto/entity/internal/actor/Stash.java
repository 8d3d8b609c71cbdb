package org.uitto.entity.internal.actor;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.machine.TemporaryRejectionException;
import org.uitto.replicated.internal.protocol.ErrorCode;

/** The stashed commands of one activation, in the order of Pekko Persistence. Not thread-safe. */
public final class Stash<T> {
    private static final String CAPACITY = "pekko.persistence.typed.stash-capacity";

    private final Deque<T> items = new ArrayDeque<>(1);

    /** The number of items that the latest {@link #unstashAll} still has to release. */
    private int releasedCount;

    /** Throws if the stash has reached {@code capacity}, or else the configured one. */
    public void requireRoom(Optional<Integer> capacity, ActorSystem<?> system) {
        requireRoom(items.size(), capacity, system);
    }

    /** Likewise for a stash with {@code count} items. */
    public static void requireRoom(long count, Optional<Integer> capacity, ActorSystem<?> system) {
        if (count >= capacity.orElseGet(() -> system.settings().config().getInt(CAPACITY))) {
            throw new TemporaryRejectionException(
                    ErrorCode.STASH_FULL,
                    "The entity's stash is full with " + count + " commands. Retry later, or raise stashCapacity() or "
                            + CAPACITY + ".");
        }
    }

    public void add(T item) {
        items.add(item);
    }

    /** Adds an item that is released before all others. */
    public void addReleased(T item) {
        items.addFirst(item);
        releasedCount++;
    }

    /** Releases the items that it has now. */
    public void unstashAll() {
        releasedCount = items.size();
    }

    /** Returns the next released item; null if there is none. */
    public @Nullable T peek() {
        return releasedCount == 0 ? null : items.element();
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
