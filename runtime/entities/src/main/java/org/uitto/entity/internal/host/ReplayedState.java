package org.uitto.entity.internal.host;

import java.util.function.Supplier;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.FailedEntityRecord;
import org.uitto.kryo.KryoCodec;
import org.uitto.replicated.internal.behavior.Life;
import org.uitto.replicated.internal.codec.NumberedEvent;
import scala.collection.SeqOps;
import scala.collection.immutable.Vector;
import scala.collection.immutable.Vector$;
import scala.jdk.javaapi.CollectionConverters;

/**
 * A version of a large mutable state, as an earlier version and the events since. The active entity changes its own copy in
 * place, so a command costs no copy. A snapshot, or a command after a rejected one, replays the events. Immutable.
 *
 * @param instances creates an instance that shares nothing with the replica's thread
 */
record ReplayedState(
        EntityRecord base, Vector<NumberedEvent> events, KryoCodec codec, Supplier<EntityInstance<?>> instances)
        implements EntityRecord.Deferred {
    /** Returns the version after {@code event}. */
    @SuppressWarnings("unchecked") // Java cannot choose between the two appended methods of Vector itself.
    static ReplayedState after(
            EntityRecord before, NumberedEvent event, KryoCodec codec, Supplier<EntityInstance<?>> instances) {
        ReplayedState earlier = before.deferred() instanceof ReplayedState replayed
                ? replayed
                : new ReplayedState(before, Vector$.MODULE$.empty(), codec, instances);
        SeqOps<NumberedEvent, ?, ?> events = earlier.events;
        return new ReplayedState(
                earlier.base, (Vector<NumberedEvent>) events.appended(event), codec, earlier.instances);
    }

    @Override
    public Object compute() {
        var runner = instances.get().runner();
        Object state =
                runner.own(new Life<>(runner.fromSnapshot(ActiveEntityCache.stateOf(base, codec)), base.sequenceNr()));
        Life<Object> life = new Life<>(state, base.sequenceNr());
        for (NumberedEvent event : CollectionConverters.asJava(events)) {
            life = runner.lifeAfter(runner.apply(life, event));
        }
        return runner.toSnapshot(life.state());
    }

    @Override
    public FailedEntityRecord asFailed(String entityId) {
        FailedEntityRecord failed = FailedEntityRecord.of(
                entityId, EntityFailures.retained(base.form(), codec), base.times(), base.sequenceNr());
        for (NumberedEvent event : CollectionConverters.asJava(events)) {
            failed = failed.with(
                    new EntityEvent.Happened(entityId, event.withEvent(EntityFailures.retained(event.event(), codec))));
        }
        return failed;
    }
}
