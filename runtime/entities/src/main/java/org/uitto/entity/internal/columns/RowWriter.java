package org.uitto.entity.internal.columns;

import java.lang.reflect.Modifier;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.uitto.kryo.internal.ClassModel;

/**
 * Writes the states of one group as the rows of an SQL table. Each class of states has its own columns, its
 * <em>shape</em>. A line is the number of the shape, followed by a JSON object. Not thread-safe.
 */
public final class RowWriter {
    private record Shape(int number, StructWriter columns) {}

    private final Class<?> declared;
    private final ColumnWriterFactory writers;
    private final Map<Class<?>, Shape> shapes = new LinkedHashMap<>();

    /**
     * The declared class and its subclasses have shapes from the start, so that an empty table has columns.
     *
     * @param isExact whether a column is text rather than of a type that would change a value
     */
    public RowWriter(Class<?> declared, boolean isExact) {
        this.declared = declared;
        this.writers = new ColumnWriterFactory(isExact);
        shapeOf(Done.class);
        if (declared != Object.class) {
            Stream.concat(
                            Stream.of(declared),
                            ClassModel.isJdk(declared) || declared.isEnum()
                                    ? Stream.empty()
                                    : ClassModel.subtypesOf(declared).stream())
                    .filter(type -> type.equals(declared)
                            ? !Modifier.isAbstract(type.getModifiers()) || type.isEnum()
                            : ClassModel.isConcrete(type))
                    .forEach(this::shapeOf);
        }
    }

    private Shape shapeOf(Class<?> type) {
        Shape known = shapes.get(type);
        if (known == null) {
            known = new Shape(shapes.size(), columnsOf(type));
            shapes.put(type, known);
        }
        return known;
    }

    /** The writer receives the id and the state as a map entry. {@link Done} stands for a null state. */
    private StructWriter columnsOf(Class<?> type) {
        StructWriter row = new StructWriter(Object.class);
        Function<Object, Object> state = entity -> ((Map.Entry<?, ?>) entity).getValue();
        row.add("id", entity -> ((Map.Entry<?, ?>) entity).getKey(), writers.of(String.class));
        if (type == Done.class) {
            return row;
        }
        boolean hasFields = hasFields(type);
        if (hasFields && type != declared) {
            row.add("class", _ -> type.getName(), writers.of(String.class));
        }
        if (hasFields) {
            writers.addFields(row, type, state, Set.of());
        } else {
            row.add("state", state, writers.of(type));
        }
        return row;
    }

    /** Returns whether the fields of a class are columns, and not its whole value. */
    static boolean hasFields(Class<?> type) {
        return ClassModel.of(type).isObject() && !Throwable.class.isAssignableFrom(type);
    }

    /** Returns the shapes of the classes of states, each as a struct. */
    Map<Class<?>, Column> columnsByClass() {
        Map<Class<?>, Column> columns = new LinkedHashMap<>();
        shapes.forEach((type, shape) -> columns.put(type, shape.columns().describe("")));
        columns.remove(Done.class);
        return columns;
    }

    /** Appends a line. Throws an {@link IllegalArgumentException} after a part of it if SQL cannot hold a value. */
    public void add(String id, Object state, StringBuilder text) {
        Shape shape = shapeOf(
                state instanceof Done
                        ? Done.class
                        : state instanceof Enum<?> constant ? constant.getDeclaringClass() : state.getClass());
        shape.columns().write(Map.entry(id, state), text.append(shape.number()));
        text.append('\n');
    }

    /** Returns the shapes by their numbers, each as a struct with the name of its class; that of the declared class is empty. */
    public List<Column> shapes() {
        return shapes.entrySet().stream()
                .map(shape -> shape.getValue()
                        .columns()
                        .describe(
                                shape.getKey().equals(declared)
                                        ? ""
                                        : shape.getKey().getName()))
                .toList();
    }
}
