package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.DurableMessages;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.kryo.KryoSerializable;
import org.uitto.laboratory.demo.Browser;
import org.uitto.metrics.UittoMetrics;
import org.uitto.replicated.MessageStatus;
import org.uitto.samples.ConsoleNode.Add;
import org.uitto.samples.ConsoleNode.Added;
import org.uitto.samples.MessagesPageTest.Order;
import org.uitto.samples.docs.Block;
import org.uitto.samples.docs.DocumentedCommand;
import org.uitto.tools.cli.OperatorCommand;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.server.LoopbackPorts;

/** Runs the operator's tools against a node whose entity types share a log. {@code -Duitto.console-pictures=FOLDER} saves screenshots. */
@Tag("thorough")
class SharedLogCommandsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    private Path folder = Path.of("");

    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final int port = LoopbackPorts.one();
    private final int webPort = LoopbackPorts.one();

    @BeforeEach
    void configureClient() throws IOException {
        Files.writeString(
                folder.resolve("client.conf"),
                "include required(classpath(\"uitto.conf\"))\nuitto.contact-points = [\"127.0.0.1:" + port
                        + "\"]\npekko.remote.artery.canonical { hostname = \"127.0.0.1\", port = 0 }");
    }

    @AfterEach
    void stop() throws Exception {
        while (!started.isEmpty()) {
            started.pop().close();
        }
    }

    private Path configure(String settings) throws IOException {
        return Files.writeString(
                folder.resolve("a.conf"), """
        include required(classpath("uitto.conf"))
        uitto { node = a, members.a = "127.0.0.1:%s", data-directory = "%s", metrics.interval = 100 ms }
        uitto { proxy.give-up-after = 60 s, messages.max-attempts = 1, journal { segment-size = 1 MiB, reserve = 1 MiB } }
        uitto-web.addresses.a = "127.0.0.1:%s"
        """.formatted(port, folder.resolve("a"), webPort) + settings);
    }

    private ActorSystem<Void> stopLater(ActorSystem<Void> node) {
        started.push(() -> ActorSystems.stop(node));
        return node;
    }

    private static void add(ActorSystem<?> node, EntityTypeKey<ConsoleNode.Command> type, String id, String item) {
        ClusterSharding.get(node)
                .entityRefFor(type, id)
                .<Done>ask(replyTo -> new Add(new Added("anna", item, 100), replyTo), TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    private String assertRuns(String command, int exitCode, String... texts) {
        CommandRun run = CommandRun.ofOperator(Stream.concat(
                        Stream.of(command.split(" ")),
                        Stream.of(
                                "--timeout",
                                "20",
                                "--config",
                                folder.resolve("client.conf").toString()))
                .toArray(String[]::new));
        assertEquals(exitCode, run.exitCode(), run::toString);
        Stream.of(texts).forEach(text -> assertTrue((run.out() + run.err()).contains(text), () -> text + " in " + run));
        return run.out();
    }

    private static void awaitStates(ActorSystem<?> node, Map<String, String> expected) {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        UittoMetrics metrics = UittoMetrics.bind(node, registry);
        waitAtMost(TIMEOUT).untilAsserted(() -> {
            Map<String, String> states = new TreeMap<>();
            registry.find("uitto.shared.type")
                    .gauges()
                    .forEach(gauge -> states.put(
                            gauge.getId().getTag("entity_type"), gauge.getId().getTag("state")));
            assertEquals(expected, states);
        });
        metrics.close();
    }

    private static MessageStatus parkAMessage(ActorSystem<?> node) {
        ClusterSharding.get(node).entityRefFor(Order.KEY, "order-1").tell(new Order.Place("tea", ConsoleNode.EXPIRY));
        DurableMessages messages = Raft.get(node).operations().messages();
        return waitAtMost(TIMEOUT)
                .until(
                        () -> messages.list("shared-main", 10, TIMEOUT)
                                .toCompletableFuture()
                                .join(),
                        status -> status.parkedCount() == 1);
    }

    @Test
    void eachCommandTakesASharedType() throws IOException {
        ActorSystem<Void> node = stopLater(ConsoleNode.start(configure(""), 1));
        add(node, ConsoleNode.CART, "cart-1", "Tea");
        add(node, ConsoleNode.WISH_LIST, "list-1", "Tea");
        String id = parkAMessage(node).problems().getFirst().id();

        assertRuns("status entities-Cart", 0, "\nshared-main ", "\n  entities-Cart\n  entities-Order\n");
        assertRuns(
                "status --json",
                0,
                "{\"name\":\"Cart\",\"group\":\"entities-Cart\",\"state\":\"running\",\"problem\":null}");
        for (DocumentedCommand shown :
                DocumentedCommand.of(Block.with("docs/reference/shared-logs.md", "uitto groups"))) {
            shown.assertPrinted(assertRuns("groups", 0));
        }
        assertRuns("status entities-Carts", 1, "Did you mean");
        assertRuns("groups --json", 0, "\"types\":[\"Cart\",\"Order\",\"Stock\",\"WishList\"]");
        assertRuns("top", 0, "1 group,", "\n  entities-WishList");
        assertRuns("transfer entities-Cart a", 0, "a leads shared-main, which has entities-Cart.");
        assertRuns("snapshot entities-Cart", 0, "has a snapshot");
        assertRuns("members list entities-Cart", 0, "shared-main");
        assertRuns("members remove entities-Cart a", 1, "shared-main");
        assertRuns("balance --groups entities-Cart --replicas 1", 0);
        assertRuns("split Cart", 0, "entities-Cart  0-1023  1         a");
        assertRuns("split Cart --into 2", 1, "uitto move Cart --to own");
        assertRuns("split entities-Cart", 1, "uitto move Cart --to own");
        assertRuns("split shared-main", 1, "is a shared log");
        assertRuns("count Cart", 0, "1");
        assertRuns("ids Cart", 0, "cart-1");
        assertRuns("export Cart", 0, "Tea");
        assertRuns("entity Cart cart-1 --events", 0, "Tea");
        assertRuns("query Cart items-by-customer", 0, "cart-1");
        assertRuns("unique WishList email anna", 0, "list-1");
        assertRuns("rebuild Cart cart-1", 0);
        assertRuns(
                "messages list shared-main",
                0,
                "entities-Cart: no pending messages",
                "entities-Stock: 0 in the outbox, 1 in the inbox (1 parked)");
        assertRuns("messages retry shared-main", 0, "1 retried");
        assertTrue(id.startsWith("entities-Stock|in-"), id);
        assertRuns("messages discard shared-main " + id + " --yes", 0, "1 discarded");
        assertRuns("messages list entities-Stock", 0, "no pending messages");
        awaitStates(node, Map.of("Cart", "running", "Order", "running", "Stock", "running", "WishList", "running"));
    }

    record Failing() implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            throw new IllegalStateException("out of order");
        }
    }

    @Test
    void anOperatorSeesAndResolvesAParkedCall() throws IOException {
        ActorSystem<Void> node = stopLater(ConsoleNode.start(configure(""), 1));
        add(node, ConsoleNode.CART, "cart-1", "Tea");
        Transactions.of(node).run(tx -> {
            tx.schedule("nightly", tx.now(), new Failing());
            return true;
        });
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        started.push(UittoMetrics.bind(node, registry));
        waitAtMost(TIMEOUT)
                .until(() -> registry.get("uitto.messages.parked").gauge().value() == 1);

        assertRuns("status", 0, "Scheduled calls of shared-main have failed (1 parked)");
        assertRuns(
                "messages",
                0,
                "shared-main: 1 scheduled calls are due or have failed (1 parked)",
                "  call:nightly parked " + Failing.class.getName() + ": java.lang.IllegalStateException: out of order");
        assertRuns("messages retry shared-main", 0, "1 retried");
        assertRuns("messages discard shared-main call:nightly --yes", 0, "1 discarded");
        assertRuns("messages retry shared-main call:nightly", 1, "nothing to retry");
        assertFalse(assertRuns("status", 0).contains("Scheduled"));
    }

    @Test
    void statusNamesASuspendedTypeAndAFailedEntity() throws IOException {
        startWithSuspendedType();

        waitAtMost(TIMEOUT)
                .untilAsserted(() -> assertRuns(
                        "status",
                        1,
                        "suspended on a",
                        "Type Old is suspended on [a]: The application on this node has not initialized",
                        "Node a in group entities-Cart: entity \"cart|1\" cannot apply"));
        assertRuns("count Old", 1, "No responding node runs entity type Old, whose data in shared-main is kept");
        assertFalse(assertRuns("messages", 0, "entities-Cart").contains("Old"));
    }

    record Note(String text) implements KryoSerializable {}

    @Test
    void statusSaysWhyANewTypeWaits() throws IOException {
        String second = "127.0.0.1:" + LoopbackPorts.one();
        Path settings = configure("uitto.members.b = \"" + second + "\"");
        ActorSystem<Void> node = stopLater(ActorSystems.start(ActorSystems.load(settings), Behaviors.empty()));
        ActorSystem<Void> other = stopLater(ActorSystems.start(
                ActorSystems.load(Files.writeString(
                        folder.resolve("b.conf"),
                        Files.readString(settings)
                                + "\nuitto { node = b, data-directory = \"%s\" }".formatted(folder.resolve("b")))),
                Behaviors.empty()));
        List.of(node, other)
                .forEach(each -> ClusterSharding.get(each)
                        .init(Entity.of(
                                RecordBehavior.<Note>typeKey("Note"),
                                context -> new RecordBehavior<Note>(context) {})));
        awaitStates(node, Map.of("Note", "running"));
        ClusterSharding.get(node).init(Entity.of(Order.KEY, context -> new Order(context.getEntityId())));

        awaitStates(node, Map.of("Note", "running", "Order", "waiting"));
        String reason = "entities-Order is not added to shared-main yet, so its commands wait: the node at " + second
                + " has not initialized it";
        waitAtMost(TIMEOUT).untilAsserted(() -> assertRuns("status", 0, reason));
        assertRuns("count Order", 1, reason);

        ClusterSharding.get(other).init(Entity.of(Order.KEY, context -> new Order(context.getEntityId())));
        awaitStates(node, Map.of("Note", "running", "Order", "running"));
        assertFalse(assertRuns("status", 0, "  entities-Order").contains("is not added"));
    }

    @Test
    void thePagesShowTheTypesOfALog() throws Exception {
        assumeTrue(
                Browser.unavailableReason().isEmpty(),
                () -> Browser.unavailableReason().orElseThrow());
        parkAMessage(startWithSuspendedType());
        Path out = folder.resolve("console.out");
        Process console = new ProcessBuilder(
                        TestJvm.command(OperatorCommand.class.getName(), "console", "--config", "client.conf"))
                .directory(folder.toFile())
                .redirectOutput(out.toFile())
                .redirectError(folder.resolve("console.err").toFile())
                .start();
        started.push(() -> console.destroyForcibly().waitFor());
        waitAtMost(TIMEOUT).until(() -> Files.readString(out).endsWith("\n"));
        String link = Files.readString(out).strip();
        String origin = link.substring(0, link.indexOf("/#"));
        Browser browser = Browser.start();
        started.push(browser);

        assertShows(
                browser,
                link,
                "overview",
                "suspended on a",
                "Type Old is suspended",
                "Cart cart|1: ",
                "entities-Stock: 1 parked");
        assertShows(
                browser,
                origin + "/types",
                "types",
                "shared-main",
                "WishList",
                "No responding node runs entity type Old");
        assertShows(browser, origin + "/messages", "messages", "messages retry entities-Stock in-", "order-1");
        assertShows(
                browser,
                "http://127.0.0.1:" + webPort + "/cluster/?group=entities-Cart",
                "cluster",
                "has not initialized entities-Old");
        browser.await("document.querySelector('#group').value == 'shared-main'");
    }

    private static void assertShows(Browser browser, String url, String name, String... texts) throws IOException {
        browser.openWhenServed(url);
        Stream.of(texts).forEach(text -> browser.await("document.body.innerText.includes(`" + text + "`)"));
        assertEquals(List.of(), browser.errors());
        String pictures = System.getProperty("uitto.console-pictures");
        if (pictures != null) {
            browser.screenshot(Path.of(pictures, "shared-" + name + ".png"), 1280, 2000);
        }
    }

    /** Starts a release that lacks the type Old, and cannot apply an event of a cart. */
    private ActorSystem<Void> startWithSuspendedType() throws IOException {
        ActorSystem<Void> first = stopLater(ConsoleNode.start(configure(""), 1));
        ClusterSharding.get(first)
                .init(Entity.of(
                        EntityTypeKey.create(Order.Command.class, "Old"), context -> new Order(context.getEntityId())));
        add(first, ConsoleNode.CART, "cart|1", ConsoleNode.FAULTY_ITEM);
        awaitStates(
                first,
                Map.of(
                        "Cart",
                        "running",
                        "Old",
                        "running",
                        "Order",
                        "running",
                        "Stock",
                        "running",
                        "WishList",
                        "running"));
        ActorSystems.stop(first);

        ActorSystem<Void> node = stopLater(ConsoleNode.start(configure(""), 1));
        awaitStates(
                node,
                Map.of(
                        "Cart",
                        "running",
                        "Old",
                        "suspended",
                        "Order",
                        "running",
                        "Stock",
                        "running",
                        "WishList",
                        "running"));
        return node;
    }
}
