package org.uitto.tools.clusterpage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.server.Directives;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.ProtocolEvent.Direction;
import org.uitto.ProtocolEvent.Message;
import org.uitto.Raft;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.samples.Heap;
import org.uitto.samples.counter.Counter;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.server.LoopbackPorts;
import org.uitto.tools.web.RawWebSocket;
import org.uitto.tools.web.SameOriginFilter;
import org.uitto.tools.web.WebAddress;
import org.uitto.tools.web.WebServer;

/** The updates and the access control of the cluster page, on a single-node cluster. */
@Timeout(300)
class ClusterPageTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @TempDir
    private static Path folder = Path.of("");

    private static @Nullable ActorSystem<Void> system;
    private static WebAddress address = new WebAddress("127.0.0.1", 1);

    @BeforeAll
    static void start() throws IOException {
        int port = LoopbackPorts.one();
        Config config = ConfigFactory.parseString(
                """
                uitto { node = a, cluster = page-test, members { a = "127.0.0.1:%s" } }
                uitto.journal { directory = "%s", segment-size = 1 MiB }
                uitto.snapshot-store.directory = "%s"
                pekko.actor.provider = remote
                pekko.remote.warn-about-direct-use = off
                pekko.remote.artery { transport = tcp, canonical { hostname = "127.0.0.1", port = %s } }
                pekko.remote.artery.advanced.maximum-frame-size = 512 KiB
                # The log must not be what the heap grows by.
                uitto.snapshot { after-log-bytes = 1 MiB, retained-log-bytes = 1 MiB }
                pekko.http.server.socket-options.so-send-buffer-size = 8 KiB
                """.formatted(port, folder.resolve("journal"), folder.resolve("snapshots"), port));
        ActorSystem<Void> node = ActorSystems.start(config.withFallback(ConfigFactory.load()), Behaviors.<Void>empty());
        system = node;
        Raft raft = Raft.get(node);
        SampleActor.COUNTER.start(node);
        SampleActor.KV.start(node);
        address = new WebAddress("127.0.0.1", LoopbackPorts.one());
        ClusterPage page = ClusterPage.start(
                node, Map.of("a", address), Optional.of(new NodeActions(raft, Map.of("a", "127.0.0.1:" + port))));
        WebServer.serve(
                        node,
                        address,
                        "127.0.0.1",
                        new SameOriginFilter(address, List.of(address))
                                .around(Directives.pathPrefix("cluster", page::route)))
                .toCompletableFuture()
                .join();
    }

    @AfterAll
    static void stop() {
        if (system != null) {
            ActorSystems.stop(system);
        }
    }

    /** The WebSocket listener of a simulated browser. */
    private static final class Listener implements WebSocket.Listener {
        private final LinkedBlockingQueue<JsonNode> received = new LinkedBlockingQueue<>();
        private final CompletableFuture<String> end = new CompletableFuture<>();
        private final StringBuilder part = new StringBuilder();

        JsonNode next() throws InterruptedException {
            JsonNode next = received.poll(60, TimeUnit.SECONDS);
            assertNotNull(next, "no update received");
            return next;
        }

        @Override
        public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
            part.append(data);
            if (last) {
                try {
                    received.add(JSON.readTree(part.toString()));
                } catch (JsonProcessingException e) {
                    end.completeExceptionally(e);
                }
                part.setLength(0);
            }
            socket.request(1);
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onClose(WebSocket socket, int statusCode, String reason) {
            end.complete("closed with " + statusCode);
            return null;
        }

        @Override
        public void onError(WebSocket socket, Throwable error) {
            end.complete(error.toString());
        }
    }

    private static WebSocket watch(String query, String origin, Listener listener) {
        return HTTP.newWebSocketBuilder()
                .header("Origin", origin)
                .buildAsync(URI.create("ws://" + address + "/cluster/socket" + query), listener)
                .join();
    }

    @Test
    void listsAllGroupsAndDetailsTheWatchedOne() throws InterruptedException {
        Listener listener = new Listener();
        WebSocket socket = watch("?group=counter", address.url(), listener);
        JsonNode first = listener.next();
        assertEquals(
                "plain TCP: connections are unauthenticated",
                first.path("connections").asText());
        boolean leads = first.path("status").path("role").asText().equals("leader");
        boolean knowsBoth = first.path("groups").findValuesAsText("name").equals(List.of("counter", "kv"));
        boolean hasVoted = first.path("happenings").findValuesAsText("votedFor").contains("a");
        boolean hasSamples = !first.path("samples").isEmpty();
        while (!(leads && knowsBoth && hasVoted && hasSamples)) {
            JsonNode update = listener.next();
            assertEquals("counter", update.path("group").asText());
            leads |= update.path("status").path("role").asText().equals("leader");
            knowsBoth |= update.path("groups").findValuesAsText("name").equals(List.of("counter", "kv"));
            hasVoted |= update.path("happenings").findValuesAsText("votedFor").contains("a");
            hasSamples |= !update.path("samples").isEmpty();
        }
        socket.abort();
    }

    @Test
    void rejectsAForeignOrigin() {
        CompletionException refused = assertThrows(
                CompletionException.class, () -> watch("?group=counter", "http://evil.example", new Listener()));

        WebSocketHandshakeException answer = assertInstanceOf(WebSocketHandshakeException.class, refused.getCause());
        assertEquals(403, answer.getResponse().statusCode());
    }

    @Test
    void closesAConnectionThatSendsAMessage() {
        Listener listener = new Listener();
        WebSocket socket = watch("", address.url(), listener);
        socket.sendText("hello?", true).join();

        assertNotNull(listener.end.orTimeout(60, TimeUnit.SECONDS).join());
    }

    @Tag("long")
    @Test
    void dropsBrowsersThatNeverRead() throws Exception {
        ActorSystem<Void> node = Objects.requireNonNull(system);
        ActorRef<Counter.Command> counter = Raft.get(node).ref(Counter.Command.class, Counter.NAME);
        long value = add(node, counter);
        long before = Heap.usedBytes();
        List<RawWebSocket> nonReaders = new ArrayList<>();
        try {
            String answer = plainHttpResponse();
            while (answer.equals("Expected WebSocket Upgrade request")) { // The connection limit is not reached yet.
                nonReaders.add(RawWebSocket.connect(address, "/cluster/socket?group=counter"));
                if (nonReaders.size() % 10 == 0) { // Not every time: all must be connected before the first is dropped.
                    assertEquals(++value, add(node, counter));
                }
                answer = plainHttpResponse();
            }
            assertEquals("This node has reached its limit of 100 browsers. Close a page, or retry later.", answer);

            while (!acceptsABrowser()) { // Waits until the connections that never read are dropped.
                assertEquals(++value, add(node, counter));
            }
            assertTrue(
                    Heap.usedBytes() - before < 50_000_000,
                    "the heap has grown from " + before + " to " + Heap.usedBytes());
        } finally {
            for (RawWebSocket one : nonReaders) {
                one.close();
            }
        }
    }

    private static long add(ActorSystem<Void> node, ActorRef<Counter.Command> counter) {
        return AskPattern.<Counter.Command, Counter.Value>ask(
                        counter, replyTo -> new Counter.Add(1, replyTo), Duration.ofSeconds(60), node.scheduler())
                .toCompletableFuture()
                .join()
                .value();
    }

    /** Returns the response to a plain HTTP request for the WebSocket URL, which does not count against the limit. */
    private static String plainHttpResponse() throws IOException, InterruptedException {
        return HTTP.send(get("/cluster/socket?group=counter"), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static boolean acceptsABrowser() {
        try {
            watch("?group=counter", address.url(), new Listener()).abort();
            return true;
        } catch (CompletionException e) {
            WebSocketHandshakeException answer = assertInstanceOf(WebSocketHandshakeException.class, e.getCause());
            assertEquals(503, answer.getResponse().statusCode());
            return false;
        }
    }

    @Test
    void rejectsAnOverlongGroupName() throws IOException, InterruptedException {
        assertEquals(
                400,
                HTTP.send(get("/cluster/socket?group=" + "x".repeat(201)), HttpResponse.BodyHandlers.discarding())
                        .statusCode());
    }

    private static HttpRequest get(String path) {
        return HttpRequest.newBuilder(URI.create(address.url() + path)).build();
    }

    @Test
    void acceptsActionsOnlyFromItsOwnPage() throws IOException, InterruptedException {
        String token = JSON.readTree(HTTP.send(get("/cluster/actions"), HttpResponse.BodyHandlers.ofString())
                        .body())
                .path("token")
                .asText();
        String snapshot = "{\"action\":\"snapshot\",\"target\":\"a\",\"group\":\"counter\"}";

        assertEquals(403, act(snapshot, "", address.url()).statusCode());
        assertEquals(403, act(snapshot, token, "http://evil.example").statusCode());
        assertEquals(
                409,
                act(snapshot.replace("snapshot", "format"), token, address.url())
                        .statusCode());
        assertEquals(409, act("no json", token, address.url()).statusCode());
        HttpResponse<String> done = act(snapshot, token, address.url());
        assertEquals(200, done.statusCode(), done.body());
        assertTrue(done.body().startsWith("{\"outcome\":\"Snapshot on a: "), done.body());
    }

    private static HttpResponse<String> act(String request, String token, String origin)
            throws IOException, InterruptedException {
        return HTTP.send(
                HttpRequest.newBuilder(URI.create(address.url() + "/cluster/actions"))
                        .header("Origin", origin)
                        .header("X-Uitto-Token", token)
                        .POST(HttpRequest.BodyPublishers.ofString(request))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void aggregatesTrafficIntoABoundedSummary() {
        ProtocolTraffic traffic = new ProtocolTraffic("counter");
        for (int i = 0; i < 100_000; i++) {
            traffic.accept(new Message(
                    new GroupId("counter"),
                    new NodeId("a"),
                    i % 2 == 0 ? Direction.SENT : Direction.RECEIVED,
                    new NodeId("peer-" + i % 1000),
                    "AppendEntries",
                    1,
                    3,
                    i,
                    false));
        }
        var update = PageJson.object();
        traffic.drainTo(update);

        assertEquals(256, update.path("messages").size());
        assertEquals(
                "[\"sent\",\"peer-0\",\"AppendEntries\",false,100,300]",
                update.path("messages").path(0).toString());
        var nothing = PageJson.object();
        traffic.drainTo(nothing);
        assertTrue(nothing.isEmpty(), nothing.toString());
    }
}
