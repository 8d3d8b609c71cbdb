package org.uitto.samples.chat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocketHandshakeException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.server.Directives;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.transactions.Transactions;
import org.uitto.samples.Heap;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.server.LoopbackPorts;
import org.uitto.tools.web.RawWebSocket;
import org.uitto.tools.web.SameOriginFilter;
import org.uitto.tools.web.WebAddress;
import org.uitto.tools.web.WebServer;
import org.uitto.tools.web.WebSettings;

/** The chat server with well-behaved and hostile browsers, on a single-node cluster. */
@Timeout(180)
@Tag("acceptance")
class ChatServerTest {
    private static final String SESSION = "session-of-this-test";

    @TempDir
    private static Path folder = Path.of("");

    private static ActorSystem<Void> system = startPlaceholder();
    private static WebAddress address = new WebAddress("127.0.0.1", 1);

    private static ActorSystem<Void> startPlaceholder() {
        return ActorSystem.create(
                Behaviors.empty(),
                "nothing",
                ConfigFactory.parseString("pekko.loglevel=ERROR").withFallback(ConfigFactory.load()));
    }

    @BeforeAll
    static void start() throws IOException {
        ActorSystems.stop(system);
        int port = LoopbackPorts.one();
        Config config = ConfigFactory.parseString(
                """
                uitto { node = a, cluster = chat-test, members { a = "127.0.0.1:%s" } }
                uitto.journal { directory = "%s", segment-size = 1 MiB }
                uitto.snapshot-store.directory = "%s"
                pekko.actor.provider = remote
                pekko.remote.warn-about-direct-use = off
                pekko.remote.artery { transport = tcp, canonical { hostname = "127.0.0.1", port = %s } }
                pekko.remote.artery.advanced.maximum-frame-size = 512 KiB
                pekko.http.server.idle-timeout = 5 s
                """.formatted(port, folder.resolve("journal"), folder.resolve("snapshots"), port));
        system = ActorSystems.start(config.withFallback(ConfigFactory.load()), Behaviors.empty());
        address = new WebAddress("127.0.0.1", LoopbackPorts.one());
        WebSettings web = new WebSettings("a", Map.of("a", address), Optional.empty(), List.of(), false);
        Chat chat = Chat.start(system, web);
        WebServer.serve(
                        system,
                        address,
                        "127.0.0.1",
                        new SameOriginFilter(address, List.of(address))
                                .around(Directives.pathPrefix("chat", chat::route)))
                .toCompletableFuture()
                .join();
        join("First").close();
    }

    @AfterAll
    static void stop() {
        ActorSystems.stop(system);
    }

    private static ChatClient join(String name) {
        return ChatClient.join(address, name);
    }

    private static void look(ChatClient client, String session) {
        client.send("{\"t\":\"look\",\"room\":\"lobby\",\"after\":-1,\"session\":\"" + session + "\"}");
    }

    private static String post(String session, long number, String text) {
        return "{\"t\":\"post\",\"room\":\"lobby\",\"session\":\"" + session + "\",\"n\":" + number + ",\"text\":\""
                + text + "\"}";
    }

    @Test
    void acceptsEachMessageOnceAndInOrder() {
        try (ChatClient client = join("Aino")) {
            look(client, SESSION);
            client.send(post(SESSION, 1, "one"));
            client.await("posted");
            client.send(post(SESSION, 1, "one"));
            client.await("posted");
            client.send(post(SESSION, 3, "three"));

            assertEquals(2, client.await("out-of-turn").path("expected").asLong());
            client.send(post(SESSION, 2, "two"));
            client.await("posted");
            List<String> texts = client.texts("two");
            assertEquals(List.of("one", "two"), texts.subList(texts.size() - 2, texts.size()));
        }
    }

    @Test
    void forwardsMarkupAsText() {
        String markup = "<img src=x onerror=alert(1)><script>alert(2)</script>";
        try (ChatClient client = join("<b>Aino</b>")) {
            look(client, "session-of-markup-");
            client.send(post("session-of-markup-", 1, markup));

            assertTrue(client.texts(markup).contains(markup));
        }
    }

