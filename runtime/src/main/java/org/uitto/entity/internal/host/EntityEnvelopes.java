package org.uitto.entity.internal.host;

import com.esotericsoftware.kryo.io.Input;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityCommand.Ring;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.internal.rebuild.EntityRecovery;
import org.uitto.entity.internal.rebuild.RebuildCommand;
import org.uitto.entity.internal.storage.EntitiesSerializer;
import org.uitto.entity.internal.storage.NumberedEventSerializer;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.StoredValue;
import org.uitto.replicated.internal.idempotency.KeyTask;
import org.uitto.replicated.internal.machine.EntityAddressing;

/** Reads the entity ids in the commands and events of a group. */
enum EntityEnvelopes implements EntityAddressing {
    INSTANCE;

    /** Returns what {@code command} passes to the handler of an entity, or else {@code command}. */
    static Object messageIn(Object command) {
        if (command instanceof ShardingEnvelope<?> envelope) {
            return envelope.message();
        }
        return command instanceof ActivationCommand<?> own ? own.message() : command;
    }

    @Override
    public @Nullable String addresseeOf(Object command) {
        if (command instanceof ShardingEnvelope<?> envelope) {
            return envelope.entityId();
        } else if (command instanceof Addressed addressed) {
            return addressed.entityId();
        } else if (command instanceof KeyTask task) {
            return task.entityId();
        } else if (command instanceof ActivationCommand<?> own) {
            return own.entityId();
        } else if (command instanceof EntityCommand.Delete<?> delete) {
            return delete.entityId();
        } else if (command instanceof EntityCommand.Erase<?> erase) {
            return erase.entityId();
        } else if (command instanceof EntityCommand.Import<?> batch) {
            return batch.entityId();
        } else if (command instanceof EntityCommand.ForgetImport<?> forget) {
            return forget.entityId();
        } else if (command instanceof RebuildCommand.Rebuild<?> rebuild) {
            return rebuild.entityId();
        } else if (command instanceof EntityRecovery.Recover<?> recover) {
            return recover.entityId();
        }
        return command instanceof Ring<?> fired ? fired.entityId() : null;
    }

    @Override
    public Optional<String> entityOf(Object event) {
        return event instanceof EntityEvent own && !own.entityId().isEmpty()
                ? Optional.of(own.entityId())
                : EntityAddressing.super.entityOf(event);
    }

    @Override
    public Object unwrap(Object value) {
        if (value instanceof ShardingEnvelope<?> envelope) {
            return envelope.message();
        }
        return value instanceof Happened happened ? happened.event() : value;
    }

    @Override
    public Impact impactOf(Object event) {
        if (event instanceof EntityEvent.Erased) {
            return Impact.ERASES;
        } else if (event instanceof EntityEvent.HandoverErased) {
            return Impact.ERASES_EXCEPT_COPY;
        }
        return event instanceof EntityEvent.SlicesReleased
                ? Impact.DROPS_COPIES
                : EntityAddressing.super.impactOf(event);
    }

    /** The record layout of {@link Happened} is the number of its components, the entity id, and the event with its class id. */
    @Override
    public Optional<Object> placeholder(String manifest, Input event, ClassShapes writtenAs) {
        if (!manifest.equals(Integer.toString(EntitiesSerializer.HAPPENED)) || event.readVarInt(true) != 2) {
            return Optional.empty();
        }
        return Optional.ofNullable(event.readString()).map(id -> new Happened(id, unread(event, writtenAs)));
    }

    /** Returns the rest of {@code event} as a {@link StoredValue}, inside its metadata if it has any. */
    private static Object unread(Input event, ClassShapes writtenAs) {
        int start = event.position();
        if (event.readVarInt(true) - 1 == EntitiesSerializer.NUMBERED_EVENT) {
            return NumberedEventSerializer.read(event, () -> StoredValue.ofRemaining(event, writtenAs));
        }
        event.setPosition(start);
        return StoredValue.ofRemaining(event, writtenAs);
    }
}
