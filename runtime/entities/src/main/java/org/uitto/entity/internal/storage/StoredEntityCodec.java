package org.uitto.entity.internal.storage;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.release.RecordRewriter;
import org.uitto.entity.internal.release.RewritableRecords;
import org.uitto.entity.internal.release.RewriteFindings;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.release.VersionDifferences;
import org.uitto.kryo.internal.release.VersionListener;
import org.uitto.replicated.FailedEntities.Failure;
import org.uitto.store.internal.StoreException;
import org.uitto.store.internal.StoreView;
import org.uitto.store.internal.rows.Row;
import org.uitto.store.internal.rows.RowKey;

/**
 * Encodes the entities of one store. Layout: flags (1 byte); an import offset as its source (string), number (varint) and whether it is closed; then
 * for a state its sequence number, the length of its timers' array (varints) and that array, the number of its schemas (varint), and its bytes.
 * A failed entity is written as a table with only that entity.
 *
 * <p>Each snapshot has the list of schemas, so a state of older classes is converted when it is read, until a {@link RecordRewriter} has replaced it.
 * One thread encodes, and any decodes.
 */
public final class StoredEntityCodec implements RewritableRecords {
    private static final int BYTES_PER_PAGE = 1 << 20;
    private static final int HAS_STATE = 1;
    private static final int HAS_FAILED = 2;
    private static final int IS_IMPORTED = 4;

    private static final class Schemas {
        final int number;
        final ClassShapes writtenAs;

        /** The equal schemas of this process, once a value has shown that there are such. */
        volatile @Nullable ClassShapes current;

        Schemas(int number, ClassShapes writtenAs) {
            this.number = number;
            this.writtenAs = writtenAs;
        }
    }

    /** A state that the classes of this process cannot read. It keeps its bytes and its timers. */
    private record Unreadable(RestingValue bytes, FailedEntityRecord failed) implements EntityRecord.Deferred {
        @Override
        public Object compute() {
            throw new IllegalStateException(failed.failure().error());
        }

        @Override
        public FailedEntityRecord asFailed(String entityId) {
            return failed;
        }
    }

    private final KryoCodec codec;
    private final List<Schemas> byNumber = new CopyOnWriteArrayList<>();
    private final Map<ClassShapes, Schemas> byContent = new HashMap<>();

    private final VersionListener listener;
    private volatile boolean isAllCurrent = true;

    private volatile boolean hasUnconverted;

    /** @param listener receives how the states that are decoded differ from the classes */
    public StoredEntityCodec(KryoCodec codec, VersionListener listener) {
        this.codec = codec;
        this.listener = listener;
    }

    @Override
    public RowKey firstKey(int slice) {
        return EntityKeys.ENTITY.first(slice);
    }

    @Override
    public List<Row> page(StoreView view, RowKey next, int endSlice, int maxCount) {
        List<Row> page = new ArrayList<>();
        long[] lengthBytes = {0};
        view.scan(next.toStoreKey(), EntityKeys.startOf(endSlice), (key, value) -> {
            page.add(new Row(RowKey.ofStoreKey(key), value));
            lengthBytes[0] += value.length;
            return page.size() < maxCount && lengthBytes[0] < BYTES_PER_PAGE;
        });
        return page;
    }

    @Override
    public boolean hasUnconverted() {
        return hasUnconverted;
    }

    @Override
    public void setUnconverted(boolean hasUnconverted) {
        this.hasUnconverted = hasUnconverted;
    }

    @Override
    public void setAllCurrent(boolean isCurrent) {
        isAllCurrent = isCurrent;
    }

    @Override
    public List<ClassShapes> schemas() {
        return byNumber.stream().map(schemas -> schemas.writtenAs).toList();
    }

    /** Returns the number of {@code schemas}, which are appended to the list if they are new. */
    int register(ClassShapes schemas) {
        Schemas known = byContent.get(schemas);
        if (known == null) {
            known = new Schemas(byNumber.size(), schemas);
            byNumber.add(known);
            byContent.put(schemas, known);
        }
        return known.number;
    }

    /** Returns the value of an entity; null if nothing needs to be stored. */
    byte @Nullable [] encode(String id, StoredEntity entity, Output buffer) throws KryoSerializationException {
        EntityRecord record = entity.record;
        ImportOffset offset = entity.importOffset;
        int form = record instanceof FailedEntityRecord ? HAS_FAILED : HAS_STATE;
        buffer.reset();
        buffer.writeByte((record == null ? 0 : form) | (offset == null ? 0 : IS_IMPORTED));
        if (offset != null) {
            buffer.writeString(offset.source());
            buffer.writeVarLong(offset.upTo(), true);
            buffer.writeBoolean(offset.isClosed());
        }
        if (record == null) {
            return offset == null ? null : buffer.toBytes();
        }
        RestingValue rest;
        if (form == HAS_FAILED) {
            rest = codec.rest(
                    EntityTable.none(codec, SliceRange.ALL.endingAt(1)).with(0, id, null, record));
        } else {
            rest = record.deferred() instanceof Unreadable unreadable ? unreadable.bytes : record.serialized(codec);
            buffer.writeVarLong(record.sequenceNr(), true);
            buffer.writeVarInt(record.times().length, true);
            buffer.writeLongs(record.times(), 0, record.times().length);
        }
        return form == HAS_FAILED ? joined(buffer, rest) : withState(buffer, rest);
    }

