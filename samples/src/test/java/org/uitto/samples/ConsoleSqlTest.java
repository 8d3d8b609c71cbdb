package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.ConfigFactory;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.internal.testing.OneNode;
import org.uitto.internal.testing.Waiting;
import org.uitto.kryo.KryoSerializable;
import org.uitto.laboratory.demo.Browser;
import org.uitto.tools.cli.OperatorCommand;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.server.LoopbackPorts;

/** Uses the console's SQL page in a browser. {@code -Duitto.console-pictures=FOLDER} saves a screenshot. */
@Tag("thorough")
@Tag("acceptance")
class ConsoleSqlTest {
    record Customer(String name) implements KryoSerializable {}

    record Line(String sku, int quantity, BigDecimal price) implements KryoSerializable {}

    record Invoice(String customer, Instant issued, boolean paid, List<Line> lines) implements KryoSerializable {}

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String MARKUP = "<img src=x onerror=alert(1)>";
    private static final EntityTypeKey<RecordCommand<Customer>> CUSTOMER = RecordBehavior.typeKey("Customer");
    private static final EntityTypeKey<RecordCommand<Invoice>> INVOICE = RecordBehavior.typeKey("Invoice");
    private static final View<Invoice, Done> BY_CUSTOMER =
            View.of(INVOICE, "by-customer", 1, (_, invoice) -> List.of(View.row(Key.of(invoice.customer()))));
    private static final String DUE = """
            select c.name, count(*) as invoices, sum(line.quantity * line.price) as due
            from Invoice i join Customer c on c.id = i.customer, unnest(lines) as t(line)
            where not i.paid and i.issued > now() - interval 7 days
            group by 1 order by due desc""";

    @TempDir
    private Path folder = Path.of("");

    @Test
    void answersQueriesWithinItsLimits() throws Exception {
        assumeTrue(
                Browser.unavailableReason().isEmpty(),
                () -> Browser.unavailableReason().orElseThrow());
        int port = LoopbackPorts.one();
        Path config = Files.writeString(folder.resolve("client.conf"), """
                include required(classpath("uitto.conf"))
                uitto.contact-points = ["127.0.0.1:%s"]
                """.formatted(port));
        ActorSystem<Void> node = ActorSystem.create(
                Behaviors.empty(),
                "uitto",
                ConfigFactory.parseString("uitto { cluster = billing }")
                        .withFallback(OneNode.patientSettings(folder, port)));
        StringWriter out = new StringWriter();
        Thread console = new Thread(() -> new OperatorCommand()
                .parser("console")
                .setOut(new PrintWriter(out, true))
                .execute("console", "--timeout", "30", "--config", config.toString()));
        try (Browser browser = Browser.start()) {
            BlockingRecords<Customer> customers = fill(node);
            console.start();
            Waiting.waitAtMost(TIMEOUT).until(() -> out.toString().endsWith("\n"));
            String link = out.toString().strip();
            browser.openWhenServed(link);
            browser.openWhenServed(link.substring(0, link.indexOf("/#")) + "/ids?type=Invoice");

            awaitText(browser, "Search or sort with the view by-customer, or SQL.");
            browser.text("document.querySelector('.searches a:last-of-type').click()");
            awaitText(browser, "12 rows.", "STRUCT(sku VARCHAR, quantity INTEGER, price DECIMAL)[]");

            run(browser, DUE, "3 rows.", "Data of shared-main at 20", "read on node a", "TIMESTAMP_NS");
            assertEquals("Ben 3 419.79 Cleo 3 359.82 Anna 3 239.88", cells(browser));
            String pictures = System.getProperty("uitto.console-pictures");
            if (pictures != null) {
                browser.screenshot(Path.of(pictures, "console-sql-light.png"), 1280, 615);
            }

            run(browser, "select name from Customer where id = 'c0'", "1 row.");
            customers.put("c0", new Customer(MARKUP));
            run(browser, "select upper(name), name from Customer where id = 'c0'", "ANNA");
            browser.text("document.querySelector('#refresh').click()");
            awaitText(browser, MARKUP);
            assertEquals(0, browser.number("document.querySelectorAll('main img').length"));

            advancesTheAgeAndRefreshesBesideAnEditedQuery(browser, customers);
            stopsQueries(browser);
            showsALargeResultWithinTheWindow(browser);
            run(browser, "select * from Order", "Order is a keyword of SQL");
            run(browser, "select nam from Customer", "\"nam\" not found");
            run(browser, "from read_text('" + config + "')", "does not allow the table function read_text");
            run(browser, "set threads = 1", "Only SELECT");
            assertEquals(List.of(), browser.errors());
        } finally {
            console.interrupt();
            console.join(TIMEOUT.toMillis());
            ActorSystems.stop(node);
        }
    }

