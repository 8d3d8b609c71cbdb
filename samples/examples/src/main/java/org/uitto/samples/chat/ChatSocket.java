package org.uitto.samples.chat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.ReplicationException;
import org.uitto.tools.web.WebSettings;

/**
 * Handles one browser's WebSocket. Its memory is bounded whatever the browser does: it applies backpressure to incoming
 * messages, sends updates only on demand ({@link PendingBrowserUpdates}), and drops a browser that stops reading.
 */
final class ChatSocket extends AbstractBehavior<ChatSocket.Input> {
    /** The messages of this actor. */
    sealed interface Input extends NoSerializationVerificationNeeded {}

    /** The connection is established; {@code browser} accepts one message now, and one more for each {@link Pulled}. */
    record Connected(ActorRef<OutboundSocketMessage> browser) implements Input {}

    /** The inbound stream has started. */
    record Opened(ActorRef<Ack> ready) implements Input {}

    /**
     * A message from the browser; the next one follows after an ack to {@code ready}.
     *
     * @param text empty if the message was binary or too long
     */
    record Received(Optional<String> text, ActorRef<Ack> ready) implements Input {}

    /** The outbound stream has consumed the last message. */
    enum Pulled implements Input {
        INSTANCE
    }

    /** The connection was closed, or never established. */
    enum Closed implements Input {
        INSTANCE
    }

    /** The current list of rooms. */
    record RoomsUpdate(List<ChatRoom> rooms) implements Input {}

    /** A room has changed. */
    record RoomUpdate(ChatRoom room) implements Input {}

    /** The leader of a room, as far as this node knows. */
    record LeaderUpdate(String room, Optional<String> leader, long term) implements Input {}

    /** The users present in a room. */
    record PresenceUpdate(String room, List<String> names) implements Input {}

    /** A second has passed. */
    enum Tick implements Input {
        INSTANCE
    }

    private record PostCompleted(
            Posting posting,
            Room.@Nullable Outcome outcome,
            @Nullable Throwable failure) implements Input {}

    /** Identifies a post in the reply to the browser. */
    private record Posting(String room, String session, long number) {
        ObjectNode reply(String type) {
            return PendingBrowserUpdates.message(type)
                    .put("room", room)
                    .put("session", session)
                    .put("n", number);
        }
    }

    private record OpenRoomCompleted(
            Directory.@Nullable Opening opening, @Nullable Throwable failure) implements Input {}

    /** @param end empty if there was no reply */
    private record LastSequenceReply(String room, Optional<Room.EndsAt> end) implements Input {}

    /** Acknowledges a message of the inbound stream. */
    enum Ack implements NoSerializationVerificationNeeded {
        INSTANCE
    }

    /** The maximum size of a message from a browser. */
    static final int MAX_FRAME_BYTES = 16 * 1024;

    private static final int MAX_REPLIES = 32;
    private static final int MAX_POSTS_IN_FLIGHT = 16;
    private static final int REFUSAL_BURST = 200;
    private static final int REFUSALS_PER_SECOND = 20;
    private static final int POST_BURST = 20;
    private static final int POSTS_PER_SECOND = 5;
    private static final int MAX_ROOMS_OPENED = 5;
    private static final long RETRY_MILLIS = 500;
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(12);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final long STALLED_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final WebSettings web;
    private final ActorRef<ChatNode.Input> node;
    private final ActorRef<Directory.Command> directory;
    private final TokenBucket posts = new TokenBucket(POST_BURST, POSTS_PER_SECOND, System.nanoTime());
    private final TokenBucket refusals = new TokenBucket(REFUSAL_BURST, REFUSALS_PER_SECOND, System.nanoTime());
    private final PendingBrowserUpdates view = new PendingBrowserUpdates();
    private final ArrayDeque<ActorRef<Ack>> pendingAcks = new ArrayDeque<>();
    private Optional<ActorRef<OutboundSocketMessage>> browser = Optional.empty();
    private boolean hasDemand;
    private boolean isClosing;
    private long sinceNanos = System.nanoTime();
    private String name = "";
    private int postsInFlight;
    private int openings;
    private boolean lastSequenceRequested;