    /** Returns the value of a view's row: the number of its schemas (varint), and its bytes. */
    public byte[] encodeValue(RestingValue value) {
        return withState(new Output(Integer.BYTES + 1), value);
    }

    public StoredValue decodeValue(byte[] value) {
        Input input = new Input(value);
        ClassShapes writtenAs = byNumber.get(input.readVarInt(true)).writtenAs;
        return StoredValue.ofRemaining(input, writtenAs);
    }

    /** Returns whether a value is that of an existing entity, and not only the import offset of a deleted one. */
    static boolean exists(byte[] value) {
        return (value[0] & (HAS_STATE | HAS_FAILED)) != 0;
    }

    /**
     * Reads what {@link #encode} has returned.
     *
     * @param converts whether the state is serialized again in any case, because a serializer without schemas may have changed
     */
    public StoredEntity decode(String id, byte @Nullable [] value, boolean converts) {
        if (value == null) {
            return StoredEntity.ABSENT;
        }
        try {
            Input input = new Input(value);
            int flags = input.readByte();
            ImportOffset offset = readImportOffset(flags, input);
            EntityRecord record = null;
            if ((flags & HAS_FAILED) != 0) {
                record = ((EntityTable) codec.wake(restOf(input, ClassShapes.NONE))).find(0, id);
            } else if ((flags & HAS_STATE) != 0) {
                record = readState(id, input, converts);
            }
            return new StoredEntity(record, offset, value.length);
        } catch (KryoSerializationException | RuntimeException e) {
            throw corrupt(id, e);
        }
    }

    private static StoreException corrupt(String id, Exception cause) {
        return new StoreException(
                StoreException.Kind.CORRUPT, "The stored entity \"" + id + "\" is corrupt: " + cause, cause);
    }

    private static @Nullable ImportOffset readImportOffset(int flags, Input input) {
        return (flags & IS_IMPORTED) == 0
                ? null
                : new ImportOffset(input.readString(), input.readVarLong(true), input.readBoolean());
    }

    @Override
    public byte @Nullable [] rewrite(Row row, RewriteFindings findings) {
        return row.key().kind().equals(EntityKeys.ENTITY)
                ? rewrite(EntityKeys.idOf(row.key()), row.value(), findings)
                : null;
    }

    byte @Nullable [] rewrite(String id, byte[] value, RewriteFindings findings) {
        Input input = new Input(value);
        int headerBytes;
        StoredValue stored;
        try {
            int flags = input.readByte();
            if ((flags & HAS_STATE) == 0) {
                return null;
            }
            readImportOffset(flags, input);
            input.readVarLong(true);
            input.readLongs(input.readVarInt(true));
            headerBytes = input.position();
            ClassShapes writtenAs = byNumber.get(input.readVarInt(true)).writtenAs;
            stored = StoredValue.ofRemaining(input, writtenAs);
        } catch (RuntimeException e) {
            throw corrupt(id, e);
        }
        VersionDifferences differences = hasUnconverted ? VersionDifferences.ofUnconverted() : new VersionDifferences();
        RestingValue state = findings.rewrite(stored, codec, differences);
        if (state == null) {
            return null;
        }
        Output header = new Output(headerBytes + Integer.BYTES + 1);
        header.writeBytes(value, 0, headerBytes);
        return withState(header, state);
    }

    /** Returns the bytes of {@code header}, followed by the number of the state's schemas and its bytes. */
    private byte[] withState(Output header, RestingValue state) {
        header.writeVarInt(register(state.shapes()), true);
        return joined(header, state);
    }

    private static byte[] joined(Output header, RestingValue rest) {
        byte[] value = Arrays.copyOf(header.getBuffer(), header.position() + rest.lengthBytes());
        rest.copyTo(value, header.position());
        return value;
    }

    private EntityRecord readState(String id, Input input, boolean converts) {
        long sequenceNr = input.readVarLong(true);
        long[] times = input.readLongs(input.readVarInt(true));
        Schemas schemas = byNumber.get(input.readVarInt(true));
        ClassShapes current = schemas.current;
        if (current != null && isAllCurrent && !converts) {
            return EntityRecord.of(restOf(input, current), times, sequenceNr);
        }
        StoredValue stored = StoredValue.ofRemaining(input, schemas.writtenAs);
        try {
            if (hasUnconverted) {
                stored.value(codec, VersionDifferences.ofUnconverted());
            }
            RestingValue converted = codec.rest(stored.value(codec, listener));
            if (current == null && converted.shapes().equals(schemas.writtenAs)) {
                schemas.current = converted.shapes();
            }
            return EntityRecord.of(converted, times, sequenceNr);
        } catch (KryoSerializationException e) {
            Failure failure = new Failure(id, "", "state " + stored.className(codec) + ": " + e.getMessage());
            FailedEntityRecord failed =
                    FailedEntityRecord.of(id, stored, times, sequenceNr).withFailure(failure);
            return EntityRecord.of(new Unreadable(restOf(input, schemas.writtenAs), failed), times, sequenceNr);
        }
    }

    private static RestingValue restOf(Input input, ClassShapes schemas) {
        return RestingValue.copyOf(input.getBuffer(), input.position(), input.limit(), schemas);
    }
}
