package org.uitto.sql.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.uitto.entity.internal.scan.Column;
import org.uitto.tools.sql.SqlDatabase;
import org.uitto.tools.sql.SqlFailure;

/**
 * Refuses a query in which DuckDB would round decimals unasked. It does so in a UNION, a CASE and the like, where the
 * common type would need more than 38 digits, as that of two sums with different scales does.
 *
 * <p>The casts are in the query's plan. But a plan does not show which of them the query has asked for, and DuckDB has no
 * plan for a query that reads a file. So the check plans a variant of the query, which never runs: its own casts start from
 * text, and empty tables take the place of its files.
 */
final class DecimalCheck {
    private final DuckDb database;
    private final List<String> emptyTables = new ArrayList<>();

    private DecimalCheck(DuckDb database) {
        this.database = database;
    }

    /** Throws a {@link SqlFailure} if a valid query would round decimals, or cannot be checked. */
    static void requireExact(DuckDb database, String query) throws SQLException {
        JsonNode plan = database.planOf(query);
        if (isError(plan) || roundingIn(plan).isPresent()) {
            plan = new DecimalCheck(database).planOfVariant(query);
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
    }

    private static boolean isError(JsonNode plan) {
        return plan.path("error").asBoolean();
    }

    private static Optional<String> roundingIn(JsonNode node) {
        if (node.path("type").asText().equals("OPERATOR_CAST")) {
            List<JsonNode> from = node.at("/arguments/0").findParents("scale");
            List<JsonNode> to = node.path("return_type").findParents("scale");
            for (int i = 0; from.size() == to.size() && i < to.size(); i++) {
                int scale = to.get(i).path("scale").asInt();
                int needed = from.get(i).path("scale").asInt();
                if (scale < needed && to.get(i).path("width").asInt() == Column.MAX_DIGITS) {
                    return Optional.of("The query combines decimals with " + scale + " and " + needed
                            + " digits after the point, and DuckDB would round the latter. Cast the former, as in sum(x)::DECIMAL(38, "
                            + needed + ").");
                }
            }
        }
        return node.valueStream().flatMap(child -> roundingIn(child).stream()).findFirst();
    }

    private JsonNode planOfVariant(String query) throws SQLException {
        JsonNode tree = database.syntaxOf(query);
        try {
            rewrite(tree);
            return database.planOf(database.textOf(tree));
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
            case "OPERATOR_CAST" -> startFromText((ObjectNode) node);
            case "BASE_TABLE" -> replaceIfFile((ObjectNode) node, node.path("table_name"));
            case "TABLE_FUNCTION" -> replaceIfFile((ObjectNode) node, node.at("/function/function_name"));
            default -> {}
        }
    }

    private void startFromText(ObjectNode cast) throws SQLException {
        if (cast.findValuesAsText("type_name").contains(Column.DECIMAL)) {
            ObjectNode toText = database.syntaxOf("SELECT 1::VARCHAR").withObject("/statements/0/node/select_list/0");
            cast.set("child", toText.set("child", cast.get("child")));
        }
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
        database.execute(
                "CREATE TEMPORARY TABLE " + SqlDatabase.identifier(table) + " AS FROM (" + select + ") LIMIT 0");
        emptyTables.add(table);
        String alias = source.path("alias").asText();
        source.removeAll()
                .setAll(database.syntaxOf("FROM " + SqlDatabase.identifier(table))
                        .withObject("/statements/0/node/from_table"));
        source.put("alias", alias.isEmpty() ? name.asText().replaceAll(".*[/\\\\]|\\..*", "") : alias);
    }
}
