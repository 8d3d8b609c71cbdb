package org.uitto.samples.chat;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.ws.Message;
import org.apache.pekko.http.javadsl.model.ws.TextMessage;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.ThrottleMode;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.transactions.Procedure;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicationException;
import org.uitto.role.GroupStatus;

/**
 * One browser's WebSocket. It handles one request at a time, and follows the viewed room by live queries. Both wait for
 * a slow browser, so nothing piles up for it.
 */
final class ChatSocket {
    /** A user and the room that the page shows. */
    record Viewer(String name, String room) {}

    private static final int MAX_NAME_LENGTH = 32;
    private static final int MAX_TITLE_LENGTH = 40;
    private static final int MAX_TEXT_LENGTH = 2000;
    private static final int MAX_REQUEST_LENGTH = 16 * 1024;

    /** Up to this length, an oversized request is skipped, so that the browser can be told why it is disconnected. */
    private static final int MAX_SKIPPED = 64 * 1024 * 1024;

    private static final int REQUESTS_PER_SECOND = 10;
    private static final int REQUEST_BURST = 40;
    private static final int LISTED_ROOMS = 200;
    private static final int BLOCK = 50;

    /** A page that has missed more messages than this starts again with the last block. */
    private static final int CATCH_UP = 500;

    private static final Duration STALLED_AFTER = Duration.ofSeconds(10);
    private static final Pattern ROOM = Pattern.compile("[\\w-]{1,64}");
    private static final Pattern SESSION = Pattern.compile("[\\w-]{16,64}");
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Chat chat;
    private volatile String name = "";
    private volatile String room = "";

    /** The page's session in {@link #room}, to mark its own messages. */
    private volatile String session = "";

    private volatile SharedKillSwitch following = KillSwitches.shared("room");

    ChatSocket(Chat chat) {
        this.chat = chat;
    }

    Optional<Viewer> viewer() {
        return room.isEmpty() ? Optional.empty() : Optional.of(new Viewer(name, room));
    }

    Flow<Message, Message, NotUsed> flow() {
        return Flow.of(Message.class)
                .mapAsync(1, this::text)
                .onErrorComplete() // The connection is lost.
                .throttle(REQUESTS_PER_SECOND, Duration.ofSeconds(1), REQUEST_BURST, ThrottleMode.shaping())
                .mapAsync(1, this::handle)
                .watchTermination((unused, closed) -> {
                    chat.sockets.add(this);
                    var _ = closed.whenCompleteAsync((_, _) -> close(), chat.system.executionContext());
                    return unused;
                })
                .flatMapMerge(2, replies -> replies) // The followed room, and the reply to one request.
                .recover(ReplicationException.class, () -> goodbye("unavailable", "This node cannot reach a leader."))
                .takeWhile(reply -> !reply.path("t").asText().equals("goodbye"), true)
                .keepAlive(Duration.ofSeconds(1), () -> json("tick")) // Without it, the page moves to another node.
                .backpressureTimeout(STALLED_AFTER)
                .map(reply -> TextMessage.create(reply.toString()));
    }

    private void close() {
        chat.sockets.remove(this);
        following.shutdown();
    }

    /** Reads the text of {@code message}; empty if it is binary or too long. */
    private CompletionStage<Optional<String>> text(Message message) {
        if (!message.isText()) {
            return completedFuture(Optional.empty());
        }
        AtomicInteger length = new AtomicInteger();
        return message.asTextMessage()
                .getStreamedText()
                .takeWhile(part -> length.addAndGet(part.length()) <= MAX_SKIPPED)
                .runFold(
                        new StringBuilder(),
                        (text, part) -> length.get() <= MAX_REQUEST_LENGTH ? text.append(part) : text,
                        chat.system)
                .thenApplyAsync(
                        text -> Optional.of(text.toString()).filter(_ -> length.get() <= MAX_REQUEST_LENGTH),
                        chat.system.executionContext());
    }

