package org.uitto.kryo;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.uitto.kryo.internal.release.FieldRemovals.Successor;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.ConstantNames;
import org.uitto.kryo.internal.schema.FieldMatching;
import org.uitto.kryo.internal.schema.FieldSchema;
import org.uitto.kryo.internal.schema.Incompatibility;
import org.uitto.kryo.internal.schema.Incompatibility.Kind;
import org.uitto.kryo.internal.schema.RegisteredType;
import org.uitto.kryo.internal.schema.RegistrationTable;

/** Compares stored schemas with the classes of this process, by the rules of the reader, without reading a value. For a single use. */
final class SchemaComparison {
    private final SchemaRegistry registry;
    private final RegistrationTable table;
    private final Set<ClassSchema> stored;
    private final Map<Integer, List<ClassSchema>> versionsById;
    private final Set<Incompatibility> found = new LinkedHashSet<>();

    /** The ids of the classes that the stored fields declare, for those that are read and those that are skipped. */
    private final Set<Integer> readIds = new HashSet<>();

    private final Set<Integer> skippedIds = new HashSet<>();

    private SchemaComparison(SchemaRegistry registry, Collection<ClassSchema> schemas) {
        this.registry = registry;
        this.table = registry.table();
        this.stored = new LinkedHashSet<>(schemas);
        stored.removeIf(schema -> schema.id() < RegisteredType.FIRST_USER_ID);
        this.versionsById = stored.stream().collect(Collectors.groupingBy(ClassSchema::id));
    }

    /** @param schemas may have several versions of a class */
    static List<Incompatibility> of(SchemaRegistry registry, Collection<ClassSchema> schemas) {
        SchemaComparison comparison = new SchemaComparison(registry, schemas);
        List<ClassSchema> unknown = new ArrayList<>();
        for (ClassSchema schema : comparison.stored) {
            RegisteredType registered = registry.table().byId(schema.id());
            if (registered == null || !isStoredUnder(registered, schema)) {
                unknown.add(schema);
            } else {
                comparison.compare(registered, schema);
            }
        }
        comparison.addUnknown(unknown);
        return List.copyOf(comparison.found);
    }

    /** Returns whether a schema with the id of {@code name} belongs to that name, and not to another with the same id. */
    static boolean isStoredUnder(RegisteredType name, ClassSchema written) {
        return !name.isNamed() || written.removed().contains(name.nameCheck());
    }

    /** Returns the error message if the class has evidently swapped names with one of {@code others}. */
    static Optional<String> swappedNames(
            SchemaRegistry registry, ClassSchema local, ClassSchema written, Stream<ClassSchema> others) {
        if (written.hasFieldsOf(local) || declaresRemoval(local, written)) {
            return Optional.empty();
        }
        return others.filter(other -> other.isNamed() && other.hasFieldsOf(local))
                .filter(other -> {
                    ClassSchema otherLocal = registry.local(other.id());
                    return otherLocal != null && otherLocal.hasFieldsOf(written) && !declaresRemoval(otherLocal, other);
                })
                .findFirst()
                .map(other -> registry.nameOf(local.id()) + " and " + registry.nameOf(other.id())
                        + " each have the fields that the other has stored. If they have swapped names, annotate each with"
                        + " @Formerly and its old name; if not, declare the fields that are gone with @Removed.");
    }

    private static boolean declaresRemoval(ClassSchema local, ClassSchema written) {
        return written.parts().stream().anyMatch(part -> local.removed().contains(part.name()));
    }

