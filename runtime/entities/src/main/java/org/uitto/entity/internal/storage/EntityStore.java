package org.uitto.entity.internal.storage;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.internal.release.VersionDifferences;
import org.uitto.kryo.internal.release.VersionListener;
import org.uitto.replicated.ViewStatus;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.machine.UnreadableValues;
import org.uitto.store.internal.rows.RowKey;

/** The store of one replica of an entity group; see {@code docs/internals/mechanisms/storage.md#disk-store}. */
public final class EntityStore implements StateStore<EntityTable> {

    /** The store's view of commands, events and behaviors. */
    public interface Host {
        /** Adds what a command or an event reads: entity ids, {@link RowKey}s and {@link PageQuery}s. */
        void addRequiredKeys(EntityTable table, Object commandOrEvent, Consumer<Object> keys);

        boolean isActive(String entityId);

        /** Returns a function for another thread that tries to recover a failed entity. */
        BiFunction<EntityTable, String, EntityTable> newRecovery(VersionListener listener);
    }

    private final EntityTypeKey<?> key;
    private final StateMachineContext context;
    private final Host host;
    private final ReplicaViews views;
    private final Set<DiskStore> stores = new LinkedHashSet<>();
    private final VersionDifferences differences = new VersionDifferences();

    private final boolean usesDisk;

    /** That of the committed state. */
    private @Nullable DiskStore current;

    private boolean isRolledOut;
    private int failedCount;

    /** The latest purge that the replica has requested; null if each snapshot must purge. */
    private @Nullable CompletionStage<?> purge;

    private long purgeIndex;

    public EntityStore(EntityTypeKey<?> key, StateMachineContext context, Host host, ReplicaViews views) {
        this.views = views;
        this.key = key;
        this.context = context;
        this.host = host;
        this.usesDisk = context.storage() != null && setup().stores().onDisk(key.name());
    }

    private Setup setup() {
        return Objects.requireNonNull(context.storage());
    }

    private DiskStore newStore() {
        return new DiskStore(key, context.system(), setup(), host::isActive, views::onDisk, differences);
    }

    /** Returns {@code empty} in the store that this node uses. */
    public EntityTable emptyState(EntityTable empty) {
        return withViews(
                usesDisk ? empty.storedIn(DiskRecords.of(newStore(), SliceCounts.ZERO, SliceCounts.ZERO)) : empty);
    }

    /** Returns a state that replaces the committed one, with its own views. */
    public EntityTable withViews(EntityTable table) {
        return views.follow(table);
    }

    @Override
    public List<ViewStatus> views() {
        return views.statuses();
    }

    @Override
    public byte[] checksumsOfViews(EntityTable table) {
        return views.checksums(table);
    }

    @Override
    public List<Runnable> checksOfViews() {
        return views.nextCheck().stream().toList();
    }

    @Override
    public void compareViews(byte[] own, byte[] other, String source) {
        views.compare(own, other, source);
    }

    @Override
    public void forgetViewDifferences(String source) {
        views.forgetDifferences(source);
    }

    @Override
    public byte[] builtViews() {
        return usesDisk ? new byte[0] : views.built();
    }

    @Override
    public void restoreBuiltViews(byte[] built) {
        views.restoreBuilt(built);
    }

    @Override
    public boolean usesDisk() {
        return usesDisk;
    }

    @Override
    public CompletionStage<EntityTable> open(Saved snapshot) {
        DiskStore store = newStore();
        stores.removeIf(earlier -> earlier.copy.isClosed());
        stores.add(store);
        StoreOpener opener = new StoreOpener(store);
        CompletionStage<EntityTable> filled;
        if (snapshot.value() instanceof EntityTable table) {
            filled = table.isOnDisk()
                    ? table.disk().store().copy.submit(() -> opener.fromHandover(table, snapshot.folder()))
                    : store.copy.submit(() -> opener.fromHeap(table));
        } else {
            filled = store.copy.submit(() -> opener.fromCheckpoint(snapshot));
        }
        return filled.thenCompose(table -> store.copy.submit(() -> usesDisk
                        ? opener.complete(table, host.newRecovery(differences))
                        : HeapCopier.copyOf(table, setup().roomCheck())))
                .whenComplete((_, failure) -> {
                    if (failure != null || !usesDisk) {
                        store.copy.close();
                    }
                });
    }

