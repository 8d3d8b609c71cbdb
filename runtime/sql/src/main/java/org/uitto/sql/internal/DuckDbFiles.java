package org.uitto.sql.internal;

import static org.uitto.tools.sql.SqlDatabase.identifier;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.columns.Column;
import org.uitto.tools.sql.RowFile;
import org.uitto.tools.sql.SqlDatabase;
import org.uitto.tools.sql.SqlFailure;

/** Reads one file into a database of its own. Loaded as a service. */
public final class DuckDbFiles implements RowFile.Reader {
    private @Nullable DuckDb database;

    @Override
    public RowFile csv(Path file, Optional<String> separator, Predicate<String> isIdColumn) {
        return new CsvFile(this, file, separator, isIdColumn);
    }

    @Override
    public RowFile parquet(Path file) {
        return new ParquetFile(this, file);
    }

    private DuckDb database() {
        if (database == null) {
            database = (DuckDb) new DuckDbProvider().open(new SqlDatabase.Limits(0, "this machine", false));
        }
        return database;
    }

    /** Reads the file, and keeps the result as a table. */
    void createTable(String name, String query) {
        try {
            database().execute("CREATE OR REPLACE TABLE " + name + " AS " + query);
        } catch (SQLException e) {
            throw new SqlFailure(
                    "Cannot read the file: "
                            + String.valueOf(e.getMessage()).lines().findFirst().orElse(""),
                    e);
        }
    }

    List<String> namesOf(String table) {
        return database().fieldsOf("FROM " + table).stream()
                .map(SqlDatabase.Field::name)
                .toList();
    }

    void forEachRow(String query, Consumer<List<@Nullable String>> rows) {
        database().query(query, false, Optional.empty(), rows);
    }

    /** Returns the rows of a query with a small result. */
    List<List<@Nullable String>> rowsOf(String query) {
        List<List<@Nullable String>> rows = new ArrayList<>();
        createTable("result", query);
        forEachRow("FROM result", rows::add);
        return rows;
    }

    long countOf(String table) {
        return Long.parseLong(Objects.requireNonNull(
                rowsOf("SELECT count(*) FROM " + table).getFirst().getFirst()));
    }

    /** Returns the literal for exactly this file. DuckDB takes any path for a pattern. */
    static String pathOf(Path file) {
        return DuckDb.literal(file.toAbsolutePath().toString().replaceAll("[\\[*?]", "[$0]"));
    }

    /**
     * Returns the expression for a cell of a {@link RowFile}. The text of a nested value is JSON or a literal of DuckDB,
     * and only JSON has double quotes outside of single ones.
     */
    static String cellOf(String text, @Nullable Column type) {
        if (type == null || type.parts().isEmpty()) {
            return text;
        }
        return "CASE WHEN contains(%1$s, '\"') AND json_valid(%1$s) THEN %1$s ELSE coalesce(to_json(try(%1$s::%2$s))::VARCHAR, %1$s) END"
                .formatted(text, ofTexts(type));
    }

    /** Returns the type with the structure of a column, whose values are all texts. */
    private static String ofTexts(Column column) {
        return switch (column.type()) {
            case Column.LIST -> ofTexts(column.parts().getFirst()) + "[]";
            case Column.MAP -> "MAP(VARCHAR, " + ofTexts(column.parts().getLast()) + ")";
            case Column.STRUCT ->
                column.parts().stream()
                        .map(part -> identifier(part.name()) + " " + ofTexts(part))
                        .collect(Collectors.joining(", ", "STRUCT(", ")"));
            default -> Column.TEXT;
        };
    }

    @Override
    public void close() {
        if (database != null) {
            database.close();
        }
    }
}
