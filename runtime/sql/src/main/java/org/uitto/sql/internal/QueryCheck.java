package org.uitto.sql.internal;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.uitto.tools.sql.SqlDatabase;
import org.uitto.tools.sql.SqlFailure;

/** Checks the syntax tree that DuckDB has for a query, and finds its tables. */
final class QueryCheck {
    private static final String ONLY_READS =
            "Only SELECT, FROM, WITH, DESCRIBE and SUMMARIZE can run here, because the tables"
                    + " are a temporary copy. A PIVOT must list its values with IN.";

    /** Other table functions may run SQL, read files or change settings. */
    private static final Set<String> PURE_FUNCTIONS =
            Set.of("range", "generate_series", "unnest", "json_each", "json_tree");

    private static final Pattern UNEXPECTED_WORD = Pattern.compile("at or near \"(\\w+)\"");

    private final Set<String> tables = new TreeSet<>();
    private final boolean isRestricted;

    private QueryCheck(boolean isRestricted) {
        this.isRestricted = isRestricted;
    }

    /**
     * Returns the names of the tables, or throws a {@link SqlFailure} unless the tree is one statement that reads.
     *
     * @param isKeyword whether a word needs quotes to be a name
     */
    static Set<String> tablesIn(JsonNode root, boolean isRestricted, Predicate<String> isKeyword) {
        if (root.path("error").asBoolean()) {
            throw new SqlFailure(
                    root.path("error_type").asText().equals("parser")
                            ? syntaxError(root.path("error_message").asText(), isKeyword)
                            : ONLY_READS);
        } else if (root.path("statements").size() != 1) {
            throw new SqlFailure(
                    "A query must be exactly one statement. \"uitto sql\" takes several as separate arguments.");
        }
        QueryCheck check = new QueryCheck(isRestricted);
        check.visit(root);
        return check.tables;
    }

    private static String syntaxError(String message, Predicate<String> isKeyword) {
        Matcher word = UNEXPECTED_WORD.matcher(message);
        return "The query is invalid: " + message
                + (word.find() && isKeyword.test(word.group(1))
                        ? ". " + word.group(1) + " is a keyword of SQL. As the name of a table or a column, it needs"
                                + " double quotes: " + SqlDatabase.identifier(word.group(1)) + "."
                        : "");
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
