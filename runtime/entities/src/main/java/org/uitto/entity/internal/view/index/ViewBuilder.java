package org.uitto.entity.internal.view.index;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.ReplicaScheduler;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.storage.DiskStore;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.memory.HeapMonitor;

/** Computes the rows of a replica's existing entities, slice by slice, in steps between which commands run. Belongs to the replica's thread. */
final class ViewBuilder {
    private static final int HEAP_ENTITIES_PER_STEP = 200;

    /** This many rows count as a further entity. */
    private static final int ROWS_PER_ENTITY = 20;

    private static final Duration SHORTAGE_PAUSE = Duration.ofSeconds(5);

    /** The disk store keeps its progress only in snapshots. It takes one at this interval, and at the end unless that was near. */
    private static final int STEPS_PER_SNAPSHOT = 1_000;

    private static final int MIN_STEPS_FOR_SNAPSHOT = 10;

    private final ViewIndex index;
    private final List<ViewState> views;
    private final ActorSystem<?> system;
    private final StateStore.Setup setup;
    private @Nullable Iterator<Map.Entry<String, EntityRecord>> restOfSlice;
    private Optional<String> shortage = Optional.empty();
    private int stepCount;
    private boolean isStopped;

    ViewBuilder(ViewIndex index, List<ViewState> views, ActorSystem<?> system, StateStore.Setup setup) {
        this.index = index;
        this.views = views;
        this.system = system;
        this.setup = setup;
    }

    /** @param store null for the heap store */
    void start(@Nullable DiskStore store) {
        if (store == null) {
            stepOnHeap();
        } else {
            store.submit(StoredViews.of(store)::start, () -> afterStep(store));
        }
    }

    void stop() {
        isStopped = true;
    }

    boolean isStopped() {
        return isStopped;
    }

    /** Returns why the building is paused, if it is. */
    Optional<String> shortage() {
        return shortage;
    }

    private void stepOnHeap() {
        if (isStopped) {
            return;
        }
        EntityTable table = index.committed();
        int slice = Math.max(views.getFirst().builtSlices, table.rangeOrAll().firstSlice());
        int endSlice = table.count() == 0 ? 0 : table.rangeOrAll().endSlice();
        shortage = Optional.of("is not built, because the heap is full; see UittoMemoryLimit")
                .filter(_ -> HeapMonitor.get(system).isCritical());
        for (int left = shortage.isPresent() ? 0 : HEAP_ENTITIES_PER_STEP; left > 0 && slice < endSlice; ) {
            restOfSlice = restOfSlice == null ? table.entitiesIn(slice).iterator() : restOfSlice;
            if (restOfSlice.hasNext()) {
                String id = restOfSlice.next().getKey();
                left -= 1 + index.put(id, table.find(slice, id)) / ROWS_PER_ENTITY;
            } else {
                restOfSlice = null;
                slice++;
            }
        }
        stepCount++;
        boolean hasNewView = views.stream().anyMatch(view -> !view.wasBuilt);
        for (ViewState view : views) {
            view.isReady = slice >= endSlice;
            view.wasBuilt |= view.isReady;
            view.builtSlices = view.isReady ? EntityTypeKey.SLICES : slice;
        }
        if (slice >= endSlice) {
            restOfSlice = null;
            if (hasNewView && stepCount >= MIN_STEPS_FOR_SNAPSHOT) {
                setup.requestSnapshot().run(); // It names the view, so that the next start waits for it.
            }
        } else if (shortage.isPresent()) {
            after(SHORTAGE_PAUSE, this::stepOnHeap);
        } else {
            setup.replica().execute(this::stepOnHeap);
        }
    }

    private void afterStep(DiskStore store) {
        if (isStopped || store.copy.isClosed()) {
            return;
        }
        index.onStep();
        boolean isBuilding = views.stream().anyMatch(view -> view.builtSlices < EntityTypeKey.SLICES);
        boolean isReady = views.stream().allMatch(view -> view.isReady);
        if (isReady ? stepCount >= MIN_STEPS_FOR_SNAPSHOT : isBuilding && stepCount >= STEPS_PER_SNAPSHOT) {
            stepCount = 0;
            setup.requestSnapshot().run();
        }
        // A check writes little, so it needs no free space.
        boolean isChecking = views.stream().anyMatch(view -> !view.isReady && view.builtSlices == EntityTypeKey.SLICES);
        shortage = setup.stores()
                .provider()
                .diskShortage()
                .filter(_ -> isBuilding && !isChecking)
                .map(_ -> "is not built, because the disk is nearly full; see UittoStoreDiskFull");
        if (shortage.isPresent()) {
            after(SHORTAGE_PAUSE, () -> afterStep(store));
        } else if (views.stream().anyMatch(view -> !view.isChecked)) {
            // A snapshot after a check records the code, which spares the next start the wait.
            stepCount += isReady || (isChecking && !store.runsClassPath()) ? 0 : 1;
            store.submit(StoredViews.of(store)::step, () -> afterStep(store));
        }
    }

    /** Runs a task on the replica's thread after a delay. */
    void after(Duration delay, Runnable task) {
        ReplicaScheduler.scheduleOnce(system, delay, () -> setup.replica().execute(task));
    }
}
