package org.uitto.entity.internal.storage;

import java.util.Arrays;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityPage;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.kryo.KryoCodec;
import org.uitto.replicated.FailedEntities.Failure;
import scala.collection.immutable.TreeMap;

/** The entities of a group with the heap store. */
record HeapRecords(
        EntityMap<EntityRecord> records,
        EntityMap<ImportOffset> imports,
        TimerIndex timers,
        TreeMap<String, Failure> failures)
        implements EntityRecords {
    static final HeapRecords EMPTY = new HeapRecords(
            EntityMap.empty(SliceEntityRecords.EMPTY),
            EntityMap.empty(IdTrie.empty()),
            TimerIndex.EMPTY,
            SortedCollections.<String, Failure>emptyMap());

    @Override
    public int count() {
        return records.size();
    }

    @Override
    public int count(SliceRange part) {
        return records.only(part).size();
    }

    @Override
    public @Nullable EntityRecord find(int slice, String id) {
        return records.find(slice, id);
    }

    @Override
    public HeapRecords with(int slice, String id, @Nullable EntityRecord before, @Nullable EntityRecord after) {
        return new HeapRecords(
                after == null ? records.without(slice, id) : records.with(slice, id, after, before == null),
                imports,
                timers.replacing(TimerIndex.timerOf(id, before), TimerIndex.timerOf(id, after)),
                failuresAfter(id, before, after));
    }

    @Override
    public @Nullable ImportOffset importOf(int slice, String id) {
        return imports.find(slice, id);
    }

    @Override
    public HeapRecords withImport(int slice, String id, @Nullable ImportOffset offset) {
        EntityMap<ImportOffset> changed = offset == null
                ? imports.without(slice, id)
                : imports.with(slice, id, offset, importOf(slice, id) == null);
        return new HeapRecords(records, changed, timers, failures);
    }

    @Override
    public int failedCount() {
        return failures.size();
    }

    @Override
    public EntityPage page(PageQuery query) {
        PageQuery.Builder page = query.new Builder();
        for (int slice = query.firstSlice(); slice < query.endSlice() && !page.hasMore(); slice++) {
            for (Iterator<String> ids = records.idsFrom(slice, query.startIn(slice));
                    ids.hasNext() && !page.hasMore(); ) {
                page.add(slice, ids.next());
            }
        }
        return page.build();
    }

    @Override
    public HeapRecords only(EntityTypeKey<?> key, SliceRange part) {
        return new HeapRecords(
                records.only(part),
                imports.only(part),
                timers.only(id -> part.contains(key.sliceOf(id))),
                failures.filter(entry -> part.contains(key.sliceOf(entry._1()))));
    }

    /** Returns whether {@code other} has the same entities with equal states, whether active or passivated. */
    boolean isEquivalent(HeapRecords other, @Nullable KryoCodec codec) {
        return timers.equals(other.timers)
                && imports.isEquivalent(other.imports, ImportOffset::equals)
                && records.isEquivalent(other.records, (own, theirs) -> isSame(own, theirs, codec));
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean isSame(EntityRecord one, EntityRecord other, @Nullable KryoCodec codec) {
        if (one instanceof FailedEntityRecord || other instanceof FailedEntityRecord) {
            return one == other; // Its state is unknown.
        }
        return one.sequenceNr() == other.sequenceNr()
                && Arrays.equals(one.times(), other.times())
                && codec != null
                && one.hasStateOf(other, codec);
    }
}
