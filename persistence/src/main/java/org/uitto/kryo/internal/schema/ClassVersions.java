package org.uitto.kryo.internal.schema;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The versions of the application's classes that have read older data, in this release or an earlier one. A version that has both an old
 * and a new field may fill the new one from the old one. Once the old field is removed, data without the new one is therefore refused.
 * Thread-safe.
 */
public final class ClassVersions {

    private final LocalClasses registry;
    private final Set<ClassSchema> migrating = new CopyOnWriteArraySet<>();

    /** The classes of this node. */
    public interface LocalClasses {
        @Nullable
        ClassSchema local(int id);

        String nameOf(int id);

        Collection<RegisteredType> all();
    }

    public ClassVersions(LocalClasses registry) {
        this.registry = registry;
    }

    public void add(ClassSchema version) {
        migrating.add(version);
    }

    /** Adds the versions that have written the values of one store, and the local ones that differ from them. */
    public void addAll(List<ClassSchema> stored) {
        for (ClassSchema written : stored) {
            ClassSchema own = registry.local(written.id());
            if (own != null && isOtherVersion(own, written)) {
                add(own);
                add(written);
            }
        }
    }

    /** Returns whether two schemas of an application's class differ in more than order and annotations. */
    public static boolean isOtherVersion(ClassSchema own, ClassSchema written) {
        return own.id() >= RegisteredType.FIRST_USER_ID
                && !(own.parts().size() == written.parts().size()
                        && own.parts().stream()
                                .allMatch(field -> written.parts().stream()
                                        .anyMatch(other -> other.name().equals(field.name()))));
    }

    /** Describes the migration that a value with these schemas needs, if the classes of this node no longer have it. */
    public Optional<String> missingMigration(IntFunction<@Nullable ClassSchema> writtenAs) {
        for (ClassSchema between : migrating) {
            ClassSchema written = writtenAs.apply(between.id());
            ClassSchema own = registry.local(between.id());
            if (written != null
                    && own != null
                    && !own.equals(written)
                    && !own.equals(between)
                    && !written.equals(between)) {
                Optional<String> missing = missingMigration(written, between, own);
                if (missing.isPresent()) {
                    return missing;
                }
            }
        }
        return Optional.empty();
    }

    /** Returns a number that changes whenever {@link #missingMigration} may have another result. */
    public int count() {
        return migrating.size();
    }

    private Optional<String> missingMigration(ClassSchema written, ClassSchema between, ClassSchema own) {
        Optional<FieldSchema> source = written.parts().stream()
                .filter(field -> has(between, field) && !has(own, field))
                .findFirst();
        Optional<FieldSchema> target = addedField(written, between);
        if (source.isPresent() && target.isPresent() && addedField(written, own).isPresent()) {
            return Optional.of("it was stored before " + registry.nameOf(own.id()) + " had the field "
                    + target.get().name()
                    + ", which an earlier release may have filled from "
                    + source.get().name()
                    + ". Restore the field " + source.get().name()
                    + " until \"uitto status\" shows no old version of the class;"
                    + " see docs/guide/schema-evolution.md");
        }
        return Optional.empty();
    }

    private static Optional<FieldSchema> addedField(ClassSchema before, ClassSchema after) {
        return after.parts().stream()
                .filter(field -> !has(before, field) && !before.removed().contains(field.name()))
                .findFirst();
    }

    private static boolean has(ClassSchema schema, FieldSchema field) {
        return schema.parts().stream().anyMatch(field::isSameField);
    }

    /** Returns whether {@link #fingerprint} shows every change in how a value with these schemas is read. */
    public boolean isDescribed(List<ClassSchema> schemas) {
        return schemas.stream().anyMatch(schema -> schema.id() >= RegisteredType.FIRST_USER_ID);
    }

    /** Returns a hash of the schemas and enum constants of this node's classes. */
    public long fingerprint() {
        Output output = new Output(1024, -1);
        registry.all().stream()
                .sorted(Comparator.comparingInt(RegisteredType::id))
                .forEach(registered -> {
                    ClassSchema schema = registry.local(registered.id());
                    if (schema != null) {
                        schema.write(output);
                    }
                    if (registered.type().isEnum()) {
                        Arrays.stream(registered.type().getEnumConstants())
                                .forEach(constant -> output.writeString(((Enum<?>) constant).name()));
                    }
                });
        return UUID.nameUUIDFromBytes(output.toBytes()).getMostSignificantBits();
    }

    /** Returns the versions for a snapshot; no bytes if there are none. */
    public byte[] toBytes() {
        Output output = new Output(64, -1);
        migrating.forEach(version -> version.write(output));
        return output.toBytes();
    }

    /** Adds the result of {@link #toBytes}. */
    public void restore(byte[] bytes) {
        for (Input input = new Input(bytes); !input.end(); ) {
            add(ClassSchema.read(input));
        }
    }
}
