package org.uitto.entity.internal.view.index;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.storage.DiskStore;
import org.uitto.entity.internal.storage.DiskViews;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.view.EntityRows;
import org.uitto.entity.internal.view.ViewFunctions;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.store.internal.KeyValueStore;

/**
 * The views in a {@link DiskStore}. Their rows are written together with the entities, so each checkpoint has matching ones. Blocks, and
 * is used only by the tasks of the working copy unless a method says otherwise.
 */
final class StoredViews implements DiskViews {
    private static final byte[] ALL_KEYS = {KeyValueStore.SHARED};

    private final DiskStore store;
    private final ViewFunctions functions;
    private final List<StoredView> defined;

    /** The views that writes maintain.  */
    private final List<StoredView> maintained = new ArrayList<>();

    private final List<StoredView.Update> updates = new ArrayList<>();

    /** The slices that remain after the last clip; null before the first. */
    private volatile @Nullable SliceRange extent;

    private boolean isSweepDue;

    StoredViews(DiskStore store, ViewFunctions functions) {
        this.store = store;
        this.functions = functions;
        this.defined = functions.views().stream()
                .map(view -> new StoredView(new ViewState(view), store, functions))
                .toList();
    }

    static StoredViews of(DiskStore store) {
        return (StoredViews) store.views;
    }

    /** Thread-safe. */
    List<ViewState> states() {
        return defined.stream().map(view -> view.state).toList();
    }

    @Override
    public void open() {
        Map<ViewKeys, byte[]> stored = new LinkedHashMap<>();
        store.copy.read(view -> {
            view.scan(ALL_KEYS, ViewKeys.concat(ALL_KEYS, (byte) (ViewKeys.PROGRESS + 1)), (key, value) -> {
                stored.put(ViewKeys.ofKey(key), value);
                return true;
            });
            return stored;
        });
        for (StoredView view : defined) {
            byte[] progress = stored.remove(view.state.keys);
            if (progress != null) {
                view.resume(progress);
                maintained.add(view);
            }
        }
        for (ViewKeys removed : stored.keySet()) {
            store.copy.deleteRange(removed.key(ViewKeys.Kind.ENTITY), removed.key(ViewKeys.Kind.END));
            store.copy.write(batch -> batch.delete(removed.progressKey()));
            store.copy.purgeLater(ALL_KEYS);
        }
    }

    @Override
    public void inheritFrom(DiskStore parent) {
        for (int i = 0; i < defined.size(); i++) {
            defined.get(i).state.isChecked = of(parent).defined.get(i).state.isChecked;
        }
    }

    /** Adds the views that the store does not have yet. */
    void start() {
        for (StoredView view : defined) {
            if (!maintained.contains(view)) {
                maintained.add(view);
                view.step();
            }
        }
    }

    /** Continues the pass of one view, preferring those that queries wait for, and among them those that only need a check. */
    void step() {
        maintained.stream()
                .filter(view -> !view.state.isChecked)
                .max(Comparator.<StoredView, Boolean>comparing(view -> !view.state.isReady)
                        .thenComparingInt(view -> view.state.builtSlices))
                .ifPresent(StoredView::step);
    }

    /** See {@link StoredView#retry}. */
    boolean retry(ViewState view, List<String> entityIds, BiFunction<String, EntityRecord, EntityRows> rowsOf) {
        return maintained.stream().anyMatch(each -> each.state.equals(view) && each.retry(entityIds, rowsOf));
    }

    @Override
    public void add(int slice, String entityId, @Nullable EntityRecord record) {
        if (!maintained.isEmpty()) {
            EntityRows rows = record == null ? EntityRows.NONE : record.viewRows(entityId, functions);
            updates.add(new StoredView.Update(slice, entityId, rows));
        }
    }

    @Override
    public void write(KeyValueStore.Batch batch) {
        for (StoredView view : maintained) {
            view.write(updates, batch);
            batch.put(view.state.keys.progressKey(), view.progress());
        }
        updates.clear();
    }

    @Override
    public void onWritten() {
        maintained.forEach(StoredView::onWritten);
    }

    @Override
    public void purgeLater() {
        maintained.forEach(view -> view.state.counts = null); // They hold keys.
        maintained.forEach(view -> view.state.seeks = null);
        if (!maintained.isEmpty()) {
            store.copy.purgeLater(ALL_KEYS);
        }
    }

    @Override
    public void onClipped(SliceRange kept) {
        extent = kept;
        isSweepDue = true;
    }

    /** Returns whether no row of these slices has been swept. Thread-safe. */
    boolean hasRowsOf(SliceRange slices) {
        SliceRange kept = extent;
        return kept == null || slices.endSlice() <= kept.endSlice();
    }

    @Override
    public void sweep() {
        SliceRange kept = extent;
        if (isSweepDue && kept != null) {
            maintained.forEach(view -> view.sweep(kept));
            purgeLater();
        }
        isSweepDue = false;
    }
}
