package org.uitto.entity.internal.view.index;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.storage.EntityMap;
import org.uitto.entity.internal.storage.IdTrie;
import org.uitto.entity.internal.view.EntityRows;
import org.uitto.kryo.RestingValue;
import scala.Option;
import scala.Tuple2;
import scala.collection.immutable.TreeMap;
import scala.jdk.javaapi.CollectionConverters;
import scala.math.Ordering$;

/**
 * The rows of views that are on the heap: all of them, or with the disk store those of the entities that have changed since its last write.
 * Immutable.
 */
record ViewRows(EntityMap<EntityRows> byEntity, TreeMap<byte[], ViewRows.Value> byKey) {
    private static final Comparator<byte[]> ORDER = Arrays::compareUnsigned;

    static final ViewRows EMPTY =
            new ViewRows(EntityMap.empty(IdTrie.empty()), new TreeMap<>(Ordering$.MODULE$.comparatorToOrdering(ORDER)));

    /** The value of a row, with the slice of its entity. */
    record Value(int slice, RestingValue bytes) {}

    /** @param hidesStored whether the store may have earlier rows of the entity, so that it must be listed even without rows */
    ViewRows with(int slice, String entityId, EntityRows rows, boolean hidesStored) {
        EntityRows before = byEntity.find(slice, entityId);
        TreeMap<byte[], ViewRows.Value> sorted = byKey;
        EntityRows old = before == null ? EntityRows.NONE : before;
        for (byte[] key : old.keys()) {
            sorted = rows.indexOf(key) < 0 ? sorted.removed(key) : sorted;
        }
        for (int i = 0; i < rows.keys().length; i++) {
            int same = old.indexOf(rows.keys()[i]);
            boolean isUnchanged = same >= 0 && old.values()[same].hasBytesOf(rows.values()[i]);
            if (same >= 0 && !hidesStored) { // The heap store holds one copy. No other thread reads its arrays.
                rows.keys()[i] = old.keys()[same];
                rows.values()[i] = isUnchanged ? old.values()[same] : rows.values()[i];
            }
            sorted = isUnchanged ? sorted : sorted.updated(rows.keys()[i], new Value(slice, rows.values()[i]));
        }
        if (hidesStored || rows.keys().length > 0) {
            return new ViewRows(byEntity.with(slice, entityId, rows, before == null), sorted);
        }
        return before == null ? this : new ViewRows(byEntity.without(slice, entityId), sorted);
    }

    ViewRows only(SliceRange range) {
        if (range.isWhole() || range.isEmpty()) {
            return range.isWhole() ? this : EMPTY; // Spares a move the pass over all rows.
        }
        return new ViewRows(
                byEntity.only(range),
                byKey.filter(row -> range.contains(row._2().slice())));
    }

    int countBelow(byte[] key) {
        return byKey.rangeImpl(Option.empty(), Option.apply(key)).size();
    }

    int countIn(byte[] from, byte[] until) {
        return ORDER.compare(from, until) >= 0
                ? 0
                : byKey.rangeImpl(Option.apply(from), Option.apply(until)).size();
    }

    /** Returns the key that has {@code index} lower ones. */
    byte[] keyAt(int index) {
        return byKey.drop(index).firstKey();
    }

    /** Returns the keys in {@code [from, until)}, with their values. */
    Iterator<Tuple2<byte[], ViewRows.Value>> range(byte[] from, byte[] until, boolean isDescending) {
        if (!isDescending) {
            return CollectionConverters.asJava(
                    byKey.iteratorFrom(from).takeWhile(row -> ORDER.compare(row._1(), until) < 0));
        }
        return new Iterator<>() {
            private byte[] end = until;
            private @Nullable Option<Tuple2<byte[], Value>> next;

            private Option<Tuple2<byte[], Value>> peek() {
                if (next == null) {
                    next = byKey.maxBefore(end);
                }
                return next;
            }

            @Override
            public boolean hasNext() {
                return peek().isDefined() && ORDER.compare(peek().get()._1(), from) >= 0;
            }

            @Override
            public Tuple2<byte[], Value> next() {
                Tuple2<byte[], Value> row = peek().get();
                end = row._1();
                next = null;
                return row;
            }
        };
    }
}
