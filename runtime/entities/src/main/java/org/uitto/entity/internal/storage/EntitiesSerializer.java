package org.uitto.entity.internal.storage;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.layout.Split;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoLimits;
import org.uitto.kryo.StoredValue;
import org.uitto.replicated.internal.codec.NumberedEvent;
import org.uitto.store.internal.rows.Rows;

/**
 * Serializes all entities of a group. Layout: the first slice and the number of slices (varints) and, unless these are
 * all slices, the number of groups of the type (varint). Then, for each slice, its number of entities (varint) and,
 * sorted by id, each id (string) and state with its class. The state of an entity with timers is wrapped in a
 * {@link EntityRecordWithTimers}, and a failed entity is a {@link FailedEntityRecord}. If its last event has a sequence number, the class id of {@code NumberedEvent} and that number (varint) precede the state. Equal states have equal bytes, whether the
 * entities are active or passivated. Until the number of groups is set, there are no slices.
 *
 * <p>If entities were imported, the total number of slices precedes the first slice, and the {@linkplain #writeImports
 * import offsets} come last.
 *
 * <p>The state of a group that is involved in a split starts with {@link #SPLIT_MARKER} and its {@linkplain #writeSplit
 * own header}. If entities have {@linkplain #writeMailboxes mailboxes}, these precede that. {@link Rows} precede those, after their marker, and the {@link CopyState} of a move comes first of all.
 */
public final class EntitiesSerializer extends ImmutableSerializer<EntityTable> {
    // The Kryo ids that are also read without Kryo.
    public static final int HAPPENED = 225;
    public static final int TIMED_RECORD = 228;

    /** Also marks the sequence number of an entity in a snapshot. */
    public static final int NUMBERED_EVENT = 238;

    private static final int MIN_BYTES_PER_ENTITY = 2;

    /** Not a valid slice, so that a version without splits reports an error. */
    private static final int SPLIT_MARKER = EntityTypeKey.SLICES + 1;

    private static final int MAILBOXES_MARKER = EntityTypeKey.SLICES + 4;
    private static final int ROWS_MARKER = EntityTypeKey.SLICES + 5;
    private static final int COPY_MARKER = EntityTypeKey.SLICES + 7;

    private final KryoLimits limits;
    private final SplitSerializer splits;

    public EntitiesSerializer(KryoLimits limits) {
        this.limits = limits;
        this.splits = new SplitSerializer(limits);
    }

    @Override
    public void write(Kryo kryo, Output output, EntityTable entities) {
        CopyState copy = entities.splitState().copy();
        if (copy != null) {
            output.writeVarInt(COPY_MARKER, true);
            copy.write(output);
        }
        if (!entities.rows().isEmpty()) {
            output.writeVarInt(ROWS_MARKER, true);
            entities.rows().write(output);
        }
        if (!entities.mailboxes().isEmpty()) {
            writeMailboxes(output, entities.mailboxes());
        }
        SliceRange range = entities.range();
        if (range != null && !(range.isInitial() && entities.splitState().equals(SplitState.NONE))) {
            writeSplit(kryo, output, entities, range);
            return;
        }
        int first = range == null ? 0 : range.firstSlice();
        int end = range == null ? 0 : range.endSlice();
        boolean isImported = entities.heap().imports().size() > 0;
        if (isImported) {
            output.writeVarInt(
                    EntityTypeKey.SLICES,
                    true); // Not a valid slice, so that a version without imports reports an error.
        }
        output.writeVarInt(first, true);
        output.writeVarInt(end - first, true);
        if (range != null && range.groups() > 1) {
            output.writeVarInt(range.groups(), true);
        }
        writeRecords(kryo, output, entities, first, end);
        if (isImported) {
            writeImports(output, entities.heap().imports(), first, end);
        }
    }

    /**
     * Writes the marker and the number of mailboxes (varints). Each has its entity id, whether that is remembered (1 byte), the
     * size of its stash (varint), and the number (varint) and value of each command.
     */
    private void writeMailboxes(Output output, Map<String, DurableMailbox> mailboxes) {
        List<ClassShapes> schemas = new ArrayList<>();
        output.writeVarInt(MAILBOXES_MARKER, true);
        output.writeVarInt(mailboxes.size(), true);
        mailboxes.forEach((id, mailbox) -> {
            output.writeString(id);
            output.writeBoolean(mailbox.isRemembered());
            output.writeVarInt(mailbox.stash().size(), true);
            mailbox.commands().forEach((number, command) -> {
                output.writeVarLong(number, true);
                command.write(output, schemas);
            });
        });
    }

