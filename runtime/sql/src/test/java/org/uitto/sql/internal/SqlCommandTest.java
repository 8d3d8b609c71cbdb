package org.uitto.sql.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.internal.testing.Waiting;
import org.uitto.kryo.KryoSerializable;
import org.uitto.sql.internal.Nodes.Run;

/** Follows docs/guide/sql.md, on one node. */
@Tag("acceptance")
class SqlCommandTest {
    record Customer(String name) implements KryoSerializable {}

    record Line(String sku, int quantity, BigDecimal price) implements KryoSerializable {}

    record Invoice(String customer, Instant issued, boolean paid, List<Line> lines) implements KryoSerializable {}

    private static final EntityTypeKey<RecordCommand<Customer>> CUSTOMER = RecordBehavior.typeKey("Customer");
    private static final EntityTypeKey<RecordCommand<Invoice>> INVOICE = RecordBehavior.typeKey("Invoice");
    private static final String UNPAID = """
            select c.name, count(*) as invoices from Invoice i join Customer c on c.id = i.customer
            where not i.paid and i.issued > now() - interval 7 days group by 1 order by 1""";
    private static final String SUM =
            "select sum(line.quantity * line.price) as due from Invoice, unnest(lines) as t(line) where not paid";

    @TempDir
    private Path folder = Path.of("");

    private Nodes start(String settings) throws IOException {
        Nodes nodes = new Nodes(
                folder,
                settings,
                sharding -> {
                    sharding.init(Entity.of(CUSTOMER, context -> new RecordBehavior<Customer>(context) {}));
                    sharding.init(Entity.of(INVOICE, context -> new RecordBehavior<Invoice>(context) {}));
                },
                "a");
        nodes.create(CUSTOMER, Map.of("c1", new Customer("Anna"), "c2", new Customer("Ben")));
        Instant now = Instant.now();
        nodes.create(
                INVOICE,
                Map.of(
                        "1", invoice("c1", now, false),
                        "2", invoice("c1", now.minusNanos(1), false),
                        "3", invoice("c2", now, false),
                        "4", invoice("c2", now, true),
                        "5", invoice("c2", now.minus(Duration.ofDays(8)), false)));
        return nodes;
    }

    private static Invoice invoice(String customer, Instant issued, boolean isPaid) {
        return new Invoice(
                customer,
                issued,
                isPaid,
                List.of(new Line("tea", 3, new BigDecimal("19.99")), new Line("bag", 1, new BigDecimal("0.1"))));
    }

    @Test
    void answersSeveralQueriesFromOneCopy() throws IOException {
        try (Nodes nodes = start(Nodes.SHARED_LOG)) {
            assertEquals(new Run(0, """
                    name  invoices
                    ----  --------
                    Anna         2
                    Ben          1
                    (2 rows)

                       due
                    ------
                    240.28
                    (1 row)
                    """, ""), nodes.run("sql", UNPAID, SUM));
        }
    }

    @Test
    @Tag("thorough")
    void listsColumnsAndWritesEachFormat() throws IOException, SQLException {
        try (Nodes nodes = start(Nodes.SHARED_LOG)) {
            assertEquals(new Run(0, """
                    table     column    type
                    --------  --------  ------------------------------------------------------
                    Customer  id        VARCHAR
                    Customer  name      VARCHAR
                    Invoice   id        VARCHAR
                    Invoice   customer  VARCHAR
                    Invoice   issued    TIMESTAMP_NS
                    Invoice   paid      BOOLEAN
                    Invoice   lines     STRUCT(sku VARCHAR, quantity INTEGER, price DECIMAL)[]
                    (7 rows)
                    """, ""), nodes.run("sql"));

            nodes.create(CUSTOMER, Map.of("c3", new Customer("=1+\"a\"\n\u001b")));
            String odd =
                    "select name, -1.50 as n, null::text as nothing, '' as empty, ['nan'::double] as l from customer where id = 'c3';";
            assertEquals(
                    "\"name\",\"n\",\"nothing\",\"empty\",\"l\"\n\"'=1+\"\"a\"\"\n\u001b\",-1.50,,\"\",\"[nan]\"\n",
                    nodes.run("sql", odd, "--csv").out());
            assertEquals(
                    List.of(
                            "{\"name\":\"=1+\\\"a\\\"\\n\\u001B\",\"n\":-1.50,\"nothing\":null,\"empty\":\"\",\"l\":[\"NaN\"]}"),
                    nodes.run("sql", odd, "--json").lines());
            assertTrue(nodes.run("sql", odd).lines().get(2).startsWith("=1+\"a\"\\n\\u001b  -1.50  NULL"));

            Path parquet = folder.resolve("it's.parquet");
            Path database = folder.resolve("all.duckdb");
            Path csv = folder.resolve("names.csv");
            String large = "select sum(9007199254740993) as total, interval 1 microsecond as span from Customer";
            assertEquals(new Run(0, "", ""), nodes.run("sql", large, "--output", parquet.toString()));
            assertEquals(new Run(0, "", ""), nodes.run("sql", "--output", database.toString()));
            assertEquals(new Run(0, "", ""), nodes.run("sql", "select 'ä' as a", "--output", csv.toString()));
            assertEquals("\ufeff\"a\"\n\"ä\"\n", Files.readString(csv));
            try (Connection other = DriverManager.getConnection("jdbc:duckdb:" + database);
                    Statement statement = other.createStatement();
                    ResultSet row = statement.executeQuery("select total::text, (" + SUM + ")::text, span::text from "
                            + DuckDb.literal(parquet.toString()))) {
                assertTrue(row.next());
                assertEquals(
                        List.of("27021597764222979", "240.28", "00:00:00.000001"),
                        List.of(row.getString(1), row.getString(2), row.getString(3)));
            }
            for (Path file : List.of(parquet, database, csv)) {
                assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
            }
            assertFails(2, "exists", nodes.run("sql", large, "--output", parquet.toString()));
            assertFails(
                    1,
                    "Could not convert",
                    nodes.run("sql", "select name::int from Customer", "--output", folder + "/bad.csv"));
            try (Stream<Path> files = Files.list(folder)) {
                assertFalse(files.anyMatch(file -> file.getFileName().toString().startsWith("bad")));
            }
        }
    }

