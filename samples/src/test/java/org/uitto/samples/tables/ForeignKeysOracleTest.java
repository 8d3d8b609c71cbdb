package org.uitto.samples.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.ConfigFactory;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.cascade.CascadeClient;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.entity.records.Tables;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.internal.testing.Seeds;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ValueBuilder;
import org.uitto.replicated.ReplicationException;
import org.uitto.samples.journals.PostgresqlServer;
import org.uitto.samples.tables.RandomModel.Column;
import org.uitto.samples.tables.RandomModel.Form;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.EntityTypesCluster;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.World;

/** Runs random histories on random models, and compares each outcome and state with those of PostgreSQL's deferred foreign keys. */
@Tag("thorough")
@Tag(Seeds.TAG)
class ForeignKeysOracleTest {
    private static final int ID_COUNT = 5;
    private static final int TRANSACTION_COUNT = 120;
    private static final String FOREIGN_KEY_VIOLATION = "23503";
    private static final String BROKEN = "broken reference";

    /** A put, or without a value a deletion. */
    record Write(String table, String id, Optional<Object> value) {
        EntityTypeKey<RecordCommand<Object>> key() {
            return new EntityTypeKey<>(table);
        }
    }

    /** Returns whether each deleted record has existed. */
    record Script(List<Write> writes) implements Procedure<List<Boolean>> {
        @Override
        public List<Boolean> run(Transaction tx) {
            List<Boolean> results = new ArrayList<>();
            for (Write write : writes) {
                write.value.ifPresentOrElse(
                        value -> tx.put(write.key(), write.id, value),
                        () -> results.add(tx.delete(write.key(), write.id)));
            }
            return results;
        }
    }

    private final Map<String, Integer> outcomes = new TreeMap<>();

