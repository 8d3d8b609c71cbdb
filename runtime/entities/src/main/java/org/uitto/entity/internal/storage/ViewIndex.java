package org.uitto.entity.internal.storage;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.internal.view.EntityRows;
import org.uitto.entity.internal.view.ViewFunctions;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.entity.internal.view.ViewRequest;
import org.uitto.replicated.ViewStatus;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;

/**
 * The views of one replica, from a snapshot until another is restored. They follow the committed state, and are no part of it. Belongs to
 * the replica's thread.
 */
public final class ViewIndex {
    private static final Logger LOG = LoggerFactory.getLogger(ViewIndex.class);
    private static final String NEEDS_UPGRADE =
            "needs protocol version 5. Update all nodes, then run \"uitto upgrade\"";

    /** The rows of the heap store at the cut of a split, for the new group. */
    private record Handover(SliceRange slices, ViewRows rows, int builtSlices) {}

    private final EntityTypeKey<?> key;
    private final ViewFunctions functions;
    private final StateMachineContext context;
    private final StateStore.Setup setup;
    private final @Nullable DiskStore store;
    private final List<ViewState> views;

    /** Null until the group has protocol version 5, and after {@link #close}. */
    private @Nullable ViewBuilder builder;

    private EntityTable committed = EntityTable.NONE;

    /** The rows of the heap store. */
    private ViewRows rows = ViewRows.EMPTY;

    private UnwrittenRows unwritten;
    private @Nullable Handover inherited;
    private volatile @Nullable Handover handover;
    private long trimmedBy = -1;
    private boolean isSearching;
    private boolean isSearchDue = true;

    ViewIndex(
            EntityTypeKey<?> key,
            ViewFunctions functions,
            StateMachineContext context,
            StateStore.Setup setup,
            EntityTable initial) {
        this.key = key;
        this.functions = functions;
        this.context = context;
        this.setup = setup;
        this.unwritten = new UnwrittenRows(key);
        this.store = initial.isOnDisk() ? initial.disk().store() : null;
        this.views =
                store == null ? functions.views().stream().map(ViewState::new).toList() : store.views.states();
        this.inherited = initial.lastChange() == null ? null : initial.lastChange().index.handover;
    }

    /** Catches up with the committed state. */
    void onCommitted(EntityTable table) {
        boolean isCut = !table.rangeOrAll().equals(committed.rangeOrAll());
        committed = table;
        consumeChanges();
        if (builder == null && context.hasFifthVersion()) {
            start();
        } else if (builder == null) {
            return;
        } else if (isCut && store == null) {
            EntityTable moved = table.splitState().handover();
            handover = moved == null ? null : new Handover(moved.rangeOrAll(), rows, views.get(0).builtSlices);
            rows = rows.only(table.rangeOrAll());
        } else if (handover != null && table.splitState().handover() == null) {
            handover = null;
        }
        if (store != null && table.disk().indexes().trimmedBy() > trimmedBy) {
            trimmedBy = table.disk().indexes().trimmedBy();
            unwritten = new UnwrittenRows(key);
            for (int slice = 0; slice < EntityTypeKey.SLICES; slice++) {
                table.disk().changesIn(slice).forEach((id, change) -> put(id, change.record));
            }
        }
        isSearchDue |= isCut;
        searchFailures();
    }

    private void consumeChanges() {
        Set<String> seen = new HashSet<>();
        RecordChange change = Objects.requireNonNull(committed.lastChange());
        for (RecordChange previous = change.previous; previous != null; previous = change.previous) {
            if (builder == null) {
                inherited =
                        null; // These rows lack the change. A new group may get protocol version 5 after its parent.
            } else if (seen.add(change.entityId)) {
                put(change.entityId, change.record);
            }
            change.previous = null;
            change.record = null;
            change = previous;
        }
    }

    private void start() {
        if (inherited != null && inherited.slices.equals(committed.rangeOrAll())) {
            rows = inherited.rows.only(inherited.slices);
            int builtSlices = inherited.builtSlices;
            views.forEach(view -> view.builtSlices = builtSlices);
        }
        inherited = null;
        builder = new ViewBuilder(this, views, context.system(), setup);
        builder.start(store);
    }

    EntityTable committed() {
        return committed;
    }

