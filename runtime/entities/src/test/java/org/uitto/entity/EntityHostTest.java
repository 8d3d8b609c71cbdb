package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.persistence.Persistence;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.entity.internal.actor.EntityActor;
import org.uitto.entity.internal.host.EntityInstance;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.SignalHandler;
import org.uitto.replicated.internal.behavior.MutableStateCopier;
import org.uitto.replicated.internal.behavior.Rehearsal;

/** Tests the entity host command by command, without Raft. */
class EntityHostTest {
    private static final ActorTestKit SMALL_CACHE = kit(1);
    private static final ActorTestKit LARGE_CACHE = kit(1_000);

    private static ActorTestKit kit(int cacheSize) {
        return ActorTestKit.create(ConfigFactory.parseString("uitto.entities.awake = " + cacheSize)
                .withFallback(Purse.REGISTRATIONS)
                .withFallback(Box.REGISTRATIONS)
                .withFallback(ConfigFactory.load()));
    }

    @AfterAll
    static void stop() {
        SMALL_CACHE.shutdownTestKit();
        LARGE_CACHE.shutdownTestKit();
    }

    private static Rehearsal<EntityCommand<Purse.Command>, EntityEvent, Entities> host(ActorTestKit kit) {
        return Rehearsal.of(Purse.entity().hostBehavior(kit.system()));
    }

    private static EntityCommand<Purse.Command> put(String owner, long amount) {
        return new ShardingEnvelope<>(owner, new Purse.Put(amount, Rehearsal.asker()));
    }

    private static EntityCommand<Purse.Command> look(String owner) {
        return new ShardingEnvelope<>(owner, new Purse.Look(Rehearsal.asker()));
    }

    @Test
    void usesTheSameSlicesAsPekko() {
        Persistence persistence = Persistence.get(SMALL_CACHE.system());
        for (String id : List.of("anna", "", "\u00e4\u20ac", "a|b", "0123456789012345678901234567890123456789")) {
            assertEquals(persistence.sliceForPersistenceId("Purse|" + id), Purse.KEY.sliceOf(id));
        }
    }

    @Test
    void snapshotBytesDoNotDependOnPassivation() throws KryoSerializationException {
        SplittableRandom random = new SplittableRandom(1);
        var smallCache = host(SMALL_CACHE);
        var largeCache = host(LARGE_CACHE);
        Entities one = smallCache.emptyState();
        Entities other = largeCache.emptyState();
        for (int i = 0; i < 2_000; i++) {
            var command = put("owner-" + random.nextInt(300), random.nextInt(1_000));
            var first = smallCache.handle(one, command);
            var second = largeCache.handle(other, command);

            assertEquals(first.events(), second.events());
            assertEquals(first.reply(), second.reply());
            one = first.state();
            other = second.state();
        }
        byte[] bytes = KryoCodec.get(SMALL_CACHE.system()).toBytes(one);
        assertArrayEquals(bytes, KryoCodec.get(LARGE_CACHE.system()).toBytes(other));

        KryoCodec codec = KryoCodec.get(SMALL_CACHE.system());
        Entities read = (Entities) codec.fromBytes(codec.idOf(one), bytes, 0, bytes.length);
        assertEquals(one.count(), read.count());
        assertArrayEquals(bytes, codec.toBytes(read));
        for (int owner = 0; owner < 300; owner++) {
            assertEquals(
                    largeCache.handle(other, look("owner-" + owner)).reply(),
                    smallCache.handle(read, look("owner-" + owner)).reply());
        }
    }

    @Test
    void doesNotModifyEarlierStates() {
        var host = host(SMALL_CACHE);
        Entities before = host.handle(host.emptyState(), put("anna", 5)).state();
        Entities after = host.handle(before, put("anna", 2)).state();
        host.handle(after, put("bert", 1));

        assertEquals(5L, host.handle(before, look("anna")).reply());
        assertEquals(7L, host.handle(after, look("anna")).reply());
        assertEquals(0L, host.handle(after, look("bert")).reply());
        assertEquals(1, after.count());
    }

