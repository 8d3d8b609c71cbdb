package org.uitto.reach.internal;

import java.io.IOException;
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
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.io.TcpMessage;
import org.apache.pekko.remote.artery.Association;
import org.apache.pekko.remote.artery.AssociationState;
import org.apache.pekko.remote.artery.Encoder;
import org.apache.pekko.remote.artery.Flush$;
import org.apache.pekko.remote.artery.OutboundEnvelope;
import org.apache.pekko.remote.artery.ReusableOutboundEnvelope;
import org.apache.pekko.remote.artery.SendQueue;
import org.apache.pekko.stream.SharedKillSwitch;
import org.jspecify.annotations.Nullable;
import org.uitto.reach.internal.PeerLiveness.Channel;
import org.uitto.reach.internal.PeerLiveness.Connection;
import org.uitto.reach.internal.RemotingSockets.Outbound;
import scala.Option;
import scala.collection.Seq;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.OptionConverters;

/**
 * Artery's streams and sockets to one peer. The probe is Artery's {@code Flush} message, which every Pekko version
 * acknowledges over its ordinary stream.
 */
final class ArteryLink implements PeerLiveness.Link {
    private static final PrivateField<SendQueue.ProducerApi<OutboundEnvelope>[]> QUEUES =
            new PrivateField<>(Association.class, "queues");
    private static final PrivateField<
                    AtomicReference<scala.collection.Map<Object, Association.OutboundStreamMatValues>>>
            STREAMS = new PrivateField<>(Association.class, "streamMatValues");
    private static final PrivateField<Seq<Encoder.OutboundCompressionAccess>> ENCODERS =
            new PrivateField<>(Association.class, "outboundCompressionAccess");

    private final Function<Channel, ActorRef> newAckReceiver;
    private final Map<Channel, ActorRef> ackReceivers = new EnumMap<>(Channel.class);
    private Association association;
    private List<Outbound> sockets = List.of();
    private List<Encoder.OutboundCompressionAccess> encoders = List.of();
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
        clearAbandonedCompression();
    }

    /**
     * When any stream restarts, Artery forgets the encoders of the ordinary one, and no longer updates their compression
     * tables. The peer would drop all compressed messages once it has restarted or discarded these tables, but still
     * acknowledge the probes, which are not compressed.
     */
    private void clearAbandonedCompression() {
        List<Encoder.OutboundCompressionAccess> known = CollectionConverters.asJava(ENCODERS.of(association));
        if (!known.equals(encoders)) {
            encoders.forEach(Encoder.OutboundCompressionAccess::clearCompression);
            encoders = known;
        }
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
    public Optional<Connection> connection(Channel channel) {
        // A socket of an unknown stream stands for any, so that no stream counts as unconnected by mistake.
        return socketOf(Optional.of(channel))
                .or(() -> socketOf(Optional.empty()))
                .map(socket -> new Connection(socket.actor(), socket.pendingWrite()));
    }

    private Optional<Outbound> socketOf(Optional<Channel> stream) {
        return sockets.stream().filter(socket -> socket.stream().equals(stream)).findFirst();
    }

    @Override
    public Optional<?> incarnation() {
        AssociationState state = association.associationState();
        return state.isQuarantined() ? Optional.empty() : OptionConverters.toJava(state.uniqueRemoteAddress());
    }

    @Override
    public void probe(Channel channel) {
        ActorRef replyTo = ackReceivers.computeIfAbsent(channel, newAckReceiver);
        QUEUES.of(association)[indexOf(channel)].offer(
                new ReusableOutboundEnvelope().init(null, Flush$.MODULE$, replyTo));
    }

    /** The kernel completes the connection, so that a busy process on either side does not affect the result. */
    @Override
    public void startConnectionAttempt() {
        Socket established = sockets.getFirst().channel().socket();
        attemptFailedAtOnce = false;
        SocketChannel channel;
        try {
            channel = SocketChannel.open();
            attempt = channel;
            channel.configureBlocking(false);
            channel.bind(new InetSocketAddress(established.getLocalAddress(), 0));
        } catch (IOException _) {
            cancelConnectionAttempt(); // A local failure, such as too many open files, shows nothing about the peer.
            return;
        }
        try {
            channel.connect(established.getRemoteSocketAddress());
        } catch (IOException _) {
            attemptFailedAtOnce = true;
        }
    }

    @Override
    public boolean hasConnectionAttemptFailed() {
        try {
            return attemptFailedAtOnce || (attempt != null && !attempt.finishConnect());
        } catch (IOException _) {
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
        } catch (IOException _) {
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
    public void restart(Channel channel) {
        if (channel == Channel.CONTROL) {
            SharedKillSwitch connection = association.associationState().controlIdleKillSwitch();
            if (connection != null) {
                connection.abort(idleSignal());
            }
            return;
        }
        Option<Association.OutboundStreamMatValues> stream =
                Objects.requireNonNull(STREAMS.of(association).get()).get(indexOf(channel));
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
}
