package org.uitto.samples.chat;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.uitto.tools.web.WebAddress;

/** The browser's side of the chat protocol, driven by a test. */
final class ChatClient implements AutoCloseable, WebSocket.Listener {
    private static final long TIMEOUT_SECONDS = 60;
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final ObjectMapper JSON = new ObjectMapper();

    private final LinkedBlockingQueue<JsonNode> received = new LinkedBlockingQueue<>();
    private final List<JsonNode> all = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Integer> closed = new CompletableFuture<>();
    private final StringBuilder part = new StringBuilder();
    private @Nullable WebSocket socket;
    private CompletableFuture<?> sending = CompletableFuture.completedFuture(null);

    private ChatClient() {}

    /** @param origin the value of the {@code Origin} header */
    static ChatClient connect(WebAddress address, String origin) {
        ChatClient client = new ChatClient();
        client.socket = HTTP.newWebSocketBuilder()
                .header("Origin", origin)
                .buildAsync(URI.create("ws://" + address + "/chat/socket"), client)
                .join();
        return client;
    }

    /** Connects as soon as the chat is open, and says hello. */
    static ChatClient join(WebAddress address, String name) {
        ChatClient client = waitAtMost(Duration.ofMinutes(2))
                .ignoreExceptionsInstanceOf(CompletionException.class)
                .until(() -> connect(address, address.url()), _ -> true);
        client.request("hello", Map.of("name", name));
        client.await("welcome");
        return client;
    }

    void request(String type, Map<String, ?> fields) {
        send(JSON.<ObjectNode>valueToTree(fields).put("t", type).toString());
    }

    /** Returns the id of the room with this title. */
    String open(String title) {
        request("open", Map.of("title", title));
        return await("opened").path("room").asText();
    }

    /** Follows a room after a sequence number, or from its last messages if that is negative. */
    void look(String room, long after) {
        request("look", Map.of("room", room, "after", after));
    }

    /** Posts without waiting. Uitto 0.8 needs the field {@code since}. */
    void post(String room, String session, long number, String text) {
        request("post", Map.of("room", room, "session", session, "n", number, "since", 0, "text", text));
    }

    /** Sends as fast as the connection allows. Text sent after the connection has closed is dropped. */
    void send(String text) {
        WebSocket open = socket;
        assertNotNull(open);
        try {
            sending.join();
        } catch (CompletionException _) {
            return;
        }
        sending = open.sendText(text, true);
    }

    /** Returns the next message of {@code type}, skipping others. */
    JsonNode await(String type) {
        return awaitThat(type, message -> message.path("t").asText().equals(type));
    }

    JsonNode awaitThat(String what, Predicate<JsonNode> condition) {
        List<JsonNode> others = new ArrayList<>();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (true) {
            try {
                JsonNode next = received.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
                assertNotNull(next, "timed out waiting for " + what + "; received " + others);
                if (condition.test(next)) {
                    return next;
                }
                others.add(next);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** Waits until {@code last} has arrived and returns all chat texts received. */
    List<String> texts(String last) {
        return waitAtMost(Duration.ofSeconds(TIMEOUT_SECONDS)).until(this::texts, texts -> texts.contains(last));
    }

    private List<String> texts() {
        return all.stream()
                .filter(message -> message.path("t").asText().equals("messages"))
                .flatMap(message -> message.path("list").findValuesAsText("text").stream())
                .toList();
    }

    int awaitClose() {
        return closed.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket webSocket, CharSequence data, boolean last) {
        part.append(data);
        if (last) {
            try {
                JsonNode message = JSON.readTree(part.toString());
                all.add(message);
                received.add(message);
            } catch (JsonProcessingException e) {
                throw new IllegalStateException(part.toString(), e);
            }
            part.setLength(0);
        }
        webSocket.request(1);
        return null;
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket webSocket, int statusCode, String reason) {
        closed.complete(statusCode);
        return null;
    }

    @Override
    public void onError(WebSocket webSocket, Throwable error) {
        closed.completeExceptionally(error);
    }

    @Override
    public void close() {
        WebSocket open = socket;
        if (open != null) {
            open.abort();
        }
    }
}
