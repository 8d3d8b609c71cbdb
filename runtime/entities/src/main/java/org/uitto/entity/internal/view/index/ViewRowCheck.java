package org.uitto.entity.internal.view.index;

import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.RecordChange;
import org.uitto.entity.internal.view.EntityRows;
import org.uitto.kryo.RestingValue;
import org.uitto.kryo.StoredValue;

/** Checks the rows that a command leads to, on the leader. */
public final class ViewRowCheck {

    private ViewRowCheck() {}

    /** Throws an {@link IllegalArgumentException} if a command would disable a working view, or take its entity's rows beyond a limit. */
    public static void requireValidRows(EntityTable before, EntityTable after) {
        RecordChange change = after.lastChange();
        if (change != null && change.record != null && !change.equals(before.lastChange())) {
            requireValidRows(ViewIndex.of(change), before, change.entityId, change.record);
        }
    }

    /** An entity that had the same fault before the command keeps working. */
    private static void requireValidRows(ViewIndex index, EntityTable before, String id, EntityRecord record) {
        EntityRows own = record.viewRows(id, index.functions);
        if (own.exceededLimit() != null && rowsIn(index, before, id).exceededLimit() == null) {
            throw new IllegalArgumentException("Nothing was persisted, because " + own.exceededLimit() + ".");
        }
        for (ViewState view : index.views) {
            RestingValue failure = own.failureIn(view.keys);
            if (failure != null
                    && index.isWorking(view)
                    && rowsIn(index, before, id).failureIn(view.keys) == null) {
                throw new IllegalArgumentException(
                        "Nothing was persisted, because " + view.view + " cannot compute the new rows of entity \"" + id
                                + "\": " + ViewState.reasonIn(StoredValue.of(failure), index.functions.codec())
                                + ". Correct the command, or the view's function.");
            }
        }
    }

    private static EntityRows rowsIn(ViewIndex index, EntityTable table, String id) {
        EntityRecord record = table.find(index.key.sliceOf(id), id);
        return record == null ? EntityRows.NONE : record.viewRows(id, index.functions);
    }
}
