package org.uitto.replicated.internal.shared;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.kryo.Omission;
import org.uitto.kryo.internal.release.VersionDifferences;
import org.uitto.replicated.internal.codec.StateCodec;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.machine.ReplicaNotice;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StateMachineDefinition;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.machine.StateStore.Saved;
import org.uitto.replicated.internal.part.UnreadEvent;
import org.uitto.replicated.internal.shared.Catalog.Row;
import org.uitto.replicated.internal.shared.SuspendedPart.Stored;

/**
 * The state machine of one part on one replica, until the replica stops or restores a snapshot. It first resumes the {@link SuspendedPart}: it reads the stored state on another
 * thread, opens the store, and applies the later events in steps. Used on the replica's thread.
 */
final class PartRunner {
    private static final int EVENTS_PER_STEP = 2_000;

    final Row row;
    final StateMachineDefinition<?, ?, ?> definition;
    final StateMachine<Object, Object, Object> machine;
    final StateStore<Object> store;
    final boolean mayLogStates;

    private final StateMachineContext context;
    private final PartHost host;
    private final Executor replica;
    private final VersionDifferences<Omission> differences = new VersionDifferences<>();

    /** The state after the first {@link #appliedCount} events of the suspended part; null before it is open, and once the part runs. */
    private @Nullable Object state;

    private int appliedCount;
    private boolean isWaiting;
    private boolean isRunning;
    private boolean isStopped;
    private boolean isConverted;

    /** @param context each task of its executor makes the replica call {@link #proceed} */
    PartRunner(Row row, StateMachineDefinition<?, ?, ?> definition, StateMachineContext context, PartHost host) {
        this.row = row;
        this.definition = definition;
        this.context = context;
        this.mayLogStates = definition.mayLogStates();
        this.host = host;
        this.replica = setup().replica();
        this.machine = host.create(row.name(), definition, context);
        this.store = Objects.requireNonNull(machine.store());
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
    void open(
            @Nullable Stored stored,
            PartFiles files,
            byte[] rewriteProgress,
            byte[] builtViews,
            Consumer<Throwable> onFailure) {
        if (stored == null) {
            state = store.onCommitted(machine.emptyState());
            return;
        }
        isWaiting = true;
        isConverted = files.of(row).isEmpty() == store.usesDisk();
        var unused = CompletableFuture.supplyAsync(
                        () -> read(stored), context.system().dispatchers().lookup(DispatcherSelector.blocking()))
                .thenComposeAsync(value -> openStore(value, files, rewriteProgress), replica)
                .thenAcceptAsync(opened -> restore(opened, builtViews), replica)
                .whenCompleteAsync(
                        (done, failure) -> {
                            isWaiting = false;
                            if (failure != null && !isStopped) {
                                onFailure.accept(StageFailures.causeOf(failure));
                            }
                        },
                        replica);
    }

    private Object read(Stored stored) {
        ValueCodec codec = new ValueCodec(context.system());
        InputStream source = new FilterInputStream(stored.bytes().asInputStream()) {
            @Override
            public int read(byte[] array, int offset, int length) throws IOException {
                setup().roomCheck().run();
                return super.read(array, offset, length);
            }
        };
        try {
            return new StateCodec(codec)
                    .readChunked(
                            new StateCodec.WrittenBy(codec.kryoIdentifier(), stored.manifest()),
                            source,
                            stored.bytes().length(),
                            stored.schemas(),
                            differences);
        } catch (CodecException e) {
            throw new CompletionException(e);
        }
    }

    private CompletionStage<Object> openStore(Object value, PartFiles files, byte[] rewriteProgress) {
        if (isStopped || files.of(row).isEmpty()) {
            return store.usesDisk() ? openStore(Saved.of(value)) : CompletableFuture.completedFuture(value);
        }
        return files.open(row, value, rewriteProgress)
                .thenComposeAsync(
                        saved -> CompletableFuture.completedFuture(saved)
                                .thenCompose(this::openStore)
                                .whenComplete((table, failure) -> files.delete(saved.folder())),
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
        differences.drainTo(host.stateListener(row.name()));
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
        List<UnreadEvent> all = part.events();
        List<Object> events = new ArrayList<>();
        for (int i = appliedCount; i < all.size() && events.size() < EVENTS_PER_STEP; i++) {
            events.add(host.decode(row.name(), all.get(i)));
        }
        if (!events.isEmpty() && !store.isLoaded(state, events)) {
            isWaiting = true;
            store.load(state, events, () -> isWaiting = false);
            return null;
        }
        setup().roomCheck().run();
        Object next = store.onCommitted(machine.apply(state, events));
        appliedCount += events.size();
        isRunning = appliedCount == all.size();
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