    private ChatSocket(
            ActorContext<Input> context,
            WebSettings web,
            ActorRef<ChatNode.Input> node,
            ActorRef<Directory.Command> directory) {
        super(context);
        this.web = web;
        this.node = node;
        this.directory = directory;
    }

    /** Creates the actor; one per connection. */
    static Behavior<Input> create(
            WebSettings web, ActorRef<ChatNode.Input> node, ActorRef<Directory.Command> directory) {
        return Behaviors.setup(context -> new ChatSocket(context, web, node, directory));
    }

    @Override
    public Receive<Input> createReceive() {
        return newReceiveBuilder()
                .onMessage(Connected.class, this::onConnected)
                .onMessage(Opened.class, this::onOpened)
                .onMessage(Received.class, this::onReceived)
                .onMessageEquals(Pulled.INSTANCE, this::onPulled)
                .onMessageEquals(Closed.INSTANCE, Behaviors::stopped)
                .onMessage(RoomsUpdate.class, this::onRooms)
                .onMessage(RoomUpdate.class, this::onRoom)
                .onMessage(LeaderUpdate.class, this::onLeader)
                .onMessage(PresenceUpdate.class, this::onPresent)
                .onMessageEquals(Tick.INSTANCE, this::onTick)
                .onMessage(PostCompleted.class, this::onPostCompleted)
                .onMessage(OpenRoomCompleted.class, this::onOpenRoomCompleted)
                .onMessage(LastSequenceReply.class, this::onLastSequence)
                .build();
    }

    private Behavior<Input> onConnected(Connected connected) {
        browser = Optional.of(connected.browser());
        hasDemand = true;
        return flush();
    }

    private Behavior<Input> onOpened(Opened opened) {
        opened.ready().tell(Ack.INSTANCE);
        return this;
    }

    private Behavior<Input> onPulled() {
        hasDemand = true;
        return flush();
    }

    /** Sends the next message to the browser, if there is demand. */
    private Behavior<Input> flush() {
        if (hasDemand && browser.isPresent()) {
            Optional<ObjectNode> next = view.next();
            if (next.isPresent()) {
                send(browser.get(), new OutboundSocketMessage.Text(next.get().toString()));
            } else if (isClosing) {
                browser.get().tell(new OutboundSocketMessage.End());
            }
        }
        if (view.replies() < MAX_REPLIES && !isClosing) {
            pendingAcks.forEach(ready -> ready.tell(Ack.INSTANCE));
            pendingAcks.clear();
        }
        return this;
    }

    private void send(ActorRef<OutboundSocketMessage> to, OutboundSocketMessage what) {
        hasDemand = false;
        sinceNanos = System.nanoTime();
        to.tell(what);
    }

    private Behavior<Input> onTick() {
        boolean isLate = System.nanoTime() - sinceNanos > STALLED_AFTER_NANOS;
        if (browser.isEmpty()) {
            return System.nanoTime() - sinceNanos > CONNECT_TIMEOUT.toNanos() ? Behaviors.stopped() : this;
        } else if (!hasDemand && isLate) {
            browser.get()
                    .tell(new OutboundSocketMessage.Abort("the browser has not read anything for "
                            + TimeUnit.NANOSECONDS.toSeconds(STALLED_AFTER_NANOS) + " s"));
            return Behaviors.stopped();
        }
        view.tick();
        requestLastSequence();
        return flush();
    }

    private Behavior<Input> onRooms(RoomsUpdate update) {
        update.rooms().forEach(view::updateRoom);
        return flush();
    }

    private Behavior<Input> onRoom(RoomUpdate update) {
        view.updateRoom(update.room());
        return flush();
    }

    private Behavior<Input> onLeader(LeaderUpdate update) {
        view.updateLeader(update.room(), update.leader(), update.term());
        return flush();
    }

    private Behavior<Input> onPresent(PresenceUpdate update) {
        view.updatePresence(update.room(), update.names());
        return flush();
    }

