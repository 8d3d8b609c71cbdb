package org.uitto.kryo;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Output;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.internal.RecordAnalysis;
import org.uitto.kryo.internal.StructuralChecksum;
import org.uitto.kryo.internal.release.ClassVersions;
import org.uitto.kryo.internal.release.Reading;
import org.uitto.kryo.internal.release.VersionListener;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.FieldSchema;
import org.uitto.kryo.internal.schema.RecordField;

/**
 * Observes the records of one class that a replica reads. If the constructor changes a stored value, the data still needs that code: it is
 * reported as an old version, and the change is recorded in {@link ClassVersions}. If an earlier release has recorded such a change that
 * this one can no longer make, or if the change is another each time, the data is refused. One per serializer and Kryo instance.
 */
@SuppressWarnings("ReferenceEquality") // Schemas are interned, and a miss only repeats a lookup.
final class MigrationObserver {
    private static final int MAX_EXAMINED = 1_000;

    /** A kind of change, whose inputs are determined once. */
    private record Change(ClassShapes schemas, int field, BitSet fieldsWithValues) {}

    private final Class<?> type;
    private final ClassSchema own;
    private final RecordField[] fields;
    private final Function<Object[], Record> constructor;
    private final UittoKryo kryo;
    private final ClassVersions versions;
    private final Set<Change> examined = new HashSet<>();

    private @Nullable ClassSchema latestSchema;
    private @Nullable ClassVersions latestVersions;
    private int latestCount;
    private boolean hasWarned;
    private List<Reading> earlier = List.of();

    MigrationObserver(
            Class<?> type,
            ClassSchema own,
            RecordField[] fields,
            Function<Object[], Record> constructor,
            UittoKryo kryo) {
        this.type = type;
        this.own = own;
        this.fields = fields;
        this.constructor = constructor;
        this.kryo = kryo;
        this.versions = kryo.schemas().versions();
    }

    /**
     * Constructs a record from the values that were just read, and checks it.
     *
     * @param values the arguments of its constructor
     * @param dropped the stored fields that it lacks, and whose values were not the default
     */
    Record construct(Object[] values, ClassSchema written, List<FieldSchema> dropped) {
        VersionListener listener = kryo.readContext().versionListener();
        boolean isCompared =
                listener != null && listener.comparesValues() && !RecordAnalysis.onlyStoresComponents(type);
        long before = isCompared ? checksumOf(values) : 0;
        Record record = constructor.apply(values);
        if (isCompared && before != checksumOf(values)) {
            kryo.readContext().reportOtherVersion(type);
            addInputs(values, written);
        }
        check(record, values, written, dropped);
        return record;
    }

    /** Changes if the constructor modifies an argument, such as a list. */
    private static long checksumOf(Object[] values) {
        try {
            return StructuralChecksum.of(values, Set.of());
        } catch (Throwable e) {
            ApplicationExceptionPolicy.contain(e); // An observation must not make a value unreadable.
            return 0;
        }
    }

    private void check(Record record, Object[] values, ClassSchema written, List<FieldSchema> dropped) {
        ClassVersions visible = versions.exchange().visibleTo(kryo.readContext().versionListener());
        if (written != latestSchema || visible != latestVersions || visible.count() != latestCount) {
            latestSchema = written;
            latestVersions = visible;
            latestCount = visible.count();
            earlier = visible.migrationsOfValues(written);
        }
        // Commands that arrive directly have no such listener.
        for (int i = 0; i < earlier.size() && kryo.readContext().versionListener() != null; i++) {
            requireMigration(earlier.get(i), values, dropped);
            if (!hasWarned && !ClassVersions.mayMigrate(type)) {
                warnIfUnfilled(earlier.get(i), values);
            }
        }
        if (!dropped.isEmpty()) {
            requireInputs(written, dropped);
        }
        if (ClassVersions.mayMigrate(type)) {
            for (int i = 0; i < fields.length; i++) {
                if (!hasValue(record, i, values[i])) {
                    requireRepeatable(values, i);
                    kryo.readContext().reportOtherVersion(type);
                    recordChange(record, values, written, i);
                }
            }
        }
    }

    /** A command that arrives directly has no listener for versions. Only the leader reads it, so it may get any value. */
    private void requireRepeatable(Object[] values, int field) {
        if (kryo.readContext().versionListener() == null) {
            return;
        }
        SerializerBindings bindings = KryoCodec.of(kryo).bindings();
        String name = type.getName() + "." + fields[field].name();
        if (bindings.isUnchecked(name) || bindings.isUnchecked(type.getName())) {
            return;
        }
        Optional<String> refusal = versions.repeatedReads()
                .refusal(
                        name,
                        () -> constructor.apply(copiesOf(values)),
                        (first, second) -> isSame(field, first, second, bindings));
        if (refusal.isPresent()) {
            throw new KryoException(refusal.get());
        }
    }

    /** Equal hash tables may have other bytes, and their elements may lack {@code equals}. */
    private boolean isSame(int field, Record first, Record second, SerializerBindings bindings) {
        try {
            Object expected = fields[field].getter().invoke(first);
            return hasValue(second, field, expected)
                    || bindings.checksum(new Object[] {expected})
                            == bindings.checksum(
                                    new Object[] {fields[field].getter().invoke(second)});
        } catch (Throwable e) {
            ApplicationExceptionPolicy.contain(e);
            return true;
        }
    }

    /** The constructor may modify a collection. */
    private Object[] copiesOf(Object[] values) throws KryoSerializationException {
        Object[] copies = new Object[values.length];
        for (int i = 0; i < copies.length; i++) {
            if (values[i] != null) {
                copies[i] = KryoCodec.of(kryo).wake(serialized(values[i]));
            }
        }
        return copies;
    }

