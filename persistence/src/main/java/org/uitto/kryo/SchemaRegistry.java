package org.uitto.kryo;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.ConfigurationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.release.ClassVersions;
import org.uitto.kryo.internal.release.Omission;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.ConstantNames;
import org.uitto.kryo.internal.schema.FieldSchema;
import org.uitto.kryo.internal.schema.RegisteredType;
import org.uitto.kryo.internal.schema.RegistrationTable;

/** The schemas of this node's classes, and an intern table for the schemas of other versions. Thread-safe. */
final class SchemaRegistry implements ClassVersions.LocalClasses {
    /** Bounds the intern table, so that hostile input cannot exhaust the memory. */
    private static final int MAX_INTERNED = 4096;

    private final RegistrationTable table;
    private final Map<Integer, ClassSchema> local = new ConcurrentHashMap<>();
    private final Map<ClassSchema, ClassSchema> internedClasses = new ConcurrentHashMap<>();
    private final Map<ClassShapes, ClassShapes> interned = new ConcurrentHashMap<>();

    private final ClassVersions versions = new ClassVersions(this);

    /** The ids of the classes whose schemas have been derived on demand, if they have any. */
    private final Set<Integer> described = ConcurrentHashMap.newKeySet();

    private final Consumer<RegisteredType> describer;
    private final Function<Class<?>, List<String>> defaults;
    private final Set<String> restoredFields = ConcurrentHashMap.newKeySet();
    private volatile boolean hasRemovedFields;

    /**
     * @param describer creates the serializer of a named class or of one of Uitto, which declares its schema here
     * @param defaults returns the {@linkplain ConstantDefaults markers of the constants} of a class with fields
     */
    SchemaRegistry(
            RegistrationTable table, Consumer<RegisteredType> describer, Function<Class<?>, List<String>> defaults) {
        this.table = table;
        this.describer = describer;
        this.defaults = defaults;
    }

    RegistrationTable table() {
        return table;
    }

    @Override
    public @Nullable Class<?> classOf(int id) {
        RegisteredType registered = table.byId(id);
        return registered == null ? null : registered.type();
    }

    ClassVersions versions() {
        return versions;
    }

    /** Returns the schema of the local class that is read under this id, or null. */
    @Override
    public @Nullable ClassSchema local(int id) {
        ClassSchema schema = local.get(id);
        Class<?> type = schema != null || id < RegisteredType.FIRST_UITTO_ID ? null : classOf(id);
        RegisteredType own = type == null ? null : table.of(type);
        if (own == null) {
            return schema;
        } else if ((own.isNamed() || own.id() < RegisteredType.FIRST_USER_ID) && !described.contains(own.id())) {
            describer.accept(own);
            described.add(own.id());
        }
        return local.get(own.id());
    }

    @Override
    public Stream<ClassSchema> described() {
        return local.values().stream()
                .filter(schema -> schema.id() >= RegisteredType.FIRST_USER_ID)
                .sorted(Comparator.comparingInt(ClassSchema::id));
    }

    /** Returns the name of the class with this id, or the id if no class has it. */
    @Override
    public String nameOf(int id) {
        RegisteredType registered = table.byId(id);
        return registered == null ? "class id " + id : registered.type().getName();
    }

    @Override
    public boolean isRemovedWithoutMigration(int id, String field) {
        RegisteredType registered = table.byId(id);
        NotMigrated declared = registered == null ? null : registered.type().getAnnotation(NotMigrated.class);
        return declared != null && List.of(declared.value()).contains(field);
    }

    @Override
    public boolean hasRemovedFields() {
        return hasRemovedFields;
    }

    @Override
    public void forEachRemovedField(BiConsumer<Integer, String> action) {
        table.allKnown()
                .forEach(registered -> Stream.ofNullable(registered.type().getAnnotation(Removed.class))
                        .flatMap(removed -> Stream.of(removed.value()))
                        .forEach(field -> action.accept(registered.id(), field)));
    }

    @Override
    public boolean declaresSupertypeOf(int id, Class<?> part) {
        Class<?> type = classOf(id);
        return type != null
                && hasFields(id)
                && ClassModel.of(type)
                        .declaredClasses()
                        .anyMatch(declared -> !ClassModel.isJdk(declared)
                                && declared != KryoSerializable.class
                                && declared.isAssignableFrom(part));
    }

