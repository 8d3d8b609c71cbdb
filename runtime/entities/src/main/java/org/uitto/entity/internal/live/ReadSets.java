package org.uitto.entity.internal.live;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.RecordChange;
import org.uitto.entity.internal.storage.UniqueRows;
import org.uitto.entity.internal.view.ViewFunctions;
import org.uitto.entity.internal.view.ViewKeys;

/**
 * The read sets of one type on one replica, from a snapshot until another is restored. It finds those that a commit
 * affects. Belongs to the replica's thread.
 */
public final class ReadSets implements ReadSetOwner {
    private static final byte[][] NO_ROWS = {};

    /** A committed change. It links only to later ones, so that only the runs in progress retain them. */
    private static final class Change {
        final long id;

        /** The new or replaced rows of the entity; null if anything may have changed. */
        final byte @Nullable [][] rowKeys;

        volatile @Nullable Change next;

        Change(long id, byte @Nullable [][] rowKeys) {
            this.id = id;
            this.rowKeys = rowKeys;
        }
    }

    /** The place of one run among the changes. Commits continue while it reads a held state. */
    public final class Cursor {
        private final boolean hasReplacedRows = usesReplacedRows;
        private final Change start = last;
        private Change position = start;
        private boolean isAffected;

        private Cursor() {
            cursorCount++;
        }

        /** Compares the changes so far with a compacted read set. The thread of the run may call it. */
        public void advance(ReadSet reads) {
            for (Change next; !isAffected && (next = position.next) != null; position = next) {
                isAffected = next.rowKeys == null || reads.isAffectedBy(next.id, next.rowKeys);
            }
        }

        /** Registers a compacted read set, and returns true, unless a change since the start of the run has affected it. */
        boolean register(ReadSet reads, Runnable onChanged) {
            usesReplacedRows |= reads.needsReplacedRows;
            isAffected |= reads.needsReplacedRows && !hasReplacedRows && start.next != null;
            advance(reads);
            if (!isAffected) {
                reads.onChanged = onChanged;
                add(reads);
            }
            return !isAffected;
        }

        public void close() {
            if (--cursorCount == 0) {
                last = new Change(0, NO_ROWS); // The keys of an erased entity must not stay here.
            }
        }
    }

    private final Set<ReadSet> all = new LinkedHashSet<>();
    private final Set<ReadSet> ofWholeType = new LinkedHashSet<>();

    /** One reader of each id. Most ids have no other. */
    private final Map<Long, ReadSet> byId = new HashMap<>();

    private final Map<Long, LinkedHashSet<ReadSet>> furtherById = new HashMap<>();
    private final IntervalTree<ReadSet> byRange = new IntervalTree<>();
    private Change last = new Change(0, NO_ROWS);
    private int cursorCount;

    /** False until a read set needs them, because the disk store has to compute them. */
    private boolean usesReplacedRows;

    /** Those of the last committed state. */
    private @Nullable SliceRange slices;

    private byte @Nullable [] constraints;

    /** Returns the read sets of a replica's state. */
    public static ReadSets of(EntityTable table) {
        return ((ReadSetOwner) Objects.requireNonNull(table.chain()).reader).readSets();
    }

    /** Starts a run on the committed state. The caller must close the result. */
    public Cursor newCursor() {
        return new Cursor();
    }

    private void add(ReadSet reads) {
        reads.registry = this;
        all.add(reads);
        if (reads.isWholeType) {
            ofWholeType.add(reads);
        }
        for (long id : reads.ids) {
            if (byId.putIfAbsent(id, reads) != null) {
                furtherById.computeIfAbsent(id, _ -> new LinkedHashSet<>(2)).add(reads);
            }
        }
        reads.ranges.forEach(byRange::add);
    }

    void remove(ReadSet reads) {
        reads.registry = null;
        all.remove(reads);
        ofWholeType.remove(reads);
        for (long id : reads.ids) {
            LinkedHashSet<ReadSet> further = furtherById.get(id);
            if (further == null) {
                byId.remove(id);
            } else if (!further.remove(reads)) {
                byId.put(id, further.removeFirst());
            }
            if (further != null && further.isEmpty()) {
                furtherById.remove(id);
            }
        }
        reads.ranges.forEach(byRange::remove);
    }

    /**
     * Takes a committed state, before its chain of changes is consumed.
     *
     * @param views null for a type without views
     */
    public void onChanges(EntityTable table, @Nullable ViewFunctions views) {
        boolean hasMoved = !table.rangeOrAll().equals(slices);
        slices = table.rangeOrAll();
        if (hasMoved) {
            onAnyChange();
        }
        byte[] declared = table.rows().get(UniqueRows.CONSTRAINTS);
        if (!Arrays.equals(declared, constraints)) {
            constraints = declared;
            onChange(ReadSet.CONSTRAINTS, NO_ROWS);
        }
        RecordChange link = Objects.requireNonNull(table.chain());
        Set<String> seen = new HashSet<>();
        for (; link.previous != null && (cursorCount > 0 || !all.isEmpty()); link = link.previous) {
            if (seen.add(link.entityId)) { // The latest change of an entity comes first.
                onChange(link.entityId, link.record, views);
            }
            if (usesReplacedRows && link.replaced != null) {
                onChange(link.entityId, link.replaced, views);
            }
        }
    }

    private void onChange(String id, @Nullable EntityRecord record, @Nullable ViewFunctions views) {
        onChange(
                ReadSet.hashOf(id),
                views == null || record == null
                        ? NO_ROWS
                        : record.viewRows(id, views).keys());
    }

    private void onChange(long id, byte[][] rowKeys) {
        List<ReadSet> affected = new ArrayList<>(ofWholeType);
        for (byte[] key : rowKeys) {
            if (ViewKeys.isFailure(key)) { // Its rows are unknown, and so may be in any range.
                onAnyChange();
                return;
            }
            byRange.forEachContaining(key, affected::add);
        }
        ReadSet first = byId.get(id);
        if (first != null) {
            affected.add(first);
            Set<ReadSet> further = furtherById.get(id);
            if (further != null) {
                affected.addAll(further);
            }
        }
        publish(new Change(id, rowKeys), affected);
    }

    /** Affects all read sets and all runs in progress. Also called when the state is replaced or released. */
    public void onAnyChange() {
        publish(new Change(0, null), List.copyOf(all));
    }

    private void publish(Change change, List<ReadSet> affected) {
        if (cursorCount > 0) {
            last.next = change;
            last = change;
        }
        for (ReadSet reads : affected) {
            if (reads.registry != null) {
                reads.onChanged.run();
            }
        }
    }

    /** Consumes the chain of a type without views. */
    @Override
    public void onCommitted(EntityTable table) {
        onChanges(table, null);
        RecordChange link = Objects.requireNonNull(table.chain());
        for (RecordChange previous; (previous = link.previous) != null; link = previous) {
            link.consume();
        }
    }

    @Override
    public boolean hasViews() {
        return false;
    }

    @Override
    public ReadSets readSets() {
        return this;
    }
}
