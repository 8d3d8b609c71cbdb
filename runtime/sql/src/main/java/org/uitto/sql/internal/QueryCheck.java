package org.uitto.sql.internal;

import com.fasterxml.jackson.databind.JsonNode;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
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

    private static final Pattern UNEXPECTED_TOKEN = Pattern.compile("at or near \"(.+)\"");

    private final Set<String> tables = new TreeSet<>();
    private final boolean isRestricted;

    private QueryCheck(boolean isRestricted) {
        this.isRestricted = isRestricted;
    }

    /** Returns the names of the tables, or throws a {@link SqlFailure} unless the query is one statement that reads. */
    static Set<String> tablesIn(DuckDb database, String query, boolean isRestricted) throws SQLException {
        JsonNode root = database.syntaxOf(query);
        if (root.path("error").asBoolean()) {
            throw new SqlFailure(
                    root.path("error_type").asText().equals("parser")
                            ? syntaxError(database, query, root)
                            : ONLY_READS);
        } else if (root.path("statements").size() != 1) {
            throw new SqlFailure(
                    "A query must be exactly one statement. \"uitto sql\" takes several as separate arguments.");
        }
        QueryCheck check = new QueryCheck(isRestricted);
        check.visit(root);
        return check.tables;
    }

    /** Names a keyword, at the unexpected token or before it, with whose quotes the parser gets further. */
    private static String syntaxError(DuckDb database, String query, JsonNode error) throws SQLException {
        String message = "The query is invalid: " + error.path("error_message").asText();
        Matcher unexpected = UNEXPECTED_TOKEN.matcher(message);
        if (!unexpected.find()) {
            return message;
        }
        String token = Pattern.quote(unexpected.group(1));
        for (String candidate : List.of("\\b" + token + "\\b", "\\b\\w+\\b(?=\\s*" + token + ")")) {
            for (Matcher word = Pattern.compile(candidate).matcher(query); word.find(); ) {
                if (!database.isKeyword(word.group())) {
                    continue;
                }
                String quoted = SqlDatabase.identifier(word.group());
                JsonNode retry =
                        database.syntaxOf(query.substring(0, word.start()) + quoted + query.substring(word.end()));
                if (retry.path("position").asInt(Integer.MAX_VALUE)
                        > error.path("position").asInt() + "\"\"".length()) {
                    return message + ". " + word.group() + " is a keyword of SQL. As the name of a table or a column,"
                            + " it needs double quotes: " + quoted + ".";
                }
            }
        }
        return message;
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