    /** Returns the events that fill the mailboxes. */
    private static List<EntityEvent> readMailboxes(Kryo kryo, Input input) {
        List<ClassShapes> schemas = new ArrayList<>();
        List<EntityEvent> events = new ArrayList<>();
        for (int left = input.readVarInt(true); left > 0; left--) {
            String id = input.readString();
            events.add(new EntityEvent.Remembered(id, input.readBoolean()));
            for (int stashed = input.readVarInt(true); stashed > 0; stashed--) {
                events.add(
                        new EntityEvent.Stashed(id, input.readVarLong(true), StoredValue.read(kryo, input, schemas)));
            }
        }
        return events;
    }

    private void writeRecords(Kryo kryo, Output output, EntityTable entities, int first, int end) {
        List<ClassShapes> schemas = new ArrayList<>();
        for (int slice = first; slice < end; slice++) {
            List<Map.Entry<String, EntityRecord>> records = entities.entitiesIn(slice);
            limits.writeCount(output, records.size());
            for (Map.Entry<String, EntityRecord> record : records) {
                output.writeString(record.getKey());
                EntityRecord value = record.getValue().orFailed(record.getKey());
                if (value.sequenceNr() > 0) {
                    kryo.writeClass(output, NumberedEvent.class);
                    output.writeVarLong(value.sequenceNr(), true);
                }
                if (value instanceof FailedEntityRecord failed) {
                    failed.write(output, limits, schemas);
                } else {
                    value.write(kryo, output);
                }
            }
        }
    }

    /**
     * Writes the marker, the four components of the range and the number of splits (varints), the splits, the entities,
     * the import offsets, whether there is a handover (1 byte), and the handover in the same format.
     */
    private void writeSplit(Kryo kryo, Output output, EntityTable entities, SliceRange range) {
        output.writeVarInt(SPLIT_MARKER, true);
        output.writeVarInt(range.number(), true);
        output.writeVarInt(range.groups(), true);
        output.writeVarInt(range.firstSlice(), true);
        output.writeVarInt(range.endSlice(), true);
        SplitState state = entities.splitState();
        limits.writeCount(output, state.splits().size());
        state.splits().forEach(split -> splits.write(kryo, output, split));
        writeRecords(kryo, output, entities, range.firstSlice(), range.endSlice());
        writeImports(output, entities.heap().imports(), range.firstSlice(), range.endSlice());
        output.writeBoolean(state.handover() != null);
        if (state.handover() != null) {
            write(kryo, output, state.handover());
        }
    }

    /**
     * Writes, for each slice, the number of entities (varint) and, sorted by id: the id (string), the source (string,
     * or null if it equals the previous one), and the last sequence number times 2, plus 1 if the import is closed
     * (varint).
     */
    private void writeImports(Output output, EntityMap<ImportOffset> imports, int first, int end) {
        String source = null;
        for (int slice = first; slice < end; slice++) {
            List<Map.Entry<String, ImportOffset>> offsets = imports.slice(slice).sortedEntries();
            limits.writeCount(output, offsets.size());
            for (Map.Entry<String, ImportOffset> each : offsets) {
                ImportOffset offset = each.getValue();
                output.writeString(each.getKey());
                output.writeString(offset.source().equals(source) ? null : offset.source());
                output.writeVarLong(2 * offset.upTo() + (offset.isClosed() ? 1 : 0), true);
                source = offset.source();
            }
        }
    }

    @Override
    public EntityTable read(Kryo kryo, Input input, Class<? extends EntityTable> type) {
        return readGroup(kryo, input, false);
    }

    private EntityTable readGroup(Kryo kryo, Input input, boolean isHandover) {
        int first = input.readVarInt(true);
        if (first == COPY_MARKER) {
            CopyState copy = CopyState.read(input);
            EntityTable entities = readGroup(kryo, input, isHandover);
            return entities.withSplitState(entities.splitState().withCopy(copy));
        } else if (first == ROWS_MARKER) {
            Rows rows = Rows.read(input);
            return readGroup(kryo, input, isHandover).withRows(rows);
        } else if (first != MAILBOXES_MARKER) {
            return readEntities(kryo, input, first, isHandover);
        }
        List<EntityEvent> mailboxes = readMailboxes(kryo, input);
        EntityTable entities = readEntities(kryo, input, input.readVarInt(true), isHandover);
        for (EntityEvent event : mailboxes) {
            entities = entities.withMailboxAfter(event);
        }
        return entities;
    }

    private static KryoException corruptHandover() {
        return new KryoException("Cannot deserialize the stored entities: the handover of a split is corrupt.");
    }