    @Test
    void rejectsInvalidNamesAndTexts() {
        try (ChatClient client = ChatClient.connect(address, address.url())) {
            client.send("{\"t\":\"hello\",\"name\":\"" + "x".repeat(33) + "\"}");
            assertEquals(
                    "The name has 33 characters; 32 are allowed.",
                    client.await("unwelcome").path("reason").asText());
        }
        try (ChatClient client = join("Eino")) {
            client.send(post("session-of-no-text", 1, "   "));
            assertEquals("invalid", client.await("refused").path("code").asText());
            client.send(post("session-of-no-text", 1, "x".repeat(2001)));
            assertEquals(
                    "The message has 2001 characters; 2000 are allowed.",
                    client.await("refused").path("reason").asText());
        }
    }

    @Test
    void closesAConnectionOnAMalformedMessage() {
        try (ChatClient client = ChatClient.connect(address, address.url())) {
            client.send("no json");
            assertEquals("malformed", client.await("goodbye").path("code").asText());
            assertEquals(1000, client.awaitClose());
        }
    }

    @Tag("thorough")
    @Test
    void closesAConnectionOnAnOversizedMessageAndServesOthers() {
        String tooMuch = "{\"t\":\"post\",\"text\":\"" + "x".repeat(10_000_000) + "\"}";
        try (ChatClient other = join("Lempi")) {
            look(other, "session-of-the-patient");
            long before = Heap.usedBytes();

            for (int i = 1; i <= 10; i++) {
                try (ChatClient hostile = join("Eino")) {
                    hostile.send(tooMuch);
                    other.send(post("session-of-the-patient", i, "patient " + i));

                    JsonNode goodbye = hostile.await("goodbye");
                    assertEquals("too-large", goodbye.path("code").asText());
                    assertEquals(
                            "A message must be text of at most 16384 bytes.",
                            goodbye.path("reason").asText());
                    other.await("posted");
                }
            }
            assertTrue(
                    Heap.usedBytes() - before < 100_000_000,
                    "the heap has grown from " + before + " to " + Heap.usedBytes());
        }
    }

    @Tag("thorough")
    @Test
    void slowsAFloodDownWithoutLosingAMessageAndServesOthers() {
        try (ChatClient flood = join("Flood");
                ChatClient other = join("Lempi")) {
            String room = flood.open("Flood");
            other.look(room, -1);
            other.await("messages");
            long start = System.nanoTime();

            IntStream.rangeClosed(1, 70).forEach(i -> flood.post(room, "session-of-a-flood", i, "flood " + i));
            other.post("lobby", "session-of-the-other", 1, "calm");
            other.await("posted");

            assertEquals(numbered("flood ", 1, 70), other.texts("flood 70"));
            assertTrue(System.nanoTime() - start > 2_500_000_000L, "only 40 requests may pass at once");
        }
    }

    private static List<String> numbered(String prefix, int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(i -> prefix + i).toList();
    }

    /** Posts many messages in one commit, so that a live query has no result in between. */
    private static void postAtOnce(String room, int first, int last) {
        Transactions.of(system).run(tx -> {
            IntStream.rangeClosed(first, last)
                    .forEach(i -> new ChatMessage.Post(room, SESSION, i, "Aino", "m" + i).run(tx));
            return true;
        });
    }

    @Test
    void sendsTheMessagesBetweenTwoResultsOfItsLiveQuery() {
        try (ChatClient viewer = join("Aino");
                ChatClient returning = join("Eino")) {
            String room = viewer.open("Gaps");
            viewer.look(room, -1);
            viewer.await("messages");

            postAtOnce(room, 1, 120);
            returning.look(room, 7);

            assertEquals(numbered("m", 1, 120), viewer.texts("m120"));
            assertEquals(numbered("m", 8, 120), returning.texts("m120"));
        }
    }

    @Test
    void listsTheRecentlyActiveRoomsAndOpensAnyOtherByItsTitle() {
        Transactions.of(system).run(tx -> {
            IntStream.rangeClosed(1, 300).forEach(i -> tx.put(Room.class, "many-" + i, new Room("Many " + i, 0, i)));
            return true;
        });
        try (ChatClient client = join("Aino")) {
            client.look("lobby", -1);
            List<String> listed = client.await("rooms").findValuesAsText("id");
            assertTrue(
                    listed.containsAll(List.of("lobby", "many-300")) && !listed.contains("many-1"), listed::toString);

            client.post(client.open("MANY 1"), SESSION, 1, "back in the list");

            client.awaitThat(
                    "the room in the list",
                    update -> update.findValuesAsText("id").contains("many-1"));
        }
    }

