package org.uitto.entity.internal.storage;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.Counter;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.replicated.Inside;

/** Events for an entity that the disk store has not loaded. */
class UnloadedEntityTest {
    private static final ActorSystem<Void> SYSTEM = ActorSystem.create(Behaviors.empty(), "unloaded");
    private static final KryoCodec CODEC = KryoCodec.get(SYSTEM);
    private static final EntityTypeKey<Counter.Command> KEY = EntityTypeKey.create(Counter.Command.class, "Counter");
    private static final String ID = "receiver";

    @AfterAll
    static void stop() {
        SYSTEM.terminate();
    }

    @SuppressWarnings("NullAway") // Without a store, every read of the entity throws.
    private static EntityTable withUnreadableEntity() {
        EntityTable empty = EntityTable.none(CODEC, null);
        return empty.with(
                DiskRecords.of(null, SliceCounts.ZERO.plus(KEY.sliceOf(ID), 1), SliceCounts.ZERO), empty.rows());
    }

    /** The erasure of a sender does this, and loads only the sender. */
    @Test
    void aStashedMessageIsRemovedWithoutReadingItsReceiver() throws KryoSerializationException {
        var handler = Inside.eventHandler(Entity.of(KEY, _ -> new Counter()).hostBehavior(SYSTEM));
        EntityTable before = withUnreadableEntity()
                .withMailboxAfter(new EntityEvent.Stashed(ID, 1, StoredValue.of(CODEC.rest("message"))));
        assertThrows(NullPointerException.class, () -> before.findOwned(KEY, ID));
        assertFalse(before.mailboxOf(ID).isEmpty());

        EntityTable after = (EntityTable) handler.apply(before, new EntityEvent.Unstashed(ID, 1, true));

        assertTrue(after.mailboxOf(ID).isEmpty());
    }
}
