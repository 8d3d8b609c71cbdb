package org.uitto.entity.internal.scan;

import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.FailedEntityRecord;
import org.uitto.entity.internal.storage.HeldRecords;
import org.uitto.entity.internal.view.ViewKeys;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.entity.internal.view.index.HeldViews;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.HandlerRunner;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.protocol.ErrorCode;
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
    private final KryoCodec codec;

    /** Tells the reader of a released state whether to start again by itself. */
    private final ErrorCode codeOfEnd;

    private volatile @Nullable Contents contents;
    private volatile String endReason = "";

    /** Set by each read, and cleared by the registry's checks. */
    volatile boolean isInUse = true;

    HeldEntities(HoldRegistry registry, HeldViews views, HeldRecords records, ErrorCode codeOfEnd) {
        this.registry = registry;
        this.codeOfEnd = codeOfEnd;
        this.codec = KryoCodec.get(registry.type.node().system());
        this.slices = records.table().rangeOrAll();
        this.contents = new Contents(views, records);
    }

    public HeldType type() {
        return registry.type;
    }

    public EntityTypeKey<?> key() {
        return type().key();
    }

    public int count() {
        return contents().records().table().count();
    }

    public boolean isReleased() {
        return contents == null;
    }

    /** Keeps the state from being released as idle. Throws if it has been released. */
    private void requireHeld() {
        var _ = contents();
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
        return new RejectionException(new Rejection(
                codeOfEnd,
                "The read of " + slices.groupOf(key()) + " cannot continue at the same moment of the log, because "
                        + endReason + ". Repeat it."));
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
     * Returns a private copy of the record in an entity, whose type {@linkplain HeldType#hasRecords has records}.
     *
     * @param onLength receives its serialized size in bytes
     */
    public Object record(String id, EntityRecord entity, IntConsumer onLength) {
        try {
            RestingValue stored = stored(id, entity);
            onLength.accept(stored.lengthBytes());
            return valueOf(id, stored);
        } catch (KryoSerializationException e) {
            throw unreadable(id, String.valueOf(e.getMessage()));
        }
    }

    /** Returns a private copy of an entity's record, or else of its stored state. */
    Object value(String id, EntityRecord entity) throws KryoSerializationException {
        return valueOf(id, stored(id, entity));
    }

    private Object valueOf(String id, RestingValue stored) throws KryoSerializationException {
        Object state = codec.wake(stored);
        return registry.hasSnapshotAdapter
                ? HandlerRunner.ofEntity(type().behaviors().apply(id)).fromSnapshot(state)
                : state;
    }

    RestingValue serializedRecord(String id, EntityRecord entity) throws KryoSerializationException {
        if (type().hasRecords()) {
            return registry.hasSnapshotAdapter ? codec.rest(value(id, entity)) : stored(id, entity);
        }
        // Its factory has refused all example ids, so only the entity's own behavior shows that it is a record.
        ReplicatedBehavior<?, ?, ?> behavior = type().behaviors().apply(id);
        if (!(behavior instanceof RecordBehavior)) {
            throw unreadable(id, "it is not a record");
        }
        return codec.rest(HandlerRunner.ofEntity(behavior).fromSnapshot(codec.wake(stored(id, entity))));
    }

    private RestingValue stored(String id, EntityRecord entity) throws KryoSerializationException {
        if (entity.orFailed(id) instanceof FailedEntityRecord failed) {
            throw unreadable(id, failed.describe(codec));
        }
        return entity.serialized(codec);
    }

    private RejectionException unreadable(String id, String reason) {
        return new RejectionException(Rejection.of(
                "The read has failed, because " + key().name() + " \"" + id + "\" cannot be read: " + reason));
    }

    /**
     * Streams entities in the order of their slices and ids.
     *
     * @param afterId the id in the first slice after which it starts; empty for none
     * @param endSlice exclusive
     */
    public Stream<Map.Entry<String, EntityRecord>> entities(int firstSlice, String afterId, int endSlice) {
        return streamOf(new Iterator<>() {
            private int nextSlice = firstSlice;
            private Iterator<Map.Entry<String, EntityRecord>> inSlice = Collections.emptyIterator();

            @Override
            public boolean hasNext() {
                for (; !inSlice.hasNext() && nextSlice < endSlice; nextSlice++) {
                    inSlice = contents().records().entitiesIn(nextSlice, nextSlice == firstSlice ? afterId : "");
                }
                return inSlice.hasNext();
            }

            @Override
            public Map.Entry<String, EntityRecord> next() {
                return inSlice.next();
            }
        });
    }

    /** Streams the rows of a view; see {@link HeldViews#rows}. */
    public Stream<ViewReply.Row> rows(HeldViews.Query query) {
        return streamOf(contents().views().rows(query, false, () -> contents().records()));
    }

    public long countRows(HeldViews.Query query) {
        return read(() -> contents().views().count(query, contents().records()));
    }

    /** Like {@link #rows}, with only the first row of each entity. */
    public Stream<ViewReply.Row> firstRows(HeldViews.Query query) {
        return streamOf(contents().views().rows(query, true, () -> contents().records()));
    }

    public static String idOf(ViewReply.Row row, ViewRange range) {
        return ViewKeys.entityIdOf(range.unmerged(row.position()), 0);
    }

    private <T> Stream<T> streamOf(Iterator<T> elements) {
        Supplier<Boolean> hasNext = elements::hasNext;
        return sequential(
                () -> {
                    requireHeld();
                    return read(hasNext);
                },
                elements::next);
    }

    /** Returns a stream that never splits, so that even a parallel one stays on its thread. */
    public static <T> Stream<T> sequential(BooleanSupplier hasNext, Supplier<T> next) {
        return StreamSupport.stream(
                new Spliterators.AbstractSpliterator<T>(Long.MAX_VALUE, Spliterator.ORDERED) {
                    @Override
                    public boolean tryAdvance(Consumer<? super T> action) {
                        boolean exists = hasNext.getAsBoolean();
                        if (exists) {
                            action.accept(next.get());
                        }
                        return exists;
                    }

                    @Override
                    @SuppressWarnings("NullAway") // As the interface specifies.
                    public Spliterator<T> trySplit() {
                        return null;
                    }
                },
                false);
    }

    /** Makes a borrowed state count as held; see {@link HoldRegistry#borrow}. Throws if that is not possible. */
    synchronized void keep() {
        requireHeld();
        registry.requireCapacity();
        registry.keep(this);
    }

    /** Returns whether its replica holds so many states that one without a reader should be released soon. */
    boolean isCrowded() {
        return registry.isCrowded();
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