    private static void advancesTheAgeAndRefreshesBesideAnEditedQuery(
            Browser browser, BlockingRecords<Customer> customers) {
        String age = browser.text("document.querySelector('.moment').innerText");
        browser.await("document.querySelector('.moment').innerText != `" + age + "`");

        run(browser, "select nonsense(", "The query is invalid");
        customers.put("c0", new Customer("Dora"));
        browser.text("document.querySelector('textarea').value = 'select 7 * '");
        browser.text("document.querySelector('#refresh').click()");
        awaitText(browser, "The query is invalid");
        assertEquals("select 7 * ", browser.text("document.querySelector('textarea').value"));
        run(browser, "select name from Customer where id = 'c0'", "Dora");
    }

    /** Without being stopped, each of these queries would end with the message about its time limit. */
    private static void stopsQueries(Browser browser) {
        String endless = "select sum(hash(range)) from range(1000000000000)";
        run(browser, endless, "Running");
        Waiting.waitAtMost(TIMEOUT)
                .until(() -> browser.text(
                                "(document.querySelector('.stop')?.click(), document.querySelector('main').innerText)")
                        .contains("The query was stopped"));

        String failures = browser.text("""
                import('/console/api.js').then(({get}) => Promise.race([1, 2].map(() => get('sql', {query: '%s'}))))
                    .then(answer => answer.failure)""".formatted(endless));
        assertEquals("The query was stopped, by its button or by a later query.", failures);
        run(browser, "select 6 * 7", "42");
    }

    private static void showsALargeResultWithinTheWindow(Browser browser) {
        run(
                browser,
                "select range, repeat('a', 40), repeat('b', 40), repeat('c', 40) from range(5000)",
                "Only the first 1,000 rows");
        String rows = "document.querySelector('.result .scroll')";
        assertTrue(browser.number(rows + ".getBoundingClientRect().bottom - innerHeight | 0") <= 0);
        assertTrue(browser.number("document.querySelector('.count').getBoundingClientRect().bottom - innerHeight | 0")
                <= 0);

        browser.text(rows + ".scrollTo(0, 3000)");
        browser.await("history.state?.positions[1][1] == 3000");
        browser.text("(window.isOld = true, location.reload())");
        browser.await("!window.isOld && " + rows + "?.scrollTop == 3000");
        run(browser, "select 6 * 8", "48");
        browser.text("history.back()");
        browser.await(rows + "?.scrollTop == 3000");
    }

    private static BlockingRecords<Customer> fill(ActorSystem<?> node) {
        ClusterSharding.get(node).init(Entity.of(CUSTOMER, context -> new RecordBehavior<Customer>(context) {}));
        ClusterSharding.get(node)
                .init(Entity.of(INVOICE, context -> new RecordBehavior<Invoice>(context) {})
                        .withViews(BY_CUSTOMER));
        BlockingRecords<Customer> customers = Records.of(node, CUSTOMER).blocking();
        List<String> names = List.of("Anna", "Ben", "Cleo");
        names.forEach(name -> customers.create("c" + names.indexOf(name), new Customer(name)));
        for (int i = 0; i < 12; i++) {
            List<Line> lines = List.of(new Line("tea", i + 1, new BigDecimal("19.99")));
            Records.of(node, INVOICE)
                    .blocking()
                    .create("i" + i, new Invoice("c" + i % 3, Instant.now(), i == 9 || i == 4 || i == 11, lines));
        }
        return customers;
    }

    /** Types a query over the last one, and submits it with the keyboard. */
    private static void run(Browser browser, String query, String... expected) {
        browser.text("(document.querySelector('textarea').focus(), document.querySelector('textarea').select())");
        browser.press(query, Keys.TAB, Keys.ENTER);
        awaitText(browser, expected);
    }

    private static void awaitText(Browser browser, String... expected) {
        for (String text : expected) {
            browser.await("document.querySelector('main').innerText.includes(`" + text + "`)");
        }
    }

    private static String cells(Browser browser) {
        return browser.text("[...document.querySelectorAll('.result td')].map(each => each.textContent).join(' ')");
    }
}
