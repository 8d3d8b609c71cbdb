package org.uitto.replicated.internal.release;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.Removed;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.release.Omission;
import org.uitto.log.EntryMetadata;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.release.GroupClasses.Used;
import org.uitto.replicated.internal.release.MissingData.Cause;

/**
 * Names the removed fields in each snapshot. They are stored like skipped data, so a release that still has such a field never reads its
 * default from the snapshot of a group of its own. It copies the state of a peer, or serves nothing. In a shared log, only the entities
 * fail whose values lack the field; there the names serve backups and Uitto 0.8. Thread-safe.
 */
public final class RemovedFields {
    private final ValueCodec codec;
    private final GroupClasses classes;

    /** The fields that were already missing when they were declared as removed, which is how an operator accepts their loss. */
    private final Set<Field> givenUp = ConcurrentHashMap.newKeySet();

    /** The fields that the latest snapshot has named. */
    private final Set<Field> named = ConcurrentHashMap.newKeySet();

    private volatile boolean hasRestoredWithoutField;

    /** Whether data of a class, by its name, may still need a migration that this release has removed. */
    private volatile Predicate<String> needsMigration = _ -> false;

    /** @param part the name of the field, after that of its class and a dot if the class has no id */
    private record Field(int classId, String part) {
        static Field of(Omission omission) {
            return new Field(omission.classId(), omission.part());
        }

        String className() {
            return part.substring(0, part.lastIndexOf('.'));
        }
    }

    public RemovedFields(ValueCodec codec, GroupClasses classes) {
        this.codec = codec;
        this.classes = classes;
    }

    /** Returns a hash of each removed field that a snapshot names. Backups store these hashes, so they must not change. */
    public static List<Integer> hashesIn(EntryMetadata snapshot) throws CodecException {
        return missingFrom(snapshot).stream()
                .filter(MissingData::isRemovedField)
                .map(field -> (field.subject().classId() + ":" + field.subject().part()).hashCode())
                .toList();
    }

    /** Returns whether this release has the field or class that a snapshot lacks. */
    public boolean isNeeded(Omission omission) {
        return omission.classId() != GroupClasses.NO_ID
                ? codec.canRepresent(omission)
                : classes.find(omission.classId(), Field.of(omission).className()).stream()
                        .flatMap(type -> ClassModel.of(type).serializedFields().stream())
                        .anyMatch(field -> omission.part().endsWith("." + field.name()));
    }

    /** Records that a restored snapshot lacks a field that its release, or this one, declares as removed. */
    public void onRestored(MissingData missing) {
        Field field = Field.of(missing.subject());
        (missing.isRemovedField() ? named : givenUp).add(field);
        if (isNeeded(missing.stored())) {
            hasRestoredWithoutField = true;
        }
        if (field.classId == GroupClasses.NO_ID) {
            classes.restore(field.className());
        }
    }

    /** Returns whether a shared log has restored a snapshot that lacks a field of this release. */
    boolean hasRestoredWithoutField() {
        return hasRestoredWithoutField;
    }

    /**
     * Returns whether the next snapshot would name other fields than the latest.
     *
     * @param oldClasses those whose migrations may have been removed too early. Their fields are not named, because the remedy is to restore them
     */
    boolean update(List<Used> used, Predicate<String> oldClasses) {
        needsMigration = oldClasses;
        return named.stream().anyMatch(this::mustBeRestorable) || hasUnnamed(used);
    }

    boolean hasUnnamed(List<Used> used) {
        return removedFrom(used).anyMatch(omission -> !named.contains(Field.of(omission)));
    }

    private boolean mustBeRestorable(Field field) {
        KryoCodec kryo = KryoCodec.get(codec.system());
        return field.classId != GroupClasses.NO_ID
                && needsMigration.test(kryo.nameOf(field.classId))
                && kryo.versions().isSourceOfMigration(field.classId, field.part);
    }

    /** Returns the skipped data and the removed fields that the metadata of a snapshot lists. */
    public static List<MissingData> missingFrom(EntryMetadata metadata) throws CodecException {
        List<MissingData> all = new ArrayList<>();
        for (int tag : List.of(EntryMetadata.OMISSIONS, EntryMetadata.REMOVED_FIELDS)) {
            UnknownDataTracker.omissions(metadata.get(tag).orElse(new byte[0]))
                    .forEach(stored -> all.add(MissingData.ofStored(stored)));
        }
        all.removeIf(each -> each.cause() == Cause.DOWNGRADE_GUARD);
        return all;
    }

    /** Lists the {@code skipped} data and the removed fields in the metadata of a snapshot whose state was computed with the {@code used} classes. */
    public EntryMetadata addTo(EntryMetadata metadata, List<Omission> skipped, List<Used> used) {
        List<Omission> fields = removedFrom(used).toList();
        List<Omission> omissions = new ArrayList<>(skipped);
        omissions.addAll(fields);
        named.clear();
        fields.forEach(omission -> named.add(Field.of(omission)));
        return omissions.isEmpty()
                ? metadata
                : metadata.with(EntryMetadata.OMISSIONS, UnknownDataTracker.toBytes(omissions));
    }

    private Stream<Omission> removedFrom(List<Used> used) {
        return used.stream()
                .flatMap(each -> Stream.concat(declaredBy(each), droppedByJackson(each)))
                .map(MissingData::stored)
                .filter(omission -> !givenUp.contains(Field.of(omission))
                        && !isNeeded(omission)
                        && !mustBeRestorable(Field.of(omission)));
    }

    private Stream<MissingData> droppedByJackson(Used used) {
        return KryoCodec.get(codec.system()).bindings().droppedProperties(used.type()).stream()
                .map(each -> new MissingData(each, Cause.DROPPED_BY_JACKSON));
    }

    private static Stream<MissingData> declaredBy(Used used) {
        String className = used.type().getName();
        String prefix = used.id() == GroupClasses.NO_ID ? className + "." : "";
        return Stream.ofNullable(used.type().getAnnotation(Removed.class))
                .flatMap(removed -> Stream.of(removed.value()))
                .map(field -> new MissingData(
                        new Omission(used.id(), prefix + field, field + " of " + className), Cause.DECLARED));
    }
}
