package org.uitto.kryo.internal.release;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.uitto.kryo.internal.RecordAnalysis;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.FieldMatching;
import org.uitto.kryo.internal.schema.FieldSchema;
import org.uitto.kryo.internal.schema.Incompatibility;
import org.uitto.kryo.internal.schema.RegisteredType;

/**
 * The versions of the application's classes that have read older data, in this release or an earlier one. If the code of such a version may
 * have filled a new field from an old one, data without the new field is refused once the old one is removed.
 * Thread-safe.
 */
public final class ClassVersions {

    private static final byte READING = 0;
    private static final byte MANIFEST = 1;

    private static final ClassValue<Boolean> MAY_MIGRATE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return type.isRecord() && !RecordAnalysis.keepsComponents(type);
        }
    };

    private final LocalClasses registry;
    private final FieldRemovals removals;
    private final MigrationRules rules;
    private final ClassFacts facts = new ClassFacts();
    private final RepeatedReads repeatedReads = new RepeatedReads();
    private final VersionExchange exchange = new VersionExchange(this);
    private final Set<String> observedInputs = ConcurrentHashMap.newKeySet();
    private final Set<Reading> readings = new CopyOnWriteArraySet<>();

    /** The readings that Uitto 0.4 has already ignored. Their values stay readable, but are not rewritten. */
    private final Set<Reading> ignored = new CopyOnWriteArraySet<>();

    /** The manifests of other serializers that a release has migrated to a higher version, and the {@linkplain #keyOf properties} that this changed. */
    private final Set<String> migratedManifests = new CopyOnWriteArraySet<>();

    /** The classes of this node. */
    public interface LocalClasses {
        @Nullable
        ClassSchema local(int id);

        /** Returns the schemas of the application's classes that this process has used. */
        Stream<ClassSchema> described();

        String nameOf(int id);

        boolean hasRemovedFields();

        /** Returns whether the class with this id declares a field with a supertype of {@code part}, other than one that all classes may have. */
        boolean declaresSupertypeOf(int id, Class<?> part);

        /** Passes each name in the {@code @Removed} of a known class to {@code action}, with the id of that class. */
        void forEachRemovedField(BiConsumer<Integer, String> action);

        /** Returns whether the class with this id declares that no field was filled from a removed one. */
        boolean isRemovedWithoutMigration(int id, String field);

        @Nullable
        Class<?> classOf(int id);
    }

    public ClassVersions(LocalClasses registry) {
        this.registry = registry;
        this.removals = new FieldRemovals(this, registry);
        this.rules = new MigrationRules(this, registry);
    }

    public MigrationRules rules() {
        return rules;
    }

    public RepeatedReads repeatedReads() {
        return repeatedReads;
    }

    public FieldRemovals removals() {
        return removals;
    }

    Stream<Reading> readings() {
        return readings.stream();
    }

    public VersionExchange exchange() {
        return exchange;
    }

    public ClassFacts facts() {
        return facts;
    }

    /** Records that this release changes values of a version of a class, which do not show whether they are migrated, possibly from {@code field}. */
    public void addMigrationInput(String version, String field) {
        if (observedInputs.add(version + " " + field)) {
            facts.add(ClassFacts.Kind.MIGRATION_INPUT, version + " " + field);
        }
    }

    public boolean isMigrationInput(String version, String field) {
        return facts.has(ClassFacts.Kind.MIGRATION_INPUT, version + " " + field);
    }

    /** Returns whether this release has {@linkplain #addMigrationInput such a migration}. */
    public boolean hasUndeclaredMigration() {
        return !observedInputs.isEmpty();
    }

    /** Returns false if a class has no code that could change a value while it is read. */
    public static boolean mayMigrate(Class<?> type) {
        return MAY_MIGRATE.get(type);
    }

    /** Records that the local version of a class, {@code own}, reads another. If it has code, only {@link #add(Reading)} tells what that does. */
    public void add(ClassSchema written, ClassSchema own) {
        removals.recordAdditions(written, own);
        if (!mayMigrate(Objects.requireNonNull(registry.classOf(own.id())))) {
            add(new Reading(written, own, Set.of(), Set.of(), Set.of()));
        }
    }

    public void add(Reading observed) {
        readings.add(observed);
    }

    /** Returns the migrations that some values with this schema have needed, and others not. */
    public List<Reading> migrationsOfValues(ClassSchema written) {
        return readings.stream()
                .filter(each -> each.written().equals(written) && each.fillsStoredField())
                .toList();
    }

    /** Returns a key for each of {@code schemas} that is another version of a local class. */
    public Set<String> oldSchemasIn(List<ClassSchema> schemas) {
        return schemas.stream()
                .filter(schema -> {
                    ClassSchema own = registry.local(schema.id());
                    return own != null && isOtherVersion(own, schema);
                })
                .map(Reading::keyOf)
                .collect(Collectors.toSet());
    }

    public void addMigratedManifest(String manifest) {
        migratedManifests.add(manifest);
    }

    /** Records that the migration of a manifest has added or removed a property. */
    public void addMigratedProperty(String manifest, String name) {
        migratedManifests.add(keyOf(manifest, name));
    }

    public boolean wasMigrated(String manifest, String property) {
        return migratedManifests.contains(keyOf(manifest, property));
    }

    /** Has only a hash of the name, which may be a key of a map, and so a user's data. */
    private static String keyOf(String manifest, String property) {
        return manifest + " " + property.hashCode();
    }

    public boolean wasMigrated(String manifest) {
        return migratedManifests.contains(manifest);
    }

    /** Adds the versions that have written the values of one store, oldest first. Each, and the local one, has read those before it. */
    public void addAll(List<ClassSchema> stored) {
        Map<Integer, Set<ClassSchema>> byId = new TreeMap<>();
        stored.forEach(schema ->
                byId.computeIfAbsent(schema.id(), _ -> new LinkedHashSet<>()).add(schema));
        byId.forEach((id, versions) -> {
            ClassSchema own = registry.local(id);
            if (own != null) {
                addHistory(List.copyOf(versions), own);
            }
        });
    }

    private void addHistory(List<ClassSchema> versions, ClassSchema own) {
        for (int i = 0; i < versions.size(); i++) {
            ClassSchema written = versions.get(i);
            if (isOtherVersion(own, written)) {
                add(written, own);
            }
            for (int j = i + 1; j < versions.size(); j++) {
                ClassSchema reader = versions.get(j);
                Reading reading = Reading.ofUnknownCode(written, reader);
                if (isRecorded(written, reader)) {
                    continue;
                }
                if (versions.subList(j + 1, versions.size()).stream()
                        .anyMatch(later -> missingMigration(reading, later).isPresent())) {
                    ignore(reading, own);
                } else if (isOtherVersion(reading.reader(), written)) {
                    readings.add(reading);
                }
            }
        }
    }

    /** Returns whether {@code reader} has recorded what its code does with the data of {@code written}. */
    private boolean isRecorded(ClassSchema written, ClassSchema reader) {
        return readings.stream()
                .anyMatch(known ->
                        known.written().equals(written) && known.reader().equals(reader));
    }

    private void ignore(Reading reading, ClassSchema own) {
        if (ignored.add(reading)) {
            missingMigration(reading, own)
                    .ifPresent(problem -> LoggerFactory.getLogger(ClassVersions.class)
                            .warn("If the disk store still has such a state, it is read with a default: {}", problem));
        }
    }

    /** Returns whether any class of the application that has been used declares a field as removed. */
    public boolean hasRemovedFields() {
        return registry.hasRemovedFields();
    }

    /** Returns whether a migration that the class with this id no longer has may have read a field. */
    public boolean isSourceOfMigration(int id, String field) {
        ClassSchema own = registry.local(id);
        return own != null
                && !registry.isRemovedWithoutMigration(id, field)
                && (own.oldestReadable() > 1
                        || removals.wasRefused(id, field)
                        || Stream.concat(readings.stream(), ignored.stream())
                                .anyMatch(each ->
                                        own.equals(registry.local(each.reader().id()))
                                                && each.inputs().contains(field)));
    }

    /** Returns the application's class with this id, if Kryo writes it field by field. */
    public Optional<Class<?>> classOf(int id) {
        return Optional.ofNullable(
                id < RegisteredType.FIRST_USER_ID || registry.local(id) == null ? null : registry.classOf(id));
    }

    /** Returns whether the local class with this id declares a field as removed. */
    public boolean isDeclaredRemoved(int id, String field) {
        ClassSchema own = registry.local(id);
        return own != null && own.removed().contains(field);
    }

    /** Returns whether two schemas of an application's class differ in their declared version, their form or their fields. */
    public static boolean isOtherVersion(ClassSchema own, ClassSchema written) {
        return own.id() >= RegisteredType.FIRST_USER_ID
                && !(own.id() == written.id()
                        && own.form() == written.form()
                        && own.version() == written.version()
                        && typesOf(own).equals(typesOf(written)));
    }

    /** Names the fields that only one of {@code written} and its local class has, and a different declared version. */
    public Stream<String> changesSince(ClassSchema written) {
        ClassSchema own = written.id() < RegisteredType.FIRST_USER_ID ? null : registry.local(written.id());
        if (own == null) {
            return Stream.empty();
        }
        Stream<String> fields = Stream.concat(
                        own.parts().stream().filter(field -> !has(written, field)),
                        written.parts().stream().filter(field -> !has(own, field)))
                .map(field -> "the field " + field.name());
        return Stream.concat(
                        fields, own.version() == written.version() ? Stream.empty() : Stream.of("the @SchemaVersion"))
                .map(change -> change + " of " + registry.nameOf(own.id()));
    }

    private static Set<List<Object>> typesOf(ClassSchema schema) {
        return schema.parts().stream()
                .map(field -> List.<Object>of(field.name(), field.kind()))
                .collect(Collectors.toSet());
    }

    /** Returns why {@code type}, whose schema is {@code own}, declares that it cannot read {@code written}; empty if it does not. */
    public static Optional<String> refusal(Class<?> type, ClassSchema own, ClassSchema written) {
        if (written.version() > own.version()) {
            return Optional.of("The data has version " + written.version() + " of " + type.getName()
                    + ", and this process has version " + own.version()
                    + ". Update it. To roll back, keep its @SchemaVersion("
                    + written.version() + ") in the older release.");
        }
        return written.version() >= own.oldestReadable()
                ? Optional.empty()
                : Optional.of(
                        "Version " + written.version() + " of " + type.getName()
                                + " is stored, but its @SchemaVersion has oldestReadable = " + own.oldestReadable()
                                + ". Run the release with the migration until \"uitto status\" shows no old version of the class.");
    }

    /** Describes the migration that a value with these schemas needs, if the classes of this node no longer have it. */
    public Optional<String> missingMigration(IntFunction<@Nullable ClassSchema> writtenAs) {
        return missingMigration(readings, writtenAs)
                .or(() -> readings.stream()
                        .flatMap(known -> lostRename(known.reader(), writtenAs).stream())
                        .findFirst());
    }

    /** Describes a former name that {@code earlier} has declared, and without which another field would get a stored value. */
    private Optional<String> lostRename(ClassSchema earlier, IntFunction<@Nullable ClassSchema> writtenAs) {
        ClassSchema own = registry.local(earlier.id());
        ClassSchema written = writtenAs.apply(earlier.id());
        if (own == null
                || written == null
                || own.equals(written)
                || own.equals(earlier)
                || earlier.parts().stream().allMatch(part -> part.formerNames().isEmpty())) {
            return Optional.empty();
        }
        return FieldMatching.lostRenames(registry.nameOf(own.id()), own, earlier, written).stream()
                .map(Incompatibility::text)
                .findFirst();
    }

    /** Returns whether a readable value with these schemas has a field that a restored migration may need. */
    public boolean mayNeedMigration(IntFunction<@Nullable ClassSchema> writtenAs) {
        return missingMigration(ignored, writtenAs).isPresent();
    }

    /** Returns a number that changes whenever {@link #missingMigration(IntFunction)} may have another result. */
    public int count() {
        return readings.size() + observedInputs.size();
    }

    private Optional<String> missingMigration(Set<Reading> known, IntFunction<@Nullable ClassSchema> writtenAs) {
        for (Reading reading : known) {
            ClassSchema own = registry.local(reading.written().id());
            Optional<String> problem = own != null
                            && reading.written()
                                    .equals(writtenAs.apply(reading.written().id()))
                    ? missingMigration(reading, own)
                    : Optional.empty();
            if (problem.isPresent()) {
                return problem;
            }
        }
        return Optional.empty();
    }

    /** Describes the field that the earlier reader may have filled, and that {@code own} cannot fill. */
    private Optional<String> missingMigration(Reading reading, ClassSchema own) {
        List<FieldSchema> targets = addedFields(reading.written(), reading.reader())
                .filter(field -> reading.outputs().contains(field.name()))
                .toList();
        Optional<FieldSchema> unfilled = targets.stream()
                .filter(field -> isNoLongerFilled(field, reading, own))
                .findFirst();
        Optional<FieldSchema> source = reading.written().parts().stream()
                .filter(field -> (unfilled.isPresent() || !has(own, field)) && reading.hasInput(field))
                .filter(field -> !registry.isRemovedWithoutMigration(own.id(), field.name()))
                .min(Comparator.comparing(field -> has(own, field))); // A removed field is the likelier source.
        Optional<FieldSchema> target = unfilled.or(() -> targets.stream().findFirst());
        if (source.isEmpty()
                || target.isEmpty()
                || addedFields(reading.written(), own).findAny().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("it was stored before " + registry.nameOf(own.id()) + " had the field "
                + target.get().name()
                + ", which an earlier release may have filled from "
                + source.get().name()
                + ". " + remedy(source.get().name()));
    }

    /** Returns what to do about data that still needs a migration from the field {@code source}. */
    public static String remedy(String source) {
        return "Restore the field " + source
                + " and that code until \"uitto status\" shows no old version of the class. If no field was filled from it,"
                + " annotate the class with @NotMigrated(\"" + source
                + "\") instead; see docs/reference/class-changes.md";
    }

    /** Returns whether the local class has kept a field, but not the code that is known to have filled it. */
    private boolean isNoLongerFilled(FieldSchema field, Reading reading, ClassSchema own) {
        Class<?> type = registry.classOf(own.id());
        return type != null
                && !reading.equals(Reading.ofUnknownCode(reading.written(), reading.reader()))
                && !reading.isNewerThan(own)
                && has(own, field)
                && (!mayMigrate(type)
                        || (rules.isNotComputed(field, own)
                                && rules.applies(MigrationRules.Rule.KEPT, field, reading.written(), own)));
    }

    private static Stream<FieldSchema> addedFields(ClassSchema before, ClassSchema after) {
        return after.parts().stream()
                .filter(field -> !has(before, field) && !before.removed().contains(field.name()));
    }

    private static boolean has(ClassSchema schema, FieldSchema field) {
        return schema.parts().stream().anyMatch(field::isSameField);
    }

    /** Returns whether {@link #fingerprint} shows every change in how a value with these schemas is read. */
    public boolean isDescribed(List<ClassSchema> schemas) {
        return schemas.stream().anyMatch(schema -> schema.id() >= RegisteredType.FIRST_USER_ID);
    }

    /** Returns a hash of the schemas and enum constants that this node has for the classes of {@code stored}, and of {@code context}. */
    public long fingerprint(List<ClassSchema> stored, String context) {
        Output output = new Output(1024, -1);
        output.writeString(context);
        stored.stream().mapToInt(ClassSchema::id).distinct().sorted().forEach(id -> {
            ClassSchema schema = registry.local(id);
            Class<?> type = registry.classOf(id);
            if (schema != null) {
                schema.write(output);
            }
            if (type != null && type.isEnum()) {
                Arrays.stream(type.getEnumConstants())
                        .forEach(constant -> output.writeString(((Enum<?>) constant).name()));
            }
        });
        return UUID.nameUUIDFromBytes(output.toBytes()).getMostSignificantBits();
    }

    /** Returns the versions for a snapshot; no bytes if there are none. */
    public byte[] toBytes() {
        rules.recordExemptions();
        Output output = new Output(64, -1);
        for (Reading reading : readings) {
            output.writeByte(READING);
            reading.write(output);
        }
        for (String manifest : migratedManifests) {
            output.writeByte(MANIFEST);
            output.writeString(manifest);
        }
        output.writeBytes(toBytes(facts.all()));
        return output.toBytes();
    }

    /** Writes {@linkplain ClassFacts#all facts} like manifests, which Uitto 0.5 keeps without using them. */
    public static byte[] toBytes(List<String> facts) {
        Output output = new Output(64, -1);
        for (String fact : facts) {
            output.writeByte(MANIFEST);
            output.writeString(fact);
        }
        return output.toBytes();
    }

    /** Returns the number of items in {@link #toBytes()}, which never falls. */
    public int size() {
        return readings.size() + migratedManifests.size() + facts.known().size();
    }

    ClassVersions newEmpty() {
        return new ClassVersions(registry);
    }

    /** Adds a result of {@code toBytes}, and returns its facts. */
    public List<String> restore(byte[] bytes) {
        List<String> found = new ArrayList<>();
        for (Input input = new Input(bytes); !input.end(); ) {
            if (input.readByte() == MANIFEST) {
                String text = input.readString();
                (ClassFacts.isFact(text) ? found : migratedManifests).add(text);
            } else {
                readings.add(Reading.read(input));
            }
        }
        found.forEach(facts::restore);
        return found;
    }
}