    @Test
    void deletesAnEntityByItsStateOrByCommand() {
        var host = host(SMALL_CACHE);
        Entities both = host.handle(
                        host.handle(host.emptyState(), put("anna", 5)).state(), put("bert", 6))
                .state();

        var burnt = host.handle(both, new ShardingEnvelope<>("anna", new Purse.Burn(Rehearsal.asker())));
        var deleted = host.handle(burnt.state(), new EntityCommand.Delete<>("bert", Rehearsal.asker()));
        var again = host.handle(deleted.state(), new EntityCommand.Delete<>("bert", Rehearsal.asker()));

        assertEquals(5L, burnt.reply());
        assertEquals(1, burnt.state().count());
        assertEquals(0L, host.handle(burnt.state(), look("anna")).reply());
        assertEquals(true, deleted.reply());
        assertEquals(0, deleted.state().count());
        assertEquals(false, again.reply());
        assertTrue(again.events().isEmpty());
    }

    @Test
    void listsEachEntityOnce() {
        var host = host(SMALL_CACHE);
        Entities all = host.emptyState();
        for (int i = 0; i < 5_000; i++) {
            all = host.handle(all, put("owner-" + i, 1)).state();
        }
        List<String> listed = new ArrayList<>();
        Optional<String> next = Optional.empty();
        do {
            EntityPage page = (EntityPage) host.handle(all, new EntityCommand.ListIds<>(next, 7, Rehearsal.asker()))
                    .reply();
            assertTrue(page.entityIds().size() == 7 || page.next().isEmpty());
            listed.addAll(page.entityIds());
            next = page.next();
        } while (next.isPresent());

        assertEquals(5_000, listed.size());
        assertEquals(5_000, new HashSet<>(listed).size());
        assertEquals(
                5_000,
                host.handle(all, new EntityCommand.Count<>(Rehearsal.asker())).reply());
    }

    @Test
    void returnsShorterPagesForLongIds() {
        var host = host(SMALL_CACHE);
        Entities all = host.emptyState();
        for (int i = 0; i < 200; i++) {
            all = host.handle(all, put("a".repeat(900) + i, 1)).state();
        }

        EntityPage page =
                (EntityPage) host.handle(all, new EntityCommand.ListIds<>(Optional.empty(), 200, Rehearsal.asker()))
                        .reply();

        assertEquals(34, page.entityIds().size());
        assertEquals(Optional.of(page.entityIds().get(33)), page.next());
    }

    @Test
    void restartsFromTheEmptyStateAfterADeletingEvent() {
        var host = host(SMALL_CACHE);
        Entities before = host.handle(host.emptyState(), put("anna", 5)).state();

        var outcome = host.handle(before, new ShardingEnvelope<>("anna", new Purse.Change(3, Rehearsal.asker())));

        assertEquals(3L, outcome.reply());
        assertEquals(3L, host.handle(outcome.state(), look("anna")).reply());
    }

    @Test
    void rejectsAnEventHandlerThatReturnsNull() {
        var host = host(SMALL_CACHE);

        var failure = assertThrows(
                IllegalStateException.class,
                () -> host.handle(host.emptyState(), new ShardingEnvelope<>("anna", new Purse.Lose())));

        assertTrue(String.valueOf(failure.getMessage()).contains("Purse returned null for"), failure::getMessage);
    }

    @Test
    void keepsOneBehaviorInstanceUntilTheEntityIsDeleted() {
        List<String> made = new ArrayList<>();
        var host = Rehearsal.of(Entity.of(Purse.KEY, context -> {
                    made.add(context.getEntityId());
                    return new Purse(context.getEntityId());
                })
                .hostBehavior(LARGE_CACHE.system()));
        made.clear();
        Entities committed = host.emptyState();
        for (int i = 0; i < 5; i++) {
            Entities ahead = host.handle(committed, put("anna", 1)).state();
            assertEquals((long) i, host.handle(committed, look("anna")).reply());
            assertEquals(i + 1L, host.handle(ahead, look("anna")).reply());
            committed = ahead;
        }
        assertEquals(List.of("anna"), made);

        Entities ended = host.handle(committed, new EntityCommand.Delete<>("anna", Rehearsal.asker()))
                .state();
        host.handle(ended, put("anna", 1));
        assertEquals(List.of("anna", "anna"), made);
    }

