package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.entity.internal.host.EntityHostParameters;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.internal.behavior.Rehearsal;

/**
 * Tests how the group count of an entity type is decided, and which entities each group holds. Runs the handlers
 * directly, without Raft.
 */
class EntityGroupCountTest {
    private static final ActorTestKit KIT = ActorTestKit.create(Purse.REGISTRATIONS.withFallback(ConfigFactory.load()));

    /** An entity in the first of two groups. */
    private static final String FIRST = "anna";

    /** An entity in the second group. */
    private static final String SECOND = "bert";

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    /** Returns the first group of the type, led by a node that is configured for {@code groups} groups. */
    private static Rehearsal<EntityCommand<Purse.Command>, EntityEvent, EntityTable> first(int groups) {
        return Rehearsal.of(Purse.entity().host(KIT.system(), new EntityHostParameters(null, groups, _ -> {})));
    }

    private static EntityCommand<Purse.Command> put(String owner) {
        return new ShardingEnvelope<>(owner, new Purse.Put(5, Rehearsal.asker()));
    }

    private static EntityCommand<Purse.Command> getGroups(boolean settles) {
        return new EntityCommand.GetGroups<>(settles, Rehearsal.asker());
    }

    @Test
    void theEntitiesOfTheseTestsAreInDifferentGroups() {
        assertEquals(0, SliceRange.of(Purse.KEY.sliceOf(FIRST), 2).number());
        assertEquals(1, SliceRange.of(Purse.KEY.sliceOf(SECOND), 2).number());
    }

    @Test
    void theFirstLeaderFixesTheGroupCountPermanently() {
        var two = first(2);
        assertEquals(0, two.handle(two.emptyState(), getGroups(false)).reply());

        var decided = two.handle(two.emptyState(), getGroups(true));

        assertEquals(List.of(new EntityEvent.Divided(2)), decided.events());
        assertEquals(2, decided.reply());
        for (int wanted : List.of(1, 2, 8)) {
            var later = first(wanted).handle(decided.state(), getGroups(true));
            assertEquals(2, later.reply());
            assertEquals(List.of(), later.events());
        }
    }

    @Test
    void aTypeWithEntitiesKeepsItsSingleGroup() {
        var one = first(1);
        var begun = one.handle(one.emptyState(), put(SECOND));
        assertEquals(1, begun.events().size());

        var later = first(4).handle(begun.state(), getGroups(true));

        assertEquals(1, later.reply());
        assertEquals(List.of(), later.events());
        assertEquals(10L, first(4).handle(begun.state(), put(SECOND)).reply());
    }

    @Test
    void aLeaderSetsTheGroupCountBeforeAcceptingWrites() {
        var two = first(2);
        EntityCommand<Purse.Command> own = new EntityCommand.Ring<>("", 0);

        assertThrows(IllegalStateException.class, () -> two.handle(two.emptyState(), put(FIRST)));
        assertEquals(
                0L,
                two.handle(two.emptyState(), new ShardingEnvelope<>(SECOND, new Purse.Look(Rehearsal.asker())))
                        .reply());
        assertTrue(two.timers(two.emptyState()).toString().contains("Ring"));
        EntityTable divided = two.handle(two.emptyState(), own).state();

        assertEquals(2, divided.groups());
        assertEquals("Timers{}", two.timers(divided).toString());
        assertEquals(List.of(), two.handle(divided, own).events());
        assertEquals(List.of(), first(1).handle(first(1).emptyState(), own).events());
        assertEquals("Timers{}", first(1).timers(first(1).emptyState()).toString());
    }

    @Test
    void aGroupRefusesEntitiesOfAnotherAndNamesIt() {
        var two = first(2);
        EntityTable divided = two.handle(two.emptyState(), getGroups(true)).state();
        assertEquals(5L, two.handle(divided, put(FIRST)).reply());

        for (EntityCommand<Purse.Command> command :
                List.of(put(SECOND), new EntityCommand.Delete<Purse.Command>(SECOND, Rehearsal.asker()))) {
            var refusal = assertThrows(IllegalArgumentException.class, () -> two.handle(divided, command));
            assertTrue(
                    String.valueOf(refusal.getMessage())
                            .contains(
                                    "\"bert\" of Purse was addressed in the wrong group: it belongs to entities2-Purse"),
                    refusal::getMessage);
        }
        assertThrows(
                IllegalArgumentException.class,
                () -> two.apply(divided, new EntityEvent.Happened(SECOND, new Purse.Changed(1))),
                "the event belongs to the log of another group");
    }

    @Test
    void snapshotsRecordTheirSliceRange() throws KryoSerializationException {
        var two = first(2);
        EntityTable undecided = two.emptyState();
        EntityTable divided = two.handle(undecided, getGroups(true)).state();
        EntityTable some = two.handle(divided, put(FIRST)).state();
        SliceRange second = new SliceRange(1, 2);
        var other = Rehearsal.of(Purse.entity().host(KIT.system(), new EntityHostParameters(second, 2, _ -> {})));
        EntityTable others = other.handle(other.emptyState(), put(SECOND)).state();

        for (EntityTable entities : List.of(undecided, divided, some, other.emptyState(), others)) {
            KryoCodec codec = KryoCodec.get(KIT.system());
            byte[] bytes = codec.toBytes(entities);
            EntityTable read = (EntityTable) codec.fromBytes(227, bytes, 0, bytes.length);

            assertEquals(entities, read);
            assertEquals(entities.range(), read.range());
        }
        assertEquals(second, others.range());
        assertEquals(2, others.groups());
    }
}
