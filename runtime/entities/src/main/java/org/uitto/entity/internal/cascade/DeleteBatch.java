package org.uitto.entity.internal.cascade;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.References.OnDelete;
import org.uitto.entity.ViewRow;
import org.uitto.entity.internal.table.Reference;
import org.uitto.entity.internal.table.TableCatalog;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Writes;

/**
 * Deletes as many of the next groups of a {@link DeletionPlan} as fit into a transaction, and returns their number. If
 * the first has too many children outside of the plan, it removes some of these instead. A repeat is harmless.
 *
 * @param groups each has positions in {@code records}
 * @param maxWrites about how many records it changes, apart from the first group
 */
public record DeleteBatch(List<Planned> records, List<List<Integer>> groups, int maxWrites)
        implements Procedure<Integer> {
    /** The result if a record has got another parent since the plan was made. Nothing is deleted then. */
    static final int OUTDATED = -1;

    /** The limit of its own reads and writes. The rest is left for the cascades to children that are newer than the plan. */
    static final int MAX_STEPS = Writes.MAX_STEPS / 2;

    /**
     * A record to delete, or one of its ancestors.
     *
     * @param cause the {@linkplain Reference#constraintName reference} that must still lead to its parent
     * @param parent the position of that; negative if it is not to be checked
     */
    public record Planned(String type, String id, String cause, int parent) {
        EntityTypeKey<RecordCommand<Object>> key() {
            return new EntityTypeKey<>(type);
        }
    }

    /** The first children of one reference that are not in the plan. */
    private record Children(Reference reference, String parentId, List<String> ids) {}

    /** Returns the reads of the deletion of one record: itself, and the children of each reference here and in its cascade. */
    static int readsOf(TableCatalog catalog, EntityTypeKey<?> type) {
        return 1 + 2 * catalog.fromChildren(type).size();
    }

    /** All reads precede the writes, which a query could not see. */
    @Override
    public Integer run(Transaction tx) {
        TableCatalog catalog = ((TableCatalog.Provider) tx).catalog();
        Set<Integer> confirmed = new HashSet<>();
        List<Planned> due = new ArrayList<>();
        int room = maxWrites + groups.getFirst().size();
        int groupCount = 0;
        for (List<Integer> group : groups) {
            List<Planned> members = new ArrayList<>();
            List<Children> children = new ArrayList<>();
            for (int position : group) {
                Planned member = records.get(position);
                if (tx.get(member.key(), member.id).isEmpty()) {
                    continue;
                } else if (!isStillReached(tx, catalog, position, confirmed)) {
                    return OUTDATED;
                }
                members.add(member);
                room--;
                for (Reference reference : catalog.fromChildren(member.key())) {
                    if (room > 0 && DeletionPlan.needsNoOrder(catalog, reference)) {
                        children.add(childrenOf(tx, reference, member.id, room));
                        room -= children.getLast().ids.size();
                    }
                }
            }
            if (room <= 0 && groupCount > 0) {
                break;
            } else if (room <= 0 && children.stream().anyMatch(some -> !some.ids.isEmpty())) {
                children.forEach(some -> remove(tx, some));
                return 0;
            }
            due.addAll(members);
            groupCount++;
        }
        due.forEach(member -> tx.delete(member.key(), member.id));
        return groupCount;
    }

    private boolean isStillReached(Transaction tx, TableCatalog catalog, int first, Set<Integer> confirmed) {
        for (int position = first; position >= 0 && confirmed.add(position); ) {
            Planned planned = records.get(position);
            Optional<Object> value = tx.get(planned.key(), planned.id);
            if (value.isEmpty()
                    || (planned.parent >= 0
                            && catalog.toParents(planned.key()).stream()
                                    .noneMatch(reference -> reference.onDelete() == OnDelete.CASCADE
                                            && reference.constraintName().equals(planned.cause)
                                            && reference
                                                    .parentsOf(value.get())
                                                    .contains(records.get(planned.parent).id)))) {
                return false;
            }
            position = planned.parent;
        }
        return true;
    }

    private static Children childrenOf(Transaction tx, Reference reference, String parentId, int limit) {
        List<Key> prefix = reference.prefixOf(parentId).stream().toList();
        return new Children(
                reference,
                parentId,
                tx.rows(tx.query(reference.view()).prefixes(prefix), limit).stream()
                        .map(ViewRow::entityId)
                        .toList());
    }

    private static void remove(Transaction tx, Children children) {
        Reference reference = children.reference;
        EntityTypeKey<RecordCommand<Object>> type =
                new EntityTypeKey<>(reference.child().name());
        for (String id : children.ids) {
            if (reference.onDelete() == OnDelete.CASCADE) {
                tx.delete(type, id);
            } else {
                var _ = tx.update(type, id, child -> reference.cleared(child, Set.of(children.parentId)));
            }
        }
    }
}
