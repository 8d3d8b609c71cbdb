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
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.internal.ConstructorFlow;
import org.uitto.kryo.internal.RecordAnalysis;
import org.uitto.kryo.internal.StructuralChecksum;
import org.uitto.kryo.internal.release.ClassVersions;
import org.uitto.kryo.internal.release.MigrationRules;
import org.uitto.kryo.internal.release.MigrationRules.Rule;
import org.uitto.kryo.internal.release.Reading;
import org.uitto.kryo.internal.release.VersionListener;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.FieldSchema;
import org.uitto.kryo.internal.schema.RecordField;

/**
 * Observes the records of one class that a replica reads. If the constructor changes a stored value, the data still needs that code: it is
 * reported as an old version, and the change is recorded in {@link ClassVersions}. The data is refused if an earlier release has recorded
 * such a change that this one can no longer make, if the change is another each time, or if it breaks the {@link MigrationRules}. One per
 * serializer and Kryo instance.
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
            requireMigration(earlier.get(i), values, dropped, visible.rules());
        }
        if (!dropped.isEmpty()) {
            requireInputs(written, dropped);
        }
        if (ClassVersions.mayMigrate(type)) {
            for (int i = 0; i < fields.length; i++) {
                if (!hasValue(record, i, values[i])) {
                    if (isChecked(i)) {
                        requireRepeatable(values, i);
                        requireDeclared(record, written, i, visible.rules());
                    }
                    kryo.readContext().reportOtherVersion(type);
                    // A command must not keep the rollback of such a release from reading its data.
                    if (kryo.readContext().versionListener() != null || !isUndeclared(written, i, visible.rules())) {
                        recordChange(record, values, written, i);
                    }
                }
            }
        }
    }

    /** A command that arrives directly has no listener for versions. Only the leader reads it, so it may get any value. */
    private boolean isChecked(int field) {
        SerializerBindings bindings = KryoCodec.of(kryo).bindings();
        return kryo.readContext().versionListener() != null
                && !bindings.isUnchecked(nameOf(field))
                && !bindings.isUnchecked(type.getName());
    }

    private String nameOf(int field) {
        return type.getName() + "." + fields[field].name();
    }

    private void requireRepeatable(Object[] values, int field) {
        Optional<String> refusal = versions.repeatedReads()
                .refusal(
                        nameOf(field),
                        () -> constructor.apply(copiesOf(values)),
                        (first, second) -> isSame(field, first, second));
        if (refusal.isPresent()) {
            throw new KryoException(refusal.get());
        }
    }

    /**
     * Refuses a value that the constructor has computed for a stored field of its own version: the release before would read the result, and
     * update only the inputs. It also refuses a value that each further read would change again.
     */
    private void requireDeclared(Record record, ClassSchema written, int field, MigrationRules rules) {
        FieldSchema part = own.parts().get(field);
        if (isUndeclared(written, field, rules)) {
            List<String> inputs = ConstructorFlow.of(type).inputsOf(part.name());
            throw new KryoException("The constructor of " + type.getName() + " computes the stored " + part.name()
                    + " again from " + String.join(", ", inputs) + ". Declare this migration with @SchemaVersion("
                    + (own.version() + 1) + "); see docs/reference/class-changes.md");
        } else if (own.constantOf(part).isEmpty()
                && rules.applies(Rule.DECLARED, part, written, own)
                && changesAgain(record, field)) {
            throw new KryoException("The constructor of " + type.getName() + " changes the stored " + part.name()
                    + " each time that it is read. Fill a new field only while that has its default instead;"
                    + " see docs/reference/class-changes.md");
        }
    }

    private boolean isUndeclared(ClassSchema written, int field, MigrationRules rules) {
        FieldSchema part = own.parts().get(field);
        return !ConstructorFlow.of(type).inputsOf(part.name()).isEmpty()
                && written.version() == own.version()
                && written.parts().stream().anyMatch(part::isSameField)
                && rules.applies(Rule.DECLARED, part, written, own);
    }

    private boolean changesAgain(Record record, int field) {
        try {
            Object[] results = new Object[fields.length];
            for (int i = 0; i < results.length; i++) {
                results[i] = fields[i].getter().invoke(record);
            }
            return !isSame(field, record, constructor.apply(copiesOf(results)));
        } catch (Throwable e) {
            ApplicationExceptionPolicy.contain(e); // A failed copy shows no difference.
            return false;
        }
    }

    /** Equal hash tables may have other bytes, and their elements may lack {@code equals}. */
    private boolean isSame(int field, Record first, Record second) {
        SerializerBindings bindings = KryoCodec.of(kryo).bindings();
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

    private void requireMigration(Reading reading, Object[] values, List<FieldSchema> dropped, MigrationRules rules) {
        boolean isNested = !reading.oldSchemas().isEmpty();
        for (int i = 0; i < fields.length; i++) {
            FieldSchema output = own.parts().get(i);
            if (!reading.hasOutput(output)
                    || !(isNested ? oldSchemas().containsAll(reading.oldSchemas()) : isDefault(values, i))) {
                continue;
            }
            boolean isCodeGone = (isNested && !ClassVersions.mayMigrate(type))
                    || (!reading.isNewerThan(own)
                            && rules.isNotComputed(output, own)
                            && rules.applies(Rule.KEPT, output, reading.written(), own));
            Stream<FieldSchema> unused =
                    isCodeGone ? withValues(values).stream().mapToObj(own.parts()::get) : Stream.empty();
            Optional<String> source = Stream.concat(dropped.stream(), unused)
                    .filter(reading::hasInput)
                    .map(FieldSchema::name)
                    .filter(name -> !kryo.schemas().isRemovedWithoutMigration(own.id(), name))
                    .findFirst();
            if (source.isPresent()) {
                throw new KryoException("In such data, an earlier release has filled " + output.name() + " of "
                        + type.getName() + " from " + source.get() + ". " + ClassVersions.remedy(source.get()));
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

    /** Constructs the record again without one value. If the constructor insists on that, it may use it, unless it only normalizes the output. */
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
            return !ConstructorFlow.of(type).inputsOf(fields[output].name()).isEmpty();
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
