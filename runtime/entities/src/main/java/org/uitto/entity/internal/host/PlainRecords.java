package org.uitto.entity.internal.host;

import java.lang.reflect.Method;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.actor.EntityActor;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.FailedEntityRecord;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.Effect;
import org.uitto.replicated.Inside;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.StateClassProvider;

/**
 * Handles the commands of records without activating them. A record is <em>plain</em> if its subclass of {@link
 * RecordBehavior} adds nothing. Its command handler then changes no value, and its event is its next state, so it needs
 * neither a runner nor an entry in the cache. Any other entity is activated, and so is a record that has failed. Not
 * thread-safe.
 *
 * <p>Both paths give the same entries, so the replicas of a group may take different ones.
 */
public final class PlainRecords<Command> {
    /** Replaces the stored value for a command that only depends on its presence, which saves deserializing it. */
    private static final Object PRESENT = new Object();

    private static final ClassValue<Boolean> IS_PLAIN = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return type.getSuperclass() == RecordBehavior.class
                    && (StateClassProvider.class.isAssignableFrom(type)
                            || (type.getInterfaces().length == 0
                                    && Arrays.stream(type.getDeclaredMethods()).allMatch(Method::isSynthetic)));
        }
    };

    private final EntityTypeKey<Command> key;
    private final KryoCodec codec;
    private final ActiveEntityCache<Command> active;

    /** Whether the factory has returned another behavior. It is then not called twice for each activation. */
    private boolean hasOtherBehaviors;

    /** The behavior of all records, once the type is known to be a table. Its factory is Uitto's, and ignores the id. */
    private @Nullable ReplicatedBehavior<Command, ?, ?> ofTable;

    PlainRecords(EntityTypeKey<Command> key, KryoCodec codec, ActiveEntityCache<Command> active) {
        this.key = key;
        this.codec = codec;
        this.active = active;
    }

    /** Returns whether a class of behaviors extends {@link RecordBehavior}, and has no methods or interfaces, or is a table's. */
    public static boolean isPlain(Class<?> behavior) {
        return IS_PLAIN.get(behavior);
    }

    /** Returns whether an entity with {@code record} can take an event of a record without being activated. */
    boolean includes(String id, @Nullable EntityRecord record) {
        return behaviorOf(id, record) != null;
    }

    /** Calls an application's factory each time, because it may reject an id, or choose the behavior by it. */
    private @Nullable ReplicatedBehavior<Command, ?, ?> behaviorOf(String id, @Nullable EntityRecord record) {
        if (hasOtherBehaviors
                || active.contains(id)
                || record instanceof FailedEntityRecord
                || (record != null && (!record.isSerialized() || record.times().length > 0))) {
            return null;
        } else if (ofTable != null) {
            return ofTable;
        }
        EntityActor<Command> actor = active.passiveActor(id);
        try {
            ReplicatedBehavior<Command, ?, ?> behavior = active.newBehavior(actor);
            hasOtherBehaviors = !isPlain(behavior.getClass())
                    || actor.isExposed()
                    || !((RecordBehavior<?>) behavior).persistenceId().id().equals(key.persistenceIdOf(id));
            ofTable = behavior instanceof StateClassProvider ? behavior : null;
            return hasOtherBehaviors ? null : behavior;
        } catch (Throwable e) {
            ApplicationExceptionPolicy.contain(e); // The activation fails for the same reason, and reports it.
            return null;
        }
    }

    /** Returns the effect of a command, which has at most one event and one reply; null if it needs an activation. */
    @SuppressWarnings({"unchecked", "NullAway"}) // A record's state is null if it is absent.
    @Nullable
    Effect<RecordBehavior.Changed<?>, Object> handle(String id, @Nullable EntityRecord record, Object command) {
        var behavior = (ReplicatedBehavior<Object, RecordBehavior.Changed<?>, Object>)
                (command instanceof RecordCommand ? behaviorOf(id, record) : null);
        if (behavior == null) {
            return null;
        }
        try {
            Object state = record == null ? null : readsValue(command) ? record.state(codec) : PRESENT;
            return Inside.commandHandler(behavior).apply(state, command);
        } catch (KryoSerializationException _) {
            return null; // The activation reports it.
        }
    }

    private static boolean readsValue(Object command) {
        return command instanceof RecordCommand.Replace<?> replace
                ? !replace.version().equals(RecordCommand.Replace.ANY_VERSION)
                        || replace.received().isPresent()
                : !(command instanceof RecordCommand.Create || command instanceof RecordCommand.Delete);
    }
}
