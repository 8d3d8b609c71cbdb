package org.uitto.replicated.internal.release;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import org.apache.pekko.serialization.Serializer;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.Removed;
import org.uitto.kryo.SchemaVersion;
import org.uitto.kryo.SerializerBindings;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.RecordAnalysis;
import org.uitto.kryo.internal.release.ClassVersions;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.release.GroupClasses.Used;

/**
 * Encodes the <em>origin</em> of a state: a number that rises when a snapshot is restored without a migration that its writer had. The state
 * then depends on where that snapshot was taken, so only states of the same origin are equal; see {@code docs/internals/mechanisms/releases.md}.
 *
 * <p>Layout: the origin, and the origin after a rollback (8 bytes each); then for each class with a migration its id, its name and its {@link
 * Migration}. Thread-safe.
 */
public record StateOrigin(ValueCodec codec, GroupClasses classes) {
    /** The origin of a state that no rollback has affected. */
    public static final long INITIAL = 0;

    private static final int NODE_BITS = 16;

    /**
     * The signs of a migration in one version of a class.
     *
     * @param constructor 0 if it stores its arguments, 1 if it may replace them, and 2 if it computes values
     * @param componentCount 0 unless the class is a record
     */
    private record Migration(int version, int oldestReadable, int constructor, int componentCount, int removedCount) {
        boolean exists() {
            return version > 1 || constructor > 0 || removedCount > 0;
        }

        /** A later release that removes the migration declares that, or removes the old field. */
        boolean isUndoneBy(Migration own) {
            if (own.removedCount < removedCount && own.componentCount > componentCount) {
                return true; // It may restore the source of a migration, which the snapshot lacks.
            }
            return own.version != version
                    ? own.version < version
                    : own.constructor < constructor
                            && own.oldestReadable <= oldestReadable
                            && own.componentCount == componentCount;
        }

        void write(Output output) {
            List.of(version, oldestReadable, constructor, componentCount, removedCount)
                    .forEach(number -> output.writeVarInt(number, true));
        }

        static Migration read(Input input) {
            return new Migration(
                    input.readVarInt(true),
                    input.readVarInt(true),
                    input.readVarInt(true),
                    input.readVarInt(true),
                    input.readVarInt(true));
        }
    }

    /** Returns the metadata of the snapshot that {@code node} takes at {@code index}; no bytes if there is nothing to record. */
    public byte[] toBytes(long origin, NodeId node, long index, List<Used> used) {
        List<Used> migrating =
                used.stream().filter(each -> migrationOf(each.type()).exists()).toList();
        if (origin == INITIAL && migrating.isEmpty()) {
            return new byte[0];
        }
        Output output = new Output(64, -1);
        output.writeLong(origin);
        // At the same index, two disk stores may have converted different records.
        output.writeLong(
                origin + (index << NODE_BITS) + Math.floorMod(node.value().hashCode(), 1 << NODE_BITS));
        for (Used each : migrating) {
            output.writeVarInt(each.id(), false);
            output.writeString(each.id() == GroupClasses.NO_ID ? each.type().getName() : "");
            migrationOf(each.type()).write(output);
        }
        return output.toBytes();
    }

    /** Returns the origin of the state that this release restores from a snapshot with this metadata. */
    public long restore(byte[] metadata) {
        Input input = new Input(metadata);
        long origin = input.readLong();
        long afterRollback = input.readLong();
        while (!input.end()) {
            int id = input.readVarInt(false);
            String name = input.readString();
            Migration written = Migration.read(input);
            if (id == GroupClasses.NO_ID) {
                classes.restore(name);
            }
            if (classes.find(id, name)
                    .map(this::migrationOf)
                    .filter(written::isUndoneBy)
                    .isPresent()) {
                origin = afterRollback;
            }
        }
        return origin;
    }

    private Migration migrationOf(Class<?> type) {
        SerializerBindings bindings = KryoCodec.get(codec.system()).bindings();
        Serializer other = bindings.migrations().hasMigration(type.getName()) ? bindings.boundTo(type) : null;
        SchemaVersion declared = type.getAnnotation(SchemaVersion.class);
        return new Migration(
                Math.max(
                        declared == null ? 1 : declared.value(),
                        other == null ? 1 : bindings.migrations().versionOf(other, type.getName())),
                declared == null ? 1 : declared.oldestReadable(),
                !ClassVersions.mayMigrate(type) ? 0 : RecordAnalysis.computesComponents(type) ? 2 : 1,
                type.isRecord() ? type.getRecordComponents().length : 0,
                type.isAnnotationPresent(Removed.class)
                        ? ClassModel.of(type)
                                .withoutFields(List.of(
                                        type.getAnnotation(Removed.class).value()))
                                .size()
                        : 0);
    }
}
