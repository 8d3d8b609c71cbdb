package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.entity.EntityCommand.Import;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.EntityEvent.Imported;
import org.uitto.entity.internal.host.EntityHostParameters;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.internal.behavior.Rehearsal;

/** Sends imported events directly to the entity host, with the reordering and duplication that an import may cause. */
class ImportHandlerTest {
    private static final ActorTestKit KIT = ActorTestKit.create(Purse.REGISTRATIONS.withFallback(ConfigFactory.load()));

    private final Rehearsal<EntityCommand<Purse.Command>, EntityEvent, EntityTable> host =
            Rehearsal.of(Purse.entity().host(KIT.system(), EntityHostParameters.singleGroup()));

    private EntityTable all = host.emptyState();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private Rehearsal.Outcome<EntityEvent, EntityTable> handle(EntityCommand<Purse.Command> command) {
        var outcome = host.handle(all, command);
        all = outcome.state();
        return outcome;
    }

    /** Imports events for anna, with the sequence numbers that follow {@code after}. */
    private Rehearsal.Outcome<EntityEvent, EntityTable> importEvents(long after, Object... events) {
        List<OldEvent> old = new ArrayList<>();
        for (Object event : events) {
            old.add(new OldEvent(after + old.size() + 1, List.of(event)));
        }
        return handle(new Import<>("anna", "Purse|", after, old, false, Rehearsal.asker()));
    }

    private static ImportAnswer at(long upTo) {
        return new ImportAnswer(upTo, Optional.empty());
    }

    private Object amount() {
        return host.handle(all, new ShardingEnvelope<>("anna", new Purse.Look(Rehearsal.asker())))
                .reply();
    }

    @Test
    void acceptsOnlyTheNextSequenceNumber() {
        var first = importEvents(0, new Purse.Changed(1), new Purse.Changed(2));
        assertEquals(
                List.of(
                        new Happened("anna", new Purse.Changed(1)),
                        new Happened("anna", new Purse.Changed(2)),
                        new Imported("anna", "Purse|", 2)),
                first.events());
        assertEquals(at(2), first.reply());

        for (long after : new long[] {0, 1, 3}) {
            var other = importEvents(after, new Purse.Changed(9));
            assertEquals(List.of(), other.events());
            assertEquals(at(2), other.reply());
        }
        assertEquals(at(2), importEvents(0).reply(), "an empty batch is a query");
        assertEquals(at(3), importEvents(2, new Purse.Changed(4)).reply());
        assertEquals(7L, amount());
    }

    @Test
    void aDeletedEntityResumesOnlyIfDeletedByTheImport() {
        importEvents(0, new Purse.Changed(1), new Purse.Burnt());
        assertEquals(0, all.count());
        assertEquals(at(2), importEvents(0).reply());

        assertEquals(at(3), importEvents(2, new Purse.Changed(4)).reply());
        assertEquals(4L, amount());
        handle(new ShardingEnvelope<>("anna", new Purse.Burn(Rehearsal.asker())));

        assertEquals(
                new ImportAnswer(
                        3, Optional.of("The entity has persisted events of its own since event 3 was imported.")),
                importEvents(3, new Purse.Changed(5)).reply());
        assertEquals(0, all.count());
    }

    @Test
    void importOffsetsSurviveASnapshot() throws KryoSerializationException {
        EntityTable none = all;
        importEvents(0, new Purse.Changed(1));
        handle(new Import<>(
                "bert",
                "Wallet|",
                0,
                List.of(new OldEvent(7, List.of())),
                false,
                Rehearsal.asker())); // The adapter dropped his only event.
        handle(new ShardingEnvelope<>("cleo", new Purse.Put(1, Rehearsal.asker())));
        KryoCodec codec = KryoCodec.get(KIT.system());
        byte[] bytes = codec.toBytes(all);

        EntityTable read = (EntityTable) codec.fromBytes(codec.idOf(all), bytes, 0, bytes.length);

        assertEquals(all, read);
        assertEquals(2, read.count());
        assertArrayEquals(bytes, codec.toBytes(read));
        EntityTable before = all;
        handle(new ShardingEnvelope<>("anna", new Purse.Put(0, Rehearsal.asker())));
        assertNotEquals(before, all, "anna has persisted an event of her own");

        for (String id : List.of("anna", "bert", "cleo")) {
            handle(new EntityCommand.ForgetImport<>(id, Rehearsal.asker()));
        }
        assertArrayEquals(codec.toBytes(none.withRange(SliceRange.ALL)), codec.toBytes(all));
    }
}
