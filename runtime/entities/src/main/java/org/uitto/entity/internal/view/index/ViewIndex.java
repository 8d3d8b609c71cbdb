package org.uitto.entity.internal.view.index;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.live.ReadSetOwner;
import org.uitto.entity.internal.live.ReadSets;
import org.uitto.entity.internal.storage.DiskStore;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityStore;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.HeldRecords;
import org.uitto.entity.internal.storage.RecordChange;
import org.uitto.entity.internal.storage.StoredEntity;
import org.uitto.entity.internal.view.EntityRows;
import org.uitto.entity.internal.view.ExtendedViewRequest;
import org.uitto.entity.internal.view.ViewFunctions;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.entity.internal.view.ViewRequest;
import org.uitto.kryo.StoredValue;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.ViewStatus;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.store.internal.StoreView;

/**
 * The views of one replica, from a snapshot until another is restored. They follow the committed state, and are no part of it. Belongs to
 * the replica's thread.
 */
public final class ViewIndex implements ReadSetOwner {
    /** The rows of the heap store at the cut of a split, for the new group. */
    private record Handover(SliceRange slices, ViewRows rows, int builtSlices) {}

    final ViewFunctions functions;

    /** Null for the heap store. */
    final @Nullable DiskStore store;

    final EntityTypeKey<?> key;

    final StateMachineContext context;
    private final StateStore.Setup setup;
    private final EntityStore.Host host;
    final List<ViewState> views;
    private final StoredValue noValue;
    private final ServedRowCheck servedRows;
    private final ReadSets readSets;

    /** Null until the first committed state, and after {@link #close}. */
    private @Nullable ViewBuilder builder;

    private EntityTable committed = EntityTable.NONE;

    /** The rows of the heap store. */
    private volatile ViewRows rows = ViewRows.EMPTY;

    /** The same with their state, for other threads. */
    volatile ViewChecksums.Served served = ViewChecksums.Served.NONE;

    private volatile UnwrittenRows unwritten;
    final UncommittedRows uncommitted = new UncommittedRows(this);
    private @Nullable Handover inherited;
    private volatile @Nullable Handover handover;
    private long trimmedBy = -1;
    private List<ViewFailures> failures = List.of();
    private boolean haveRowsChanged;

    ViewIndex(
            EntityTypeKey<?> key,
            ViewFunctions functions,
            StateMachineContext context,
            EntityStore.Host host,
            EntityTable initial,
            ReadSets readSets) {
        this.readSets = readSets;
        this.key = key;
        this.functions = functions;
        this.context = context;
        this.setup = Objects.requireNonNull(context.storage());
        this.host = host;
        this.noValue = StoredValue.of(functions.valueOf(""));
        this.servedRows = new ServedRowCheck(this);
        this.unwritten = new UnwrittenRows(key);
        this.store = initial.isOnDisk() ? initial.disk().store() : null;
        this.views = store == null
                ? functions.views().stream().map(ViewState::new).toList()
                : StoredViews.of(store).states();
        this.inherited = initial.lastChange() == null ? null : of(initial.lastChange()).handover;
        if (initial.count() == 0) { // Without a snapshot, any view may be an earlier one.
            views.forEach(view -> view.wasBuilt = true);
        }
    }

    static ViewIndex of(RecordChange change) {
        return (ViewIndex) change.reader;
    }

    /** Thread-safe. */
    List<ViewKeys> builtViews() {
        return views.stream()
                .filter(view -> view.wasBuilt)
                .map(view -> view.keys)
                .toList();
    }

    void onBuiltBefore(List<ViewKeys> built) {
        views.stream().filter(view -> built.contains(view.keys)).forEach(view -> view.wasBuilt = true);
    }

    @Override
    public boolean hasViews() {
        return true;
    }

    @Override
    public ReadSets readSets() {
        return readSets;
    }

    /** Catches up with the committed state. */
    @Override
    public void onCommitted(EntityTable table) {
        boolean isCut = !table.rangeOrAll().equals(committed.rangeOrAll());
        committed = table;
        readSets.onChanges(table, functions);
        if (isCut) {
            uncommitted.forget();
        }
        consumeChanges(isCut);
        uncommitted.onCommitted(Objects.requireNonNull(table.lastChange()));
        if (builder == null) {
            start();
        } else if (isCut && store == null) {
            EntityTable moved = table.splitState().handover();
            handover = moved == null ? null : new Handover(moved.rangeOrAll(), rows, views.getFirst().builtSlices);
            rows = rows.only(table.rangeOrAll());
        } else if (handover != null && table.splitState().handover() == null) {
            handover = null;
        }
        if (store != null && table.disk().indexes().trimmedBy() > trimmedBy) {
            // The unwritten rows of a retry may have hidden a failure row of these writes.
            views.stream()
                    .filter(view -> view.lastFailedWrite > trimmedBy)
                    .forEach(view -> view.failureCount.incrementAndGet());
            haveRowsChanged = true;
            trimmedBy = table.disk().indexes().trimmedBy();
            unwritten = new UnwrittenRows(key);
            uncommitted.forget();
            for (int slice = 0; slice < EntityTypeKey.SLICES; slice++) {
                table.disk().changesIn(slice).forEach((id, change) -> put(id, change.record));
            }
        }
        for (ViewFailures each : failures) {
            each.proceed(haveRowsChanged || isCut);
        }
        haveRowsChanged = false;
        publishRows();
    }

