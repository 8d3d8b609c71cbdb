package org.uitto.sql.internal;

import static org.uitto.tools.sql.SqlDatabase.identifier;

import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.duckdb.DuckDBAppender;
import org.duckdb.DuckDBConnection;
import org.uitto.entity.internal.columns.Column;
import org.uitto.entity.internal.json.JsonWriter;
import org.uitto.tools.sql.SqlDatabase;

/**
 * Creates one table. The rows wait as JSON in a staging table, because the scale of a decimal is only known after the
 * last. Every conversion is strict: it fails instead of returning NULL.
 */
final class TableLoader {
    /** No entity type has this name. */
    private static final String STAGING = "uitto rows";

    private final DuckDBConnection connection;
    private final DuckDBAppender rows;

    /** Those of all groups so far. Each group numbers its own from 0. */
    private final List<Column> shapes = new ArrayList<>();

    private final BitSet usedShapes = new BitSet();

    TableLoader(DuckDBConnection connection) throws SQLException {
        this.connection = connection;
        execute("CREATE TABLE " + identifier(STAGING) + " (shape INTEGER, line VARCHAR)");
        this.rows = connection.createAppender(STAGING);
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    void add(List<String> lines, List<Column> ofGroup) throws SQLException {
        for (String line : lines) {
            int start = line.indexOf('{');
            int shape = shapes.size() + Integer.parseInt(line, 0, start, 10);
            usedShapes.set(shape);
            rows.beginRow().append(shape).append(line.substring(start)).endRow();
        }
        shapes.addAll(ofGroup);
    }

    /** Creates the table, and returns its columns as a struct. */
    Column finish(String name) throws SQLException {
        rows.flush();
        rows.close();
        Column all = shapes.stream().reduce(Column::merge).orElseThrow();
        execute("CREATE TABLE " + identifier(name) + " ("
                + all.parts().stream()
                        // Within a nested value JSON stays text, because to_json would round its numbers.
                        .map(column -> identifier(column.name()) + " "
                                + (column.type().equals(Column.JSON)
                                        ? Column.JSON
                                        : typeOf(column, Set.of(Column.JSON))))
                        .collect(Collectors.joining(", "))
                + ")");
        Map<String, List<String>> shapesByType = new LinkedHashMap<>();
        usedShapes.stream()
                .forEach(shape -> shapesByType
                        .computeIfAbsent(
                                typeOf(shapes.get(shape), Set.of(Column.JSON, Column.BLOB, Column.DECIMAL)),
                                _ -> new ArrayList<>())
                        .add(Integer.toString(shape)));
        for (Map.Entry<String, List<String>> type : shapesByType.entrySet()) {
            execute("INSERT INTO " + identifier(name) + " BY NAME SELECT unnest(json_transform_strict(line, "
                    + DuckDb.literal(JsonWriter.toJson(type.getKey())) + ")) FROM " + identifier(STAGING)
                    + " WHERE shape IN (" + String.join(", ", type.getValue()) + ")");
        }
        execute("DROP TABLE " + identifier(STAGING));
        return all;
    }

    /** @param asText the types that are replaced by text */
    private static String typeOf(Column column, Set<String> asText) {
        List<Column> parts = column.parts();
        return switch (column.type()) {
            // DuckDB would convert a decimal to JSON without its scale.
            case Column.DECIMAL ->
                asText.contains(Column.DECIMAL) && column.types().contains(Column.JSON)
                        ? Column.TEXT
                        : "DECIMAL(" + Math.max(SqlDatabase.MIN_DECIMAL_DIGITS, column.integerDigits() + column.scale())
                                + "," + column.scale() + ")";
            case Column.LIST -> typeOf(parts.get(0), asText) + "[]";
            case Column.MAP -> "MAP(" + typeOf(parts.get(0), asText) + ", " + typeOf(parts.get(1), asText) + ")";
            case Column.STRUCT ->
                parts.stream()
                        .map(part -> identifier(part.name()) + " " + typeOf(part, asText))
                        .collect(Collectors.joining(", ", "STRUCT(", ")"));
            default -> asText.contains(column.type()) ? Column.TEXT : column.type();
        };
    }
}
