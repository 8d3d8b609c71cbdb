package org.uitto.tools.sql;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.columns.Column;
import org.uitto.tools.commandline.SettingsRefused;

/** The rows of a file that {@code uitto load} imports. Its methods block, and throw a {@link SqlFailure}. */
public interface RowFile {
    /** Receives the rows in their order. A line is 1-based; in a Parquet file, it is the number of the row. */
    interface Visitor {
        /** Receives a cell for each of the names. That of a nested column is JSON, unless it is invalid. */
        void onRow(long line, List<@Nullable String> cells);

        void onMalformed(long line, String reason);
    }

    /** The service of the module {@code uitto-sql} that reads one file. */
    interface Reader extends AutoCloseable {
        /** Returns a new reader, or explains that the module is missing. */
        static Reader create() {
            return ServiceLoader.load(Reader.class, Reader.class.getClassLoader())
                    .findFirst()
                    .orElseThrow(() -> new SettingsRefused(
                            "CSV and Parquet need the module uitto-sql, which this program lacks. Run the command with"
                                    + " uitto-sql.jar; see docs/reference/sql.md."));
        }

        /**
         * Reads a CSV file in UTF-8.
         *
         * @param isIdColumn recognizes the header, by one of its names
         */
        RowFile csv(Path file, Optional<String> separator, Predicate<String> isIdColumn);

        RowFile parquet(Path file);

        @Override
        void close();
    }

    /** Returns the names of the columns. That of an unnamed one is empty. */
    List<String> names();

    /** Returns whether its form is usual where a point separates thousands. */
    default boolean suggestsDecimalComma() {
        return false;
    }

    /** Returns about how many rows it has. */
    long rowCount();

    /** Passes all rows. {@code types} has that of the field of each column, or null if it has none. */
    void forEach(List<@Nullable Column> types, Visitor visitor);
}
