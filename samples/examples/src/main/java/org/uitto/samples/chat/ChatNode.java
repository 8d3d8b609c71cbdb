package org.uitto.samples.chat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.RoleChanged;
import org.uitto.log.NodeId;
import org.uitto.tools.web.WebSettings;

/**
 * The chat actor of one node. Runs a replica of the directory and of every room, and pushes updates to the node's
 * browsers. Messages are read from the local replica; posts go to the room's group.
 */
final class ChatNode extends AbstractBehavior<ChatNode.Input> {
    /** The maximum number of connected browsers. */
    static final int MAX_SOCKETS = 500;

    /** The messages of this actor. */
    sealed interface Input extends NoSerializationVerificationNeeded {}

    /** The directory has changed. */
    record RoomsChanged(Directory.Rooms rooms) implements Input {}

    /** A room has changed. */
    record RoomChanged(String room, RoomState state) implements Input {}

    /**
     * Requests an actor for a new browser connection.
     *
     * @param replyTo receives the actor; empty if there are too many connections
     */
    record NewSocket(ActorRef<Optional<ActorRef<ChatSocket.Input>>> replyTo) implements Input {}

    /** The user {@code name} on {@code socket} is viewing {@code room}. */
    record Viewing(ActorRef<ChatSocket.Input> socket, String name, String room) implements Input {}

    private record SocketClosed(ActorRef<ChatSocket.Input> socket) implements Input {}

    private record LeaderChanged(RoleChanged change) implements Input {}

    private record PresenceReply(String room, Optional<Room.Present> present) implements Input {}

    private enum Tick implements Input {
        INSTANCE
    }

    /** The user name and viewed room of one socket. */
    private record Viewer(String name, String room) {}

    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration PRESENCE_TIMEOUT = Duration.ofSeconds(3);

    private final WebSettings web;
    private final Raft raft;
    private final ActorRef<Directory.Command> directory;
    private final Map<String, ChatRoom> rooms = new LinkedHashMap<>();
    private final Map<ActorRef<ChatSocket.Input>, Optional<Viewer>> sockets = new HashMap<>();
    private final Map<String, List<String>> present = new HashMap<>();
    private final Map<String, RoleChanged> leaders = new HashMap<>();

    private ChatNode(ActorContext<Input> context, TimerScheduler<Input> timers, WebSettings web) {
        super(context);
        this.web = web;
        this.raft = Raft.get(context.getSystem());
        ActorRef<RoleChanged> changes = context.messageAdapter(RoleChanged.class, LeaderChanged::new);
        context.getSystem().eventStream().tell(new EventStream.Subscribe<>(RoleChanged.class, changes));
        ActorRef<Input> self = context.getSelf();
        this.directory = raft.start(ReplicatedActor.of(
                Directory.NAME, () -> new Directory(changed -> self.tell(new RoomsChanged(changed)))));
        timers.startTimerWithFixedDelay(Tick.INSTANCE, TICK);
    }

