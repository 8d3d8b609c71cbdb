package org.uitto.sql.internal;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.duckdb.DuckDBConnection;
import org.duckdb.DuckDBDriver;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.columns.Column;
import org.uitto.text.internal.Durations;
import org.uitto.tools.sql.SqlDatabase;
import org.uitto.tools.sql.SqlDatabase.Field;
import org.uitto.tools.sql.SqlFailure;

/** A DuckDB database that is only in memory, and never loads an extension. */
final class DuckDb implements SqlDatabase {
    private static final ObjectMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .build();

    private interface Action<T> {
        T run() throws SQLException;
    }

    private final Limits limits;
    private final DuckDBConnection connection;
    private final Set<String> keywords;
    private @Nullable TableLoader loader;
    private volatile @Nullable Statement running;

    DuckDb(Limits limits) throws SQLException {
        Properties settings = new Properties();
        settings.setProperty("autoinstall_known_extensions", "false");
        settings.setProperty("autoload_known_extensions", "false");
        settings.setProperty("temp_directory", ""); // A killed process would leave a copy there.
        if (limits.memoryBytes() > 0) {
            settings.setProperty("memory_limit", limits.memoryBytes() + "B");
        }
        this.limits = limits;
        this.connection = (DuckDBConnection) new DuckDBDriver().connect("jdbc:duckdb:", settings);
        execute("SET GLOBAL TimeZone = 'UTC'");
        execute("SET GLOBAL Calendar = 'gregorian'"); // The default depends on the locale.
        // The only type with nanoseconds that DuckDB's functions take has no zone, and cannot be compared with one that
        // has.
        execute("CREATE TEMPORARY MACRO now() AS get_current_timestamp()::TIMESTAMP");
        if (limits.isRestricted()) {
            execute("SET enable_external_access = false");
        }
        execute("SET lock_configuration = true");
        this.keywords = Set.copyOf(List.of(valueOf("string_agg(keyword_name, ' ') FROM duckdb_keywords()"
                        + " WHERE keyword_category IN ('reserved', 'type_function')")
                .split(" ")));
    }