    private void compare(RegisteredType registered, ClassSchema written) {
        Class<?> type = registered.type();
        ClassSchema own = registry.local(written.id());
        if (own == null) {
            if (registered.isNamed()) { // Otherwise a hand-written serializer decides what it reads.
                add(
                        Kind.UNREADABLE,
                        written,
                        "",
                        type.getName() + " can no longer be serialized field by field. Undo its last change.");
            }
            return;
        }
        SchemaFieldMapping plan = SchemaFieldMapping.of(type, own, written, table);
        found.addAll(plan.incompatibilities());
        if (written.version() >= own.oldestReadable()) {
            addSkippedMigrations(written, own);
        }
        for (int i = 0; i < written.parts().size(); i++) {
            Set<Integer> ids = plan.target(i) == SchemaFieldMapping.SKIPPED ? skippedIds : readIds;
            written.parts().get(i).declaredIds().forEach(ids::add);
        }
        if (registered.isNamed() && neverHadFieldsOf(written, own)) {
            swappedNames(registry, own, written, stored.stream().filter(other -> neverHadFieldsOf(other, written)))
                    .ifPresent(text -> add(Kind.UNREADABLE, written, "", text));
        }
        if (own.form() == ClassSchema.Form.CONSTANT) {
            compareConstants(type, written);
        } else if (written.parts().stream().anyMatch(part -> !part.formerNames().isEmpty())) {
            versionsOf(written)
                    .forEach(older -> found.addAll(FieldMatching.lostRenames(type.getName(), own, written, older)));
        }
    }

    private void addSkippedMigrations(ClassSchema written, ClassSchema own) {
        List<Successor> successors = registry.versions().removals().successorsIn(written, own, stored);
        successors.forEach(each -> add(Kind.SOME_VALUES, written, each.removed().name(), each.refusal()));
        for (FieldSchema field : written.parts()) {
            if (own.removed().contains(field.name())
                    && own.parts().stream().noneMatch(field::isSameField)
                    && successors.stream().map(Successor::removed).noneMatch(field::equals)) {
                registry.versions()
                        .rules()
                        .skippedVersion(field.name(), written, own)
                        .ifPresent(text -> add(Kind.SOME_VALUES, written, field.name(), text));
            }
        }
    }

    private List<ClassSchema> versionsOf(ClassSchema schema) {
        return versionsById.getOrDefault(schema.id(), List.of());
    }

    private boolean neverHadFieldsOf(ClassSchema schema, ClassSchema other) {
        return versionsOf(schema).stream().noneMatch(other::hasFieldsOf);
    }

    private void compareConstants(Class<?> type, ClassSchema written) {
        ConstantNames own = EnumByNameSerializer.namesOf(type);
        ConstantNames writer = ConstantNames.in(written);
        for (String name : writer.formerNames().keySet()) {
            if (own.resolve(name, writer).isEmpty()) {
                add(
                        own.lostRename(name, writer).isPresent() ? Kind.UNREADABLE : Kind.SOME_VALUES,
                        written,
                        name,
                        EnumByNameSerializer.describeUnknown(type, name, writer));
            }
        }
    }

    /** The class of a skipped value is not needed, nor are those of its fields. */
    private void addUnknown(List<ClassSchema> unknown) {
        for (int before = -1; before != skippedIds.size(); ) {
            before = skippedIds.size();
            for (ClassSchema schema : unknown) {
                if (isOnlySkipped(schema)) {
                    schema.parts().stream()
                            .flatMapToInt(FieldSchema::declaredIds)
                            .forEach(skippedIds::add);
                    if (schema.form() == ClassSchema.Form.ROW || schema.form() == ClassSchema.Form.PAIRS) {
                        skippedIds.add(FieldSchema.ANY_CLASS); // The schema does not name the class of the elements.
                    }
                }
            }
        }
        for (ClassSchema schema : unknown) {
            if (!isOnlySkipped(schema)) {
                boolean mayBeSkipped = skippedIds.contains(FieldSchema.ANY_CLASS) && !readIds.contains(schema.id());
                add(
                        mayBeSkipped ? Kind.SOME_VALUES : Kind.UNKNOWN_CLASS,
                        schema,
                        "",
                        KryoFailures.describeUnknown(schema.id(), ClassShapes.of(List.of(schema)), table));
            }
        }
    }

    private boolean isOnlySkipped(ClassSchema schema) {
        return skippedIds.contains(schema.id()) && !readIds.contains(schema.id());
    }

    private void add(Kind kind, ClassSchema schema, String part, String text) {
        found.add(new Incompatibility(kind, schema.id(), part, text));
    }
}
