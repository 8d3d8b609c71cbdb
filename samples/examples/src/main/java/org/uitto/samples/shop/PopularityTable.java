package org.uitto.samples.shop;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.sql.DataSource;

/** The quantity of each item in all carts. Each tag has its own rows, so projections never wait for each other. */
public final class PopularityTable {
    private static final String CREATE = """
            CREATE TABLE IF NOT EXISTS popularity (
              item VARCHAR(255), tag VARCHAR(255), quantity BIGINT NOT NULL, PRIMARY KEY (item, tag))""";
    private static final String UPDATE = "UPDATE popularity SET quantity = quantity + ? WHERE item = ? AND tag = ?";
    private static final String INSERT = "INSERT INTO popularity (quantity, item, tag) VALUES (?, ?, ?)";
    private static final String TOP =
            "SELECT item, SUM(quantity) AS total FROM popularity GROUP BY item ORDER BY total DESC, item LIMIT 100";

    private PopularityTable() {}

    /** Creates the table unless it exists. */
    public static void create(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(CREATE);
        }
    }

    /** Adds to the quantities of items. A change may be negative. */
    public static void add(Transaction transaction, String tag, Map<String, Long> changes) throws Exception {
        List<Map.Entry<String, Long>> missing = write(transaction, UPDATE, tag, List.copyOf(changes.entrySet()));
        if (!missing.isEmpty()) {
            write(transaction, INSERT, tag, missing);
        }
    }

    /** Runs {@code sql} for all changes in one round trip, and returns those that affected no row. */
    private static List<Map.Entry<String, Long>> write(
            Transaction transaction, String sql, String tag, List<Map.Entry<String, Long>> changes) throws Exception {
        int[] rowCounts = transaction.withConnection(connection -> {
            try (PreparedStatement statement = connection.prepareStatement(sql)) {
                for (Map.Entry<String, Long> change : changes) {
                    statement.setLong(1, change.getValue());
                    statement.setString(2, change.getKey());
                    statement.setString(3, tag);
                    statement.addBatch();
                }
                return statement.executeBatch();
            }
        });
        return IntStream.range(0, rowCounts.length)
                .filter(i -> rowCounts[i] == 0)
                .mapToObj(changes::get)
                .toList();
    }

    /** Returns the quantities of the 100 most popular items, the largest first. Blocks. */
    public static Map<String, Long> top(DataSource database) {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(TOP)) {
            Map<String, Long> quantities = new LinkedHashMap<>();
            while (rows.next()) {
                quantities.put(rows.getString(1), rows.getLong(2));
            }
            return quantities;
        } catch (SQLException e) {
            throw new IllegalStateException("Cannot read the popularity table", e);
        }
    }
}
