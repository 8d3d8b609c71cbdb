package org.uitto.entity.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.uitto.entity.Purse;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;

class PersistentEntityIdMapTest {
    private static final ActorTestKit KIT = ActorTestKit.create(Purse.REGISTRATIONS.withFallback(ConfigFactory.load()));
    private static final KryoCodec CODEC = KryoCodec.get(KIT.system());

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    /** Builds an id from pairs of letters that have the same hash: "Aa" and "BB". */
    private static String colliding(int number) {
        StringBuilder id = new StringBuilder();
        for (int bit = 0; bit < 8; bit++) {
            id.append((number >> bit) % 2 == 0 ? "Aa" : "BB");
        }
        return id.toString();
    }

    static Stream<Arguments> slotsAndIds() {
        List<Named<IntFunction<String>>> ids = List.of(
                Named.of("usual ids", i -> "id-" + i),
                Named.of("ids of one hash", PersistentEntityIdMapTest::colliding),
                Named.of("ids of up to 512 characters", i -> "x".repeat(2 * i + 1)),
                Named.of("ids that differ in a character's high byte", i -> "é" + (char) (i / 2 + i % 2 * 0xd800)));
        return Stream.of(
                        Named.of("a trie", IdTrie.<EntityRecord>empty()), Named.of("a table", SliceEntityRecords.EMPTY))
                .flatMap(slot -> ids.stream().map(each -> Arguments.of(slot, each)));
    }

    /** Returns a random record: active, with timers, or passivated in various sizes and schemas. */
    private static EntityRecord randomRecord(SplittableRandom random) throws KryoSerializationException {
        return switch (random.nextInt(8)) {
            case 0 -> new EntityRecord(random.nextLong());
            case 1 -> EntityRecord.of(CODEC.rest(random.nextLong()), new long[] {1, 2}, 0);
            case 2 -> new EntityRecord(CODEC.rest(new Purse.Changed(random.nextInt())));
            case 3 -> new EntityRecord(CODEC.rest("x".repeat(random.nextInt(490, 530))));
            default -> new EntityRecord(CODEC.rest("x".repeat(random.nextInt(300))));
        };
    }

    private static void assertHolds(Map<String, EntityRecord> expected, PersistentEntityIdMap<EntityRecord> slot) {
        assertEquals(expected.size(), slot.size());
        assertEquals(
                List.copyOf(expected.keySet()),
                slot.sortedEntries().stream().map(Map.Entry::getKey).toList());
        for (Map.Entry<String, EntityRecord> listed : slot.sortedEntries()) {
            EntityRecord cell = Objects.requireNonNull(expected.get(listed.getKey()));
            assertTrue(cell.isSameAs(listed.getValue()) && cell.isSameAs(slot.find(listed.getKey())));
            RestingValue bytes = listed.getValue().packableBytes();
            if (bytes != null) {
                assertEquals(Objects.requireNonNull(cell.packableBytes()).shapes(), bytes.shapes());
            }
        }
    }

    @ParameterizedTest
    @MethodSource("slotsAndIds")
    void behavesAsAPersistentMap(PersistentEntityIdMap<EntityRecord> empty, IntFunction<String> ids)
            throws KryoSerializationException {
        SplittableRandom random = new SplittableRandom(7);
        Map<String, EntityRecord> expected = new TreeMap<>();
        PersistentEntityIdMap<EntityRecord> slot = empty;
        Map<String, EntityRecord> earlier = Map.of();
        PersistentEntityIdMap<EntityRecord> earlierSlot = slot;
        for (int i = 0; i < 6_000; i++) {
            String id = ids.apply(random.nextInt(256));
            boolean exists = expected.containsKey(id);
            if (exists && random.nextInt(i < 3_000 ? 4 : 2) == 0) {
                expected.remove(id);
                slot = slot.without(id);
                assertNull(slot.find(id));
            } else {
                EntityRecord cell = randomRecord(random);
                expected.put(id, cell);
                slot = slot.with(id, cell, !exists);
            }
            if (i % 500 == 0) {
                assertHolds(earlier, earlierSlot);
                assertHolds(expected, slot);
                earlier = new TreeMap<>(expected);
                earlierSlot = slot;
            }
        }
        for (String id : expected.keySet()) {
            slot = slot.without(id);
            assertNull(slot.find(id));
        }
        assertSame(empty, slot);
    }

    @Test
    void aTablePacksSmallPassivatedEntities() throws KryoSerializationException {
        EntityRecord small = new EntityRecord(CODEC.rest("small"));
        EntityRecord large = new EntityRecord(CODEC.rest("large".repeat(200)));

        SliceEntityRecords table =
                SliceEntityRecords.EMPTY.with("small", small, true).with("large", large, true);

        assertNotSame(small, table.find("small"));
        assertSame(large, table.find("large"));
    }

    @Test
    void recordsWithDifferentBytesOrTimersAreNotTheSame() throws KryoSerializationException {
        EntityRecord cell = new EntityRecord(CODEC.rest("one"));

        assertTrue(cell.isSameAs(new EntityRecord(CODEC.rest("one"))));
        assertFalse(cell.isSameAs(new EntityRecord(CODEC.rest("two"))));
        assertFalse(cell.isSameAs(cell.withTimes(new long[] {1, 2})));
        assertFalse(cell.isSameAs(null));
    }
}