    /** Creates the actor; one per node. */
    static Behavior<Input> create(WebSettings web) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> new ChatNode(context, timers, web)));
    }

    @Override
    public Receive<Input> createReceive() {
        return newReceiveBuilder()
                .onMessage(RoomsChanged.class, this::onRooms)
                .onMessage(RoomChanged.class, this::onRoom)
                .onMessage(LeaderChanged.class, changed -> onLeader(changed.change()))
                .onMessage(NewSocket.class, this::onNewSocket)
                .onMessage(SocketClosed.class, this::onSocketClosed)
                .onMessage(Viewing.class, this::onViewing)
                .onMessage(PresenceReply.class, this::onPresent)
                .onMessageEquals(Tick.INSTANCE, this::onTick)
                .build();
    }

    private Behavior<Input> onRooms(RoomsChanged changed) {
        for (Directory.RoomOpened opened : changed.rooms().rooms()) {
            rooms.computeIfAbsent(opened.room(), _ -> new ChatRoom(opened, start(opened), RoomState.EMPTY));
        }
        List<ChatRoom> all = List.copyOf(rooms.values());
        sockets.keySet().forEach(socket -> socket.tell(new ChatSocket.RoomsUpdate(all)));
        return this;
    }

    private ActorRef<Room.Command> start(Directory.RoomOpened opened) {
        ActorRef<Input> self = getContext().getSelf();
        return raft.start(ReplicatedActor.of(
                opened.group(), () -> new Room(state -> self.tell(new RoomChanged(opened.room(), state)))));
    }

    private Behavior<Input> onRoom(RoomChanged changed) {
        ChatRoom room = rooms.get(changed.room());
        if (room != null) {
            ChatRoom now = room.with(changed.state());
            rooms.put(changed.room(), now);
            sockets.keySet().forEach(socket -> socket.tell(new ChatSocket.RoomUpdate(now)));
        }
        return this;
    }

    private Behavior<Input> onLeader(RoleChanged change) {
        leaders.put(change.group().value(), change);
        rooms.values().stream()
                .filter(room -> room.opened().group().equals(change.group().value()))
                .forEach(room -> sockets.keySet().forEach(socket -> tellLeader(socket, room)));
        return this;
    }

    private void tellLeader(ActorRef<ChatSocket.Input> socket, ChatRoom room) {
        RoleChanged change = leaders.get(room.opened().group());
        if (change != null) {
            Optional<NodeId> leads = change.role() == org.uitto.role.GroupStatus.Role.LEADER
                    ? Optional.of(change.node())
                    : change.leader();
            socket.tell(new ChatSocket.LeaderUpdate(room.opened().room(), leads.map(NodeId::value), change.term()));
        }
    }

    private Behavior<Input> onNewSocket(NewSocket request) {
        if (sockets.size() >= MAX_SOCKETS) {
            request.replyTo().tell(Optional.empty());
            return this;
        }
        ActorRef<ChatSocket.Input> socket =
                getContext().spawnAnonymous(ChatSocket.create(web, getContext().getSelf(), directory));
        getContext().watchWith(socket, new SocketClosed(socket));
        sockets.put(socket, Optional.empty());
        socket.tell(new ChatSocket.RoomsUpdate(List.copyOf(rooms.values())));
        rooms.values().forEach(room -> tellLeader(socket, room));
        request.replyTo().tell(Optional.of(socket));
        return this;
    }

    private Behavior<Input> onSocketClosed(SocketClosed gone) {
        sockets.remove(gone.socket());
        return this;
    }

    private Behavior<Input> onViewing(Viewing viewing) {
        sockets.computeIfPresent(viewing.socket(), (_, _) -> Optional.of(new Viewer(viewing.name(), viewing.room())));
        List<String> names = present.get(viewing.room());
        if (names != null) {
            viewing.socket().tell(new ChatSocket.PresenceUpdate(viewing.room(), names));
        }
        ChatRoom room = rooms.get(viewing.room());
        if (room != null) {
            report(room);
        }
        return this;
    }

    private Behavior<Input> onTick() {
        sockets.keySet().forEach(socket -> socket.tell(ChatSocket.Tick.INSTANCE));
        rooms.values().stream().filter(room -> isViewed(room.id())).forEach(this::report);
        present.keySet().removeIf(room -> !isViewed(room));
        return this;
    }

    private boolean isViewed(String room) {
        return sockets.values().stream()
                .flatMap(Optional::stream)
                .anyMatch(place -> place.room().equals(room));
    }

    /** Reports this node's users to the room. */
    private void report(ChatRoom room) {
        TreeSet<String> names = new TreeSet<>();
        sockets.values().stream()
                .flatMap(Optional::stream)
                .filter(place -> place.room().equals(room.id()))
                .forEach(place -> names.add(place.name()));
        SameThreadAsk.toSelf(
                getContext(),
                Room.Present.class,
                room.actor(),
                PRESENCE_TIMEOUT,
                replyTo -> new Room.Here(web.node(), new ArrayList<>(names), replyTo),
                (reply, _) -> new PresenceReply(room.id(), Optional.ofNullable(reply)));
    }

    private Behavior<Input> onPresent(PresenceReply reply) {
        reply.present()
                .filter(presence -> presence.settled() || !present.containsKey(reply.room()))
                .ifPresent(presence -> {
                    boolean changed = !presence.names().equals(present.put(reply.room(), presence.names()));
                    if (changed) {
                        sockets.forEach((socket, place) -> place.filter(
                                        at -> at.room().equals(reply.room()))
                                .ifPresent(_ ->
                                        socket.tell(new ChatSocket.PresenceUpdate(reply.room(), presence.names()))));
                    }
                });
        return this;
    }
}
