package org.uitto.sql.internal;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.uitto.entity.internal.scan.Column;
import org.uitto.tools.sql.SqlFailure;

/** Checks the syntax tree and the plan that DuckDB has for a query, and finds its tables. */
final class QueryCheck {
    private static final String ONLY_READS =
            "Only SELECT, FROM, WITH, DESCRIBE and SUMMARIZE can run here, because the tables"
                    + " are a temporary copy. A PIVOT must list its values with IN.";

    /** Other table functions may run SQL, read files or change settings. */
    private static final Set<String> PURE_FUNCTIONS =
            Set.of("range", "generate_series", "unnest", "json_each", "json_tree");

    private final Set<String> tables = new TreeSet<>();
    private final boolean isRestricted;

    private QueryCheck(boolean isRestricted) {
        this.isRestricted = isRestricted;
    }

    /** Returns the names of the tables, or throws a {@link SqlFailure} unless the tree is one statement that reads. */
    static Set<String> tablesIn(String tree, boolean isRestricted) {
        JsonNode root = parse(tree);
        if (root.path("error").asBoolean()) {
            throw new SqlFailure(
                    root.path("error_type").asText().equals("parser")
                            ? "The query is invalid: "
                                    + root.path("error_message").asText()
                            : ONLY_READS);
        } else if (root.path("statements").size() != 1) {
            throw new SqlFailure(
                    "A query must be exactly one statement. \"uitto sql\" takes several as separate arguments.");
        }
        QueryCheck check = new QueryCheck(isRestricted);
        check.visit(root);
        return check.tables;
    }

    private static JsonNode parse(String tree) {
        try {
            return new ObjectMapper().readTree(tree);
        } catch (JsonProcessingException e) {
            throw new SqlFailure("The query is too complex: " + e.getOriginalMessage(), e);
        }
    }

    /**
     * Throws a {@link SqlFailure} if DuckDB would round decimals unasked. It does so in a UNION, a CASE and the like, where
     * the common type would need more than 38 digits, as that of two sums with different scales does.
     *
     * @param plan the result of {@code json_serialize_plan}
     */
    static void requireExactDecimals(String plan, String query) {
        requireExactDecimals(parse(plan), query);
    }

    private static void requireExactDecimals(JsonNode node, String query) {
        if (node.path("type").asText().equals("OPERATOR_CAST")) {
            List<JsonNode> from = node.at("/arguments/0").findParents("scale");
            List<JsonNode> to = node.path("return_type").findParents("scale");
            for (int i = 0; from.size() == to.size() && i < to.size(); i++) {
                int scale = to.get(i).path("scale").asInt();
                int needed = from.get(i).path("scale").asInt();
                if (scale < needed && to.get(i).path("width").asInt() == Column.MAX_DIGITS && !castsTo(scale, query)) {
                    throw new SqlFailure("The query combines decimals with " + scale + " and " + needed
                            + " digits after the point, and DuckDB would round the latter. Cast the former, as in sum(x)::DECIMAL(38, "
                            + needed + ").");
                }
            }
        }
        node.forEach(child -> requireExactDecimals(child, query));
    }

    /** A plan does not show which of its casts the query has asked for. */
    private static boolean castsTo(int scale, String query) {
        return query.replaceAll("\\s", "")
                .matches("(?i).*(DEC|DECIMAL|NUMERIC)\\(38(," + scale + (scale == 0 ? ")?" : ")") + "\\).*");
    }

    private void visit(JsonNode node) {
        String type = node.path("type").asText();
        String function = node.path("function").path("function_name").asText().toLowerCase(Locale.ROOT);
        if (type.equals("BASE_TABLE")) {
            tables.add(node.path("table_name").asText());
        } else if (type.endsWith("_QUERY_NODE")) { // A statement that writes, within WITH.
            throw new SqlFailure(ONLY_READS);
        } else if (type.equals("SHOW_REF") && !node.path("query").isObject()) {
            throw new SqlFailure(
                    "The copy has only the tables that a query names. \"uitto sql\" without a query lists all.");
        } else if (type.equals("TABLE_FUNCTION") && isRestricted && !PURE_FUNCTIONS.contains(function)) {
            throw new SqlFailure("The console reads only the entities, and does not allow the table function "
                    + function + ". Use \"uitto sql\".");
        }
        node.forEach(this::visit);
    }
}
