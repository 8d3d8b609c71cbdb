package org.uitto.entity.internal.columns;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.json.JsonWriter;

/** Writes an object with named fields. */
final class StructWriter extends ColumnWriter {
    /** @param prefix the JSON before its value */
    private record Field(String name, String prefix, Function<Object, @Nullable Object> getter, ColumnWriter writer) {}

    private final Class<?> exactClass;
    private final List<Field> fields = new ArrayList<>();

    /** @param exactClass that of all values; {@code Object} if the caller checks it */
    StructWriter(Class<?> exactClass) {
        super(exactClass, List.of(Column.STRUCT));
        this.exactClass = exactClass;
    }

    /** Adds a field. SQL ignores the case of names, so one that is taken gets a number, as in {@code id_1}. */
    void add(String name, Function<Object, @Nullable Object> getter, ColumnWriter writer) {
        String unique = name;
        for (int number = 1; has(unique); number++) {
            unique = name + "_" + number;
        }
        StringBuilder prefix = new StringBuilder(fields.isEmpty() ? "{" : ",");
        JsonWriter.appendString(prefix, unique);
        fields.add(new Field(unique, prefix.append(':').toString(), getter, writer));
    }

    private boolean has(String name) {
        return fields.stream().anyMatch(field -> field.name().equalsIgnoreCase(name));
    }

    @Override
    void writePresent(Object value, StringBuilder json) {
        if (exactClass != Object.class && value.getClass() != exactClass) {
            throw undeclared(value);
        }
        for (Field field : fields) {
            field.writer().write(field.getter().apply(value), json.append(field.prefix()));
        }
        json.append('}');
    }

    @Override
    Column describe(String name) {
        return new Column(
                name,
                List.copyOf(types),
                0,
                0,
                fields.stream()
                        .map(field -> field.writer().describe(field.name()))
                        .toList());
    }
}