    /** Only with a builder do the rows have all committed changes. */
    @SuppressWarnings("ReferenceEquality")
    private void publishRows() {
        if (store == null && builder != null && (served.table() != committed || served.rows() != rows)) {
            served = new ViewChecksums.Served(committed, rows);
        }
    }

    private void consumeChanges(boolean isCut) {
        RecordChange change = Objects.requireNonNull(committed.lastChange());
        if (change.previous != null && builder == null) {
            inherited = null; // These rows lack the changes.
        } else if (change.previous != null) {
            putChanges(change, isCut);
        }
        for (RecordChange previous = change.previous; previous != null; previous = change.previous) {
            change.consume();
            change = previous;
        }
    }

    /** A new leader derives its state from the log again, so its changes may include earlier ones of entities that have moved since. */
    private void putChanges(RecordChange last, boolean isCut) {
        Map<String, RecordChange> latest = new LinkedHashMap<>();
        RecordChange change = last;
        for (; change.previous != null && change.viewRows == null; change = change.previous) {
            latest.putIfAbsent(change.entityId, change);
        }
        ViewRows.Editor editor = new ViewRows.Editor(change.viewRows instanceof ViewRows known ? known : rows, false);
        List<EntityRows> added = new ArrayList<>(latest.size());
        latest.forEach((id, each) -> {
            if ((isCut || committed.rangeOrAll().contains(key.sliceOf(id))) && !isLeftToBuilder(id)) {
                added.add(put(id, each.record, editor));
            }
        });
        rows = editor.result();
        added.forEach(this::countFailures);
        haveRowsChanged = true;
    }

    /** Returns whether the builder of the heap store has yet to start the slice of an entity. */
    private boolean isLeftToBuilder(String entityId) {
        return store == null && !views.getFirst().isReady && key.sliceOf(entityId) > views.getFirst().builtSlices;
    }

    private void start() {
        if (inherited != null && inherited.slices.equals(committed.rangeOrAll())) {
            rows = inherited.rows.only(inherited.slices);
            int builtSlices = inherited.builtSlices;
            views.forEach(view -> view.builtSlices = builtSlices);
        }
        inherited = null;
        ViewBuilder started = new ViewBuilder(this, views, context.system(), setup);
        builder = started;
        failures = views.stream()
                .map(view -> new ViewFailures(this, view, started, setup, host))
                .toList();
        started.start(store);
    }

    EntityTable committed() {
        return committed;
    }

    /** Replaces the rows of an entity by those of its committed record, and returns their number. */
    int put(String entityId, @Nullable EntityRecord record) {
        uncommitted.forget();
        ViewRows.Editor editor = new ViewRows.Editor(rows, false);
        EntityRows own = put(entityId, record, editor);
        rows = editor.result();
        countFailures(own);
        haveRowsChanged = true;
        publishRows();
        return own.keys().length;
    }

    /** @param editor is only used with the heap store */
    private EntityRows put(String entityId, @Nullable EntityRecord record, ViewRows.Editor editor) {
        EntityRows own = record == null ? EntityRows.NONE : record.viewRows(entityId, functions);
        if (store == null) {
            editor.put(key.sliceOf(entityId), entityId, own);
        } else {
            unwritten.put(entityId, own);
        }
        return own;
    }

    /** Called once the rows are visible. */
    private void countFailures(EntityRows own) {
        for (byte[] rowKey : own.keys()) {
            if (ViewKeys.isFailure(rowKey)) {
                views.stream()
                        .filter(view -> view.keys.contains(rowKey))
                        .forEach(view -> view.failureCount.incrementAndGet());
            }
        }
    }

    /** Called after a step of the builder, which may have changed the stored rows. */
    void onStep() {
        haveRowsChanged = true;
    }

    /** Returns the committed record of an entity; null if it has none, or only the disk store has it. */
    @Nullable
    EntityRecord recordOnHeap(String entityId) {
        int slice = key.sliceOf(entityId);
        if (store == null) {
            return committed.find(slice, entityId);
        }
        StoredEntity change = committed.disk().changesIn(slice).find(entityId);
        return change == null ? null : change.record;
    }