    private Behavior<Input> onReceived(Received received) {
        pendingAcks.add(received.ready());
        if (isClosing) {
            return this;
        } else if (received.text().isEmpty()) {
            return closeWithError("too-large", "A message must be text of at most " + MAX_FRAME_BYTES + " bytes.");
        }
        try {
            JsonNode request = JSON.readTree(received.text().get());
            return request != null && request.isObject() ? onRequest(request) : malformed();
        } catch (JsonProcessingException _) {
            return malformed();
        }
    }

    private Behavior<Input> malformed() {
        return closeWithError("malformed", "A message must be a JSON object with a known type \"t\".");
    }

    /** Reports a protocol violation to the browser and closes the connection. */
    private Behavior<Input> closeWithError(String code, String reason) {
        view.addReply(PendingBrowserUpdates.message("goodbye").put("code", code).put("reason", reason));
        isClosing = true;
        return flush();
    }

    private Behavior<Input> onRequest(JsonNode request) {
        String type = request.path("t").asText();
        if (type.equals("hello")) {
            return onHello(request);
        } else if (name.isEmpty()) {
            return malformed();
        }
        return switch (type) {
            case "look" -> onLook(request);
            case "history" -> onHistory(request);
            case "post" -> onPost(request);
            case "open" -> onOpenRoom(request);
            default -> malformed();
        };
    }

    private Behavior<Input> onHello(JsonNode request) {
        String called = request.path("name").asText().strip();
        Optional<String> problem = ChatText.problem("name", called, Room.MAX_NAME_LENGTH);
        if (problem.isPresent()) {
            view.addReply(PendingBrowserUpdates.message("unwelcome").put("reason", problem.get()));
            return flush();
        }
        name = called;
        ObjectNode welcome = PendingBrowserUpdates.message("welcome").put("node", web.node());
        ArrayNode nodes = welcome.putArray("nodes");
        web.addresses().forEach((id, address) -> nodes.addObject().put("id", id).put("url", address.url()));
        welcome.putObject("limits").put("text", Room.MAX_TEXT_LENGTH).put("title", Directory.MAX_TITLE_LENGTH);
        view.addReply(welcome);
        return flush();
    }

    private Behavior<Input> onLook(JsonNode request) {
        Optional<ChatRoom> room = view.room(request.path("room").asText());
        if (room.isEmpty()) {
            view.addReply(PendingBrowserUpdates.message("no-room")
                    .put("room", request.path("room").asText()));
            return flush();
        }
        view.viewRoom(
                room.get(),
                request.path("after").asLong(-1),
                request.path("session").asText());
        node.tell(new ChatNode.Viewing(getContext().getSelf(), name, room.get().id()));
        requestLastSequence();
        return flush();
    }

    /**
     * Asks the room's group for its last sequence number if the browser has seen more than this node, to find out which
     * of the two is out of date.
     */
    private void requestLastSequence() {
        Optional<ChatRoom> ahead = view.roomAheadOfNode();
        if (lastSequenceRequested || ahead.isEmpty()) {
            return;
        }
        lastSequenceRequested = true;
        String room = ahead.get().id();
        SameThreadAsk.toSelf(
                getContext(),
                Room.EndsAt.class,
                ahead.get().actor(),
                COMMAND_TIMEOUT,
                Room.HowFar::new,
                (end, _) -> new LastSequenceReply(room, Optional.ofNullable(end)));
    }

    private Behavior<Input> onLastSequence(LastSequenceReply ends) {
        lastSequenceRequested = false;
        ends.end().ifPresent(end -> view.endsAt(ends.room(), end.sequence()));
        return flush();
    }

    private Behavior<Input> onHistory(JsonNode request) {
        view.room(request.path("room").asText())
                .ifPresent(room -> view.addReply(view.history(
                                room, room.state().before(request.path("before").asLong(), PendingBrowserUpdates.BLOCK))
                        .put("isHistory", true)));
        return flush();
    }

