package org.uitto.reach.internal;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import jdk.net.ExtendedSocketOptions;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.FunctionRef;
import org.apache.pekko.io.TcpConnection;
import org.apache.pekko.io.TcpOutgoingConnection;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.stream.impl.fusing.ActorGraphInterpreter;
import org.apache.pekko.stream.impl.fusing.Log;
import org.apache.pekko.stream.impl.io.TcpConnectionStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.uitto.reach.internal.PeerLiveness.Channel;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Finds Artery's sockets, and enables TCP keepalive on them, for which Artery has no setting.
 * Keepalive closes dead connections that have nothing to send, which includes all inbound ones.
 */
final class RemotingSockets {
    private static final int KEEPALIVE_PROBES = 6;

    /** The longest keepalive time that Linux accepts. */
    private static final int MAX_SECONDS = 32_767;

    private static final Map<String, Channel> STREAM_NAMES = Map.of(
            " control stream", Channel.CONTROL,
            " large message stream", Channel.LARGE,
            " message stream", Channel.ORDINARY);

    /**
     * An established connection to a peer, and the write that its socket has not accepted yet.
     *
     * @param stream empty if it has ended, or this version of Pekko does not reveal it
     */
    record Outbound(ActorRef actor, SocketChannel channel, Optional<Channel> stream, Optional<Object> pendingWrite) {}

    /** Initialized by the first scan, whose caller handles a {@link LinkageError}. */
    private static final class Fields {
        static final PrivateField<scala.collection.Set<ActorRef>> WATCHED =
                new PrivateField<>(FunctionRef.class, "watching");
    }

    private final ArteryTransport transport;
    private final Duration timeout;
    private final Set<SocketChannel> withKeepalive = Collections.newSetFromMap(new WeakHashMap<>());

    /** @param timeout the time after which keepalive closes a dead connection */
    RemotingSockets(ArteryTransport transport, Duration timeout) {
        this.transport = transport;
        this.timeout = timeout;
    }

    /** Enables keepalive on new connections, and returns the outbound ones of each of {@code peers}. */
    Map<Address, List<Outbound>> scan(Set<Address> peers) {
        Map<InetSocketAddress, List<Address>> byEndpoint = peers.stream()
                .collect(Collectors.groupingBy(peer -> InetSocketAddress.createUnresolved(
                        peer.host().get(), (Integer) peer.port().get())));
        Map<Address, List<Outbound>> found = new HashMap<>();
        Map<ActorRef, Channel> streams = streamsByConnection();
        forEachConnection(transport, (actor, connection) -> {
            enableKeepalive(connection.channel());
            if (connection instanceof TcpOutgoingConnection outgoing) {
                InetSocketAddress endpoint =
                        outgoing.org$apache$pekko$io$TcpOutgoingConnection$$connect.remoteAddress();
                Optional<Object> write = Optional.<Object>of(connection.org$apache$pekko$io$TcpConnection$$pendingWrite)
                        .filter(_ -> connection.writePending());
                for (Address peer : byEndpoint.getOrDefault(endpoint, List.of())) {
                    found.computeIfAbsent(peer, _ -> new ArrayList<>())
                            .add(new Outbound(
                                    actor, connection.channel(), Optional.ofNullable(streams.get(actor)), write));
                }
            }
        });
        return found;
    }

    /**
     * Visits Artery's established connections, and none of the application's. Artery has a materializer of its own, whose
     * supervisor holds a reference for each TCP stage, and that reference watches the stage's connection actor.
     */
    static void forEachConnection(ArteryTransport transport, BiConsumer<ActorRef, TcpConnection> action) {
        cellOf(transport.materializer().supervisor()).stream()
                .map(ActorCell::org$apache$pekko$actor$dungeon$Children$$_functionRefsDoNotCallMeDirectly)
                .flatMap(stages -> CollectionConverters.asJava(stages).values().stream())
                .flatMap(RemotingSockets::watchedBy)
                .forEach(actor -> {
                    if (cellOf(actor).map(ActorCell::actor).orElse(null) instanceof TcpConnection connection) {
                        action.accept(actor, connection);
                    }
                });
    }

    /** One actor runs all stages of an outbound stream, among them its TCP stage and one that logs the name of the stream. */
    private Map<ActorRef, Channel> streamsByConnection() {
        Map<ActorRef, Channel> streams = new HashMap<>();
        cellOf(transport.materializer().supervisor()).stream()
                .flatMap(supervisor -> CollectionConverters.asJavaCollection(supervisor.children()).stream())
                .map(RemotingSockets::stagesOf)
                .forEach(stages -> stages.stream()
                        .flatMap(stage -> streamNamedBy(stage).stream())
                        .findFirst()
                        .ifPresent(stream -> stages.stream()
                                .filter(TcpConnectionStage.TcpStreamLogic.class::isInstance)
                                .flatMap(RemotingSockets::connectionOf)
                                .forEach(connection -> streams.put(connection, stream))));
        return streams;
    }

    private static List<GraphStageLogic> stagesOf(ActorRef actor) {
        return cellOf(actor).map(ActorCell::actor).orElse(null) instanceof ActorGraphInterpreter interpreter
                ? CollectionConverters.asJava(interpreter.activeInterpreters()).stream()
                        .flatMap(shell -> Arrays.stream(shell.logics()))
                        .filter(Objects::nonNull)
                        .toList()
                : List.of();
    }

    private static Optional<Channel> streamNamedBy(GraphStageLogic stage) {
        return (Object) stage.originalStage() instanceof Log<?> log
                ? Optional.ofNullable(
                        STREAM_NAMES.get(log.name().substring(log.name().lastIndexOf(',') + 1)))
                : Optional.empty();
    }

    private static Stream<ActorRef> connectionOf(GraphStageLogic tcpStage) {
        try {
            return watchedBy(tcpStage.stageActor().ref());
        } catch (GraphStageLogic.StageActorRefNotInitializedException stopped) {
            return Stream.empty();
        }
    }

    private static Stream<ActorRef> watchedBy(ActorRef stage) {
        return CollectionConverters.asJava(Fields.WATCHED.of(stage)).stream();
    }

    private static Optional<ActorCell> cellOf(ActorRef actor) {
        return actor instanceof ActorRefWithCell local && local.underlying() instanceof ActorCell cell
                ? Optional.of(cell)
                : Optional.empty();
    }

    private void enableKeepalive(SocketChannel channel) {
        try {
            if (withKeepalive.add(channel)) {
                channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
                channel.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, KEEPALIVE_PROBES);
                channel.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, seconds(2 * KEEPALIVE_PROBES));
                channel.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, seconds(2));
            }
        } catch (IOException | UnsupportedOperationException | NoClassDefFoundError _) {
            // The connection has just been closed, or this JVM cannot set the times, and the kernel's apply.
        }
    }

    private int seconds(int divisor) {
        return (int) Math.max(1, Math.min(MAX_SECONDS, timeout.toSeconds() / divisor));
    }
}
