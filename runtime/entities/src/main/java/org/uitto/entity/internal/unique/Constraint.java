package org.uitto.entity.internal.unique;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Unique;
import org.uitto.entity.internal.table.Reference;

/**
 * The replicated state of one version of a constraint. It is kept after its removal, so its position in the group's list identifies it.
 *
 * @param isActive false once it is removed
 * @param nextSlice the entities before this slice are indexed or, after the removal, have no rows any more
 * @param removableUntilMillis until this time, a leader that does not declare the constraint removes it
 * @param release the release whose function has computed or confirmed all rows, or {@link #NO_RELEASE}
 * @param revision the number of keys that were changed without an event of their entity
 * @param conflictCounts the number of listed entities for each {@link IndexedKey.Kind}
 */
record Constraint(
        String name,
        int version,
        boolean isActive,
        int nextSlice,
        long removableUntilMillis,
        long release,
        long revision,
        List<Integer> conflictCounts) {
    static final long NO_RELEASE = 0;

    static Constraint inactive(Unique<?> declared) {
        return new Constraint(
                declared.name(), declared.version(), false, EntityTypeKey.SLICES, 0, NO_RELEASE, 0, List.of(0, 0, 0));
    }

    boolean is(String otherName, int otherVersion) {
        return version == otherVersion && name.equals(otherName);
    }

    /** Returns whether it stands for a reference of a table. It then has no keys, and so needs no pass. */
    boolean isReference() {
        return Reference.isConstraintName(name);
    }

    /** Returns whether it is active, and has an index. */
    boolean hasKeys() {
        return isActive && !isReference();
    }

    boolean isFinished() {
        return nextSlice == EntityTypeKey.SLICES;
    }

    boolean isBuilding() {
        return isActive && !isFinished();
    }

    /** Returns whether an entity's key was computed earlier. During a build, null may also mean that it is not indexed yet. */
    boolean isKnown(@Nullable IndexedKey stored) {
        return stored == null ? isFinished() : !IndexedKey.isUnknown(stored);
    }

    /** Returns the key that the index must have for an entity. One that has failed keeps its key. */
    @Nullable
    IndexedKey keyToStore(@Nullable IndexedKey stored, @Nullable IndexedKey computed) {
        return IndexedKey.isUnknown(computed) && isKnown(stored) ? stored : computed;
    }

    int percent() {
        return 100 * nextSlice / EntityTypeKey.SLICES;
    }

    int count(IndexedKey.Kind kind) {
        return conflictCounts.get(kind.number);
    }

    Constraint withProgress(boolean active, int slice) {
        return new Constraint(name, version, active, slice, removableUntilMillis, release, revision, conflictCounts);
    }

    Constraint removableUntil(long millis) {
        return new Constraint(name, version, isActive, nextSlice, millis, release, revision, conflictCounts);
    }

    Constraint withRelease(long id) {
        return new Constraint(name, version, isActive, nextSlice, removableUntilMillis, id, revision, conflictCounts);
    }

    Constraint revised() {
        return new Constraint(
                name, version, isActive, nextSlice, removableUntilMillis, release, revision + 1, conflictCounts);
    }

    Constraint plus(IndexedKey.Kind kind, int count) {
        List<Integer> counts = new ArrayList<>(conflictCounts);
        counts.set(kind.number, count(kind) + count);
        return new Constraint(
                name, version, isActive, nextSlice, removableUntilMillis, release, revision, List.copyOf(counts));
    }

    /** Layout: the components of each constraint in their order, with varints except for the release. */
    static byte[] toBytes(List<Constraint> all) {
        Output output = new Output(64, -1);
        for (Constraint each : all) {
            output.writeString(each.name);
            output.writeVarInt(each.version, true);
            output.writeBoolean(each.isActive);
            output.writeVarInt(each.nextSlice, true);
            output.writeVarLong(each.removableUntilMillis, true);
            output.writeLong(each.release);
            output.writeVarLong(each.revision, true);
            each.conflictCounts.forEach(count -> output.writeVarInt(count, true));
        }
        return output.toBytes();
    }

    static List<Constraint> listOf(byte[] bytes) {
        List<Constraint> all = new ArrayList<>();
        Input input = new Input(bytes.clone()); // Kryo changes the array while it reads a string.
        while (input.position() < bytes.length) {
            all.add(new Constraint(
                    input.readString(),
                    input.readVarInt(true),
                    input.readBoolean(),
                    input.readVarInt(true),
                    input.readVarLong(true),
                    input.readLong(),
                    input.readVarLong(true),
                    List.of(input.readVarInt(true), input.readVarInt(true), input.readVarInt(true))));
        }
        return List.copyOf(all);
    }
}
