package org.uitto.entity.internal.columns;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.json.JsonParser;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.DeclaredType;

/**
 * Builds the records of one class from the rows of a table that has the columns of a {@link RowWriter}. A row is a JSON
 * array with a string or null for each of the {@link #columns}. Thread-safe.
 */
public final class RowReader {
    private static final ClassValue<RowReader> OF_CLASS = new ClassValue<>() {
        @Override
        protected RowReader computeValue(Class<?> type) {
            return new RowReader(type);
        }
    };

    /**
     * The columns of one class of records.
     *
     * @param fields those of its fields, in their order; or one for a value without fields
     * @param cells the index of each in a row
     */
    private record Shape(Class<?> type, List<Column> fields, List<Integer> cells) {}

    private final Class<?> declared;
    private final List<Column> columns;

    /** By the name of the class; that of the declared class is empty. */
    private final Map<String, Shape> shapes = new HashMap<>();

    /** The index of the cell with that name; -1 if the declared class has no subclasses. */
    private final int classCell;

    private final int hash;

    private RowReader(Class<?> declared) {
        this.declared = declared;
        Map<Class<?>, Column> byClass = new RowWriter(declared, false).columnsByClass();
        Map<String, Column> merged = new LinkedHashMap<>();
        byClass.values().stream()
                .flatMap(shape -> shape.parts().stream().skip(1))
                .forEach(column -> merged.merge(column.name(), column, Column::merge));
        this.columns = List.copyOf(merged.values());
        List<String> names = List.copyOf(merged.keySet());
        byClass.forEach((type, shape) -> {
            List<Column> fields = shape.parts().stream()
                    .skip(type != declared && RowWriter.hasFields(type) ? 2 : 1)
                    .toList();
            shapes.put(
                    type == declared ? "" : type.getName(),
                    new Shape(
                            type,
                            fields,
                            fields.stream()
                                    .map(field -> names.indexOf(field.name()))
                                    .toList()));
        });
        this.classCell = shapes.keySet().stream().allMatch(String::isEmpty) ? -1 : names.indexOf("class");
        this.hash = columns.stream()
                .map(column -> column.name() + " " + column.type())
                .toList()
                .hashCode();
    }

    public static RowReader of(Class<?> recordClass) {
        return OF_CLASS.get(recordClass);
    }

    /** Returns the columns of all classes of the records, without the id. */
    public List<Column> columns() {
        return columns;
    }

    /** Returns the columns that a table may lack: optional fields, and those of subclasses. */
    public List<String> optionalColumns() {
        if (classCell >= 0) {
            return columns.stream().map(Column::name).toList();
        }
        return Stream.iterate(0, i -> i < columns.size() && RowWriter.hasFields(declared), i -> i + 1)
                .filter(i -> ColumnReader.isOptional(
                        ClassModel.of(declared).serializedFields().get(i).type()))
                .map(i -> columns.get(i).name())
                .toList();
    }

    public int hash() {
        return hash;
    }

    /**
     * Returns the record of a row, or throws an {@link IllegalArgumentException} that names the column.
     *
     * @param senderHash the {@link #hash} from which the row's sender has taken the columns
     */
    public Object read(int senderHash, String row) {
        if (senderHash != hash || !(JsonParser.parse(row) instanceof List<?> cells) || cells.size() != columns.size()) {
            throw new IllegalArgumentException("the nodes have different fields in " + declared.getName()
                    + ". Repeat the command after the rolling update");
        }
        Shape shape = shapeOf(cells);
        if (!RowWriter.hasFields(shape.type)) {
            Column only = shape.fields.getFirst();
            Object value = ColumnReader.read(
                    cells.get(shape.cells.getFirst()), DeclaredType.of(shape.type), only, only.name());
            if (value == null) {
                throw ColumnReader.refusal(only.name(), "it is empty");
            }
            return value;
        }
        return ColumnReader.object(shape.type, shape.fields, i -> cells.get(shape.cells.get(i)), "");
    }

    private Shape shapeOf(List<?> cells) {
        @Nullable Object name = classCell < 0 ? null : cells.get(classCell);
        Shape shape = shapes.get(Objects.toString(name, ""));
        if (shape == null) {
            throw ColumnReader.refusal(
                    "class",
                    "it must be one of " + shapes.keySet().stream().sorted().toList());
        }
        for (int i = 0; classCell >= 0 && i < cells.size(); i++) {
            if (i != classCell && cells.get(i) != null && !shape.cells.contains(i)) {
                throw ColumnReader.refusal(columns.get(i).name(), shape.type.getName() + " has no such field");
            }
        }
        return shape;
    }
}
