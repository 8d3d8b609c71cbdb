package org.uitto.sql.internal;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.columns.Column;
import org.uitto.tools.sql.RowFile;

/** A Parquet file. Its values are read as their text, which is exact. */
final class ParquetFile implements RowFile {
    private final DuckDbFiles database;
    private final List<String> names;
    private final long rowCount;
    private long visitedCount;

    ParquetFile(DuckDbFiles database, Path file) {
        database.createTable(
                "parquet",
                "SELECT COLUMNS(*)::VARCHAR FROM read_parquet(" + DuckDbFiles.pathOf(file)
                        + ", hive_partitioning = false)");
        this.database = database;
        this.names = database.namesOf("parquet");
        this.rowCount = database.countOf("parquet");
    }

    @Override
    public List<String> names() {
        return names;
    }

    @Override
    public long rowCount() {
        return rowCount;
    }

    @Override
    public void forEach(List<@Nullable Column> types, Visitor visitor) {
        visitedCount = 0;
        database.forEachRow(
                IntStream.range(0, types.size())
                        .mapToObj(i -> DuckDbFiles.cellOf("#" + (i + 1), types.get(i)) + " AS c" + i)
                        .collect(Collectors.joining(", ", "SELECT ", " FROM parquet")),
                row -> visitor.onRow(++visitedCount, row));
    }
}
