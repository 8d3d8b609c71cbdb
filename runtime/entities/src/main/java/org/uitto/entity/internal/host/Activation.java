package org.uitto.entity.internal.host;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.Cancellable;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.actor.Stash;
import org.uitto.entity.internal.host.ActiveEntityCache.ActiveEntity;
import org.uitto.entity.internal.storage.DurableMailbox;
import org.uitto.entity.internal.timers.FiredTimer;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;

/** An entity on the leader from its start to its stop, if it needs more than a place in the cache. Not thread-safe. */
final class Activation<Command> {
    /**
     * A stashed command.
     *
     * @param number its number in the {@link DurableMailbox}; 0 if it ends with this activation, like a message to its actor
     * @param command a {@link StoredValue} if an earlier activation has stashed it; a {@link FiredTimer} for a one-time timer
     */
    record StashedCommand(long number, Object command) {
        Object decode(KryoCodec codec) throws KryoSerializationException {
            return command instanceof StoredValue stored ? stored.value(codec) : command;
        }
    }

    final String id;
    final EntityInstance<Command> instance;
    final Stash<StashedCommand> stash = new Stash<>();

    /** The one-time timers in the stash. */
    final Set<FiredTimer> stashedTimers = new HashSet<>();

    /** The number of its other items that are not replicated. */
    int localCount;

    /** Why this node cannot read the next released command; null if it can. */
    @Nullable
    String readError;

    /** Whether an earlier activation may have stashed one-time timers that the stash has not offered yet. */
    boolean mayHaveEarlierTimers;

    /** The messages of its actor that wait at the limit of the memory or the outbox, the oldest first. Only a rejected one is resolved. */
    final Deque<Object> delayed = new ArrayDeque<>(0);

    /** Those of them that come from timers. A repeating timer sends the same object each time, and waits only once. */
    final Set<Object> delayedFirings = new HashSet<>(0);

    /** Whether the next attempt with these is scheduled. */
    boolean isPaused;

    /** Its last entry in the cache, once its state has been deleted or replaced. */
    @Nullable
    ActiveEntity<Command> evicted;

    Cancellable stopTimer = Cancellable.alreadyCancelled();
    /** No number is used twice, because the stash may still have an item that an event has removed. */
    long lastStashNumber;

    long lastCommandMillis;
    boolean isPassivating;
    boolean hasLoggedDrop;

    Activation(EntityInstance<Command> instance, long nowMillis) {
        this.id = instance.actor().entityId();
        this.instance = instance;
        this.lastCommandMillis = nowMillis;
    }

    void addToStash(StashedCommand item) {
        stash.add(item);
        if (item.command() instanceof FiredTimer timer) {
            stashedTimers.add(timer);
        } else if (item.number() == 0) {
            localCount++;
        }
    }

    /** Removes the next released item. */
    void removeFromStash() {
        StashedCommand item = stash.poll();
        if (item != null && item.command() instanceof FiredTimer timer) {
            stashedTimers.remove(timer);
        } else if (item != null && item.number() == 0) {
            localCount--;
        }
    }

    /** Removes the stashed timers that are not in {@code times}, unless the stash is being released, which skips them. */
    void retainTimers(List<Long> times) {
        if (stashedTimers.isEmpty() || stash.peek() != null) {
            return;
        }
        Set<FiredTimer> declared = new HashSet<>();
        for (int i = 0; i < times.size(); i += 2) {
            declared.add(new FiredTimer(times.get(i)));
            declared.add(new FiredTimer(FiredTimer.marked(times.get(i))));
        }
        if (stashedTimers.retainAll(declared)) {
            stash.items().removeIf(item -> item.command() instanceof FiredTimer timer && !declared.contains(timer));
        }
    }

    /** Returns whether it has accepted commands that a passivation would lose or delay. */
    boolean hasWork() {
        return hasStashedCommands() || !delayed.isEmpty();
    }

    boolean hasStashedCommands() {
        return !stash.items().isEmpty();
    }
}
