package org.uitto.entity.internal.view.index;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.Key;
import org.uitto.entity.internal.storage.DiskStore;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.RecordChange;
import org.uitto.entity.internal.table.Reference;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.replicated.internal.machine.TemporaryRejectionException;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;

/** Reads the index of a reference in a leader's uncommitted state, which spares deserializing the children. Used on the replica's thread. */
public final class ReferenceRows {
    public final Reference reference;
    private final ViewKeys keys;

    public ReferenceRows(Reference reference) {
        this.reference = reference;
        this.keys = ViewKeys.of(reference.view());
    }

    /** Returns the ids of a child's parents; null if its rows cannot be computed. */
    public @Nullable List<String> parentsOf(EntityTable children, String id, EntityRecord child) {
        ViewIndex index = ViewIndex.of(Objects.requireNonNull(children.lastChange()));
        List<String> parents = new ArrayList<>(1);
        for (byte[] row : child.viewRows(id, index.functions).keys()) {
            if (!keys.contains(row)) {
                continue;
            } else if (ViewKeys.isFailure(row)) {
                return null;
            }
            Key key = ViewKeys.keyOf(RowSource.positionOf(row));
            reference.requireFindable(key);
            String parent = Reference.parentIn(key);
            if (parent != null) {
                parents.add(parent);
            }
        }
        return parents;
    }

    /** Returns one child of a parent. Rejects the command while the index may lack one. It blocks with the disk store. */
    public Optional<String> findChild(EntityTable children, String parentId) {
        Optional<Key> prefix = reference.prefixOf(parentId);
        if (children.count() == 0 || prefix.isEmpty()) {
            return Optional.empty();
        }
        RecordChange last = Objects.requireNonNull(children.lastChange());
        ViewIndex index = ViewIndex.of(last);
        ViewState view = ViewIndex.find(
                        index.views, reference.view().name(), reference.view().version())
                .orElseThrow();
        Rejection refusal = index.refusalOf(view, false);
        if (refusal != null) {
            throw unavailable(refusal.code(), refusal.message());
        }
        ViewRows recent = index.uncommitted.after(last);
        DiskStore store = index.store;
        return store == null
                ? find(
                        index,
                        view,
                        new RowSource(index.key, children.rangeOrAll(), recent, true, null, null),
                        prefix.get())
                : store.readOnReplica(stored -> find(
                        index,
                        view,
                        new RowSource(index.key, children.rangeOrAll(), recent, false, stored, store.codec),
                        prefix.get()));
    }

    private Optional<String> find(ViewIndex index, ViewState view, RowSource rows, Key prefix) {
        if (view.mayHaveFailures() || index.uncommitted.mayHaveFailures()) {
            view.findFailure(rows, index.functions.codec()).ifPresent(failure -> {
                throw unavailable(ErrorCode.VIEW_DISABLED, "The " + view.view + " " + failure + ".");
            });
        }
        byte[] from = keys.key(ViewKeys.Kind.ROW, prefix.toBytes());
        List<String> found = new ArrayList<>(1);
        rows.visit(from, ViewKeys.concat(from, ViewRange.AFTER_ALL), false, false, row -> {
            if (row.isCurrent()) {
                found.add(ViewKeys.entityIdOf(row.position(), 0));
            }
            return found.isEmpty();
        });
        return found.stream().findFirst();
    }

    private TemporaryRejectionException unavailable(ErrorCode code, String reason) {
        return new TemporaryRejectionException(
                code, "Nothing was deleted, because the reference " + reference + " cannot be checked. " + reason);
    }
}
