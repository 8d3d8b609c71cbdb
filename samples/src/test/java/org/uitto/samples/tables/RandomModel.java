package org.uitto.samples.tables;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.uitto.entity.References.OnDelete;

/** Tables with random references, as Java source and as a schema of PostgreSQL. Ids are small numbers. */
record RandomModel(String name, List<List<Column>> tables) {
    /** The type of a field. */
    enum Form {
        TEXT("String"),
        PRIMITIVE("long"),
        OPTIONAL("Optional<Integer>"),
        SET("Set<String>");

        private final String type;

        Form(String type) {
            this.type = type;
        }
    }

    record Column(String name, Form form, int parent, OnDelete onDelete) {}

    static RandomModel generate(String name, RandomGenerator random) {
        int count = random.nextInt(1, 5);
        List<List<Column>> tables = new ArrayList<>();
        for (int table = 0; table < count; table++) {
            List<Column> columns = new ArrayList<>();
            for (int left = random.nextInt(table == 0 ? 0 : 1, 3) + (count == 1 ? 1 : 0); left > 0; left--) {
                OnDelete onDelete = List.of(OnDelete.values()).get(random.nextInt(3));
                int parent = random.nextInt(table > 0 && random.nextBoolean() ? table : count);
                Form form = List.of(Form.values()).get(random.nextInt(4));
                boolean isPossible = form == Form.PRIMITIVE
                        ? onDelete != OnDelete.CLEAR && parent < table
                        : form != Form.SET || onDelete != OnDelete.CASCADE;
                columns.add(new Column("f" + left, isPossible ? form : Form.TEXT, parent, onDelete));
            }
            tables.add(columns);
        }
        return new RandomModel(name, tables);
    }

    String tableName(int table) {
        return name + "t" + table;
    }

    /** Returns the declarations of the records. */
    String java() {
        return IntStream.range(0, tables.size())
                .mapToObj(table -> tables.get(table).stream()
                        .map(column -> "@References(to = " + tableName(column.parent)
                                + ".class, onDelete = References.OnDelete." + column.onDelete + ") " + column.form.type
                                + " " + column.name)
                        .collect(Collectors.joining(", ", "@Table record " + tableName(table) + "(", ") {}\n")))
                .collect(Collectors.joining());
    }

    /** Returns the schema. A set is a join table. */
    String sql() {
        StringBuilder sql = new StringBuilder();
        IntStream.range(0, tables.size())
                .forEach(table -> sql.append("CREATE TABLE " + tableName(table) + " (id int PRIMARY KEY);"));
        for (int table = 0; table < tables.size(); table++) {
            for (Column column : tables.get(table)) {
                String action = switch (column.onDelete) {
                    case RESTRICT -> "NO ACTION";
                    case CASCADE -> "CASCADE";
                    case CLEAR -> column.form == Form.SET ? "CASCADE" : "SET NULL";
                };
                String type = "int REFERENCES " + tableName(column.parent) + " ON DELETE " + action
                        + " DEFERRABLE INITIALLY DEFERRED";
                sql.append(String.format(
                        Locale.ROOT,
                        column.form == Form.SET
                                ? "CREATE TABLE %1$s_%2$s (id int REFERENCES %1$s ON DELETE CASCADE, element %3$s);"
                                : "ALTER TABLE %1$s ADD %2$s %3$s;",
                        tableName(table),
                        column.name,
                        type));
            }
        }
        return sql.toString();
    }
}
