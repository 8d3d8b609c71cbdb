package org.uitto.replicated.internal.state;

import com.esotericsoftware.kryo.KryoException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.Omission;
import org.uitto.kryo.Removed;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.schema.RegisteredType;
import org.uitto.log.EntryMetadata;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.store.SnapshotBytes;
import org.uitto.replicated.internal.codec.UnknownDataTracker;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.state.GroupClasses.Used;

/**
 * Names the removed fields in each snapshot. They are stored like skipped data, so a release that still has such a field never reads its
 * default from the snapshot. It copies the state of a peer, or serves nothing. Thread-safe.
 */
public final class RemovedFields {
    private static final String CAUSE = " (declared with @Removed)";
    private static final String JACKSON_CAUSE = " (a removed Jackson property)";

    /** Ends the omission that makes earlier releases of Uitto refuse a snapshot. They print it in their error. */
    private static final String DOWNGRADE_REMEDY = " (removed while Uitto 0.6 ran; if no peer has that data,"
            + " start 0.6 again instead of the steps below, and see its docs/operate/upgrade.md)";

    private final ValueCodec codec;
    private final GroupClasses classes;

    /** The fields that were already missing when they were declared as removed, which is how an operator accepts their loss. */
    private final Set<Field> givenUp = ConcurrentHashMap.newKeySet();

    /** The fields that the latest snapshot has named. */
    private final Set<Field> named = ConcurrentHashMap.newKeySet();

    /** Whether data of a class, by its name, may still need a migration that this release has removed. */
    private volatile Predicate<String> needsMigration = name -> false;

    /** @param part the name of the field, after that of its class and a dot if the class has no id */
    private record Field(int classId, String part) {
        static Field of(Omission omission) {
            return new Field(omission.classId(), omission.part());
        }

        String className() {
            return part.substring(0, part.lastIndexOf('.'));
        }
    }

    RemovedFields(ValueCodec codec, GroupClasses classes) {
        this.codec = codec;
        this.classes = classes;
    }

    /** Returns whether {@code omission} is a removed field, and not one that its writer did not know. */
    public static boolean hasNamed(Omission omission) {
        return omission.text().endsWith(CAUSE) || omission.text().endsWith(JACKSON_CAUSE);
    }

    /**
     * Returns a hash of each removed field that a snapshot names. Backups store these hashes, so they must not change.
     *
     * @throws java.io.UncheckedIOException if the bytes cannot be fetched
     */
    public static List<Integer> hashesIn(SnapshotBytes snapshot) {
        try {
            return missingFrom(SnapshotCodec.open(snapshot).metadata()).stream()
                    .filter(RemovedFields::hasNamed)
                    .map(field -> (field.classId() + ":" + field.part()).hashCode())
                    .toList();
        } catch (CodecException | KryoException e) {
            return List.of(); // The snapshot of another kind of state machine. Corruption is found by its checksum.
        }
    }

    /** Returns whether this release has the field or class that a snapshot lacks. */
    boolean isNeeded(Omission omission) {
        return omission.classId() != GroupClasses.NO_ID
                ? codec.canRepresent(omission)
                : classes.find(omission.classId(), Field.of(omission).className()).stream()
                        .flatMap(type -> ClassModel.of(type).serializedFields().stream())
                        .anyMatch(field -> omission.part().endsWith("." + field.name()));
    }

    /** Records that a restored snapshot lacks a field that its release, or this one, declares as removed. */
    void onRestored(Omission omission) {
        Field field = Field.of(omission);
        (hasNamed(omission) ? named : givenUp).add(field);
        if (field.classId == GroupClasses.NO_ID) {
            classes.restore(field.className());
        }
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
    static List<Omission> missingFrom(EntryMetadata metadata) throws CodecException {
        List<Omission> all = new ArrayList<>();
        for (int tag : List.of(EntryMetadata.OMISSIONS, EntryMetadata.REMOVED_FIELDS)) {
            all.addAll(UnknownDataTracker.omissions(metadata.get(tag).orElse(new byte[0])));
        }
        all.removeIf(omission -> omission.text().endsWith(DOWNGRADE_REMEDY));
        return all;
    }

    /** Lists the {@code skipped} data and the removed fields in the metadata of a snapshot whose state was computed with the {@code used} classes. */
    EntryMetadata addTo(EntryMetadata metadata, List<Omission> skipped, List<Used> used) {
        List<Omission> fields = removedFrom(used).toList();
        List<Omission> omissions = new ArrayList<>(skipped);
        List<Omission> others = new ArrayList<>();
        fields.forEach(field -> (isUnderstoodByAllMembers(field) ? omissions : others).add(field));
        others.stream().filter(field -> !named.contains(Field.of(field))).forEach(RemovedFields::warnOfDowngrade);
        // Earlier releases cannot look these up in their classes, so they must refuse the snapshot with any classes.
        others.stream()
                .filter(field -> !isOfKryo(field))
                .forEach(field -> omissions.add(Omission.ofAnything(field.text() + DOWNGRADE_REMEDY)));
        named.clear();
        fields.forEach(omission -> named.add(Field.of(omission)));
        return SnapshotCodec.with(
                SnapshotCodec.with(metadata, EntryMetadata.OMISSIONS, UnknownDataTracker.toBytes(omissions)),
                EntryMetadata.REMOVED_FIELDS,
                UnknownDataTracker.toBytes(others));
    }

    /** Release 0.5 recognizes the removed fields of Kryo's classes. It takes the others for skipped data, as earlier releases do with all. */
    private boolean isUnderstoodByAllMembers(Omission field) {
        return codec.protocolVersion() >= (isOfKryo(field) ? ProtocolVersion.FIFTH : ProtocolVersion.SIXTH);
    }

    private static boolean isOfKryo(Omission field) {
        return field.classId() >= RegisteredType.FIRST_USER_ID;
    }

    private static void warnOfDowngrade(Omission field) {
        LoggerFactory.getLogger(RemovedFields.class)
                .warn(
                        "The snapshots of this node no longer have {}. {} See docs/operate/upgrade.md.",
                        field.text(),
                        isOfKryo(field)
                                ? "To restore that field, roll back the application before you downgrade Uitto."
                                : "An earlier release of Uitto refuses them, and needs the state of a peer without this removal.");
    }

    private Stream<Omission> removedFrom(List<Used> used) {
        return used.stream()
                .flatMap(each -> Stream.concat(declaredBy(each), droppedByJackson(each)))
                .filter(omission -> !givenUp.contains(Field.of(omission))
                        && !isNeeded(omission)
                        && !mustBeRestorable(Field.of(omission)));
    }

    private Stream<Omission> droppedByJackson(Used used) {
        return KryoCodec.get(codec.system()).bindings().droppedProperties(used.type()).stream()
                .map(each -> new Omission(each.classId(), each.part(), each.text() + JACKSON_CAUSE));
    }

    private static Stream<Omission> declaredBy(Used used) {
        String className = used.type().getName();
        String prefix = used.id() == GroupClasses.NO_ID ? className + "." : "";
        return Stream.ofNullable(used.type().getAnnotation(Removed.class))
                .flatMap(removed -> Stream.of(removed.value()))
                .map(field -> new Omission(used.id(), prefix + field, field + " of " + className + CAUSE));
    }
}
