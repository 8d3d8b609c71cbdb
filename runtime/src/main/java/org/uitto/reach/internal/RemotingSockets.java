package org.uitto.reach.internal;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import jdk.net.ExtendedSocketOptions;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpConnection;
import org.apache.pekko.io.TcpOutgoingConnection;

/**
 * Finds Artery's sockets among the connection actors of Pekko's TCP layer, and enables TCP keepalive on them, for which
 * Artery has no setting. Keepalive closes dead connections that have nothing to send, which includes all inbound ones.
 */
final class RemotingSockets {
    private static final int KEEPALIVE_PROBES = 6;

    /** The longest keepalive time that Linux accepts. */
    private static final int MAX_SECONDS = 32_767;

    /** An established connection to a peer. */
    record Outbound(ActorRef actor, SocketChannel channel, boolean hasBacklog) {}

    private final ActorRef manager;
    private final int inboundPort;
    private final Duration timeout;
    private final Set<SocketChannel> withKeepalive = Collections.newSetFromMap(new WeakHashMap<>());

    /** @param timeout the time after which keepalive closes a dead connection */
    RemotingSockets(ExtendedActorSystem system, int inboundPort, Duration timeout) {
        this.manager = Tcp.get(system).manager();
        this.inboundPort = inboundPort;
        this.timeout = timeout;
    }

    /** Enables keepalive on new connections, and returns the outbound ones of each of {@code peers}. */
    Map<Address, List<Outbound>> scan(Set<Address> peers) {
        Map<InetSocketAddress, List<Address>> byEndpoint = peers.stream()
                .collect(Collectors.groupingBy(peer -> InetSocketAddress.createUnresolved(
                        peer.host().get(), (Integer) peer.port().get())));
        Map<Address, List<Outbound>> found = new HashMap<>();
        forEachConnection(manager, (actor, connection) -> {
            SocketChannel channel = connection.channel();
            if (connection instanceof TcpOutgoingConnection outgoing) {
                InetSocketAddress endpoint =
                        outgoing.org$apache$pekko$io$TcpOutgoingConnection$$connect.remoteAddress();
                for (Address peer : byEndpoint.getOrDefault(endpoint, List.of())) {
                    enableKeepalive(channel);
                    found.computeIfAbsent(peer, none -> new ArrayList<>())
                            .add(new Outbound(actor, channel, connection.writePending()));
                }
            } else if (channel.socket().getLocalPort() == inboundPort) {
                enableKeepalive(channel);
            }
        });
        return found;
    }

    /** Visits the established connections of streams, which use pull mode. */
    static void forEachConnection(ActorRef actor, BiConsumer<ActorRef, TcpConnection> action) {
        if (actor instanceof ActorRefWithCell local && local.underlying() instanceof ActorCell cell) {
            if (!(cell.actor() instanceof TcpConnection connection)) {
                cell.getChildren().forEach(child -> forEachConnection(child, action));
            } else if (connection.pullMode() && connection.channel().isConnected()) {
                action.accept(actor, connection);
            }
        }
    }

    private void enableKeepalive(SocketChannel channel) {
        try {
            if (withKeepalive.add(channel)) {
                channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
                channel.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, KEEPALIVE_PROBES);
                channel.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, seconds(2 * KEEPALIVE_PROBES));
                channel.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, seconds(2));
            }
        } catch (IOException | UnsupportedOperationException | NoClassDefFoundError e) {
            // The connection has just been closed, or this JVM cannot set the times, and the kernel's apply.
        }
    }

    private int seconds(int divisor) {
        return (int) Math.max(1, Math.min(MAX_SECONDS, timeout.toSeconds() / divisor));
    }
}
