package org.uitto.entity.internal.view.index;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.storage.RecordChange;
import org.uitto.entity.internal.view.EntityRows;
import org.uitto.entity.internal.view.ViewKeys;

/**
 * The rows on the heap after the uncommitted changes of a leader, for the queries of procedures. The rows are a
 * persistent tree, so the committed ones stay unchanged. The last result is kept until its changes are committed, and
 * each query adds only the later ones. With the heap store, each result is also left on its {@link RecordChange}, so
 * that the commit need not insert those rows again. Belongs to the replica's thread, unless a method says otherwise.
 */
@SuppressWarnings("ReferenceEquality") // A link stands for one version of the state.
final class UncommittedRows {
    private final ViewIndex index;

    /** The uncommitted change up to which {@link #rows} is complete; null if nothing is kept. */
    private @Nullable RecordChange last;

    private ViewRows rows = ViewRows.EMPTY;
    private volatile boolean mayHaveFailures;

    UncommittedRows(ViewIndex index) {
        this.index = index;
    }

    /** Returns the rows of the state whose last change is {@code change}. */
    ViewRows after(RecordChange change) {
        if (change.previous == null) {
            return index.committedRows().get();
        } else if (change == last) {
            return rows;
        }
        RecordChange start = change;
        while (start != last && start.previous != null) {
            start = start.previous;
        }
        if (start != last) {
            forget();
            rows = index.committedRows().get();
        }
        ViewRows.Editor editor = new ViewRows.Editor(rows, index.store != null);
        Set<String> seen = new HashSet<>();
        for (RecordChange link = change; link != start && link != null; link = link.previous) {
            if (seen.add(link.entityId)) {
                add(link, editor);
            }
        }
        last = change;
        rows = editor.result();
        // The commit must count failure rows, and omit the entities of other slices.
        if (index.store == null
                && !mayHaveFailures
                && index.committed().rangeOrAll().isWhole()) {
            change.viewRows = rows;
        }
        return rows;
    }

    private void add(RecordChange change, ViewRows.Editor editor) {
        String id = change.entityId;
        EntityRows own = change.record == null ? EntityRows.NONE : change.record.viewRows(id, index.functions);
        for (byte[] key : own.keys()) {
            if (ViewKeys.isFailure(key)) {
                mayHaveFailures = true;
            }
        }
        editor.put(index.key.sliceOf(id), id, own);
    }

    /** Keeps the rows only while they are ahead of the committed ones, whose last change is {@code committed}. */
    void onCommitted(RecordChange committed) {
        RecordChange start = last;
        while (start != null && start.previous != null) {
            start = start.previous;
        }
        if (last != null && (start != committed || last == committed)) {
            forget();
        }
    }

    /** Called when the committed rows have changed without a change of the state. */
    void forget() {
        for (RecordChange link = last; link != null; link = link.previous) {
            link.viewRows = null;
        }
        last = null;
        rows = ViewRows.EMPTY;
        mayHaveFailures = false;
    }

    /** Thread-safe. */
    boolean mayHaveFailures() {
        return mayHaveFailures;
    }
}