    /** Returns the committed rows on the heap. The result is thread-safe, and must be called. */
    Supplier<ViewRows> committedRows() {
        ViewRows present = rows;
        return store == null ? () -> present : unwritten.snapshot();
    }

    /** Like {@link #committedRows} on any thread, but without the latest changes. */
    ViewRows recentRows() {
        return store == null ? rows : unwritten.lastSnapshot().get();
    }

    /** Returns the rows of a held state. {@code stored} is that of {@link HeldRecords#read}. Thread-safe. */
    RowSource sourceOf(ViewRows recent, HeldRecords records, @Nullable StoreView stored) {
        return new RowSource(
                key, records.table().rangeOrAll(), recent, stored == null, stored, store == null ? null : store.codec);
    }

    /** Returns the next run of the {@link ServedRowCheck}, unless no view has rows that its function must return. */
    Optional<Runnable> nextCheck() {
        List<ViewState> served = views.stream()
                .filter(view -> view.isReady && (store == null || view.isChecked) && !view.hasDifference())
                .toList();
        return builder == null || served.isEmpty() || committed.count() == 0 || !servedRows.isDue()
                ? Optional.empty()
                : Optional.of(servedRows.prepare(served));
    }

    /** Runs a query on all rows of the group; on another thread with the disk store. */
    <T> CompletableFuture<T> read(Function<RowSource, T> query) {
        return read(committed.rangeOrAll(), query);
    }

    private <T> CompletableFuture<T> read(SliceRange slices, Function<RowSource, T> query) {
        DiskStore disk = store;
        if (disk == null) {
            return completedFuture(
                    query.apply(new RowSource(key, slices, rows, slices.equals(committed.rangeOrAll()), null, null)));
        }
        Supplier<ViewRows> recent = unwritten.snapshot();
        return disk.query(stored -> query.apply(new RowSource(key, slices, recent.get(), false, stored, disk.codec)));
    }

    /**
     * Serves a request from the committed state.
     *
     * @return the reply or a {@link Rejection}; on another thread with the disk store
     */
    public static CompletionStage<?> query(
            EntityTypeKey<?> key, EntityTable table, SliceRange slices, ExtendedViewRequest<?> extended) {
        ViewRequest<?> request = extended.basic();
        ViewIndex index = table.lastChange() == null ? null : of(table.lastChange());
        Optional<ViewState> found = find(index == null ? List.of() : index.views, request.name(), request.version());
        if (index == null || found.isEmpty()) {
            return completedFuture(missing(key, slices, index, request.name(), request.version()));
        }
        index.onCommitted(table);
        return index.query(found.get(), slices, extended);
    }

    static Optional<ViewState> find(List<ViewState> all, String name, int version) {
        return all.stream()
                .filter(each -> each.view.name().equals(name)
                        && (version == ViewRequest.LATEST || each.view.version() == version))
                .max(Comparator.comparingInt(each -> each.view.version()));
    }

    static Rejection missing(
            EntityTypeKey<?> key, SliceRange slices, @Nullable ViewIndex index, String name, int version) {
        return new Rejection(
                ErrorCode.VIEW_UNAVAILABLE,
                "The nodes of " + slices.groupOf(key) + " do not have view " + name
                        + (version == ViewRequest.LATEST ? "" : " (version " + version + ")")
                        + ". Pass it to Entity.withViews on each node. One of them has: "
                        + (index == null
                                ? List.of()
                                : index.views.stream().map(each -> each.view).toList()));
    }

    /** Returns why a view cannot serve a request now; null if it can. */
    @Nullable
    Rejection refusalOf(ViewState view, ExtendedViewRequest<?> request) {
        return refusalOf(view, request.skipsFailed());
    }

    @Nullable
    Rejection refusalOf(ViewState view, boolean skipsFailed) {
        // Only with a builder do the rows have all committed changes.
        if (builder == null) {
            return refusal(ErrorCode.READ_DELAYED, view.view + " waits until its replica has joined");
        } else if (view.hasDifference()) {
            return changed(view);
        } else if (!view.isReady) {
            ErrorCode code = view.failure == null || skipsFailed ? ErrorCode.READ_DELAYED : ErrorCode.VIEW_DISABLED;
            return refusal(code, statusOf(view).text());
        }
        return null;
    }