    static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    String valueOf(String expression) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery("SELECT " + expression)) {
            result.next();
            return result.getString(1);
        }
    }

    JsonNode syntaxOf(String query) throws SQLException {
        return treeOf("json_serialize_sql", query);
    }

    JsonNode planOf(String query) throws SQLException {
        return treeOf("json_serialize_plan", query);
    }

    private JsonNode treeOf(String function, String query) throws SQLException {
        try {
            return JSON.readTree(valueOf(function + "(" + literal(query) + ")::VARCHAR"));
        } catch (JsonProcessingException e) {
            throw new SqlFailure("The query is too complex: " + e.getOriginalMessage(), e);
        }
    }

    /** Returns the query that has a syntax tree. */
    String textOf(JsonNode syntax) throws SQLException {
        return valueOf("json_deserialize_sql(" + literal(syntax.toString()) + "::JSON)");
    }

    boolean isValid(String query) {
        try (var _ = connection.prepareStatement(query)) {
            return true;
        } catch (SQLException _) {
            return false;
        }
    }

    /** Runs statements that the operator has not written, so an error does not quote them. */
    private <T> T attempt(Action<T> action) {
        try {
            return action.run();
        } catch (SQLException e) {
            String message = String.valueOf(e.getMessage());
            if (message.contains("Out of Memory")
                    || message.contains("could not allocate")
                    || message.contains("failed to allocate")) {
                throw new SqlFailure(
                        "The copy and the query need more memory than " + limits.memoryOption()
                                + " allows. Raise it, or name fewer tables. "
                                + message.lines().findFirst().orElse(""),
                        e);
            }
            throw new SqlFailure(message.split("\\s*\nLINE \\d", 2)[0], e);
        }
    }

    private void run(String... statements) {
        for (String sql : statements) {
            attempt(() -> {
                execute(sql);
                return sql;
            });
        }
    }

    @Override
    public Set<String> tablesIn(String query) {
        return attempt(() -> QueryCheck.tablesIn(this, query, limits.isRestricted()));
    }

    boolean isKeyword(String word) {
        return keywords.contains(word.toLowerCase(Locale.ROOT));
    }

    @Override
    public String nameInQueries(String name) {
        return name.matches("[\\p{L}_][\\p{L}\\w]*") && !isKeyword(name) ? name : SqlDatabase.identifier(name);
    }

    @Override
    public void add(List<String> lines, List<Column> shapes) {
        attempt(() -> {
            if (loader == null) {
                loader = new TableLoader(connection);
            }
            loader.add(lines, shapes);
            return loader;
        });
    }

    @Override
    public Column createTable(String name) {
        Column columns = attempt(() -> Objects.requireNonNull(loader).finish(name));
        loader = null;
        return columns;
    }

    @Override
    public List<Field> fieldsOf(String query) {
        var _ = tablesIn(query); // Preparing several statements would run all but the last.
        List<Field> fields = new ArrayList<>();
        try (PreparedStatement statement = connection.prepareStatement(query)) {
            ResultSetMetaData result = statement.getMetaData();
            for (int i = 1; i <= result.getColumnCount(); i++) {
                fields.add(new Field(result.getColumnName(i), result.getColumnTypeName(i)));
            }
        } catch (SQLException e) {
            throw new SqlFailure(String.valueOf(e.getMessage()), e);
        }
        return attempt(() -> {
            OffsetCheck.requireNoIgnoredOffset(DecimalCheck.requireExact(this, query));
            return fields;
        });
    }

    /** Returns a cast of an expression to a type in which a part, at any depth, is replaced. */
    private static String cast(String expression, String type, String part, String replacement) {
        String replaced = replaceIn(type, part, replacement);
        return replaced.equals(type) ? expression : "CAST(" + expression + " AS " + replaced + ")";
    }

    /** The first alternatives skip the names of fields and the constants of enums. */
    private static String replaceIn(String type, String part, String replacement) {
        return Pattern.compile("\"[^\"]*\"|'[^']*'|\\b(" + part + ")(?=$|[,)\\[])")
                .matcher(type)
                .replaceAll(match -> match.group(1) == null ? "$0" : replacement);
    }

    /** DuckDB would write the float 0.1 with the digits of its value as a double. Its text has the shortest ones. */
    private static String toJson(Field field, String column) {
        String type = field.type();
        return type.matches("JSON|DECIMAL\\([\\d, ]*\\)")
                ? column
                : "to_json(" + cast(cast(column, type, "FLOAT", "VARCHAR"), type, "FLOAT", "DOUBLE") + ")";
    }

    /** Returns a query with an expression for each column of another, which it receives as {@code #1} and so on. */
    private String mapColumns(String query, BiFunction<Field, String, String> expression) {
        List<Field> fields = fieldsOf(query);
        return IntStream.range(0, fields.size())
                .mapToObj(i -> expression.apply(fields.get(i), "#" + (i + 1)))
                .collect(Collectors.joining(", ", "SELECT ", " FROM query(" + literal(query) + ")"));
    }

    /** DuckDB formats the cells, because JDBC would convert times to the local zone. */
    @Override
    public void query(
            String query, boolean isJson, Optional<ResultLimits> resultLimits, Consumer<List<@Nullable String>> rows) {
        String sql = mapColumns(query, (field, column) -> {
                    String text = (isJson ? toJson(field, column) : column) + "::VARCHAR";
                    return resultLimits
                            .map(limit -> "left(" + text + ", " + (limit.charCount() + 1) + ")")
                            .orElse(text);
                })
                + resultLimits.map(limit -> " LIMIT " + limit.rowCount()).orElse("");
        attempt(() -> {
            try (Statement statement = connection.createStatement()) {
                running = statement;
                statement.setQueryTimeout(resultLimits
                        .map(limit -> (int) limit.time().toSeconds())
                        .orElse(0));
                try (ResultSet result = statement.executeQuery(sql)) {
                    int count = result.getMetaData().getColumnCount();
                    while (result.next()) {
                        List<@Nullable String> row = new ArrayList<>(count);
                        for (int i = 1; i <= count; i++) {
                            String cell = result.getString(i);
                            row.add(cell == null ? null : shortened(cell, resultLimits));
                        }
                        rows.accept(row);
                    }
                }
            } catch (SQLException e) {
                if (resultLimits.isPresent() && String.valueOf(e.getMessage()).startsWith("INTERRUPT")) {
                    throw new SqlFailure(
                            "The query takes longer than "
                                    + Durations.format(resultLimits.get().time())
                                    + ". \"uitto sql\" has no such limit.",
                            e);
                }
                throw e;
            } finally {
                running = null;
            }
            return sql;
        });
    }

    @Override
    public void interrupt() {
        Statement statement = running;
        try {
            if (statement != null) {
                statement.cancel();
            }
        } catch (SQLException _) {
            // The query has just ended.
        }
    }

    private static String shortened(String cell, Optional<ResultLimits> limits) {
        int max = limits.map(ResultLimits::charCount).orElse(Integer.MAX_VALUE);
        return cell.length() <= max || cell.codePointCount(0, cell.length()) <= max
                ? cell
                : cell.substring(0, cell.offsetByCodePoints(0, max)) + "\u2026";
    }

    /** DuckDB would write an integer of 128 bits, such as a sum, as a double, and an interval without its microseconds. */
    @Override
    public void writeParquet(String query, Path file) {
        String exact = mapColumns(query, (field, column) -> {
            String integers = cast(column, field.type(), "U?HUGEINT", "DECIMAL(38,0)");
            return cast(integers, replaceIn(field.type(), "U?HUGEINT", "DECIMAL(38,0)"), "INTERVAL", "VARCHAR") + " AS "
                    + SqlDatabase.identifier(field.name());
        });
        run("COPY (" + exact + ") TO " + literal(file.toAbsolutePath().toString()) + " (FORMAT parquet)");
    }

    @Override
    public void writeDatabase(Path file) {
        run(
                "ATTACH " + literal(file.toAbsolutePath().toString()) + " AS \"uitto file\" (TYPE duckdb)",
                "COPY FROM DATABASE memory TO \"uitto file\"",
                "DETACH \"uitto file\"");
    }

    @Override
    public void close() {
        attempt(() -> {
            connection.close(); // Also closes the appender of an incomplete table.
            return connection;
        });
    }
}
