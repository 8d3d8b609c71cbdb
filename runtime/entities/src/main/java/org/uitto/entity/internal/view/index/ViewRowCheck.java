package org.uitto.entity.internal.view.index;

import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.RecordChange;
import org.uitto.entity.internal.view.EntityRows;
import org.uitto.kryo.RestingValue;
import org.uitto.kryo.StoredValue;
import org.uitto.log.ProtocolVersion;

/** Checks the rows that a command leads to, on the leader. */
public final class ViewRowCheck {
    /** More rows of one entity disable the view on a node of Uitto 0.5. */
    private static final int MAX_ROWS_IN_FIFTH_VERSION = 100;

    private ViewRowCheck() {}

    /** Throws an {@link IllegalArgumentException} if a command would disable a working view, or take its entity's rows beyond a limit. */
    public static void requireValidRows(EntityTable before, EntityTable after) {
        RecordChange change = after.lastChange();
        if (change != null
                && change.record != null
                && !change.equals(before.lastChange())
                && ViewIndex.of(change).context.hasFifthVersion()) {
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
            if (index.context.protocolVersion().getAsInt() < ProtocolVersion.SIXTH
                    && own.countIn(view.keys) > MAX_ROWS_IN_FIFTH_VERSION
                    && rowsIn(index, before, id).countIn(view.keys) <= MAX_ROWS_IN_FIFTH_VERSION) {
                throw new IllegalArgumentException("Nothing was persisted, because entity \"" + id
                        + "\" would have more than " + MAX_ROWS_IN_FIFTH_VERSION + " rows in " + view.view + ", which "
                        + ViewIndex.needsUpgrade(ProtocolVersion.SIXTH) + ".");
            }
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
