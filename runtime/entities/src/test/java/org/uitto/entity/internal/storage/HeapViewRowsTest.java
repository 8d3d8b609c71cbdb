package org.uitto.entity.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.uitto.entity.internal.view.EntityRows;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.RestingValue;

class HeapViewRowsTest {
    private static final int STEPS = 2 * HeapViewRows.BATCH_ROWS;

    private record Row(long key, int slice, int valueBytes) {}

    private final ActorTestKit kit = ActorTestKit.create();

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void batchesGiveTheSameRowsAsSingleChanges() throws Exception {
        KryoCodec codec = KryoCodec.get(kit.system());
        List<RestingValue> values = List.of(codec.rest("short"), codec.rest("a longer value"));
        Random random = new Random(1);
        HeapViewRows batched = new HeapViewRows(ViewRows.EMPTY);
        ViewRows single = ViewRows.EMPTY;
        ViewRows earlier = ViewRows.EMPTY;
        List<Row> expectedEarlier = List.of();
        for (int step = 0; step < STEPS; step++) {
            int entity = random.nextInt(STEPS);
            EntityRows rows = rowsOf(entity, random, values.get(step % 2));
            batched.put(rows.slice(), "e" + entity, rows, step < STEPS * 0.9);
            single = single.with(rows.slice(), "e" + entity, rows, false);
            if (step == STEPS / 10) {
                earlier = batched.all();
                expectedEarlier = contentsOf(single);
            }
        }

        assertEquals(contentsOf(single), contentsOf(batched.all()));
        assertEquals(single.countBelow(key(50, 0)), batched.all().countBelow(key(50, 0)));
        assertEquals(expectedEarlier, contentsOf(earlier), "A split hands such a version to another group");
    }

    /** Returns up to five rows. None is a deletion. */
    private static EntityRows rowsOf(int entity, Random random, RestingValue value) {
        byte[][] keys = random.ints(random.nextInt(6), 0, 100)
                .distinct()
                .sorted()
                .mapToObj(prefix -> key(prefix, entity))
                .toArray(byte[][]::new);
        return new EntityRows(
                entity % 16, keys, Collections.nCopies(keys.length, value).toArray(RestingValue[]::new), null, true);
    }

    private static byte[] key(int prefix, int entity) {
        return ByteBuffer.allocate(Long.BYTES).putInt(prefix).putInt(entity).array();
    }

    private static List<Row> contentsOf(ViewRows rows) {
        List<Row> all = new ArrayList<>();
        rows.range(key(0, 0), key(100, 0), false)
                .forEachRemaining(row -> all.add(new Row(
                        ByteBuffer.wrap(row._1()).getLong(),
                        row._2().slice(),
                        row._2().bytes().lengthBytes())));
        return all;
    }
}
