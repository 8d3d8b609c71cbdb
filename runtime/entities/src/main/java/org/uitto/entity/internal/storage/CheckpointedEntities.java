package org.uitto.entity.internal.storage;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.util.ArrayList;
import java.util.List;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.internal.machine.StateStore;

/** The value of a snapshot whose entities are in the files of a checkpoint. */
public final class CheckpointedEntities implements KryoSerializable, StateStore.Checkpoint {
    /** The state without what is stored. */
    private final EntityTable resident;

    // These include the slices of a handover.
    private final SliceCounts counts;
    private final SliceCounts failedCounts;

    private final List<ClassShapes> schemas;

    private CheckpointedEntities(
            EntityTable resident, SliceCounts counts, SliceCounts failedCounts, List<ClassShapes> schemas) {
        this.resident = resident;
        this.counts = counts;
        this.failedCounts = failedCounts;
        this.schemas = schemas;
    }

    /** Describes a table that has been written. */
    static CheckpointedEntities of(EntityTable table) {
        SliceCounts counts = SliceCounts.ZERO;
        SliceCounts failedCounts = SliceCounts.ZERO;
        for (EntityTable part : table.parts()) {
            for (int slice = 0; slice < EntityTypeKey.SLICES; slice++) {
                counts = counts.plus(slice, part.disk().indexes().counts().of(slice));
                failedCounts = failedCounts.plus(
                        slice, part.disk().indexes().failedCounts().of(slice));
            }
        }
        return new CheckpointedEntities(
                table.mapParts(EntityTable::withoutStored),
                counts,
                failedCounts,
                table.disk().store().codec.schemas());
    }

    @Override
    public List<ClassShapes> schemas() {
        return schemas;
    }

    /** Returns the table, given a new store that has opened the checkpoint. */
    EntityTable in(DiskStore store) {
        schemas.forEach(store.codec::register);
        return resident.mapParts(part -> part.storedIn(
                DiskRecords.of(store, counts.only(part.rangeOrAll()), failedCounts.only(part.rangeOrAll()))));
    }

    /** Layout: the {@link EntitiesSerializer table}, both {@link SliceCounts}, the number of schema sets, and each after its length (varints). */
    public static final class Serializer extends ImmutableSerializer<CheckpointedEntities> {
        @Override
        public void write(Kryo kryo, Output output, CheckpointedEntities entities) {
            kryo.writeObject(output, entities.resident);
            entities.counts.write(output);
            entities.failedCounts.write(output);
            output.writeVarInt(entities.schemas.size(), true);
            for (ClassShapes schemas : entities.schemas) {
                MovePage.write(output, schemas.toBytes());
            }
        }

        @Override
        public CheckpointedEntities read(Kryo kryo, Input input, Class<? extends CheckpointedEntities> type) {
            EntityTable resident = kryo.readObject(input, EntityTable.class);
            SliceCounts counts = SliceCounts.read(input);
            SliceCounts failedCounts = SliceCounts.read(input);
            List<ClassShapes> schemas = new ArrayList<>();
            for (int left = input.readVarInt(true); left > 0; left--) {
                schemas.add(MovePage.schemasOf(MovePage.readBytes(input)));
            }
            return new CheckpointedEntities(resident, counts, failedCounts, schemas);
        }
    }
}
