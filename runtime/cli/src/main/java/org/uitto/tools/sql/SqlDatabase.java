package org.uitto.tools.sql;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.columns.Column;
import org.uitto.tools.commandline.SettingsRefused;

/**
 * A temporary SQL database in the memory of the operator's process. The module {@code uitto-sql} implements it. Its
 * methods block, and throw a {@link SqlFailure}. Used by one thread at a time, apart from {@link #interrupt}.
 */
public interface SqlDatabase extends AutoCloseable {
    /**
     * The least precision of a column of decimals. With less, DuckDB computes in 64 bits, and products overflow. With
     * all 38 digits, a column would leave no room for the scale of another that it is combined with.
     */
    int MIN_DECIMAL_DIGITS = 19;

    /**
     * The limits of a database.
     *
     * @param memoryBytes 0 for the engine's default
     * @param isRestricted whether a query can reach nothing but the tables
     * @param memoryOption the option that sets {@code memoryBytes}, for messages
     */
    record Limits(long memoryBytes, String memoryOption, boolean isRestricted) {}

    /** The limits of one result. The number of characters is that of a cell. */
    record ResultLimits(Duration time, int rowCount, int charCount) {}

    /** A column of a table or a result. */
    record Field(String name, String type) {
        public boolean isNumber() {
            return type.matches("U?(TINY|SMALL|BIG|HUGE)INT|U?INTEGER|BIGNUM|FLOAT|DOUBLE|DECIMAL(\\([\\d, ]*\\))?");
        }
    }

    /** The service that opens databases. */
    interface Provider {
        SqlDatabase open(Limits limits);
    }

    /** Opens an empty database, or explains that the module is missing. */
    static SqlDatabase open(Limits limits) {
        return ServiceLoader.load(Provider.class, SqlDatabase.class.getClassLoader())
                .findFirst()
                .orElseThrow(
                        () -> new SettingsRefused(
                                "SQL needs the module uitto-sql, which this program lacks. Run the command with uitto-sql.jar,"
                                        + " which \"mvn -DskipTests package\" builds in runtime/sql/target; see docs/guide/sql.md."))
                .open(limits);
    }

    /** Returns the names of the tables that a query reads. Refuses anything but one statement that only reads. */
    Set<String> tablesIn(String query);

    /**
     * Adds rows to the table that is being loaded.
     *
     * @param lines see {@link EntityScan.Page#lines}, without those of errors
     * @param shapes see {@link EntityScan.Page#shapes}
     */
    void add(List<String> lines, List<Column> shapes);

    /** Creates a table of the rows that were added since the last one, and returns its columns. */
    Column createTable(String name);

    /** Returns the columns of a query's result. */
    List<Field> fieldsOf(String query);

    /**
     * Passes the rows of a query's result to {@code rows}. Each cell is exact, and null for NULL.
     *
     * @param isJson whether a cell is JSON instead of text. It may have NaN, Infinity and numbers that start with a point
     */
    void query(String query, boolean isJson, Optional<ResultLimits> limits, Consumer<List<@Nullable String>> rows);

    /** Makes the running {@link #query} fail, if there is one. Thread-safe. */
    void interrupt();

    /** Returns a name as a query must write it: in quotes if it is a keyword, or has other characters than a word. */
    String nameInQueries(String name);

    void writeParquet(String query, Path file);

    /** Writes all tables into a new database file. */
    void writeDatabase(Path file);

    /** Returns a name as an identifier of SQL. */
    static String identifier(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    @Override
    void close();
}