    /** Handles a request, and returns what the page gets for it. */
    private CompletionStage<Source<ObjectNode, ?>> handle(Optional<String> text) {
        if (text.isEmpty()) {
            return reply(goodbye("too-large", "A message must be text of at most " + MAX_REQUEST_LENGTH + " bytes."));
        }
        JsonNode request;
        try {
            request = JSON.readTree(text.get());
        } catch (JsonProcessingException _) {
            request = JSON.missingNode();
        }
        String type = request.path("t").asText();
        return switch (name.isEmpty() && !type.equals("hello") ? "" : type) {
            case "hello" -> reply(hello(request.path("name").asText().strip()));
            case "look" -> completedFuture(look(request));
            case "history" -> room.isEmpty() ? reply(json("no-room")) : completedFuture(history(request));
            case "post" -> post(request);
            case "open" -> open(request.path("title").asText().strip());
            default -> reply(goodbye("malformed", "A message must be a JSON object with a known type \"t\"."));
        };
    }

    private ObjectNode hello(String called) {
        Optional<String> problem = ChatText.problem("name", called, MAX_NAME_LENGTH);
        if (problem.isPresent()) {
            return json("unwelcome").put("reason", problem.get());
        }
        name = called;
        ObjectNode welcome = json("welcome").put("node", chat.web.node());
        ArrayNode nodes = welcome.putArray("nodes");
        chat.web
                .addresses()
                .forEach((id, address) -> nodes.addObject().put("id", id).put("url", address.url()));
        return welcome;
    }

    /** Follows a room, in place of the one before. */
    private Source<ObjectNode, ?> look(JsonNode request) {
        String id = request.path("room").asText();
        if (!ROOM.matcher(id).matches()) {
            return Source.single(json("no-room").put("room", id));
        }
        room = id;
        session = request.path("session").asText();
        following.shutdown();
        following = KillSwitches.shared("room");
        return messages(id, request.path("after").asLong(-1))
                .merge(rooms())
                .merge(chat.transactions
                        .watch(new Presence.In(id))
                        .map(names -> json("present").put("room", id).putPOJO("names", names)))
                .merge(Source.tick(Duration.ZERO, Chat.TICK, id).map(this::leader))
                .via(following.flow());
    }

    /** Streams each message after {@code after} once and in order. A live query may skip results, so a gap is read separately. */
    private Source<ObjectNode, ?> messages(String id, long after) {
        long[] sentUpTo = {after};
        return chat.transactions
                .watch(new ChatMessage.Before(id, Long.MAX_VALUE, BLOCK))
                .flatMapConcat(latest -> {
                    if (latest.isEmpty()) {
                        return Source.single(json("no-room").put("room", id));
                    }
                    long sent = sentUpTo[0];
                    long last = latest.get().lastSequence();
                    sentUpTo[0] = last;
                    // A page that is ahead has its messages from another cluster at this address.
                    if (sent < 0 || sent > last || last - sent > CATCH_UP) {
                        return Source.single(json(id, latest.get(), 0).put("begins", true));
                    }
                    return Source.completionStage(
                                    last - sent <= BLOCK
                                            ? completedFuture(latest)
                                            : chat.transactions.read(
                                                    new ChatMessage.Before(id, last + 1, (int) (last - sent))))
                            .map(block -> json(id, block.orElseThrow(), sent));
                });
    }

    /** Streams the listed rooms, and then those that have changed. */
    private Source<ObjectNode, ?> rooms() {
        return chat.transactions
                .watch(new Room.Active(LISTED_ROOMS))
                .throttle(1, Duration.ofMillis(250))
                .statefulMap(
                        Map::<String, Room>of,
                        (sent, rooms) -> Pair.create(rooms, changes(sent, rooms)),
                        _ -> Optional.empty());
    }

    private static ObjectNode changes(Map<String, Room> sent, Map<String, Room> rooms) {
        ObjectNode update = json("rooms");
        ArrayNode list = update.putArray("rooms");
        rooms.forEach((id, now) -> {
            if (!now.equals(sent.get(id))) {
                list.addObject().put("id", id).put("title", now.title()).put("last", now.lastSequence());
            }
        });
        return update;
    }

    /** Describes the leader, as far as this node knows it. */
    private ObjectNode leader(String id) {
        Optional<GroupStatus> log = chat.log;
        return json("leader")
                .put("room", id)
                .put(
                        "leader",
                        log.flatMap(GroupStatus::leader).map(NodeId::value).orElse(null))
                .put("term", log.map(GroupStatus::term).orElse(0L));
    }