    private CompletionStage<?> query(ViewState view, SliceRange slices, ExtendedViewRequest<?> request) {
        Rejection refusal = refusalOf(view, request);
        if (refusal != null) {
            return completedFuture(refusal);
        }
        boolean mayHaveFailures = view.mayHaveFailures();
        long writeCount = store == null ? 0 : store.submittedWriteCount();
        return this.<Object>read(slices, source -> {
            if (!view.isReady) { // The check of the stored rows runs meanwhile.
                return refusal(ErrorCode.READ_DELAYED, view.view + " is being built");
            } else if (store != null && store.startedWriteCount() > writeCount) {
                // The store may have a later state than the unwritten rows. The caller repeats the request.
                return refusal(ErrorCode.READ_DELAYED, view.view + " is being written");
            }
            Object reply = scan(view, source, request, mayHaveFailures || view.mayHaveFailures());
            // A split may have ended while the scan waited for its thread.
            return store == null || StoredViews.of(store).hasRowsOf(slices)
                    ? reply
                    : slices.moved(key).rejection();
        });
    }

    /** Returns a reply or a {@link Rejection}. Thread-safe. */
    Object scan(ViewState view, RowSource source, ExtendedViewRequest<?> request, boolean mayHaveFailures) {
        int maxSkipped = request.skipsFailed() ? ViewQuery.MAX_SKIPPED_ENTITIES : 0;
        List<ViewReply.Row> failed =
                mayHaveFailures ? view.failureRows(source, new byte[0], maxSkipped + 1) : List.of();
        if (failed.size() > maxSkipped) {
            String excess = request.skipsFailed()
                    ? ". More than " + maxSkipped + " entities have failed, which a query cannot skip"
                    : "";
            return refusal(
                    ErrorCode.VIEW_DISABLED,
                    view.view + " "
                            + view.findFailure(source, functions.codec()).orElseThrow() + excess);
        }
        // A simulated store has small limits, and so has several segments with few rows.
        int segmentRows = store == null ? 0 : Math.min(StoredRowCounts.MAX_SEGMENT_ROWS, store.maxTimerCount());
        Function<RowSource, ViewReply> scan = from -> new ViewScan(from, view, request, segmentRows).run(noValue);
        boolean isDistinct = request.distinctOffset() != ExtendedViewRequest.NOT_DISTINCT;
        RowSource cached = isDistinct ? source.withSeekCache(view) : source;
        try {
            return (isDistinct || !request.prefixes().isEmpty() ? cached.withSharedIterator(scan) : scan.apply(source))
                    .withSkipped(failed.stream().map(ViewReply.Row::entityId).toList());
        } catch (ReplicationException.Rejected e) {
            return Rejection.of(String.valueOf(e.getMessage()));
        }
    }

    private Rejection changed(ViewState view) {
        return refusal(
                ErrorCode.VIEW_CHANGED, view.view + " " + view.difference().orElse("has changed"));
    }

    private Rejection refusal(ErrorCode code, String text) {
        return new Rejection(code, "In " + setup.group() + ", " + text + ".");
    }

    /** Returns whether a command must not disable the view. */
    boolean isWorking(ViewState view) {
        return (view.isReady || committed.count() == 0) && view.failure == null && !view.hasDifference();
    }

    /** Returns the approximate size of the rows of a record in the views of {@code table}. */
    public static int rowBytes(EntityTable table, String entityId, @Nullable EntityRecord record) {
        RecordChange change = table.lastChange();
        return change == null || record == null
                ? 0
                : record.viewRows(entityId, of(change).functions).heapBytes();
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
        if (builder == null && committed.lastChange() != null) {
            onCommitted(committed); // No entry may have been applied yet.
        }
        return views.stream().map(this::statusOf).toList();
    }

    private ViewStatus statusOf(ViewState view) {
        SliceRange slices = committed.rangeOrAll();
        int doneSlices = view.checkedSlices < 0 ? view.builtSlices : view.checkedSlices;
        int percent = 100 * (doneSlices - slices.firstSlice()) / Math.max(1, slices.endSlice() - slices.firstSlice());
        ViewBuilder running = builder;
        // A node must not become ready before it knows whether the view has failed.
        boolean isBuilt = running != null && view.isReady && (!view.mayHaveFailures() || view.failure != null);
        return new ViewStatus(
                key.name(),
                view.view.name(),
                view.view.version(),
                isBuilt ? 100 : Math.max(0, Math.min(99, percent)),
                running == null
                        ? Optional.empty()
                        : Optional.ofNullable(view.failure)
                                .or(() -> running.shortage().filter(_ -> !view.isReady))
                                .or(view::difference),
                !isBuilt && view.wasBuilt && committed.count() > 0);
    }

    /** Stops building, and releases the rows. */
    void close() {
        if (builder != null) {
            builder.stop();
        }
        builder = null;
        committed = EntityTable.NONE;
        rows = ViewRows.EMPTY;
        served = ViewChecksums.Served.NONE;
        unwritten = new UnwrittenRows(key);
        uncommitted.forget();
        trimmedBy = -1;
        if (store == null) {
            for (ViewState view : views) {
                view.isReady = false;
                view.builtSlices = 0;
            }
        }
    }
}
