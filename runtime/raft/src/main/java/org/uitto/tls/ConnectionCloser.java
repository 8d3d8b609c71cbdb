package org.uitto.tls;

import java.time.Duration;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.ReceiveTimeout;
import org.apache.pekko.actor.Terminated;
import org.apache.pekko.io.Tcp;

/**
 * Closes the TCP connections of a terminating actor system if its remoting does not stop.
 *
 * <p>In Pekko 1.7, an outbound control stream can complete before the shutdown aborts it. Its TLS stage ignores completion, so the actor system
 * would not terminate until the peer closes that connection.
 */
final class ConnectionCloser extends AbstractActor {
    private static final String FLUSH_TIMEOUT = "pekko.remote.artery.advanced.shutdown-flush-timeout";
    private static final Duration WAIT_AFTER_FLUSH = Duration.ofSeconds(1);

    private final ExtendedActorSystem system;

    private ConnectionCloser(ExtendedActorSystem system) {
        this.system = system;
    }

    static void start(ExtendedActorSystem system) {
        // An application may create a further provider for its own connections, so the name must be unique.
        system.systemActorOf(
                Props.create(ConnectionCloser.class, () -> new ConnectionCloser(system)),
                "uitto-connection-closer" + system.provider().tempPath().name());
    }

    @Override
    public void preStart() {
        getContext().watch(system.guardian()); // Remoting stops after the user guardian, and before the system actors.
    }

    @Override
    public Receive createReceive() {
        Duration timeout = system.settings().config().getDuration(FLUSH_TIMEOUT).plus(WAIT_AFTER_FLUSH);
        return receiveBuilder()
                .match(Terminated.class, _ -> getContext().setReceiveTimeout(timeout))
                .match(ReceiveTimeout.class, _ -> {
                    Tcp.get(system).manager().tell(PoisonPill.getInstance(), getSelf());
                    getContext().stop(getSelf());
                })
                .build();
    }
}
