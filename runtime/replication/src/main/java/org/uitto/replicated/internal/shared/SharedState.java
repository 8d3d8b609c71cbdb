package org.uitto.replicated.internal.shared;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.ClassShapes;
import org.uitto.replicated.internal.codec.StateCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.shared.Catalog.Row;

/**
 * The state of a shared log: its catalog, and the content of each part. That is the state of the part's machine, or a
 * {@link SuspendedPart}. Immutable.
 *
 * <p>The contents are in chunks, so that a change, and the search for changes, hardly depend on the number of parts.
 */
@SuppressWarnings("ReferenceEquality") // Unchanged contents are identical.
public final class SharedState implements StateCodec.Composite, StateStore.Checkpoint {
    static final SharedState EMPTY = new SharedState(Catalog.EMPTY, new Slot[0][]);

    private static final int CHUNK_SIZE = 16;

    /** Each change has a new slot, even if its events leave the content as it is. */
    private record Slot(Object content) {}

    final Catalog catalog;
    private final Slot[][] chunks;

    private SharedState(Catalog catalog, Slot[][] chunks) {
        this.catalog = catalog;
        this.chunks = chunks;
    }

    Object contentOf(Row row) {
        return chunks[row.number() / CHUNK_SIZE][row.number() % CHUNK_SIZE].content();
    }

    /** Returns the state of a part's machine; null if the part does not run. */
    @Nullable
    Object stateOf(Row row) {
        Object content = contentOf(row);
        return content instanceof SuspendedPart suspended ? suspended.resumedState : content;
    }

    SharedState with(Row row, Object content) {
        Slot[][] next = chunks.clone();
        Slot[] chunk = next[row.number() / CHUNK_SIZE].clone();
        chunk[row.number() % CHUNK_SIZE] = new Slot(content);
        next[row.number() / CHUNK_SIZE] = chunk;
        return new SharedState(catalog, next);
    }

    <T> SharedState withAll(Map<Row, T> values, Function<T, Object> content) {
        SharedState next = this;
        for (Map.Entry<Row, T> part : values.entrySet()) {
            next = next.with(part.getKey(), content.apply(part.getValue()));
        }
        return next;
    }

    /** Like {@link #with}, but returns this object if it has that content. */
    SharedState withSame(Row row, Object equalContent) {
        return contentOf(row) == equalContent ? this : with(row, equalContent);
    }

    SharedState withPart(String name, long firstIndex, Object content) {
        Catalog more = catalog.with(name, firstIndex);
        Row row = Objects.requireNonNull(more.find(name));
        Slot[][] next = Arrays.copyOf(chunks, row.number() / CHUNK_SIZE + 1);
        if (next.length > chunks.length) {
            next[chunks.length] = new Slot[CHUNK_SIZE];
        }
        return new SharedState(more, next).with(row, content);
    }

    /** Drops the data of a part. */
    SharedState withRetired(String name) {
        return new SharedState(catalog.without(name), chunks)
                .with(Objects.requireNonNull(catalog.find(name)), new SuspendedPart(null));
    }

    /** Passes on the parts that are new or have changed since {@code earlier}. */
    void forEachChangedSince(SharedState earlier, Consumer<Row> action) {
        for (int i = 0; i < chunks.length; i++) {
            Slot[] before = i < earlier.chunks.length ? earlier.chunks[i] : null;
            for (int j = 0; before != chunks[i] && j < CHUNK_SIZE; j++) {
                if (chunks[i][j] != null && (before == null || before[j] != chunks[i][j])) {
                    action.accept(catalog.rows().get(i * CHUNK_SIZE + j));
                }
            }
        }
    }

    @Override
    public List<ClassShapes> schemas() {
        return catalog.rows().stream()
                .flatMap(row -> contentOf(row) instanceof StateStore.Checkpoint stored
                        ? stored.schemas().stream()
                        : Stream.empty())
                .distinct()
                .toList();
    }

    /** Writes only the parts that run, for a check. {@link PartSnapshots} writes snapshots. */
    @Override
    public ClassShapes write(StateCodec codec, Consumer<ByteString> bytes) throws CodecException {
        return SharedStateCodec.write(this, codec, bytes, null);
    }
}