    @Override
    public void discard(Object value) {
        if (value instanceof EntityTable table
                && table.isOnDisk()
                && stores.remove(table.disk().store())) {
            table.disk().store().close();
        }
    }

    @Override
    public EntityTable onCommitted(EntityTable table) {
        DiskStore store = table.isOnDisk() ? table.disk().store() : null;
        if (current != null && !current.equals(store)) {
            current.close();
        }
        current = store;
        EntityTable trimmed = store == null ? table : store.onCommitted(table);
        failedCount = table.failedCount();
        if (store != null && isRolledOut) {
            store.rewrites.allow();
        }
        if (trimmed.chain() != null) {
            trimmed.chain().reader.onCommitted(trimmed);
        }
        return trimmed;
    }

    @Override
    public EntityTable trim(EntityTable table) {
        return table.isOnDisk() ? table.disk().store().trim(table) : table;
    }

    @Override
    public boolean isLoaded(EntityTable table, List<?> commandsOrEvents) {
        if (!table.isOnDisk()) {
            return true;
        }
        DiskStore store = table.disk().store();
        for (Object required : keysOf(table, commandsOrEvents)) {
            if (!store.loaded.isLoaded(table, required)) {
                return false;
            }
        }
        return !store.mustWaitForWrite(table);
    }

    private List<Object> keysOf(EntityTable table, List<?> commandsOrEvents) {
        List<Object> keys = new ArrayList<>(commandsOrEvents.size());
        Consumer<Object> add = required -> keys.add(Objects.requireNonNull(required));
        for (Object each : commandsOrEvents) {

            try {
                host.addRequiredKeys(table, each, add);
            } catch (
                    RuntimeException _) { // The handler of a malformed command fails in the same way, which rejects it.
            }
        }
        return keys;
    }

    public void close() {
        views.close();
        stores.forEach(DiskStore::close);
        if (current != null) {
            current.close();
        }
    }

    @Override
    public void load(EntityTable table, List<?> commandsOrEvents, Runnable then) {
        table.disk().store().load(table, keysOf(table, commandsOrEvents), then);
    }

    @Override
    public void loadNow(EntityTable table, List<?> commands) {
        table.disk().store().loadNow(table, keysOf(table, commands));
    }

    @Override
    public CompletionStage<?> purge(EntityTable table, long index) {
        if (purge == null || index != purgeIndex) {
            purgeIndex = index;
            purge = table.disk().store().purge(table);
        }
        return purge;
    }

    @Override
    public CompletionStage<Saved> save(EntityTable table, String folder) {
        DiskStore store = table.disk().store();

        boolean mustPurge = purge == null;
        return store.write(table, written -> {
            written.requireComplete();
            store.views.sweep();
            if (mustPurge) {
                store.copy.purge();
            }
            return new Saved(
                    CheckpointedEntities.of(table), folder, store.copy.checkpoint(folder), store.rewriter.progress());
        });
    }

    @Override
    public CompletionStage<StateStore.Sample<EntityTable>> sample(EntityTable table, int number) {
        return table.disk()
                .store()
                .write(
                        table,
                        _ -> HeapCopier.sampleOf(
                                table, number / EntityTypeKey.SLICES, Math.floorMod(number, EntityTypeKey.SLICES)));
    }

    @Override
    public void onRolledOut() {
        isRolledOut = true;
    }

    @Override
    public Versions versions() {
        UnreadableValues failed = new UnreadableValues(failedCount, List.of());
        return current == null
                ? Versions.onHeap(differences, failed)
                : new Versions(
                        differences,
                        !current.rewriter.isComplete(),
                        current.rewriter.classNames(),
                        current.rewrites.isPostponed(),
                        current.rewrites.isChecking(),
                        failed.plus(current.rewriter.unreadable()));
    }
}
