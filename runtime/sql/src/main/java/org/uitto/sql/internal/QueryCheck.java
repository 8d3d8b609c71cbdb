package org.uitto.sql.internal;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.uitto.tools.sql.SqlFailure;

/** Checks the syntax tree that DuckDB's {@code json_serialize_sql} returns, and finds the tables in it. */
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
        JsonNode root;
        try {
            root = new ObjectMapper().readTree(tree);
        } catch (JsonProcessingException e) {
            throw new SqlFailure("The query is too complex: " + e.getOriginalMessage(), e);
        }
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