    private EntityTable readEntities(Kryo kryo, Input input, int first, boolean isHandover) {
        if (first == SPLIT_MARKER) {
            return readSplit(kryo, input, !isHandover);
        } else if (isHandover) {
            throw corruptHandover();
        }
        boolean isImported = first == EntityTypeKey.SLICES;
        SliceRange range = readRange(input, isImported ? input.readVarInt(true) : first);
        EntityTable entities = readRecords(kryo, input, range);
        return isImported && range != null ? readImports(input, entities, range) : entities;
    }

    private EntityTable readSplit(Kryo kryo, Input input, boolean mayHaveHandover) {
        SliceRange range = new SliceRange(
                input.readVarInt(true), input.readVarInt(true), input.readVarInt(true), input.readVarInt(true));
        if (range.number() < 0
                || range.groups() < 1
                || range.firstSlice() < 0
                || (range.firstSlice() >= range.endSlice() && range.endSlice() + range.firstSlice() != 0)
                || range.endSlice() > EntityTypeKey.SLICES) {
            throw new KryoException("Cannot deserialize the stored entities: invalid range of " + range + ".");
        }
        List<Split> all = new ArrayList<>();
        for (int left = limits.readCount(input, SplitSerializer.MIN_BYTES); left > 0; left--) {
            all.add(splits.read(kryo, input, Split.class));
        }
        EntityTable entities = readImports(input, readRecords(kryo, input, range), range);
        boolean hasHandover = input.readBoolean();
        if (hasHandover && !mayHaveHandover) {
            throw corruptHandover();
        }
        return entities.withSplitState(
                new SplitState(List.copyOf(all), hasHandover ? readGroup(kryo, input, true) : null, null));
    }

    private EntityTable readRecords(Kryo kryo, Input input, @Nullable SliceRange range) {
        EntityTable entities = EntityTable.none(KryoCodec.of(kryo), range);
        List<ClassShapes> schemas = new ArrayList<>();
        for (int slice = range == null ? 0 : range.firstSlice(); range != null && slice < range.endSlice(); slice++) {
            int ids = limits.readCount(input, MIN_BYTES_PER_ENTITY);
            for (int i = 0; i < ids; i++) {
                String id = input.readString();
                if (id == null) {
                    throw new KryoException("Cannot deserialize the stored entities: an entity has no id.");
                }
                entities = entities.with(slice, id, entities.find(slice, id), readRecord(id, kryo, input, schemas));
            }
        }
        return entities;
    }

    private EntityTable readImports(Input input, EntityTable entities, SliceRange range) {
        EntityTable all = entities;
        String source = "";
        for (int slice = range.firstSlice(); slice < range.endSlice(); slice++) {
            int ids = limits.readCount(input, MIN_BYTES_PER_ENTITY);
            for (int i = 0; i < ids; i++) {
                String id = input.readString();
                String other = input.readString();
                long number = input.readVarLong(true);
                if (id == null) {
                    throw new KryoException(
                            "Cannot deserialize the progress of an entity import: an entity has no id.");
                }
                source = other == null ? source : other;
                all = all.withImport(slice, id, new ImportOffset(source, number >>> 1, number % 2 != 0));
            }
        }
        return all;
    }

    private static @Nullable SliceRange readRange(Input input, int first) {
        int count = input.readVarInt(true);
        if (first == 0 && count == 0) {
            return null;
        }
        int groups = first == 0 && count == EntityTypeKey.SLICES ? 1 : input.readVarInt(true);
        if (first >= 0 && first < EntityTypeKey.SLICES && groups > 0 && groups <= EntityTypeKey.SLICES) {
            SliceRange range = SliceRange.of(first, groups);
            if (range.firstSlice() == first && range.endSlice() == first + count) {
                return range;
            }
        }
        throw new KryoException(
                "Invalid slice range: " + count + " slices starting at " + first + " match no group of a type with "
                        + groups + " groups. If a newer version of Uitto wrote these entities, update this node.");
    }

    private EntityRecord readRecord(String id, Kryo kryo, Input input, List<ClassShapes> schemas) {
        int classId = StoredValue.peekClassId(input);
        long sequenceNr = 0;
        if (classId == NUMBERED_EVENT) {
            input.readVarInt(true);
            sequenceNr = input.readVarLong(true);
            classId = StoredValue.peekClassId(input);
        }
        if (classId == FailedEntityRecord.CLASS_ID) {
            return FailedEntityRecord.read(id, sequenceNr, kryo, input, limits, schemas);
        }
        EntityRecord record = classId == TIMED_RECORD
                ? (EntityRecord) kryo.readClassAndObject(input)
                : new EntityRecord(StoredValue.readOrRetain(kryo, input));
        return record.form() instanceof StoredValue unreadable
                ? FailedEntityRecord.of(id, unreadable, record.times(), sequenceNr)
                : EntityRecord.of(record.form(), record.times(), sequenceNr);
    }
}
