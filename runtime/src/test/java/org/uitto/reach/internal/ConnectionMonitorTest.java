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
import java.util.concurrent.atomic.AtomicBoolean;
import jdk.net.ExtendedSocketOptions;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;

/** Tests a client whose connections pass through a proxy. Its peer is a plain actor system, like that of an earlier release. */
@SuppressWarnings("NullAway.Init") // Each test calls start.
class ConnectionMonitorTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final int peerPort = LoopbackCluster.nextFreePort();
    private final int proxyPort = LoopbackCluster.nextFreePort();
    private final List<ActorSystem> systems = new ArrayList<>();
    private final List<AutoCloseable> sockets = new CopyOnWriteArrayList<>();

    /** Whether each connection through the proxy still forwards. */
    private final List<AtomicBoolean> forwarding = new CopyOnWriteArrayList<>();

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
    void enablesKeepaliveOnInboundAndOutboundConnections() throws Exception {
        start("uitto.remoting.dead-connection-timeout = 60 s");

        waitAtMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            List<SocketChannel> channels = new ArrayList<>();
            RemotingSockets.forEachConnection(
                    Tcp.get(client).manager(), (actor, connection) -> channels.add(connection.channel()));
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

    private void start(String clientSettings) throws IOException {
        system("pekko.remote.artery { canonical.port = " + proxyPort + ", bind.port = " + peerPort + " }");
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
        return ((ExtendedActorSystem) systems.get(0)).provider().getDefaultAddress();
    }

    private ArteryTransport transport() {
        return (ArteryTransport) ((RemoteActorRefProvider) ((ExtendedActorSystem) client).provider()).transport();
    }

    private int outboundConnections() {
        return outbound().size();
    }

    private List<?> outbound() {
        List<Object> found = new ArrayList<>();
        RemotingSockets.forEachConnection(Tcp.get(client).manager(), (actor, connection) -> {
            if (connection.channel().socket().getPort() == proxyPort) {
                found.add(actor);
            }
        });
        return found;
    }

    /** Waits for a reply to an ordinary message, and to one on the stream for large messages. */
    private void awaitReplies() {
        for (String path : List.of("/user", "/system/group/raft/snapshots")) {
            var target = ((ExtendedActorSystem) client).provider().resolveActorRef(peerAddress() + path);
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
                    byte[] buffer = new byte[8192];
                    for (int count; (count = from.getInputStream().read(buffer)) > 0 && forwards.get(); ) {
                        to.getOutputStream().write(buffer, 0, count);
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
            } catch (IOException e) {
                // The socket was closed.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }
}