    /** Replaces the rows of an entity by those of its committed record. */
    void put(String entityId, @Nullable EntityRecord record) {
        EntityRows own = record == null ? EntityRows.NONE : record.viewRows(entityId, functions);
        if (store == null) {
            rows = rows.with(key.sliceOf(entityId), entityId, own, false);
        } else {
            unwritten.put(entityId, own);
        }
        for (byte[] rowKey : own.keys()) {
            if (ViewKeys.isFailure(rowKey)) {
                views.stream()
                        .filter(view -> view.keys.contains(rowKey))
                        .forEach(view -> view.failureCount.incrementAndGet());
            }
        }
        isSearchDue = true;
    }

    /** Called after a step of the builder, which may have changed the stored rows. */
    void onStep() {
        isSearchDue = true;
    }

    /** Updates the failures that the status shows. A query does not rely on them. */
    private void searchFailures() {
        if (!isSearchDue || isSearching) {
            return;
        }
        isSearchDue = false;
        if (views.stream().noneMatch(ViewState::mayHaveFailures)) {
            return;
        }
        long[] counts =
                views.stream().mapToLong(view -> view.failureCount.get()).toArray();
        CompletableFuture<?> search = read(committed.rangeOrAll(), source -> {
            for (int i = 0; i < counts.length; i++) {
                search(views.get(i), counts[i], source);
            }
            return true;
        });
        if (store != null) {
            isSearching = true;
            var unused = search.thenRun(() -> setup.replica().execute(() -> isSearching = false));
        }
    }

    private void search(ViewState view, long failureCount, ViewScan.Source source) {
        String found = view.findFailure(source, functions.codec()).orElse(null);
        if (found == null) {
            view.cleanCount = failureCount;
        } else if (view.failure == null) {
            LOG.error("In {}, {} {}. See UittoViewFailed in docs/operate/runbook.md.", setup.group(), view.view, found);
        }
        view.failure = found;
    }

    private <T> CompletableFuture<T> read(SliceRange slices, Function<ViewScan.Source, T> query) {
        DiskStore disk = store;
        if (disk == null) {
            return completedFuture(query.apply(new ViewScan.Source(key, slices, rows, null, null)));
        }
        Supplier<ViewRows> recent = unwritten.snapshot();
        return disk.query(stored -> query.apply(new ViewScan.Source(key, slices, recent.get(), stored, disk.codec)));
    }

    /**
     * Serves a request from the committed state.
     *
     * @return the reply or a {@link Rejection}; on another thread with the disk store
     */
    public static CompletionStage<?> query(
            EntityTypeKey<?> key, EntityTable table, SliceRange slices, ViewRequest<?> request) {
        ViewIndex index = table.lastChange() == null ? null : table.lastChange().index;
        List<ViewState> all = index == null ? List.of() : index.views;
        Optional<ViewState> found = all.stream()
                .filter(each -> each.view.name().equals(request.name())
                        && (request.version() == ViewRequest.LATEST || each.view.version() == request.version()))
                .max(Comparator.comparingInt(each -> each.view.version()));
        if (index == null || found.isEmpty()) {
            return completedFuture(new Rejection(
                    ErrorCode.VIEW_UNAVAILABLE,
                    "The nodes of " + slices.groupOf(key) + " do not have view " + request.name()
                            + (request.version() == ViewRequest.LATEST ? "" : " (version " + request.version() + ")")
                            + ". Pass it to Entity.withViews on each node. One of them has: "
                            + all.stream().map(each -> each.view).toList()));
        }
        index.onCommitted(table);
        return index.query(found.get(), slices, request);
    }

