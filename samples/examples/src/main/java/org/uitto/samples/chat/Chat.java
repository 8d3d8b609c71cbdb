package org.uitto.samples.chat;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.handleWebSocketMessages;
import static org.apache.pekko.http.javadsl.server.Directives.path;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.RestartSettings;
import org.apache.pekko.stream.javadsl.RestartSource;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.NodeStatus;
import org.uitto.Raft;
import org.uitto.entity.records.Tables;
import org.uitto.entity.transactions.Transactions;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicationException;
import org.uitto.role.GroupStatus;
import org.uitto.tools.web.WebFiles;
import org.uitto.tools.web.WebSettings;

/** The chat of one node: its tables, the web page and the WebSocket endpoint. */
public final class Chat {
    /** The name under which operators address the rooms, and with them the log of all the chat's tables. */
    public static final String GROUP = "entities-ChatRoom";

    static final Duration TICK = Duration.ofMillis(500);

    private static final int MAX_SOCKETS = 500;
    private static final List<String> FILES =
            List.of("tokens.css", "chat.css", "chat.js", "connection.js", "outbox.js", "history.js", "icon.svg");

    final ActorSystem<?> system;
    final WebSettings web;
    final Transactions transactions;
    final Set<ChatSocket> sockets = ConcurrentHashMap.newKeySet();

    /** This node's latest status in the log of the tables. */
    volatile Optional<GroupStatus> log = Optional.empty();

    private volatile boolean isOpen;

    private Chat(ActorSystem<?> system, WebSettings web) {
        this.system = system;
        this.web = web;
        this.transactions = Transactions.of(system);
    }

    /** Runs the chat on this node. */
    public static Chat start(ActorSystem<?> system, WebSettings web) {
        Tables.init(
                system,
                Room.class,
                ChatMessage.class,
                ChatMessage.Session.class,
                Presence.class,
                RoomImport.Completed.class);
        Chat chat = new Chat(system, web);
        chat.open(new RoomImport(system));
        chat.keepRunning(chat::logStatuses);
        chat.keepRunning(chat::presenceReports);
        return chat;
    }

    /** Returns the route of the page and its WebSocket. */
    public Route route() {
        return concat(path("socket", this::socket), WebFiles.of("chat", FILES));
    }

    private Route socket() {
        if (!isOpen) {
            return complete(StatusCodes.SERVICE_UNAVAILABLE, "The chat is starting, or waits for other nodes.");
        } else if (sockets.size() >= MAX_SOCKETS) {
            return complete(
                    StatusCodes.SERVICE_UNAVAILABLE,
                    "This node has reached its limit of " + MAX_SOCKETS
                            + " browsers. Try another node, or retry later.");
        }
        return handleWebSocketMessages(new ChatSocket(this).flow());
    }

    private void open(RoomImport rooms) {
        var blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        var _ = CompletableFuture.runAsync(rooms::run, blocking).whenComplete((_, failure) -> {
            isOpen = failure == null;
            if (failure != null) {
                if (!(failure.getCause() instanceof ReplicationException.NotLeader)) {
                    system.log().warn("The chat cannot open its rooms yet, and tries again: {}", failure.getMessage());
                }
                system.scheduler().scheduleOnce(Duration.ofSeconds(2), () -> open(rooms), blocking);
            }
        });
    }

    /** Restarts a stream after a failure, silently: the node logs the loss of a leader. */
    private void keepRunning(Supplier<Source<?, ?>> stream) {
        RestartSource.withBackoff(
                        RestartSettings.create(TICK, TICK, 0),
                        () -> stream.get().onErrorComplete())
                .run(system);
    }

    private Source<?, ?> logStatuses() {
        return Source.tick(Duration.ZERO, TICK, Raft.get(system).operations())
                .mapAsync(1, operations -> operations.statuses(Duration.ofSeconds(2)))
                .map(node -> log = logOf(node));
    }

    static Optional<GroupStatus> logOf(NodeStatus node) {
        return node.groups().stream()
                .filter(replica ->
                        replica.parts().stream().anyMatch(part -> part.group().equals(GROUP)))
                .map(ReplicaStatus::group)
                .findFirst();
    }

    /** Reports this node's users when they change, and renews that report while there are any. */
    private Source<?, ?> presenceReports() {
        return Source.tick(TICK, TICK, sockets)
                .filter(_ -> isOpen)
                .map(Chat::namesByRoom)
                .dropRepeated()
                .keepAlive(Presence.RENEWAL, () -> namesByRoom(sockets))
                .dropRepeated((before, now) -> before.isEmpty() && now.isEmpty())
                .mapAsync(1, names -> transactions.call(new Presence.Report(web.node(), names)));
    }

    private static Map<String, List<String>> namesByRoom(Set<ChatSocket> sockets) {
        return sockets.stream()
                .flatMap(socket -> socket.viewer().stream())
                .collect(groupingBy(ChatSocket.Viewer::room, mapping(ChatSocket.Viewer::name, toList())));
    }
}
