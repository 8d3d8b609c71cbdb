package org.uitto.entity.internal.scan;

import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.HeldRecords;
import org.uitto.entity.internal.storage.SliceRange;
import org.uitto.entity.internal.view.MergedPositions;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.entity.internal.view.index.HeldViews;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.store.internal.StoreException;

/**
 * The entities and views of one group at one moment. Any thread may read them until they are released, after which
 * each read throws a {@link RejectionException} with the reason. Reads may block.
 */
public final class HeldEntities implements AutoCloseable {
    private record Contents(HeldViews views, HeldRecords records) {}

    private final HoldRegistry registry;
    private final SliceRange slices;
    private volatile @Nullable Contents contents;
    private volatile String endReason = "";

    /** Set by each read, and cleared by the registry's checks. */
    volatile boolean isInUse = true;

    HeldEntities(HoldRegistry registry, HeldViews views, HeldRecords records) {
        this.registry = registry;
        this.slices = records.table().rangeOrAll();
        this.contents = new Contents(views, records);
    }

    public EntityTypeKey<?> key() {
        return registry.key;
    }

    /** Returns the declared class of the stored states; {@code Object} if it is unknown. */
    Class<?> stateClass() {
        return registry.stateClass.get();
    }

    SliceRange slices() {
        return slices;
    }

    /** Keeps the state from being released as idle. Throws if it has been released. */
    public void requireHeld() {
        var unused = contents();
    }

    private Contents contents() {
        Contents held = contents;
        if (held == null) {
            throw ended();
        } else if (!isInUse) {
            isInUse = true;
        }
        return held;
    }

    private RejectionException ended() {
        return new RejectionException(Rejection.of("The read of " + slices.groupOf(key())
                + " cannot continue at the same moment of the log, because " + endReason + ". Repeat it."));
    }

    private <T> T read(Supplier<T> query) {
        try {
            return query.get();
        } catch (StoreException e) {
            release(
                    e.kind() == StoreException.Kind.CLOSED
                            ? "the disk store has dropped data of that moment, after an erasure, a split or a restart"
                            : "the disk store has failed (" + e.getMessage() + ")");
            throw ended();
        }
    }

    public @Nullable EntityRecord find(String id) {
        return read(() -> contents().records().find(key().sliceOf(id), id));
    }

    /**
     * Returns entities in the order of their slices and ids.
     *
     * @param afterId the id in the first slice after which it starts; empty for none
     * @param endSlice exclusive
     */
    public Iterator<Map.Entry<String, EntityRecord>> entities(int firstSlice, String afterId, int endSlice) {
        return new Iterator<>() {
            private int nextSlice = firstSlice;
            private Iterator<Map.Entry<String, EntityRecord>> inSlice = Collections.emptyIterator();

            @Override
            public boolean hasNext() {
                return read(() -> {
                    HeldRecords records = contents().records();
                    for (; !inSlice.hasNext() && nextSlice < endSlice; nextSlice++) {
                        inSlice = records.entitiesIn(nextSlice, nextSlice == firstSlice ? afterId : "");
                    }
                    return inSlice.hasNext();
                });
            }

            @Override
            public Map.Entry<String, EntityRecord> next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return inSlice.next();
            }
        };
    }

    /** Returns the rows of a view; see {@link HeldViews#rows}. Their positions are not merged. */
    public Iterator<ViewReply.Row> rows(String name, int version, ViewRange range) {
        Iterator<ViewReply.Row> rows =
                contents().views().rows(name, version, range, () -> contents().records());
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return read(rows::hasNext);
            }

            @Override
            public ViewReply.Row next() {
                ViewReply.Row row = read(rows::next);
                return range.isMerged()
                        ? new ViewReply.Row(MergedPositions.unmerged(row.position()), row.value())
                        : row;
            }
        };
    }

    /** @param reason continues "because" */
    synchronized void release(String reason) {
        Contents held = contents;
        if (held != null) {
            endReason = reason;
            contents = null;
            held.records().close();
            registry.remove(this);
        }
    }

    @Override
    public void close() {
        release("it has ended");
    }
}
