package org.uitto.internal.hosting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.ProducesMessageQueue;
import org.apache.pekko.dispatch.UnboundedMailbox;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpMessage;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.remote.artery.Association;
import org.apache.pekko.remote.artery.QuarantinedEvent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.Counter;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.internal.admin.AdminClient;
import scala.Option;

/** Tests that two running actor systems communicate again after one has quarantined the other. */
@Timeout(300)
class QuarantineRemoverTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String GROUP = "counter";

    private static final String DELAYED_ABORTS = """
            pekko.remote.artery.advanced.handshake-timeout = 2 s
            pekko.io.tcp.worker-dispatcher = delayed-aborts
            delayed-aborts { type = Dispatcher, executor = thread-pool-executor, mailbox-type = "%s" }
            """.formatted(AbortDelayingMailbox.class.getName());

    private final LoopbackCluster cluster = new LoopbackCluster(
                    ConfigFactory.parseString("uitto.log.journal = \"pekko.persistence.journal.inmem\""), "a", "b")
            .withJoining("b");

    @AfterEach
    void stop() {
        AbortDelayingMailbox.release();
        cluster.close();
    }

    @Tag("thorough")
    @Test
    void reachesANodeWhoseHandshakeArrivesJustAfterTheTimeout() throws Exception {
        AbortDelayingMailbox.released = false;
        ActorSystem<Void> caller = cluster.startNode("b", DELAYED_ABORTS);
        TestProbe<QuarantinedEvent> quarantines = quarantinesOf(caller);
        timeOutHandshakeWithNodeA(caller);
        ActorSystem<Void> node = startNodeA();
        association(node, caller.address()); // Starts a handshake from the node's side.
        waitAtMost(TIMEOUT)
                .until(() -> association(caller, node.address())
                        .associationState()
                        .uniqueRemoteAddress()
                        .isDefined());

        AbortDelayingMailbox.release();

        assertEquals(
                node.address(),
                quarantines.receiveMessage(TIMEOUT).uniqueAddress().address());
        assertEquals(1, LoopbackCluster.increment(caller, GROUP, 1));
    }

    @Tag("thorough")
    @Test
    void aNodeServesAClientThatItHasQuarantined() {
        ActorSystem<Void> node = startNodeA();
        TestProbe<QuarantinedEvent> quarantines = quarantinesOf(node);
        ActorSystem<Void> client = cluster.startClient("client");
        assertEquals(1, LoopbackCluster.increment(client, GROUP, 1));

        association(node, client.address()).quarantine("test");

        assertEquals(
                client.address(),
                quarantines.receiveMessage(TIMEOUT).uniqueAddress().address());
        assertEquals(2, LoopbackCluster.increment(client, GROUP, 1));
    }

    @Test
    void doesNotRunIfRemoteDeathWatchIsEnabled() {
        ActorSystem<Void> node = cluster.startNode("a", "pekko.remote.use-unsafe-remote-features-outside-cluster = on");

        assertEquals(Optional.empty(), QuarantineRemover.start(classic(node)));
    }

    private ActorSystem<Void> startNodeA() {
        ActorSystem<Void> node = cluster.startNode("a");
        Raft.get(node).start(ReplicatedActor.of(GROUP, Counter::new));
        return node;
    }

    /** Polls a port that accepts connections but does not reply, like that of a node that starts slowly. */
    private void timeOutHandshakeWithNodeA(ActorSystem<Void> caller) throws Exception {
        int port = AdminClient.parseAddress(cluster.contact("a")).port();
        try (ServerSocket silent = new ServerSocket(port, 50, InetAddress.getLoopbackAddress())) {
            waitAtMost(TIMEOUT).until(() -> {
                Raft.get(caller).operations().status(GROUP, "127.0.0.1:" + silent.getLocalPort(), TIMEOUT);
                // Restarts the control stream if it has timed out before it was connected.
                association(caller, new Address("pekko", caller.name(), "127.0.0.1", port))
                        .outboundControlIngress();
                return !AbortDelayingMailbox.DELAYED.isEmpty();
            });
        }
    }

    private static TestProbe<QuarantinedEvent> quarantinesOf(ActorSystem<?> system) {
        TestProbe<QuarantinedEvent> probe = TestProbe.create(system);
        classic(system).eventStream().subscribe(Adapter.toClassic(probe.ref()), QuarantinedEvent.class);
        return probe;
    }

    private static Association association(ActorSystem<?> from, Address to) {
        return ((ArteryTransport) ((RemoteActorRefProvider) classic(from).provider()).transport()).association(to);
    }

    private static ExtendedActorSystem classic(ActorSystem<?> system) {
        return (ExtendedActorSystem) Adapter.toClassic(system);
    }

    /** Delays the abort of a control connection until {@link #release}, as a busy machine does briefly. */
    public static final class AbortDelayingMailbox
            implements MailboxType, ProducesMessageQueue<UnboundedMailbox.MessageQueue> {
        private static final int STREAM_ID_OFFSET = 4;
        private static final Queue<Runnable> DELAYED = new ConcurrentLinkedQueue<>();
        private static volatile boolean released;

        public AbortDelayingMailbox(org.apache.pekko.actor.ActorSystem.Settings settings, Config config) {}

        static void release() {
            released = true;
            DELAYED.forEach(Runnable::run);
            DELAYED.clear();
        }

        @Override
        public MessageQueue create(Option<ActorRef> owner, Option<org.apache.pekko.actor.ActorSystem> system) {
            return new UnboundedMailbox.MessageQueue() {
                private volatile int streamId;
                private volatile boolean aborting;

                @Override
                public void enqueue(ActorRef receiver, Envelope envelope) {
                    if (streamId == 0
                            && envelope.message() instanceof Tcp.Write write
                            && write.data().nonEmpty()) {
                        streamId = write.data().apply(STREAM_ID_OFFSET);
                    }
                    if (!released
                            && streamId == ArteryTransport.ControlStreamId()
                            && envelope.message().equals(TcpMessage.abort())) {
                        aborting = true;
                        DELAYED.add(() -> receiver.tell(envelope.message(), envelope.sender()));
                    } else if (released || !aborting) {
                        super.enqueue(receiver, envelope);
                    }
                }
            };
        }
    }
}
