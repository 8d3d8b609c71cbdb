package org.uitto.kryo;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.RegisteredType;
import org.uitto.kryo.internal.schema.RegistrationTable;
import org.uitto.kryo.internal.schema.ShapePart;

/** The shapes of this node's classes, and those of other versions that were met, each of them once. Thread-safe. */
final class KnownShapes {
    /** Whoever meets more than this has them made anew each time: hostile bytes must not fill the memory. */
    private static final int MAX_MET = 4096;

    private final RegistrationTable table;
    private final Map<Integer, ClassSchema> own = new ConcurrentHashMap<>();
    private final Map<ClassSchema, ClassSchema> metClasses = new ConcurrentHashMap<>();
    private final Map<ClassShapes, ClassShapes> met = new ConcurrentHashMap<>();

    KnownShapes(RegistrationTable table) {
        this.table = table;
    }

    RegistrationTable table() {
        return table;
    }

    /** The id of a class; 0 if it has none. */
    int idOf(Class<?> type) {
        RegisteredType registered = table.of(type);
        return registered == null ? 0 : registered.id();
    }

    /** Returns whether Uitto derived the serializer of this id from its class. */
    boolean isDerived(int id) {
        return own.containsKey(id);
    }

    /** Whether the class of this id is written part by part. */
    boolean hasParts(int id) {
        ClassSchema shape = own.get(id);
        return shape != null && (shape.form() == ClassSchema.Form.RECORD || shape.form() == ClassSchema.Form.FIELDS);
    }

    /** Whether this node's classes have a place for what others, or these in an earlier version, had to leave out. */
    boolean hasPlaceFor(Omission omission) {
        ClassSchema shape = own.get(omission.classId());
        if (omission.isAnything()) {
            return true;
        }
        return shape == null ? table.byId(omission.classId()) != null : omission.isIn(shape);
    }

    /** The shape of a class of this node, or null if it is registered under no id of an application or of Uitto. */
    @Nullable
    ClassSchema own(Class<?> type, ClassSchema.Form form, List<ShapePart> parts) {
        RegisteredType registered = table.of(type);
        if (registered == null || registered.id() < RegisteredType.FIRST_UITTO_ID) {
            return null;
        }
        Removed removed = type.getAnnotation(Removed.class);
        return own.computeIfAbsent(
                registered.id(),
                id -> unique(new ClassSchema(id, form, parts, removed == null ? List.of() : List.of(removed.value()))));
    }

    /** The one instance that stands for all that are equal, as long as there are not too many. */
    ClassShapes unique(ClassShapes shapes) {
        ClassShapes earlier = met.get(shapes);
        if (earlier != null || met.size() >= MAX_MET) {
            return earlier == null ? shapes : earlier;
        }
        ClassShapes ofUnique = shapes.map(this::unique);
        earlier = met.putIfAbsent(ofUnique, ofUnique);
        return earlier == null ? ofUnique : earlier;
    }

    private ClassSchema unique(ClassSchema shape) {
        ClassSchema earlier = metClasses.putIfAbsent(shape, shape);
        return earlier == null ? shape : earlier;
    }

    /** The shapes of all of {@code noted}, up to {@code count}. */
    ClassShapes unique(ClassSchema[] noted, int count) {
        return unique(ClassShapes.of(List.copyOf(Arrays.asList(noted).subList(0, count))));
    }
}
