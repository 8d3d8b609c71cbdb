package org.uitto.entity.internal.storage;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityPage;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.FailedEntities.Failure;
import org.uitto.store.internal.StoreView;
import org.uitto.store.internal.rows.Row;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.StoredRows;
import scala.collection.immutable.TreeMap;

/**
 * The entities of a group with the disk store: the recent changes, on top of a store that all versions of the state share. Only committed
 * versions are written, and a version is valid until a later one is.
 */
public record DiskRecords(DiskStore store, EntityMap<StoredEntity> changes, long changedBytes, Indexes indexes)
        implements EntityRecords {
    private static final EntityMap<StoredEntity> NO_CHANGES = EntityMap.empty(IdTrie.empty());

    /**
     * The parts that most events leave unchanged.
     *
     * @param rows the stored indexes of timers and failed entities
     * @param trimmedBy the number of the last write whose changes this version has forgotten
     */
    public record Indexes(
            SliceCounts counts,
            SliceCounts failedCounts,
            TreeMap<String, Failure> failures,
            TimerIndex timers,
            StoredRows rows,
            long trimmedBy) {}

    /** Returns the entities that {@code store} has, given their numbers. */
    public static DiskRecords of(DiskStore store, SliceCounts counts, SliceCounts failedCounts) {
        TimerIndex timers = counts.total() == 0 ? TimerIndex.EMPTY : TimerIndex.NOT_LOADED;
        StoredRows rows = StoredRows.of(store, 0, EntityTypeKey.SLICES);
        return new DiskRecords(
                store, NO_CHANGES, 0, new Indexes(counts, failedCounts, HeapRecords.EMPTY.failures(), timers, rows, 0));
    }

    @Override
    public int count() {
        return indexes.counts.total();
    }

    @Override
    public int count(SliceRange part) {
        return indexes.counts.only(part).total();
    }

    @Override
    public TimerIndex timers() {
        return indexes.timers;
    }

    @Override
    public int failedCount() {
        return indexes.failedCounts.total();
    }

    @Override
    public TreeMap<String, Failure> failures() {
        return indexes.failures;
    }

    private StoredEntity entity(int slice, String id) {
        StoredEntity changed = changes.find(slice, id);
        return changed == null ? store.entity(id) : changed;
    }

    /** A slice that a split has moved may still be in the store, but has no count. */
    @Override
    public @Nullable EntityRecord find(int slice, String id) {
        return indexes.counts.of(slice) == 0 ? null : entity(slice, id).record;
    }

    /** Like {@link #find} for several entities, but blocks, on any thread. The store may be newer than this version. */
    public List<@Nullable EntityRecord> readAll(List<String> ids) {
        List<@Nullable EntityRecord> records = store.storedRecords(ids);
        for (int i = 0; i < ids.size(); i++) {
            StoredEntity changed = changes.find(store.key.sliceOf(ids.get(i)), ids.get(i));
            if (changed != null) {
                records.set(i, changed.record);
            }
        }
        return records;
    }

    @Override
    public @Nullable ImportOffset importOf(int slice, String id) {
        return entity(slice, id).importOffset;
    }

    @Override
    public DiskRecords with(int slice, String id, @Nullable EntityRecord before, @Nullable EntityRecord after) {
        StoredEntity earlier = entity(slice, id);
        return with(slice, id, earlier.record, new StoredEntity(after, earlier.importOffset, earlier.stateBytes));
    }

    @Override
    public DiskRecords withImport(int slice, String id, @Nullable ImportOffset offset) {
        StoredEntity earlier = entity(slice, id);
        return with(slice, id, earlier.record, new StoredEntity(earlier.record, offset, earlier.stateBytes));
    }

    public DiskRecords with(int slice, String id, @Nullable EntityRecord before, StoredEntity after) {
        StoredEntity replaced = changes.find(slice, id);
        return new DiskRecords(
                store,
                changes.with(slice, id, after, replaced == null),
                changedBytes + after.heapBytes(id) - (replaced == null ? 0 : replaced.heapBytes(id)),
                isPlain(before) && isPlain(after.record) ? indexes : indexesAfter(slice, id, before, after.record));
    }

    private static boolean isPlain(@Nullable EntityRecord record) {
        return record != null && record.getClass() == EntityRecord.class;
    }

    private Indexes indexesAfter(int slice, String id, @Nullable EntityRecord before, @Nullable EntityRecord after) {
        StoredRows rows = indexes.rows;
        EntityTimerDeadline oldTimer = TimerIndex.timerOf(id, before);
        EntityTimerDeadline newTimer = TimerIndex.timerOf(id, after);
        if (oldTimer != null && !oldTimer.equals(newTimer)) {
            rows = rows.with(EntityKeys.of(slice, oldTimer), null);
        }
        if (newTimer != null && !newTimer.equals(oldTimer)) {
            rows = rows.with(EntityKeys.of(slice, newTimer), EntityKeys.valueOf(newTimer));
        }
        int moreFailed = Boolean.compare(after instanceof FailedEntityRecord, before instanceof FailedEntityRecord);
        if (moreFailed != 0) {
            rows = rows.with(EntityKeys.of(EntityKeys.FAILED, slice, id), moreFailed > 0 ? new byte[0] : null);
        }
        return new Indexes(
                indexes.counts.plus(slice, Boolean.compare(after != null, before != null)),
                indexes.failedCounts.plus(slice, moreFailed),
                failuresAfter(id, before, after).take(10 * FailedEntities.MAX_NAMED),
                timers().replacing(oldTimer, newTimer).limitedTo(store.maxTimerCount()),
                rows,
                indexes.trimmedBy);
    }

    @Override
    public EntityPage page(PageQuery query) {
        return store.page(this, query);
    }

    @Override
    public DiskRecords only(EntityTypeKey<?> key, SliceRange part) {
        return new DiskRecords(
                store,
                changes.only(part),
                changedBytes,
                new Indexes(
                        indexes.counts.only(part),
                        indexes.failedCounts.only(part),
                        failures().filter(entry -> part.contains(key.sliceOf(entry._1()))),
                        timers().only(id -> part.contains(key.sliceOf(id))),
                        indexes.rows.only(part.firstSlice(), part.endSlice()),
                        indexes.trimmedBy));
    }

    /** Returns whether the store has further timers, and most of those on the heap have fired. */
    boolean needsTimers() {
        return timers().horizon() != null && timers().known().size() <= store.maxTimerCount() / 4;
    }

    /** Returns a copy without the changes that are stored after {@code write}, and with the timers that it has loaded. */
    public DiskRecords trimmed(ChangeWriter.Write write) {
        EntityMap<StoredEntity> kept = NO_CHANGES;
        Map<String, StoredEntity> keptById = new HashMap<>();
        for (int slice = 0; slice < EntityTypeKey.SLICES; slice++) {
            PersistentEntityIdMap<StoredEntity> ofSlice = IdTrie.empty();
            for (Map.Entry<String, StoredEntity> change : changesAfter(write.number(), slice)) {
                ofSlice = ofSlice.with(change.getKey(), change.getValue(), true);
                keptById.put(change.getKey(), change.getValue());
            }
            kept = ofSlice.size() == 0 ? kept : kept.with(slice, ofSlice);
        }
        long bytes = keptById.entrySet().stream()
                .mapToLong(change -> change.getValue().heapBytes(change.getKey()))
                .sum();
        TimerIndex timers = write.timers() == null ? timers() : timersAfter(write.timers(), keptById);
        return new DiskRecords(
                store,
                kept,
                bytes,
                new Indexes(
                        indexes.counts,
                        indexes.failedCounts,
                        failures(),
                        timers,
                        indexes.rows.trimmed(write.number()),
                        write.number()));
    }

    public IdTrie<StoredEntity> changesIn(int slice) {
        return (IdTrie<StoredEntity>) changes.slice(slice);
    }

    /** Returns the changes of a slice that the writes up to {@code writeNumber} have not stored, in any order. */
    List<Map.Entry<String, StoredEntity>> changesAfter(long writeNumber, int slice) {
        if (changes.slice(slice).size() == 0) {
            return new ArrayList<>();
        }
        List<Map.Entry<String, StoredEntity>> found = new ArrayList<>();
        changesIn(slice).forEach((id, change) -> {
            if (!change.isWrittenBy(writeNumber)) {
                found.add(Map.entry(id, change));
            }
        });
        return found;
    }

    private TimerIndex timersAfter(TimerIndex stored, Map<String, StoredEntity> later) {
        TimerIndex timers = stored.only(id -> !later.containsKey(id) && indexes.counts.of(store.key.sliceOf(id)) > 0);
        for (Map.Entry<String, StoredEntity> change : later.entrySet()) {
            timers = timers.replacing(null, TimerIndex.timerOf(change.getKey(), change.getValue().record));
        }
        return timers.limitedTo(store.maxTimerCount());
    }

    /** Returns the next rows of an index, starting at {@code from}; none at its end. Blocks. */
    List<Row> indexPage(StoreView view, RowKey from) {
        List<Row> page = new ArrayList<>();
        int limit = store.maxTimerCount();
        for (int slice = from.slice(); slice < EntityTypeKey.SLICES && page.size() < limit; slice++) {
            if (indexes.counts.of(slice) > 0) {
                page.addAll(indexes.rows.scan(
                        view,
                        slice == from.slice() ? from : from.kind().first(slice),
                        EntityKeys.endOf(from.kind(), slice),
                        limit));
            }
        }
        return page;
    }
}