    private Behavior<Input> onPost(JsonNode request) {
        Posting posting = new Posting(
                request.path("room").asText(),
                request.path("session").asText(),
                request.path("n").asLong());
        String text = request.path("text").asText();
        Optional<ChatRoom> room = view.room(posting.room());
        if (room.isEmpty()) {
            return refused(posting, "no-room", "This node does not know the room yet.", true);
        }
        Optional<String> problem = Room.problem(posting.session(), posting.number(), text);
        if (problem.isPresent()) {
            return refused(posting, "invalid", problem.get(), false);
        } else if (postsInFlight >= MAX_POSTS_IN_FLIGHT || !posts.take(System.nanoTime())) {
            if (!refusals.take(System.nanoTime())) {
                return closeWithError("flood", "Too many messages: the limit is " + POSTS_PER_SECOND + " per second.");
            }
            return refused(
                    posting, "too-fast", "Messages beyond " + POSTS_PER_SECOND + " per second are delayed.", true);
        }
        postsInFlight++;
        view.setSession(posting.room(), posting.session());
        long since = request.path("since").asLong();
        SameThreadAsk.toSelf(
                getContext(),
                Room.Outcome.class,
                room.get().actor(),
                COMMAND_TIMEOUT,
                replyTo -> new Room.Post(posting.session(), posting.number(), since, name, text, replyTo),
                (outcome, failure) -> new PostCompleted(posting, outcome, failure));
        return flush();
    }

    private Behavior<Input> refused(Posting posting, String code, String reason, boolean again) {
        ObjectNode reply = posting.reply("refused").put("code", code).put("reason", reason);
        view.addReply(again ? reply.put("retryMillis", RETRY_MILLIS) : reply);
        return flush();
    }

    private Behavior<Input> onPostCompleted(PostCompleted completed) {
        postsInFlight--;
        Room.Outcome outcome = completed.outcome();
        if (outcome == null) {
            return onFailed(completed.posting(), completed.failure());
        } else if (outcome.verdict() == Room.Verdict.FORGOTTEN) {
            String reason = "The session has expired, so it is unknown whether this message was posted.";
            return refused(completed.posting(), "forgotten", reason, false);
        }
        view.addReply(
                outcome.verdict() == Room.Verdict.POSTED
                        ? completed.posting().reply("posted")
                        : completed.posting().reply("out-of-turn").put("expected", outcome.expected()));
        return flush();
    }

    /** A retry is safe whatever the outcome was, because the room deduplicates by message number. */
    private Behavior<Input> onFailed(Posting posting, @Nullable Throwable failure) {
        if (failure instanceof ReplicationException.Rejected rejected) {
            return refused(posting, "invalid", String.valueOf(rejected.getMessage()), false);
        }
        String code = failure instanceof ReplicationException.Overloaded ? "overloaded" : "no-answer";
        return refused(posting, code, "The room has no leader at the moment.", true);
    }

    private Behavior<Input> onOpenRoom(JsonNode request) {
        String title = request.path("title").asText().strip();
        Optional<String> problem = ++openings > MAX_ROOMS_OPENED
                ? Optional.of("This connection has reached its limit of new rooms.")
                : ChatText.problem("title", title, Directory.MAX_TITLE_LENGTH);
        if (problem.isPresent()) {
            view.addReply(PendingBrowserUpdates.message("not-opened").put("reason", problem.get()));
            return flush();
        }
        SameThreadAsk.toSelf(
                getContext(),
                Directory.Opening.class,
                directory,
                COMMAND_TIMEOUT,
                replyTo -> new Directory.OpenRoom(title, replyTo),
                OpenRoomCompleted::new);
        return flush();
    }

    private Behavior<Input> onOpenRoomCompleted(OpenRoomCompleted ended) {
        Directory.Opening opening = ended.opening();
        if (opening == null) {
            view.addReply(PendingBrowserUpdates.message("not-opened")
                    .put("reason", "The list of rooms has no leader at the moment. Try again."));
        } else if (opening.room().isEmpty()) {
            view.addReply(PendingBrowserUpdates.message("not-opened")
                    .put("reason", "There are " + Directory.MAX_ROOMS + " rooms, and no more can be opened."));
        } else {
            Directory.RoomOpened room = opening.room().get();
            view.addReply(PendingBrowserUpdates.message("opened")
                    .put("room", room.room())
                    .put("title", room.title()));
        }
        return flush();
    }
}
