package org.uitto.reach.internal;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.io.TcpMessage;
import org.apache.pekko.remote.artery.Association;
import org.apache.pekko.remote.artery.Flush$;
import org.apache.pekko.remote.artery.OutboundEnvelope;
import org.apache.pekko.remote.artery.ReusableOutboundEnvelope;
import org.apache.pekko.remote.artery.SendQueue;
import org.apache.pekko.stream.SharedKillSwitch;
import org.jspecify.annotations.Nullable;
import org.uitto.reach.internal.PeerLiveness.Channel;
import org.uitto.reach.internal.RemotingSockets.Outbound;
import scala.Option;
import scala.jdk.javaapi.OptionConverters;

/**
 * Artery's streams and sockets to one peer. The probe is Artery's {@code Flush} message, which every Pekko version
 * acknowledges over its control stream.
 */
final class ArteryLink implements PeerLiveness.Link {
    private static final Field QUEUES = field("queues");
    private static final Field STREAMS = field("streamMatValues");

    private final Function<Channel, ActorRef> newAckReceiver;
    private final Map<Channel, ActorRef> ackReceivers = new EnumMap<>(Channel.class);
    private Association association;
    private List<Outbound> sockets = List.of();
    private @Nullable SocketChannel attempt;
    private boolean attemptFailedAtOnce;

    ArteryLink(Association association, Function<Channel, ActorRef> newAckReceiver) {
        this.association = association;
        this.newAckReceiver = newAckReceiver;
    }

    /** Sets the current association, which Artery can replace, and its established connections. */
    void update(Association current, List<Outbound> established) {
        association = current;
        sockets = established;
    }

    Collection<ActorRef> ackReceivers() {
        return ackReceivers.values();
    }

    @Override
    public Set<Channel> activeChannels() {
        Set<Channel> active = EnumSet.allOf(Channel.class);
        active.removeIf(channel -> !association.isStreamActive(indexOf(channel)));
        return active;
    }

    @Override
    public Set<?> connections() {
        return sockets.stream().map(Outbound::actor).collect(Collectors.toSet());
    }

    @Override
    public boolean hasBacklog() {
        return sockets.stream().anyMatch(Outbound::hasBacklog);
    }

    @Override
    public Optional<?> incarnation() {
        return OptionConverters.toJava(association.associationState().uniqueRemoteAddress());
    }

    @Override
    @SuppressWarnings("unchecked")
    public void probe(Channel channel) {
        ActorRef replyTo = ackReceivers.computeIfAbsent(channel, newAckReceiver);
        SendQueue.ProducerApi<OutboundEnvelope>[] queues = (SendQueue.ProducerApi<OutboundEnvelope>[]) read(QUEUES);
        queues[indexOf(channel)].offer(new ReusableOutboundEnvelope().init(null, Flush$.MODULE$, replyTo));
    }

    /** The kernel completes the connection, so that a busy process on either side does not affect the result. */
    @Override
    public void startConnectionAttempt() {
        Socket established = sockets.get(0).channel().socket();
        attemptFailedAtOnce = false;
        SocketChannel channel;
        try {
            channel = SocketChannel.open();
            attempt = channel;
            channel.configureBlocking(false);
            channel.bind(new InetSocketAddress(established.getLocalAddress(), 0));
        } catch (IOException e) {
            cancelConnectionAttempt(); // A local failure, such as too many open files, shows nothing about the peer.
            return;
        }
        try {
            channel.connect(established.getRemoteSocketAddress());
        } catch (IOException e) {
            attemptFailedAtOnce = true;
        }
    }

    @Override
    public boolean hasConnectionAttemptFailed() {
        try {
            return attemptFailedAtOnce || (attempt != null && !attempt.finishConnect());
        } catch (IOException e) {
            return true;
        } finally {
            cancelConnectionAttempt();
        }
    }

    void cancelConnectionAttempt() {
        try {
            if (attempt != null) {
                attempt.close();
            }
        } catch (IOException e) {
            // The socket is released nevertheless.
        }
        attempt = null;
    }

    /** To Artery this is a connection reset: it connects again for the next message. */
    @Override
    public void closeConnections() {
        sockets.forEach(socket -> socket.actor().tell(TcpMessage.abort(), ActorRef.noSender()));
    }

    /** Stops the stream as Artery stops an idle one. The control stream keeps its state, so there is no quarantine. */
    @Override
    @SuppressWarnings("unchecked")
    public void restart(Channel channel) {
        if (channel == Channel.CONTROL) {
            SharedKillSwitch connection = association.associationState().controlIdleKillSwitch();
            if (connection != null) {
                connection.abort(idleSignal());
            }
            return;
        }
        var streams =
                (AtomicReference<scala.collection.Map<Object, Association.OutboundStreamMatValues>>) read(STREAMS);
        Option<Association.OutboundStreamMatValues> stream =
                Objects.requireNonNull(streams.get()).get(indexOf(channel));
        if (stream.isEmpty()) {
            closeConnections(); // With several outbound lanes, Artery keeps no kill switch.
        } else if (stream.get().streamKillSwitch() != null) {
            markAsIdle(channel);
            stream.get().streamKillSwitch().abort(idleSignal());
        }
    }

    /** Otherwise Artery would count the stop as a failure, and terminate the actor system after too many. */
    private void markAsIdle(Channel channel) {
        try {
            Method method =
                    Association.class.getDeclaredMethod("setStopReason", int.class, Association.StopSignal.class);
            method.setAccessible(true);
            method.invoke(association, indexOf(channel), idleSignal());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.toString(), e);
        }
    }

    private static RuntimeException idleSignal() {
        return Association.OutboundStreamStopIdleSignal$.MODULE$;
    }

    private static int indexOf(Channel channel) {
        return switch (channel) {
            case CONTROL -> Association.ControlQueueIndex();
            case LARGE -> Association.LargeQueueIndex();
            case ORDINARY -> Association.OrdinaryQueueIndex();
        };
    }

    private Object read(Field field) {
        try {
            return field.get(association);
        } catch (IllegalAccessException e) {
            throw new LinkageError(e.toString(), e);
        }
    }

    private static Field field(String name) {
        try {
            Field field = Association.class.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            throw new LinkageError(e.toString(), e);
        }
    }
}