    private Source<ObjectNode, ?> history(JsonNode request) {
        String id = room;
        long before = Math.max(1, request.path("before").asLong());
        return Source.lazyCompletionStage(() -> chat.transactions.read(new ChatMessage.Before(id, before, BLOCK)))
                .mapConcat(block -> block.stream().toList())
                .map(block -> json(id, block, 0).put("isHistory", true));
    }

    private CompletionStage<Source<ObjectNode, ?>> post(JsonNode request) {
        var post = new ChatMessage.Post(
                request.path("room").asText(),
                request.path("session").asText(),
                request.path("n").asLong(),
                name,
                request.path("text").asText());
        Function<String, ObjectNode> reply = type -> json(type)
                .put("room", post.room())
                .put("session", post.session())
                .put("n", post.number());
        Function<String, ObjectNode> refusal = reason -> reply.apply("refused").put("reason", reason);
        Optional<String> problem = ROOM.matcher(post.room()).matches()
                        && SESSION.matcher(post.session()).matches()
                        && post.number() > 0
                ? ChatText.problem("message", post.text(), MAX_TEXT_LENGTH)
                : Optional.of("A post needs a room, a session of 16 to 64 letters or digits, and a positive number.");
        if (problem.isPresent()) {
            return reply(refusal.apply(problem.get()).put("code", "invalid"));
        } else if (post.room().equals(room)) {
            session = post.session();
        }
        return call(
                post,
                result -> result.map(last -> last >= post.number()
                                ? reply.apply("posted")
                                : reply.apply("out-of-turn").put("expected", last + 1))
                        .orElseGet(() -> refusal.apply("The room does not exist.")),
                reason -> refusal.apply(reason).put("retryMillis", 500)); // Safe whatever the outcome was.
    }

    private CompletionStage<Source<ObjectNode, ?>> open(String title) {
        Function<String, ObjectNode> refusal = reason -> json("not-opened").put("reason", reason);
        return ChatText.problem("title", title, MAX_TITLE_LENGTH)
                .map(problem -> reply(refusal.apply(problem)))
                .orElseGet(() -> call(
                        new Room.Open(UUID.randomUUID().toString(), title),
                        id -> json("opened").put("room", id).put("title", title),
                        refusal));
    }

    private <R> CompletionStage<Source<ObjectNode, ?>> call(
            Procedure<R> procedure, Function<R, ObjectNode> onResult, Function<String, ObjectNode> onFailure) {
        return chat.transactions
                .call(procedure)
                .handleAsync(
                        (result, failure) -> Source.single(
                                failure == null ? onResult.apply(result) : onFailure.apply(reasonOf(failure))),
                        chat.system.executionContext());
    }

    private static String reasonOf(Throwable failure) {
        return StageFailures.causeOf(failure) instanceof ReplicationException.MemoryLimitReached
                ? "The nodes have no memory left."
                : "The chat is not available at the moment.";
    }

    /** Describes the messages of {@code block} that follow the sequence number {@code after}. */
    private ObjectNode json(String id, ChatMessage.Block block, long after) {
        ObjectNode json =
                json("messages").put("room", id).put("title", block.title()).put("older", block.hasOlder());
        ArrayNode list = json.putArray("list");
        block.messages().stream()
                .filter(message -> message.sequence() > after)
                .forEach(message -> list.addObject()
                        .put("seq", message.sequence())
                        .put("at", message.atMillis())
                        .put("who", message.author())
                        .put("text", message.text())
                        .put("mine", message.session().equals(session) ? message.number() : 0));
        return json;
    }

    private static ObjectNode json(String type) {
        return JSON.createObjectNode().put("t", type);
    }

    /** Creates the last message of the connection. */
    private static ObjectNode goodbye(String code, String reason) {
        return json("goodbye").put("code", code).put("reason", reason);
    }

    private static CompletionStage<Source<ObjectNode, ?>> reply(ObjectNode json) {
        return completedFuture(Source.single(json));
    }
}
