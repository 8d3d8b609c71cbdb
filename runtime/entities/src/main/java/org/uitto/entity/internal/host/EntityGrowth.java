package org.uitto.entity.internal.host;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.view.index.ViewIndex;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.MemoryLimitExempt;

/**
 * Decides whether a command grows the entities of a group, for the memory limit. Only the events of the entities' own behaviors
 * count: those of the host, such as deletions, timers and splits, are never rejected.
 */
final class EntityGrowth {
    private EntityGrowth() {}

    /** Returns the sign of the change in the serialized size of the one entity that {@code events} concern, with its rows; -1 if they are exempt. */
    static int of(EntityTypeKey<?> key, KryoCodec codec, EntityTable before, List<?> events, EntityTable after) {

        for (Object event : events) {
            if (event instanceof EntityEvent.Stashed) {
                return 1;
            } else if (event instanceof Happened happened && !(happened.event() instanceof MemoryLimitExempt)) {
                String id = happened.entityId();
                int slice = key.sliceOf(id);
                EntityRecord record = after.find(slice, id);
                EntityRecord earlier = before.find(slice, id);
                return record == null
                        ? -1
                        : Long.compare(
                                lengthBytes(record, codec) + ViewIndex.rowBytes(after, id, record),
                                lengthBytes(earlier, codec) + ViewIndex.rowBytes(after, id, earlier));
            }
        }
        return -1;
    }

    private static long lengthBytes(@Nullable EntityRecord record, KryoCodec codec) {
        try {
            return record == null ? -1 : record.serialized(codec).lengthBytes();
        } catch (KryoSerializationException e) {
            throw new IllegalStateException("Cannot serialize the state of an entity: " + e.getMessage(), e);
        }
    }
}