    @Test
    void deliversEachSignalOnceEvenIfAHandlerThrows() {
        List<Object> received = new ArrayList<>();
        Purse purse = new Purse("anna") {
            @Override
            protected SignalHandler<Coins> signalHandler() {
                return newSignalHandlerBuilder()
                        .onSignal(ReplicaSignal.RecoveryCompleted.class, (_, signal) -> {
                            received.add(signal);
                            throw new IllegalStateException("It is forgetful");
                        })
                        .onSignal(ReplicaSignal.LeadershipGained.class, (_, signal) -> received.add(signal))
                        .build();
            }
        };
        EntityInstance<Purse.Command> instance = new EntityInstance<>(
                new EntityActor<>(SMALL_CACHE.system(), "anna", null), purse, MutableStateCopier.exact(null));
        Runnable first = instance.initialSignals(purse.emptyState(), 3).orElseThrow();
        Runnable second = instance.initialSignals(purse.emptyState(), 3).orElseThrow();
        first.run();
        second.run();

        assertEquals(List.of(new ReplicaSignal.RecoveryCompleted(), new ReplicaSignal.LeadershipGained(3)), received);
        assertEquals(Optional.empty(), instance.initialSignals(purse.emptyState(), 3));
    }

    @Test
    void acceptsAFactoryThatRequiresNumericIds() {
        Entity.of(Purse.KEY, context -> new Purse(Long.toString(Long.parseLong(context.getEntityId()))))
                .hostBehavior(SMALL_CACHE.system());
    }

    @Test
    void doesNotStopTheReplicaWhenAnEntityWantsToStop() {
        var host = host(SMALL_CACHE);

        var outcome = host.handle(host.emptyState(), new ShardingEnvelope<>("anna", new Purse.Rest()));

        assertTrue(outcome.events().isEmpty());
        assertFalse(outcome.state().count() > 0);
    }

    /** Returns three entities nested to {@code depth}. The flag changes their bytes, but not their equality. */
    private static Entities nested(ActorTestKit kit, int depth, boolean isLabelled) {
        var host = Rehearsal.of(Entity.of(Box.KEY, _ -> new Box()).hostBehavior(kit.system()));
        Entities all = host.emptyState();
        for (int i = 0; i < 3; i++) {
            all = host.handle(all, new ShardingEnvelope<>("box " + i, new Box.Fill(depth, isLabelled)))
                    .state();
        }
        return all;
    }

    @Test
    void anEntityWithANullEmptyStateCanBeDeleted() {
        Entities ended = nested(SMALL_CACHE, 1, true);
        assertEquals(0, ended.count());

        assertEquals(3, nested(SMALL_CACHE, 1, false).count());
    }

    private static Entities roundTrip(Entities written) throws KryoSerializationException {
        KryoCodec codec = KryoCodec.get(SMALL_CACHE.system());
        byte[] bytes = codec.toBytes(written);
        return (Entities) codec.fromBytes(codec.idOf(written), bytes, 0, bytes.length);
    }

    @Test
    void readsEveryNestingDepthThatItWrites() throws KryoSerializationException {
        for (ActorTestKit kit : List.of(SMALL_CACHE, LARGE_CACHE)) {
            Entities deepest = nested(kit, 255, false); // The innermost box holds a null, which counts as a level.

            assertEquals(deepest, roundTrip(deepest));
            String refusal = assertThrows(IllegalArgumentException.class, () -> nested(kit, 256, false))
                    .toString();
            assertTrue(refusal.contains("max-depth"), refusal);
        }
    }

    @Test
    void comparesEntitiesByValueNotByBytes() throws KryoSerializationException {
        Entities some = nested(SMALL_CACHE, 3, false);
        Entities others = nested(LARGE_CACHE, 3, true);

        assertNotEquals(HexFormat.of().formatHex(bytes(some)), HexFormat.of().formatHex(bytes(others)));
        assertEquals(some, others);
        assertEquals(some.hashCode(), others.hashCode());
        assertEquals(roundTrip(some), roundTrip(others));
        assertNotEquals(some, nested(SMALL_CACHE, 4, false));
        assertNotEquals(some, host(SMALL_CACHE).emptyState());
    }

    private static byte[] bytes(Entities entities) throws KryoSerializationException {
        return KryoCodec.get(SMALL_CACHE.system()).toBytes(entities);
    }

    @Test
    void needsNoRegistrations() {
        ActorTestKit unregistered = ActorTestKit.create();
        try {
            assertDoesNotThrow(() -> Purse.entity().hostBehavior(unregistered.system()));
        } finally {
            unregistered.shutdownTestKit();
        }
    }
}