    @Test
    void refusesAnUnknownRoom() {
        try (ChatClient client = join("Aino")) {
            for (String room : List.of("nowhere", "", "x".repeat(2000))) {
                client.look(room, -1);
                assertEquals(room, client.await("no-room").path("room").asText());
                client.post(room, SESSION, 1, "hello?");
                assertFalse(client.await("refused").has("retryMillis"));
            }
        }
    }

    @Tag("thorough")
    @Test
    void closesAConnectionThatNeverReads() throws IOException {
        try (ChatClient writer = join("Väinö")) {
            for (int i = 1; i <= 20; i++) {
                writer.send(post("session-of-a-writer", i, "y".repeat(2000)));
                writer.await("posted");
            }
        }
        long before = Heap.usedBytes();

        try (ChatClient other = join("Lempi");
                RawWebSocket nonReader = RawWebSocket.connect(address, "/chat/socket")) {
            nonReader.send("{\"t\":\"hello\",\"name\":\"Deaf\"}");
            nonReader.send("{\"t\":\"look\",\"room\":\"lobby\"}");

            // The client requests far more than it reads. The node applies backpressure and finally closes the
            // connection.
            assertThrows(IOException.class, () -> {
                while (true) {
                    nonReader.send("{\"t\":\"history\",\"room\":\"lobby\",\"before\":1000000}");
                }
            });
            other.send(post("session-beside-a-deaf", 1, "heard"));
            other.await("posted");
        }
        assertTrue(
                Heap.usedBytes() - before < 100_000_000,
                "the heap has grown from " + before + " to " + Heap.usedBytes());
    }

    @Test
    void rejectsAForeignOrigin() {
        CompletionException refused =
                assertThrows(CompletionException.class, () -> ChatClient.connect(address, "http://evil.example"));

        WebSocketHandshakeException answer = assertInstanceOf(WebSocketHandshakeException.class, refused.getCause());
        assertEquals(403, answer.getResponse().statusCode());
        ChatClient.connect(address, "http://localhost:" + address.port()).close();
    }

    @Test
    void setsAContentSecurityPolicyAndRejectsAForeignHost() throws Exception {
        HttpResponse<String> page = get("127.0.0.1");

        assertEquals(200, page.statusCode());
        assertTrue(page.body().contains("<title>Chat"), page.body());
        String policy = page.headers().firstValue("Content-Security-Policy").orElseThrow();
        assertTrue(policy.startsWith("default-src 'self'; connect-src 'self' "), policy);
        assertFalse(
                page.body().contains("http://") || page.body().contains("https://"),
                "the page refers to an external resource");
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), address.port());
                InputStream in = socket.getInputStream()) {
            socket.getOutputStream()
                    .write("GET /chat/ HTTP/1.1\r\nHost: rebound.example\r\nConnection: close\r\n\r\n"
                            .getBytes(StandardCharsets.US_ASCII));
            assertTrue(new String(in.readAllBytes(), StandardCharsets.UTF_8).startsWith("HTTP/1.1 421 "));
        }
    }

    private static HttpResponse<String> get(String host) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + host + ":" + address.port() + "/chat/");
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void resetsABrowserWithADifferentHistory() {
        try (ChatClient client = join("Aino")) {
            client.send(post("session-of-another-room", 1, "here"));
            client.await("posted");

            client.send(
                    "{\"t\":\"look\",\"room\":\"lobby\",\"after\":1000000,\"session\":\"session-of-another-room\"}");

            JsonNode messages = client.await("messages");
            assertTrue(messages.path("begins").asBoolean(), messages.toString());
            assertTrue(messages.path("list").findValuesAsText("text").contains("here"), messages.toString());
        }
    }

    @Test
    void opensOneRoomPerTitleIgnoringCase() {
        try (ChatClient client = join("Aino")) {
            client.send("{\"t\":\"open\",\"title\":\"Sorting yard\"}");
            JsonNode opened = client.await("opened");
            client.send("{\"t\":\"open\",\"title\":\"sorting YARD\"}");

            assertEquals(opened.path("room"), client.await("opened").path("room"));
        }
    }
}
