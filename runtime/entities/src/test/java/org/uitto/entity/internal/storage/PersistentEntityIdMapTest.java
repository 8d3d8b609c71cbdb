package org.uitto.entity.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.uitto.entity.EntityPage;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Purse;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.store.internal.rows.Rows;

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

    @ParameterizedTest
    @MethodSource("slotsAndIds")
    void listsTheIdsOfEachVersionInOrder(PersistentEntityIdMap<EntityRecord> empty, IntFunction<String> ids)
            throws KryoSerializationException {
        SplittableRandom random = new SplittableRandom(11);
        List<EntityMap<EntityRecord>> versions = new ArrayList<>(List.of(EntityMap.empty(empty)));
        for (int i = 0; i < 1_500; i++) {
            EntityMap<EntityRecord> last = versions.get(i);
            String id = ids.apply(random.nextInt(256));
            boolean exists = last.find(3, id) != null;
            versions.add(
                    exists && random.nextBoolean()
                            ? last.without(3, id)
                            : last.with(3, id, randomRecord(random), !exists));

            EntityMap<EntityRecord> listed = versions.get(random.nextBoolean() ? i + 1 : random.nextInt(i + 1));
            List<String> actual = new ArrayList<>();
            listed.idsFrom(3, id).forEachRemaining(actual::add);

            assertEquals(
                    listed.slice(3).sortedEntries().stream()
                            .map(Map.Entry::getKey)
                            .filter(each -> each.compareTo(id) >= 0)
                            .toList(),
                    actual);
        }
    }

    /** Counts the ids that are taken from a slice for sorting. */
    private record CountingSlice(PersistentEntityIdMap<EntityRecord> map, AtomicInteger visits)
            implements PersistentEntityIdMap<EntityRecord> {
        @Override
        public int size() {
            return map.size();
        }

        @Override
        public @Nullable EntityRecord find(String id) {
            return map.find(id);
        }

        @Override
        public CountingSlice with(String id, EntityRecord value, boolean isNew) {
            return new CountingSlice(map.with(id, value, isNew), visits);
        }

        @Override
        public CountingSlice without(String id) {
            return new CountingSlice(map.without(id), visits);
        }

        @Override
        public List<Map.Entry<String, EntityRecord>> sortedEntries() {
            visits.addAndGet(size());
            return map.sortedEntries();
        }

        @Override
        public void forEachUnsharedId(PersistentEntityIdMap<EntityRecord> other, Consumer<String> visitor) {
            map.forEachUnsharedId(((CountingSlice) other).map, visitor.andThen(_ -> visits.incrementAndGet()));
        }
    }

    @Test
    void aPassSortsASliceOnceAlthoughItChangesBetweenThePages() throws KryoSerializationException {
        AtomicInteger visits = new AtomicInteger();
        EntityRecord record = new EntityRecord(CODEC.rest("small"));
        HeapRecords records = new HeapRecords(
                EntityMap.empty(new CountingSlice(SliceEntityRecords.EMPTY, visits)),
                HeapRecords.EMPTY.imports(),
                TimerIndex.EMPTY,
                HeapRecords.EMPTY.failures());
        for (int i = 0; i < 20_000; i++) {
            records = records.with(0, "id-" + i, null, record);
        }

        int listed = 0;
        Optional<String> after = Optional.empty();
        do {
            EntityPage page = records.page(new PageQuery(0, 1, after, 200));
            listed += page.entityIds().size();
            after = page.next();
            records = records.with(0, "earlier-" + listed, null, record);
        } while (after.isPresent());

        assertEquals(20_000, listed);
        assertTrue(visits.get() < 30_000, visits + " ids were sorted");
    }

    @Test
    void theCutOfAMoveSharesTheRecordsAndRowsInsteadOfFilteringThem() throws KryoSerializationException {
        EntityTypeKey<Object> key = EntityTypeKey.create(Object.class, "Moved");
        EntityTable table = EntityTable.none(CODEC, SliceRange.ALL)
                .with(key.sliceOf("id"), "id", null, new EntityRecord(CODEC.rest("small")))
                .withRows(Rows.EMPTY.with(UniqueRows.keysOf("id"), new byte[1]));

        EntityTable moved = table.only(key, SliceRange.ALL);
        EntityTable left = table.only(key, SliceRange.ALL.endingAt(0));

        assertSame(table.heap(), moved.heap());
        assertSame(table.rows(), moved.rows());
        assertSame(HeapRecords.EMPTY, left.heap());
        assertSame(Rows.EMPTY, left.rows());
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
