package org.uitto.entity.internal.view.index;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.live.ReadSets;
import org.uitto.entity.internal.storage.DiskStore;
import org.uitto.entity.internal.storage.DiskViews;
import org.uitto.entity.internal.storage.EntityStore;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.RecordChange;
import org.uitto.entity.internal.storage.ReplicaViews;
import org.uitto.entity.internal.view.ViewFunctions;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.replicated.ViewStatus;
import org.uitto.replicated.internal.machine.StateMachineContext;

/** The views of one replica. Each state that it restores gets a new {@link ViewIndex}. */
public final class IndexedViews implements ReplicaViews {
    private final EntityTypeKey<?> key;
    private final StateMachineContext context;
    private final EntityStore.Host host;
    private final ViewFunctions views;

    /** That of the latest state; null for a type without views. */
    private volatile @Nullable ViewIndex index;

    /** Those of the latest state. */
    private ReadSets readSets = new ReadSets();

    public IndexedViews(EntityTypeKey<?> key, StateMachineContext context, EntityStore.Host host, ViewFunctions views) {
        this.key = key;
        this.context = context;
        this.host = host;
        this.views = views;
    }

    @Override
    public DiskViews onDisk(DiskStore store) {
        return new StoredViews(store, views);
    }

    @Override
    public EntityTable follow(EntityTable table) {
        if (context.storage() == null) {
            return table;
        }
        close();
        readSets = new ReadSets();
        if (views.views().isEmpty()) {
            return table.trackedFrom(new RecordChange(readSets));
        }
        index = new ViewIndex(key, views, context, host, table, readSets);
        return table.trackedFrom(new RecordChange(index));
    }

    @Override
    public void close() {
        readSets.onAnyChange();
        if (index != null) {
            index.close();
        }
    }

    @Override
    public List<ViewStatus> statuses() {
        return index == null ? List.of() : index.statuses();
    }

    @Override
    public byte[] checksums(EntityTable table) {
        try {
            return views.views().isEmpty() || table.isOnDisk()
                    ? new byte[0]
                    : new ViewChecksums(views.codec()).of(table, views, this::served);
        } catch (Throwable e) {
            ApplicationExceptionPolicy.contain(e); // A class that rejects its bytes must not prevent a comparison.
            return new byte[0];
        }
    }

    private ViewChecksums.Served served() {
        ViewIndex latest = index;
        return latest == null ? ViewChecksums.Served.NONE : latest.served;
    }

    @Override
    public Optional<Runnable> nextCheck() {
        return index == null ? Optional.empty() : index.nextCheck();
    }

    @Override
    public void compare(byte[] own, byte[] other, String source) {
        if (index != null) {
            index.compare(own, other, source);
        }
    }

    @Override
    public void forgetDifferences(String source) {
        if (index != null) {
            index.forgetDifferences(source);
        }
    }

    @Override
    public byte[] built() {
        ViewIndex latest = index;
        return latest == null ? new byte[0] : ViewChecksums.naming(latest.builtViews());
    }

    @Override
    public void restoreBuilt(byte[] built) {
        if (index != null) {
            index.onBuiltBefore(ViewChecksums.viewsIn(built));
        }
    }
}