    private CompletionStage<?> query(ViewState view, SliceRange slices, ViewRequest<?> request) {
        // The version advances on another thread. Only with a builder do the rows have all committed changes.
        if (builder == null && (!setup.isVersionKnown().getAsBoolean() || context.hasFifthVersion())) {
            return completedFuture(refusal(ErrorCode.VIEW_BUILDING, view.view + " waits until its replica has joined"));
        } else if (builder == null) {
            // A replica without a state may not have received the group's version yet.
            ErrorCode code = committed.range() == null ? ErrorCode.VIEW_UNAVAILABLE : ErrorCode.VIEW_NEEDS_UPGRADE;
            return completedFuture(refusal(code, view.view + " " + NEEDS_UPGRADE));
        } else if (view.hasDifference()) {
            return completedFuture(changed(view));
        } else if (!view.isReady) {
            ErrorCode code = view.failure == null ? ErrorCode.VIEW_BUILDING : ErrorCode.VIEW_UNAVAILABLE;
            return completedFuture(refusal(code, statusOf(view).text()));
        }
        boolean mayHaveFailures = view.mayHaveFailures();
        return this.<Object>read(slices, source -> {
            if (view.hasDifference()) { // The check of the stored rows runs meanwhile.
                return changed(view);
            } else if (!view.isReady) {
                return refusal(ErrorCode.VIEW_BUILDING, view.view + " is being built");
            }
            Optional<String> failure = mayHaveFailures || view.mayHaveFailures()
                    ? view.findFailure(source, functions.codec())
                    : Optional.empty();
            Object reply = failure.isPresent()
                    ? refusal(ErrorCode.VIEW_UNAVAILABLE, view.view + " " + failure.get())
                    : ViewScan.run(
                            source,
                            view.view.version(),
                            view.keys.key(ViewKeys.Kind.ROW, request.from()),
                            view.keys.key(ViewKeys.Kind.ROW, request.until()),
                            request.isDescending(),
                            Math.max(0, Math.min(request.limit(), ViewQuery.MAX_PAGE_ROWS)));
            // A split may have ended while the scan waited for its thread.
            return store == null || store.views.hasRowsOf(slices)
                    ? reply
                    : slices.moved(key).rejection();
        });
    }

    private Rejection changed(ViewState view) {
        return refusal(
                ErrorCode.VIEW_CHANGED, view.view + " " + view.difference().orElse("has changed"));
    }

    private Rejection refusal(ErrorCode code, String text) {
        return new Rejection(code, "In " + setup.group() + ", " + text + ".");
    }

    /** Throws an {@link IllegalArgumentException} if a command has taken the rows of its entity beyond a limit. */
    public static void requireWithinLimits(EntityTable before, EntityTable after) {
        RecordChange change = after.lastChange();
        if (change == null || change.record == null || change.equals(before.lastChange())) {
            return;
        }
        ViewIndex index = change.index;
        String id = change.entityId;
        String exceeded = change.record.viewRows(id, index.functions).exceededLimit();
        if (exceeded != null && index.context.hasFifthVersion()) {
            // An entity that was beyond the limit when the view was added keeps working.
            EntityRecord earlier = before.find(index.key.sliceOf(id), id);
            if (earlier == null || earlier.viewRows(id, index.functions).exceededLimit() == null) {
                throw new IllegalArgumentException("Nothing was persisted, because " + exceeded + ".");
            }
        }
    }

    /** Returns the approximate size of the rows of a record in the views of {@code table}. */
    public static int rowBytes(EntityTable table, String entityId, @Nullable EntityRecord record) {
        RecordChange change = table.lastChange();
        return change == null || record == null
                ? 0
                : record.viewRows(entityId, change.index.functions).heapBytes();
    }

    /** Disables each view whose {@link ViewChecksums} differ. */
    void compare(byte[] own, byte[] other, String source) {
        List<ViewKeys> differing = ViewChecksums.differing(own, other);
        views.stream().filter(view -> differing.contains(view.keys)).forEach(view -> view.onDifference(source));
    }

    void forgetDifferences(String source) {
        views.forEach(view -> view.forgetDifference(source));
    }

    List<ViewStatus> statuses() {
        return views.stream().map(this::statusOf).toList();
    }

    private ViewStatus statusOf(ViewState view) {
        SliceRange slices = committed.rangeOrAll();
        int doneSlices = view.checkedSlices < 0 ? view.builtSlices : view.checkedSlices;
        int percent = 100 * (doneSlices - slices.firstSlice()) / (slices.endSlice() - slices.firstSlice());
        ViewBuilder running = builder;
        return new ViewStatus(
                key.name(),
                view.view.name(),
                view.view.version(),
                running != null && view.isReady ? 100 : Math.max(0, Math.min(99, percent)),
                running == null
                        ? Optional.of(NEEDS_UPGRADE)
                                .filter(text -> committed.range() != null
                                        && setup.isVersionKnown().getAsBoolean()
                                        && !context.hasFifthVersion())
                        : Optional.ofNullable(view.failure)
                                .or(() -> running.shortage().filter(text -> !view.isReady))
                                .or(view::difference));
    }

    /** Stops building, and releases the rows. */
    void close() {
        if (builder != null) {
            builder.stop();
        }
        builder = null;
        committed = EntityTable.NONE;
        rows = ViewRows.EMPTY;
        unwritten = new UnwrittenRows(key);
        trimmedBy = -1;
        if (store == null) {
            for (ViewState view : views) {
                view.isReady = false;
                view.builtSlices = 0;
            }
        }
    }
}