    @Test
    void outcomesAreThoseOfPostgresql(@TempDir Path folder) throws Exception {
        Optional<Path> programs = PostgresqlServer.programs();
        assumeTrue(programs.isPresent(), "PostgreSQL is not installed");
        List<RandomModel> models = IntStream.rangeClosed(1, Seeds.count(4, 24))
                .mapToObj(i -> RandomModel.generate("m" + i, SeededRandom.named(Seeds.at(i), "model")))
                .toList();
        Path source = Files.writeString(
                folder.resolve("Models.java"),
                models.stream()
                        .map(RandomModel::java)
                        .collect(Collectors.joining("", "import java.util.*; import org.uitto.entity.*;\n", "")));
        String library = Path.of(Tables.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI())
                .toString();
        assertEquals(
                0,
                ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", library, source.toString()));

        try (PostgresqlServer server = PostgresqlServer.start(programs.get(), "fsync = off");
                var loader = new URLClassLoader(
                        new URL[] {folder.toUri().toURL()}, getClass().getClassLoader())) {
            server.createDatabase("oracle");
            try (Connection database = server.connect("oracle");
                    Statement sql = database.createStatement()) {
                database.setAutoCommit(false);
                for (int i = 0; i < models.size(); i++) {
                    new History(Seeds.at(i + 1), i % 2 == 1, models.get(i), loader, sql).run();
                }
            }
        }

        System.out.println(outcomes);
        assertTrue(outcomes.keySet().containsAll(Set.of("committed", BROKEN, "cascaded")), outcomes::toString);
    }

    private final class History {
        private final RandomModel model;
        private final Statement sql;
        private final List<Class<?>> classes = new ArrayList<>();
        private final EntityTypesCluster cluster;
        private final Transactions transactions;
        private final SeededRandom random;
        private Set<String> before = Set.of();

        History(long seed, boolean isOnDisk, RandomModel model, ClassLoader loader, Statement sql)
                throws ClassNotFoundException {
            this.model = model;
            this.sql = sql;
            for (int table = 0; table < model.tables().size(); table++) {
                classes.add(loader.loadClass(model.tableName(table)));
            }
            World world = World.ofSeed(seed);
            var config = SimulationConfig.of(
                    ConfigFactory.parseString("uitto.entities.store = " + (isOnDisk ? "disk" : "heap")));
            this.cluster = new EntityTypesCluster(
                    world,
                    world.boot(config.withClasses(loader)),
                    1,
                    system -> Tables.entities(system, classes.toArray(Class<?>[]::new)));
            this.transactions =
                    Transactions.simulated(cluster.client(), (result, limit) -> world.runUntil(result::isDone, limit));
            this.random = world.random("history");
            CascadeClient.of(cluster.system().system()).sendWith(() -> transactions);
            world.runFor(Duration.ofSeconds(5));
        }

        void run() throws Exception {
            sql.execute(model.sql());
            sql.getConnection().commit();

            for (int i = 0; i < TRANSACTION_COUNT; i++) {
                List<Write> writes = new ArrayList<>();
                List<String> statements = new ArrayList<>();
                for (int left = random.chance(0.5) ? 1 : random.nextInt(2, 6); left > 0; left--) {
                    writes.add(newWrite(statements));
                }
                Object expected = onPostgresql(writes, statements);
                String context = model.java() + before + "\n" + writes;

                assertEquals(expected, onUitto(writes), context);
                Set<String> after = stateOfPostgresql();
                assertEquals(after, stateOfUitto(), context);
                outcomes.merge(expected.equals(BROKEN) ? BROKEN : "committed", 1, Integer::sum);
                if (writes.size() == 1
                        && before.stream().filter(row -> !after.contains(row)).count() > 1) {
                    outcomes.merge("cascaded", 1, Integer::sum);
                }
                before = after;
            }
        }

        private Write newWrite(List<String> statements) throws ReflectiveOperationException {
            int table = random.below(classes.size());
            String name = model.tableName(table);
            int id = random.below(ID_COUNT);
            if (random.chance(0.2)) {
                statements.add("DELETE FROM " + name + " WHERE id = " + id);
                return new Write(name, "" + id, Optional.empty());
            }
            StringBuilder put =
                    new StringBuilder("INSERT INTO " + name + " (id) VALUES (" + id + ") ON CONFLICT DO NOTHING;");
            List<Object> values = new ArrayList<>();
            for (Column column : model.tables().get(table)) {
                int count = column.form() == Form.SET
                        ? random.below(3)
                        : column.form() == Form.PRIMITIVE || random.chance(0.6) ? 1 : 0;
                List<Integer> ids = Stream.generate(() -> likelyIdIn(column.parent()))
                        .limit(count)
                        .distinct()
                        .toList();
                Optional<Integer> first = ids.stream().findFirst();
                values.add(
                        switch (column.form()) {
                            case TEXT -> first.map(String::valueOf).orElse(null);
                            case PRIMITIVE -> (long) ids.getFirst();
                            case OPTIONAL -> first;
                            case SET -> ids.stream().map(String::valueOf).collect(Collectors.toSet());
                        });
                if (column.form() == Form.SET) {
                    String join = name + "_" + column.name();
                    put.append("DELETE FROM " + join + " WHERE id = " + id + ";");
                    ids.forEach(each -> put.append("INSERT INTO " + join + " VALUES (" + id + ", " + each + ");"));
                } else {
                    put.append("UPDATE " + name + " SET " + column.name() + " = " + first.orElse(null) + " WHERE id = "
                            + id + ";");
                }
            }
            statements.add(put.toString());
            return new Write(
                    name,
                    "" + id,
                    Optional.of(ValueBuilder.canonicalConstructorOf(classes.get(table))
                            .newInstance(values.toArray())));
        }

        /** Prefers an id that exists, so that most writes commit, and cascades have children. */
        private int likelyIdIn(int table) {
            List<Integer> present = IntStream.range(0, ID_COUNT)
                    .filter(id -> before.stream().anyMatch(row -> row.startsWith(model.tableName(table) + " " + id)))
                    .boxed()
                    .toList();
            return present.isEmpty() || random.chance(0.1)
                    ? random.below(ID_COUNT)
                    : present.get(random.below(present.size()));
        }

        private Object onPostgresql(List<Write> writes, List<String> statements) throws SQLException {
            List<Boolean> results = new ArrayList<>();
            try {
                for (int i = 0; i < writes.size(); i++) {
                    int count = sql.executeUpdate(statements.get(i));
                    if (writes.get(i).value.isEmpty()) {
                        results.add(count > 0);
                    }
                }
                sql.getConnection().commit();
                return results;
            } catch (SQLException e) {
                assertEquals(FOREIGN_KEY_VIOLATION, e.getSQLState(), e::toString);
                sql.getConnection().rollback();
                return BROKEN;
            }
        }

        /** Takes any of the paths that a program has. */
        private Object onUitto(List<Write> writes) {
            Write first = writes.getFirst();
            Records<Object> records = Records.of(cluster.system().system(), first.key());
            try {
                if (writes.size() > 1) {
                    Script script = new Script(writes);
                    return random.chance(0.5) ? transactions.run(script::run) : cluster.join(transactions.call(script));
                } else if (first.value.isPresent()) {
                    cluster.join(records.put(first.id, first.value.get()));
                    return List.of();
                }
                return List.of(cluster.join(
                        random.chance(0.5) ? records.delete(first.id) : records.deleteInBatches(first.id)));
            } catch (ReplicationException.BrokenReference _) {
                return BROKEN;
            } catch (CompletionException e) {
                return e.getCause() instanceof ReplicationException.BrokenReference ? BROKEN : e.getCause();
            }
        }

        private Set<String> stateOfPostgresql() throws SQLException {
            Set<String> rows = new TreeSet<>();
            for (int table = 0; table < classes.size(); table++) {
                String name = model.tableName(table);
                String fields = model.tables().get(table).stream()
                        .map(column -> column.form() == Form.SET
                                ? "(SELECT string_agg(element::text, ',' ORDER BY element) FROM " + name + "_"
                                        + column.name() + " j WHERE j.id = t.id)"
                                : column.name())
                        .map(value -> ", ' ', " + value)
                        .collect(Collectors.joining());
                try (ResultSet result =
                        sql.executeQuery("SELECT concat('" + name + " ', id" + fields + ") FROM " + name + " t")) {
                    while (result.next()) {
                        rows.add(result.getString(1));
                    }
                }
            }
            return rows;
        }

        private Set<String> stateOfUitto() {
            Set<String> rows = new TreeSet<>();
            for (Class<?> table : classes) {
                cluster.join(Records.of(cluster.system().system(), table).all())
                        .forEach((id, record) ->
                                rows.add(Stream.of(ClassModel.of(table).partsOf(record))
                                        .map(value -> " " + textOf(value))
                                        .collect(Collectors.joining("", table.getName() + " " + id, ""))));
            }
            return rows;
        }

        private static String textOf(Object value) {
            return switch (value) {
                case null -> "";
                case Optional<?> optional -> textOf(optional.orElse(null));
                case Collection<?> all ->
                    all.stream().map(String::valueOf).sorted().collect(Collectors.joining(","));
                default -> value.toString();
            };
        }
    }
}
