package org.uitto.replicated.internal.state;

import java.util.NoSuchElementException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.state.HandledCommand.Proposed;
import org.uitto.replicated.internal.state.HandledCommand.Unconfirmed;

/**
 * The commands that a leadership has handled and whose effects wait, in their order. Not thread-safe.
 *
 * <p>They stand in a ring, and what has become of them is told by places in it: each is stored once and touched again when its effect runs.
 */
final class WaitingEffects<Event, State> {
    /** The command of place {@code n} is at {@code n} modulo the length, a power of 2. */
    private @Nullable HandledCommand<Event, State>[] ring = newRing(16);

    private long first;
    private long firstUncommitted;
    private long end;
    private long uncommittedBytes;
    private long confirmedTicket;

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static <Event, State> @Nullable HandledCommand<Event, State>[] newRing(int length) {
        return new HandledCommand[length];
    }

    int count() {
        return (int) (end - first);
    }

    /** How many bytes of the log wait to be committed. */
    long uncommittedBytes() {
        return uncommittedBytes;
    }

    void add(HandledCommand<Event, State> handled) {
        if (count() == ring.length) {
            grow();
        }
        ring[at(end++)] = handled;
        uncommittedBytes += handled instanceof Proposed<Event, State> proposed ? proposed.lengthBytes : 0;
    }

    private int at(long place) {
        return (int) (place & (ring.length - 1));
    }

    private void grow() {
        @Nullable HandledCommand<Event, State>[] larger = newRing(Math.multiplyExact(ring.length, 2));
        for (long place = first; place < end; place++) {
            larger[(int) (place & (larger.length - 1))] = ring[at(place)];
        }
        ring = larger;
    }

    /** The next of those in the log is committed. */
    Proposed<Event, State> committed() {
        while (firstUncommitted < end) {
            if (ring[at(firstUncommitted++)] instanceof Proposed<Event, State> proposed) {
                uncommittedBytes -= proposed.lengthBytes;
                return proposed;
            }
        }
        throw new NoSuchElementException("No command waits to be committed");
    }

    /** Leadership is confirmed for this ticket, and with it for all before. */
    void confirmed(long ticket) {
        confirmedTicket = Math.max(confirmedTicket, ticket);
    }

    /** Removes the first if it waits for nothing any more; null if it does, or there is none. */
    @Nullable
    HandledCommand<Event, State> nextReady() {
        @Nullable HandledCommand<Event, State> next = first == end ? null : ring[at(first)];
        if (next == null || !isReady(next)) {
            return null;
        }
        ring[at(first++)] = null;
        firstUncommitted = Math.max(firstUncommitted, first);
        return next;
    }

    private boolean isReady(HandledCommand<Event, State> next) {
        return next instanceof Unconfirmed<Event, State> unconfirmed
                ? unconfirmed.ticket <= confirmedTicket
                : first < firstUncommitted;
    }

    void forEach(Consumer<HandledCommand<Event, State>> action) {
        forEachFrom(first, action);
    }

    void forEachUncommitted(Consumer<Proposed<Event, State>> action) {
        forEachFrom(firstUncommitted, handled -> {
            if (handled instanceof Proposed<Event, State> proposed) {
                action.accept(proposed);
            }
        });
    }

    private void forEachFrom(long start, Consumer<HandledCommand<Event, State>> action) {
        for (long place = start; place < end; place++) {
            @Nullable HandledCommand<Event, State> handled = ring[at(place)];
            if (handled != null) {
                action.accept(handled);
            }
        }
    }
}
