package org.uitto.reach.internal;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.Props;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.tcp.ArteryTcpTransport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.reach.internal.PeerLiveness.Channel;
import scala.jdk.javaapi.CollectionConverters;

/** The actor that runs a {@link PeerLiveness} for every actor system that this one sends to. */
public final class ConnectionMonitor extends AbstractActorWithTimers {
    /** The setting of the time after which a silent connection is replaced. */
    static final String TIMEOUT = "uitto.remoting.dead-connection-timeout";

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionMonitor.class);
    private static final String DISPATCHER = "pekko.actor.internal-dispatcher";

    private enum Tick implements NoSerializationVerificationNeeded {
        INSTANCE
    }

    private record Acknowledged(Address peer, Channel channel) implements NoSerializationVerificationNeeded {}

    private record Peer(ArteryLink link, PeerLiveness liveness) {}

    private final ArteryTcpTransport transport;
    private final Duration timeout;
    private final RemotingSockets sockets;
    private final Map<Address, Peer> peers = new HashMap<>();

    private ConnectionMonitor(ArteryTcpTransport transport, Duration timeout) {
        this.transport = transport;
        this.timeout = timeout;
        this.sockets = new RemotingSockets(transport, timeout);
        scheduleTick();
    }

    /** Starts the actor, if {@code system} uses Artery over TCP. */
    public static void start(ExtendedActorSystem system) {
        if (system.provider() instanceof RemoteActorRefProvider remote
                && remote.transport() instanceof ArteryTcpTransport transport) {
            Duration timeout = system.settings().config().getDuration(TIMEOUT);
            system.systemActorOf(
                    Props.create(ConnectionMonitor.class, () -> new ConnectionMonitor(transport, timeout))
                            .withDispatcher(DISPATCHER),
                    "uitto-connection-monitor");
        }
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .matchEquals(Tick.INSTANCE, _ -> onTick())
                .match(Acknowledged.class, this::onAcknowledged)
                .build();
    }

    /** Each tick schedules the next, so that a pause of this process counts as one tick. */
    private void scheduleTick() {
        getTimers().startSingleTimer(Tick.INSTANCE, Tick.INSTANCE, PeerLiveness.TICK);
    }

    private void onTick() {
        try {
            checkPeers();
            scheduleTick();
        } catch (LinkageError e) {
            LOG.warn("Dead connections are not replaced with this version of Pekko ({}).", e.toString());
            getContext().stop(getSelf());
        } catch (RuntimeException e) {
            if (!transport.isShutdown()) {
                throw e;
            }
        }
    }

    private void checkPeers() {
        Set<Address> addresses = CollectionConverters.asJava(transport.remoteAddresses());
        Map<Address, List<RemotingSockets.Outbound>> connections = sockets.scan(addresses);
        List.copyOf(peers.keySet()).stream()
                .filter(address -> !addresses.contains(address))
                .forEach(this::forget);
        for (Address address : addresses) {
            Peer peer = peers.computeIfAbsent(address, this::newPeer);
            peer.link().update(transport.association(address), connections.getOrDefault(address, List.of()));
            peer.liveness().tick();
        }
    }

    private Peer newPeer(Address address) {
        ArteryLink link = new ArteryLink(transport.association(address), channel -> {
            Acknowledged acknowledged = new Acknowledged(address, channel);
            return getContext()
                    .actorOf(Props.create(AckReceiver.class, () -> new AckReceiver(acknowledged))
                            .withDispatcher(DISPATCHER));
        });
        return new Peer(link, new PeerLiveness(address.toString(), link, timeout));
    }

    private void onAcknowledged(Acknowledged acknowledged) {
        Peer peer = peers.get(acknowledged.peer());
        if (peer != null) {
            peer.liveness().onAcknowledged(acknowledged.channel());
        }
    }

    private void forget(Address address) {
        Peer peer = peers.remove(address);
        if (peer != null) {
            peer.link().cancelConnectionAttempt();
            peer.link().ackReceivers().forEach(getContext()::stop);
        }
    }

    @Override
    public void postStop() {
        peers.values().forEach(peer -> peer.link().cancelConnectionAttempt());
    }

    /** The sender of the probes of one channel. Artery's acknowledgement names neither the peer nor the channel. */
    private static final class AckReceiver extends AbstractActor {
        private final Acknowledged acknowledged;

        AckReceiver(Acknowledged acknowledged) {
            this.acknowledged = acknowledged;
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .matchAny(_ -> getContext().getParent().tell(acknowledged, ActorRef.noSender()))
                    .build();
        }
    }
}