    @Test
    @Tag("thorough")
    void explainsWhatItCannotAnswer() throws IOException {
        try (Nodes nodes = start("uitto.entities.groups = 2")) {
            Run groups = nodes.run("sql", SUM, "--csv");
            assertEquals(List.of("\"due\"", "240.28"), groups.lines());
            assertTrue(groups.err().contains("different moments, because it is in 2 groups"), groups::err);

            assertFails(1, "Only SELECT", nodes.run("sql", "delete from Invoice"));
            assertFails(1, "Only SELECT", nodes.run("sql", "with d as (delete from Invoice returning *) from d"));
            assertFails(1, "one statement", nodes.run("sql", "select 1; select 2"));
            assertFails(1, "syntax error", nodes.run("sql", "selec 1"));
            assertFails(1, "without a query lists", nodes.run("sql", "show tables"));
            assertFails(1, "[Customer, Invoice]", nodes.run("sql", "select 1", "from Invoices"));
            assertFails(1, "\"nam\" not found", nodes.run("sql", "select nam from Customer"));
            assertFails(
                    1, "--memory", nodes.run("sql", "select list(range) from range(20000000)", "--memory", "32MiB"));
            assertFails(2, "--memory", nodes.run("sql", "select 1", "--memory", "much"));
            assertFails(2, ".parquet", nodes.run("sql", "select 1", "--output", folder + "/a.txt"));

            nodes.create(CUSTOMER, Map.of("broken", new Customer("\ud800")));
            assertFails(1, "{\"id\":\"broken\",\"error\":", nodes.run("sql", "select count(*) from Customer"));
            Run skipping = nodes.run("sql", "select count(*) as n from Customer", "--skip-failed", "--json");
            assertEquals(List.of("{\"n\":2}"), skipping.lines());
            assertTrue(skipping.err().contains("Customer lacks 1 failed entity"), skipping::err);
        }
    }

    @Test
    @Tag("thorough")
    void listsTheOtherTablesIfNoNodeRunsAType() throws IOException {
        try (Nodes nodes = start(Nodes.SHARED_LOG)) {
            nodes.kill("a");
            nodes.start(
                    "a",
                    Nodes.SHARED_LOG,
                    sharding ->
                            sharding.init(Entity.of(CUSTOMER, context -> new RecordBehavior<Customer>(context) {})));
            nodes.records(CUSTOMER).blocking().get("c1");

            Run run = nodes.run("sql", "--csv");

            assertEquals(3, run.lines().size(), run::toString);
            assertTrue(run.err().contains("The list lacks Invoice"), run::err);
        }
    }

    record NextCustomer(String name, boolean isBlocked) implements KryoSerializable {}

    private static String releaseWith(Class<?> customer) {
        return "uitto { entities.groups = 2, kryo.registrations { \"" + customer.getName() + "\" = 5000 } }";
    }

    @Test
    @Tag("thorough")
    void namesTheColumnsThatSomeGroupsLackInARollingUpdate() throws IOException {
        EntityTypeKey<RecordCommand<NextCustomer>> next = RecordBehavior.typeKey("Customer");
        try (Nodes nodes = new Nodes(
                folder,
                releaseWith(Customer.class),
                sharding -> sharding.init(Entity.of(CUSTOMER, context -> new RecordBehavior<Customer>(context) {})),
                "a",
                "b")) {
            nodes.records(CUSTOMER).blocking().all();
            nodes.kill("b");
            nodes.start(
                    "b",
                    releaseWith(NextCustomer.class),
                    sharding ->
                            sharding.init(Entity.of(next, context -> new RecordBehavior<NextCustomer>(context) {})));

            Waiting.waitAtMost(Nodes.TIMEOUT).until(() -> {
                nodes.run("transfer", "entities-Customer", "a");
                nodes.run("transfer", "entities2-Customer", "b");
                return nodes.run("sql", "from Customer").err().contains("Some rows have NULL in [Customer.isBlocked]");
            });
        }
    }

    private static void assertFails(int exitCode, String message, Run run) {
        assertEquals(exitCode, run.exitCode(), run::toString);
        assertEquals("", run.out());
        assertTrue(run.err().contains(message), run::toString);
    }
}
