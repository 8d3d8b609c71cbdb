package org.uitto.reach.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import jdk.net.ExtendedSocketOptions;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.reach.internal.PeerLiveness.Channel;

/** Tests a client whose connections pass through a proxy. Its peer is a plain actor system, like that of an earlier release. */
@SuppressWarnings("NullAway.Init") // Each test calls start.
class ConnectionMonitorTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final String TABLE_EVENT =
            "org.apache.pekko.remote.artery.compress.CompressionProtocol$Events$ReceivedActorRefCompressionTable";

    private final int peerPort = LoopbackCluster.nextFreePort();
    private final int proxyPort = LoopbackCluster.nextFreePort();
    private final List<ActorSystem> systems = new ArrayList<>();
    private final List<AutoCloseable> sockets = new CopyOnWriteArrayList<>();

    /** Whether each connection through the proxy still forwards. */
    private final List<AtomicBoolean> forwarding = new CopyOnWriteArrayList<>();

    private volatile long pauseMillisPerRead;
    private String peerSettings = "";
    private ServerSocket proxy;
    private ActorSystem client;

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable socket : sockets) {
            socket.close();
        }
        systems.forEach(ActorSystem::terminate);
        for (ActorSystem system : systems) {
            system.getWhenTerminated().toCompletableFuture().get();
        }
    }

    @Test
    void visitsOnlyArterysConnectionsAndEnablesKeepaliveOnThem() throws Exception {
        start("uitto.remoting.dead-connection-timeout = 60 s");
        Source.<ByteString>never()
                .viaMat(Tcp.get(client).outgoingConnection("127.0.0.1", proxyPort), (_, connected) -> connected)
                .to(Sink.ignore())
                .run(client)
                .toCompletableFuture()
                .get();

        waitAtMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            List<SocketChannel> channels = new ArrayList<>();
            RemotingSockets.forEachConnection(transport(), (_, connection) -> channels.add(connection.channel()));
            assertEquals(6, channels.size());
            for (SocketChannel channel : channels) {
                assertTrue(channel.getOption(StandardSocketOptions.SO_KEEPALIVE));
                assertEquals(30, channel.getOption(ExtendedSocketOptions.TCP_KEEPIDLE));
            }
        });
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void replacesConnectionsThatAFirewallHasDropped(int lanes) throws Exception {
        start("uitto.remoting.dead-connection-timeout = 2 s, pekko.remote.artery.advanced.outbound-lanes = " + lanes);
        waitAtMost(TIMEOUT).until(() -> forwarding.size() >= 3);

        forwarding.forEach(connection -> connection.set(false));

        awaitReplies();
        assertFalse(transport().association(peerAddress()).associationState().isQuarantined());
    }

    @Tag("thorough")
    @Test
    void closesConnectionsBeforeTheTimeoutIfTheHostAcceptsNoNewOne() throws Exception {
        start("uitto.remoting.dead-connection-timeout = 1 h");
        waitAtMost(TIMEOUT).until(() -> outboundConnections() == 3);

        forwarding.forEach(connection -> connection.set(false));
        proxy.close();

        waitAtMost(TIMEOUT).until(() -> outboundConnections() == 0);
        startProxy();
        awaitReplies();
    }

    @Tag("thorough")
    @Test
    void keepsIdleConnections() throws Exception {
        start("uitto.remoting.dead-connection-timeout = 6 s");
        waitAtMost(TIMEOUT).until(() -> outboundConnections() == 3);
        List<?> before = outbound();

        waitAtMost(TIMEOUT)
                .during(Duration.ofSeconds(12))
                .until(() -> outbound().containsAll(before));
    }

    @Tag("thorough")
    @Test
    void closesConnectionsToAQuarantinedHostThatHasVanished() throws Exception {
        start("pekko.remote.artery.advanced.stop-quarantined-after-idle = 1 h");
        waitAtMost(TIMEOUT).until(() -> outboundConnections() == 3);
        forwarding.forEach(connection -> connection.set(false));
        proxy.close();

        var association = transport().association(peerAddress());
        Object uid = association.associationState().uniqueRemoteAddress().get().uid();
        association.quarantine("it has announced its shutdown", scala.Option.apply(uid), true);

        waitAtMost(TIMEOUT).until(() -> outboundConnections() == 0);
    }

    @Tag("thorough")
    @Test
    void keepsAConnectionThatSendsItsBacklogSlowly() throws Exception {
        start("uitto.remoting.dead-connection-timeout = 3 s");
        waitAtMost(TIMEOUT).until(() -> outboundConnections() == 3);
        List<?> before = outbound();
        pauseMillisPerRead = 32; // At most 2 MB/s, so the backlog lasts 10 s or more.

        ActorRef target = remote("/system/group/raft/snapshots");
        for (int i = 0; i < 20; i++) {
            target.tell(new byte[1 << 20], ActorRef.noSender());
        }

        Patterns.ask(target, new Identify(1), TIMEOUT).toCompletableFuture().get();
        assertTrue(outbound().containsAll(before));
    }

    @Tag("thorough")
    @Test
    void deliversOrdinaryMessagesAfterAnotherStreamHasRestarted() throws Exception {
        peerSettings = "advanced.compression.actor-refs.advertisement-interval = 300 ms";
        start("");
        TestKit tables = new TestKit(client);
        client.eventStream().subscribe(tables.getRef(), Class.forName(TABLE_EVENT));
        TestKit replies = new TestKit(client);
        ActorRef target = remote("/user");
        for (int i = 0; i < 12; i++) { // The peer keeps only its last three tables.
            if (i == 4) {
                new ArteryLink(transport().association(peerAddress()), _ -> replies.getRef()).restart(Channel.LARGE);
            }
            target.tell(new Identify(i), client.deadLetters());
            tables.receiveOne(TIMEOUT);
        }

        target.tell(new Identify("last"), replies.getRef());

        assertEquals(
                "last",
                replies.expectMsgClass(Duration.ofSeconds(15), ActorIdentity.class)
                        .correlationId());
    }

    private ActorRef remote(String path) {
        return ((ExtendedActorSystem) client).provider().resolveActorRef(peerAddress() + path);
    }

    private void start(String clientSettings) throws IOException {
        system("pekko.remote.artery { canonical.port = " + proxyPort + ", bind.port = " + peerPort + "\n" + peerSettings
                + " }");
        startProxy();
        client = system("pekko.remote.artery.canonical.port = 0\n" + clientSettings);
        Raft.get(Adapter.toTyped(client));
        awaitReplies();
    }

    private ActorSystem system(String settings) {
        ActorSystem system =
                ActorSystem.create("monitored", ConfigFactory.load(ConfigFactory.parseString("""
                include required(classpath("uitto.conf"))
                pekko.remote.artery.canonical.hostname = "127.0.0.1"
                """ + settings)));
        systems.add(system);
        return system;
    }

    private org.apache.pekko.actor.Address peerAddress() {
        return ((ExtendedActorSystem) systems.getFirst()).provider().getDefaultAddress();
    }

    private ArteryTransport transport() {
        return (ArteryTransport) ((RemoteActorRefProvider) ((ExtendedActorSystem) client).provider()).transport();
    }

    private int outboundConnections() {
        return outbound().size();
    }

    private List<?> outbound() {
        List<Object> found = new ArrayList<>();
        RemotingSockets.forEachConnection(transport(), (actor, connection) -> {
            if (connection.channel().socket().getPort() == proxyPort) {
                found.add(actor);
            }
        });
        return found;
    }

    /** Waits for a reply to an ordinary message, and to one on the stream for large messages. */
    private void awaitReplies() {
        for (String path : List.of("/user", "/system/group/raft/snapshots")) {
            ActorRef target = remote(path);
            waitAtMost(TIMEOUT)
                    .ignoreException(ExecutionException.class)
                    .until(() -> Patterns.ask(target, new Identify(1), Duration.ofSeconds(1))
                                    .toCompletableFuture()
                                    .get()
                            != null);
        }
    }

    private void startProxy() throws IOException {
        ServerSocket server = new ServerSocket();
        server.setReuseAddress(true);
        server.bind(new InetSocketAddress(LOOPBACK, proxyPort));
        proxy = server;
        sockets.add(server);
        inBackground(() -> {
            while (true) {
                Socket from = server.accept();
                Socket to = new Socket(LOOPBACK, peerPort);
                sockets.addAll(List.of(from, to));
                AtomicBoolean forwards = new AtomicBoolean(true);
                forwarding.add(forwards);
                inBackground(() -> {
                    byte[] buffer = new byte[64 << 10]; // With many short pauses, a busy machine would lower the rate.
                    for (int count; (count = from.getInputStream().read(buffer)) > 0 && forwards.get(); ) {
                        to.getOutputStream().write(buffer, 0, count);
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMillisPerRead));
                    }
                });
            }
        });
    }

    private interface SocketTask {
        void run() throws IOException;
    }

    private static void inBackground(SocketTask task) {
        Thread thread = new Thread(() -> {
            try {
                task.run();
            } catch (IOException _) {
                // The socket was closed.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }
}
