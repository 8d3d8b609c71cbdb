package org.uitto.samples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;
import org.uitto.entity.ClusterSharding;
import org.uitto.laboratory.demo.Browser;
import org.uitto.samples.ConsoleNode.Add;
import org.uitto.samples.ConsoleNode.Added;
import org.uitto.samples.MessagesPageTest.Order;
import org.uitto.tools.cli.OperatorCommand;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.server.LoopbackPorts;

/**
 * Follows docs/operate/console.md in a browser, against three nodes with TLS, one of which is killed. {@code -Duitto.console-pictures=FOLDER}
 * saves a screenshot of every page.
 */
@Tag("thorough")
@Tag("acceptance")
class ConsoleTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String MARKUP = "<img src=x onerror=alert(1)>";
    private static final String ODD_ID = "-" + MARKUP + " it's \"$HOME\" a+b&c=/../%41#\n日本語 שלום";
    private static final long LARGE = (1L << 53) + 1;

    @TempDir
    private Path folder = Path.of("");

    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final List<String> proxies = new ArrayList<>();
    private Browser browser;
    private ClusterSharding sharding;
    private ActorSystem<Void> nodeB;
    private Process nodeC;
    private String origin = "";

    @BeforeEach
    void startCluster() throws Exception {
        assumeTrue(
                Browser.unavailableReason().isEmpty(),
                () -> Browser.unavailableReason().orElseThrow());
        assertEquals(
                0,
                Certificates.make(Certificates.PASSWORD, folder, "a", "b", "c", "operator")
                        .exitCode());
        List<String> ids = List.of("a", "b", "c");
        List<Integer> ports = ids.stream().map(_ -> LoopbackPorts.one()).toList();
        StringBuilder shared = new StringBuilder();
        for (String id : ids) {
            shared.append("uitto.members.%s = \"127.0.0.1:%s\"\n".formatted(id, ports.get(ids.indexOf(id))));
        }
        for (String id : List.of("a", "b")) {
            int port = LoopbackPorts.one();
            TlsProxy proxy = new TlsProxy(folder.resolve(id + ".p12"), port);
            started.push(proxy);
            proxies.add(proxy.url());
            shared.append("uitto-web { addresses.%1$s = \"127.0.0.1:%2$s\", public-urls.%1$s = \"%3$s\" }\n"
                    .formatted(id, port, proxy.url()));
        }
        for (String id : ids) {
            configure(id, ports.get(ids.indexOf(id)), shared + """
                    uitto { node = %1$s, cluster = shop, release = test, data-directory = "%2$s/%1$s", proxy.give-up-after = 170 s, messages.max-attempts = 2 }
                    uitto.journal { segment-size = 1 MiB, reserve = 1 MiB }
                    uitto.backup { location = "%2$s/backups", interval = 10 s }
                    """.formatted(id, folder));
        }
        configure(
                "operator",
                0,
                "uitto.proxy.give-up-after = 60 s, uitto.contact-points = [\"127.0.0.1:" + ports.getFirst() + "\"]");
        nodeC = startProcess("c", ConsoleNode.class.getName(), "c.conf");
        nodeB = startNode("b");
        sharding = ClusterSharding.get(startNode("a"));
        browser = Browser.start();
        started.push(browser);
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : started) {
            each.close();
        }
    }

    @Test
    void showsTheClusterAndItsData() throws Exception {
        for (int i = 1; i <= 60; i++) {
            add("cart-" + i, i % 10 == 0 ? "anna" : "ben", "Green tea", 100L * i);
            add("wholesale", "cafe", "Coffee", i);
        }
        add("cart-10", "anna", "Teapot", 3450);
        add(ODD_ID, "o'neil & \"sons\"", MARKUP, LARGE);
        Process console = startConsole("operator");
        awaitText("All is well", "3 of 3", " ago");
        assertEquals("", browser.text("location.hash"));
        browser.await(
                "/\\d/.test(document.querySelector('.card:last-child td:nth-child(5)').innerText)"); // A rate needs two
        // samples.
        picture("overview");

        pagesThroughIds();
        opensAnEntityByKeyboard();
        queriesAView();
        findsAnEntityByAUniqueKey();
        keepsStoredTextAsText();
        assertEquals(List.of(), browser.errors());
        explainsInvalidInput();
        showsParkedMessages();
        showsFailedEntities();
        survivesTheLossOfANode();

        open("/", "attention");
        console.destroy();
        browser.await("document.querySelector('#alert').innerText.includes('stale. The console does not respond')");
        assertEquals(List.of("Unknown"), texts("#health"));
        assertEquals(List.of("The state of the cluster is unknown"), texts("h1"));
        picture("unknown");
        showsNoDataWithoutAnOperatorCertificate();
        servesTheClusterPageBehindATlsProxy();
        headsALostMajorityAsAnOutage();
    }

    private void pagesThroughIds() throws IOException {
        open("/types", "Cart", "62");
        picture("types");
        click("main a", "Next page");
        picture("ids");
        assertEquals(List.of("Entity", "customer", "totalCents", "lines"), texts("th"));
        awaitText("ben", "1 item");
        browser.await(
                "document.querySelector('#cluster strong').innerText == 'shop' && document.title.includes('shop')");
        List<String> ids = new ArrayList<>(texts(".ids a"));
        click("[rel=next]", "First page");
        ids.addAll(texts(".ids a"));
        assertEquals(62, ids.size());
        assertEquals(62, Set.copyOf(ids).size());
    }

    private void opensAnEntityByKeyboard() throws IOException {
        browser.press("/", "cart-10", Keys.ENTER);
        awaitText("totalCents: 4450", "Teapot", ConsoleNode.EXPIRY.toString());
        picture("entity");
        // The link to the content, two parents and two tabs.
        browser.press(Keys.TAB, Keys.ENTER);
        browser.await("document.activeElement.id == 'page'");
        browser.press(Keys.TAB, Keys.TAB, Keys.TAB, Keys.TAB, Keys.ENTER);
        awaitText("Added", "cents: 3450");
        picture("events");
        open("/entity?type=Cart&id=wholesale&events=on", "Next page");
        click("[rel=next]", "First page");
        assertEquals("51 52 53 54 55 56 57 58 59 60", String.join(" ", texts("td:first-child")));
    }

    private void queriesAView() throws IOException {
        open("/views", "Ready");
        picture("views");
        click("main a", "Next page");
        browser.press("/", "anna", Keys.TAB, "2000", Keys.TAB, "5000", Keys.TAB, " ", Keys.ENTER);
        awaitText("--descending", "Teapot");
        assertEquals(List.of("cart-50", "cart-40", "cart-10", "cart-30", "cart-20"), texts("td:first-child"));
        assertEquals(List.of("5000", "4000", "4450", "3000", "2000"), texts("td:last-child"));
        picture("query");
        assertEquals(5, runShownCommand().lines().count());
    }

    private void findsAnEntityByAUniqueKey() throws IOException {
        String id = "0b9c1d2e-7f3a-4c58-9e61-2d4b8a7c5f10";
        sharding.entityRefFor(ConsoleNode.WISH_LIST, id)
                .<Done>ask(replyTo -> new Add(new Added("anna@example.com", "Teapot", 1), replyTo), TIMEOUT)
                .toCompletableFuture()
                .join();
        open("/ids?type=WishList", "Find by email");
        browser.press("/", Keys.TAB, Keys.TAB, "anna@example.com", Keys.ENTER);
        awaitText("Print this id", id, "Find by email");
        picture("unique");
        assertEquals(id, runShownCommand().strip());
        open("/ids?type=WishList&unique=email&key=ben", "No entity has this key");
    }

    private void headsALostMajorityAsAnOutage() throws IOException {
        startConsole("operator");
        awaitText("2 of 3");
        browser.text("""
                (window.headings = [], new MutationObserver(() => headings.push(document.querySelector('h1').innerText))
                    .observe(document.querySelector('main'), {childList: true, subtree: true, characterData: true}))""");
        ActorSystems.stop(nodeB);
        awaitText("Outage: no majority in 4 of 4 groups", "Groups without a leader");
        assertEquals(
                "true",
                browser.text(
                        "headings.slice(headings.findIndex(isOutage = each => each.startsWith('Outage'))).every(isOutage)"));
        picture("outage");
        assertEquals(List.of("Outage"), texts("#health"));
        assertTrue(texts("[data-kind=no-leader] code").getFirst().endsWith("groups --nodes --config operator.conf"));
    }

    private void keepsStoredTextAsText() throws IOException {
        open("/query?type=Cart&view=items-by-customer&descending=on", MARKUP);
        click(".key a:last-child", "Part 3 of the key is", MARKUP);
        assertEquals(1, texts("tbody tr").size());
        assertTrue(runShownCommand().contains(MARKUP));
        click("td a", "totalCents: " + LARGE, "item: \"" + MARKUP);
        assertEquals(List.of(ODD_ID.replace("\n", "\\u000a")), texts("h1"));
        assertEquals(0, browser.number("document.querySelectorAll('main img').length"));
        picture("markup");
        assertTrue(runShownCommand().contains(Long.toString(LARGE)));
    }

    private void explainsInvalidInput() {
        open("/entity?type=Cart&id=none", "does not exist");
        open("/query?type=Cart&view=items-by-customer&prefix=&prefix=100", "Fill in the earlier parts");
        open("/ids?type=Carts", "There is no entity type Carts. Did you mean Cart?");
        open("/query?type=Cart&view=items-by-customer&prefix=ANNA", "No row matches. The view's first key is");
        open("/query?type=Cart&view=items-by-customer&prefix=anna&from=cheap", "is a number");
    }

    private void showsParkedMessages() throws IOException {
        open("/messages", "No durable message");
        sharding.entityRefFor(Order.KEY, "order-1").tell(new Order.Place("tea", ConsoleNode.EXPIRY));
        open("/", "1 parked");
        click(
                "[data-kind=parked-message] a",
                "Reserve from Order order-1 to Stock tea",
                "A bug",
                "messages retry entities-Stock in-");
        awaitText("\"order-1\"");
        picture("messages");
    }

    private void showsFailedEntities() throws IOException {
        add("cart-1", "ben", ConsoleNode.FAULTY_ITEM, 1);
        String group = ConsoleNode.CART.sliceOf("cart-1") < 512 ? "entities-Cart" : "entities2-Cart";
        // The page shows the leader's copy, and an election may have chosen the one node on which the entity works.
        waitAtMost(TIMEOUT).until(() -> {
            run(List.of("transfer", group, "--config", "operator.conf"));
            open("/", "Unknown item <b>voucher</b>");
            click("[data-kind=failed-entity] a", "Print the state");
            return texts("h2").contains("This entity has failed");
        });
        awaitText("cannot apply event", "totalCents: 100", "entity Cart cart-1 --replace");
        picture("failed");
    }

    private void survivesTheLossOfANode() throws IOException, InterruptedException {
        open("/", "3 of 3");
        nodeC.destroyForcibly().waitFor();
        awaitText("Unreachable nodes", "2 of 3");
        browser.await("!document.querySelector('[data-kind=no-leader]')");
        picture("problems");
        open("/entity?type=Cart&id=cart-10", "Teapot");
        browser.await("document.querySelector('#alert').innerText == 'Node c is unreachable.'");
    }

    private void showsNoDataWithoutAnOperatorCertificate() throws IOException {
        startConsole("a");
        awaitText("2 of 3");
        for (String page : List.of("/types?", "/ids?", "/entity?", "/entity?events=on&", "/query?")) {
            open(page + "type=Cart&id=cart-10&view=items-by-customer", "operator's certificate");
        }
        open("/messages", "A bug", "operator's certificate");
        browser.text("localStorage.clear()");
        open("/", "The secret is missing");
    }

    private void servesTheClusterPageBehindATlsProxy() {
        browser.openWhenServed(proxies.getFirst() + "/cluster?group=entities-Cart");
        assertEquals(proxies.getFirst() + "/cluster/?group=entities-Cart", browser.text("location.href"));
        assertEquals(
                proxies.toString(),
                browser.text(
                        "fetch('nodes').then(reply => reply.json()).then(all => all.nodes.map(node => node.url))"));
        for (String proxy : proxies) {
            assertTrue(
                    browser.text("""
                    new Promise((onmessage, onerror) => Object.assign(new WebSocket('%s/cluster/socket'), {onmessage, onerror}))
                        .then(message => message.data)
                    """.formatted(proxy.replace("https", "wss"))).contains("TLS"));
        }
        browser.await("document.body.innerText.includes('entities-Stock')");
    }

    private void configure(String name, int port, String settings) throws IOException {
        Files.writeString(
                folder.resolve(name + ".conf"),
                """
                include required(classpath("uitto.conf"))
                include required(file("%1$s/tls.conf"))
                pekko.remote.artery { canonical { hostname = "127.0.0.1", port = %2$s }, bind.bind-timeout = 60 s }
                pekko.remote.artery.ssl.config-ssl-engine {
                  key-store = "%3$s/%4$s.p12", trust-store = "%3$s/trust.p12"
                  key-store-password = %5$s, key-password = %5$s, trust-store-password = %5$s
                }
                """.formatted(Certificates.CONFIG, port, folder, name, Certificates.PASSWORD) + settings);
    }

    private ActorSystem<Void> startNode(String id) {
        ActorSystem<Void> node = ConsoleNode.start(folder.resolve(id + ".conf"));
        started.push(() -> ActorSystems.stop(node));
        return node;
    }

    private Process startProcess(String name, String... arguments) throws IOException {
        Process process = new ProcessBuilder(TestJvm.command(arguments))
                .directory(folder.toFile())
                .redirectOutput(folder.resolve(name + ".out").toFile())
                .redirectError(folder.resolve(name + ".err").toFile())
                .start();
        started.push(() -> process.destroyForcibly().waitFor());
        return process;
    }

    private Process startConsole(String name) throws IOException {
        Process console = startProcess(name, OperatorCommand.class.getName(), "console", "--config", name + ".conf");
        Path out = folder.resolve(name + ".out");
        waitAtMost(TIMEOUT)
                .until(() -> !console.isAlive() || Files.readString(out).endsWith("\n"));
        String link = Files.readString(out).strip();
        assertTrue(
                link.matches("http://127.0.0.1:\\d+/#secret=\\w{32}"),
                link + Files.readString(folder.resolve(name + ".err")));
        origin = link.substring(0, link.indexOf("/#"));
        browser.openWhenServed(link);
        return console;
    }

    private void add(String id, String customer, String item, long cents) {
        sharding.entityRefFor(ConsoleNode.CART, id)
                .<Done>ask(replyTo -> new Add(new Added(customer, item, cents), replyTo), TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    /** Lets a real shell split the page's first command, runs it, and returns its output. */
    private String runShownCommand() throws IOException {
        Path script = Files.writeString(
                folder.resolve("pasted.sh"),
                "uitto() { printf '%s\\0' \"$@\"; }\n" + texts("code").getFirst());
        byte[] words = new ProcessBuilder("bash", script.toString())
                .start()
                .getInputStream()
                .readAllBytes();
        CommandRun run = run(List.of(new String(words, UTF_8).split("\0")));
        assertEquals(0, run.exitCode(), run.err());
        return run.out();
    }

    private CommandRun run(List<String> words) {
        List<String> arguments = new ArrayList<>(words);
        arguments.replaceAll(
                word -> word.endsWith(".conf") ? folder.resolve(word).toString() : word);
        arguments.add(1, "--timeout=60");
        return CommandRun.ofOperator(arguments.toArray(String[]::new));
    }

    private void open(String path, String... expected) {
        browser.openWhenServed(origin + path);
        awaitText(expected);
    }

    private void click(String selector, String... expected) {
        browser.text("document.querySelector('" + selector + "').click()");
        awaitText(expected);
    }

    /** Presses Refresh after an unexpected error, because a read can time out on a busy machine. */
    private void awaitText(String... expected) {
        for (String text : expected) {
            browser.await("""
                    document.querySelector('main').innerText.includes(`%s`)
                        || (document.querySelector('main:not(:has([aria-busy])) .error') && document.querySelector('#refresh:not([hidden])')?.click())
                    """.formatted(text));
        }
    }

    private List<String> texts(String selector) {
        return browser.text(
                        "[...document.querySelectorAll('" + selector + "')].map(each => each.textContent).join('\\n')")
                .lines()
                .toList();
    }

    private void picture(String name) throws IOException {
        String pictures = System.getProperty("uitto.console-pictures");
        if (pictures != null) {
            for (String scheme : List.of("dark", "light")) {
                browser.screenshot(Path.of(pictures, "console-" + name + "-" + scheme + ".png"), 1280, 860, scheme);
            }
        }
    }
}
