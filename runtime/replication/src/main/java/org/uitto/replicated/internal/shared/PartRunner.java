package org.uitto.replicated.internal.shared;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.kryo.internal.release.VersionDifferences;
import org.uitto.replicated.internal.codec.StateCodec;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.machine.PartCheck;
import org.uitto.replicated.internal.machine.ReplicaNotice;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StateMachineDefinition;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.machine.StateStore.Saved;
import org.uitto.replicated.internal.part.UnreadEvent;
import org.uitto.replicated.internal.shared.Catalog.Row;
import org.uitto.store.internal.StoreException;

/**
 * The state machine of one part on one replica, until the replica stops or restores a snapshot. It first resumes the
 * {@link SuspendedPart}: it reads the stored state on another thread, opens the store, and applies the later events in
 * steps. Used on the replica's thread.
 */
final class PartRunner {
    private static final int EVENTS_PER_STEP = 2_000;
    private static final int BYTES_PER_STEP = 4 << 20;

    final Row row;
    final @Nullable PartCheck check;
    final StateMachineDefinition<?, ?, ?> definition;
    final StateMachine<Object, Object, Object> machine;
    final StateStore<Object> store;

    private final StateMachineContext context;
    private final PartHost host;
    private final Executor replica;
    private final VersionDifferences differences = new VersionDifferences();

    /** The state after the events that were applied so far; null before it is open, and once the part runs. */
    private @Nullable Object state;

    /** Reads the next events of the snapshot; null if it has no more. */
    private @Nullable Supplier<List<UnreadEvent>> storedEvents;

    /** The events of the snapshot that were read, and are applied next. */
    private List<UnreadEvent> readEvents = List.of();

    /** The number of applied events after those of the snapshot. */
    private int appliedCount;

    private Consumer<Throwable> onFailure = _ -> {};
    private boolean isWaiting;
    private boolean isRunning;
    private boolean isStopped;
    private boolean isConverted;

    /** @param context each task of its executor makes the replica call {@link #proceed} */
    PartRunner(Row row, StateMachineDefinition<?, ?, ?> definition, StateMachineContext context, PartHost host) {
        this.row = row;
        this.definition = definition;
        this.context = context;

        this.host = host;
        this.replica = setup().replica();
        this.machine = host.create(row.name(), definition, context);
        this.store = Objects.requireNonNull(machine.store());
        this.check = machine.joinLog();
    }

    private StateStore.Setup setup() {
        return Objects.requireNonNull(context.storage());
    }

    /** Returns the state of this part, which must run in {@code shared}. */
    Object stateIn(SharedState shared) {
        return Objects.requireNonNull(shared.stateOf(row));
    }

    boolean isRunning() {
        return isRunning;
    }

    /**
     * Starts to open the stored state.
     *
     * @param onFailure called on the replica's thread
     */
    void open(@Nullable StoredPart stored, PartSnapshots snapshots, byte[] builtViews, Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
        if (stored != null && stored.events.count() > 0) {
            storedEvents = stored.eventReader(EVENTS_PER_STEP, BYTES_PER_STEP);
        }
        if (stored == null || stored.state.manifest() == null) {
            state = store.onCommitted(machine.emptyState());
            return;
        }
        isConverted = snapshots.files.of(row).isEmpty() == store.usesDisk();
        await(readInBackground(() -> readState(stored))
                .thenComposeAsync(value -> openStore(value, snapshots), replica)
                .thenAcceptAsync(opened -> restore(opened, builtViews), replica));
    }

    private void await(CompletionStage<?> task) {
        isWaiting = true;
        task.whenCompleteAsync(
                (_, failure) -> {
                    isWaiting = false;
                    if (failure != null && !isStopped) {
                        onFailure.accept(StageFailures.causeOf(failure));
                    }
                },
                replica);
    }

    private <T> CompletionStage<T> readInBackground(Supplier<T> read) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return read.get();
                    } catch (UncheckedIOException e) {
                        throw new StoreException(
                                StoreException.Kind.IO,
                                "Cannot read " + row.name() + " from the snapshot: " + e.getMessage(),
                                e);
                    }
                },
                context.system().dispatchers().lookup(DispatcherSelector.blocking()));
    }

    private Object readState(StoredPart stored) {
        ValueCodec codec = new ValueCodec(context.system());
        try {
            return new StateCodec(codec)
                    .readChunked(
                            new StateCodec.WrittenBy(
                                    codec.kryoIdentifier(), Objects.requireNonNull(stored.state.manifest())),
                            stored.stateBytes(setup().roomCheck()),
                            stored.state.lengthBytes(),
                            stored.state.schemas(),
                            differences);
        } catch (CodecException e) {
            throw new CompletionException(e);
        }
    }

    private CompletionStage<Object> openStore(Object value, PartSnapshots snapshots) {
        PartFiles files = snapshots.files;
        if (isStopped || files.of(row).isEmpty()) {
            return store.usesDisk() ? openStore(Saved.of(value)) : CompletableFuture.completedFuture(value);
        }
        return files.open(row, value, snapshots.rewriteProgressOf(row), snapshots.hasErasedData(row))
                .thenComposeAsync(
                        saved -> CompletableFuture.completedFuture(saved)
                                .thenCompose(this::openStore)
                                .whenComplete((_, _) -> files.delete(saved.folder())),
                        replica);
    }

    private CompletionStage<Object> openStore(Saved snapshot) {
        return isStopped ? CompletableFuture.completedFuture(snapshot.value()) : store.open(snapshot);
    }

    private void restore(Object opened, byte[] builtViews) {
        if (isStopped) {
            store.discard(opened);
            return;
        }
        differences.drainTo(host.stateListener());
        Object restored = machine.restore(opened);
        store.restoreBuiltViews(builtViews);
        state = store.onCommitted(restored);
    }

    /** Applies further events of the committed {@code part}. Returns the state once it has all, and the part runs. */
    @Nullable
    Object proceed(SuspendedPart part) throws CodecException {
        if (isWaiting || state == null) {
            return null;
        }
        Supplier<List<UnreadEvent>> source = storedEvents;
        if (source != null && readEvents.isEmpty()) {
            await(readInBackground(source)
                    .thenAcceptAsync(
                            read -> {
                                readEvents = read;
                                storedEvents = read.isEmpty() ? null : source;
                            },
                            replica));
            return null;
        }
        List<UnreadEvent> all = part.events();
        List<Object> events = new ArrayList<>();
        for (UnreadEvent event : source != null
                ? readEvents
                : all.subList(appliedCount, Math.min(all.size(), appliedCount + EVENTS_PER_STEP))) {
            events.add(host.decode(row.name(), event));
        }
        if (!events.isEmpty() && !store.isLoaded(state, events)) {
            isWaiting = true;
            store.load(state, events, () -> isWaiting = false);
            return null;
        }
        setup().roomCheck().run();
        Object next = store.onCommitted(machine.apply(state, events));
        readEvents = List.of();
        appliedCount += source != null ? 0 : events.size();
        isRunning = source == null && appliedCount == all.size();
        state = isRunning ? null : next;
        if (!isRunning) {
            replica.execute(() -> {});
        } else if (isConverted) {
            replica.execute(setup().requestSnapshot());
        }
        return isRunning ? next : null;
    }

    /** Releases its caches and its store. The state must not be used afterwards. */
    void stop(@Nullable Object committed) {
        isStopped = true;
        isRunning = false;
        machine.onNotice(
                committed != null ? committed : state != null ? state : machine.emptyState(),
                new ReplicaNotice.Stopped());
        state = null;
    }
}
