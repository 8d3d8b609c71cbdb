package org.uitto.laboratory.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.uitto.Raft;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.tools.commandline.ActorSystems;

/** The chat in a real browser, with real nodes that fail. Skipped without a browser. */
@Timeout(600)
class PagesTest {
    private static final String LOG = "shared-main";
    private static final int EACH = 100;
    private static final String HEALTH = "document.getElementById('status').dataset.state";

    private static @Nullable LocalCluster started;
    private static @Nullable ActorSystem<Void> client;

    @BeforeAll
    static void start() {
        Optional<String> whyNoBrowser = Browser.unavailableReason();
        assumeTrue(whyNoBrowser.isEmpty(), () -> whyNoBrowser.orElse(""));
        LocalCluster cluster =
                LocalCluster.create(List.of(SampleActor.CHAT, SampleActor.COUNTER), LocalCluster.Options.NONE);
        started = cluster;
        cluster.startAll();
        client = ActorSystems.startClient(ActorSystems.load(cluster.clientConfig()));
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

    private static List<ReplicaStatus> statuses(String group) {
        ActorSystem<Void> asking = client;
        assertNotNull(asking);
        return LocalCluster.NODES.stream()
                .map(node -> Raft.get(asking)
                        .operations()
                        .status(group, cluster().contact(node), Duration.ofSeconds(2))
                        .toCompletableFuture())
                .toList()
                .stream()
                .map(asked ->
                        asked.handle((status, _) -> Optional.ofNullable(status)).join())
                .flatMap(Optional::stream)
                .toList();
    }

    /** Returns the leader with the highest term, or empty if there is no leader. */
    private static Optional<String> leader(String group) {
        return statuses(group).stream()
                .map(ReplicaStatus::group)
                .filter(status -> status.role() == Role.LEADER)
                .max(Comparator.comparingLong(GroupStatus::term))
                .map(status -> status.node().value());
    }

    /** Whether all nodes are up and in the same term, so that any one may fail. */
    private static boolean allFollow(String group) {
        List<ReplicaStatus> all = statuses(group);
        return all.size() == LocalCluster.NODES.size()
                && all.stream()
                                .filter(status -> status.group().role() == Role.LEADER)
                                .count()
                        == 1
                && all.stream()
                                .filter(status -> status.group().role() == Role.FOLLOWER)
                                .count()
                        == 2
                && all.stream().map(status -> status.group().term()).distinct().count() == 1;
    }

    private static Browser join(String node, String name) {
        Browser browser = Browser.start();
        browser.openWhenServed(cluster().pages(node) + "/chat/");
        browser.await("document.getElementById('join').open");
        browser.run(
                "document.getElementById('name').value = arguments[0];"
                        + " document.getElementById('join-form').requestSubmit()",
                name);
        browser.await("document.getElementById('status').dataset.state == 'good'");
        return browser;
    }

    private static void say(Browser browser, String text) {
        browser.run(
                "document.getElementById('text').value = arguments[0];"
                        + " document.getElementById('composer').requestSubmit()",
                text);
    }

    /** Returns this test's messages as the page shows them. */
    private static List<String> texts(Browser browser) {
        Object texts = browser.run("return [...document.querySelectorAll('#log .text')].map(text => text.textContent)"
                + ".filter(text => /^[abc]-\\d+$/.test(text))");
        List<String> found = new ArrayList<>();
        ((List<?>) (texts == null ? List.of() : texts)).forEach(text -> found.add(String.valueOf(text)));
        return found;
    }

    @Tag("thorough")
    @Test
    void showsEveryMessageOnceAndInOrderAcrossFailovers() {
        try (Browser a = join("a", "Aino");
                Browser b = join("b", "Väinö");
                Browser c = join("c", "Lempi")) {
            List<Browser> browsers = List.of(a, b, c);
            for (Browser browser : browsers) {
                String prefix = LocalCluster.NODES.get(browsers.indexOf(browser));
                browser.run("let i = 0; const timer = setInterval(() => {"
                        + " document.getElementById('text').value = '" + prefix + "-' + ++i;"
                        + " document.getElementById('composer').requestSubmit();"
                        + " if (i === " + EACH + ") clearInterval(timer); }, 230)");
            }
            for (int kills = 0; kills < 3; kills++) {
                a.await("all follow a leader", () -> allFollow(LOG));
                List<String> leaders = new ArrayList<>();
                a.await("a leader", () -> {
                    leader(LOG).ifPresent(leaders::add);
                    return !leaders.isEmpty();
                });
                String leader = leaders.getFirst();
                cluster().kill(leader);
                a.await("a leader other than " + leader, () -> leader(LOG).isPresent());
                cluster().start(leader);
            }

            for (Browser browser : browsers) {
                browser.await("all messages are shown", () -> texts(browser).size() >= 3 * EACH);
                browser.await("document.getElementById('pending').children.length == 0");
            }
            List<String> order = texts(a);
            assertEquals(3 * EACH, order.size(), order.toString());
            assertEquals(3 * EACH, new HashSet<>(order).size(), order.toString());
            assertEquals(order, texts(b));
            assertEquals(order, texts(c));
            for (String prefix : LocalCluster.NODES) {
                List<String> own =
                        order.stream().filter(text -> text.startsWith(prefix)).toList();
                assertEquals(
                        Stream.iterate(1, i -> i + 1)
                                .limit(EACH)
                                .map(i -> prefix + "-" + i)
                                .toList(),
                        own);
            }

            a.openWhenServed(cluster().pages("a") + "/chat/");
            a.await("all messages are shown again", () -> {
                a.run("document.getElementById('older').click()");
                return texts(a).size() >= 3 * EACH;
            });
            assertEquals(order, texts(a));
            browsers.forEach(browser -> assertEquals(List.of(), browser.errors()));
        }
    }

    @Tag("thorough")
    @Test
    void aBrowserFailsOverWithItsPendingMessages() {
        try (Browser browser = join("b", "Eino")) {
            cluster().kill("b");
            say(browser, "held over the move");

            browser.await("/^Connected to node [ac]/.test(document.getElementById('status-text').textContent)");
            browser.await("document.getElementById('pending').children.length == 0"
                    + " && document.getElementById('log').textContent.includes('held over the move')");
            assertEquals(
                    1,
                    browser.number("[...document.querySelectorAll('#log .text')]"
                            + ".filter(text => text.textContent == 'held over the move').length"));
            assertEquals(List.of(), browser.errors());
        } finally {
            cluster().start("b");
        }
    }

    @Tag("thorough")
    @Test
    void markupIsShownAsText() {
        try (Browser browser = join("c", "<i>Eino</i>")) {
            say(browser, "<img src=x onerror=\"document.title='gotcha'\"><b>not bold</b>");

            browser.await("document.getElementById('log').textContent.includes('<b>not bold</b>')");
            assertEquals(0, browser.number("document.querySelectorAll('#log img, #log b, #log i').length"));
            assertEquals(List.of(), browser.errors());
        }
    }

    @Tag("thorough")
    @Test
    void aRoomIsCreatedAndUsedWhileTheKilledLeaderIsDown() {
        try (Browser one = join("a", "Aino");
                Browser other = join("b", "Lempi")) {
            one.await("all follow a leader", () -> allFollow(LOG));
            cluster()
                    .kill(waitAtMost(Duration.ofMinutes(2))
                            .until(() -> leader(LOG), Optional::isPresent)
                            .orElseThrow());
            say(one, "after the failover");
            other.await("document.getElementById('log').textContent.includes('after the failover')");

            open(one, "Sorting yard");
            say(one, "anybody here?");

            other.await("document.querySelectorAll('.room .badge').length == 1");
            enter(other, "Sorting yard");
            other.await("document.getElementById('log').textContent.includes('anybody here?')");
            other.await("document.getElementById('people').children.length == 2");
        } finally {
            cluster().startAll();
        }
    }

    private static void open(Browser browser, String title) {
        browser.run(
                "document.getElementById('new-title').value = arguments[0];"
                        + " document.getElementById('open-room').requestSubmit()",
                title);
        browser.await(
                "document.getElementById('room-title').textContent == '" + title + "' && " + HEALTH + " == 'good'");
    }

    private static void enter(Browser browser, String title) {
        browser.run(
                "[...document.querySelectorAll('.room')].find(room => room.textContent.includes(arguments[0])).click()",
                title);
    }

    @Tag("thorough")
    @Test
    void namesPendingMessagesKeepsDraftsInTheirRoomsAndReportsACutPaste() {
        String draft = "document.getElementById('text').value";
        try (Browser browser = join("a", "Aino")) {
            Object author = browser.run(draft + " = 'pending'; document.getElementById('composer').requestSubmit();"
                    + " return document.querySelector('#pending .name').textContent");
            assertEquals("Aino", author);

            browser.press("for the lobby");
            open(browser, "Drafts");
            assertEquals("", browser.text(draft));
            browser.press("12345");
            enter(browser, "Lobby");
            assertEquals("for the lobby", browser.text(draft));
            enter(browser, "Drafts");
            browser.reload();
            browser.await(draft + " == '12345' && " + HEALTH + " == 'good'");

            browser.run("document.getElementById('text').focus()");
            browser.paste("x".repeat(2100));
            browser.await("document.getElementById('notice').innerText"
                    + " == 'The pasted text was cut by 105 characters: the limit is 2000.'");
            assertEquals(2000, browser.number(draft + ".length"));
            assertEquals(List.of(), browser.errors());
        }
    }

    @Tag("thorough")
    @Test
    void theClusterPageShowsWhoLeadsAfterALeaderIsKilled() {
        try (Browser chat = join("a", "Aino");
                Browser browser = Browser.start()) {
            browser.await("all follow a leader", () -> allFollow(LOG));
            String leader = openAtAFollower(browser);
            browser.await(HEALTH + " == 'good'");
            browser.await(reportedCommitIndex(leader) + " > 0");
            try {
                cluster().kill(leader);

                browser.await("/^[abc] is leader/.test(document.getElementById('status-text').textContent)"
                        + " && !document.getElementById('status-text').textContent.startsWith('" + leader
                        + " is leader')"
                        + " && document.getElementById('status-text').textContent.includes('2 of 3')");
                browser.await("document.getElementById('summary').textContent.includes('Node " + leader
                        + " is unresponsive. 2 of 3 nodes still form a quorum.')");
                browser.await("document.querySelector('#elections li .votes').textContent.includes(' for itself')");
                browser.await(HEALTH + " == 'degraded'");
                awaitLagOfKilledLeader(browser, leader);
            } finally {
                cluster().start(leader);
            }
            browser.await("document.getElementById('status-text').textContent.includes('3 of 3')");
            browser.await(HEALTH + " == 'good'");
            browser.await("heartbeats in an active log (a quiescent one sends none)", () -> {
                say(chat, "is the heart beating?");
                return browser.number("document.querySelectorAll('#ring .heartbeat').length") > 0;
            });
            browser.await("document.querySelectorAll('#peers .peer').length == 2");
            browser.run(
                    "[...document.querySelectorAll('#groups .as-link')].find(link => link.textContent == 'counter').click()");
            browser.await("document.getElementById('group').value != '" + LOG + "'"
                    + " && /^[abc] is leader/.test(document.getElementById('status-text').textContent)");
            assertEquals(List.of(), browser.errors());
        }
    }

    /** Returns an expression for the commit index that the cluster page shows for a node. */
    private static String reportedCommitIndex(String node) {
        return "Number(/commit index ([\\d,]+)/.exec(document.querySelector('.track[aria-label^=\"Node " + node
                + ":\"]').ariaLabel)?.[1].replaceAll(',', ''))";
    }

    /** The new leader has no match index for the killed one, and reports its whole log as the lag. */
    private static void awaitLagOfKilledLeader(Browser browser, String killed) {
        long committed = browser.number(reportedCommitIndex(killed));
        browser.await("a lag of only the entries after index " + committed, () -> {
            long last = statuses(LOG).stream()
                    .mapToLong(status -> status.group().lastLog().index())
                    .max()
                    .orElse(0);
            return browser.text("document.querySelector('[data-peer=" + killed + "] dd b')?.textContent")
                    .equals("~" + (last - committed));
        });
    }

    @Tag("thorough")
    @Test
    void theThroughputChartIsLabelledWithThePeakOfItsCurve() {
        try (Browser browser = Browser.start()) {
            browser.openWhenServed(cluster().pages("a") + "/cluster/?group=" + LOG);

            // The page retains samples for 200 s, but draws only the last 180 s.
            browser.run("""
                    return import('/cluster/model.js').then(({ Group }) => {
                      Object.defineProperty(Group.prototype, 'rates', {
                        get: () => [[190, 351], [20, 10], [10, 7]].map(([age, rate]) => ({ at: Date.now() - age * 1000, rate })),
                      });
                    })""");

            browser.await("document.getElementById('rate-peak').textContent == 'peak 10/s'"
                    + " && document.querySelector('#rate .line').getAttribute('d').split('L').length == 2");
        }
    }

    /**
     * Opens the log's cluster page on a follower, waits until it names the leader, and returns the leader. On a busy
     * machine the leader may change meanwhile.
     */
    private static String openAtAFollower(Browser browser) {
        AtomicReference<String> leader = new AtomicReference<>("");
        browser.await("the page of a follower names the leader", () -> {
            String leads = leader(LOG).orElse("");
            if (!leads.isEmpty() && !leads.equals(leader.getAndSet(leads))) {
                String other = LocalCluster.NODES.stream()
                        .filter(node -> !node.equals(leads))
                        .findFirst()
                        .orElseThrow();
                browser.openWhenServed(cluster().pages(other) + "/cluster/?group=" + LOG);
            }
            String statusText = browser.text("document.getElementById('status-text').textContent");
            return !leads.isEmpty() && statusText.startsWith(leads + " is leader") && statusText.contains("3 of 3");
        });
        return Objects.requireNonNull(leader.get());
    }

    /** Takes the screenshots for the documentation: {@code -Duitto.pictures=docs/pictures}, relative to the project. */
    @Tag("thorough")
    @Test
    @EnabledIfSystemProperty(named = "uitto.pictures", matches = ".+")
    void takesTheScreenshotsForTheDocumentation() throws IOException {
        Path folder = Path.of("..").resolve(System.getProperty("uitto.pictures", ""));
        try (Browser aino = join("a", "Aino");
                Browser lempi = join("b", "Lempi");
                Browser eino = join("c", "Eino")) {
            List.of(aino, lempi, eino).forEach(browser -> open(browser, "Upper lake"));
            talk(aino, "Good morning! The ice is off the upper lake since yesterday.");
            talk(lempi, "I saw it from the bridge: open water all the way to the rapids.");
            talk(lempi, "The boom at the narrows is closed until noon, though.");
            talk(eino, "Then we start with the spruce. Let's not mix it with the pine again.");
            talk(aino, "Agreed. Spruce first, pine when the boom opens.");
            talk(eino, "Who has the key to the upper gate?");
            talk(aino, "I have it, sorry! On my way down, twenty minutes or so.");
            talk(lempi, "First logs are through the narrows. Here we go!");
            aino.await("document.getElementById('people').children.length == 3");
            aino.screenshot(folder.resolve("chat-light.png"), 1180, 720);
        }
    }

    private static void talk(Browser browser, String text) {
        say(browser, text);
        browser.await("document.getElementById('pending').children.length == 0");
    }
}
