package org.uitto.entity.internal.storage;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.uitto.entity.EntityEvent;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.release.VersionListener;
import org.uitto.store.internal.rows.Row;
import org.uitto.store.internal.rows.RowKey;

/**
 * A part of the data of a group, in a form that either store can read and write; protocol version 7. States stay serialized, with their schemas.
 *
 * <p>Layout: whether states may be unconverted (1 byte); the schemas, the rows and the mailbox items, each list after its length (varint); the next position; whether it is the last page (1 byte).
 * A row is its store key and its value. An item is its entity id (string), its number (varint) and its command. Each array follows its length (varint).
 *
 * @param rows entities as a {@link StoredEntityCodec} with {@code schemas} encodes them, and all other rows
 * @param next the position of the following page
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record MovePage(
        boolean hasUnconverted,
        List<ClassShapes> schemas,
        List<Row> rows,
        List<MailboxItem> items,
        byte[] next,
        boolean isLast) {
    // The approximate overheads on the heap, which exceed those on disk.
    private static final int BYTES_PER_ENTITY = 100;
    private static final int BYTES_PER_ROW = 200;

    /** A stashed command or, with the number 0 and no bytes, the fact that an entity is remembered. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record MailboxItem(String entityId, long number, byte[] command) {}

    /** Returns the approximate size of its rows and items in a store. */
    public long sizeBytes() {
        return rows.stream()
                        .mapToLong(row -> row.key().bytes().length
                                + row.value().length
                                + (row.key().kind().equals(EntityKeys.ENTITY) ? BYTES_PER_ENTITY : BYTES_PER_ROW))
                        .sum()
                + items.stream()
                        .mapToLong(item -> BYTES_PER_ROW + item.entityId.length() + item.command.length)
                        .sum();
    }

    /**
     * Returns {@code table} with the data of this page.
     *
     * @param versions receives how the states differ from the classes
     * @param recovery tries to recover an entity that has failed
     */
    public EntityTable addTo(
            EntityTable table,
            KryoCodec codec,
            VersionListener versions,
            BiFunction<EntityTable, String, EntityTable> recovery) {
        StoredEntityCodec entities = new StoredEntityCodec(codec, versions);
        schemas.forEach(entities::register);
        entities.setUnconverted(hasUnconverted);
        EntityTable after = table;
        for (Row row : rows) {
            if (row.key().kind().equals(EntityKeys.ENTITY)) {
                String id = EntityKeys.idOf(row.key());
                StoredEntity entity = entities.decode(id, row.value(), true);
                EntityRecord record = entity.record == null ? null : entity.record.orFailed(id);
                after = after.withCopied(row.key().slice(), id, record, entity.importOffset);
                after = record instanceof FailedEntityRecord ? recovery.apply(after, id) : after;
            } else {
                after = after.withRows(after.rows().with(row.key(), row.value()));
            }
        }
        Function<byte[], StoredValue> commands = StoredValue.reader(codec);
        for (MailboxItem item : items) {
            after = after.withMailboxAfter(
                    item.number == 0
                            ? new EntityEvent.Remembered(item.entityId, true)
                            : new EntityEvent.Stashed(item.entityId, item.number, commands.apply(item.command)));
        }
        return after;
    }

    public byte[] toBytes() {
        Output output = new Output(4_096, -1);
        output.writeBoolean(hasUnconverted);
        output.writeVarInt(schemas.size(), true);
        schemas.forEach(each -> write(output, each.toBytes()));
        output.writeVarInt(rows.size(), true);
        for (Row row : rows) {
            write(output, row.key().toStoreKey());
            write(output, row.value());
        }
        output.writeVarInt(items.size(), true);
        for (MailboxItem item : items) {
            output.writeString(item.entityId);
            output.writeVarLong(item.number, true);
            write(output, item.command);
        }
        write(output, next);
        output.writeBoolean(isLast);
        return output.toBytes();
    }

    /** Reads the result of {@link #toBytes}, and may change {@code bytes} meanwhile. */
    public static MovePage ofBytes(byte[] bytes) {
        Input input = new Input(bytes);
        return new MovePage(
                input.readBoolean(),
                readList(input, () -> schemasOf(readBytes(input))),
                readList(input, () -> new Row(RowKey.ofStoreKey(readBytes(input)), readBytes(input))),
                readList(input, () -> new MailboxItem(input.readString(), input.readVarLong(true), readBytes(input))),
                readBytes(input),
                input.readBoolean());
    }

    static ClassShapes schemasOf(byte[] bytes) {
        return bytes.length == 0 ? ClassShapes.NONE : ClassShapes.ofBytes(bytes, 0, bytes.length);
    }

    static <T> List<T> readList(Input input, Supplier<T> element) {
        return Stream.generate(element).limit(input.readVarInt(true)).toList();
    }

    static void write(Output output, byte[] bytes) {
        output.writeVarInt(bytes.length, true);
        output.writeBytes(bytes);
    }

    static byte[] readBytes(Input input) {
        return input.readBytes(input.readVarInt(true));
    }
}
