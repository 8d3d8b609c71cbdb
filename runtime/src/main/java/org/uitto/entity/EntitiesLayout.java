package org.uitto.entity;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoLimits;
import org.uitto.kryo.StoredValue;

/**
 * All entities of a group as bytes: the first slot and how many there are (varints), and if these are not all, in how many groups the type is
 * (varint). Then for each slot how many entities it has (varint) and, in the
 * order of their ids, the id (text) and the state with its class; that of an entity with timers in a {@link TimedEntityRecord}. Equal ones have equal bytes, whether or not they are awake.
 * An entity that has failed is a {@link FailedCell}.
 * As long as nobody has said in how many groups the type is there are no slots.
 *
 * <p>If entities were imported, the number of all slots stands before the first one, and {@link #writeImports how far each is} behind all.
 */
final class EntitiesLayout extends ImmutableSerializer<Entities> {
    private static final int LEAST_BYTES_EACH = 2;

    private final KryoLimits limits;

    EntitiesLayout(KryoLimits limits) {
        this.limits = limits;
    }

    @Override
    public void write(Kryo kryo, Output output, Entities entities) {
        SliceRange part = entities.part();
        int first = part == null ? 0 : part.firstSlot();
        int end = part == null ? 0 : part.endSlot();
        boolean isImported = entities.imports().size() > 0;
        if (isImported) {
            output.writeVarInt(
                    EntityTypeKey.SLOTS, true); // No slot: a version of Uitto that knows of no imports says so.
        }
        output.writeVarInt(first, true);
        output.writeVarInt(end - first, true);
        if (part != null && part.groups() > 1) {
            output.writeVarInt(part.groups(), true);
        }
        List<ClassShapes> schemas = new ArrayList<>();
        for (int slot = first; slot < end; slot++) {
            List<Map.Entry<String, EntityRecord>> cells = entities.in(slot);
            limits.writeCount(output, cells.size());
            for (Map.Entry<String, EntityRecord> cell : cells) {
                output.writeString(cell.getKey());
                if (cell.getValue() instanceof FailedCell failed) {
                    failed.write(output, limits, schemas);
                } else {
                    cell.getValue().write(kryo, output);
                }
            }
        }
        if (isImported) {
            writeImports(output, entities.imports(), first, end);
        }
    }

    /**
     * For each slot how many entities there are (varint) and, in the order of their ids, the id (text), the source if it is another than before
     * (text, or null), and the number of the last event (varint), doubled, and one more if that is over.
     */
    private void writeImports(Output output, Slots<ImportOffset> imports, int first, int end) {
        String source = null;
        for (int slot = first; slot < end; slot++) {
            List<Map.Entry<String, ImportOffset>> marks = imports.slot(slot).inOrder();
            limits.writeCount(output, marks.size());
            for (Map.Entry<String, ImportOffset> each : marks) {
                ImportOffset mark = each.getValue();
                output.writeString(each.getKey());
                output.writeString(mark.source().equals(source) ? null : mark.source());
                output.writeVarLong(2 * mark.upTo() + (mark.isOver() ? 1 : 0), true);
                source = mark.source();
            }
        }
    }

    @Override
    public Entities read(Kryo kryo, Input input, Class<? extends Entities> type) {
        int first = input.readVarInt(true);
        boolean isImported = first == EntityTypeKey.SLOTS;
        SliceRange part = readPart(input, isImported ? input.readVarInt(true) : first);
        Entities entities = Entities.none(KryoCodec.of(kryo), part);
        List<ClassShapes> schemas = new ArrayList<>();
        for (int slot = part == null ? 0 : part.firstSlot(); part != null && slot < part.endSlot(); slot++) {
            int ids = limits.readCount(input, LEAST_BYTES_EACH);
            for (int i = 0; i < ids; i++) {
                String id = input.readString();
                if (id == null) {
                    throw new KryoException("An entity has no id.");
                }
                entities = entities.with(slot, id, entities.find(slot, id), readCell(id, kryo, input, schemas));
            }
        }
        return isImported && part != null ? readImports(input, entities, part) : entities;
    }

    private Entities readImports(Input input, Entities entities, SliceRange part) {
        Entities all = entities;
        String source = "";
        for (int slot = part.firstSlot(); slot < part.endSlot(); slot++) {
            int ids = limits.readCount(input, LEAST_BYTES_EACH);
            for (int i = 0; i < ids; i++) {
                String id = input.readString();
                String other = input.readString();
                long number = input.readVarLong(true);
                if (id == null) {
                    throw new KryoException("An entity that was imported has no id.");
                }
                source = other == null ? source : other;
                all = all.withImport(slot, id, new ImportOffset(source, number >>> 1, number % 2 != 0));
            }
        }
        return all;
    }

    private static @Nullable SliceRange readPart(Input input, int first) {
        int count = input.readVarInt(true);
        if (first == 0 && count == 0) {
            return null;
        }
        int groups = first == 0 && count == EntityTypeKey.SLOTS ? 1 : input.readVarInt(true);
        if (first >= 0 && first < EntityTypeKey.SLOTS && groups > 0 && groups <= EntityTypeKey.SLOTS) {
            SliceRange part = SliceRange.of(first, groups);
            if (part.firstSlot() == first && part.endSlot() == first + count) {
                return part;
            }
        }
        throw new KryoException(
                "These are the entities of " + count + " slots from " + first + " on, of a type in " + groups
                        + " groups, and none of these has just them. Perhaps a newer version of Uitto has written them: then update this node.");
    }

    private EntityRecord readCell(String id, Kryo kryo, Input input, List<ClassShapes> schemas) {
        int classId = StoredValue.peekClassId(input);
        if (classId == FailedCell.CLASS_ID) {
            return FailedCell.read(id, kryo, input, limits, schemas);
        }
        EntityRecord cell = classId == EntityRegistrar.TIMED_CELL
                ? (EntityRecord) kryo.readClassAndObject(input)
                : new EntityRecord(StoredValue.readOrRetain(kryo, input));
        return cell.form() instanceof StoredValue unreadable ? FailedCell.of(id, unreadable, cell.times()) : cell;
    }
}
