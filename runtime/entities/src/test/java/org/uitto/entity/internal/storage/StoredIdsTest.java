package org.uitto.entity.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.EntityPage;
import org.uitto.store.internal.StoreView;

class StoredIdsTest {
    private static final int PAGE_SIZE = 50;
    private static final byte[] WITH_STATE = {1};
    private static final List<String> IDS =
            IntStream.range(1_000, 3_000).mapToObj(String::valueOf).toList();

    /** A store with all ids in slice 0, which counts the rows that it returns. */
    private static final class CountingView implements StoreView {
        private final NavigableMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
        private int readCount;

        CountingView() {
            IDS.forEach(id -> rows.put(EntityKeys.of(EntityKeys.ENTITY, 0, id).toStoreKey(), WITH_STATE));
        }

        @Override
        public void scan(byte[] from, byte[] until, BiPredicate<byte[], byte[]> visitor) {
            for (var row : rows.subMap(from, until).entrySet()) {
                readCount++;
                if (!visitor.test(row.getKey(), row.getValue())) {
                    return;
                }
            }
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<byte @Nullable []> getAll(List<byte[]> keys) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void scanDescending(byte[] from, byte[] until, BiPredicate<byte[], byte[]> visitor) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    @SuppressWarnings("NullAway") // The pages use only the changes and the view.
    private static DiskRecords with(EntityMap<StoredEntity> changes) {
        return new DiskRecords(null, changes, 0, null);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 200})
    void aPassReadsEachRowAboutOnceAlthoughAllHaveUnwrittenChanges(int keptOneIn) {
        EntityMap<StoredEntity> changes = EntityMap.empty(IdTrie.empty());
        List<String> kept = new ArrayList<>();
        for (String id : IDS) {
            boolean isKept = Integer.parseInt(id) % keptOneIn == 0;
            changes = changes.with(0, id, new StoredEntity(isKept ? new EntityRecord("state") : null, null, 0), true);
            if (isKept) {
                kept.add(id);
            }
        }
        DiskRecords records = with(changes);
        CountingView view = new CountingView();

        List<String> listed = new ArrayList<>();
        Optional<String> after = Optional.empty();
        do {
            PageQuery query = new PageQuery(0, 1, after, PAGE_SIZE);
            EntityPage page =
                    Objects.requireNonNull(StoredIds.read(view, records, query).page(records, query));
            listed.addAll(page.entityIds());
            after = page.next();
        } while (after.isPresent());

        assertEquals(kept, listed);
        assertTrue(view.readCount < 1.1 * IDS.size(), view.readCount + " rows were read");
    }
}
