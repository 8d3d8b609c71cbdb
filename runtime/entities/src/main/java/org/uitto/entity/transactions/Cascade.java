package org.uitto.entity.transactions;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.References.OnDelete;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.entity.internal.table.Reference;
import org.uitto.entity.internal.table.TableCatalog;
import org.uitto.entity.records.RecordCommand;

/**
 * Deletes or clears the children of a record that an {@link Attempt} has deleted, level by level. The leader's check of the
 * references does not depend on it. For a single use.
 */
final class Cascade {
    private record Deleted(EntityTypeKey<?> type, Set<String> ids) {}

    private final Attempt attempt;
    private final Reads reads;
    private final TableCatalog catalog;
    private final Deque<Deleted> open = new ArrayDeque<>();

    Cascade(Attempt attempt, Reads reads, TableCatalog catalog) {
        this.attempt = attempt;
        this.reads = reads;
        this.catalog = catalog;
    }

    void run(EntityTypeKey<?> type, String id) {
        attempt.writes.remedy = "Nothing was deleted, because the cascade of " + TransactionStep.describe(type, id)
                + " exceeds that. Use Records.deleteInBatches, which is not atomic.";
        for (open.add(new Deleted(type, Set.of(id))); !open.isEmpty(); ) {
            Deleted parents = open.remove();
            for (Reference reference : catalog.fromChildren(parents.type)) {
                if (reference.onDelete() != OnDelete.RESTRICT) {
                    apply(reference, parents.ids);
                }
            }
        }
        attempt.writes.remedy = WriteSteps.DEFAULT_REMEDY;
    }

    /** The rows lack the attempt's own writes, so each record's present value decides. */
    private void apply(Reference reference, Set<String> parentIds) {
        Set<String> candidates = new LinkedHashSet<>();
        reference.prefixesOf(parentIds).forEach(prefixes -> addChildren(reference, prefixes, candidates));
        Set<String> deleted = new LinkedHashSet<>();
        attempt.withWritten(reference.child(), candidates).forEach((id, child) -> {
            if (Collections.disjoint(parentIds, reference.parentsOf(child))) {
                return;
            } else if (reference.onDelete() == OnDelete.CLEAR) {
                attempt.replace(recordsOf(reference), id, reference.cleared(child, parentIds));
            } else {
                attempt.remove(recordsOf(reference), id);
                deleted.add(id);
            }
        });
        if (!deleted.isEmpty()) {
            open.add(new Deleted(reference.child(), deleted));
        }
    }

    private static EntityTypeKey<RecordCommand<Object>> recordsOf(Reference reference) {
        return new EntityTypeKey<>(reference.child().name());
    }

    private void addChildren(Reference reference, List<Key> prefixes, Set<String> ids) {
        ViewQuery<?> all = attempt.query(reference.view());
        List<? extends ViewRow<?>> rows = reads.rows(all.prefixes(prefixes), OptionalInt.of(ViewQuery.MAX_PAGE_ROWS));
        rows.forEach(row -> ids.add(row.entityId()));
        attempt.writes.requireRoom(ids.size(), "writes"); // Each has had a write, or needs one.
        if (rows.size() == ViewQuery.MAX_PAGE_ROWS && prefixes.size() > 1) { // A child may have many of these parents.
            addChildren(reference, prefixes.subList(0, prefixes.size() / 2), ids);
            addChildren(reference, prefixes.subList(prefixes.size() / 2, prefixes.size()), ids);
        }
    }
}
