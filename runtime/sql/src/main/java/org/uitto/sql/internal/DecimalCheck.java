package org.uitto.sql.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.uitto.entity.internal.columns.Column;
import org.uitto.tools.sql.SqlDatabase;
import org.uitto.tools.sql.SqlFailure;

/**
 * Refuses a query in which DuckDB would round decimals unasked. It does so in a UNION, a CASE and the like, where the
 * common type would need more than 38 digits, as that of two sums with different scales does. It also gives
 * each step of a recursive query the types of the first, and each of several Parquet files the types of the first.
 *
 * <p>The casts are in the query's plan. But a plan does not show which of them the query has asked for, and DuckDB has no
 * plan for a query that reads a file. So the check plans a variant of the query, which never runs: its own casts start from
 * text, and empty tables take the place of its files.
 */
final class DecimalCheck {
    /** The columns of a file that {@code *} omits. */
    private static final List<String> VIRTUAL_COLUMNS = List.of("filename", "file_index", "file_row_number");

    private static final Set<String> INTERPOLATING = Set.of("median", "quantile_cont");

    private final DuckDb database;
    private final JsonNode syntax;
    private final Set<String> namedColumns;
    private final List<String> emptyTables = new ArrayList<>();

    private DecimalCheck(DuckDb database, JsonNode syntax) {
        this.database = database;
        this.syntax = syntax;
        this.namedColumns = syntax.findValues("column_names").stream()
                .flatMap(JsonNode::valueStream)
                .map(name -> name.asText().toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }

    /** Returns the checked plan, or throws a {@link SqlFailure} if a valid query would round decimals or cannot be checked. */
    static JsonNode requireExact(DuckDb database, String query) throws SQLException {
        JsonNode plan = database.planOf(query);
        if (isError(plan) || roundingIn(plan).isPresent()) {
            plan = new DecimalCheck(database, database.syntaxOf(query)).planOfVariant();
        }
        if (isError(plan)) {
            throw new SqlFailure("Cannot check that the query keeps its decimals exact: "
                    + plan.path("error_message").asText()
                    + ". Name its files directly, with an alias, as in FROM 'rates.csv' r.");
        }
        Optional<String> rounding = roundingIn(plan);
        if (rounding.isPresent()) {
            throw new SqlFailure(rounding.get());
        }
        return plan;
    }

    private static boolean isError(JsonNode plan) {
        return plan.path("error").asBoolean();
    }

    private static Optional<String> roundingIn(JsonNode node) {
        String type = node.path("type").asText();
        if (type.equals("LOGICAL_RECURSIVE_CTE")
                && node.at("/children/1/expressions").valueStream().anyMatch(DecimalCheck::losesDigits)) {
            return Optional.of(
                    "The recursive part of the query has more digits after the point than its first part, and"
                            + " DuckDB would round them. Cast the column in both parts, as in x::DECIMAL(38, 6).");
        } else if (INTERPOLATING.contains(functionOf(node))
                && !node.path("return_type").findParents("scale").isEmpty()) {
            return Optional.of("DuckDB would round a median or a quantile that lies between two decimals. Use"
                    + " quantile_disc(x, 0.5), which returns one of them, or cast them, as in median(x::DOUBLE).");
        } else if (type.equals("OPERATOR_CAST")) {
            List<JsonNode> from = node.at("/arguments/0").findParents("scale");
            List<JsonNode> to = node.path("return_type").findParents("scale");
            for (int i = 0; from.size() == to.size() && i < to.size(); i++) {
                int scale = to.get(i).path("scale").asInt();
                int needed = from.get(i).path("scale").asInt();
                if (scale < needed) {
                    return Optional.of("The query combines decimals with " + scale + " and " + needed
                            + " digits after the point, and DuckDB would round the latter. Cast the former, as in sum(x)::DECIMAL(38, "
                            + needed + ").");
                }
            }
        }
        return node.valueStream().flatMap(child -> roundingIn(child).stream()).findFirst();
    }

    private static String functionOf(JsonNode expression) {
        return expression.at("/qname/path").valueStream().map(JsonNode::asText).reduce("", (_, last) -> last);
    }

    /** Returns whether an expression casts a decimal to a smaller scale, or to an integer. */
    private static boolean losesDigits(JsonNode expression) {
        JsonNode to = expression.path("return_type");
        return expression.path("type").asText().equals("OPERATOR_CAST")
                && to.path("id").asText().matches("DECIMAL|U?\\w*INT|U?INTEGER")
                && to.at("/type_info/scale").asInt()
                        < expression.at("/arguments/0/type_info/scale").asInt();
    }

    private JsonNode planOfVariant() throws SQLException {
        try {
            rewrite(syntax);
            return database.planOf(database.textOf(syntax));
        } finally {
            for (String table : emptyTables) {
                database.execute("DROP TABLE " + SqlDatabase.identifier(table));
            }
        }
    }

    private void rewrite(JsonNode node) throws SQLException {
        for (JsonNode child : node) {
            rewrite(child);
        }
        switch (node.path("type").asText()) {
            case "OPERATOR_CAST" -> {
                if (node.findValuesAsText("type_name").contains(Column.DECIMAL)) {
                    startFromText((ObjectNode) node);
                }
            }
            case "RECURSIVE_CTE_NODE" -> {
                for (JsonNode column : node.at("/right/select_list")) {
                    if (column.path("type").asText().equals("OPERATOR_CAST")) {
                        startFromText((ObjectNode) column);
                    }
                }
            }
            case "BASE_TABLE" -> replaceIfFile((ObjectNode) node, node.path("table_name"));
            case "TABLE_FUNCTION" -> replaceIfFile((ObjectNode) node, node.at("/function/function_name"));
            default -> {}
        }
    }

    private void startFromText(ObjectNode cast) throws SQLException {
        ObjectNode toText = database.syntaxOf("SELECT 1::VARCHAR").withObject("/statements/0/node/select_list/0");
        cast.set("child", toText.set("child", cast.get("child")));
    }

    /** @param name that of the table, the file or the function */
    private void replaceIfFile(ObjectNode source, JsonNode name) throws SQLException {
        JsonNode tree = database.syntaxOf("FROM t");
        tree.withObject("/statements/0/node").set("from_table", source);
        String select = database.textOf(tree);
        // A common table expression, or a function of other columns, has no meaning alone.
        if (!isError(database.planOf(select)) || !database.isValid(select)) {
            return;
        }
        String table = "uitto file " + emptyTables.size();
        database.execute("CREATE TEMPORARY TABLE " + SqlDatabase.identifier(table) + " AS FROM ("
                + withVirtualColumns(tree, select) + ") LIMIT 0");
        emptyTables.add(table);
        requireExactParquet(source, name.asText(), table);
        String alias = source.path("alias").asText();
        source.removeAll()
                .setAll(database.syntaxOf("FROM " + SqlDatabase.identifier(table))
                        .withObject("/statements/0/node/from_table"));
        source.put("alias", alias.isEmpty() ? name.asText().replaceAll(".*[/\\\\]|\\..*", "") : alias);
    }

    /** Extends the tree of {@code select}, which has all columns of a file, by the virtual ones that the query names. */
    private String withVirtualColumns(JsonNode tree, String select) throws SQLException {
        ObjectNode node = tree.withObject("/statements/0/node");
        for (String column : VIRTUAL_COLUMNS) {
            if (namedColumns.contains(column) && !database.isValid("SELECT " + column + " FROM (" + select + ")")) {
                ArrayNode columns = node.withArray("/select_list");
                columns.add(database.syntaxOf("SELECT " + column).at("/statements/0/node/select_list/0"));
                if (!database.isValid(database.textOf(tree))) {
                    columns.remove(columns.size() - 1);
                }
            }
        }
        return database.textOf(tree);
    }

    /** Refuses Parquet files of which one has a higher scale than the column of {@code table}, which stands for all. */
    private void requireExactParquet(JsonNode source, String name, String table) throws SQLException {
        JsonNode tree = database.syntaxOf("FROM parquet_schema(" + DuckDb.literal(name) + ")");
        if (name.matches("(?i)read_parquet|parquet_scan")) {
            tree.withObject("/statements/0/node/from_table/function")
                    .withArrayProperty("arguments")
                    .set(0, source.at("/function/arguments/0"));
        } else if (!name.matches("(?i).*\\.parquet")) {
            return;
        }
        String rounded = database.valueOf("coalesce(min(f.name || ' of ' || f.file_name), '') FROM ("
                + database.textOf(tree) + ") f JOIN duckdb_columns() c ON lower(c.column_name) = lower(f.name)"
                + " WHERE c.table_name = " + DuckDb.literal(table) + " AND f.scale > c.numeric_scale");
        if (!rounded.isEmpty()) {
            throw new SqlFailure("DuckDB would round the column " + rounded + ", because another file has fewer digits"
                    + " after the point. Read each file on its own, and combine them with UNION ALL.");
        }
    }
}
