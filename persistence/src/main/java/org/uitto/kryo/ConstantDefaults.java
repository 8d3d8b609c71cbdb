package org.uitto.kryo;

import com.esotericsoftware.kryo.io.Output;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ConstantInitializers;
import org.uitto.kryo.internal.ConstructorDefault;
import org.uitto.kryo.internal.FieldModel;
import org.uitto.kryo.internal.RecordAnalysis;
import org.uitto.kryo.internal.builtin.NoArgConstructor;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.RecordField;

/**
 * Describes the constants that a class gives to the fields which old data lacks. Its schema has their bytes, so a release without such a field
 * knows that it loses nothing by dropping that value.
 *
 * @param scratch creates a Kryo instance whose schemas are not kept
 */
record ConstantDefaults(Supplier<UittoKryo> scratch) {
    /** A schema accompanies each message, so a longer constant counts as a value. */
    private static final int MAX_BYTES = 128;

    /** Returns a {@linkplain ClassSchema#defaultMarker marker} for each field with such a constant. */
    List<String> markersOf(Class<?> type) {
        List<String> markers = new ArrayList<>();
        if (!type.isRecord()) {
            for (FieldModel field : ClassModel.of(type).serializedFields()) {
                initialValueOf(type, field.field())
                        .flatMap(value -> markerOf(field.name(), field.field().getType(), value))
                        .ifPresent(markers::add);
            }
        } else if (!RecordAnalysis.onlyStoresComponents(type)) {
            for (var component : type.getRecordComponents()) {
                ConstructorDefault.of(type, component, RecordField.absent(component.getType()))
                        .flatMap(value -> markerOf(component.getName(), component.getType(), value))
                        .ifPresent(markers::add);
            }
        }
        return markers;
    }

    private static Optional<Object> initialValueOf(Class<?> type, Field field) {
        try {
            return ConstantInitializers.isConstant(type, field) && field.trySetAccessible()
                    ? Optional.ofNullable(field.get(
                                    NoArgConstructor.instantiator(type).newInstance()))
                            .filter(value -> !Objects.equals(value, RecordField.absent(field.getType())))
                    : Optional.empty();
        } catch (IllegalAccessException | RuntimeException _) {
            return Optional.empty(); // A reader fails in the same way, and reports it.
        }
    }

    private Optional<String> markerOf(String field, Class<?> declared, Object constant) {
        Output output = new Output(MAX_BYTES);
        try {
            RecordField.ofConstant(declared, constant).write(scratch.get(), output, constant);
            return Optional.of(ClassSchema.defaultMarker(field, output.toBytes()));
        } catch (Throwable e) {
            ApplicationExceptionPolicy.contain(e); // It is too long, or cannot be stored at all.
            return Optional.empty();
        }
    }
}