    /** Logs once that a field is read from the data of a release that has removed it. */
    void warnOfRestoredField(String name) {
        if (restoredFields.add(name)) {
            LoggerFactory.getLogger(SchemaRegistry.class)
                    .warn(
                            "The field {} is read as its default from the data of a release that has removed it. If this release uses the field, deploy that one again, or restore a backup; see docs/reference/class-changes.md.",
                            name);
        }
    }

    /** Returns the id of a class; 0 if it has none. */
    int idOf(Class<?> type) {
        RegisteredType registered = table.of(type);
        return registered == null ? 0 : registered.id();
    }

    /** Returns whether Uitto derived the serializer of this id from its class. */
    boolean isDerived(int id) {
        return local(id) != null;
    }

    /** Returns whether the class of this id is serialized field by field. */
    boolean hasFields(int id) {
        ClassSchema schema = local(id);
        return schema != null && (schema.form() == ClassSchema.Form.RECORD || schema.form() == ClassSchema.Form.FIELDS);
    }

    /**
     * Returns whether this node's classes know the field or class that another node, or an earlier version, had to
     * skip.
     */
    boolean knows(Omission omission) {
        ClassSchema schema = local(omission.classId());
        if (omission.isUnspecified()) {
            return true;
        }
        return schema == null ? table.byId(omission.classId()) != null : omission.isIn(schema);
    }

    /** Returns the schema of a local class, or null if the class is built in or not registered. */
    @Nullable
    ClassSchema local(Class<?> type, ClassSchema.Form form, List<FieldSchema> parts) {
        RegisteredType registered = table.of(type);
        if (registered == null || registered.id() < RegisteredType.FIRST_UITTO_ID) {
            return null;
        }
        Removed removed = type.getAnnotation(Removed.class);
        if (removed != null && registered.id() >= RegisteredType.FIRST_USER_ID) {
            hasRemovedFields = true;
            versions.removals().declare(registered.id(), List.of(removed.value()));
        }
        // Outside of the map's lock, because it may initialize the application's classes.
        List<String> constants =
                parts.isEmpty() || registered.id() < RegisteredType.FIRST_USER_ID || local.containsKey(registered.id())
                        ? List.of()
                        : defaults.apply(type);
        return local.computeIfAbsent(registered.id(), id -> {
            List<String> names = new ArrayList<>(removed == null ? List.of() : List.of(removed.value()));
            names.addAll(versionMarkersOf(type));
            names.addAll(constants);
            if (type.isEnum()
                    && id >= RegisteredType.FIRST_USER_ID
                    && EnumByNameSerializer.namesOf(type)
                            .renamed()
                            .formerNames()
                            .isEmpty()) {
                names.add(ConstantNames.MARKER);
            }
            if (registered.isNamed()) {
                names.add(registered.nameCheck());
            }
            ClassSchema schema = new ClassSchema(id, form, parts, List.copyOf(names));
            return intern(
                    type.isEnum() ? EnumByNameSerializer.namesOf(type).renamed().addTo(schema) : schema);
        });
    }

    private static List<String> versionMarkersOf(Class<?> type) {
        SchemaVersion declared = type.getAnnotation(SchemaVersion.class);
        if (declared == null) {
            return List.of();
        } else if (declared.oldestReadable() < 1 || declared.oldestReadable() > declared.value()) {
            throw new ConfigurationException("The @SchemaVersion of " + type.getName() + " has the value "
                    + declared.value() + " and oldestReadable " + declared.oldestReadable()
                    + ". Both must be at least 1, and oldestReadable at most the value.");
        }
        return ClassSchema.versionMarkers(declared.value(), declared.oldestReadable());
    }

    /** Returns the canonical instance that equals {@code schemas}, unless the intern table is full. */
    ClassShapes intern(ClassShapes schemas) {
        ClassShapes earlier = interned.get(schemas);
        if (earlier != null || interned.size() >= MAX_INTERNED) {
            return earlier == null ? schemas : earlier;
        }
        ClassShapes canonical = schemas.map(this::intern);
        earlier = interned.putIfAbsent(canonical, canonical);
        return earlier == null ? canonical : earlier;
    }

    ClassSchema intern(ClassSchema schema) {
        ClassSchema earlier = internedClasses.putIfAbsent(schema, schema);
        return earlier == null ? schema : earlier;
    }

    /** Returns the canonical instance for the first {@code count} of {@code collected}. */
    ClassShapes intern(ClassSchema[] collected, int count) {
        return intern(ClassShapes.of(List.copyOf(Arrays.asList(collected).subList(0, count))));
    }
}
