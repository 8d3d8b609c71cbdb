package org.uitto.laboratory.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.server.LoopbackPorts;
import org.uitto.tools.web.WebAddress;

/**
 * The demo's page in a real browser: its buttons inject faults, and the page shows the effects. Skipped without a
 * browser.
 */
@Tag("long")
@Timeout(600)
class DemoPagesTest {
    private static final String LOG = "shared-main";
    private static final WebAddress PAGE = new WebAddress("127.0.0.1", LoopbackPorts.one());

    private static @Nullable LocalCluster started;
    private static @Nullable ActorSystem<Void> client;

    @BeforeAll
    static void start() {
        Optional<String> whyNoBrowser = Browser.unavailableReason();
        assumeTrue(whyNoBrowser.isEmpty(), () -> whyNoBrowser.orElse(""));
        LocalCluster cluster = DemoPages.newCluster(PAGE);
        started = cluster;
        cluster.startAll();
        ActorSystem<Void> system = ActorSystems.startClient(ActorSystems.load(cluster.clientConfig()));
        client = system;
        DemoPages.serve(system, PAGE, cluster, new ManualFaults(cluster));
    }

    @AfterAll
    static void stop() {
        if (client != null) {
            ActorSystems.stop(client);
        }
        if (started != null) {
            started.close();
        }
    }

    private static LocalCluster cluster() {
        LocalCluster cluster = started;
        assertNotNull(cluster);
        return cluster;
    }

    private static Browser openCluster() {
        Browser browser = Browser.start();
        browser.openWhenServed(PAGE.url() + "/cluster/?group=" + LOG);
        awaitHealthy(browser);
        return browser;
    }

    private static Browser joinChat() {
        Browser browser = Browser.start();
        browser.openWhenServed(cluster().pages("b") + "/chat/");
        browser.await("document.getElementById('join').open");
        browser.run("document.getElementById('name').value = 'Aino';"
                + " document.getElementById('join-form').requestSubmit()");
        browser.await("document.getElementById('status').dataset.state == 'good'");
        return browser;
    }

    private static void say(Browser browser, String text) {
        browser.run(
                "document.getElementById('text').value = arguments[0];"
                        + " document.getElementById('composer').requestSubmit()",
                text);
        browser.await("document.getElementById('pending').children.length == 0"
                + " && document.getElementById('log').textContent.includes('" + text + "')");
    }

    /** Waits until three nodes respond and the leader is in contact with both followers. */
    private static void awaitHealthy(Browser browser) {
        browser.await("/^[abc] is leader.*3 of 3/.test(document.getElementById('status-text').textContent)"
                + " && document.querySelectorAll('#ring .node[data-role=follower]').length == 2"
                + " && document.querySelectorAll('#peers .peer').length == 2"
                + " && document.querySelectorAll('#ring .link.broken').length == 0");
    }

    private static String leader(Browser browser) {
        browser.await(
                "window.leads = (/^([abc]) is leader/.exec(document.getElementById('status-text').textContent) || [])[1]");
        return browser.text("window.leads");
    }

    private static void awaitLeaderOtherThan(Browser browser, String last) {
        browser.await("/^[abc] is leader/.test(document.getElementById('status-text').textContent)"
                + " && !document.getElementById('status-text').textContent.startsWith('" + last + " is leader')");
    }

    private static void click(Browser browser, String action, String target) {
        String button = "document.querySelector('[data-act=\"" + action + " " + target + "\"]')";
        browser.await(button);
        browser.run(button + ".click()");
        browser.await("document.getElementById('outcome').dataset.kind == 'info' && !" + button);
    }

    @Test
    void buttonsKillRestartPauseAndResumeNodes() {
        try (Browser page = openCluster();
                Browser chat = joinChat()) {
            say(chat, "before");

            String first = leader(page);
            click(page, "kill", first);
            awaitLeaderOtherThan(page, first);
            page.await("document.getElementById('summary').textContent.includes('Node " + first
                    + " is unresponsive. 2 of 3 nodes still form a quorum.')");
            say(chat, "one is gone");
            click(page, "restart", first);
            awaitHealthy(page);

            String second = leader(page);
            click(page, "pause", second);
            awaitLeaderOtherThan(page, second);
            say(chat, "one stands still");
            click(page, "resume", second);
            awaitHealthy(page);

            assertEquals(List.of(), page.errors());
            assertEquals(List.of(), chat.errors());
        }
    }

    @Test
    void buttonsIsolateNodesAndSlowDownDisks() {
        try (Browser page = openCluster();
                Browser chat = joinChat()) {
            String leader = leader(page);
            click(page, "isolate", leader);
            awaitLeaderOtherThan(page, leader);
            page.await("document.querySelectorAll('#ring .link.broken').length == 2");
            say(chat, "one is cut off");
            click(page, "rejoin", leader);
            awaitHealthy(page);

            String follower = leader(page).equals("c") ? "a" : "c";
            click(page, "slow", follower);
            chat.run("let i = 0; setInterval(() => { document.getElementById('text').value = 'slow ' + ++i;"
                    + " document.getElementById('composer').requestSubmit() }, 700)");
            page.await("[...document.querySelectorAll('#peers .peer')].some(peer =>"
                    + " peer.querySelector('h3').textContent.startsWith('" + follower + "')"
                    + " && Number(peer.querySelectorAll('dd b')[1].textContent) >= 200)");
            click(page, "fast", follower);

            assertEquals(List.of(), page.errors());
        }
    }

    @Test
    void acceptsActionsOnlyFromItsOwnPage() throws IOException, InterruptedException {
        HttpRequest.Builder kill = HttpRequest.newBuilder(URI.create(PAGE.url() + "/cluster/actions"))
                .POST(HttpRequest.BodyPublishers.ofString("{\"action\":\"kill\",\"target\":\"a\"}"));
        HttpClient http = HttpClient.newHttpClient();

        assertEquals(403, status(http, kill.copy()));
        assertEquals(403, status(http, kill.copy().header("X-Uitto-Token", "0123456789abcdef0123456789abcdef")));
        assertEquals(403, status(http, kill.copy().header("Origin", "http://evil.example")));
        assertEquals(true, cluster().isRunning("a"));
    }

    private static int status(HttpClient http, HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    /** Takes the screenshots for the documentation: {@code -Duitto.pictures=docs/pictures}, relative to the project. */
    @Test
    @EnabledIfSystemProperty(named = "uitto.pictures", matches = ".+")
    void takesTheScreenshotsForTheDocumentation() throws IOException {
        Path folder = Path.of("..").resolve(System.getProperty("uitto.pictures", ""));
        try (Browser page = openCluster();
                Browser shown = Browser.start();
                Browser chat = joinChat()) {
            shown.openWhenServed(cluster().pages("a") + "/cluster/?group=" + LOG);
            chat.run("let i = 0; setInterval(() => { document.getElementById('text').value = 'log ' + ++i;"
                    + " document.getElementById('composer').requestSubmit() }, 450)");
            for (int kills = 0; kills < 2; kills++) {
                page.await("document.querySelectorAll('.track .committed').length > " + 30 * kills);
                String leader = leader(page);
                click(page, "kill", leader);
                awaitLeaderOtherThan(page, leader);
                click(page, "restart", leader);
                awaitHealthy(page);
            }
            shown.await("document.querySelectorAll('#logs .committed').length > 60");
            shown.screenshot(folder.resolve("cluster-light.png"), 1240, 960);
            page.screenshot(folder.resolve("cluster-demo-light.png"), 1240, 1240);
        }
    }
}