    /** The constructor has changed a stored value, so a later release cannot tell which data needs that, unless it has another version. */
    private void addInputs(Object[] values, ClassSchema written) {
        if (written.version() == own.version()) {
            withValues(values).stream()
                    .forEach(i -> versions.addMigrationInput(Reading.keyOf(written), fields[i].name()));
        }
    }

    private void requireInputs(ClassSchema written, List<FieldSchema> dropped) {
        VersionListener listener = kryo.readContext().versionListener();
        for (FieldSchema field : dropped) {
            if (listener != null
                    && listener.mayBeUnconverted()
                    && own.removed().contains(field.name())
                    && versions.exchange().visibleTo(listener).isMigrationInput(Reading.keyOf(written), field.name())
                    && !kryo.schemas().isRemovedWithoutMigration(own.id(), field.name())) {
                throw new KryoException("In an earlier release, the constructor of " + type.getName()
                        + " has changed such data. " + ClassVersions.remedy(field.name()));
            }
        }
    }

    private void requireMigration(Reading reading, Object[] values, List<FieldSchema> dropped) {
        boolean isNested = !reading.oldSchemas().isEmpty();
        // Otherwise, a class with both fields and no code may be the release before the migration.
        Stream<FieldSchema> unused = isNested && !ClassVersions.mayMigrate(type)
                ? withValues(values).stream().mapToObj(own.parts()::get)
                : Stream.empty();
        Optional<String> source = Stream.concat(dropped.stream(), unused)
                .filter(reading::hasInput)
                .map(FieldSchema::name)
                .filter(name -> !kryo.schemas().isRemovedWithoutMigration(own.id(), name))
                .findFirst();
        for (int i = 0; i < fields.length && source.isPresent(); i++) {
            if (reading.hasOutput(own.parts().get(i))
                    && (isNested ? oldSchemas().containsAll(reading.oldSchemas()) : isDefault(values, i))) {
                throw new KryoException("In such data, an earlier release has filled " + fields[i].name() + " of "
                        + type.getName() + " from " + source.get() + ". " + ClassVersions.remedy(source.get()));
            }
        }
    }

    /** The class may be that of a rollback, which must serve. All stored fields are kept, so the migration can be restored. */
    private void warnIfUnfilled(Reading reading, Object[] values) {
        for (int i = 0; i < fields.length; i++) {
            if (reading.hasOutput(own.parts().get(i))
                    && isDefault(values, i)
                    && withValues(values).stream().mapToObj(own.parts()::get).anyMatch(reading::hasInput)) {
                hasWarned = true;
                LoggerFactory.getLogger(MigrationObserver.class)
                        .warn(
                                "Another release has filled {} of {} from {}, but this one reads its default in stored data. Unless this is a rollback, restore that code until \"uitto status\" shows no old version of the class.",
                                fields[i].name(),
                                type.getName(),
                                reading.inputs());
            }
        }
    }

    private void recordChange(Record record, Object[] values, ClassSchema written, int output) {
        BitSet candidates = withValues(values);
        if (examined.size() >= MAX_EXAMINED || !examined.add(new Change(schemas(), output, candidates))) {
            return;
        }
        Set<String> oldSchemas = isDefault(values, output) ? Set.of() : oldSchemas();
        if (isDefault(values, output) || !oldSchemas.isEmpty()) {
            Set<String> inputs = candidates.stream()
                    .filter(i -> i != output && dependsOn(record, output, values, i))
                    .mapToObj(i -> fields[i].name())
                    .collect(Collectors.toSet());
            versions.add(new Reading(written, own, inputs, Set.of(fields[output].name()), oldSchemas));
        } else {
            addInputs(values, written);
        }
    }

    /** Constructs the record again without one value. If the constructor insists on that, it may use it. */
    @SuppressWarnings("NullAway") // A default may be null.
    private boolean dependsOn(Record record, int output, Object[] values, int input) {
        Object[] others = values.clone();
        others[input] = fields[input].absent();
        try {
            return !hasValue(
                    constructor.apply(copiesOf(others)),
                    output,
                    fields[output].getter().invoke(record));
        } catch (Throwable e) {
            ApplicationExceptionPolicy.contain(e);
            return true;
        }
    }

    /** A defensive copy of a class without {@code equals} has the same bytes. */
    private boolean hasValue(Record record, int field, @Nullable Object expected) {
        try {
            Object actual = fields[field].getter().invoke(record);
            return Objects.deepEquals(actual, expected)
                    || (actual != null && expected != null && serialized(actual).hasBytesOf(serialized(expected)));
        } catch (Throwable e) {
            ApplicationExceptionPolicy.contain(e);
            return false;
        }
    }

    private RestingValue serialized(Object value) {
        Output scratch = kryo.takeScratch();
        RestingValue bytes = RestingValue.of(kryo, value, scratch);
        kryo.releaseScratch(scratch);
        return bytes;
    }

    private boolean isDefault(Object[] values, int field) {
        return Objects.equals(fields[field].absent(), values[field]);
    }

    private BitSet withValues(Object[] values) {
        BitSet found = new BitSet();
        for (int i = 0; i < fields.length; i++) {
            found.set(i, !isDefault(values, i));
        }
        return found;
    }

    private ClassShapes schemas() {
        return Objects.requireNonNull(kryo.readContext().schemas());
    }

    private Set<String> oldSchemas() {
        return versions.oldSchemasIn(schemas().all());
    }
}
