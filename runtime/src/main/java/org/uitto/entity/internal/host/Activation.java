package org.uitto.entity.internal.host;

import org.apache.pekko.actor.Cancellable;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.actor.Stash;
import org.uitto.entity.internal.host.ActiveEntityCache.ActiveEntity;
import org.uitto.entity.internal.storage.DurableMailbox;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;

/** An entity on the leader from its start to its stop, if it needs more than a place in the cache. Not thread-safe. */
final class Activation<Command> {
    /**
     * A stashed command.
     *
     * @param number its number in the {@link DurableMailbox}; 0 if it ends with this activation, like the message of a timer
     * @param command a {@link StoredValue} if an earlier activation has stashed it
     */
    record StashedCommand(long number, Object command) {
        Object decode(KryoCodec codec) {
            try {
                return command instanceof StoredValue stored ? stored.value(codec) : command;
            } catch (KryoSerializationException e) {
                throw new IllegalStateException("Cannot read a stashed command: " + e.getMessage(), e);
            }
        }
    }

    final String id;
    final EntityInstance<Command> instance;
    final Stash<StashedCommand> stash = new Stash<>();

    /** The command from the stash whose effect is not complete. If it is still here at the next step, it was rejected. */
    @Nullable
    StashedCommand unstashed;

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

    boolean hasStashedCommands() {
        return unstashed != null || !stash.items().isEmpty();
    }
}
